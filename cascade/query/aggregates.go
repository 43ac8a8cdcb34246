package query

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// ValueLimit returns how many of its most frequent values a site reports. The limit exceeds the number of values that
// were requested, so that the most frequent values of all sites together can be found among those reported.
//
// A wire.Figure specifies an aggregation. It asks for one of three things: the Top most frequent values, all values
// whose count is at least Least, or the counts of the values listed in Only.
func ValueLimit(spec *wire.Figure) int {
	switch {
	case len(spec.GetOnly()) > 0:
		return len(spec.GetOnly())
	case spec.GetLeast() > 0:
		return wire.AggregateValuesMax
	case spec.GetRare(): // many of a site's rare values turn out to be common elsewhere
		return min(max(1000, 10*int(spec.GetTop())), wire.AggregateValuesMax)
	}
	return min(max(100, 10*int(spec.GetTop())), wire.AggregateValuesMax)
}

// MergeAggregates adds up the aggregates that sites have computed. Steps are the buckets of a time histogram; if there
// are too many, the newest are kept.
func MergeAggregates(spec *wire.Figure, parts []*wire.Aggregates) *wire.Aggregates {
	out := &wire.Aggregates{}
	steps := map[int64]uint64{}
	for _, p := range parts {
		for _, s := range p.GetSteps() {
			steps[s.GetAt()] += s.GetCount()
		}
	}
	for at, n := range steps {
		out.Steps = append(out.Steps, &wire.Step{At: at, Count: n})
	}
	slices.SortFunc(out.Steps, func(a, b *wire.Step) int { return cmp.Compare(a.At, b.At) })
	out.Steps = out.Steps[max(0, len(out.Steps)-wire.AggregateStepsMax):]
	if spec.GetField() != "" {
		mergeValues(spec, out, parts)
	}
	return out
}

// mergeValues merges the parts' lists of frequent values into out.
//
// A merged value's Count is the sum over the parts that list the value, and is therefore a lower bound. A part's Rest
// is an upper bound on the count of any value that the part omits. For each part that omits a value, that part's Rest
// is added to the value's More. The true count thus lies between Count and Count+More.
func mergeValues(spec *wire.Figure, out *wire.Aggregates, parts []*wire.Aggregates) {
	byValue := map[string]*wire.Value{}
	restOfListingParts := map[string]uint64{} // by value: the sum of Rest over the parts that list it
	for _, p := range parts {
		out.Rest += p.GetRest()
		LowerFloor(out, p.GetFloor())
		for _, v := range p.GetValues() {
			merged := byValue[v.GetValue()]
			if merged == nil {
				merged = &wire.Value{Value: v.GetValue()}
				byValue[merged.Value] = merged
			}
			merged.Count, merged.More = merged.Count+v.GetCount(), merged.More+v.GetMore()
			restOfListingParts[merged.Value] += p.GetRest()
		}
	}
	totalRest := out.Rest
	for text, v := range byValue {
		// Add the Rest of the parts that omit the value. With Only, each site counts every requested value, so there is
		// nothing to add.
		if len(spec.GetOnly()) == 0 {
			v.More += totalRest - restOfListingParts[text]
		}
		out.Values = append(out.Values, v)
	}
	trimValues(spec, out, ValueLimit(spec))
	if len(spec.GetOnly()) > 0 {
		out.Rest = 0
	}
}

// Trim sorts the values, most frequent first, and keeps at most limit of them, or fewer if they would not fit into a
// frame. It raises Rest to an upper bound on the count of any dropped value.
func Trim(result *wire.Aggregates, limit int) {
	slices.SortFunc(result.Values, func(a, b *wire.Value) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(b.More, a.More), cmp.Compare(a.Value, b.Value))
	})
	keepFirstValues(result, limit)
}

// keepFirstValues keeps at most limit values, or fewer if they would not fit into a frame. It raises Rest to cover the
// others, and returns the smallest count among them, or 0 if none was dropped.
func keepFirstValues(result *wire.Aggregates, limit int) (minDropped uint64) {
	kept, size := result.Values[:0], 0
	for _, v := range result.Values {
		// Allow 24 bytes for the counts and the encoding overhead.
		size += len(v.Value) + 24
		if len(kept) < limit && size <= wire.AggregateBytesMax && len(v.Value) <= wire.AggregateTextBytesMax {
			kept = append(kept, v)
		} else {
			result.Rest = max(result.Rest, v.Count+v.More)
			minDropped = minPositive(minDropped, v.Count)
		}
	}
	result.Values = kept
	return minDropped
}

// refineTopK repeats the query with narrower aggregations until the k most frequent values are certain or time runs
// out. It updates the aggregation's result, answer.Figures, in place. Few queries need a repetition, because each site
// reports more than k values.
//
// start is when the query began. copies searches this site's copies of the alerts of the sites below.
func (h *Hub) refineTopK(ctx context.Context, q *wire.Query, answer *Answer, start time.Time, copies Copies) {
	k := int(q.GetFigure().GetTop())
	requery := func(spec *wire.Figure) *Answer { return h.requery(ctx, q, spec, answer, start, copies) }
	threshold := kthCount(answer.Figures.Values, k)
	// A value that no site reported could be in the top k. Its total would then reach the threshold, so at least one
	// site would have counted it threshold/len(answer.Sites) times or more. Ask each site for all values with such a
	// count.
	// With one site, a second scan could only find values that are as frequent as the last one.
	isSettled := len(answer.Sites) == 1 && IsCertain(q.Figure, answer.Figures)
	if !isSettled && answer.Figures.Rest >= max(threshold, 1) {
		if refined := requery(&wire.Figure{
			Field: q.Figure.Field,
			Top:   q.Figure.Top,
			Least: max(1, threshold/uint64(len(answer.Sites))),
		}); refined != nil {
			// The new result replaces the first one, which raises or confirms the threshold.
			answer.Figures, threshold = refined.Figures, kthCount(refined.Figures.Values, k)
		}
	}
	// Collect the values that could be in the top k. If any of their counts is inexact, query exactly those values.
	var anyInexact bool
	var candidates []string
	for _, v := range answer.Figures.Values {
		if v.Count+v.More >= threshold {
			candidates = append(candidates, v.Value)
			anyInexact = anyInexact || v.More > 0
		}
	}
	if anyInexact {
		if refined := requery(&wire.Figure{
			Field: q.Figure.Field,
			Top:   q.Figure.Top,
			Only:  candidates,
		}); refined != nil {
			// A query with Only yields no bound for the other values, so keep the earlier bound.
			refined.Figures.Rest = answer.Figures.Rest
			answer.Figures = refined.Figures
		}
	}
	Trim(answer.Figures, k)
	answer.Took = time.Since(start)
}

// requery repeats q with another aggregation and without result rows. It returns nil if time has run out, the query
// fails, or a site that gave the earlier answer is now missing.
func (h *Hub) requery(
	ctx context.Context, q *wire.Query, spec *wire.Figure, earlier *Answer, start time.Time, copies Copies,
) *Answer {
	remaining := time.Duration(q.GetRemainingMs())*time.Millisecond - time.Since(start)
	if remaining < 10*time.Millisecond {
		return nil
	}
	next := proto.CloneOf(q)
	next.Figure = spec
	next.Limit = 0
	next.RemainingMs = uint32(remaining.Milliseconds())
	refined, err := h.ask(ctx, next, copies)
	if err != nil || !coversSites(refined, earlier) {
		return nil
	}
	return refined
}

// kthCount returns the count of the k-th value, or 0 if there are fewer values.
func kthCount(values []*wire.Value, k int) uint64 {
	if k <= 0 || len(values) < k {
		return 0
	}
	return values[k-1].Count
}

// coversSites reports whether every site that answered the earlier query also answered the later one. Otherwise the
// later counts would be incomplete.
func coversSites(later, earlier *Answer) bool {
	answered := map[identity.Site]bool{}
	for _, s := range later.Sites {
		answered[identity.Site(s.GetSite())] = hasSearchedAllItHolds(s)
	}
	for _, s := range earlier.Sites {
		if hasSearchedAllItHolds(s) && !answered[identity.Site(s.GetSite())] {
			return false
		}
	}
	return true
}

// AggregateCounts builds a site's contribution to the aggregation spec from the counts of all its values.
func AggregateCounts(spec *wire.Figure, counts map[string]uint64) *wire.Aggregates {
	out := &wire.Aggregates{}
	if len(spec.GetOnly()) > 0 {
		for _, v := range spec.GetOnly() {
			out.Values = append(out.Values, &wire.Value{Value: v, Count: counts[v]})
		}
		return out
	}
	for v, n := range counts {
		if n >= spec.GetLeast() {
			out.Values = append(out.Values, &wire.Value{Value: v, Count: n})
		} else {
			out.Rest = max(out.Rest, n)
		}
	}
	trimValues(spec, out, ValueLimit(spec))
	return out
}
