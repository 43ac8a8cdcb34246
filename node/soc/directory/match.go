package directory

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
	"fengsui/node/storage/docstore"
)

// normalizeName returns a form of name in which different spellings compare equal.
func normalizeName(name string) string {
	return strings.ToLower(usertext.Fold(usertext.FoldName(name)))
}

// assignIDs finds the stored entry that each row of an imported table describes, or generates a new ID for the row.
func (im *importer) assignIDs() {
	// Index the stored entries. An entry's primary key is the name of a unit, the name and unit of a person, or the
	// address of an asset. The exact key is the primary key as written, and the similar key ignores spelling. namesakes
	// groups the persons by name.
	idByExactKey := newKeyIndex(mapValues(im.stored))
	idBySimilarKey := map[string]string{}
	namesakes := map[string][]*Person{}
	for _, id := range slices.Sorted(maps.Keys(im.stored)) {
		idBySimilarKey[similarKey(im.stored[id])] = id
		if p, ok := im.stored[id].(*Person); ok {
			namesakes[normalizeName(p.Name)] = append(namesakes[normalizeName(p.Name)], p)
		}
	}
	// The first pass matches rows by ID, exact key or similar key. The second pass matches the remaining persons by
	// name alone, and gives new IDs to the rest.
	claimedIDs := map[string]bool{}
	for _, row := range im.rows {
		row.entry = im.list.newEntry()
		_ = im.fill(row.entry, row) // the error is ignored here, because buildEntries reports it later
		if unit := unitRef(row.entry); unit != nil {
			row.hasUnit = *unit != ""
		}
		row.id = usertext.Fold(row.cells["id"])
		row.byID = row.id != ""
		primaryKey := row.entry.keys()[0]
		row.id = cmp.Or(row.id, idByExactKey[primaryKey], idBySimilarKey[similarKey(row.entry)])
		claimedIDs[row.id] = true
	}
	for _, row := range im.rows {
		e := row.entry
		// Manual means that a user has typed in a single entry, which is taken literally and never matched by name
		// alone.
		if p, ok := e.(*Person); ok && row.id == "" && row.fault == nil && !im.Manual {
			row.id, row.fault = matchNamesake(p, namesakes[normalizeName(p.Name)], claimedIDs)
		}
		row.id = cmp.Or(row.id, idBySimilarKey[similarKey(e)], docstore.NewID())
		// Remember the ID, so that a later row with the same key describes the same entry.
		if key := similarKey(e); idBySimilarKey[key] == "" && !row.byID {
			idBySimilarKey[key] = row.id
		}
		// Heading returns the fields that all entries have, including the ID. If the row matches a stored entry, its
		// entry is then reset to a copy of the stored one.
		e.Heading().ID = row.id
		if stored := im.stored[row.id]; stored != nil {
			row.entry = cloneEntry(stored)
		}
		// Register a copy, so that other rows can refer to this entry while it is still being filled in.
		im.refs.addEntry(cloneEntry(row.entry))
	}
}

// similarKey returns an entry's primary key in a form that ignores spelling.
func similarKey(e Entry) string {
	switch e := e.(type) {
	case *Asset:
		return e.IP
	case *Person:
		return normalizeName(e.Name) + "\n" + e.Unit
	}
	return normalizeName(nameOf(e))
}

// matchNamesake returns the ID of a stored person who has the same name as p, or "" if none fits. stored lists the
// persons of that name. A person fits only if p or that person has no unit. If p has no unit and there are several
// namesakes, the phone number must single out one of them, or else a fault is returned.
func matchNamesake(p *Person, stored []*Person, claimedIDs map[string]bool) (id string, f *Fault) {
	if p.Unit == "" && len(stored) > 1 {
		stored = filterSlice(stored, func(other *Person) bool { return p.Phone != "" && other.Phone == p.Phone })
		if len(stored) != 1 {
			return "", faultf("unit", "", "missing", "several persons are called %q: give the unit", p.Name)
		}
	}
	for _, other := range stored {
		if claimedIDs[other.ID] {
			continue // another row has matched this person
		}
		// A row with a unit matches only a stored person without one, and only if their phone numbers do not differ.
		mayGainUnit := other.Unit == "" && !isReplaced(other.Phone, p.Phone)
		if p.Unit == "" || mayGainUnit {
			claimedIDs[other.ID] = true
			return other.ID, nil
		}
	}
	return "", nil
}

// isReplaced reports whether next is a different value from old. Filling in an empty value or changing the spelling
// does not count.
func isReplaced(old, next string) bool {
	return old != "" && next != "" && old != next && normalizeName(old) != normalizeName(next)
}

// generatedIDPattern matches the IDs from docstore.NewID. A table has such IDs only if it was exported from this
// directory, so they identify entries reliably. Other IDs do not: two organisations may both number their assets ZC-001.
var generatedIDPattern = lazyregexp.New(`^[a-z2-7]{12}$`)

// conflict returns a fault if the row has been matched to the stored entry old, but seems to describe a different unit,
// person or asset. Otherwise it returns nil.
func (im *importer) conflict(row *row, old Entry) *Fault {
	column := ""
	switch e := row.entry.(type) {
	case *Unit:
		column = unitConflict(old.(*Unit), e, row.byID)
	case *Person:
		column = personConflict(old.(*Person), e, row.byID || row.hasUnit)
	case *Asset:
		column = assetConflict(old.(*Asset), e, row.byID)
	}
	if column == "" {
		return nil
	}
	advice := "if both exist, give them different names"
	switch _, isAsset := old.(*Asset); {
	case row.byID:
		advice = fmt.Sprintf(
			"its 编号 (id) %s names that entry, so leave the column out if it is the table's own numbering", row.id)
	case isAsset:
		advice = "an address belongs to one asset of a site"
	case column == "phone":
		advice = "give the unit, to tell namesakes apart"
	}
	value := im.displayValue(row.entry, column)
	return faultf(column, value, "conflict", "the row would turn %s into %s; %s; --overwrite replaces the entry",
		im.describe(old), im.describe(row.entry), advice)
}

// unitConflict returns the column that shows e to be a different unit from old, or "". byID means that the row gives
// the unit's ID, in which case the unit may move to another parent.
func unitConflict(old, e *Unit, byID bool) (column string) {
	switch {
	case isReplaced(old.Name, e.Name):
		return "name"
	case !byID && isReplaced(old.Parent, e.Parent):
		// different units may share a name, such as the general office (办公室) of each bureau
		return "parent"
	}
	return ""
}

// personConflict returns the column that shows e to be a different person from old, or "". identified means that the
// row identifies the person by more than a name.
func personConflict(old, e *Person, identified bool) (column string) {
	switch phoneChanged := isReplaced(old.Phone, e.Phone); {
	case isReplaced(old.Name, e.Name):
		return "name"
	case isReplaced(old.Unit, e.Unit) && (phoneChanged || !generatedIDPattern.MatchString(e.ID)):
		// A person may move to another unit only under a reliable ID, and with the same phone number.
		return "unit"
	case phoneChanged && !identified:
		return "phone"
	}
	return ""
}

// assetConflict returns the column that shows e to be a different asset from old, or "". byID means that the row gives
// the asset's ID. Most single changes count as an update of the same asset, whereas several changes together suggest
// another asset.
func assetConflict(old, e *Asset, byID bool) (column string) {
	nameChanged := isReplaced(old.Name, e.Name)
	ipChanged := old.IP != e.IP
	unitChanged := isReplaced(old.Unit, e.Unit)
	systemChanged := isReplaced(old.System, e.System)
	placeChanged := isReplaced(old.Place, e.Place)
	ownerChanged := isReplaced(old.Owner, e.Owner)
	detailChanged := unitChanged || systemChanged || placeChanged || ownerChanged || isReplaced(old.Type, e.Type)
	switch {
	case nameChanged && ipChanged:
		return "name"
	// The row comes from an export of this directory, so its ID is reliable.
	case byID && generatedIDPattern.MatchString(e.ID):
		return ""
	case unitChanged && (!byID || nameChanged || ipChanged):
		// An asset may move to another unit only if the row gives its ID, and keeps its name and address.
		return "unit"
	case nameChanged && detailChanged:
		return "name"
	case ipChanged && detailChanged:
		return "ip"
	case systemChanged && placeChanged && ownerChanged:
		// different organisations may each have a 服务器 (server) at 192.168.1.10
		return "system"
	}
	return ""
}

// describe returns an entry's name with the attributes that distinguish it from others.
func (im *importer) describe(e Entry) string {
	var traits []string
	for _, c := range e.columns() {
		distinguishes := slices.Contains([]string{"ip", "unit", "parent", "phone", "system", "place", "owner"}, c.name)
		if distinguishes && c.isFilled() {
			const inChinese = false
			traits = append(traits, c.formatCell(im.refs, inChinese))
		}
	}
	if traits == nil {
		return fmt.Sprintf("%q", nameOf(e))
	}
	return fmt.Sprintf("%q (%s)", nameOf(e), strings.Join(traits, ", "))
}
