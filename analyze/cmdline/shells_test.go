package cmdline

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// grammar describes harmless scripts, which call only a program named probe that records its arguments.
type grammar struct {
	programs, arguments, separators []string
	// In a form, CODE stands for a script, SINGLE and DOUBLE for that script in quotes, and N for a new number.
	forms []string
	// These escape a text for each kind of quotes.
	quoteSingle, quoteDouble *strings.Replacer
}

func pick(random *rand.Rand, texts []string) string { return texts[random.IntN(len(texts))] }

func (g grammar) generate(random *rand.Rand, count int) []string {
	serial := 0
	var write func(depth int) string
	write = func(depth int) string {
		serial++
		number := strconv.Itoa(serial)
		switch {
		case depth == 0:
			call := pick(random, g.programs) + " p" + number
			for range random.IntN(3) {
				call += " " + pick(random, g.arguments)
			}
			return call
		case random.IntN(3) == 0:
			return write(depth-1) + pick(random, g.separators) + write(depth-1)
		}
		code := write(depth - 1)
		single, double := "'"+g.quoteSingle.Replace(code)+"'", `"`+g.quoteDouble.Replace(code)+`"`
		return strings.NewReplacer("CODE", code, "SINGLE", single, "DOUBLE", double, "N", number).Replace(pick(random, g.forms))
	}
	scripts := make([]string, count)
	for i := range scripts {
		scripts[i] = write(1 + i%3)
	}
	return scripts
}

// compareProbes checks that the calls of probe that a script is sure to make are those that were recorded.
func compareProbes(t *testing.T, text string, script Script, recorded []string) {
	t.Helper()
	var got []string
	for _, call := range script.Calls {
		if call.Program == "probe" && !call.IsLoaded {
			got = append(got, strings.Join(call.Arguments, "¦"))
		}
	}
	slices.Sort(got)
	got = slices.Compact(got)
	want := slices.Sorted(slices.Values(recorded))
	if !slices.Equal(got, want) || script.Unparsed {
		t.Errorf("%q: got %q (unparsed: %t), want %q", text, got, script.Unparsed, want)
	}
}

var posixGrammar = grammar{
	programs: []string{
		"probe", `\probe`, `pr""o'b'e`, "pro\\\nbe", "A=1 probe", "command probe", "env -u A B=1 probe", "env -- probe", "nice -n 1 probe",
		"nice --adjustment 1 -- probe", "timeout -vk 90 --signal TERM 90 probe", "nohup probe", "setsid -w probe", "stdbuf -o L probe",
		"flock -sw 90 . probe", "xargs -a /dev/null probe", "$(echo probe)", "`which probe`", "${unset:-probe}", "2>&1 probe",
		`sh -c '"$@"' name probe`,
	},
	arguments: []string{
		"a", "-v", "-c", "--", "a#b", `\#`, `'a b'`, `"a;b"`, `a\ b`, `"a\"b"`, `'a'\''b'`, `"\a"`, `a\\b`, `'$(probe no)'`, `"\$a"`, `""`,
		"\\\n c", "'a\nb'", "a${IFS}b", "中文", "}", "fi", `"$(printf '%s-' a b)"`,
	},
	separators: []string{";", "; ", "\n", "\n\n\t", " && ", " &&\n", " # it's (\n", "\n# a \\\n", " & wait\n"},
	forms: []string{
		"( CODE )", "{ CODE\n}", "vN=$( CODE\n)", "if true; then CODE; fi", "if [ 1 -eq 2 ]\nthen probe no\nelse CODE\nfi",
		"if ! :; then probe no; elif test -d /; then CODE; fi", "if false; then CODE; fi", `vN=1; if [ "$vN" = 1 ]; then CODE; fi`,
		"case a in b) probe no;; a|c) CODE;; *) probe no;; esac", "for i in 1; do CODE; done", "while :; do CODE; break; done",
		"fN() { CODE; }; fN", "fN() { CODE; }", `fN() { eval "$1"; }; fN SINGLE`,
		"sh -c SINGLE", "sh -c -- DOUBLE", "bash -c -e SINGLE", "bash --norc -o pipefail -ec DOUBLE name", "dash +x -c - SINGLE",
		"bash -co errexit SINGLE", "bash -O extglob -c +u -- SINGLE", "flock -s . -c SINGLE", "eval DOUBLE", `vN=SINGLE; eval "$vN"`,
		`env vN=SINGLE sh -c 'eval "$vN"'`, `printf '%s\n' SINGLE | sh`, "printf %s DOUBLE | env bash -s a", "(trap SINGLE EXIT)",
		"printf %s SINGLE | xargs -0 sh -c", `find . -maxdepth 0 -exec true \; -exec sh -c SINGLE \;`,
		"{ sh <<'EN'\nCODE\nEN\n}", "{ cat <<\\EN | nice bash\nCODE\nEN\n}", "cat >sN <<\"EN\"\nCODE\nEN\nsh -e sN",
		"printf %s SINGLE >sN.txt; . ./sN.txt", "{ cat <<'EN'\nCODE\nEN\n}", "echo SINGLE", ": DOUBLE", "vN=SINGLE",
	},
	quoteSingle: strings.NewReplacer("'", `'\''`),
	quoteDouble: strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`"),
}

// newBashGrammar returns the forms that only bash knows.
func newBashGrammar() grammar {
	g := posixGrammar
	g.programs = []string{"probe", `$'\x70ro\142e'`, "{probe,a}", "time probe", "pr$@obe", "env -S 'probe a'"}
	g.arguments = []string{"a", `$'a\tb'`, `$'\''`, "a{b,c}d", `$"a b"`}
	g.forms = []string{
		"bash <<< SINGLE", "source <(printf %s SINGLE)", "if [[ a == a ]]; then CODE; fi", "if ((2 > 1)); then CODE; fi",
		"function fN { CODE; }; fN", `vN=':;'; vN+=SINGLE; eval "$vN"`, `vN=(bash -c SINGLE); "${vN[@]}"`,
		": $((1 + $( CODE\necho 1)))",
	}
	return g
}

const probeScript = `#!/bin/sh
line=$1; shift
for argument; do line="$line¦$argument"; done
printf '%s\0' "$line" >>calls
`

func TestShellsRunTheCallsThatWeFind(t *testing.T) {
	testenv.Programs(t, "bash", "dash", "flock", "setsid", "which")
	testenv.Slow(t)
	random := testenv.Random(t)
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "probe"), []byte(probeScript), 0o700); err != nil {
		t.Fatal(err)
	}
	compare := func(shell string, scripts []string) {
		for _, script := range scripts {
			compareProbes(t, script, ParseLinuxProcess("", []string{shell, "-c", script}), recordProbes(t, folder, shell, script))
		}
	}
	compare("dash", posixGrammar.generate(random, 250))
	compare("bash", posixGrammar.generate(random, 250))
	compare("bash", newBashGrammar().generate(random, 60))
}

func recordProbes(t *testing.T, folder, shell, script string) []string {
	t.Helper()
	command := exec.CommandContext(t.Context(), shell, "-c", ": >calls\n"+script)
	command.Dir = folder
	command.Env = []string{"PATH=" + folder + ":" + os.Getenv("PATH")}
	if output, err := command.CombinedOutput(); err != nil {
		t.Errorf("%s -c %q: got %v (%q), want success", shell, script, err, output)
	}
	calls, err := os.ReadFile(filepath.Join(folder, "calls"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.FieldsFunc(string(calls), func(r rune) bool { return r == 0 })
}
