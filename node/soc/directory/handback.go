package directory

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"fengsui/node/storage/docstore"
)

// RecoveryResult counts the outcomes of RecoverFilings. A filing is a record in which this site reports a change of its
// directory (a unit, person or asset) to its parent site. After this site is restored from a backup, the parent returns
// those records.
type RecoveryResult struct {
	Changed  int
	Masked   int // assets whose owner's name could be recovered only in masked form
	Rejected int // entries that are no longer valid or conflict with others
}

// RecoverFilings reapplies the directory changes that were lost when the site was restored at restoredAt. records holds
// the filings that the parent returned, oldest first.
//
// An entry that was changed locally after the restore is left alone. Fields that filings omit keep their stored values.
// mask must be the function that masked the names of asset owners when Service.File sent the filings. RecoverFilings is
// idempotent.
func (s *Service) RecoverFilings(
	ctx context.Context, records [][]byte, restoredAt time.Time, mask func(string) string,
) (out RecoveryResult, err error) {
	// Collect the last filing of each entry. A nil value stands for a removal.
	units := map[string]Entry{}
	persons := map[string]Entry{}
	assets := map[string]Entry{}
	for _, record := range records {
		f, entryKey, err := readFiling(record)
		switch kind, id, _ := strings.Cut(entryKey, "/"); {
		case err != nil:
			out.Rejected++
		case kind == "unit":
			units[id] = entryOrNil(f.Unit)
		case kind == "person":
			persons[id] = entryOrNil(f.Person)
		case kind == "asset":
			assets[id] = entryOrNil(f.Asset)
		}
	}
	storedPersons, err := s.Persons.entries.collection.All()
	if err != nil {
		return out, err
	}
	for id, p := range persons {
		// A removal may only mean that the person is no longer reported to the parent. So keep the person, and clear
		// FiledRole, the role in which they are reported.
		if old := storedPersons[id]; p == nil && old != nil {
			kept := *old.(*Person)
			kept.FiledRole = ""
			persons[id] = &kept
		}
	}
	// The order follows the references between entries. Units are stored first, because persons and assets belong to
	// them. Units are removed last, because an entry cannot be removed while another refers to it.
	copyOmittedFields := func(filed, stored Entry) {
		switch e := filed.(type) {
		case *Unit:
			e.Group = stored.(*Unit).Group
		case *Person:
			e.Account = stored.(*Person).Account
			e.Logins = stored.(*Person).Logins
		case *Asset:
			// A filing has only the masked name of the owner, or "***" if masking left nothing. Keep the stored full
			// name if it is consistent with the masked one.
			owner := stored.(*Asset).Owner
			if owner != "" && (e.Owner == mask(owner) || e.Owner == "***") {
				e.Owner = owner
			} else if strings.Contains(e.Owner, "*") {
				out.Masked++
			}
		}
	}
	err = errors.Join(
		s.Units.entries.recoverEntries(ctx, units, restoredAt, &out, copyOmittedFields),
		s.Persons.entries.recoverEntries(ctx, persons, restoredAt, &out, copyOmittedFields),
		s.Assets.entries.recoverEntries(ctx, assets, restoredAt, &out, copyOmittedFields),
		s.Assets.entries.replayRemovals(ctx, assets, restoredAt, &out),
		s.Units.entries.replayRemovals(ctx, units, restoredAt, &out),
	)
	return out, err
}

// entryOrNil converts e to an Entry that is nil if e is.
func entryOrNil[E any, P Pointer[E]](e P) Entry {
	if e == nil {
		return nil
	}
	return e
}

// recoverEntries stores the entries in filed, which maps IDs to their last filing. It skips removals (nil).
// copyOmittedFields copies the fields that a filing omits from the stored entry old to the filed entry e.
func (l *entryList) recoverEntries(
	ctx context.Context,
	filed map[string]Entry,
	restoredAt time.Time,
	out *RecoveryResult,
	copyOmittedFields func(e, old Entry),
) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	stored, err := l.collection.All()
	if err != nil {
		return err
	}
	var waiting []Entry
	for _, id := range slices.Sorted(maps.Keys(filed)) {
		e, old := filed[id], stored[id]
		if old == nil {
			old = l.newEntry()
			old.Heading().ID = id
		}
		if e == nil || old.Heading().Changed.After(restoredAt) {
			continue
		}
		copyOmittedFields(e, old)
		// Heading holds the entry's ID, version and time of change. Keep the stored ones, so that only the content is
		// compared and the write replaces the current version.
		*e.Heading() = *old.Heading()
		if !reflect.DeepEqual(e, old) {
			waiting = append(waiting, e)
		}
	}
	// An entry may refer to another entry that is still waiting. So store the valid entries and retry the rest, until a
	// pass finds no valid entry.
	for len(waiting) > 0 {
		refs, err := l.service.loadReferences()
		if err != nil {
			return err
		}
		// The unique keys of entries that are about to be removed do not count as taken.
		willBeRemoved := func(e Entry) bool {
			filing, isFiled := filed[e.Heading().ID]
			return isFiled && filing == nil
		}
		taken := newKeyIndex(slices.DeleteFunc(l.entriesOf(refs.View), willBeRemoved))
		var valid, invalid []Entry
		for _, e := range waiting {
			if refs.check(e, taken) != nil {
				invalid = append(invalid, e)
				continue
			}
			taken.add(e)
			valid = append(valid, e)
		}
		waiting = invalid
		for batch := range slices.Chunk(valid, batchMax) {
			if err := l.put(ctx, batch...); err != nil {
				return err
			}
		}
		out.Changed = out.Changed + len(valid)
		if len(valid) == 0 {
			break
		}
	}
	out.Rejected += len(waiting)
	return nil
}

// replayRemovals removes the entries whose last filing is a removal (nil in filed), unless they have changed since the
// restore.
func (l *entryList) replayRemovals(
	ctx context.Context, filed map[string]Entry, restoredAt time.Time, out *RecoveryResult,
) error {
	stored, err := l.collection.All()
	if err != nil {
		return err
	}
	for id, e := range filed {
		isRemoval := e == nil
		old := stored[id]
		if !isRemoval || old == nil || old.Heading().Changed.After(restoredAt) {
			continue
		}
		switch err := l.remove(ctx, id); {
		case errors.Is(err, docstore.ErrInvalid): // other entries still refer to it
			out.Rejected++
		case err != nil:
			return err
		default:
			out.Changed++
		}
	}
	return nil
}
