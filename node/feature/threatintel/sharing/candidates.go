package sharing

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/threat"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel"
	"fengsui/node/infra/paging"
)

// States of a candidate or a lesson. A candidate is an indicator or lesson that sites below have reported, and that
// this site may adopt. A lesson is a write-up of the lessons learned from a closed incident.
const (
	StateNew      = "new"
	StateAdopted  = "adopted"
	StateRejected = "rejected"
	// StateHeld means that a guard holds the candidate back. Guards keep protected values, such as the site's own
	// addresses, from being marked as malicious.
	StateHeld     = "held"
	StateOwn      = "own"      // a lesson of this site
	StateReceived = "received" // a lesson from above
)

// index groups the reports by the ID of their item (an indicator or a lesson), oldest first. If this site also shares
// the item, its own report comes last.
type index struct {
	// change counters of the reports and of the outbox (the items that this site shares) when the index was built
	changes       [2]uint64
	byID          map[string][]*report
	withdrawn     map[string]bool // the items of which a report has been withdrawn
	prefixLengths []int           // prefix lengths of the reported networks
}

// currentIndex returns the cached index, after rebuilding it if the reports or the outbox have changed.
func (s *Service) currentIndex() (*index, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	reports, reportsChange, reportsErr := s.reports.Read()
	own, outboxChange, outboxErr := s.outbox.Read()
	if err := errors.Join(reportsErr, outboxErr); err != nil {
		return nil, err
	}
	if s.index != nil && s.index.changes == [2]uint64{reportsChange, outboxChange} {
		return s.index, nil
	}
	idx := &index{changes: [2]uint64{reportsChange, outboxChange}, byID: map[string][]*report{}}
	idx.withdrawn = map[string]bool{}
	for _, r := range reports {
		if r.Item.Withdrawn {
			idx.withdrawn[r.Item.ID] = true
			continue
		}
		idx.byID[r.Item.ID] = append(idx.byID[r.Item.ID], r)
		if indicator := r.Item.Indicator; indicator != nil && indicator.Kind == threat.Network {
			if p, _ := netip.ParsePrefix(indicator.Value); !slices.Contains(idx.prefixLengths, p.Bits()) {
				idx.prefixLengths = append(idx.prefixLengths, p.Bits())
			}
		}
	}
	for id, list := range idx.byID {
		slices.SortFunc(list, func(a, b *report) int {
			return cmp.Or(a.Received.Compare(b.Received), cmp.Compare(a.Origin, b.Origin))
		})
		if ownItem := own[id]; ownItem != nil {
			idx.byID[id] = append(list, &report{Origin: s.cfg.Site, Item: ownItem.Item, Received: ownItem.Since})
		}
	}
	s.index = idx
	return idx, nil
}

// snapshot holds the candidates and decisions at one point in time. It is not safe for concurrent use.
type snapshot struct {
	*index
	service         *Service
	now             time.Time
	decisions       map[string]*decision
	decisionsChange uint64 // change counter of the decisions
	children        []identity.Site
	revoked         []identity.Site
	// childOf maps a site to the direct child that is responsible for it. It maps this site to itself, and a site
	// outside this site's subtree to "".
	childOf func(identity.Site) identity.Site
	// guard returns the reason why an indicator must not be used, or "".
	guard func(*claim.Claim) string
}

func (s *Service) takeSnapshot() (snap *snapshot, err error) {
	snap = &snapshot{service: s, now: s.cfg.Docs.Clock.Now().UTC(), guard: s.cfg.Intel.GuardFunc()}
	// Read the decisions before the reports. Otherwise a candidate that was just adopted could seem to have no reports.
	snap.decisions, snap.decisionsChange, err = s.decisions.Read()
	if err != nil {
		return nil, err
	}
	snap.index, err = s.currentIndex()
	if err == nil && len(snap.byID) > 0 {
		snap.childOf, snap.children, err = s.responsibleChildren()
	}
	if err == nil && len(snap.byID) > 0 {
		snap.revoked, err = s.cfg.Revoked()
	}
	return snap, err
}

// activeReports returns the currently valid reports on an item, or nil if none of them is from a site below.
func (s *snapshot) activeReports(id string) []*report {
	list := slices.DeleteFunc(slices.Clone(s.byID[id]), func(r *report) bool {
		hasOrigin := func(site identity.Site) bool { return s.service.cfg.Tree.Contains(site, r.Origin) }
		return !r.Item.isLive(s.now) || s.childOf(r.Origin) == "" || slices.ContainsFunc(s.revoked, hasOrigin)
	})
	// This site's own report comes last, so it is the first only if there is no other.
	if len(list) == 0 || list[0].Origin == s.service.cfg.Site {
		return nil
	}
	return list
}

// countIndependent counts the independent sources of the reports. All sites below one direct child count as one.
func (s *snapshot) countIndependent(list []*report) int {
	branches := map[identity.Site]bool{}
	for _, r := range list {
		branches[s.childOf(r.Origin)] = true
	}
	return len(branches)
}

// candidate combines the reports on one indicator, and this site's decision about it, into a Candidate.
func (s *snapshot) candidate(list []*report) threatintel.Candidate {
	first := list[0].Item.Indicator
	c := threatintel.Candidate{
		Key:                  first.Key(),
		Value:                first.Value,
		Profile:              first.Profile,
		State:                StateNew,
		IndependentReporters: s.countIndependent(list),
	}
	for _, r := range list {
		reported := r.Item.Indicator
		c.Confidence = max(c.Confidence, reported.Confidence)
		c.Reports = append(c.Reports, threatintel.Report{
			Origin:      r.Origin,
			Via:         s.childOf(r.Origin),
			Confidence:  reported.Confidence,
			Description: reported.Description,
			Received:    r.Received,
			Evidence:    r.Item.Evidence,
		})
	}
	if d := s.decisions[list[0].Item.ID]; d != nil {
		c.State = d.state()
		c.By = d.By
		c.Rule = d.Rule
		// RuleTrusted means that the candidate was adopted automatically because a trusted site reported it. Its alerts
		// then trigger no automatic response (AlertOnly).
		c.AlertOnly = d.Rule == RuleTrusted
	}
	if c.State != StateRejected {
		c.HoldReason = s.guard(first)
		if c.HoldReason != "" {
			c.State = StateHeld
		}
	}
	return c
}

// CandidateFilter selects candidates, shared indicators or lessons.
type CandidateFilter struct {
	Text  string `query:"q" maxLength:"1100" doc:"words, all of which must occur"`
	State string `query:"state" enum:",new,adopted,rejected,held,own,received"`
	Skip  int    `query:"skip" minimum:"0" maximum:"1000000"`
	// Limit defaults to 100.
	Limit int `query:"limit" minimum:"0" maximum:"1000" doc:"none: 100"`
}

// matches reports whether every word of query occurs in one of the texts, ignoring case.
func matches(query string, texts ...string) bool {
	if query == "" {
		return true
	}
	all := strings.ToLower(strings.Join(texts, "\n"))
	return !slices.ContainsFunc(strings.Fields(strings.ToLower(query)), func(word string) bool {
		return !strings.Contains(all, word)
	})
}

// CandidatePage is a page of candidates. Those with the most independent reports come first. Among candidates with
// equally many, the reporting sites take turns, each with its newest candidate first.
//
// Total counts the candidates that match the filter. States counts all candidates by state, regardless of the filter.
type CandidatePage struct {
	Rows    []threatintel.Candidate `json:"rows"`
	Total   int                     `json:"total" doc:"that fit the filter"`
	States  map[string]int          `json:"states" doc:"of all candidates"`
	Refused []RefusedReports        `json:"refused,omitempty"`
}

// Candidates lists the indicators that the sites below have reported.
func (s *Service) Candidates(f CandidateFilter) (CandidatePage, error) {
	p := CandidatePage{Rows: []threatintel.Candidate{}, States: map[string]int{}}
	snap, err := s.takeSnapshot()
	if err != nil {
		return p, err
	}
	for id := range snap.byID {
		list := snap.activeReports(id)
		// The index also holds lessons. The prefix of an ID shows whether the item is an indicator.
		if list == nil || !indicatorKind.ownsID(id) {
			continue
		}
		c := snap.candidate(list)
		texts := []string{c.Key, c.Value, c.Name, c.Family, c.Actor}
		for _, r := range c.Reports {
			texts = append(texts, r.Origin.String(), r.Description)
		}
		p.States[c.State]++
		stateMatches := f.State == "" || f.State == c.State
		if stateMatches && matches(f.Text, texts...) {
			p.Rows = append(p.Rows, c)
		}
	}
	sortFairly(p.Rows)
	p.Rows, p.Total = paging.Slice(p.Rows, f.Skip, cmp.Or(f.Limit, paging.DefaultLimit))
	for i := range p.Rows {
		p.Rows[i].Sightings = s.cfg.Intel.Sightings(p.Rows[i].Key)
	}
	p.Refused, err = s.refusals()
	return p, err
}

// sortFairly interleaves the children's candidates, so that a flood from one does not hide the reports of the others.
func sortFairly(list []threatintel.Candidate) {
	slices.SortFunc(list, func(a, b threatintel.Candidate) int {
		return cmp.Or(b.Reports[0].Received.Compare(a.Reports[0].Received), cmp.Compare(a.Key, b.Key))
	})
	// interleaveBy sorts the list round-robin by group, with more independent reports still coming first. A candidate's
	// turn is its position among those of the same group. The list is interleaved first by the reporting site (Origin),
	// and then by the direct child that passed the report on (Via).
	turn := map[string]int{}
	interleaveBy := func(groupOf func(threatintel.Report) identity.Site) {
		countByGroup := map[identity.Site]int{}
		for _, c := range list {
			turn[c.Key] = countByGroup[groupOf(c.Reports[0])]
			countByGroup[groupOf(c.Reports[0])]++
		}
		slices.SortStableFunc(list, func(a, b threatintel.Candidate) int {
			return cmp.Or(b.IndependentReporters-a.IndependentReporters, turn[a.Key]-turn[b.Key])
		})
	}
	interleaveBy(func(r threatintel.Report) identity.Site { return r.Origin })
	interleaveBy(func(r threatintel.Report) identity.Site { return r.Via })
}

// refusals sums, for each child, the counts of its reports that were refused as forged, invalid or over the limit
// (Full). The counts are stored in the bookmarks, which record how far each kind of report has been read.
func (s *Service) refusals() ([]RefusedReports, error) {
	bookmarks, err := s.bookmarks.All()
	sums := map[identity.Site]RefusedReports{}
	for _, bookmark := range bookmarks {
		for _, r := range bookmark.Refused {
			sum := sums[r.Child]
			sums[r.Child] = RefusedReports{
				Child:   r.Child,
				Forged:  sum.Forged + r.Forged,
				Invalid: sum.Invalid + r.Invalid,
				Full:    sum.Full + r.Full,
			}
		}
	}
	return slices.SortedFunc(maps.Values(sums), func(a, b RefusedReports) int {
		return cmp.Compare(a.Child, b.Child)
	}), err
}

// AddCandidates adds to each finding the candidates for its value, and for the host, domains and networks that contain
// it. A finding is the result of looking up one value in the intelligence store.
func (s *Service) AddCandidates(findings []threatintel.Finding) error {
	snap, err := s.takeSnapshot()
	if err != nil || len(snap.byID) == 0 {
		return err
	}
	for i := range findings {
		for _, key := range snap.relatedKeys(findings[i].Value) {
			if list := snap.activeReports(indicatorKind.id(key)); list != nil {
				c := snap.candidate(list)
				c.Sightings = s.cfg.Intel.Sightings(key)
				findings[i].Candidates = append(findings[i].Candidates, c)
			}
		}
	}
	return nil
}

// relatedKeys returns the keys under which a value may have been reported: its own, and those of its host and of the
// networks or parent domains that contain it.
func (i *index) relatedKeys(value string) (keys []string) {
	parsed, err := threatintel.ParseValue(value)
	if err != nil {
		return nil
	}
	keys = []string{parsed.Key()}
	// A bare digest may also be of another kind that has the same length.
	sameLengthKinds := map[string][]string{"md5": {"ja3", "hassh"}, "sha256": {"sm3"}}
	for _, otherKind := range sameLengthKinds[parsed.Kind] {
		keys = append(keys, otherKind+":"+parsed.Value)
	}
	host := parsed.Observable().Host()
	if a, err := netip.ParseAddr(host); err == nil {
		keys = append(keys, threat.IP+":"+host)
		for _, bits := range i.prefixLengths {
			if p, err := a.Prefix(bits); err == nil {
				keys = append(keys, threat.Network+":"+p.String())
			}
		}
	} else if parsed.Kind != threat.Network {
		for strings.Contains(host, ".") {
			keys = append(keys, threat.Domain+":"+host)
			_, host, _ = strings.Cut(host, ".") // continue with the parent domain
		}
	}
	return slices.Compact(keys)
}
