package triage

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestAListFiltersBeforeItCuts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx, from := newOffice(t), t.Context(), time.Now()
		o.hasStore = true
		o.older.maxParts = 30
		critical := o.raise(county, 1, "192.0.2.1")
		taken := o.raise(sibling, 4, "192.0.2.2")
		must(o.Decide(ctx, chen, Decision{Verb: Take, Groups: []ID{taken}}))
		var scanners []ID
		for d := range 5 {
			for i := range 40 {
				scanners = append(scanners, o.raise(county, 3, fmt.Sprintf("58.0.%d.%d", d, i)))
			}
			must(0, o.CatchUp(ctx))
			<-time.After(day)
		}
		<-time.After(2 * recentSpan)

		for _, tc := range []struct {
			filter Filter
			want   ID
		}{
			{Filter{Levels: []string{"1"}}, critical},
			{Filter{Levels: []string{"4"}}, taken},
			{Filter{Sites: []string{sibling}}, taken},
			{Filter{States: []string{"taken"}}, taken},
			{Filter{Mine: true}, taken},
			{Filter{Source: "58.0.0.1"}, scanners[1]},
			{Filter{Text: "58.0.0.2"}, scanners[2]},
			{Filter{Bucket: "attacker::", IDs: []string{string(scanners[3])}}, scanners[3]},
		} {
			tc.filter.From = from
			got := must(o.Matches(ctx, chen, tc.filter))
			if got.Total != 1 || got.Groups[0] != tc.want || !got.Partial.IsZero() {
				t.Errorf("Matches(%+v) = %+v, want only %s, and nothing missing", tc.filter, got, tc.want)
			}
		}
		all := must(o.Search(ctx, chen, Query{Filter: Filter{From: from, Limit: 1}, Sort: "level"}))
		if all.Groups[0].ID != critical || all.Partial.IsZero() {
			t.Errorf("without a filter: got %s first, partial before %v; want %s, and partial", all.Groups[0].ID, all.Partial, critical)
		}
		if got := must(o.List(ctx, chen, Filter{From: from, Levels: []string{"3"}})); got.Partial.IsZero() {
			t.Errorf("got %d of %d matching groups as complete, want them marked as partial", got.Total, len(scanners))
		}
		if _, _, err := o.Group(ctx, scanners[0]); err != nil {
			t.Errorf("Group(one beyond the limit of its day) = %v, want it found", err)
		}
	})
}
