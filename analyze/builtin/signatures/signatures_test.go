package signatures

import (
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/correlate"
	"fengsui/analyze/signature"
	"fengsui/capture/pipeline"
)

func compile(t testing.TB, rules string) *signature.Set {
	t.Helper()
	set, refused := signature.Compile([]signature.Source{{Name: "builtin", Text: rules}}, signature.Options{})
	for _, r := range refused {
		t.Errorf("refused: %+v", r)
	}
	return set
}

// alerts runs the traffic through the set and returns the alerts by sid.
func alerts(t *testing.T, set *signature.Set, steps string) map[string]alert.Alert {
	found := map[string]alert.Alert{}
	worker := signature.NewWorker(set, &signature.Shared{}, func(a *alert.Alert) {
		found[strconv.Itoa(int(a.SID))] = *a
	})
	pipe := pipeline.New(pipeline.Config{}, []pipeline.Inspector{worker}, nil)
	defer pipe.Close()
	frames := traffic(t, steps)
	for i := range frames {
		pipe.Frame(&frames[i])
	}
	pipe.Flush()
	return found
}

func lines(t *testing.T, name string) []string {
	text, err := os.ReadFile("testdata/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return line == "" || line[0] == '#'
	})
}

// A case is a line "SID match TRAFFIC", "SID miss TRAFFIC" or "SID miss OLD ==> NEW": the match before it with a part
// replaced.
func TestEveryDetectionMatchesAndMisses(t *testing.T) {
	set := compile(t, Rules(nil))
	cases := map[string][]string{}
	var categories []string
	for _, d := range Detections() {
		categories = append(categories, d.Category)
	}
	for _, category := range slices.Compact(categories) {
		for _, line := range lines(t, category) {
			sid, rest, _ := strings.Cut(line, " ")
			cases[sid] = append(cases[sid], rest)
		}
	}
	for _, d := range Detections() {
		t.Run(d.ID, func(t *testing.T) { runCases(t, set, d, cases[d.ID]) })
		delete(cases, d.ID)
	}
	for sid := range cases {
		t.Errorf("there are cases for %s, which is no detection", sid)
	}
}

func runCases(t *testing.T, set *signature.Set, d builtin.Detection, cases []string) {
	var match string
	missed := false
	for _, c := range cases {
		switch kind, steps, _ := strings.Cut(c, " "); kind {
		case "match":
			match = steps
			a, ok := alerts(t, set, steps)[d.ID]
			if !ok {
				t.Errorf("%s: no alert on %s", d.Title.EN, steps)
				continue
			}
			if a.Msg != d.Title.EN || a.Level() != d.Level ||
				!slices.Equal(a.Metadata["title_zh"], []string{d.Title.ZH}) ||
				!slices.Equal(a.Metadata[correlate.LabelTechnique], d.Techniques) ||
				correlate.StageOf("", a.Metadata) == "" {
				t.Errorf("the alert %+v does not agree with %+v", a, d)
			}
		case "miss":
			if old, replacement, ok := strings.Cut(steps, " ==> "); ok {
				steps = strings.ReplaceAll(match, old, replacement)
			}
			if _, ok := alerts(t, set, steps)[d.ID]; ok {
				t.Errorf("%s: alert on %s", d.Title.EN, steps)
			}
			missed = true
		default:
			t.Errorf("%q is neither match nor miss", kind)
		}
	}
	if match == "" || !missed {
		t.Errorf("%s needs a match and a near miss", d.Title.EN)
	}
}

func TestOrdinaryTrafficIsLowAtMost(t *testing.T) {
	set := compile(t, Rules(nil))
	for _, steps := range lines(t, "ordinary") {
		for sid, a := range alerts(t, set, steps) {
			if a.Level() != alert.Low {
				t.Errorf("%s (%s) on %s", sid, a.Msg, steps)
			}
		}
	}
}

func TestTitlesAreDistinct(t *testing.T) {
	seen := map[string]string{}
	for _, d := range Detections() {
		for _, title := range []string{d.Title.ZH, d.Title.EN} {
			if other, ok := seen[title]; ok {
				t.Errorf("%s and %s are both called %q", other, d.ID, title)
			}
			seen[title] = d.ID
		}
	}
}

// A rule without a pattern would be judged on all traffic of its kind.
func TestExpressionsStandBehindAPattern(t *testing.T) {
	for _, e := range allEntries() {
		if strings.Contains(e.options, "pcre:") && !strings.Contains(e.options, `content:"`) {
			t.Errorf("%s has an expression and no content", e.ID)
		}
	}
}

func TestFlowbitsAreSetAndRead(t *testing.T) {
	all := Rules(nil)
	for _, read := range regexp.MustCompile(`flowbits:is(?:not)?set,([^;]+);`).FindAllStringSubmatch(all, -1) {
		if !strings.Contains(all, "flowbits:set,"+read[1]+";") {
			t.Errorf("nothing sets %s", read[1])
		}
	}
	if got := strings.Count(all, "\n"); got != len(allEntries()) {
		t.Errorf("%d rules of %d entries: a helper is not needed", got, len(allEntries()))
	}
}

func TestRulesLeavesOutWhatIsOff(t *testing.T) {
	if text := Rules(func(string) bool { return true }); text != "" {
		t.Errorf("with everything off there is %s", text)
	}
	for _, e := range allEntries() {
		if e.helper {
			continue
		}
		only := Rules(func(id string) bool { return id != e.ID })
		want := 1
		for _, h := range allEntries() {
			if h.helper && strings.Contains(e.options, ","+h.flowbit+";") {
				want++
			}
		}
		if strings.Count(only, "\n") != want || !strings.Contains(only, "sid:"+e.ID+";") {
			t.Errorf("%s alone, with %d helpers, is %s", e.ID, want-1, only)
		}
	}
}

func TestDocsCountEveryCategory(t *testing.T) {
	counts := map[string]int{}
	for _, d := range Detections() {
		counts[d.Category]++
	}
	for _, name := range []string{"../../../docs/en/signatures.md", "../../../docs/zh/signatures.md"} {
		page, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for category, n := range counts {
			if row := "| `" + category + "` | " + strconv.Itoa(n) + " |"; !strings.Contains(string(page), row) {
				t.Errorf("%s has no row %s", name, row)
			}
		}
	}
}

const sample = `defaults high T1059 control class:trojan-activity target:src_ip
advice 隔离。 | Isolate.
proves trojan victim:conclusive
9100001 low likely_succeeded CVE-2020-0001 rev:2
title 标题 | Title
means 含义。 | Meaning.
rule tcp: wide:"a\b"; nocase;
`

func TestSourceBecomesARule(t *testing.T) {
	entries, err := parseCategory("test", sample)
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	entries[0].write(&got)
	want := `alert tcp any any -> any any (msg:"Title"; content:"a|00||5c||00|b"; nocase; target:src_ip; classtype:trojan-activity; priority:3; ` +
		`reference:cve,2020-0001; metadata:title_zh 标题, mitre_technique_id T1059, attack_stage control, signature_severity Informational, ` +
		"cve CVE-2020-0001, outcome likely_succeeded; sid:9100001; rev:2;)\n"
	if got.String() != want {
		t.Errorf("got  %swant %s", got.String(), want)
	}
}

func TestFaultsInTheSourceAreNamed(t *testing.T) {
	for _, c := range []struct{ old, replacement, want string }{
		{"9100001", "2000001", "rules/a.txt:4: sid 2000001 is not between"},
		{" low ", " severe ", `:4: unknown word "severe"`},
		{"means", "meaning", `:6: unknown key "meaning"`},
		{"标题 | ", "", ":5: a text is"},
		{"标题", "标,题", ":4: sid 9100001: the title has"},
		{"nocase;", "nocase", ":7: a rule is"},
		{"nocase;", "flowbits:set,fengsui.a;", "other rules must not"},
		{" T1059", "", "technique"},
		{"advice", "# advice", "advice is missing"},
		{"proves", "# proves", "proves is missing"},
		{":conclusive", ":certain", ":3: \"victim:certain\": the strength must be"},
		{"nocase;\n", "nocase;\n" + sample[strings.Index(sample, "9100001"):], "used twice"},
	} {
		_, err := readAll(fstest.MapFS{"rules/a.txt": {Data: []byte(strings.Replace(sample, c.old, c.replacement, 1))}})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q for %q: %v, want %q", c.replacement, c.old, err, c.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(sample)
	f.Fuzz(func(t *testing.T, text string) {
		entries, _ := parseCategory("test", text)
		for _, e := range entries {
			var b strings.Builder
			if e.write(&b); strings.Count(b.String(), "\n") != 1 {
				t.Errorf("not one line: %q", b.String())
			}
		}
	})
}

// BenchmarkLoad measures what the pack adds to a node's start.
func BenchmarkLoad(b *testing.B) {
	for b.Loop() {
		if _, err := readAll(files); err != nil {
			b.Fatal(err)
		}
		compile(b, Rules(nil))
	}
}

func TestSuccessOnAControllerIsReadFromItsAnswer(t *testing.T) {
	const (
		setPassword = "rpc 12345678-1234-abcd-ef00-01234567cffb 30 `u DC1$``z 530` -> `n 12`"
		replicate   = "rpc e3514235-4b06-11d1-ab04-00c04fc2dcd2 3 `n 200` -> "
	)
	set := compile(t, Rules(nil))
	for _, c := range []struct {
		name, steps, label, value string
		want                      alert.Outcome
	}{
		{"Zerologon accepted", setPassword + "`z 4`", "cve", "CVE-2020-1472", alert.OutcomeSucceeded},
		{"Zerologon refused", setPassword + "`x 220000c0`", "cve", "CVE-2020-1472", alert.OutcomeAttempt},
		{"DCSync answered", replicate + "`n 4000`", correlate.LabelTechnique, "T1003.006", alert.OutcomeSucceeded},
		{"DCSync refused", replicate + "`n 200`", correlate.LabelTechnique, "T1003.006", alert.OutcomeAttempt},
	} {
		var gravest alert.Outcome
		for sid, a := range alerts(t, set, c.steps) {
			roles := correlate.RolesOf(&a, netip.Addr.IsPrivate)
			gravest = gravest.Graver(roles.Outcome)
			if victim := a.End(roles.Victim).Addr().String(); victim != "10.2.2.20" {
				t.Errorf("%s: the victim of %s is %s, want the server", c.name, sid, victim)
			}
			if !slices.Contains(a.Metadata[c.label], c.value) {
				t.Errorf("%s: %s of %s is %v, want %s", c.name, c.label, sid, a.Metadata[c.label], c.value)
			}
		}
		if gravest != c.want {
			t.Errorf("%s: the outcome is %q, want %q", c.name, gravest, c.want)
		}
	}
}
