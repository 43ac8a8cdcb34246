package detect

import (
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// The folders of cases whose expected counts are Suricata's.
const (
	evasionDir = "evasion"
	ruleLabDir = "rule-lab"

	moreRuleLabDir = "rule-lab-more"
)

// verdict is what a real host made of an evasion case.
type verdict struct {
	Accepts struct {
		Request  *bool `json:"request"`
		Response *bool `json:"response"`
	} `json:"host_accepts"`
}

// TestEvasion plays one attack in many disguises. Where a server took an attack that Suricata does not see, alerting is
// better than agreeing.
func TestEvasion(t *testing.T) {
	var agree, better, differ int
	for _, dir := range caseDirs(t, evasionDir) {
		got := runCase(t, dir)
		var host verdict
		readJSON(t, filepath.Join(dir, "expected.json"), &host)
		switch {
		case got.word == "passed":
			agree++
		case got.word == "failed" && seesMore(got, host):
			better++
			t.Logf("more     %s%s", filepath.Base(dir), got.detail)
		default:
			differ++
			t.Logf("%-8s %s%s", got.word, filepath.Base(dir), got.detail)
		}
	}
	counted := agree + differ
	t.Logf("evasion   %3d as Suricata, %3d see more, %3d differ: %.1f %%", agree, better, differ,
		100*float64(agree)/float64(max(counted, 1)))
	if agree+better < evasionMin {
		t.Errorf("%d cases agree or see more, want at least %d", agree+better, evasionMin)
	}
}

// seesMore reports whether every difference is an alert more, on a side of the exchange that a real host accepted.
func seesMore(got outcome, host verdict) bool {
	for sid, n := range got.more {
		side := host.Accepts.Request
		if (sid == "3" || sid == "4") && host.Accepts.Response != nil { // else who took the request answers it
			side = host.Accepts.Response
		}
		if n <= 0 || side == nil && sid != "5" || side != nil && !*side {
			return false
		}
	}
	return len(got.more) > 0
}

// TestRuleLab plays traffic made for real rules, with near misses, and counts by signature.
func TestRuleLab(t *testing.T) {
	t.Run("dev", func(t *testing.T) { ruleLab(t, ruleLabDir, ruleLabMin) })
	t.Run("more", func(t *testing.T) { ruleLab(t, moreRuleLabDir, moreRuleLabMin) })
}

func ruleLab(t *testing.T, root string, floor int) {
	tiers := map[string]*[2]int{}
	var order []string
	for _, dir := range caseDirs(t, root) {
		got := runCase(t, dir)
		tier := strings.TrimRight(filepath.Base(dir), "0123456789-")
		if tiers[tier] == nil {
			tiers[tier] = &[2]int{}
			order = append(order, tier)
		}
		tiers[tier][0] += got.sids - len(got.more)
		tiers[tier][1] += got.sids
		if got.word != "passed" {
			t.Logf("%-8s %s%s", got.word, filepath.Base(dir), got.detail)
		}
	}
	var all [2]int
	for _, name := range order {
		x := tiers[name]
		t.Logf("rule-lab %-10s %4d of %4d signatures: %.1f %%", name, x[0], x[1],
			100*float64(x[0])/float64(max(x[1], 1)))
		if name != "debatable" { // judged by hand: see the folder's README
			all[0], all[1] = all[0]+x[0], all[1]+x[1]
		}
	}
	t.Logf("rule-lab %-10s %4d of %4d signatures: %.1f %%", "all", all[0], all[1],
		100*float64(all[0])/float64(max(all[1], 1)))
	if all[0] < floor {
		t.Errorf("%d signatures agree, want at least %d", all[0], floor)
	}
}

func caseDirs(t *testing.T, root string) []string {
	t.Helper()
	root = testenv.Data(t, root)
	names, err := filepath.Glob(filepath.Join(root, "*", "expected.json"))
	if err != nil || len(names) == 0 {
		t.Fatalf("no cases in %s: %v", root, err)
	}
	for i, name := range names {
		names[i] = filepath.Dir(name)
	}
	return names
}
