package dispatchtext

import (
	"fmt"
	"strings"

	"fengsui/node/soc/directory"
)

const changesShown = 20

// Imported formats the result of an import: how the file was read, the bad rows, the replaced values, and the counts.
// enteredByHand means that the user typed a single entry instead of uploading a file. The row number and the replaced
// values are then omitted, because the user knows them.
func (p Printer) Imported(kind string, result directory.Imported, enteredByHand bool) string {
	var b strings.Builder
	if result.Table != nil {
		for _, note := range result.Table.Notes() {
			fmt.Fprintln(&b, p.Message(note))
		}
	}
	if result.Ignored != nil {
		b.WriteString(p.Sprintf("columns that were left out: %q\n", result.Ignored))
	}
	for _, f := range result.Faults {
		if f.Row > 0 && !enteredByHand {
			b.WriteString(p.Message(f.Place()) + ": ")
		}
		if f.Column != "" {
			b.WriteString(f.Column + ": ")
		}
		fmt.Fprintln(&b, p.Message(f.Text))
	}
	// Bad counts all invalid rows, but Faults describes only the first ones.
	if more := result.Bad - len(result.Faults); more > 0 {
		b.WriteString(p.Sprintf("and %d more bad rows\n", more))
	}
	for i, c := range result.Changes {
		if enteredByHand {
			break
		}
		if i == changesShown {
			fmt.Fprintln(&b, p.T("more values change; --json lists the first 1000"))
			break
		}
		b.WriteString(p.Sprintf("%s: %s of %q changes from %q to %q\n", p.Message(c.Place()), c.Column, c.Name, c.From,
			c.To))
	}
	for _, n := range result.Notes {
		b.WriteString(p.Sprintf("%s: %d\n", p.Message(n.Text), n.Count))
	}
	if result.Undo != "" {
		b.WriteString(p.Sprintf("to undo it: fengsui directory undo %s %s\n", kind, result.Undo))
	}
	return b.String() +
		p.Sprintf("%d new, %d changed, %d as they were, %d bad\n", result.Added, result.Changed, result.Unchanged,
			result.Bad)
}

// Undone formats the result of undoing an import: the entries that remain, and the counts.
func (p Printer) Undone(result directory.Undone) string {
	var b strings.Builder
	for _, r := range result.Refusals {
		b.WriteString(p.Sprintf("%s %q: %s\n", r.ID, r.Name, p.Message(r.Text)))
	}
	return b.String() +
		p.Sprintf("import %s: %d removed, %d restored, %d refused\n", result.ID, result.Removed, result.Restored,
			result.Refused)
}
