// The manual as a failing test: links resolve, both languages have the same pages and examples,
// documented commands exist, and the prose uses the field's words.
package doctest

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"fengsui/internal/testenv"
)

var (
	mdFence   = regexp.MustCompile("(?ms)^ *```[^`\n]*\n(.*?)^ *```$")
	mdSpan    = regexp.MustCompile("``[^\n]+?``|`(?:[^`\n]+\n?)+`")
	mdLink    = regexp.MustCompile(`(?m)\]\(([^)\s]+)(?: "[^"]*")?\)|^\[[^\]]+\]: (\S+)$`)
	mdHeading = regexp.MustCompile(`(?m)^#{1,6} +(.*)$`)
	mdPunct   = regexp.MustCompile(`[^\pL\pM\pN_ -]`)
	mdHan     = regexp.MustCompile(`\p{Han}`)

	shellPrompt = regexp.MustCompile(`^\s*(\w*\$|\w+#) `)
	shellWord   = regexp.MustCompile(`#.*|[|;&()]|(?:'[^']*'|"(?:\\.|[^"\\])*"|[^\s|;&()])+`)
	shellPrefix = regexp.MustCompile(`^(sudo|runuser|exec|time|if|then|do|\w+=.*)$`)
	shellFree   = regexp.MustCompile(`^([A-Z]+|".*")$`) // a placeholder or quoted text
	shellFlag   = regexp.MustCompile(`^\[?--?([a-z][a-z0-9-]*)(=?)`)

	// olderWords have no ordinary sense in the manual. The glossary's table gives the usual ones.
	olderWords = regexp.MustCompile(`(?i)\b(weakness(es)?|(decoy|specimen|vantage|cabinet|drawer|lane|strand|stranger|door|exhibit|fleet|linkage)s?|shelf|shelves|` +
		`(climb|mend|seal)(s|ed|ing)?|(believ|judg)(e|es|ed|ing)|` +
		`second\s+person|the\s+books|(other\s+maker|another\s+maker|foreign\s+platform|played\s+service)s?)\b`)
)

// manualPage is a Markdown file.
type manualPage struct{ name, text string }

// blanked replaces what re matches by spaces, so that offsets and line numbers stay.
func (p manualPage) blanked(re *regexp.Regexp) manualPage {
	p.text = re.ReplaceAllStringFunc(p.text, func(s string) string {
		lines := strings.Split(s, "\n")
		for i := range lines {
			lines[i] = strings.Repeat(" ", len(lines[i]))
		}
		return strings.Join(lines, "\n")
	})
	return p
}

func (p manualPage) prose() manualPage { return p.blanked(mdFence).blanked(mdSpan) }

func (p manualPage) at(offset int) string {
	return fmt.Sprintf("%s:%d", p.name, 1+strings.Count(p.text[:offset], "\n"))
}

// anchors are those that GitHub makes of the headings.
func (p manualPage) anchors() (all []string) {
	seen := map[string]int{}
	for _, m := range mdHeading.FindAllStringSubmatch(p.blanked(mdFence).text, -1) {
		title := strings.ToLower(strings.TrimSpace(mdLink.ReplaceAllString(m[1], "")))
		anchor := strings.ReplaceAll(mdPunct.ReplaceAllString(title, ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor += fmt.Sprint("-", seen[anchor]-1)
		}
		all = append(all, anchor)
	}
	return all
}

func deadLinks(tree fs.FS, p manualPage) (problems []string) {
	for _, m := range mdLink.FindAllStringSubmatchIndex(p.prose().text, -1) {
		link := p.text[max(m[2], m[4]):max(m[3], m[5])]
		u, err := url.Parse(link)
		if err != nil {
			problems = append(problems, fmt.Sprintf("%s: %v", p.at(m[0]), err))
			continue
		}
		if u.Scheme != "" {
			continue
		}
		target := p
		if u.Path != "" {
			target.name = path.Join(path.Dir(p.name), u.Path)
			if _, err := fs.Stat(tree, target.name); err != nil {
				problems = append(problems, fmt.Sprintf("%s: no such file: %s", p.at(m[0]), link))
				continue
			}
			text, _ := fs.ReadFile(tree, target.name) // a folder has no text
			target.text = string(text)
		}
		if u.Fragment != "" && path.Ext(target.name) == ".md" && !slices.Contains(cachedAnchors(target), u.Fragment) {
			problems = append(problems, fmt.Sprintf("%s: no such heading: %s", p.at(m[0]), link))
		}
	}
	return problems
}

// anchorsByText holds the anchors of each page, because hundreds of links lead to the same long pages.
var anchorsByText sync.Map

func cachedAnchors(p manualPage) []string {
	anchors, ok := anchorsByText.Load(p.text)
	if !ok {
		anchors = p.anchors()
		anchorsByText.Store(p.text, anchors)
	}
	return anchors.([]string)
}

// shellWords splits a line into words, which keep their quotes, and operators. It drops the comment.
func shellWords(line string) []string {
	return slices.DeleteFunc(shellWord.FindAllString(line, -1), func(w string) bool { return w[0] == '#' })
}

// unequalTwins compares code blocks line by line. The Chinese page may translate comments, placeholders and quoted
// text, and may add --lang zh to a command, whose output then differs. Everything else is the same.
func unequalTwins(tree fs.FS, p manualPage) (problems []string) {
	other := map[string]string{"docs/en": "docs/zh", "docs/zh": "docs/en"}[path.Dir(p.name)]
	name := path.Join(other, path.Base(p.name))
	if p.name == "README.zh-CN.md" {
		name = "README.md"
	} else if other == "" {
		return nil
	}
	twin, err := fs.ReadFile(tree, name)
	if err != nil {
		return []string{p.name + " has no twin " + name}
	} else if other == "docs/zh" {
		return nil // each pair is compared once
	}
	zh, en := mdFence.FindAllStringIndex(p.text, -1), mdFence.FindAllString(string(twin), -1)
	if len(zh) != len(en) {
		return []string{fmt.Sprintf("%s has %d code blocks, its twin %d", p.name, len(zh), len(en))}
	}
	translates := func(zh, en string) bool {
		return zh == en || mdHan.MatchString(zh) && shellFree.MatchString(en)
	}
	for i, m := range zh {
		inChinese := false
		if !slices.EqualFunc(strings.Split(p.text[m[0]:m[1]], "\n"), strings.Split(en[i], "\n"),
			func(zh, en string) bool {
				if shellPrompt.MatchString(zh) {
					zh, inChinese = strings.Replace(zh, " --lang zh", "", 1), strings.Contains(zh, " --lang zh")
					en = strings.Replace(en, " --lang zh", "", 1)
				} else if inChinese {
					return true
				}
				return zh == en || mdHan.MatchString(zh) && slices.EqualFunc(shellWords(zh), shellWords(en), translates)
			}) {
			problems = append(problems, p.at(m[0])+": the code block differs from its twin's")
		}
	}
	return problems
}

func unknownCommands(tree fs.FS, p manualPage) (problems []string) {
	list, err := fs.ReadFile(tree, "deploy/surface/commands.txt")
	if err != nil {
		return []string{err.Error()}
	}
	check := func(offset int, line string, inline bool) {
		words := shellWords(shellPrompt.ReplaceAllString(line, ""))
		for len(words) > 0 {
			end := slices.IndexFunc(append(words, ";"), func(w string) bool { return strings.Contains("|;&()", w) })
			if problem := commandProblem(string(list), words[:end], inline); problem != "" {
				problems = append(problems, p.at(offset)+": "+problem)
			}
			words = words[min(end+1, len(words)):]
		}
	}
	for _, m := range mdFence.FindAllStringSubmatchIndex(p.text, -1) {
		lines := strings.Split(strings.ReplaceAll(p.text[m[2]:m[3]], "\\\n", " "), "\n")
		transcript := slices.ContainsFunc(lines, shellPrompt.MatchString) // its lines without a prompt are output
		for _, line := range lines {
			if strings.HasPrefix(p.name, "docs/reference/") && !strings.HasPrefix(line, "  ") {
				continue // help is prose, and indents its examples
			}
			if !transcript || shellPrompt.MatchString(line) {
				check(m[0], strings.TrimPrefix(line, "# "), false) // "# " may be root's prompt
			}
		}
	}
	for _, m := range mdSpan.FindAllStringIndex(p.blanked(mdFence).text, -1) {
		check(m[0], strings.NewReplacer("`", "", `\|`, "|", "\n", " ").Replace(p.text[m[0]:m[1]]), true)
	}
	return problems
}

// commandProblem checks one simple command against the list. In running text, "fengsui risk" may name a group of
// commands.
func commandProblem(list string, words []string, inline bool) string {
	has := func(entry ...string) bool { return strings.Contains(list, "\n"+strings.Join(entry, " ")+"\n") }
	if len(words) > 0 && shellPrefix.MatchString(words[0]) {
		for len(words) > 1 && (path.Base(words[0]) != "fengsui" || words[1] == "--") { // runuser -u fengsui -- fengsui
			words = words[1:]
		}
	}
	if len(words) < 2 ||
		words[0] != "fengsui" && words[0] != "./fengsui" && !strings.HasSuffix(words[0], "bin/fengsui") {
		return ""
	}
	args := words[1:]
	if first := args[0]; first[0] < 'a' || first[0] > 'z' || strings.HasSuffix(first, ":") ||
		inline && args[len(args)-1] == "v1" {
		return "" // a placeholder, --version, a printed version or error, or the label of a format
	}
	if args[0] == "help" && len(args) > 1 &&
		!slices.Contains([]string{"commands", "config", "remote", "output", "values", "exit-codes", "--all"}, args[1]) {
		return commandProblem(list, append([]string{"fengsui"}, args[1:]...), len(args) == 2) // a noun has a page
	}
	name := args[0]
	switch {
	case len(args) > 1 && !strings.HasPrefix(args[1], "-") && has(name, args[1]):
		name, args = name+" "+args[1], args[2:]
	case has(name):
		args = args[1:]
	case inline && strings.Contains(list, "\n"+name+" ") && (len(args) == 1 || args[1] == "…"):
		return ""
	default:
		return "no such command: " + strings.Join(words[:min(3, len(words))], " ")
	}
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		switch m := shellFlag.FindStringSubmatch(args[i]); {
		case m == nil || m[1] == "help" || m[1] == "h" || has(name, "--"+m[1]):
		case !has(name, "--"+m[1], "VALUE"):
			return fmt.Sprintf("fengsui %s has no flag --%s", name, m[1])
		case m[2] == "":
			i++ // the flag's value
		}
	}
	return ""
}

// olderWordsInProse checks every page but the glossaries, which explain these words. Names from the code go in
// backquotes.
func olderWordsInProse(_ fs.FS, p manualPage) (problems []string) {
	if p.name == "docs/en/glossary.md" || p.name == "docs/zh/glossary.md" {
		return nil
	}
	for _, m := range olderWords.FindAllStringIndex(p.prose().blanked(mdLink).text, -1) {
		problems = append(problems,
			fmt.Sprintf("%s: %q: docs/en/glossary.md has the usual word", p.at(m[0]), p.text[m[0]:m[1]]))
	}
	return problems
}

// checkManual gives every Markdown file of the repository to check.
func checkManual(t *testing.T, check func(fs.FS, manualPage) []string) {
	t.Helper()
	testenv.EnterRepository(t)
	checkPages(t, os.DirFS("."), check)
}

func checkPages(t *testing.T, tree fs.FS, check func(fs.FS, manualPage) []string) {
	t.Helper()
	pages := 0
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() &&
			slices.Contains([]string{".git", ".cache", "bin", "dist", "node_modules", "testdata"}, d.Name()) {
			return fs.SkipDir
		} else if err != nil || path.Ext(name) != ".md" {
			return err
		}
		pages++
		text, err := fs.ReadFile(tree, name)
		for _, problem := range check(tree, manualPage{name, string(text)}) {
			t.Error(problem)
		}
		return err
	})
	if err != nil || pages < 100 {
		t.Fatalf("read %d pages: %v", pages, err)
	}
}

func TestManualLinksResolve(t *testing.T)   { checkManual(t, deadLinks) }
func TestManualPagesHaveTwins(t *testing.T) { checkManual(t, unequalTwins) }
func TestManualCommandsExist(t *testing.T)  { checkManual(t, unknownCommands) }
func TestManualUsesUsualWords(t *testing.T) { checkManual(t, olderWordsInProse) }

// A word that is added to the glossary's table must be looked for, unless it is also ordinary English.
func TestEveryOlderWordIsLookedFor(t *testing.T) {
	testenv.EnterRepository(t)
	ordinary := strings.Fields(
		"books cell chart cut document flaw letters life line matter paper part question touch visit")
	text, err := os.ReadFile("docs/en/glossary.md")
	_, table, _ := strings.Cut(string(text), "\n| word | means |")
	rows := regexp.MustCompile(`(?m)^\| ([^|]+) \|`).FindAllStringSubmatch(table, -1)
	if len(rows) == 0 {
		t.Fatal("the glossary has no table of older words:", err)
	}
	for _, row := range rows {
		for word := range strings.SplitSeq(row[1], ", ") {
			if olderWords.MatchString(word) == slices.Contains(ordinary, word) {
				t.Errorf("%q must be either ordinary, or in olderWords here and in node/cli/help_words_test.go", word)
			}
		}
	}
}

func TestManualCheckersFindMistakes(t *testing.T) {
	testenv.EnterRepository(t)
	block := func(s string) string { return "```\n" + s + "\n```\n" }
	tree := fstest.MapFS{
		"docs/en/a.md": {
			Data: []byte("# A `b`, c\n## 备份（可选）\n## 备份（可选）\n" + block("$ fengsui node run --data DIR # start\n# Note")),
		},
		"README.md":                   {Data: []byte(block("make build"))},
		"deploy/surface/commands.txt": {Data: []byte("#\nhelp\nnode run\nnode run --data VALUE\nnode run --json\n")},
	}
	for title, c := range map[string]struct {
		check      func(fs.FS, manualPage) []string
		name, good string
		bad        []string
	}{
		"links": {deadLinks, "docs/x.md", "# X\n[a](en/a.md#a-b-c) [b](en/a.md#备份可选-1) [c](en/) [d](#x) [e](https://example.org/) `[f](g)`", []string{
			"![a](b.png)", "[`a`](en/a.md#a)", "[a](en/a.md#note)", "[a](en/a.md#备份可选-2)", "[a](#y)", "[a]: ../../a.md",
		}},
		"code blocks": {unequalTwins, "docs/zh/a.md", block("$ fengsui node run --data 目录 # 启动\n# 说明"), []string{
			"",
			block("$ fengsui node run --json 目录\n# Note"),
			block("$ fengsui node 运行 --data DIR\n# Note"),
			block("$ fengsui node run --data DIR # start"),
		}},
		"README":       {unequalTwins, "README.zh-CN.md", block("make build"), []string{block("make all")}},
		"missing twin": {unequalTwins, "docs/en/a.md", "", nil},
		"commands": {unknownCommands, "x.md", "`fengsui node` `fengsui help config` `fengsui export v1`\n" +
			block("a# fengsui node run --data -x '--y' | grep --z # --w\nfengsui went well"), []string{
			"`fengsui node\nwalk`",
			"`fengsui help nothing`",
			block("fengsui node"),
			block("sudo fengsui node run \\\n  --fast"),
			block("# fengsui stop"),
			block("b# for n in 2 3; do echo $n | fengsui node run --json --fast; done"),
			block("$ x=$(runuser -u fengsui -- fengsui stop)"),
		}},
		"examples in help": {
			unknownCommands,
			"docs/reference/x.md",
			block("fengsui node run. With --fast"),
			[]string{block("    fengsui node run --fast")},
		},
		"words": {
			olderWordsInProse,
			"docs/en/x.md",
			"`decoy list` [recommended](weakness.md)\n" + block("lane"),
			[]string{"[Decoys](a.md)", "a second\nperson"},
		},
		"words outside the manual": {olderWordsInProse, "cascade/DESIGN.md", "a stream (`Lane`)", []string{"a lane"}},
	} {
		t.Run(title, func(t *testing.T) {
			if c.bad == nil { // the page as a whole is the mistake
				c.bad = []string{c.good}
			} else if got := c.check(tree, manualPage{c.name, c.good}); len(got) != 0 {
				t.Errorf("%q: %q", c.good, got)
			}
			for _, text := range c.bad {
				if got := c.check(tree, manualPage{c.name, text}); len(got) != 1 {
					t.Errorf("%s with %q: want one problem, got %q", c.name, text, got)
				}
			}
		})
	}
}
