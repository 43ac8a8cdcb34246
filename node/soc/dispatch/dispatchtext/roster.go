package dispatchtext

import (
	"fmt"
	"strings"

	"fengsui/node/infra/terminal"
	"fengsui/node/soc/duty"
)

// RosterImported writes the account of a roster file.
func RosterImported(done duty.Imported) string {
	var out strings.Builder
	if !done.Applied && len(done.Watches) > 0 {
		out.WriteString(watchTable(done.Watches, nil) + "\n")
	}
	notes, read := done.Notes, ""
	if done.Table != nil {
		notes, read = append(done.Table.Notes(), notes...), fmt.Sprintf("%d rows read; ", done.Table.Rows)
	}
	for _, f := range done.Faults {
		var place []string
		if f.Sheet != "" {
			place = append(place, "sheet "+f.Sheet)
		}
		if f.Row > 0 {
			place = append(place, fmt.Sprint("row ", f.Row))
		}
		if f.Column != "" {
			place = append(place, fmt.Sprintf("%s %q", f.Column, f.Value))
		}
		notes = append(notes, strings.TrimPrefix(strings.Join(place, ", ")+": ", ": ")+f.Text)
	}
	for _, note := range notes {
		out.WriteString(terminal.Clean(note) + "\n")
	}
	if len(done.Faults) > 0 || len(done.Watches) == 0 {
		return out.String() + read + "nothing was applied\n"
	}
	span, state := " to "+minute(done.Watches[len(done.Watches)-1].End), "applied"
	if done.Weekly || done.Table == nil {
		span = ", repeating"
	}
	if !done.Applied {
		state = "not applied (dry run)"
	}
	return out.String() + fmt.Sprintf("%s%d shifts from %s%s: %s\n", read, len(done.Watches), done.Watches[0].Start.In(duty.Zone).Format("2006-01-02 15:04"), span, state)
}
