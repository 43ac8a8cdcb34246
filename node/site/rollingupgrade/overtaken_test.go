package rollingupgrade

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/blob"
	"fengsui/deploy/upgrade"
)

func TestOldOrderLeavesLaterInstallationAlone(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		recorded   string        // the program that was installed before this start; "" = no record
		installed  time.Duration // when, from now
		ordered    time.Duration
		inLedger   bool // at the start
		firstStart bool
		want       string
	}{
		"restart": {
			recorded:  "1.0.0",
			installed: -2 * day,
			ordered:   -day,
			inLedger:  true,
			want:      Fetching,
		},
		"new package": {
			recorded:  "0.9.0",
			installed: -2 * day,
			ordered:   -day,
			inLedger:  true,
			want:      Done,
		},
		"restore": {ordered: -day, inLedger: true, firstStart: true, want: Done},
		"restore over old files": {
			recorded:   "1.0.0",
			installed:  -2 * day,
			ordered:    -day,
			firstStart: true,
			want:       Done,
		},
		"restore with the clock behind": {ordered: day, inLedger: true, firstStart: true, want: Done},
		"new node hears of it later":    {ordered: -day, firstStart: true, want: Done},
		"order after the restore":       {ordered: time.Second, firstStart: true, want: Fetching},
		"installed with the clock ahead": {
			recorded: "1.0.0", installed: 365 * day, ordered: time.Second, want: Fetching,
		},
	} {
		for _, version := range []string{"0.5.0", "2.0.0"} {
			t.Run(name+" "+version, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					now, dir := time.Now(), upgrade.In(t.TempDir())
					if c.recorded != "" {
						if err := dir.SaveInstallation(upgrade.Installation{
							Program: c.recorded,
							Since:   now.Add(c.installed),
						}); err != nil {
							t.Fatal(err)
						}
					}
					s := &site{nodes: []Progress{{Node: "n1", Alive: true}}, cutFor: time.Hour}
					s.order = StoredOrder{Issuer: "440100", own: true, Order: Order{
						Terms:   Terms{AllowOlder: true, HealthyFor: time.Second, Within: time.Minute},
						ID:      now.Add(c.ordered).UnixNano(),
						Version: version,
						Bundles: map[string]blob.Ref{runtime.GOARCH: {}},
					}}
					if c.inLedger {
						s.knownOrders = map[string]int64{s.order.Issuer: s.order.ID}
					}
					for _, firstStart := range []bool{c.firstStart, false} { // a restart changes nothing
						f := Follower{
							Node: "n1", Version: "1.0.0", Dir: dir, Site: member{site: s, began: now},
							Started: now, FirstStart: firstStart,
						}
						if _, err := f.step(t.Context()); err != nil {
							t.Fatal(err)
						}
						if got := s.nodes[0]; got.Stage != c.want || isOvertaken(&s.order, got) != (c.want == Done) {
							t.Errorf("got %+v, want %s", got, c.want)
						}
					}
				})
			})
		}
	}
}

func TestOvertakenIsReadFromReportsOfAnyRelease(t *testing.T) {
	o := &StoredOrder{Order: Order{Version: "e345e9c0", Bundles: map[string]blob.Ref{runtime.GOARCH: {}}}}
	for detail, want := range map[string]bool{
		"runs 251b8763": true, "runs e345e9c0": false, "runs 0.2.0": false, "runs 0.4.0, which is newer": false,
	} {
		if got := isOvertaken(o, Progress{Stage: Done, Detail: detail}); got != want {
			t.Errorf("%s: overtaken is %v", detail, got)
		}
	}
}

func TestDowngradeNeedsOlder(t *testing.T) {
	for _, c := range []struct{ ordered, here, below, want string }{
		{"e345e9c0", "251b8763", "251b8763", "0.2.0 (e345e9c0) is older than 0.3.0 (251b8763), which runs here"},
		{"9a456dfa", "0.4.0", "0.4.0", "cannot tell whether 9a456dfa is newer than 0.4.0"},
		{"0.4.0", "0.4.0", "9a456dfa", "cannot tell whether 0.4.0 is newer than 9a456dfa, which runs on 440106/n1"},
		{"0.2.0", "0.2.0", "251b8763", "is older than 0.3.0 (251b8763), which runs on 440106/n1"},
		{"0.4.0", "251b8763", "e345e9c0", ""},
		{"0.5.0", "0.4.0", "0.6.0", ""}, // a pilot site leaves itself out
	} {
		service := &Service{Site: "440100", Node: "n1", Version: c.here}
		nodes := []Progress{
			{Site: "440100", Node: "n1", Version: c.here}, {Site: "440106", Node: "n1", Version: c.below},
		}
		order := Order{Terms: Terms{IncludeSubtree: true}, Version: c.ordered}
		err := service.checkDowngrade(order, nil, nodes)
		refused := errors.Is(err, ErrRequest) && strings.Contains(err.Error(), c.want)
		if c.want == "" && err != nil || c.want != "" && !refused {
			t.Errorf("%+v: %v", c, err)
		}
		order.AllowOlder = true
		if err := service.checkDowngrade(order, nil, nodes); err != nil {
			t.Errorf("%+v with --older: %v", c, err)
		}
	}
}
