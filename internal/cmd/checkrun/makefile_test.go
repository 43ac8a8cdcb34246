package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

const exampleRules = `
e2e-example: ## an example
	@echo "recipe: $${NAME-unset}"
	@$(MAKE) -sf $(firstword $(MAKEFILE_LIST)) nested
nested:
	@echo "nested: $(origin NAME), $(origin OTHER), $(OTHER)"
`

func TestOnlyNameOnTheCommandLineChoosesARule(t *testing.T) {
	testenv.Programs(t, "make")
	readFiles(t, "Makefile", "deploy/make/*.mk") // A change to these must discard the cached result.
	rules := filepath.Join(t.TempDir(), "example.mk")
	if err := os.WriteFile(rules, []byte(exampleRules), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv("MAKEFLAGS", "")
	t.Setenv("NAME", "example")
	const listed = "make e2e NAME=example "
	for _, test := range []struct {
		variable, want string
		wantFailure    bool
	}{
		{"NAME=example", "recipe: unset\nnested: undefined, command line, a b\n", false},
		{"ROUNDS=1", listed, false},
		{"NAME=unknown", listed, true},
		{"NAME=exam%", listed, true},
		{"NAME=example other", listed, true},
	} {
		cmd := exec.CommandContext(t.Context(), "make", "-s", "-f", rules, "-f", "Makefile", "e2e", "OTHER=a b", test.variable)
		cmd.Dir = "../../.."
		out, err := cmd.CombinedOutput()
		if (err != nil) != test.wantFailure || !strings.Contains(string(out), test.want) {
			t.Errorf("%s: got the error %v and %q, want failure %t and %q", test.variable, err, out, test.wantFailure, test.want)
		}
	}
}

func TestDocumentsNameOnlyRulesThatExist(t *testing.T) {
	makefiles := readFiles(t, "Makefile", "deploy/*.mk", "deploy/make/*.mk")
	documents := readFiles(t, "README*.md", "CONTRIBUTING.md", "docs/*.md", "docs/*/*.md")
	mentions := regexp.MustCompile("`make ([a-z][a-z0-9-]*(?: NAME=[a-z0-9-]+)?)").FindAllStringSubmatch(documents, -1)
	if len(mentions) == 0 {
		t.Fatal("no document names a target")
	}
	for _, mention := range mentions {
		rule := strings.Replace(mention[1], " NAME=", "-", 1)
		if !strings.Contains(makefiles, "\n"+rule+":") {
			t.Errorf("a document names make %s, but there is no rule %s", mention[1], rule)
		}
	}
}
