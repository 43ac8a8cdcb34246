package dispatchtext

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
	"fengsui/node/soc/duty"
)

// RosterImported formats the result of importing a duty roster: a preview if nothing was applied, then the notes and
// errors, then a summary line. Each of result.Watches is one occurrence of a shift.
func (p Printer) RosterImported(result duty.Imported) string {
	var out strings.Builder
	if !result.Applied && len(result.Watches) > 0 {
		out.WriteString(p.watchTable(result.Watches, nil /* no current shift to mark */) + "\n")
	}
	notes, rowsRead := result.Notes, ""
	if result.Table != nil {
		notes, rowsRead = append(result.Table.Notes(), notes...), p.Sprintf("%d rows read; ", result.Table.Rows)
	}
	notes = slices.Clone(notes)
	for i, note := range notes { // translate into the user's language
		notes[i] = p.Message(note)
	}
	for _, f := range result.Faults {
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
		// The prefix is "place: ", or empty if the error has no place.
		prefix := strings.TrimPrefix(strings.Join(place, ", ")+": ", ": ")
		notes = append(notes, prefix+p.Message(f.Text))
	}
	for _, note := range notes {
		out.WriteString(terminal.Clean(note) + "\n")
	}
	if len(result.Faults) > 0 || len(result.Watches) == 0 {
		return out.String() + rowsRead + p.T("nothing was applied\n")
	}
	// spanEnd follows the start time in the summary. It is the end of the last shift, unless the roster repeats.
	spanEnd := p.Sprintf(" to %s", formatMinute(result.Watches[len(result.Watches)-1].End))
	state := p.T("applied")
	if result.Weekly || result.Table == nil {
		spanEnd = p.T(", repeating")
	}
	if !result.Applied {
		state = p.T("not applied (dry run)")
	}
	return out.String() + rowsRead +
		p.Sprintf("%d shifts from %s: %s\n", len(result.Watches),
			beijing.Format(result.Watches[0].Start, "2006-01-02 15:04")+spanEnd, state)
}
