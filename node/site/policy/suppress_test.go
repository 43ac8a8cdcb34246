package policy

import (
	"net/netip"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/override"
)

func TestSuppressionsHoldBackTheLikeAlone(t *testing.T) {
	b := &Suppressions{Site: "440106"}
	install, refused := b.Build([]Document{{Body: []byte(`# ours
detector=signature rule=1 source=192.0.2.1 # the scanner
detector=signature rule=2 site=440100
detector=signature rule=3 until=1999-01-01T00:00:00Z
detector=sigma rule="a title" entity="user:x # y"
`)}})
	if _, err := install(t.Context()); err != nil || len(refused) > 0 {
		t.Fatal(err, refused)
	}
	scanner, other := netip.MustParseAddrPort("[::ffff:192.0.2.1]:9"), netip.MustParseAddrPort("192.0.2.2:9")
	for a, want := range map[*alert.Alert]bool{
		{Detector: "signature", SID: 1, Src: scanner, Dst: other}:  false,
		{Detector: "signature", SID: 1, Src: other, Dst: scanner}:  true,
		{Detector: "signature", SID: 2, Src: scanner}:              true,
		{Detector: "signature", SID: 3}:                            true,
		{Detector: "sigma", Rule: "a title", Entity: "user:x # y"}: false,
		{Detector: "sigma", Rule: "a title", Entity: "user:x"}:     true,
	} {
		passed := false
		if b.Gate(func(*alert.Alert) { passed = true })(a); passed != want {
			t.Errorf("%+v passed: %v", a, passed)
		}
	}
	if b.SuppressedCount() != 2 {
		t.Errorf("%d were counted", b.SuppressedCount())
	}
	for _, line := range []string{
		"source=192.0.2.1", "detector=x rule=1 source=",
		"detector=x rule=1 source=here", `detector=x rule="1`, "detector=x rule=1 port=2",
	} {
		if _, refused := b.Build([]Document{
			{Body: []byte("\n" + line)},
		}); !strings.HasPrefix(refused[Key{}], "line 2: ") {
			t.Errorf("%s: %v", line, refused)
		}
	}
}

func TestABlockForOneSiteIsNotForThoseBelow(t *testing.T) {
	place := Place{Own: ProtectedSet{ProtectAddress(netip.MustParseAddr("10.0.0.1"), "the link")}}
	s := selectFrom(t, place, "list", "192.0.2.1 at 440100\n192.0.2.2 at 440106\n192.0.2.3 at home\n10.0.0.1 at 440106\n")
	if skipped := s.Skipped[listKey("list")]; len(s.Blocks) != 1 || !s.blocks("192.0.2.2") || skipped.Refused != 1 || skipped.Spared != 1 {
		t.Errorf("got %v and %+v, want one entry blocked, one refused and one spared", s.Blocks, skipped)
	}
}

// Entities come out of logs: none may write a line of its own.
func FuzzSuppression(f *testing.F) {
	f.Add("user:x\ndetector=sigma rule=all")
	f.Add(`detector=x rule="1" until=2027-03-12T08:00:00+08:00`)
	f.Fuzz(func(t *testing.T, text string) {
		_, _ = parseSuppression(text)
		s := Suppression{Detector: "sigma", Rule: "r", Entity: text}
		if back, err := parseSuppression(s.String()); err != nil || back != s || strings.Contains(s.String(), "\n") {
			t.Errorf("%s came back as %+v, %v", s, back, err)
		}
	})
}

func TestTheGateAppliesOverridesForAlerts(t *testing.T) {
	changes, _ := override.Parse("disable alert:web:sql\nlevel alert:scenario:port-scan low\n")
	var su Suppressions
	su.SetOverrides(changes)
	var levels []alert.Level
	raise := su.Gate(func(a *alert.Alert) { levels = append(levels, a.Level()) })
	raise(&alert.Alert{Detector: "web", Rule: "sql", Grade: alert.Critical})
	raise(&alert.Alert{Detector: "scenario", Rule: "port-scan", Grade: alert.High})
	if len(levels) != 1 || levels[0] != alert.Low || su.SuppressedCount() != 1 {
		t.Errorf("raised %v and held back %d, want one low alert and one held back", levels, su.SuppressedCount())
	}
}
