package directory

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"

	"fengsui/node/storage/docstore"
)

// Limits on the undo history of one kind of entry. An entry is a unit (an organisation), a person or an asset in the
// directory. An import adds or changes many entries from a table. It is stored in one or more commits, and each commit
// has an undoPart.
const (
	undoImportsMax  = 10
	undoBytesMax    = 32 << 20
	undoPartsMax    = 2000
	partBytesMax    = 512 << 10 // half the maximum size of a document
	undoRecordBytes = 80        // overhead per undoRecord, besides its Before content
)

// undoPart holds the values that one commit of an import replaced. It is written in that commit as an ordinary
// document, so nodes of any release can apply it.
type undoPart struct {
	docstore.Head
	Import  string       `json:"import"`
	Order   uint64       `json:"order"` // the import's position in the undo history
	Entries []undoRecord `json:"entries"`
}

// undoRecord holds the data needed to undo the import of one directory entry.
type undoRecord struct {
	ID string `json:"id"`
	// the entry's content before the import; absent if the import added the entry
	Before json.RawMessage `json:"before,omitempty"`
	After  uint64          `json:"after"` // fingerprint of the content that the import stored
}

func (p *undoPart) bytes() (n int) {
	for _, e := range p.Entries {
		n += undoRecordBytes + len(e.Before)
	}
	return n
}

// encodeContent encodes an entry without its ID and version. Undo compares these encodings to detect whether an entry
// has changed since an import. It cannot compare versions, because undoing a later import brings back the entry's
// content under a new version.
func encodeContent(e Entry) ([]byte, error) {
	bare := cloneEntry(e)
	*bare.Heading() = docstore.Head{}
	return json.Marshal(bare)
}

func fingerprint(content []byte) uint64 {
	h := fnv.New64a()
	_, _ = h.Write(content) // it cannot fail
	return h.Sum64()
}

// batch is one commit of an import.
type batch struct {
	entries []Entry
	part    undoPart
	bytes   int
}

// batchesOf splits the changed entries of an import into commits, each with the data needed to undo it. present holds
// the entries as they are before the import, by ID.
func batchesOf(changes []Entry, present map[string]Entry) (batches []*batch, err error) {
	total := 0
	for _, e := range changes {
		after, err := encodeContent(e)
		record := undoRecord{ID: e.Heading().ID, After: fingerprint(after)}
		if old := present[record.ID]; old != nil && err == nil {
			record.Before, err = encodeContent(old)
		}
		if err != nil {
			return nil, docstore.Invalidf("%v", err)
		}
		size := undoRecordBytes + len(record.Before)
		total += size
		if total > undoBytesMax {
			return nil, docstore.Invalidf("the table replaces more than %d MiB, too much to be undone: split it",
				undoBytesMax>>20)
		}
		if n := len(batches); n == 0 || len(batches[n-1].entries) == batchMax ||
			batches[n-1].bytes+size > partBytesMax {
			batches = append(batches, &batch{})
		}
		b := batches[len(batches)-1]
		b.entries = append(b.entries, e)
		b.part.Entries = append(b.part.Entries, record)
		b.bytes += size
	}
	return batches, nil
}

// imports returns the parts of each import that can be undone, the newest import first.
func (l *entryList) imports() ([][]*undoPart, error) {
	all, err := l.importUndo.All()
	byImport := map[string][]*undoPart{}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		byImport[all[id].Import] = append(byImport[all[id].Import], all[id])
	}
	return slices.SortedFunc(maps.Values(byImport), func(a, b []*undoPart) int {
		return cmp.Or(cmp.Compare(b[0].Order, a[0].Order), cmp.Compare(a[0].Import, b[0].Import))
	}), err
}

// commitImport stores the batches of an import, and evicts the oldest imports that exceed the limits of the undo
// history.
func (l *entryList) commitImport(ctx context.Context, id string, batches []*batch) error {
	history, err := l.imports()
	if err != nil {
		return err
	}
	var evictions []docstore.Change
	order := uint64(1)
	historyBytes := 0
	totalRows := 0
	committedRows := 0
	for _, b := range batches {
		historyBytes = historyBytes + b.bytes
		totalRows = totalRows + len(b.entries)
	}
	for i, parts := range history {
		order = max(order, parts[0].Order+1)
		for _, p := range parts {
			historyBytes += p.bytes()
		}
		// The history is sorted newest first, so i+1 imports are newer than this one, including the new import.
		if i+1 >= undoImportsMax || historyBytes > undoBytesMax {
			evictions = append(evictions, l.removeUndoParts(parts)...)
		}
	}
	for i, b := range batches {
		b.part.ID = fmt.Sprintf("%s/%04d", id, i)
		b.part.Import = id
		b.part.Order = order
		object, action, changes := l.putChanges(b.entries)
		if err := l.service.cfg.Docs.Commit(ctx, object, action+"; import "+id,
			slices.Concat(changes, evictions, []docstore.Change{l.importUndo.Put(&b.part)})...); err != nil {
			if committedRows == 0 {
				return err
			}
			return fmt.Errorf("after %d of %d rows were entered (import the table again, or undo %s): %w",
				committedRows, totalRows,
				id, err)
		}
		committedRows = committedRows + len(b.entries)
		// Only the first commit carries the evictions.
		evictions = nil
	}
	return nil
}

func (l *entryList) removeUndoParts(parts []*undoPart) (changes []docstore.Change) {
	for _, p := range parts {
		changes = append(changes, l.importUndo.Remove(p))
	}
	return changes
}

// Undone is the result of undoing an import. It counts the entries that were removed, restored, or refused. A refused
// entry is left unchanged. If any entry was refused, the import stays in the history, so that the undo can be repeated.
type Undone struct {
	ID       string    `json:"id" doc:"of the import"`
	Removed  int       `json:"removed" doc:"entries that it had added"`
	Restored int       `json:"restored" doc:"entries that it had changed"`
	Refused  int       `json:"refused" doc:"entries that stay as they are; while there are any, the undo can be repeated"`
	Refusals []Refusal `json:"refusals" doc:"the first 1000"`
}

// Refusal gives the reason why an undo left an entry unchanged.
type Refusal struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	// Code is one of these values:
	//
	// "changed" or "removed": the entry has been changed or removed since the import.
	//
	// "named": another entry refers to this entry.
	//
	// "unfit": the entry's earlier content is no longer valid.
	Code string `json:"code" enum:"changed,removed,named,unfit" doc:"changed or removed since the import; named by another entry; its earlier form no longer fits among the others"`
	Text string `json:"text"`
}

func (l *entryList) undo(ctx context.Context, id string) (Undone, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	u := &undoState{
		list:    l,
		restore: map[string]Entry{},
		remove:  map[string]bool{},
		result:  Undone{Refusals: []Refusal{}},
	}
	history, err := l.imports()
	if err != nil {
		return u.result, err
	}
	at := slices.IndexFunc(history, func(parts []*undoPart) bool { return id == "" || parts[0].Import == id })
	if at < 0 {
		return u.result, fmt.Errorf("%w: no such import of %ss: it is undone already, or is not among the last %d",
			docstore.ErrUnknown, l.kind, undoImportsMax)
	}
	u.result.ID = history[at][0].Import
	u.present, err = l.collection.All()
	if err != nil {
		return u.result, err
	}
	if err := u.plan(history[at]); err != nil {
		return u.result, err
	}
	// Repeat until no more entries are refused, because an entry that is left unchanged may in turn conflict with
	// another.
	for {
		refusedBefore := u.result.Refused
		refs, err := l.service.loadReferences()
		if err != nil {
			return u.result, err
		}
		u.refuseInvalidRestores(refs)
		u.refuseReferencedRemovals(refs.View)
		if u.result.Refused == refusedBefore {
			break
		}
	}
	var changes []docstore.Change
	for _, id := range slices.Sorted(maps.Keys(u.restore)) {
		changes = append(changes, l.collection.Put(u.restore[id]))
	}
	for _, id := range slices.Sorted(maps.Keys(u.remove)) {
		changes = append(changes, l.collection.Remove(u.present[id]))
	}
	u.result.Restored = len(u.restore)
	u.result.Removed = len(u.remove)
	if u.result.Refused == 0 {
		changes = append(changes, l.removeUndoParts(history[at])...)
	}
	action := fmt.Sprintf("undoing import %s: %d restored, %d removed", u.result.ID, u.result.Restored,
		u.result.Removed)
	for chunk := range slices.Chunk(changes, batchMax) {
		if err := l.service.cfg.Docs.Commit(ctx, l.kind+"s", action, chunk...); err != nil {
			return u.result, fmt.Errorf("undo import %s (repeat it to finish): %w", u.result.ID, err)
		}
	}
	return u.result, nil
}

// undoState holds the state of one undo.
type undoState struct {
	list    *entryList
	present map[string]Entry // all current entries, by ID
	restore map[string]Entry // the earlier content of the entries to restore, by ID
	remove  map[string]bool  // IDs of the entries to remove
	result  Undone
}

// refuse cancels any planned restore or removal of e, and records the reason.
func (u *undoState) refuse(e Entry, code, text string) {
	id := e.Heading().ID
	delete(u.restore, id)
	delete(u.remove, id)
	u.result.Refused++
	if u.result.Refused <= maxListed {
		u.result.Refusals = append(u.result.Refusals, Refusal{ID: id, Name: nameOf(e), Code: code, Text: text})
	}
}

// plan decides for each entry of an import whether to restore it, remove it, or leave it.
func (u *undoState) plan(parts []*undoPart) error {
	for _, part := range parts {
		for _, record := range part.Entries {
			current := u.present[record.ID]
			before := u.list.newEntry()
			if record.Before != nil {
				if err := json.Unmarshal(record.Before, before); err != nil {
					return fmt.Errorf("read what import %s replaced: %w", part.Import, err)
				}
			}
			before.Heading().ID = record.ID
			if current == nil {
				if record.Before != nil {
					u.refuse(before, "removed", "it has been removed since")
				}
				continue
			}
			stored, err := encodeContent(current)
			switch {
			case err != nil:
				return fmt.Errorf("undo import %s: %w", part.Import, err)
			case string(stored) == string(record.Before):
				// An earlier attempt at this undo has already restored the entry, so there is nothing to do.
			case fingerprint(stored) != record.After:
				u.refuse(current, "changed", "it has been changed since")
			case record.Before == nil:
				u.remove[record.ID] = true
			default:
				*before.Heading() = *current.Heading()
				u.restore[record.ID] = before
			}
		}
	}
	return nil
}

// refuseInvalidRestores cancels the restore of each entry whose earlier content is no longer valid. That is so if the
// content has another entry's address or name, or refers to a deleted entry.
func (u *undoState) refuseInvalidRestores(refs *references) {
	// Let entries refer to the content that will be restored, and collect the unique keys of the entries that stay
	// unchanged.
	usedKeys := keyIndex{}
	for id, e := range u.present {
		if before := u.restore[id]; before != nil {
			refs.addEntry(before)
		} else if !u.remove[id] {
			usedKeys.add(e)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(u.restore)) {
		// check normalizes the values of its argument, so it gets a copy.
		if f := refs.check(cloneEntry(u.restore[id]), usedKeys); f != nil {
			u.refuse(u.present[id], "unfit", "it cannot be as it was: "+f.Error())
			usedKeys.add(u.present[id])
		}
	}
}

// refuseReferencedRemovals cancels the removal of each imported entry to which a remaining entry refers.
func (u *undoState) refuseReferencedRemovals(v *View) {
	// cancelRemoval keeps the entry id. referrer is the name of the entry that refers to it. The kept entry may itself
	// refer to another entry of its kind (sameKindRef: a unit's parent or a person's deputy), so cancelRemoval follows
	// that chain.
	cancelRemoval := func(id, referrer string) {
		for u.remove[id] {
			e := u.present[id]
			u.refuse(e, "named", fmt.Sprintf("%q names it", referrer))
			id, referrer = *sameKindRef(e), nameOf(e)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(u.present)) {
		if e := cmp.Or(u.restore[id], u.present[id]); !u.remove[id] && sameKindRef(e) != nil {
			cancelRemoval(*sameKindRef(e), nameOf(e))
		}
	}
	// If the entries are units (organisations), persons and assets may refer to them too.
	if _, undoesUnits := u.list.newEntry().(*Unit); undoesUnits {
		for _, p := range v.Persons {
			cancelRemoval(p.Unit, p.Name)
		}
		for _, a := range v.Assets {
			cancelRemoval(a.Unit, a.Name)
		}
	}
}
