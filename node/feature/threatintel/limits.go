package threatintel

import (
	"fmt"
	"math"
	"net/netip"
	"strconv"

	"fengsui/analyze/alert"
	match "fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/index"
	"fengsui/analyze/intel/pattern"
	"fengsui/analyze/intel/threat"
	"fengsui/node/storage/docstore"
)

// These constants limit the harm that a hostile source or warning list can do. A source is a feed of threat indicators.
// A warning list names harmless values, and indicators that are on it are held back from detection.
const (
	// The networks of a source may together cover as many addresses as one IPv4 /4 and one IPv6 /16.
	coverageLimitBits4, coverageLimitBits6 = 4, 16
	wideBits4, wideBits6                   = 20, 32 // a network with at most this many prefix bits is wide

	maxPatternsChecked = 5 * match.PatternsMax // per update

	minValuesForRatio = 100 // with fewer values, it is not checked what share of a source is on a warning list
	sampleSize        = 1000
)

// dropExcessNetworks prevents a source from listing large parts of the internet piece by piece, in one update or over
// many. If the source's networks exceed the coverage limit, it drops the new wide networks, and then all new ones if
// that is not enough.
//
// A claim is one source's statement about one indicator. w.claims holds the claims of this update, which may repeat an
// indicator. latest maps each indicator's key to the one claim that will be stored for it. Dropping a claim deletes it
// from latest, and reports it in w.losses.
func (w *writer) dropExcessNetworks(latest map[string]*claim.Claim) {
	var updateNetworks []*claim.Claim
	for i := range w.claims {
		if c := &w.claims[i]; isMaliciousNetwork(c) && latest[c.Key()] == c {
			updateNetworks = append(updateNetworks, c)
		}
	}
	if len(updateNetworks) == 0 {
		return
	}
	listed := w.listedNetworks(latest)
	shareUsedByIs4 := map[bool]float64{} // share of the limit used, for IPv4 (true) and for IPv6 (false)
	for p := range listed {
		shareUsedByIs4[p.Addr().Is4()] += coverageShare(p)
	}
	newNetworks := map[*claim.Claim]netip.Prefix{}
	for _, c := range updateNetworks {
		if p := parseNetwork(c.Value); !listed[p] {
			newNetworks[c] = p
			shareUsedByIs4[p.Addr().Is4()] += coverageShare(p)
		}
	}
	// The first pass drops only wide networks. The second pass drops the other new networks, if their address family is
	// still over the limit.
	for _, wideOnly := range []bool{true, false} {
		overLimitByIs4 := map[bool]bool{true: shareUsedByIs4[true] > 1, false: shareUsedByIs4[false] > 1}
		for _, c := range updateNetworks {
			p, isNew := newNetworks[c]
			is4 := p.Addr().Is4()
			// Keep a network that is not new, or whose address family is within the limit.
			if !isNew || !overLimitByIs4[is4] {
				continue
			}
			if wideOnly && !isWide(p) {
				continue
			}
			w.losses.Add(c.Kind,
				"held back: the source's networks would cover more than a sixteenth of IPv4, or a /16 of IPv6", c.Value)
			shareUsedByIs4[is4] -= coverageShare(p)
			delete(latest, c.Key())
			delete(newNetworks, c)
		}
	}
}

// isWide reports whether p is among the large networks that are dropped first.
func isWide(p netip.Prefix) bool {
	if p.Addr().Is4() {
		return p.Bits() <= wideBits4
	}
	return p.Bits() <= wideBits6
}

func isMaliciousNetwork(c *claim.Claim) bool {
	return c.Kind == threat.Network && !c.Benign && !c.Revoked
}

// coverageShare returns the fraction of the coverage limit that a network uses. Each further prefix bit halves it.
func coverageShare(p netip.Prefix) float64 {
	if p.Addr().Is4() {
		return math.Ldexp(1, coverageLimitBits4-p.Bits())
	}
	return math.Ldexp(1, coverageLimitBits6-p.Bits())
}

// listedNetworks returns the networks that the source listed before this update and still lists after it. The source's
// stored claims are in files called parts, each of which is a table of rows. If a part cannot be read, the error is
// left in w.err.
func (w *writer) listedNetworks(latest map[string]*claim.Claim) map[netip.Prefix]bool {
	listed := map[netip.Prefix]bool{}
	// This update replaces everything that the source listed before.
	if w.replacesAll {
		return listed
	}
	for part, table := range w.old.tables {
		for row := range table.Len() {
			location := index.Place{Source: w.sourceIndex, Part: part, Row: row}
			c := table.Claim(row)
			// A claim is superseded if the source has a later one about the same value. An effective confidence of 0
			// means that it is expired or revoked.
			if !isMaliciousNetwork(&c) || w.index.Superseded(location) || w.effectiveConfidence(c) == 0 {
				continue
			}
			c.Value = w.valueAt(location)
			updated := latest[c.Key()]
			stillListed := updated == nil || isMaliciousNetwork(updated)
			if c.Value != "" && stillListed {
				listed[parseNetwork(c.Value)] = true
			}
		}
	}
	return listed
}

// dropBroadPatterns drops the patterns that ordinary events would match. It checks at most maxPatternsChecked patterns,
// and drops any further ones unchecked.
func (w *writer) dropBroadPatterns(latest map[string]*claim.Claim) {
	checked := 0
	for i := range w.claims {
		c := &w.claims[i]
		if c.Kind != claim.KindPattern || c.Benign || c.Revoked || latest[c.Key()] != c {
			continue
		}
		checked++
		if checked > maxPatternsChecked {
			w.losses.Add(c.Kind,
				fmt.Sprintf("held back: it comes after %d patterns of one update", maxPatternsChecked), c.Value)
			delete(latest, c.Key())
			continue
		}
		parsed, _ := pattern.Parse(c.Value) // the pattern has been parsed successfully before
		if guard.IsTooBroad(parsed) {
			w.losses.Add(c.Kind, "held back: ordinary events match it", c.Value)
			delete(latest, c.Key())
		}
	}
}

// checkWarningList refuses a new or changed warning list that is too broad, or that covers more than half of a source's
// indicators. g is a guard (a filter for indicators) that holds the list.
func (w *writer) checkWarningList(g *guard.Guard) error {
	// A list that is identical to the stored one needs no check. A list is stored as one part, and Ref identifies the
	// part's content.
	if len(w.old.Parts) == 1 && w.old.Parts[0].Ref == refOf(w.warningList) {
		return nil
	}
	if err := g.CheckLists(); err != nil {
		return docstore.Invalidf("%v", err)
	}
	for i, s := range w.sources {
		sampled, onWarningList := w.sampleSource(i, g)
		if w.err != nil {
			return w.err
		}
		if sampled >= minValuesForRatio && onWarningList > sampled/2 {
			return docstore.Invalidf(
				"the warning list would exclude about %d%% of the source %s: if that source is wrong, remove it first",
				100*onWarningList/sampled, s.id())
		}
	}
	return nil
}

// sampleSource takes an evenly spaced sample of up to about sampleSize indicators from the source with the given index.
// It returns the sample's size, and how many of the sampled indicators are on g's warning lists.
func (w *writer) sampleSource(source int, g *guard.Guard) (sampled, onWarningList int) {
	s, rows := w.sources[source], 0
	if s.Kind == claim.ManualSource { // warning lists do not apply to manual entries
		return 0, 0
	}
	for _, table := range s.tables {
		rows += table.Len()
	}
	for part, table := range s.tables {
		for row := 0; row < table.Len(); row += 1 + rows/sampleSize {
			location := index.Place{Source: source, Part: part, Row: row}
			c := table.Claim(row)
			if c.Benign || w.index.Superseded(location) || w.effectiveConfidence(c) == 0 {
				continue
			}
			c.Value = w.valueAt(location)
			sampled++
			if g.IsListed(c.Observable()) {
				onWarningList++
			}
		}
	}
	return sampled, onWarningList
}

// alertIfSuppressed raises an alert when warning lists hold back most of an update. It detects the cases that
// checkWarningList cannot: several lists combined, a list that grows in steps, and a list that existed before the
// source.
func (w *writer) alertIfSuppressed(source string) {
	if w.dryRun || len(w.claims) < minValuesForRatio || w.suppressed <= len(w.claims)/2 {
		return
	}
	w.svc.cfg.Raise(&alert.Alert{
		Detector: alert.Collection,
		Rule:     "intel-source-suppressed",
		Class:    "Intelligence source suppressed",
		Severity: 2,
		Entity:   "source:" + source,
		Msg: fmt.Sprintf("warning lists such as %s hold back %d of %d indicators from %s",
			strconv.Quote(w.suppressingList), w.suppressed, len(w.claims), source),
		Metadata: map[string][]string{"title_zh": {"情报来源 " + source + " 的大部分内容被防误报名单排除"}},
	})
}

// ownedBelowGuard returns a guard for the hosts that the sites below this one declare as their own. These declarations
// are unverified, so this guard is used only to keep the hosts from being looked up at cloud services. If it also held
// back indicators, any low-level site could exempt any host from detection in the whole tree of sites.
func (svc *Service) ownedBelowGuard() *guard.Guard {
	if svc.cfg.HostsBelow == nil {
		return newHostGuard(nil)
	}
	return newHostGuard(svc.cfg.HostsBelow())
}
