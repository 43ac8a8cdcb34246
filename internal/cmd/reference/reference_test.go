package main

import (
	"regexp"
	"strings"
	"testing"

	"fengsui/node/cli"
	"fengsui/node/cli/helpzh"
	"fengsui/node/config"
)

func TestEveryCommandAndVariableIsListed(t *testing.T) {
	commands := cli.Describe(t.Context())
	for _, l := range languages() {
		page := commandsPage(t.Context(), l)
		for _, c := range commands {
			found := 0
			for _, name := range c.Spellings {
				found += strings.Count(page, "\n### "+name+"\n")
			}
			if found != 1 {
				t.Errorf("%s: %q has %d sections", l.code, c.Name, found)
			}
		}
		if !strings.Contains(page, "\n  --repair LIST ") {
			t.Errorf("%s: the options that only `detect --help` lists are missing", l.code)
		}
		page = configurationPage(l)
		for _, k := range config.Keys() {
			if k.Env != "" && !strings.Contains(page, "`"+k.Env+"`") {
				t.Errorf("%s: %s is missing", l.code, k.Env)
			}
		}
	}
}

// The two examples differ only in the words of their comments. A key that is commented out counts as a key.
func TestChineseExampleHasTheSameKeys(t *testing.T) {
	commentedKey, comment := regexp.MustCompile(`(?m)^( +)# (\w+: \S+)$`), regexp.MustCompile(`(?m)(^ *#.*\n)+`)
	shape := func(example string) []string {
		return strings.Split(comment.ReplaceAllString(commentedKey.ReplaceAllString(example, "$1$2"), "# "), "\n")
	}
	en, zh := shape(config.Example()), shape(helpzh.Example())
	for i, line := range en {
		if i >= len(zh) || zh[i] != line {
			t.Fatalf("node/cli/helpzh/example.yaml lacks %q of node/config/example.yaml, or its comment", line)
		}
	}
	if len(zh) > len(en) {
		t.Errorf("only the Chinese example has %q", zh[len(en):])
	}
}
