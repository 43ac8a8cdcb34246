package triage

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestClosedGroupsAreThoseOfThisSiteThatAreDealtWith(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx := newOffice(t), t.Context()
		done, wrong, taken, below := o.raise(city, 1, "192.0.2.1"), o.raise(city, 1, "192.0.2.2"),
			o.raise(city, 1, "192.0.2.3"), o.raise(county, 1, "192.0.2.4")
		must(o.Decide(ctx, chen, Decision{Verb: Close, Groups: []ID{done, below}}))
		must(o.Decide(ctx, chen, Decision{Verb: Take, Groups: []ID{taken}}))
		marked := must(o.Decide(ctx, chen, Decision{
			Verb:   MarkFalsePositive,
			Text:   "a scanner of ours",
			Groups: []ID{wrong},
		}))
		closed := must(o.Closed(time.Minute))
		if len(closed) != 2 || !closed[string(done)].Equal(time.Now().Add(-time.Minute)) ||
			!closed[string(wrong)].Equal(dayOf(time.Now()).Add(day)) {
			t.Errorf("%v", closed)
		}
		must(o.Decide(ctx, chen, Decision{Verb: Reopen, Groups: []ID{done}}))
		must(o.Undo(ctx, chen, marked.Done))
		if closed := must(o.Closed(time.Minute)); len(closed) != 0 {
			t.Errorf("after reopening and undoing: %v", closed)
		}
	})
}
