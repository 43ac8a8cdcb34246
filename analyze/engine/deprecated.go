package engine

import (
	"fengsui/analyze/alert"
)

// EventJudge is the earlier name of [EventEvaluator].
//
// Deprecated: Use [EventEvaluator].
type EventJudge = EventEvaluator

// Judge is the earlier name of [Evaluator].
//
// Deprecated: Use [Evaluator].
type Judge = Evaluator

// NewJudge is the earlier name of [Engine.NewEvaluator].
//
// Deprecated: Use [Engine.NewEvaluator].
func (e *Engine) NewJudge(emit func(*alert.Alert)) *Evaluator {
	return e.NewEvaluator(emit)
}
