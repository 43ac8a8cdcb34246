package e2e

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/internal/chinatime"
)

// patience is for one command.
const patience = 3 * time.Minute

// step is a command of a page with what is printed below it.
type step struct {
	line             int
	machine, command string
	printed          []string
	mustFail         bool
	mayRepeat        bool // The command changes nothing, so it is repeated until its output matches.
}

var (
	prompt     = regexp.MustCompile(`^([a-z])# (.*)`)
	repeatable = regexp.MustCompile(`^(fengsui[ -]\w+ (status|show|list|nodes|reconcile|doctor|backup)|journalctl)`)
	caseNumber = regexp.MustCompile(`\b(\d{6})-20\d\d-(\d{4})\b`)
	varies     = regexp.MustCompile(
		`\d{4}-\d\d-\d\d[ T][\d:.]+|(\d\d-\d\d )?\d\d:\d\d:\d\d|\d{8}T\d{6}Z|` +
			`[0-9a-f]{64}|([A-Z2-7]{5}-){10}[A-Z2-7]{5}`)
)

func read(t *testing.T, page string) (steps []step) {
	t.Helper()
	text, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	inside := false
	for i, line := range strings.Split(string(text), "\n") {
		switch m := prompt.FindStringSubmatch(line); {
		case strings.HasPrefix(line, "```"):
			inside = line == "```console"
		case inside && m != nil:
			steps = append(steps, step{line: i + 1, machine: m[1], command: m[2]})
		case m != nil, strings.HasPrefix(line, "$ "), inside && len(steps) == 0:
			t.Fatalf("%s:%d would not be run", page, i+1)
		case inside && strings.HasSuffix(steps[len(steps)-1].command, `\`):
			steps[len(steps)-1].command += "\n" + line
		case inside && line != "…":
			steps[len(steps)-1].printed = append(steps[len(steps)-1].printed, line)
		}
	}
	if len(steps) == 0 {
		t.Fatalf("%s has no commands", page)
	}
	return steps
}

// missing returns the first printed line that did not come back; "" = all did.
func missing(printed []string, output string) string {
	plain := func(s string) string { return strings.Join(strings.Fields(varies.ReplaceAllString(s, "*")), " ") }
	lines := strings.Split(output, "\n")
	for _, want := range printed {
		form := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(plain(updateCaseYears(want))), "…", ".*") + "$")
		i := slices.IndexFunc(lines, func(line string) bool { return form.MatchString(plain(line)) })
		if i < 0 {
			return want
		}
		lines = lines[i+1:]
	}
	return ""
}

// play types the commands of a page below docs/, and returns all that they printed. fill holds pairs of a placeholder
// and its value.
func (r *room) play(page string, fill ...string) string {
	var all strings.Builder
	for _, s := range read(r.t, page) {
		s.mustFail = slices.ContainsFunc(s.printed, func(line string) bool {
			return strings.HasPrefix(line, "fengsui: ")
		})
		s.mayRepeat = repeatable.MatchString(s.command)
		all.WriteString(r.runStep(page, s, strings.NewReplacer(fill...).Replace(s.command)))
	}
	return all.String()
}

// updateCaseYears gives the case numbers of a page the year in which the test opens its cases.
func updateCaseYears(text string) string {
	year := time.Now().In(chinatime.Zone()).Format("2006")
	return caseNumber.ReplaceAllString(text, "${1}-"+year+"-${2}")
}

// runStep runs the shell code of a step, compares the result with the page, and returns the output.
func (r *room) runStep(page string, s step, code string) string {
	for began := time.Now(); ; <-time.After(300*time.Millisecond + time.Since(began)/20) {
		out, err := r.machine(s.machine)(updateCaseYears(code))
		lacks := missing(s.printed, out)
		if lacks == "" && (err != nil) == s.mustFail {
			r.t.Logf("%.1fs %s# %s\n%s", time.Since(began).Seconds(), s.machine, s.command, out)
			return out
		}
		if !s.mayRepeat || time.Since(began) > patience/2 {
			r.t.Fatalf("docs/%s:%d: %s\n%s\nerror: %v\nnot shown: %s", page, s.line, s.command, out, err, lacks)
		}
	}
}

func TestOutputIsCompared(t *testing.T) {
	printed := []string{"at 2026-01-01 10:00:00.123  3 sites", "took …"}
	for output, want := range map[string]string{
		"at 2027-02-02 11:11:11.000 3 sites\nmore\ntook 4s": "",
		"at 2027-02-02 11:11:11.000 2 sites\ntook 4s":       printed[0],
		"took 4s\nat 2027-02-02 11:11:11.000 3 sites":       printed[1],
	} {
		if got := missing(printed, output); got != want {
			t.Errorf("%q lacks %q, want %q", output, got, want)
		}
	}
}
