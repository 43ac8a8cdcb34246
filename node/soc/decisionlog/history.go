package decisionlog

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
)

// maxCachedActs is the number of bundled acts in memory beyond which the cache is emptied.
const maxCachedActs = 200_000

// History is the expiring log, with each bundle shown as its members. It implements actlog.Log, with the positions of
// the expiring log, and is safe for concurrent use.
type History struct {
	Expiring *acts.Log

	mu sync.Mutex
	// cache holds the members of bundles, by the bundle's case and the member's key. It is valid for the log at
	// position, after that many dropped acts.
	cache             map[acts.Case]map[string][]member
	cachedActs        int
	position, dropped uint64
}

type member struct {
	bundle *bundle
	index  int
}

// Read implements actlog.Log.
func (h *History) Read(cases ...acts.Case) ([][]acts.Act, error) {
	all, _, err := h.readCases(cases)
	return all, err
}

// readCases returns all acts of each case, and those that are stored singly.
func (h *History) readCases(cases []acts.Case) (all, single [][]acts.Act, err error) {
	single, err = h.Expiring.Read(cases...)
	if err != nil {
		return nil, nil, err
	}
	// The bundles of a day are loaded once, in whatever order the cases come.
	indexes := map[acts.Case][]int{}
	for i, c := range cases {
		bundleCase := bundleCaseOf(c)
		indexes[bundleCase] = append(indexes[bundleCase], i)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.invalidateCache(); err != nil {
		return nil, nil, err
	}
	all = make([][]acts.Act, len(cases))
	for bundleCase, wanted := range indexes {
		members, err := h.loadMembers(bundleCase)
		if err != nil {
			return nil, nil, err
		}
		for _, i := range wanted {
			var bundled []acts.Act
			for _, m := range members[cases[i].Key] {
				bundled = append(bundled, m.bundle.actAt(m.index))
			}
			all[i] = mergeActs(single[i], bundled)
		}
	}
	return all, single, nil
}

func (h *History) invalidateCache() (err error) {
	if dropped := h.Expiring.Dropped(); len(h.cache) == 0 || dropped != h.dropped {
		h.clearCache()
		h.dropped = dropped
		h.position, err = h.Expiring.End()
		return err
	}
	h.position, err = h.Expiring.Changes(h.position, func(c acts.Case, _ identity.Site) { delete(h.cache, c) })
	return err
}

func (h *History) clearCache() {
	h.cache = map[acts.Case]map[string][]member{}
	h.cachedActs = 0
}

func (h *History) loadMembers(bundleCase acts.Case) (map[string][]member, error) {
	if members, ok := h.cache[bundleCase]; ok {
		return members, nil
	}
	stored, err := h.Expiring.Read(bundleCase)
	if err != nil || len(stored[0]) == 0 {
		return nil, err
	}
	if h.cachedActs > maxCachedActs {
		h.clearCache()
	}
	members := map[string][]member{}
	for _, a := range stored[0] {
		b := decodeBundle(a)
		for i, key := range b.Keys {
			members[key] = append(members[key], member{bundle: b, index: i})
		}
		h.cachedActs += max(len(b.Keys), minBundleActs)
	}
	h.cache[bundleCase] = members
	return members, nil
}

// Changes implements actlog.Log. It reports the bundled acts after the others.
func (h *History) Changes(after uint64, each func(acts.Case, identity.Site)) (uint64, error) {
	hasBundles := false
	next, err := h.Expiring.Changes(after, func(c acts.Case, origin identity.Site) {
		if isBundleTopic(c.Topic) {
			hasBundles = true
		} else {
			each(c, origin)
		}
	})
	if err == nil && hasBundles {
		_, err = h.Expiring.Follow(after, isBundleTopic, func(a acts.Act) {
			b := decodeBundle(a)
			for i := range b.Keys {
				each(b.caseAt(i), a.Origin)
			}
		})
	}
	if err != nil {
		return after, err
	}
	return next, nil
}

// Follow implements actlog.Log. It passes an act twice if an earlier release has also stored it singly.
func (h *History) Follow(after uint64, wanted func(string) bool, each func(acts.Act)) (uint64, error) {
	isWanted := func(topic string) bool { return wanted(strings.TrimPrefix(topic, bundlePrefix)) }
	return h.Expiring.Follow(after, isWanted, func(a acts.Act) {
		if !isBundleTopic(a.Case.Topic) {
			each(a)
			return
		}
		b := decodeBundle(a)
		for i := range b.Keys {
			each(b.actAt(i))
		}
	})
}

// End implements actlog.Log.
func (h *History) End() (uint64, error) { return h.Expiring.End() }

// Watch implements actlog.Log.
func (h *History) Watch() <-chan struct{} { return h.Expiring.Watch() }

// bundleKey is what the members of a bundle have in common.
type bundleKey struct {
	acts.Case
	at, expires time.Time
}

// Append implements actlog.Log.
func (h *History) Append(ctx context.Context, auditLabel string, drafts ...acts.Draft) ([]string, error) {
	drafts = slices.Clone(drafts)
	// The bundles are read before their members, so that the commit fails if one is added in between.
	earlierBundles, err := h.readBundles(drafts)
	if err != nil {
		return nil, err
	}
	all, single, err := h.readCases(listCases(drafts))
	if err != nil {
		return nil, err
	}
	now := time.Now()
	var ids []string
	candidates := map[bundleKey][]acts.Act{}
	for i := range drafts {
		a, err := rebaseDraft(h.Expiring, &drafts[i], all[i], single[i], now)
		if err != nil {
			return nil, err
		}
		if isCaseFull(h.Expiring, all[i]) {
			return nil, acts.ErrFull
		}
		ids = append(ids, a.ID)
		if drafts[i].MayBundle && a.Order == a.At.UnixNano() {
			key := bundleKey{Case: bundleCaseOf(a.Case), at: a.At, expires: a.Expires}
			candidates[key] = append(candidates[key], a)
		}
	}
	for key, members := range candidates {
		earlier := earlierBundles[key.Case]
		if len(members) < minBundleActs || isCaseFull(h.Expiring, earlier) {
			continue
		}
		body, err := encodeBundle(members)
		if errors.Is(err, errBundleTooLarge) {
			continue
		}
		if err != nil {
			return nil, err
		}
		drafts = reduceToChecks(drafts, members)
		drafts = append(drafts, acts.Draft{Case: key.Case, Seen: earlier, Body: body, At: key.at, Expires: key.expires})
	}
	if _, err := h.Expiring.Append(ctx, auditLabel, drafts...); err != nil {
		return nil, err
	}
	return ids, nil
}

func (h *History) readBundles(drafts []acts.Draft) (map[acts.Case][]acts.Act, error) {
	bundles := map[acts.Case][]acts.Act{}
	if len(drafts) < minBundleActs {
		return bundles, nil
	}
	for _, d := range drafts {
		c := bundleCaseOf(d.Case)
		if _, ok := bundles[c]; ok {
			continue
		}
		stored, err := h.Expiring.Read(c)
		if err != nil {
			return nil, err
		}
		bundles[c] = stored[0]
	}
	return bundles, nil
}

// reduceToChecks makes the drafts of a bundle's members expire at once. The table then checks that their cases are
// unchanged, and the audit names them, but nothing is stored. The last is removed, because the audit counts the
// bundle in its place.
func reduceToChecks(drafts []acts.Draft, members []acts.Act) []acts.Draft {
	isMember := map[acts.Case]bool{}
	for _, a := range members {
		isMember[a.Case] = true
	}
	last := 0
	for i := range drafts {
		if isMember[drafts[i].Case] {
			drafts[i].Body = nil
			drafts[i].Expires = time.Unix(0, math.MinInt64)
			last = i
		}
	}
	return slices.Delete(drafts, last, last+1)
}

func listCases(drafts []acts.Draft) []acts.Case {
	cases := make([]acts.Case, len(drafts))
	for i, d := range drafts {
		cases[i] = d.Case
	}
	return cases
}
