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

// What a hostile feed or warning list may do.
const (
	coverBits4, coverBits6 = 4, 16 // the networks of one source are together at most as large as one network of this length
	wideBits4, wideBits6   = 20, 32

	maxPatternsChecked = 5 * match.PatternsMax // of one update

	minValuesForRatio = 100 // a source with fewer may well lie on a warning list whole
	sampleSize        = 1000
)

// dropExcessNetworks drops the new networks with which a source would list the internet in pieces, in one update or over many: the wide ones, and all if that
// is not enough.
func (w *writer) dropExcessNetworks(latest map[string]*claim.Claim) {
	var fresh []*claim.Claim
	for i := range w.claims {
		if c := &w.claims[i]; isMaliciousNetwork(c) && latest[c.Key()] == c {
			fresh = append(fresh, c)
		}
	}
	if len(fresh) == 0 {
		return
	}
	listed := w.listedNetworks(latest)
	cover := map[bool]float64{} // by whether it is IPv4, as a share of the limit
	for p := range listed {
		cover[p.Addr().Is4()] += coverageShare(p)
	}
	added := map[*claim.Claim]netip.Prefix{}
	for _, c := range fresh {
		if p := parseNetwork(c.Value); !listed[p] {
			added[c] = p
			cover[p.Addr().Is4()] += coverageShare(p)
		}
	}
	for _, wideOnly := range []bool{true, false} {
		over := map[bool]bool{true: cover[true] > 1, false: cover[false] > 1}
		for _, c := range fresh {
			p, isAdded := added[c]
			v4 := p.Addr().Is4()
			if !isAdded || !over[v4] || wideOnly && (v4 && p.Bits() > wideBits4 || p.Bits() > wideBits6) {
				continue
			}
			w.losses.Add(c.Kind, "held back: the source's networks would cover more than a sixteenth of IPv4, or a /16 of IPv6", c.Value)
			cover[v4] -= coverageShare(p)
			delete(latest, c.Key())
			delete(added, c)
		}
	}
}

func isMaliciousNetwork(c *claim.Claim) bool {
	return c.Kind == threat.Network && !c.Benign && !c.Revoked
}

func coverageShare(p netip.Prefix) float64 {
	if p.Addr().Is4() {
		return math.Ldexp(1, coverBits4-p.Bits())
	}
	return math.Ldexp(1, coverBits6-p.Bits())
}

// listedNetworks are those that the source has listed before and goes on listing. A part that cannot be read leaves its error in the reader.
func (w *writer) listedNetworks(latest map[string]*claim.Claim) map[netip.Prefix]bool {
	listed := map[netip.Prefix]bool{}
	if w.complete {
		return listed
	}
	for p, t := range w.old.tables {
		for row := range t.Len() {
			at, c := index.Place{Source: w.sourceIndex, Part: p, Row: row}, t.Claim(row)
			if !isMaliciousNetwork(&c) || w.index.Overruled(at) || w.effectiveConfidence(c) == 0 {
				continue
			}
			c.Value = w.value(at)
			if now := latest[c.Key()]; c.Value != "" && (now == nil || isMaliciousNetwork(now)) {
				listed[parseNetwork(c.Value)] = true
			}
		}
	}
	return listed
}

// dropBroadPatterns drops the patterns that ordinary events fulfil.
func (w *writer) dropBroadPatterns(latest map[string]*claim.Claim) {
	checked := 0
	for i := range w.claims {
		c := &w.claims[i]
		if c.Kind != claim.KindPattern || c.Benign || c.Revoked || latest[c.Key()] != c {
			continue
		}
		if checked++; checked > maxPatternsChecked {
			w.losses.Add(c.Kind, fmt.Sprintf("held back: it comes after %d patterns of one update", maxPatternsChecked), c.Value)
		} else if e, _ := pattern.Parse(c.Value); guard.Broad(e) { // it was read before
			w.losses.Add(c.Kind, "held back: ordinary events match it", c.Value)
		} else {
			continue
		}
		delete(latest, c.Key())
	}
}

// checkWarningList refuses a new or changed warning list that is too broad, or has more than half of what a source lists.
func (w *writer) checkWarningList(g *guard.Guard) error {
	if len(w.old.Parts) == 1 && w.old.Parts[0].Ref == refOf(w.list) {
		return nil
	}
	if err := g.CheckLists(); err != nil {
		return docstore.Invalidf("%v", err)
	}
	for i, s := range w.sources {
		sampled, held := w.sample(i, g)
		if w.err != nil {
			return w.err
		}
		if sampled >= minValuesForRatio && held > sampled/2 {
			return docstore.Invalidf("the warning list would hold back about %d%% of the source %s: if that source is wrong, remove it first", 100*held/sampled, s.id())
		}
	}
	return nil
}

// sample counts some of a source's indicators, evenly spaced, and those of them that a guard's warning lists have.
func (w *writer) sample(source int, g *guard.Guard) (sampled, held int) {
	s, rows := w.sources[source], 0
	if s.Kind == claim.ManualSource { // warning lists do not apply
		return 0, 0
	}
	for _, t := range s.tables {
		rows += t.Len()
	}
	for p, t := range s.tables {
		for row := 0; row < t.Len(); row += 1 + rows/sampleSize {
			at, c := index.Place{Source: source, Part: p, Row: row}, t.Claim(row)
			if c.Benign || w.index.Overruled(at) || w.effectiveConfidence(c) == 0 {
				continue
			}
			c.Value = w.value(at)
			if sampled++; g.Listed(c.Observable()) {
				held++
			}
		}
	}
	return sampled, held
}

// alertIfSuppressed raises an alert when warning lists hold back most of an update. That finds what checkWarningList cannot: several lists together, a list that
// grows in steps, and one that was there before the source.
func (w *writer) alertIfSuppressed(source string) {
	if w.dryRun || len(w.claims) < minValuesForRatio || w.suppressed <= len(w.claims)/2 {
		return
	}
	w.l.cfg.Raise(&alert.Alert{
		Detector: alert.Collection, Rule: "intel-source-suppressed", Class: "Intelligence source suppressed", Severity: 2, Entity: "source:" + source,
		Msg:      fmt.Sprintf("warning lists such as %s hold back %d of %d indicators from %s", strconv.Quote(w.suppressingList), w.suppressed, len(w.claims), source),
		Metadata: map[string][]string{"title_zh": {"情报来源 " + source + " 的大部分内容被防误报名单排除"}},
	})
}

// ownedBelowGuard guards what the sites below call theirs. Nobody has checked that, so it only keeps a value from being sent to a cloud service: if it held
// back indicators, a county could exempt any host for the whole tree.
func (svc *Service) ownedBelowGuard() *guard.Guard {
	if svc.cfg.Below == nil {
		return guardOf(nil)
	}
	return guardOf(svc.cfg.Below())
}
