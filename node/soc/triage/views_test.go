package triage

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/category"
	"fengsui/analyze/correlate"
	"fengsui/gmcrypto/identity"
)

const intruder, webServer, fileServer, database = "198.51.100.7", "10.0.0.80", "10.0.1.5", "10.0.2.9"

// spreadOverThreeHosts plays an attack that goes from host to host, and a stray alert. The alerts arrive in another
// order than they happened.
func (o *office) spreadOverThreeHosts() {
	began := time.Now().Add(-time.Hour)
	for _, a := range []struct {
		minute         int
		msg, kind      string
		stage          correlate.Stage
		source, target string
		count          uint64
	}{
		{9, "psexec", "lateral", correlate.Movement, fileServer, database, 1},
		{1, "exploit", "web", correlate.Access, intruder, webServer, 40},
		{5, "smb", "lateral", correlate.Movement, webServer, fileServer, 3},
		{2, "shell", "web", correlate.Foothold, intruder, webServer, 10},
		{3, "stray", "policy", "", "10.9.0.80", "198.51.100.70", 9},
	} {
		at := began.Add(time.Duration(a.minute) * time.Minute)
		o.alerts = append(o.alerts, Group{
			Origin:   county,
			GroupKey: GroupKey{Detector: "signature", Rule: a.msg, Source: a.source, Target: a.target},
			Msg:      a.msg,
			Category: a.kind,
			Stage:    a.stage,
			Level:    3,
			Count:    a.count,
			First:    at,
			Last:     at,
		})
	}
}

func (o *office) messages(t *testing.T, f Filter) string {
	t.Helper()
	f.Limit = 100
	var list []string
	for _, g := range must(o.List(t.Context(), chen, f)).Groups {
		list = append(list, g.Msg)
	}
	slices.Sort(list)
	return fmt.Sprint(list)
}

func TestThreatsAreFilteredByTypeCountSourceTargetAndPath(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		o.spreadOverThreeHosts()
		for _, c := range []struct {
			Filter
			want string
		}{
			{Filter{Kinds: []string{"lateral"}}, "[psexec smb]"},
			{Filter{MinCount: 10}, "[exploit shell]"},
			{Filter{Source: webServer}, "[smb]"},
			{Filter{Target: webServer}, "[exploit shell]"},
			{Filter{Source: "::ffff:" + intruder}, "[exploit shell]"},
			{Filter{Target: intruder}, "[]"},
			{Filter{Source: "10.0.0.0/16", Target: "10.0.2.0/24"}, "[psexec]"},
			{Filter{Source: "１０.0.*.*", Target: "10.0.2.1-254"}, "[psexec]"},
			{Filter{Attack: must(o.Attacks(t.Context(), chen, Filter{})).Attacks[0].ID}, "[exploit psexec shell smb]"},
		} {
			if got := o.messages(t, c.Filter); got != c.want {
				t.Errorf("%+v: %s, want %s", c.Filter, got, c.want)
			}
		}
		for _, f := range []Filter{{Source: "10.0.0"}, {Target: "10.0.0.0/33"}} {
			if _, err := o.List(t.Context(), chen, f); !errors.Is(err, ErrInvalid) {
				t.Errorf("%+v: %v", f, err)
			}
		}
	})
}

func TestASpreadOverThreeHostsIsOneAttackInItsTrueOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		o.spreadOverThreeHosts()
		all := must(o.Attacks(t.Context(), chen, Filter{}))
		if all.Total != 1 || all.Uncorrelated != 1 {
			t.Fatalf("%+v", all)
		}
		a := all.Attacks[0]
		var steps []string
		for _, g := range a.Steps {
			steps = append(steps, g.Source+">"+g.Target)
		}
		if want := []string{
			intruder + ">" + webServer, intruder + ">" + webServer,
			webServer + ">" + fileServer, fileServer + ">" + database,
		}; !slices.Equal(steps, want) {
			t.Errorf("steps %q, want %q", steps, want)
		}
		if got, want := fmt.Sprint(a.Attackers, a.Victims, a.Stages), "[198.51.100.7] [10.0.0.80 10.0.1.5 10.0.2.9] [access foothold movement]"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestAllAlertsAreDistributedByBusinessSystem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		o.cfg.Systems = func(site identity.Site) func(netip.Addr) string {
			return func(a netip.Addr) string {
				return map[string]string{
					county + webServer:  "门户",
					county + fileServer: "档案",
					county + database:   "档案",
					county + "10.0.0.1": "OA",
				}[site.String()+a.String()]
			}
		}
		o.spreadOverThreeHosts()
		o.raise(sibling, 1, intruder) // its target is a system of another site
		must(o.Decide(t.Context(), chen, Decision{Verb: Take, Groups: []ID{o.alerts[0].ComputeID()}}))
		got := must(o.BySystem(t.Context(), chen, Filter{}))
		if want := "[{门户 50 2 2 3} {- 10 2 2 1} {档案 4 2 1 3}] 64"; fmt.Sprint(got.Systems, got.Alerts) != want {
			t.Errorf("got %+v, want %s", got, want)
		}
		for system, want := range map[string]string{"档案": "[psexec smb]", NoSystem: "[ stray]", "OA": "[]"} {
			if got := o.messages(t, Filter{System: system}); got != want {
				t.Errorf("the alerts of %s: %s, want %s", system, got, want)
			}
		}
	})
}

func TestSystemsBeyondTheLimitAreSummed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		o.cfg.Systems = func(identity.Site) func(netip.Addr) string { return netip.Addr.String }
		for i := range talliesMax + 3 {
			o.raise(county, 3, intruder)
			o.alerts[i].Target = fmt.Sprint("10.0.1.", i)
		}
		if got := must(o.BySystem(t.Context(), chen,
			Filter{})); len(got.Systems) != talliesMax || got.Rest != 3 || got.Alerts != talliesMax+3 {
			t.Errorf("%d systems, the rest %d, in all %d", len(got.Systems), got.Rest, got.Alerts)
		}
	})
}

func TestEachOfFiveAnalysesShowsItsAlertAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		for i, watch := range []string{"event", "weakness", "entity", "intel", "endpoint"} {
			panel := Filter{Watches: []string{watch}}
			before := o.messages(t, panel)
			o.raise(county, 2, fmt.Sprint("198.51.100.", i))
			o.alerts[i].Msg, o.alerts[i].Buckets = watch, category.Buckets{Watch: watch}
			if after := o.messages(t, panel); before != "[]" || after != "["+watch+"]" {
				t.Errorf("%s: %s, then %s", watch, before, after)
			}
		}
	})
}
