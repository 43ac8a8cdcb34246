package directory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"fengsui/analyze/document/table"
	"fengsui/node/storage/docstore"
)

const (
	// RowsMax is the maximum number of rows in one import.
	RowsMax   = assetsMax
	maxListed = 1000 // limit on the faults, and on the changes, that a result lists
	batchMax  = 500  // entries in one commit, so that alerts do not wait behind an import
)

// Upload is a table file and the options for importing it.
type Upload struct {
	Content    []byte
	Columns    table.Mapping
	Overwrite  bool // update an entry even if the row seems to describe a different unit, person or asset
	ClearEmpty bool // an empty cell clears the stored value
	// Manual marks a single entry that a user has typed in. It implies Overwrite and ClearEmpty. Its cells are taken
	// literally, whereas an import from a file treats some placeholder texts as empty. The entry is not recorded in the
	// undo history, which is limited in size and is meant for imported files.
	Manual bool
}

// Imported is the result of an import.
type Imported struct {
	Added     int            `json:"added"`
	Changed   int            `json:"changed"`
	Unchanged int            `json:"unchanged"`
	Bad       int            `json:"bad"`
	Faults    []*Fault       `json:"faults" doc:"of the first 1000 bad rows"`
	Ignored   []string       `json:"ignored,omitempty" doc:"headings that mean nothing here"`
	Changes   []Change       `json:"changes,omitempty" doc:"the first 1000 stored values that are replaced"`
	Notes     []Note         `json:"notes,omitempty"`
	Table     *table.Summary `json:"table,omitempty"`
	Undo      string         `json:"undo,omitempty" doc:"the id with which this import is undone; absent when nothing was stored"`
}

// Change is a stored value that a row replaces.
type Change struct {
	Sheet  string `json:"sheet,omitempty"`
	Row    int    `json:"row"`
	Name   string `json:"name" doc:"of the entry, as it was"`
	Column string `json:"column"`
	From   string `json:"from"`
	To     string `json:"to"`
}

// Note reports an automatic decision of an import that the user should know about.
type Note struct {
	Code  string `json:"code" enum:"example,numbering,sheet_unit,no_unit,kept,reference"`
	Count int    `json:"count" doc:"of rows; for kept, of cells"`
	Text  string `json:"text"`
}

const (
	// These are the values of Note.Code. notesOf gives the meaning of each.
	noteExample   = "example"
	noteNumbering = "numbering"
	noteSheetUnit = "sheet_unit"
	noteNoUnit    = "no_unit"
	noteKept      = "kept"
	noteReference = "reference"
)

// notesOf returns a Note for each code whose count is positive.
func notesOf(counts map[string]int) (notes []Note) {
	for _, n := range []Note{
		{Code: noteExample, Text: "rows left out as the template's example"},
		{
			Code: noteNumbering,
			Text: "rows whose 编号 is taken as the table's own numbering, not as an id (map the column to id if it is one)",
		},
		{Code: noteSheetUnit, Text: "rows that take their unit from the name of their sheet or a heading above them"},
		{Code: noteNoUnit, Text: "new entries without a unit"},
		{Code: noteKept, Text: "empty cells that leave a stored value as it is (--clear-empty clears them)"},
		{Code: noteReference, Text: "rows entered without their parent or deputy, whose own row is bad"},
	} {
		n.Count = counts[n.Code]
		if n.Count > 0 {
			notes = append(notes, n)
		}
	}
	return notes
}

func (l *entryList) importTable(ctx context.Context, u Upload, dryRun bool) (Imported, error) {
	out := Imported{Faults: []*Fault{}}
	rows, summary, err := readRows(u, l.fields())
	// If the headings were not recognized, a dry run still returns the columns, so that the user can map them.
	if dryRun && errors.Is(err, table.ErrNoHeader) && len(summary.Columns) > 0 {
		return emptyImportResult(summary, err.Error()), nil
	} else if err != nil {
		return out, docstore.Invalidf("%v", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	im, err := l.newImporter(u, rows, summary)
	if err != nil {
		return out, err
	}
	// im.rows omits the example rows of the template.
	if len(im.rows) == 0 && len(rows) > 0 {
		return emptyImportResult(summary,
			"the table holds only the template's example: replace it with your own rows"), nil
	} else if len(rows) == 0 && len(summary.Skipped) > 0 {
		return emptyImportResult(summary, "no row was read: all were skipped"), nil
	}
	im.buildEntries()
	toStore := im.tally(&out)
	if len(im.stored)+out.Added > l.maxEntries {
		return out, fmt.Errorf("%w: a site keeps at most %d %ss; it has %d, and the table adds %d", docstore.ErrFull,
			l.maxEntries, l.kind, len(im.stored), out.Added)
	}
	// Store a manual entry directly, without the data needed to undo it.
	if u.Manual && len(toStore) <= 1 {
		if dryRun {
			return out, nil
		}
		return out, l.put(ctx, toStore...)
	}
	batches, err := batchesOf(toStore, im.stored)
	if err != nil || dryRun || len(batches) == 0 {
		return out, err
	}
	out.Undo = docstore.NewID()
	return out, l.commitImport(ctx, out.Undo, batches)
}

// emptyImportResult returns the result for a table that yielded no entry. It counts as one bad row.
func emptyImportResult(summary *table.Summary, reason string) Imported {
	fault := faultf("" /* column */, "" /* value */, "unreadable", "%s", reason)
	return Imported{Bad: 1, Faults: []*Fault{fault}, Table: summary}
}

// tally counts the rows by outcome, and returns the entries that must be stored.
func (im *importer) tally(out *Imported) (toStore []Entry) {
	for _, row := range im.rows {
		if row.fault != nil {
			out.Bad++
			if out.Bad <= maxListed {
				row.fault.Sheet = row.Sheet
				row.fault.Row = row.Number
				out.Faults = append(out.Faults, row.fault)
			}
			continue
		}
		im.notes[noteKept] += row.keptCells
		if row.sheetUnit != "" {
			im.notes[noteSheetUnit]++
		}
		switch old := im.stored[row.id]; {
		case old == nil:
			out.Added++
			unit := unitRef(row.entry)
			// unit points to the entry's unit field. It is nil if the entry is itself a unit.
			lacksUnit := unit != nil && *unit == ""
			if lacksUnit && len(im.refs.Units) > 0 && !im.Manual {
				im.notes[noteNoUnit]++
			}
		case reflect.DeepEqual(old, row.entry):
			out.Unchanged++
			continue
		default:
			out.Changed++
			if len(out.Changes) < maxListed {
				out.Changes = append(out.Changes, im.listReplacedValues(row, old)...)
			}
		}
		toStore = append(toStore, row.entry)
	}
	out.Changes = out.Changes[:min(len(out.Changes), maxListed)]
	out.Notes = notesOf(im.notes)
	out.Table = im.summary
	out.Ignored = im.summary.Ignored()
	if im.Manual {
		out.Table = nil
	}
	return toStore
}

// listReplacedValues returns a Change for each column in which the row differs from the stored entry old.
func (im *importer) listReplacedValues(row *row, old Entry) (list []Change) {
	const inChinese = false
	before := old.columns()
	for i, c := range row.entry.columns() {
		if !slices.Equal(before[i].values(), c.values()) {
			list = append(list, Change{
				Sheet:  row.Sheet,
				Row:    row.Number,
				Name:   nameOf(old),
				Column: c.name,
				From:   before[i].formatCell(im.refs, inChinese),
				To:     c.formatCell(im.refs, inChinese),
			})
		}
	}
	return list
}

// importer holds the state of one import. refs is the view of the directory against which entries are validated. stored
// holds the existing entries by ID, and notes holds a count for each Note.Code.
type importer struct {
	Upload
	list    *entryList
	refs    *references
	stored  map[string]Entry
	summary *table.Summary
	rows    []*row
	notes   map[string]int
}

// row is one row of an imported table. entry is the entry built from the row, and fault is the reason why the row was
// rejected, if it was. keptCells counts the empty cells that left a stored value unchanged.
type row struct {
	Sheet     string
	Number    int
	cells     map[string]string // by column; "" for an empty cell
	sheetUnit string            // ID of the unit named by the section, sheet or title, if the row names none
	loneText  string            // the row's only text, which may be a section heading
	example   bool              // the row is marked as an example
	id        string            // of the entry that the row describes
	byID      bool              // the row gives the ID itself
	hasUnit   bool              // the row has a unit, from a cell or from sheetUnit
	entry     Entry
	keptCells int
	fault     *Fault
}

func (l *entryList) newImporter(u Upload, rows []*row, summary *table.Summary) (im *importer, err error) {
	u.Overwrite = u.Overwrite || u.Manual
	u.ClearEmpty = u.ClearEmpty || u.Manual
	im = &importer{Upload: u, list: l, summary: summary, notes: map[string]int{}}
	im.refs, err = l.service.loadReferences()
	if err != nil {
		return nil, err
	}
	im.stored, err = l.collection.All()
	if err != nil {
		return nil, err
	}
	im.addRows(rows, l.fields())
	return im, nil
}

// fill copies a row's values into e, which holds the stored values if the entry already exists. It returns the first
// fault.
func (im *importer) fill(e Entry, row *row) (first *Fault) {
	row.keptCells = 0
	for _, c := range e.columns() {
		cell, hasColumn := row.cells[c.name]
		empty := cell == ""
		if !empty && !im.Manual {
			empty = c.isPlaceholder(cell)
		}
		switch {
		case c.name == "unit" && row.sheetUnit != "":
			*unitRef(e) = row.sheetUnit
		// The table has no such column, so the stored value stays.
		case !hasColumn:
		case !empty:
			// Keep only the first fault, but still fill the remaining columns.
			first = cmp.Or(first, c.setFromCell(im.refs, cell))
		case im.ClearEmpty:
			first = cmp.Or(first, c.setFromCell(im.refs, ""))
		case c.isFilled():
			row.keptCells++
		}
	}
	return first
}

// buildEntries converts the rows to entries and validates them. All rows get their IDs first, because rows may refer to
// each other in any order, as two mutual deputies must.
func (im *importer) buildEntries() {
	im.assignIDs()
	// taken maps each unique key, such as a name or an address, to the ID of the entry that has it.
	taken := newKeyIndex(mapValues(im.stored))
	acceptedRows := map[string]*row{}
	for _, row := range im.rows {
		if row.fault != nil {
			continue
		}
		e := row.entry
		fault := im.fill(e, row)
		old := im.stored[row.id]
		isFirstUpdate := old != nil && acceptedRows[row.id] == nil
		if fault == nil && isFirstUpdate && !im.Overwrite {
			fault = im.conflict(row, old)
		}
		if fault == nil {
			fault = im.refs.check(e, taken)
		}
		// Check whether the row repeats an earlier row of this table, by its first unique key or by its ID. refs.check
		// reports a key that is already taken with the code "twice". That fault is replaced here by one that names the
		// earlier row.
		if key := e.keys()[0]; fault == nil || fault.Code == "twice" {
			rowWithSameKey, rowWithSameID := acceptedRows[taken[key]], acceptedRows[row.id]
			switch {
			case rowWithSameKey != nil:
				fault = im.duplicateFault(key.column, im.displayValue(e, key.column), rowWithSameKey)
			case rowWithSameID != nil && row.byID:
				fault = im.duplicateFault("id", row.id, rowWithSameID)
			case rowWithSameID != nil:
				fault = im.duplicateFault(key.column, im.displayValue(e, key.column), rowWithSameID)
			}
		}
		row.fault = fault
		if fault != nil {
			if _, hasColumn := row.cells[fault.Column]; fault.Code == "missing" && !hasColumn && !im.Manual {
				fault.Text = "a new entry needs it, and the table has no such column; name one with --column HEADING=" +
					fault.Column
			}
			continue
		}
		acceptedRows[row.id] = row
		taken.add(e)
		im.refs.addEntry(e)
	}
	// An entry may refer to a peer of its own kind: a unit to its parent, and a person to a deputy. If the peer's own
	// row is invalid, the peer will not exist. Fall back to the stored reference if that is still valid, and otherwise
	// clear the field.
	for _, row := range im.rows {
		peerID := sameKindRef(row.entry)
		if row.fault != nil || peerID == nil || *peerID == "" {
			continue
		}
		if willExist := acceptedRows[*peerID] != nil || im.stored[*peerID] != nil; !willExist {
			im.notes[noteReference]++
			*peerID = ""
			if im.stored[row.id] != nil {
				*peerID = *sameKindRef(im.stored[row.id])
				if im.refs.check(row.entry, taken) != nil {
					*peerID = ""
				}
			}
		}
	}
}

func (im *importer) duplicateFault(column, value string, earlierRow *row) *Fault {
	return faultf(column, value, "twice", "%q stands in %s already", value,
		table.Place(earlierRow.Sheet, earlierRow.Number))
}

// displayValue returns the named column of an entry in its human-readable form.
func (im *importer) displayValue(e Entry, name string) string {
	for _, c := range e.columns() {
		if c.name == name {
			return c.formatCell(im.refs, false /* inChinese */)
		}
	}
	return ""
}

// Place returns the row's position in its file.
func (f *Fault) Place() string { return table.Place(f.Sheet, f.Row) }

// Place returns the row's position in its file.
func (c Change) Place() string { return table.Place(c.Sheet, c.Row) }
