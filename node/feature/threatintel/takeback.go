package threatintel

import (
	"context"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/cascade/wire"
	"fengsui/node/storage/docstore"
)

// takeBackBatch is the number of documents in one command, so that alerts do not wait behind it.
const takeBackBatch = 40

// TakeBack repeats in the store the changes between two of this site's catalogues, the second of which the site had
// lost. Later changes stay. It returns the body of the resulting catalogue.
//
// If base is nil, only manual entries come back: they alone record their withdrawal. canFetchParts says whether another
// site holds the files that the lost catalogue names.
func (svc *Service) TakeBack(ctx context.Context, base, lost *wire.Document, canFetchParts bool) ([]byte, error) {
	before, err := indexCatalogue(base.GetBody())
	if err != nil {
		return nil, err
	}
	after, err := indexCatalogue(lost.GetBody())
	if err != nil {
		return nil, err
	}
	changes, err := svc.diffManualEntries(before[claim.ManualSource], after[claim.ManualSource])
	if err != nil {
		return nil, err
	}
	if base != nil {
		sourceChanges, err := svc.diffSources(before, after, canFetchParts)
		if err != nil {
			return nil, err
		}
		changes = append(changes, sourceChanges...)
	}
	if base != nil && svc.cfg.Adoptions != nil {
		adoptionChanges, err := svc.cfg.Adoptions.Repeat(listAdopted(before), listAdopted(after))
		if err != nil {
			return nil, err
		}
		changes = append(changes, adoptionChanges...)
	}
	for batch := range slices.Chunk(changes, takeBackBatch) {
		if err := svc.cfg.Docs.Commit(ctx, "site", "has taken lost intelligence back", batch...); err != nil {
			return nil, err
		}
	}
	text, err := svc.renderCatalogue()
	if err != nil {
		return nil, err
	}
	return Compress(text)
}

// indexCatalogue returns the sources of a catalogue by name. An empty body has none.
func indexCatalogue(body []byte) (map[string]catalogueSource, error) {
	byName := map[string]catalogueSource{}
	if len(body) == 0 {
		return byName, nil
	}
	list, err := decodeCatalogue(body)
	if err != nil {
		return nil, docstore.Invalidf("%v", err)
	}
	for _, s := range list {
		byName[s.Name] = s
	}
	return byName, nil
}

func listAdopted(catalogue map[string]catalogueSource) (list []Adopted) {
	for _, name := range []string{SourceAdopted, SourceUnconfirmed} {
		for _, c := range catalogue[name].InlineClaims {
			list = append(list, Adopted{Claim: c.Claim, Added: c.Added, AlertOnly: name == SourceUnconfirmed})
		}
	}
	return list
}

func (svc *Service) diffManualEntries(before, after catalogueSource) (changes []docstore.Change, _ error) {
	stored, err := svc.manualEntries.All()
	addedBefore := map[string]time.Time{}
	for _, c := range before.InlineClaims {
		addedBefore[hashKey(c.Key())] = c.Added
	}
	for _, c := range after.InlineClaims {
		entry := manualEntry{Head: docstore.Head{ID: hashKey(c.Key())}}
		if old := stored[entry.ID]; old != nil {
			entry = *old
		}
		if c.Added.After(entry.OwnClaim.Added) && c.Added.After(addedBefore[entry.ID]) {
			entry.OwnClaim = c
			if c.Revoked || c.Benign {
				entry.Shared = time.Time{}
			}
			changes = append(changes, svc.manualEntries.Put(&entry))
		}
		delete(addedBefore, entry.ID)
	}
	// An entry leaves the catalogue when it is evicted after its end, or marked TLP:RED.
	for id, added := range addedBefore {
		old := stored[id]
		switch {
		case old == nil || !old.OwnClaim.Added.Equal(added):
		case old.OwnClaim.Freshness(svc.cfg.Docs.Clock.Now()) == 0:
			changes = slices.Insert(changes, 0, svc.manualEntries.Remove(old))
		default:
			entry := manualEntry{Head: old.Head, OwnClaim: old.OwnClaim}
			entry.OwnClaim.TLP = claim.Red
			changes = append(changes, svc.manualEntries.Put(&entry))
		}
	}
	return changes, err
}

func (svc *Service) diffSources(
	before, after map[string]catalogueSource, canFetchParts bool,
) (changes []docstore.Change, _ error) {
	stored, err := svc.sources.All()
	for name, old := range before {
		_, isKept := after[name]
		// A feed changes by itself, whereas a file that was imported since is a later decision.
		if doc := stored[name]; !isKept && doc != nil && (doc.isPulled() || sameParts(doc.Parts, old.Parts)) {
			changes = append(changes, svc.sources.Remove(doc))
		}
	}
	for name, lost := range after {
		old, existed := before[name]
		switch doc := stored[name]; {
		case lost.Kind == claim.ManualSource:
		case doc == nil && !existed:
			changes = append(changes, svc.sources.Put(recreateSource(lost)))
		case doc != nil && doc.Kind == lost.Kind:
			changes = append(changes, svc.sources.Put(mergeSource(*doc, old, lost, canFetchParts)))
		}
	}
	return changes, err
}

func recreateSource(lost catalogueSource) *sourceDoc {
	doc := &sourceDoc{
		Head:       docstore.Head{ID: lost.Name},
		Source:     Source{Name: lost.Name, Kind: lost.Kind, Trust: lost.Trust, Own: lost.ProtectedValues},
		CreatedAt:  time.Now(),
		LastUpdate: lost.LastUpdate,
		Parts:      lost.Parts,
	}
	if slices.Contains([]string{KindURL, KindTAXII, KindMISP}, lost.Kind) {
		doc.Error = "its address was lost in a restore: set it again"
	}
	return doc
}

// mergeSource repeats in doc the changes from old to lost.
func mergeSource(doc sourceDoc, old, lost catalogueSource, canFetchParts bool) *sourceDoc {
	if doc.Trust == old.Trust {
		doc.Trust = lost.Trust
	}
	if slices.Equal(doc.Own, old.ProtectedValues) {
		doc.Own = lost.ProtectedValues
	}
	shared := min(len(old.Parts), len(doc.Parts))
	addedSince := slices.DeleteFunc(slices.Clone(doc.Parts[shared:]), func(p part) bool {
		return !p.Added.After(lost.LastUpdate)
	})
	// Each part of a file source holds one import's changes, so those of both histories can be joined. A feed that has
	// been pulled since is up to date.
	canJoin := sameParts(doc.Parts[:shared], old.Parts) && (len(addedSince) == 0 || doc.Kind == KindFile)
	addedSince = slices.DeleteFunc(addedSince, func(p part) bool {
		return slices.ContainsFunc(lost.Parts, func(other part) bool { return other.Ref == p.Ref })
	})
	parts := slices.Concat(lost.Parts, addedSince)
	if !canFetchParts || !canJoin || len(parts) > partsMax {
		return &doc
	}
	if lost.LastUpdate.After(doc.LastUpdate) {
		doc.LastUpdate = lost.LastUpdate
	}
	if !sameParts(parts, doc.Parts) {
		doc.Parts, doc.PreviousParts = parts, doc.Parts
		doc.Statements, doc.PreviousStatements = nil, doc.Statements
	}
	return &doc
}
