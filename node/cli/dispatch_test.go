package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/node/cli/exitcode"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

// typeLine runs a line on a data directory without a node. In the line, @ is that directory and a pair of apostrophes
// an empty word.
func typeLine(t *testing.T, line string) (code int, stdout, stderr string) {
	var out, errs bytes.Buffer
	dir := t.TempDir()
	args := strings.Fields(strings.ReplaceAll(line, "@", dir))
	for i := range args {
		args[i] = strings.TrimSuffix(args[i], "''")
	}
	code = run(t.Context(), args, command.Env{
		Stdin:   strings.NewReader(""),
		Stdout:  &out,
		Stderr:  &errs,
		Environ: []string{"FENGSUI_DATA=" + dir},
	})
	return code, out.String(), strings.ReplaceAll(errs.String(), dir, "@")
}

func TestHelpFitsAScreenAndHasEveryNoun(t *testing.T) {
	t.Parallel()
	for _, lang := range []string{"en", "zh"} {
		_, page, _ := typeLine(t, "help commands --lang "+lang)
		_, all, _ := typeLine(t, "help --all --lang "+lang)
		lines := slices.Collect(strings.Lines(page))
		if len(lines) > 60 || slices.ContainsFunc(lines, func(l string) bool { return terminal.Width(l) > 80 }) {
			t.Errorf("more than 60 lines of 80 columns:\n%s", page)
		}
		for _, c := range commands() {
			if noun, _, _ := strings.Cut(c.Name, " "); !strings.Contains(page, "  "+noun+" ") ||
				!strings.Contains(all, "  "+c.Name+"  ") {
				t.Errorf("%s is not listed in %s: see nouns.go", c.Name, lang)
			}
		}
	}
	tree := newCommandTree()
	for _, g := range nounGroups {
		for _, n := range g.nouns {
			if _, _, rest := tree.find([]string{n.name}); len(rest) > 0 {
				t.Errorf("there is no noun %s", n.name)
			}
		}
	}
}

func TestFirstScreenHasOnlyEverydayCommands(t *testing.T) {
	t.Parallel()
	if len(everydayCommands) > 20 {
		t.Errorf("the first screen has %d commands, want at most 20", len(everydayCommands))
	}
	tree := newCommandTree()
	for _, c := range everydayCommands {
		if node, _, rest := tree.find(strings.Fields(c.name)); tree.commandOf[node] == nil || len(rest) > 0 {
			t.Errorf("there is no command %q", c.name)
		}
	}
	for word := range shortForms {
		if nounSummary(word, "en") != "" {
			t.Errorf("the short form %q hides a first word", word)
		}
	}
	for _, lang := range []string{"en", "zh"} {
		_, page, _ := typeLine(t, "help --lang "+lang)
		lines := strings.Split(strings.TrimSpace(page), "\n")
		if len(lines) > 26 || slices.ContainsFunc(lines, func(l string) bool { return terminal.Width(l) > 80 }) {
			t.Errorf("the first screen has more than 26 lines of 80 columns:\n%s", page)
		}
	}
}

func TestLinesAreDispatched(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		line           string
		code           int
		stdout, stderr string // a part of each; "" for nothing
	}{
		{"", 2, "", "create and start a site"},
		{"-h", 0, "create and start a site", ""},
		{"--lang zh --help", 0, "创建并启动站点", ""},
		{"help commands", 0, "Set up and run", ""},
		{"status", 1, "", "fengsui: node status: no node is running"},
		{"--data @/c status --json", 1, "", "no node is running on @/c/"},
		{"help backup", 0, "The short form is `fengsui backup`", ""},
		{"doctor --help", 0, "usage: fengsui node doctor", ""},
		{"block --help", 0, "usage: fengsui response block", ""},
		{"move", 2, "", "did you mean topology move, store move"},
		{"doctr", 2, "", "node doctor"},
		{"logs", 2, "", "query"},
		{"alerts", 2, "", "did you mean alert, "},
		{"list", 2, "", "`fengsui help list` lists all"},
		{"备份", 2, "", "did you mean node backup"},
		{"help 封禁 --lang zh", 0, "  response block  ", ""},
		{"help qqqqqq", 2, "", "unknown command"},
		{"site move", 2, "", "; elsewhere there is topology move"},
		{"search 10.0.0.1", 2, "", "; elsewhere there is query"},
		{"site 吊销", 2, "", "did you mean revoke?"},
		{"--version", 0, "fengsui " + thisBuild().Version, ""},
		{"node", 2, "", "  node status  "},
		{"node --json", 2, "", "  node status  "},
		{"node --help", 0, "  node status  ", ""},
		{"help honeypot --lang zh", 0, "列出蜜罐的访问记录", ""},
		{"config --help", 0, "config check", ""},
		{"help upgrade", 0, "  upgrade cancel  ", ""},
		{"agent -h", 0, "  agent enrol  ", ""},
		{"detect --help --lang zh", 0, "用法：fengsui detect", ""},
		{"upgrade --json status", 1, "", "fengsui: upgrade: "},
		{"upgrade status", 1, "", "fengsui: upgrade status: no node is running"},
		{"honeypot connections -data @/a", 1, "", "fengsui: honeypot connections: no node is running on @/a/"},
		{"decoy list", 2, "", "fengsui: unknown command \"decoy\""},
		{"site invite 440106 --ttl 1h", 2, "", "unknown flag --ttl"},
		{"--data @/b honeypot connections", 1, "", "fengsui: honeypot connections: no node is running on @/b/"},
		{"--data=@ version", 0, "fengsui " + thisBuild().Version, ""},
		{"--data @ plan list", 2, "", "unknown flag --data"},
		{"-o csv version", 0, "arch,go,os,version,commit\n", ""},
		{"version --json=false", 0, "fengsui " + thisBuild().Version, ""},
		{"version -- --json", 2, "", "fengsui: version: unexpected argument \"--json\"; see `fengsui help version`\n"},
		{"nod status", 2, "", "fengsui: unknown command \"nod\"; did you mean node?\n"},
		{"node stauts --lang zh", 2, "", "fengsui: node: 未知命令 \"stauts\"；是否想输入 status？\n"},
		{"node qqqqqq", 2, "", "commands here are init, run"},
		{"node status --jsn", 2, "", "unknown flag --jsn; did you mean --json?\n"},
		{"version --what --lang zh", 2, "", "未知选项 --what；请参见"},
		{"version --lang fr", 2, "", "want zh or en"},
		{"completion", 0, "bash completion", ""},
		{"completion tcsh", 2, "", "want bash, zsh or fish"},
	} {
		code, out, errs := typeLine(t, c.line)
		if code != c.code || !strings.Contains(out, c.stdout) || !strings.Contains(errs, c.stderr) ||
			c.stdout == "" && out != "" || c.stderr == "" && errs != "" {
			t.Errorf("%s: exit code %d\n%s\n%s", c.line, code, out, errs)
		}
	}
}

func TestErrorsAreJSONForPrograms(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"site list":                        "not_running",
		"site list --what":                 "usage",
		"sight":                            "usage",
		"site":                             "usage",
		"certificate request @/absent/key": "failed",
	} {
		wantCode, _, _ := typeLine(t, line)
		for _, format := range []string{"json", "jsonl"} {
			code, out, errs := typeLine(t, line+" --lang zh -o "+format)
			var got struct{ Error exitcode.Failure }
			if err := json.Unmarshal([]byte(errs), &got); err != nil || code != wantCode || out != "" ||
				string(got.Error.Code) != want || hanLetter.MatchString(errs) {
				t.Errorf("%s -o %s: exit code %d, %q %q", line, format, code, out, errs)
			}
		}
	}
}

func TestCompletionWithoutANode(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"ho":                         "honeypot host :4",
		"doct":                       "doctor :4",
		"doctor --comp":              "--compliance :4",
		"honeypot c":                 "connections :4",
		"help honeypot re":           "remove report :4",
		"--data @ node sta":          "status :4",
		"--la":                       "--lang :4",
		"version -o j":               "json jsonl :4",
		"honeypot set x --service=s": "ssh smb :4",
		"honeypot set --off --l":     "--lang --listen :4",
		"completion ''":              "bash zsh fish :4",
		"policy show --json rules":   "ruleset :4",
		"policy show ruleset ''":     ":4",
		"site show ''":               ":4",
		"incident show ''":           ":4",
		"policy issue ruleset a ''":  ":0",
		"node status --config ''":    ":0",
		"rules check --keyw":         "--keywords :4",
	} {
		if code, out, errs := typeLine(t,
			"__completeNoDesc "+line); code != 0 || errs != "" || strings.Join(strings.Fields(out), " ") != want {
			t.Errorf("%s: exit code %d, %q, want %q; %s", line, code, out, want, errs)
		}
	}
	if got := filterCompletions([]string{"a$(id)", "a b", "a1\tx\n\x1b[2J", "b"},
		"a"); !slices.Equal(got, []string{"a1\tx  [2J"}) {
		t.Errorf("%q", got)
	}
}

func TestManPagesKeepTheirText(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if code, _, errs := typeLine(t, "man "+dir); code != 0 {
		t.Fatal(errs)
	}
	squeeze := func(text string) string { return strings.Join(strings.Fields(text), "") }
	plain := strings.NewReplacer(`\\`, `\`, `\-`, "-", `\(ga`, "`", `\(aq`, "'", `\&`, "", `\fB`, "", `\fP`, "",
		"\n.PP", "", "\n.EX", "", "\n.EE", "")
	for lang, folder := range map[string]string{"en": "man1", "zh": "zh_CN/man1"} {
		for _, c := range commands() {
			page, err := os.ReadFile(filepath.Join(dir, folder, "fengsui-"+strings.ReplaceAll(c.Name, " ", "-")+".1"))
			if text := squeeze(plain.Replace(string(page))); err != nil ||
				!strings.Contains(text, squeeze(bodyIn(c, lang))) || !strings.Contains(text, squeeze(c.Args)) {
				t.Errorf("%s, %s: %v\n%s", c.Name, lang, err, page)
			}
		}
	}
}

func TestEveryCommandIsFoundByItsName(t *testing.T) {
	t.Parallel()
	tree := newCommandTree()
	for _, c := range allCommands() {
		node, _, rest := tree.find(append(strings.Fields(c.Name), "--json"))
		if found := tree.commandOf[node]; found == nil || found.Name != c.Name ||
			!slices.Equal(rest, []string{"--json"}) {
			t.Errorf("%s: found %s, then %q", c.Name, node.Name(), rest)
		}
	}
}
