package query

import (
	"bytes"
	"cmp"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

const overBudgetText = "its rows are larger than its share of the answer: ask it alone, or for fewer"

// merger combines partial results into one answer as they arrive. Each result comes from a source, which is this site
// or a child that answers for its subtree.
//
// Besides rows, an answer has a status for each site (wire.SiteAnswer). Its Completeness indicates whether the site has
// searched all of its records (Answered), only some of them (Partial), or none, for example because it Refused the
// query. A query's store is the kind of records that it searches, such as alerts or nodes.
type merger struct {
	q      *wire.Query
	filter siteFilter
	tree   *topology.Lineage

	mu         sync.Mutex
	sources    []*sourceRows
	sites      map[identity.Site]*wire.SiteAnswer
	aggregates []*wire.Aggregates
	// statistics merges the states of a grouped query. It is nil for other queries.
	statistics Accumulator
	// matchesFromCopies counts, for each site below, the matches found in the copies of its alerts that this site
	// holds. It is nil unless such copies were searched, which happens only in alert queries.
	matchesFromCopies map[identity.Site]uint64
	firstDropped      *wire.Row // the newest row that did not fit; no older row may take its place
	overBudget        bool      // firstDropped exceeded the byte budget, not the row limit
}

// sourceRows holds the rows of one source, newest first, and counts those taken into the answer.
type sourceRows struct {
	source identity.Site
	rows   []*wire.Row
	taken  int
	bytes  uint64
}

func newMerger(q *wire.Query, tree *topology.Lineage) *merger {
	return &merger{q: q, filter: newSiteFilter(q), tree: tree, sites: map[identity.Site]*wire.SiteAnswer{}}
}

// add merges the partial result of one source, which may answer only for itself and the sites below it. expected lists
// the sites that the result should name.
func (m *merger) add(p *partialResult, expected []identity.Site, source identity.Site) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.addLocked(p, expected, source)
}

func (m *merger) addLocked(p *partialResult, expected []identity.Site, source identity.Site) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := m.addState(p); err != nil {
		p = p.asRefused(m.q, wire.CodeMalformed, badStateText)
	}
	// A source may answer for itself and the sites below it. It may also be the backup parent of other sites, which
	// connect to it while their own parent is unreachable. It may answer for those too, if they are expected.
	// tree.Carries reports whether a site's data may pass through the source.
	mayAnswerFor := func(name string) bool {
		site := identity.Site(name)
		if m.tree.Contains(source, site) {
			return m.filter.allows(name)
		}
		relayedBySource := m.tree.Carries(source, site) && slices.Contains(expected, site)
		return relayedBySource && m.filter.allows(name)
	}
	accepted := &sourceRows{source: source}
	rowsPerOrigin := map[string]int{}
	for _, r := range p.rows {
		// A query about nodes yields one row per node. Drop a site's rows beyond the maximum number of nodes.
		// Otherwise, in the merge at the next site up, they would displace the rows of other sites from the same
		// source.
		if m.q.GetStore() == StoreNodes {
			rowsPerOrigin[r.GetOrigin()]++
			if rowsPerOrigin[r.GetOrigin()] > wire.SiteNodesMax {
				continue
			}
		}
		if mayAnswerFor(r.GetOrigin()) {
			accepted.rows = append(accepted.rows, r)
		}
	}
	slices.SortStableFunc(accepted.rows, NewestFirst)
	m.sources = append(m.sources, accepted)
	if isPaged(m.q.GetStore()) { // drop older rows early instead of holding them until the slowest child answers
		m.sources = []*sourceRows{{rows: m.newestRows()}}
	}
	if p.aggregates != nil && m.statistics == nil {
		m.aggregates = append(m.aggregates, p.aggregates)
	}
	for _, s := range p.sites {
		if !mayAnswerFor(s.GetSite()) {
			continue
		}
		// A site may be listed twice, through its parent and through its backup parent. A failure must not replace a
		// successful search.
		site := identity.Site(s.GetSite())
		if hasSearched(s) || !hasSearched(m.sites[site]) {
			m.sites[site] = s
		}
	}
	// Every expected site must appear in the answer. A site that no result has listed gets the status that p provides
	// for missing sites.
	fallback := &wire.SiteAnswer{Completeness: p.missingCompleteness, Code: p.missingCode, Text: p.missingText}
	if s := m.sites[source]; s != nil && !hasSearched(s) {
		fallback = s // the source's failure applies to all sites below it
	}
	for _, site := range expected {
		if m.sites[site] == nil {
			m.sites[site] = &wire.SiteAnswer{
				Site:         string(site),
				Completeness: fallback.Completeness,
				Code:         fallback.Code,
				Text:         fallback.Text,
			}
		}
	}
}

// addPeerNode merges the partial result of another node of this site into the site's status. The site counts as
// Answered only if both the earlier nodes and this node have answered in full.
func (m *merger) addPeerNode(p *partialResult, site identity.Site) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.sites[site]
	// Remove the site's status so far, so that addLocked records the other node's status in its place. The two are
	// combined below.
	delete(m.sites, site)
	m.addLocked(p, []identity.Site{site}, site)
	merged := proto.CloneOf(m.sites[site])
	// merged starts as a copy of the other node's status.
	switch peer := merged.GetCompleteness(); {
	case before.GetCompleteness() == wire.Refused || peer == wire.Refused:
		merged.Completeness = wire.Refused
		merged.Gaps = nil
	case !hasSearchedAllItHolds(merged):
		merged.Completeness = wire.Partial
	case !hasSearchedAllItHolds(before):
		// The other node has searched all that it holds, so the earlier failure stays, with its reason.
		merged.Completeness = before.Completeness
		merged.Code = before.Code
		merged.Text = before.Text
		merged.Gaps = nil
	default:
		setGaps(merged, append(ListGaps(before), ListGaps(merged)...))
	}
	merged.Matched += before.GetMatched()
	merged.TookMs = max(merged.TookMs, before.GetTookMs())
	m.sites[site] = merged
}

// NewestFirst compares rows in the order of an answer: by time, newest first, and then by origin and ID.
func NewestFirst(a, b *wire.Row) int {
	return cmp.Or(cmp.Compare(b.GetAt(), a.GetAt()), cmp.Compare(a.GetOrigin(), b.GetOrigin()),
		bytes.Compare(a.GetId(), b.GetId()))
}

// selectRows picks the rows of the answer. If not all fit, each source gets an equal share of rows and bytes, and
// unused shares go to the others. A source with many rows, or with timestamps in the future, therefore cannot displace
// the other sources.
func (m *merger) selectRows() []*wire.Row {
	// An alert query for a single site is paged, even if its rows come from two sources: the site itself and this
	// site's copies of its alerts.
	isSingleSiteWithCopy := m.matchesFromCopies != nil && !m.q.GetSubtree()
	if isPaged(m.q.GetStore()) || isSingleSiteWithCopy {
		return m.newestRows()
	}
	selected := newPartialResult(m.q)
	seen := map[string]bool{}
	// the order of arrival must not affect the result
	slices.SortStableFunc(m.sources, func(a, b *sourceRows) int { return cmp.Compare(a.source, b.source) })
	for {
		// Take the next row from the source that occupies the smallest fraction of the answer so far.
		var next *sourceRows
		for _, s := range m.sources {
			if s.taken < len(s.rows) && (next == nil || s.usedFraction(m.q) < next.usedFraction(m.q)) {
				next = s
			}
		}
		if next == nil {
			break
		}
		r := next.rows[next.taken]
		next.taken++
		id := r.GetOrigin() + string(r.GetId())
		if seen[id] {
			continue
		}
		if !selected.addRowLocked(r) { // selected is local to this function, so no lock is needed
			if len(selected.rows) >= selected.maxRows {
				break
			}
			// skip this source, whose row exceeds the remaining budget; others may have smaller rows
			next.taken = len(next.rows)
			continue
		}
		seen[id] = true
		next.bytes += uint64(len(r.GetPayload()))
	}
	slices.SortFunc(selected.rows, NewestFirst)
	return selected.rows
}

// isPaged reports whether a store is read page by page, newest first. That applies to node-local stores, which are not
// replicated, so that each node holds only its own records. The exception is StoreNodes: its rows have no such order,
// and every node's row is needed.
func isPaged(store string) bool { return isNodeLocal(store) && store != StoreNodes }

// newestRows picks the rows of a paged answer: the newest rows of all sources. It stops at the first row that does not
// fit, because the next page continues after the last row returned and would never show a skipped one.
func (m *merger) newestRows() []*wire.Row {
	var all []*wire.Row
	for _, s := range m.sources {
		all = append(all, s.rows...)
	}
	slices.SortFunc(all, NewestFirst)
	all = slices.CompactFunc(all, func(a, b *wire.Row) bool { return NewestFirst(a, b) == 0 })
	selected := newPartialResult(m.q)
	for _, r := range all {
		if m.firstDropped != nil && NewestFirst(m.firstDropped, r) <= 0 {
			break
		}
		if !selected.addRowLocked(r) { // selected is local to this function, so no lock is needed
			m.firstDropped = r
			m.overBudget = selected.overBudget
			break
		}
	}
	return selected.rows
}

// usedFraction returns the fraction of the answer that the source already occupies, in rows or in bytes, whichever is
// larger.
func (s *sourceRows) usedFraction(q *wire.Query) float64 {
	return max(float64(s.taken)/float64(q.GetLimit()), float64(s.bytes)/float64(q.GetBudgetBytes()))
}

func (m *merger) answer() *Answer {
	out := &Answer{ID: [wire.IDBytes]byte(m.q.GetId()), Rows: m.selectRows(), Copied: m.matchesFromCopies}
	for _, s := range m.sites {
		// The site whose row exceeded the byte budget is reported as partial.
		if m.overBudget && s.GetSite() == m.firstDropped.GetOrigin() && hasSearchedAllItHolds(s) {
			s.Gaps = nil
			s.Completeness = wire.Partial
			s.Code = wire.CodeTooLarge
			s.Text = overBudgetText
		}
		out.Sites = append(out.Sites, s)
		out.Matched += s.GetMatched()
	}
	// Figure is the requested aggregation, and Figures is its result.
	if m.q.GetFigure() != nil {
		out.Figures = MergeAggregates(m.q.Figure, m.aggregates)
	}
	if m.statistics != nil {
		out.Figures = &wire.Aggregates{State: m.statistics.State()}
	}
	slices.SortFunc(out.Sites, func(a, b *wire.SiteAnswer) int { return cmp.Compare(a.GetSite(), b.GetSite()) })
	return out
}

// MergeFollowUp merges two answers to q: an earlier one, and a later one from sites that were missing in the earlier.
func MergeFollowUp(q *wire.Query, earlier, later *Answer) *Answer {
	m := newMerger(q, nil)
	byOrigin := map[string]*sourceRows{}
	for _, a := range []*Answer{earlier, later} {
		for _, r := range a.Rows {
			if byOrigin[r.Origin] == nil {
				byOrigin[r.Origin] = &sourceRows{source: identity.Site(r.Origin)}
				m.sources = append(m.sources, byOrigin[r.Origin])
			}
			byOrigin[r.Origin].rows = append(byOrigin[r.Origin].rows, r)
		}
		for _, s := range a.Sites {
			m.sites[identity.Site(s.GetSite())] = s
		}
		m.aggregates = append(m.aggregates, a.Figures)
	}
	return m.answer()
}

// milliseconds returns d in milliseconds, capped so that it fits into a uint32.
func milliseconds(d time.Duration) uint32 { return uint32(min(d.Milliseconds(), 1<<31)) }
