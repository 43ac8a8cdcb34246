package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/node/module/command"
)

var (
	// olderWords are those of the table in docs/en/glossary.md that have no ordinary sense in help.
	olderWords = regexp.MustCompile(`(?i)\b(weakness(es)?|shelf|shelves|believ(e|es|ed|ing)|judg(e|es|ed|ing|ements?)|(climb|mend|seal)(s|ed|ing)?|` +
		`(cabinet|cell|chart|decoy|door|drawer|exhibit|flaw|fleet|lane|linkage|paper|question|specimen|strand|stranger|vantage|visit)s?|touch(es|ed)?|life|` +
		`second\s+person|the\s+books|(other\s+maker|another\s+maker|foreign\s+platform|played\s+service)s?)\b`)

	// literalText is what users type or the program prints: quotations, flags, dotted names, variables, placeholders
	// and YAML keys.
	literalText = regexp.MustCompile(
		"(?m)\"[^\"\n]*\"|`[^`\n]*`|--[a-z-]+|\\w+(\\.\\w+)+|\\b[A-Z][A-Z_]+\\b|^[ -]*\\w+:( |$)")

	roffToText = strings.NewReplacer(`\-`, "-", `\(ga`, "`", `\(aq`, "'", `\&`, "", `\fB`, "", `\fP`, "")
)

// olderWordFinder returns a function that lists the older words of a text. The commands' names and synopses do not
// count.
func olderWordFinder() func(text string) []string {
	var typed []string
	for _, c := range commands() {
		first, _, two := strings.Cut(c.Name, " ")
		typed = append(typed, "fengsui-"+strings.ReplaceAll(c.Name, " ", "-"))
		typed = append(typed, "fengsui "+c.Name, "fengsui-"+first)
		if two {
			typed = append(typed, "\n"+c.Name, "\n  "+c.Name)
		}
		if strings.ContainsAny(c.Args, " |") {
			typed = append(typed, c.Args)
		}
	}
	slices.SortFunc(typed, func(a, b string) int { return len(b) - len(a) }) // the longest match wins
	var pairs []string
	for _, s := range typed {
		pairs = append(pairs, s, " _ ")
	}
	blank := strings.NewReplacer(pairs...)
	return func(text string) []string {
		return olderWords.FindAllString(literalText.ReplaceAllString(blank.Replace("\n"+text), " _ "), -1)
	}
}

func TestHelpUsesUsualWords(t *testing.T) {
	t.Parallel()
	find := olderWordFinder()
	check := func(where, text string) {
		if found := find(text); len(found) > 0 {
			t.Errorf("%s: %q: docs/en/glossary.md has the usual words", where, found)
		}
	}
	printed := func(args ...string) string {
		var out bytes.Buffer
		if code := run(t.Context(), args, command.Env{Stdout: &out, Stderr: &out}); code != command.ExitDone {
			t.Fatalf("%q: exit code %d: %s", args, code, &out)
		}
		return out.String()
	}
	for _, line := range []string{
		"help", "help config", "help remote", "help exit-codes", "help output", "help values", "help --all", "detect --help",
	} {
		check(line, printed(strings.Fields(line)...))
	}
	for _, c := range commands() {
		check("help "+c.Name, printed(strings.Fields("help "+c.Name)...))
	}
	dir := t.TempDir()
	printed("man", dir)
	pages, err := filepath.Glob(filepath.Join(dir, "man?", "*"))
	if err != nil || len(pages) < 50 {
		t.Fatalf("%d man pages: %v", len(pages), err)
	}
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		check(filepath.Base(page), roffToText.Replace(string(text)))
	}
}

func TestOlderWordsAreFoundOutsideNames(t *testing.T) {
	t.Parallel()
	find := olderWordFinder()
	for text, want := range map[string]string{
		"honeypot list: list the site's honeypots":                      "",
		"honeypot list: list the site's decoys":                         "decoys",
		"  vulnerability show  say why a weakness is urgent":            "weakness",
		"Prints the decoy list.":                                        "decoy",
		"    fengsui vulnerability list # what to mend first":           "mend",
		"calls that wait for a second\nperson":                          "second\nperson",
		"  # Sealed values are judged.\n  seal: [] # see files.judge":   "Sealed judged",
		`--mend is recommended for LANE, "mended" and ` + "`decoy set`": "",
	} {
		if got := strings.Join(find(text), " "); got != want {
			t.Errorf("%q: found %q, want %q", text, got, want)
		}
	}
}

func TestConfigurationHelpIsInChinese(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	if code := run(t.Context(), []string{"--lang", "zh", "help", "config"},
		command.Env{Stdout: &out, Stderr: &out}); code != command.ExitDone {
		t.Fatalf("exit code %d: %s", code, &out)
	}
	for _, want := range []string{"# 站点的显示名称", "\nsite: 440106\n", "\n# FENGSUI_LOG_LEVEL "} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing", want)
		}
	}
}
