package triage

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/identity"
)

func TestWorkloadsCountTheWaitToTheFirstAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx, from := newOffice(t), t.Context(), time.Now()
		taken, closed := o.raise(county, 1, "192.0.2.1"), o.raise(county, 2, "192.0.2.2")
		noted, undone := o.raise(county, 2, "192.0.2.3"), o.raise(sibling, 3, "192.0.2.4")
		after := func(wait time.Duration, d Decision, id ID) []Receipt {
			<-time.After(wait)
			d.Groups = []ID{id}
			return must(o.Decide(ctx, chen, d)).Done
		}
		after(time.Minute, Decision{Verb: Take}, taken)
		after(time.Minute, Decision{Verb: Close}, closed)
		after(time.Minute, Decision{Verb: Close}, taken)
		after(time.Minute, Decision{Verb: Note, Text: "seen before"}, noted)
		must(o.Undo(ctx, chen, after(time.Minute, Decision{Verb: Take}, undone)))

		want := map[identity.Site]Workload{
			county:  {Groups: 3, Unassigned: 1, Levels: [4]int{1, 2}, ActedOn: 2, WaitSeconds: 180},
			sibling: {Groups: 1, Unassigned: 1, Levels: [4]int{0, 0, 1}},
		}
		if got := must(o.Workloads(ctx, Filter{From: from, To: time.Now()})); !maps.Equal(got.Sites, want) || got.Partial {
			t.Errorf("got %+v", got)
		}
		if got := must(o.Workloads(ctx, Filter{Scope: sibling + "!", From: from, To: time.Now()})); len(got.Sites) != 1 {
			t.Errorf("one site alone: %+v", got)
		}
	})
}
