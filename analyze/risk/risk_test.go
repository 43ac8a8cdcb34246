package risk

import (
	"fmt"
	"net/netip"
	"testing"
)

// The example of docs/en/risk.md.
func TestTheMatrixAsWorkedByHand(t *testing.T) {
	f := Factors{
		Confidentiality: 3,
		Integrity:       4,
		Availability:    4,
		Threat:          (Exposed | Exploitable).ThreatGrade(),
		Weakness:        5,
	}
	if got, want := f.Rate(), (Rating{4, 4, 5, Cell{22, 5}, Cell{22, 5}, Cell{25, 5}}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	f.Controls = 2
	if got, want := f.Rate(), (Rating{4, 4, 3, Cell{14, 3}, Cell{14, 3}, Cell{13, 3}}); got != want {
		t.Errorf("with controls: got %v, want %v", got, want)
	}
}

func TestNothingWorseLowersARisk(t *testing.T) {
	rate := func(value, threat, weakness int) int {
		return Factors{Integrity: value, Threat: threat, Weakness: weakness}.Rate().Risk.Value
	}
	for n := range 6 * 6 * 6 {
		if v, h, w := n/36, n/6%6, n%6; min(rate(v+1, h, w), rate(v, h+1, w), rate(v, h, w+1)) < rate(v, h, w) {
			t.Errorf("beyond %d %d %d", v, h, w)
		}
	}
}

func scores(c Census) (text string) {
	p := c.Posture()
	for _, part := range append(p.Parts, Part{Name: "all", Score: p.Score}) {
		if part.Score != nil {
			text += fmt.Sprint(part.Name, " ", *part.Score, " ")
		}
	}
	return text
}

func TestFixedInputsGiveAFixedScoreWhateverTheSize(t *testing.T) {
	for _, times := range []int{1, 300} {
		c := Census{
			Scanned:                             70 * times,
			Unregistered:                        20 * times,
			Scanned | Vulnerable:                8 * times,
			Scanned | Attacked | AlertUnclaimed: 2 * times,
		}
		// 100 − 4.2; (60 − 17.9) of 60; 100 − 17.9 − 9.5; no data; (70 − 40) of 70
		if got := scores(c); got != "threat 96 asset 70 weakness 73 response 43 all 71 " {
			t.Error(got)
		}
	}
	if got := scores(Census{}) + scores(Census{0: 5}); got != "threat 100 asset 100 weakness 0 all 67 " {
		t.Errorf("who has nothing has no score, and who does not look no good one: %s", got)
	}
}

func TestPathsVanishWithTheirWeaknesses(t *testing.T) {
	web, app := netip.MustParseAddr("10.0.1.1"), netip.MustParseAddr("10.0.2.1")
	machines := []Machine{
		{Address: web, Openings: []Opening{{"ssh", 22, false}, {"log4j", 80, true}}},
		{
			Address:  app,
			Openings: []Opening{{"shiro", 8080, false}},
			Services: []Service{{Port: 8080, Clients: []netip.Addr{web}}},
		},
		{
			Address:  netip.MustParseAddr("10.0.3.1"),
			Marks:    Important,
			Services: []Service{{Port: 3306, Clients: []netip.Addr{app}}},
		},
		{Address: web.Next(), Marks: Important, Openings: []Opening{{"smb", 445, false}}},
		{
			Address:  netip.MustParseAddr("10.0.4.1"),
			Marks:    Important,
			Openings: []Opening{{"rdp", 3389, false}},
			Services: []Service{{Port: 53, Clients: []netip.Addr{web}}},
		},
	}
	want := func(paths string) {
		t.Helper()
		if got := fmt.Sprint(Paths(machines)); got != paths {
			t.Errorf("got %s, want %s", got, paths)
		}
	}
	want("[[{0 outside 80 log4j} {3 neighbour 445 smb}] [{0 outside 80 log4j} {1 client 8080 shiro} {2 access 3306 }]]")
	machines[1].Openings = nil
	want("[[{0 outside 80 log4j} {3 neighbour 445 smb}]]")
	machines[0].Openings = machines[0].Openings[:1]
	want("[]")
	machines[1].Marks = Compromised
	want("[[{1 fallen 0 } {2 access 3306 }]]")
}
