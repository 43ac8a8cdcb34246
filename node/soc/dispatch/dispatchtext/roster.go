package dispatchtext

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
	"fengsui/node/soc/duty"
)

// RosterImported formats the result of importing a roster file.
func (p Printer) RosterImported(done duty.Imported) string {
	var out strings.Builder
	if !done.Applied && len(done.Watches) > 0 {
		out.WriteString(p.watchTable(done.Watches, nil) + "\n")
	}
	notes, read := done.Notes, ""
	if done.Table != nil {
		notes, read = append(done.Table.Notes(), notes...), p.Sprintf("%d rows read; ", done.Table.Rows)
	}
	notes = slices.Clone(notes)
	for i, note := range notes {
		notes[i] = p.Message(note)
	}
	for _, f := range done.Faults {
		var place []string
		if f.Sheet != "" {
			place = append(place, p.Sprintf("sheet %s", f.Sheet))
		}
		if f.Row > 0 {
			place = append(place, p.Sprintf("row %d", f.Row))
		}
		if f.Column != "" {
			place = append(place, fmt.Sprintf("%s %q", f.Column, f.Value))
		}
		notes = append(notes, strings.TrimPrefix(strings.Join(place, ", ")+": ", ": ")+p.Message(f.Text))
	}
	for _, note := range notes {
		out.WriteString(terminal.Clean(note) + "\n")
	}
	if len(done.Faults) > 0 || len(done.Watches) == 0 {
		return out.String() + read + p.T("nothing was applied\n")
	}
	span := p.Sprintf(" to %s", formatMinute(done.Watches[len(done.Watches)-1].End))
	state := p.T("applied")
	if done.Weekly || done.Table == nil {
		span = p.T(", repeating")
	}
	if !done.Applied {
		state = p.T("not applied (dry run)")
	}
	return out.String() + read +
		p.Sprintf("%d shifts from %s: %s\n", len(done.Watches),
			beijing.Format(done.Watches[0].Start, "2006-01-02 15:04")+span, state)
}
