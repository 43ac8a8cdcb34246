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

// ValueLimit is how many of its most frequent values a site tells, so that the top k of all can be found among them.
func ValueLimit(f *wire.Figure) int {
	switch {
	case len(f.GetOnly()) > 0:
		return len(f.GetOnly())
	case f.GetLeast() > 0:
		return wire.FigureValuesMax
	}
	return min(max(100, 10*int(f.GetTop())), wire.FigureValuesMax)
}

// mergeAggregates adds up what sites have computed.
func mergeAggregates(f *wire.Figure, parts []*wire.Figures) *wire.Figures {
	out := &wire.Figures{}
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
	out.Steps = out.Steps[max(0, len(out.Steps)-wire.FigureStepsMax):]
	if f.GetField() != "" {
		mergeValues(f, out, parts)
	}
	return out
}

// mergeValues merges lists of values. A value has at least the rows of those who list it, and at most the rest of each of the others more.
func mergeValues(f *wire.Figure, out *wire.Figures, parts []*wire.Figures) {
	byValue := map[string]*wire.Value{}
	restOfListing := map[string]uint64{} // by value: the rests of those who list it
	for _, p := range parts {
		out.Rest += p.GetRest()
		for _, v := range p.GetValues() {
			sum := byValue[v.GetValue()]
			if sum == nil {
				sum = &wire.Value{Value: v.GetValue()}
				byValue[sum.Value] = sum
			}
			sum.Count, sum.More = sum.Count+v.GetCount(), sum.More+v.GetMore()
			restOfListing[sum.Value] += p.GetRest()
		}
	}
	totalRest := out.Rest
	for text, v := range byValue {
		if len(f.GetOnly()) == 0 {
			v.More += totalRest - restOfListing[text]
		}
		out.Values = append(out.Values, v)
	}
	Trim(out, ValueLimit(f))
	if len(f.GetOnly()) > 0 {
		out.Rest = 0
	}
}

// Trim sorts values, the most frequent first, and leaves the first most of them, and what fits into a frame. Rest tells what those left out may have.
func Trim(f *wire.Figures, limit int) {
	slices.SortFunc(f.Values, func(a, b *wire.Value) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(b.More, a.More), cmp.Compare(a.Value, b.Value))
	})
	kept, size := f.Values[:0], 0
	for _, v := range f.Values {
		if size += len(v.Value) + 24; len(kept) < limit && size <= wire.FigureBytesMax && len(v.Value) <= wire.FigureTextBytesMax {
			kept = append(kept, v)
		} else {
			f.Rest = max(f.Rest, v.Count+v.More)
		}
	}
	f.Values = kept
}

// refineTopK asks again until the k most frequent values are certain, or time is up. Few questions do: sites told more than k values each.
func (h *Hub) refineTopK(ctx context.Context, q *wire.Query, a *Answer, start time.Time, copies Copies) {
	k := int(q.GetFigure().GetTop())
	requery := func(f *wire.Figure) *Answer {
		left := time.Duration(q.GetRemainingMs())*time.Millisecond - time.Since(start)
		if left < 10*time.Millisecond {
			return nil
		}
		next := proto.CloneOf(q)
		next.Figure, next.Limit, next.RemainingMs = f, 0, uint32(left.Milliseconds())
		b, err := h.ask(ctx, next, copies)
		if err != nil || !coversSites(b, a) {
			return nil
		}
		return b
	}
	threshold := kthCount(a.Figures.Values, k)
	if a.Figures.Rest >= max(threshold, 1) { // a value that nobody has told of could be among them
		if b := requery(&wire.Figure{Field: q.Figure.Field, Top: q.Figure.Top, Least: max(1, threshold/uint64(len(a.Sites)))}); b != nil {
			a.Figures, threshold = b.Figures, kthCount(b.Figures.Values, k)
		}
	}
	var unsure bool
	var only []string
	for _, v := range a.Figures.Values {
		if v.Count+v.More >= threshold {
			only, unsure = append(only, v.Value), unsure || v.More > 0
		}
	}
	if unsure {
		if b := requery(&wire.Figure{Field: q.Figure.Field, Top: q.Figure.Top, Only: only}); b != nil {
			b.Figures.Rest = a.Figures.Rest
			a.Figures = b.Figures
		}
	}
	Trim(a.Figures, k)
	a.Took = time.Since(start)
}

// kthCount is the count of the k-th value, 0 when there are fewer.
func kthCount(values []*wire.Value, k int) uint64 {
	if len(values) < k {
		return 0
	}
	return values[k-1].Count
}

// coversSites tells whether every site that answered a also answered b: else b's counts would lack some.
func coversSites(b, a *Answer) bool {
	answered := map[identity.Site]bool{}
	for _, s := range b.Sites {
		answered[identity.Site(s.GetSite())] = s.GetCompleteness() == wire.Answered
	}
	for _, s := range a.Sites {
		if s.GetCompleteness() == wire.Answered && !answered[identity.Site(s.GetSite())] {
			return false
		}
	}
	return true
}

// AggregateCounts makes a site's part of the values that a figure asks for, out of the counts of all.
func AggregateCounts(f *wire.Figure, counts map[string]uint64) *wire.Figures {
	out := &wire.Figures{}
	if len(f.GetOnly()) > 0 {
		for _, v := range f.GetOnly() {
			out.Values = append(out.Values, &wire.Value{Value: v, Count: counts[v]})
		}
		return out
	}
	for v, n := range counts {
		if n >= f.GetLeast() {
			out.Values = append(out.Values, &wire.Value{Value: v, Count: n})
		} else {
			out.Rest = max(out.Rest, n)
		}
	}
	Trim(out, ValueLimit(f))
	return out
}
