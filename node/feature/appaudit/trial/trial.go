package trial

import (
	"context"
	"fmt"

	"fengsui/analyze/alert"
	"fengsui/analyze/business"
	"fengsui/analyze/business/learn"
	"fengsui/analyze/document/table"
	"fengsui/capture/event"
	"fengsui/node/siem/behavior"
)

const findingsMax = 100_000

// Result is the outcome of evaluating files against descriptions of business systems. Events counts the events that
// were read, and Operations counts the operations that people or programs performed in those systems.
type Result struct {
	Findings           []behavior.Finding
	Events, Operations int64
	Notes              []error // problems with parts of the files that were not read
}

// Columns maps the field names in a log to standard fields, as --column does. An empty key leaves the column out.
type Columns = table.Mapping

// Try replays logs and captures in sequence, and returns the alerts that the described systems would raise. On a node,
// the input that receives a log helps to identify the log's system, but a file has no input. If only one system is
// described, all logs are therefore assumed to belong to it.
func Try(
	ctx context.Context, systems []*business.System, site business.Site, paths []string, columns Columns,
) (result Result, err error) {
	replay, err := newPlayer(systems, columns)
	if err != nil {
		return result, err
	}
	var memory business.Memory // the detector's state about accounts and addresses, and its statistics
	// NewJudge returns an evaluator, which examines events and passes each alert to the callback.
	evaluator := business.NewDetector(systems, site, &memory).NewJudge(func(a *alert.Alert) {
		if len(result.Findings) < findingsMax {
			result.Findings = append(result.Findings, behavior.FindingOf(a))
		}
	})
	err = replay.play(ctx, paths, func(e *event.Event) {
		result.Events++
		if len(systems) == 1 && e.Class == event.ClassLog {
			addNodeFields(e, systems[0])
		}
		evaluator.Event(e)
	})
	// The detector's daily statistics hold the number of operations in each hour.
	for _, d := range memory.TakeDays() {
		for _, n := range d.Hours {
			result.Operations += n
		}
	}
	result.Notes = replay.warnings
	if err == nil && len(paths) > 0 && result.Operations == 0 && len(result.Findings) == 0 {
		err = replay.explainNothingUnderstood(fmt.Errorf("none of %d events belongs to a described system: check logs and servers with `fengsui normalize test auto`",
			result.Events))
	}
	if err == nil && len(result.Findings) == findingsMax {
		err = fmt.Errorf("%d alerts and more: correct the descriptions", findingsMax)
	}
	return result, err
}

// addNodeFields adds to an event the fields that only a node would have set. It takes their values from the conditions
// that select the system's logs, so that the event meets those conditions.
func addNodeFields(e *event.Event, s *business.System) {
	for _, selector := range s.Logs {
		for _, c := range selector {
			name, _ := event.Lookup(c.Field)
			setByNode := name == event.Collector || name == event.Sender || name == event.LogFilePath
			if setByNode && e.Find(name) == nil {
				e.Str(name, c.Values[0])
			}
		}
	}
}

// Proposal is a proposed description of a business system, with notes for its reviewer. Polls lists the requests that
// clients repeat on a timer.
type Proposal struct {
	Text  []byte
	Polls []learn.Poll
	Notes []error // problems with parts of the files that were not read
}

// Learn proposes a description from logs and captures.
func Learn(ctx context.Context, name string, paths []string, columns Columns) (p Proposal, err error) {
	learner := learn.New()
	// System is the blank description with which the learner reads events. newPlayer adds the columns to it, so that
	// they become part of the proposal.
	replay, err := newPlayer([]*business.System{learner.System()}, columns)
	if err == nil {
		err = replay.play(ctx, paths, learner.Event)
	}
	// The learner asks for a second pass if it has found polling. A pipe cannot be read twice.
	if err == nil && !replay.hasPipeInput && learner.StartSecondPass() {
		err = replay.play(ctx, paths, learner.Event)
	}
	if err != nil {
		return p, err
	}
	p.Polls = learner.Polls()
	p.Notes = replay.warnings
	p.Text, err = learner.Propose(name)
	// The learner recognised no operation in the files.
	if learner.Acts == 0 {
		err = replay.explainNothingUnderstood(err)
	}
	return p, err
}
