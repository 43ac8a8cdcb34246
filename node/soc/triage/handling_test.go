package triage

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestHandlingHasTheTimeOfTheFirstAnswer(t *testing.T) {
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

		wanted := map[ID]Handling{
			taken:  {State: StateDone, RespondedAt: from.Add(time.Minute)},
			closed: {State: StateDone, RespondedAt: from.Add(2 * time.Minute)},
			noted:  {State: StateOpen},
			undone: {State: StateOpen},
		}
		followed := map[ID]bool{}
		must(o.FollowHandling(0, func(id ID, _ time.Time) { followed[id] = true }))
		for id, want := range wanted {
			got := must(o.ReadHandling([]Version{{ID: id, Last: from, Count: 1}}))[0]
			if got.State != want.State || !got.RespondedAt.Equal(want.RespondedAt) || !followed[id] {
				t.Errorf("%s: got %+v, followed: %t; want %+v, followed", id, got, followed[id], want)
			}
		}
		if got := must(o.ReadHandling([]Version{{ID: closed, Last: from, Count: 2}}))[0]; got.State != StateOpen {
			t.Errorf("a closed group with a new alert is %s, want it open", got.State)
		}
	})
}
