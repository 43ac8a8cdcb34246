package triage

import (
	"cmp"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/site/policy"
)

const portal, stranger = "10.0.0.1", "198.51.100.88"

func (o *office) seen(rule, source, target string, g Group) ID {
	now := time.Now()
	g.Origin, g.GroupKey = county, GroupKey{Detector: "signature", Rule: rule, Source: source, Target: target}
	g.Level, g.Count, g.First, g.Last, g.Received = 1, 1, now, now, now
	o.alerts = append(o.alerts, g)
	return g.ComputeID()
}

func TestWhatABlockDrops(t *testing.T) {
	o := newOffice(t)
	o.cfg.Owner = func(_ identity.Site, address string) (string, bool) {
		return map[string]string{"59.0.0.7": "mail"}[address], false
	}
	f := func(id ID, d Decision, want string) {
		t.Helper()
		d.Verb, d.Groups = cmp.Or(d.Verb, Block), []ID{id}
		got, out := "nothing", must(o.Decide(t.Context(), chen, d))
		for _, r := range out.Done {
			got = "drops " + r.Address
		}
		for _, r := range out.Refused {
			got = r.Code + " " + r.Address + " " + r.Asset
		}
		if got != want {
			t.Errorf("%+v: %q, want %q", d, got, want)
		}
	}
	shell := o.seen("1", portal, stranger, Group{
		Asset: "portal",
		Roles: Roles{Attacker: stranger, Victim: portal, VictimAsset: "portal", VictimInside: true, SourceInside: true},
	})
	f(shell, Decision{}, "drops "+stranger)
	f(shell, Decision{}, "nothing")
	f(shell, Decision{Address: portal, Confirm: []string{portal}}, "victim 10.0.0.1 portal")
	f(shell, Decision{Address: "192.0.2.1"}, "address  ")
	f(shell, Decision{Verb: Isolate}, "confirm 10.0.0.1 portal")
	f(shell, Decision{Verb: Isolate, Confirm: []string{stranger}}, "confirm 10.0.0.1 portal")
	f(shell, Decision{Verb: Isolate, Confirm: []string{"::ffff:10.0.0.1"}}, "drops "+portal)
	g, course, err := o.Group(t.Context(), shell)
	if err != nil || g.BlockedAddress != stranger || g.IsolatedUntil.IsZero() {
		t.Errorf("%+v, %v", g.Status, err)
	}
	order := course[1].toOrder(shell)
	if course[1].Verb != Block || order.Document().Kind != policy.KindBlocklist || order.Target != portal || order.Site != county {
		t.Errorf("an isolation must be a block for older nodes: %+v", course[1])
	}

	f(o.seen("2", portal, "8.8.8.8", Group{Roles: Roles{Victim: portal}}), Decision{}, "no_attacker  ")
	f(o.seen("3", portal, stranger, Group{}), Decision{}, "confirm 10.0.0.1 ")
	f(o.seen("4", portal, stranger, Group{}), Decision{Verb: Isolate}, "no_victim  ")
	f(o.seen("5", portal, stranger, Group{}), Decision{Address: stranger}, "drops "+stranger)
	f(o.seen("6", "59.0.0.7", portal, Group{Roles: Roles{Attacker: "59.0.0.7", Victim: portal}}), Decision{},
		"confirm 59.0.0.7 mail")
	f(o.seen("7", "59.0.0.8", stranger, Group{Roles: Roles{SourceInside: true}}), Decision{}, "confirm 59.0.0.8 ")
	f(o.seen("8", "59.0.0.9", stranger, Group{Asset: "at either end"}), Decision{}, "confirm 59.0.0.9 ")
	for _, d := range []Decision{{Verb: Block, Confirm: []string{"yes"}}, {Verb: Take, Address: portal}} {
		if _, err := o.Decide(t.Context(), chen, d); !errors.Is(err, ErrInvalid) {
			t.Errorf("%+v: %v", d, err)
		}
	}
}

func TestAFailedIsolationCanBeOrderedAgain(t *testing.T) {
	o := newOffice(t)
	hasFailed := false
	o.cfg.HasIsolationFailed = func(_ identity.Site, address string) bool { return hasFailed && address == portal }
	group := o.seen("1", stranger, portal, Group{Roles: Roles{Attacker: stranger, Victim: portal, VictimInside: true}})
	isolate := func() int {
		return len(must(o.Decide(t.Context(), chen, Decision{Verb: Isolate, Groups: []ID{group}, Confirm: []string{portal}})).Done)
	}
	if first, repeated := isolate(), isolate(); first != 1 || repeated != 0 {
		t.Fatalf("isolating twice gave %d and %d orders, want 1 and 0", first, repeated)
	}
	hasFailed = true
	if got := isolate(); got != 1 {
		t.Errorf("isolating after a failure gave %d orders, want 1", got)
	}
}

func TestAnEarlierBlockKeepsItsAddress(t *testing.T) {
	c := deriveHistory([]acts.Act{
		{
			ID:     "a",
			Origin: city,
			Body: []byte(
				`{"verb":"block","order":{"detector":"","source":"10.0.0.1","until":"2100-01-01T00:00:00Z"}}`),
		},
	})
	if order := c.acts[0].toOrder(county + "-group"); order.Target != portal || c.status.BlockedAddress != portal ||
		c.status.BlockedUntil.IsZero() {
		t.Errorf("got %+v and %+v, want a block of %s", order, c.status, portal)
	}
}

func TestWhatFollowsRaisesAnAttempt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx := newOffice(t), t.Context()
		by := func(attacker string, outcome alert.Outcome, stage correlate.Stage) Group {
			return Group{Stage: stage, Roles: Roles{Attacker: attacker, Victim: portal, Outcome: outcome}}
		}
		expect := func(id ID, want alert.Outcome) {
			t.Helper()
			one, _, err := o.Group(ctx, id)
			if listed := must(o.List(ctx, chen,
				Filter{
					IDs: []string{string(id)},
				})).Groups[0]; err != nil || one.Outcome != want || listed.Outcome != want {
				t.Errorf("rule %s: %s, listed as %s, want %s; %v", one.Rule, one.Outcome, listed.Outcome, want, err)
			}
		}
		early := o.seen("early", stranger, portal, by(stranger, alert.OutcomeAttempt, correlate.Access))
		<-time.After(time.Hour)
		scan := o.seen("scan", stranger, portal, by(stranger, alert.OutcomeAttempt, correlate.Reconnaissance))
		other := o.seen("other", "192.0.2.1", portal, by("192.0.2.1", alert.OutcomeAttempt, correlate.Access))
		exploit := o.seen("exploit", stranger, portal, by(stranger, alert.OutcomeAttempt, correlate.Access))
		o.seen("exploit", stranger, portal, by(stranger, alert.OutcomeFailed, correlate.Access))
		expect(exploit, alert.OutcomeAttempt)
		<-time.After(time.Minute)
		back := o.seen("call-back", portal, stranger, by(stranger, "", correlate.Control))
		expect(exploit, alert.OutcomeSucceeded)
		for _, id := range []ID{early, scan, other} {
			expect(id, alert.OutcomeAttempt)
		}
		if all := must(o.Attacks(ctx, chen, Filter{})); all.Attacks[0].Outcome != alert.OutcomeSucceeded {
			t.Errorf("%+v", all)
		}
		must(o.Decide(ctx, chen, Decision{Verb: MarkFalsePositive, Groups: []ID{back}, Text: "an update"}))
		expect(exploit, alert.OutcomeAttempt)
	})
}
