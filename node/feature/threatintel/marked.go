package threatintel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/node/storage/docstore"
)

const (
	// MarkedMax is the maximum number of manual and imported indicators that a site shares.
	MarkedMax      = 3000
	sharedBytesMax = 1024 // maximum length of a shared value
)

// Marked is an indicator of this site that is marked for sharing with the sites above. It is either a manual entry,
// which a user has typed in, or comes from an imported source, which is a file of indicators. Its Claim is the
// statement that one source makes about one value.
type Marked struct {
	claim.Claim
	Source string    // claim.ManualSource, or the name of an imported source
	Since  time.Time // when a manual entry was marked
}

// Shareable returns an error if an indicator must never be shared with the sites above.
func Shareable(c *claim.Claim) error {
	switch {
	case c.EffectiveTLP() == claim.Red:
		return errors.New("TLP:RED stays at its site")
	case c.Kind == "email":
		return errors.New("a mail address is personal data, and is not shared")
	case c.Kind == claim.KindPattern:
		return errors.New("patterns are not shared")
	case len(c.Value) > sharedBytesMax:
		return fmt.Errorf("a shared value has at most %d bytes", sharedBytesMax)
	case c.Benign || c.Revoked || c.Confidence <= 0:
		return errors.New("only indicators rated malicious are shared")
	}
	return nil
}

// updateSharing updates the sharing mark of a manual entry after a user has added or edited the entry. The mark is
// e.Shared, which holds the time of marking, or zero if the entry is not shared.
//
// d is the user's request, and d.Seen becomes the time of marking. An edit keeps an existing mark, as long as the entry
// is still shareable.
func (e *manualEntry) updateSharing(d Decision) error {
	switch err := Shareable(&e.OwnClaim.Claim); {
	case err != nil && d.Share:
		return docstore.Invalidf("%v", err)
	case err != nil:
		e.Shared = time.Time{}
	case d.Share:
		e.Shared = d.Seen
	}
	return nil
}

// markShared marks a source with the given number of claims as shared, if that is allowed.
func (d *sourceDoc) markShared(claimCount int) error {
	switch {
	case d.Kind != KindFile:
		return docstore.Invalidf("%s is a source of the kind %s: only imported indicators are shared", d.Name, d.Kind)
	case d.Private:
		return docstore.Invalidf("%s is a private source, and stays at this site", d.Name)
	case claimCount > MarkedMax:
		return fmt.Errorf("%w: a site shares %d manual and imported indicators, and %s has %d", docstore.ErrFull,
			MarkedMax, d.Name, claimCount)
	}
	d.Shared = true
	return nil
}

// Mark marks or unmarks a manual entry for sharing with the sites above. The error wraps docstore.ErrUnknown if there
// is no such entry or mark.
func (svc *Service) Mark(ctx context.Context, key string, shared bool) error {
	return docstore.Retry(func() error {
		entries, err := svc.manualEntries.All()
		if err != nil {
			return err
		}
		old := entries[hashKey(key)]
		// There is nothing to change if the entry is missing or expired (its Freshness is 0), or if an entry to be
		// unmarked has no mark.
		absent := old == nil || old.OwnClaim.Freshness(time.Now()) == 0
		noMarkToRemove := !absent && !shared && old.Shared.IsZero()
		if absent || noMarkToRemove {
			return fmt.Errorf("%w: nobody at this site has entered %.200s", docstore.ErrUnknown, key)
		}
		entry, action := *old, "no longer shared"
		entry.Shared = (time.Time{})
		if shared {
			action = "shared"
			err = entry.updateSharing(Decision{Share: true, Claim: claim.Claim{Seen: time.Now().UTC()}})
		}
		if err != nil {
			return err
		}
		return svc.commit(ctx, fmt.Sprintf("indicator %.200s", key), action, svc.manualEntries.Put(&entry))
	})
}

// MarkSource is like Mark, for all present and future indicators of an imported source.
func (svc *Service) MarkSource(ctx context.Context, name string, shared bool) error {
	return docstore.Retry(func() error {
		old, err := svc.sources.Get(name)
		if err != nil {
			return err
		}
		doc, action := *old, "no longer shared"
		doc.Shared = false
		if shared {
			action = "shared"
			// svc.view holds the current, immutable snapshot of the intelligence store.
			counts := svc.cachedCounts(svc.view.Load())
			claimCount := counts.bySource[svc.cfg.Site.String()+"/"+name]
			err = doc.markShared(claimCount)
		}
		if err != nil {
			return err
		}
		return svc.commit(ctx, "intelligence source "+name, action, svc.sources.Put(&doc))
	})
}

// Marked lists the indicators that are marked and shareable, manual entries first. It stops after MarkedMax+1
// indicators, so a list longer than MarkedMax means that the limit is exceeded. unreadable lists the marked sources
// that this node cannot currently read.
func (svc *Service) Marked() (list []Marked, unreadable []string, err error) {
	err = svc.refresh()
	entries, entriesErr := svc.manualEntries.All()
	sources, sourcesErr := svc.sources.All()
	if err = errors.Join(err, entriesErr, sourcesErr); err != nil {
		return nil, nil, err
	}
	snapshot := svc.view.Load()
	now := svc.cfg.Docs.Clock.Now()
	listed := map[string]bool{}
	// add lists m if it is new, shareable and not expired. It reports whether the list can take more.
	add := func(m Marked) bool {
		if len(list) > MarkedMax {
			return false
		}
		if key := m.Key(); !listed[key] && Shareable(&m.Claim) == nil && m.Freshness(now) > 0 {
			listed[key] = true
			list = append(list, m)
		}
		return len(list) <= MarkedMax
	}
	markedEntries := slices.DeleteFunc(slices.Collect(maps.Values(entries)), func(entry *manualEntry) bool {
		return entry.Shared.IsZero()
	})
	slices.SortFunc(markedEntries, func(a, b *manualEntry) int {
		return cmp.Or(a.Shared.Compare(b.Shared), cmp.Compare(a.ID, b.ID))
	})
	for _, entry := range markedEntries {
		add(Marked{Claim: entry.OwnClaim.Claim, Source: claim.ManualSource, Since: entry.Shared})
	}
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		doc := sources[name]
		if !doc.Shared || doc.Private {
			continue
		}
		sourceIndex, loadedSource := snapshot.findSource(svc.cfg.Site, name)
		// Parts are the files that hold a source's claims. A source is unreadable if this node has not loaded the
		// current files, or if reading them fails.
		if !sameParts(loadedSource.Parts, doc.Parts) {
			unreadable = append(unreadable, name)
			continue
		}
		// The zero time selects all claims of the source.
		readErr := svc.newValueReader(snapshot).eachClaimSince(sourceIndex, time.Time{}, func(d datedClaim) bool {
			// The entry combines the claims of all sources about this value. Skip the claim, and continue with the
			// next, if the entry is private, or is not in force (not matched against traffic and logs).
			if e := snapshot.entryByKey(d.Key(), now); !e.inForce() || svc.isPrivateEntry(snapshot, e) {
				return true
			}
			// A claim without a time gets that of the source's last update. Only the day is kept.
			d.Seen = cmp.Or(d.Seen, loadedSource.LastUpdate).Truncate(claim.Day)
			// Trust is the source's reliability in percent.
			d.Confidence = d.Confidence * loadedSource.Trust / 100
			return add(Marked{Claim: d.Claim, Source: name})
		})
		if readErr != nil {
			unreadable = append(unreadable, name)
		}
	}
	return list, unreadable, nil
}

// IsPrivate reports whether a value must stay at this site, because it is TLP:RED here or is listed by a private
// source.
func (svc *Service) IsPrivate(key string) bool {
	snapshot := svc.view.Load()
	return svc.isPrivateEntry(snapshot, snapshot.entryByKey(key, svc.cfg.Docs.Clock.Now()))
}

// isPrivateEntry reports whether e is TLP:RED, or has a claim from a private source of this site.
func (svc *Service) isPrivateEntry(snapshot *view, e *Entry) bool {
	if e == nil {
		return false
	}
	fromPrivateSource := func(weighted claim.WeightedClaim) bool {
		_, s := snapshot.findSource(svc.cfg.Site, weighted.Source)
		return s.private && weighted.Site == svc.cfg.Site.String()
	}
	return e.isPrivate() || slices.ContainsFunc(e.WeightedClaims, fromPrivateSource)
}
