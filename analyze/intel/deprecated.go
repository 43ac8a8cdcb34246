package intel

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
)

// NewJudge is the earlier name of [NewEventEvaluator].
//
// Deprecated: Use [NewEventEvaluator].
func NewJudge(in Finder, patterns func() *Patterns, emit func(*alert.Alert)) engine.EventEvaluator {
	return NewEventEvaluator(in, patterns, emit)
}

// With is the earlier name of [Patterns.WithTexts].
//
// Deprecated: Use [Patterns.WithTexts].
func (p *Patterns) With(texts []string) (next *Patterns, dropped int) {
	return p.WithTexts(texts)
}
