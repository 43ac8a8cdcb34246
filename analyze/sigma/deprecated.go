package sigma

import (
	"fengsui/analyze/alert"
	"fengsui/capture/event"
)

// Crowded is the earlier name of [Detector.SourceOverflows].
//
// Deprecated: Use [Detector.SourceOverflows].
func (d *Detector) Crowded() uint64 {
	return d.SourceOverflows()
}

// Judge is the earlier name of [Evaluator].
//
// Deprecated: Use [Evaluator].
type Judge = Evaluator

// NewJudge is the earlier name of [Set.NewEvaluator].
//
// Deprecated: Use [Set.NewEvaluator].
func (s *Set) NewJudge() *Evaluator {
	return s.NewEvaluator()
}

// Judge is the earlier name of [Evaluator.Evaluate].
//
// Deprecated: Use [Evaluator.Evaluate].
func (ev *Evaluator) Judge(e *event.Event, hit func(*Rule)) {
	ev.Evaluate(e, hit)
}

// Crowded is the earlier name of [Set.SourceOverflows].
//
// Deprecated: Use [Set.SourceOverflows].
func (s *Set) Crowded() uint64 {
	return s.SourceOverflows()
}

// Limit is the earlier name of [Detector.SetMaxGroups].
//
// Deprecated: Use [Detector.SetMaxGroups].
func (d *Detector) Limit(groups int) {
	d.SetMaxGroups(groups)
}

// Quote is the earlier name of [AlertFromEvent].
//
// Deprecated: Use [AlertFromEvent].
func Quote(e *event.Event) *alert.Alert {
	return AlertFromEvent(e)
}

// Fed is the earlier name of [Evaluator.SourcesSeen].
//
// Deprecated: Use [Evaluator.SourcesSeen].
func (ev *Evaluator) Fed() []bool {
	return ev.SourcesSeen()
}

// Counted is the earlier name of [Rule.FeedsCorrelation].
//
// Deprecated: Use [Rule.FeedsCorrelation].
func (r *Rule) Counted() bool {
	return r.FeedsCorrelation()
}
