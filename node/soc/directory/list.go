package directory

import (
	"context"

	"fengsui/gmcrypto/identity"
)

// Pointer constrains a type to be a pointer to E that implements Entry.
type Pointer[E any] interface {
	*E
	Entry
}

// List saves and removes the entries of one kind: units, persons or assets.
//
// Its methods only convert types. The compiler generates them again in every package that can reach a List, so the
// logic belongs in [entryList].
type List[E any, P Pointer[E]] struct{ entries *entryList }

// The three lists.
type (
	Units   = List[Unit, *Unit]
	Persons = List[Person, *Person]
	Assets  = List[Asset, *Asset]
)

// Save creates or updates an entry, and returns it as stored. Units, persons and roles in it may be given by name.
func (l *List[E, P]) Save(ctx context.Context, entry E) (P, error) {
	saved, err := l.entries.save(ctx, P(&entry))
	if err != nil {
		return nil, err
	}
	return saved.(P), nil
}

// Remove removes an entry to which no other refers.
func (l *List[E, P]) Remove(ctx context.Context, id string) error { return l.entries.remove(ctx, id) }

// Import stores the valid rows of a table and reports the invalid ones; a dry run only reports. A row updates the entry
// with its ID, or else with its address or name, and keeps the fields for which it has no value. A table can therefore
// be corrected and imported again.
func (l *List[E, P]) Import(ctx context.Context, u Upload, dryRun bool) (Imported, error) {
	return l.entries.importTable(ctx, u, dryRun)
}

// Undo removes the entries that an import added and restores those that it changed. An empty id means the latest
// import. Entries that have changed since, or that others refer to, are left as they are.
func (l *List[E, P]) Undo(ctx context.Context, id string) (Undone, error) {
	return l.entries.undo(ctx, id)
}

// Export returns the list's entries as a table that Import can read. site is this site or one of its descendants. The
// first row holds the headings.
func (l *List[E, P]) Export(site identity.Site, inChinese bool) ([][]string, error) {
	return l.entries.export(site, inChinese)
}

// Template returns a row of headings and an example row. An import skips the example row. The template has no ID
// column, because people would fill it with row numbers.
func (l *List[E, P]) Template(zh bool) [][]string { return l.entries.template(zh) }
