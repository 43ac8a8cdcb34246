package threatintel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/victorialogs"
)

const (
	minFullScanInterval = time.Hour        // a full scan reads all stored events
	recheckDelay        = 15 * time.Second // catches events that were still on their way into the store
)

// huntProgress records how far a node's hunts have come. A hunt is a search of stored events for newly added claims. A
// claim is a source's statement that a value is an indicator. The map holds, for each source, the time of the newest
// claim that has been searched for.
type huntProgress map[string]time.Time

// newHuntTask returns a background task that searches stored events for new claims. If manual is set, the task handles
// the claims that users entered. Otherwise it handles the claims of all other sources, which are stored in files called
// parts. There are two separate tasks so that a manual entry never waits for a full scan.
//
// Each run of the task gets a view, which is a snapshot of the intelligence store. It returns the delay after which it
// should run again, or 0 to wait for the next change.
func (svc *Service) newHuntTask(manual bool) backgroundTask {
	// Each task stores its progress under its own key. "hand" stands for claims entered by hand.
	progressKey := svc.cfg.Node + "/parts"
	if manual {
		progressKey = svc.cfg.Node + "/hand"
	}
	var lastFullScan time.Time
	// recheck holds recent claims that have been searched for once, and are due for a second search.
	var recheck huntTargets
	return func(ctx context.Context, v *view) (time.Duration, error) {
		savedProgress, _, err := svc.hunts.Get(svc.cfg.Site, progressKey)
		if err != nil || svc.cfg.Events == nil {
			return 0, err
		}
		targets, err := svc.newHuntTargets(v, manual, savedProgress)
		switch {
		case err != nil:
			return 0, err
		// No claim is new. Once recheckDelay has passed, repeat the search for the most recent claims, to catch events
		// that were not yet stored during the first search. If recheck is empty, the search finds nothing.
		case maps.EqualFunc(targets.progress, savedProgress, time.Time.Equal):
			if wait := recheckDelay - time.Since(recheck.knownAt); wait > 0 {
				return wait, nil
			}
			repeated := recheck
			recheck = huntTargets{}
			return 0, svc.hunt(ctx, v, repeated)
		// The claims are few enough to be named in a query, so the search below runs at once. Also add them to recheck
		// for the repeated search, dropping its oldest claims if it gets too long.
		case len(targets.claims) <= hunt.MaxFilterValues:
			excess := max(0, len(recheck.claims)+len(targets.claims)-hunt.MaxFilterValues)
			recheck = huntTargets{claims: append(recheck.claims[excess:], targets.claims...), knownAt: targets.knownAt}
		// There are too many claims for a query, so a full scan is needed. If the last full scan was too recent, wait.
		// Otherwise no case matches, and the search below is a full scan.
		case time.Since(lastFullScan) < minFullScanInterval:
			return minFullScanInterval - time.Since(lastFullScan), nil
		}
		err = svc.hunt(ctx, v, targets)
		// A full scan counts against the interval even if it fails, unless the event store was down.
		wasFullScan := len(targets.claims) > hunt.MaxFilterValues
		if wasFullScan && !errors.Is(err, victorialogs.ErrDown) {
			lastFullScan = time.Now()
		}
		if err == nil {
			err = svc.recordHuntGaps(ctx, progressKey, targets, savedProgress)
		}
		if err != nil {
			return 0, err
		}
		return recheckDelay, svc.hunts.Put(progressKey, targets.progress)
	}
}

// huntTargets holds the claims for one search. progress is stored once the search succeeds.
type huntTargets struct {
	claims   []claim.Claim // more than hunt.MaxFilterValues claims mean a full scan for all claims
	knownAt  time.Time     // events after this time were already matched against the claims on arrival
	progress huntProgress
}

// newHuntTargets collects the searchable claims that were added since savedProgress. It stops reading a source once
// there are too many claims for a query, because a full scan needs no list of claims.
func (svc *Service) newHuntTargets(v *view, manual bool, savedProgress huntProgress) (huntTargets, error) {
	targets := huntTargets{knownAt: time.Now(), progress: huntProgress{}}
	for i, s := range v.sources {
		if (s.Kind == claim.ManualSource) != manual {
			continue
		}
		targets.progress[s.id()] = s.lastAddedAt()
		if err := svc.newValueReader(v).eachClaimSince(i, savedProgress[s.id()], func(d datedClaim) bool {
			if !d.Revoked && !d.Benign && d.Confidence > 0 && past.CanSearch(d.Observable()) {
				targets.claims = append(targets.claims, d.Claim)
			}
			return len(targets.claims) <= hunt.MaxFilterValues
		}); err != nil {
			return targets, err
		}
	}
	return targets, nil
}

// nameNode returns the name under which this node stores events.
func (svc *Service) nameNode() string { return svc.cfg.Site.String() + "/" + svc.cfg.Node }

// searchPast searches the events that this node stored before a time for some claims.
func (svc *Service) searchPast(ctx context.Context, claims []claim.Claim, before time.Time) (*past.Result, error) {
	request := past.Request{Purpose: past.ForAlerts, Scope: svc.cfg.Site.String() + "!", Until: before, InAnyCase: true}
	var keys []fact.Key
	for i := range claims {
		request.Values = append(request.Values, claims[i].Observable())
		keys = append(keys, past.ListKeys(claims[i].Observable())...)
	}
	found := past.Search(ctx, hunt.NewQuery(svc.cfg.Events, svc.nameNode()), request)
	return found, cmp.Or(ctx.Err(), found.Cover(svc.cfg.Site, keys...).Err)
}

// findOccurrences calls add for the entries that occur in the events that this node stored before it knew the targets.
func (svc *Service) findOccurrences(ctx context.Context, v *view, targets huntTargets, add func(*Entry, past.Tally)) error {
	if err := hunt.Flush(ctx, svc.cfg.Events); err != nil {
		return err
	}
	var seen past.Tally
	if len(targets.claims) > hunt.MaxFilterValues {
		seeker := v.seekerForAll(func(e *Entry) { add(e, seen) })
		return hunt.Sweep(ctx, svc.cfg.Events, svc.nameNode(), targets.knownAt, func(g *hunt.Group) {
			seen = g.Tally
			seeker.At(g.Place, &g.Event)
		})
	}
	found, err := svc.searchPast(ctx, targets.claims, targets.knownAt)
	isAdded := map[string]bool{}
	for i := range targets.claims {
		c := &targets.claims[i]
		seen = found.Find(svc.cfg.Site, c.Observable()).Exact
		if seen.Events == 0 || isAdded[c.Key()] {
			continue
		}
		isAdded[c.Key()] = true
		if e := v.entryByKey(c.Key(), v.clock.Now()); e != nil {
			add(e, seen)
		}
	}
	return err
}

// hunt searches stored events for the targets, and records a sighting (a summary of the occurrences) for each value
// that it finds. It raises an alert for each host that met a value before the value was known as an indicator.
func (svc *Service) hunt(ctx context.Context, v *view, targets huntTargets) error {
	if len(targets.claims) == 0 {
		return nil
	}
	entries := map[string]*Entry{}
	found := map[string]Sighting{}
	err := svc.findOccurrences(ctx, v, targets, func(e *Entry, seen past.Tally) {
		// Count only entries in force, which are those that are matched against traffic and logs.
		if sighting, isKnown := found[e.Key]; e.InForce() && (isKnown || len(found) < sightingsMax) {
			sighting.add(toSighting(seen))
			entries[e.Key] = e
			found[e.Key] = sighting
		}
	})
	if err != nil {
		return fmt.Errorf("look for indicators in stored events: %w", err)
	}
	var newHits, knownHits []*pastHit
	for _, e := range slices.SortedFunc(maps.Values(entries), func(a, b *Entry) int {
		return b.Confidence - a.Confidence
	}) {
		sighting := found[e.Key]
		// The suffix "!" excludes the sites below.
		onlyThisSite := svc.scopeFilter(svc.cfg.Site.String() + "!")
		earlier := svc.sightings.bySite(e.Key, onlyThisSite)
		// The result is new unless this site had already recorded a sighting about as early.
		isNew := len(earlier) == 0 || earlier[0].First.Sub(sighting.First) > time.Minute
		hit := &pastHit{entry: e, sighting: sighting, isNew: isNew}
		// If the sighting is not new and the value already has live hits, the stored events were counted on arrival.
		// Recording them would count them twice.
		if !isNew && earlier[0].Hits > 0 {
			delete(found, e.Key)
			hit.live = earlier[0]
			hit.matchedSince = timeutil.Later(v.findFirstAdded(e), earlier[0].First)
		}
		// Only an Active entry raises an alert. The other entries in force have too low a confidence, so their matches
		// are only counted.
		if e.State == claim.Active && !hit.wasMatchedLive(sighting) {
			if isNew {
				newHits = append(newHits, hit)
			} else { // another node, or the repeated search, may find further hosts
				knownHits = append(knownHits, hit)
			}
		}
	}
	if err := svc.reportHits(ctx, slices.Concat(newHits, knownHits), targets.knownAt); err != nil {
		return fmt.Errorf("look for indicators in stored events: %w", err)
	}
	// The sightings come last, so that they are still new if the hunt fails and is repeated.
	for key, sighting := range found {
		svc.sightings.record(entries[key], sighting)
	}
	svc.sightings.flush()
	return nil
}

// toSighting counts stored events, whereas a sighting's Hits counts live matches.
func toSighting(seen past.Tally) Sighting {
	return Sighting{First: seen.First, Last: seen.Last, Stored: uint32(min(seen.Events, math.MaxUint32))}
}

// findFirstAdded returns when the first source named an entry's value.
func (v *view) findFirstAdded(e *Entry) (first time.Time) {
	c := claim.FromKey(e.Key)
	for _, location := range v.placesOf(&c) {
		first = timeutil.Earlier(first, v.sources[location.Source].addedAt(location))
	}
	return first
}

// huntedSites lists the sites at which a node has searched its stored events for the value of c, in full and in part.
// It considers only the sites that within accepts.
func (svc *Service) huntedSites(
	v *view, c *claim.Claim, within func(identity.Site) bool,
) (sites, inPart []string, err error) {
	hasGap := map[string]bool{}
	// Each location says where one source stores its claim about the value.
	claimLocations := v.placesOf(c)
	// The empty origin and key prefix select the progress of every node of every site.
	err = svc.hunts.Each("", "", func(it lwwstore.Item[huntProgress]) bool {
		for _, location := range claimLocations {
			// The node has searched for the value if its progress in the source has reached the time when the claim was
			// added.
			s := v.sources[location.Source]
			searchedUpTo := it.Value[s.id()]
			if within(it.Origin) && past.CanSearch(c.Observable()) && !searchedUpTo.Before(s.addedAt(location)) {
				sites = append(sites, it.Origin.String())
			}
			if coversClaim(it, c.Kind, s.id(), s.addedAt(location)) {
				hasGap[it.Origin.String()] = true
			}
		}
		return true
	})
	sites = slices.Compact(sites)
	inPart = slices.DeleteFunc(slices.Clone(sites), func(site string) bool { return !hasGap[site] })
	return slices.DeleteFunc(sites, func(site string) bool { return hasGap[site] }), inPart, err
}

// scopeFilter returns a predicate for the sites in a scope. "CODE" selects a site and all sites below it, "CODE!" only
// that site, and "" every site.
func (svc *Service) scopeFilter(scope string) func(identity.Site) bool {
	top, excludeSubtree := strings.CutSuffix(scope, "!")
	return func(s identity.Site) bool {
		if top == "" || s.String() == top {
			return true
		}
		return !excludeSubtree && svc.cfg.Tree.Contains(identity.Site(top), s)
	}
}
