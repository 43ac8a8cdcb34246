package triage

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"fengsui/analyze/exception"
)

var reportQuery = exception.Conditions{URL: "/bi/query", Parameter: "sql"}

func (o *office) raiseRequest(source, parameter string, count uint64) ID {
	return o.raiseRule(city, "7", source, "10.0.0.1", count, func(g *Group) {
		g.Variants = []Variant{{exception.Details{URL: "/bi/query", Parameter: parameter}, count}}
	})
}

func (o *office) raiseDerived(source, causeRule string) ID {
	return o.raiseRule(city, "answered", source, "10.0.0.1", 1, func(g *Group) { g.AddCause("signature", causeRule, "") })
}

func (o *office) expectState(t *testing.T, want State, ids ...ID) {
	t.Helper()
	for _, id := range ids {
		if g, _, err := o.Group(t.Context(), id); err != nil || g.State != want {
			t.Errorf("the group of rule %s from %s is %s, %v; want %s", g.Rule, g.Source, g.State, err, want)
		}
	}
}

func (o *office) review(t *testing.T) {
	t.Helper()
	if err := errors.Join(o.recent.catchUp(t.Context()), o.ReviewMarks(t.Context())); err != nil {
		t.Fatal(err)
	}
}

func newException(id ID, c exception.Conditions) Decision {
	return Decision{Verb: MarkFalsePositive, Text: "reports", Groups: []ID{id}, Suppress: MatchSite, Except: c}
}

func TestPreviewCountsOnlyExceptedAlerts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		selected := o.raiseRequest("10.0.0.9", "sql", 1)
		colleague := o.raiseRequest("10.0.0.8", "sql", 2)
		o.raiseRequest("10.0.0.7", "sql", 4)
		o.raiseRequest("10.0.0.7", "id,sql", 8)
		o.raiseRequest("10.0.0.6", "", 16)
		o.raiseDerived("10.0.0.8", "7")
		o.raiseDerived("10.0.0.7", "7")
		preview := must(o.PreviewFalseAlarm(t.Context(), FalseAlarmQuery{Groups: []ID{selected}, Except: reportQuery}, &Findings{}))
		m := preview.Matches[len(preview.Matches)-1]
		got := fmt.Sprintf("%s: %d alerts, %d mixed, %d unknown, %d derived", m.Match, m.Impact.Alerts, m.Mixed, m.Unknown, m.Derived)
		const want = "site: 7 alerts, 1 mixed, 16 unknown, 1 derived"
		if got != want || !slices.Equal(m.OpenGroups, []ID{colleague}) {
			t.Errorf("got %q and the open groups %v, want %q and %s", got, m.OpenGroups, want, colleague)
		}
	})
}

func TestAlertOutsideExceptionReopensGroupAndItsDerived(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		cause := o.raiseRequest("10.0.0.9", "sql", 1)
		derived := o.raiseDerived("10.0.0.9", "7")
		must(o.Decide(t.Context(), chen, newException(cause, reportQuery)))
		o.raiseRequest("10.0.0.9", "sql", 1)
		o.review(t)
		o.expectState(t, StateFalsePositive, cause, derived)

		o.raiseRequest("10.0.0.9", "id", 1)
		o.expectState(t, StateOpen, cause)
		o.review(t)
		o.expectState(t, StateOpen, cause, derived)
		verdicts, _, err := o.Verdicts(0)
		if err != nil || slices.ContainsFunc(verdicts, func(v Verdict) bool { return v.FalsePositive }) {
			t.Errorf("Verdicts() = %+v, %v; want no false positive", verdicts, err)
		}

		must(o.Decide(t.Context(), chen, newException(cause, exception.Conditions{Parameter: "id"})))
		o.expectState(t, StateFalsePositive, cause, derived)
	})
}

func TestExceptionOnMixedGroupGivesItsOrderAndLeavesGroupOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		id := o.raiseRequest("10.0.0.9", "sql", 1)
		for i := range 2 * maxVariants {
			o.raiseRequest("10.0.0.9", fmt.Sprint("p", i), 1)
		}
		if out := must(o.Decide(t.Context(), chen, newException(id, reportQuery))); !out.Done[0].Mixed {
			t.Errorf("got %+v, want a mixed group", out)
		}
		o.expectState(t, StateOpen, id)
		// Release 0.5.0 knows these fields, and no detector of this name.
		given, err := o.ListOrders()
		const want = `{"detector":"signature?url=/bi/query\u0026parameter=sql","rule":"7"}`
		if got := string(must(json.Marshal(given[0].Alerts))); got != want || err != nil {
			t.Errorf("the order selects %s, %v; want %s", got, err, want)
		}
		must(o.Decide(t.Context(), chen, newException(id, exception.Conditions{URL: "/bi/*"})))
		o.expectState(t, StateFalsePositive, id)
	})
}

func TestExceptionThatIsBroadOrUnmatchedIsRefused(t *testing.T) {
	o := newOffice(t)
	id := o.raiseRequest("10.0.0.9", "sql", 1)
	for _, c := range []exception.Conditions{{}, {URL: "/*"}, {Program: "job.exe"}} {
		if _, err := o.Decide(t.Context(), chen, newException(id, c)); !errors.Is(err, ErrInvalid) {
			t.Errorf("Decide(%+v) = %v, want ErrInvalid", c, err)
		}
	}
	out := must(o.Decide(t.Context(), chen, newException(id, exception.Conditions{URL: "/other"})))
	if len(out.Refused) != 1 || out.Refused[0].Code != "unmatched" {
		t.Errorf("got %+v, want the refusal unmatched", out)
	}
}

func TestDerivedGroupFollowsAllItsCauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		decide := func(verb Verb, id ID) []Receipt {
			return must(o.Decide(t.Context(), chen, Decision{Verb: verb, Text: "checked", Groups: []ID{id}})).Done
		}
		decide(MarkFalsePositive, o.raiseRequest("10.0.0.9", "sql", 1))
		derived := o.raiseDerived("10.0.0.9", "7")
		unrelated := o.raiseDerived("10.0.0.8", "7")
		o.review(t)
		o.expectState(t, StateFalsePositive, derived)

		second := o.raiseRule(city, "8", "10.0.0.9", "10.0.0.1", 1)
		o.raiseDerived("10.0.0.9", "8")
		o.review(t)
		o.expectState(t, StateOpen, derived, unrelated)
		mistake := decide(MarkFalsePositive, second)
		o.expectState(t, StateFalsePositive, derived)
		must(o.Undo(t.Context(), chen, mistake))
		o.expectState(t, StateOpen, derived)

		decide(MarkFalsePositive, second)
		decide(Reopen, derived)
		o.review(t)
		o.expectState(t, StateOpen, derived)
	})
}
