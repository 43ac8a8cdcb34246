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

// Result is the outcome of evaluating files against descriptions of business systems.
type Result struct {
	Findings     []behavior.Finding
	Events, Acts int64
	Notes        []error // problems with parts of the files that were not read
}

// Columns maps the field names in a log to standard fields, as --column does. An empty key leaves the column out.
type Columns = table.Mapping

// Try replays logs and captures in sequence. Files do not show which input would have received them, so if there is
// only one system, they are assumed to belong to it.
func Try(
	ctx context.Context, list []*business.System, site business.Site, paths []string, columns Columns,
) (t Result, err error) {
	in, err := newPlayer(list, columns)
	if err != nil {
		return t, err
	}
	var memory business.Memory
	evaluator := business.NewDetector(list, site, &memory).NewJudge(func(a *alert.Alert) {
		if len(t.Findings) < findingsMax {
			t.Findings = append(t.Findings, behavior.FindingOf(a))
		}
	})
	err = in.play(ctx, paths, func(e *event.Event) {
		t.Events++
		if len(list) == 1 && e.Class == event.ClassLog {
			addNodeFields(e, list[0])
		}
		evaluator.Event(e)
	})
	for _, d := range memory.TakeDays() {
		for _, n := range d.Hours {
			t.Acts += n
		}
	}
	t.Notes = in.notes
	if err == nil && len(paths) > 0 && t.Acts == 0 && len(t.Findings) == 0 {
		err = in.explainNothingUnderstood(fmt.Errorf("none of %d events belongs to a described system: check logs and servers with `fengsui normalize test auto`",
			t.Events))
	}
	if err == nil && len(t.Findings) == findingsMax {
		err = fmt.Errorf("%d alerts and more: correct the descriptions", findingsMax)
	}
	return t, err
}

// addNodeFields adds to an event the fields that only a node would have set.
func addNodeFields(e *event.Event, s *business.System) {
	for _, selector := range s.Logs {
		for _, c := range selector {
			if name, _ := event.Lookup(c.Field); (name == event.Collector || name == event.Sender ||
				name == event.LogFilePath) && e.Find(name) == nil {
				e.Str(name, c.Values[0])
			}
		}
	}
}

// Proposal is a proposed description of a business system, with notes for its reviewer.
type Proposal struct {
	Text  []byte
	Polls []learn.Poll
	Notes []error // problems with parts of the files that were not read
}

// Learn proposes a description from logs and captures.
func Learn(ctx context.Context, name string, paths []string, columns Columns) (p Proposal, err error) {
	l := learn.New()
	in, err := newPlayer([]*business.System{l.System()}, columns)
	if err == nil {
		err = in.play(ctx, paths, l.Event)
	}
	if err == nil && !in.piped && l.Again() {
		err = in.play(ctx, paths, l.Event)
	}
	if err != nil {
		return p, err
	}
	p.Polls = l.Polls()
	p.Notes = in.notes
	p.Text, err = l.Propose(name)
	if l.Acts == 0 {
		err = in.explainNothingUnderstood(err)
	}
	return p, err
}
