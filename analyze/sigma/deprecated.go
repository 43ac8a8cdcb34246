package sigma

import (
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
