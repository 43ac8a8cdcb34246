package dispatchtext

import (
	"fmt"
	"strings"

	"fengsui/node/soc/directory"
)

const changesShown = 20

// Imported is the account of an import: how the file was read, the bad rows, what is replaced, and the counts. Who has typed an entry knows what it replaces.
func Imported(kind string, done directory.Imported, typed bool) string {
	var b strings.Builder
	if done.Table != nil {
		for _, note := range done.Table.Notes() {
			fmt.Fprintln(&b, note)
		}
	}
	if done.Ignored != nil {
		fmt.Fprintf(&b, "columns that were left out: %q\n", done.Ignored)
	}
	for _, f := range done.Faults {
		if f.Row > 0 {
			b.WriteString(f.Place() + ": ")
		}
		fmt.Fprintln(&b, f)
	}
	if more := done.Bad - len(done.Faults); more > 0 {
		fmt.Fprintf(&b, "and %d more bad rows\n", more)
	}
	for i, c := range done.Changes {
		if typed {
			break
		}
		if i == changesShown {
			fmt.Fprintln(&b, "more values change; --json lists the first 1000")
			break
		}
		fmt.Fprintf(&b, "%s: %s of %q changes from %q to %q\n", c.Place(), c.Column, c.Name, c.From, c.To)
	}
	for _, n := range done.Notes {
		fmt.Fprintf(&b, "%s: %d\n", n.Text, n.Count)
	}
	if done.Undo != "" {
		fmt.Fprintf(&b, "to undo it: fengsui directory undo %s %s\n", kind, done.Undo)
	}
	return fmt.Sprintf("%s%d new, %d changed, %d as they were, %d bad\n", &b, done.Added, done.Changed, done.Unchanged, done.Bad)
}

// Undone lists the entries that stay, and counts all.
func Undone(done directory.Undone) string {
	var b strings.Builder
	for _, r := range done.Refusals {
		fmt.Fprintf(&b, "%s %q: %s\n", r.ID, r.Name, r.Text)
	}
	return fmt.Sprintf("%simport %s: %d removed, %d restored, %d refused\n", &b, done.ID, done.Removed, done.Restored, done.Refused)
}
