package notices

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/intel/notice"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/auth/user/signature"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/past"
)

// maxEntryBytes leaves space for the event that holds an entry.
const maxEntryBytes = wire.ActBodyBytesMax - 4<<10

// entry is one part of a record. One of its fields is set. The JSON names of all types in it are a storage format.
type entry struct {
	Heading  *Heading           `json:"heading,omitempty"`
	Values   []notice.Candidate `json:"values,omitempty"`
	Decision *decision          `json:"decision,omitempty"`
	Outcome  *outcome           `json:"outcome,omitempty"`
	Results  []result           `json:"results,omitempty"`
	Reply    *signedReply       `json:"reply,omitempty"`
	// Widened is the time of a decision of release 0.7.0, whose search now covers all that is kept.
	Widened time.Time `json:"widened,omitzero"`
}

// Heading is what a notice says about itself.
type Heading struct {
	DocumentNumber       string   `json:"document_number,omitempty" doc:"such as 网安通〔2027〕3号"`
	Issuer               string   `json:"issuer,omitempty"`
	TLP                  string   `json:"tlp,omitempty"`
	VulnerabilityNumbers []string `json:"vulnerability_numbers,omitempty" doc:"CVE, CNVD and CNNVD numbers"`
	TextSM3              string   `json:"text_sm3" doc:"of the text, which the saved record holds as a file"`
	Warning              string   `json:"warning,omitempty" doc:"why a part of the file was not read"`
}

// decision is an act of a person. Its time identifies it.
type decision struct {
	At     time.Time         `json:"at"`
	By     blockstate.Person `json:"by"`
	Ticked []int             `json:"ticked"`
	// Since is the start of the time that is searched.
	Since       time.Time `json:"since"`
	BlockUntil  time.Time `json:"block_until,omitzero"`
	ShouldWatch bool      `json:"watch,omitempty"`
	// Days is 0 in a decision of release 0.7.0.
	Days int `json:"days,omitempty"`
}

func (d *decision) setDays(opened time.Time, days int) {
	d.Days = days
	d.Since = opened.AddDate(0, 0, -days).UTC()
}

// hasFormerDefault reports whether an open notice searches only the 30 days that release 0.7.0 chose by itself.
func (r *record) hasFormerDefault() bool {
	return r.Closed.IsZero() && r.decision.Days == 0 && r.Opened.Sub(r.decision.Since).Round(day) == formerDefaultDays*day
}

func (r *record) forgetAnswers() {
	for _, site := range r.sites {
		site.answer = nil
	}
}

// isCoveredBy reports whether a search for the earlier decision answers this one too.
func (d *decision) isCoveredBy(earlier *decision) bool {
	isNew := func(i int) bool { return !slices.Contains(earlier.Ticked, i) }
	return !d.Since.Before(earlier.Since) && !slices.ContainsFunc(d.Ticked, isNew)
}

// outcome says that the blocks and indicators of a decision have been dealt with.
type outcome struct {
	Decision   time.Time `json:"decision"`
	Orders     []string  `json:"orders,omitempty"`
	BlockError string    `json:"block_error,omitempty"`
	WatchError string    `json:"watch_error,omitempty"`
}

// result is what a search has learnt about one site. It holds only the hits that are news.
type result struct {
	Decision time.Time     `json:"decision"`
	Site     identity.Site `json:"site"`
	// Answer is nil if the result only adds hits.
	Answer       *answer    `json:"answer,omitempty"`
	Hits         []Sighting `json:"hits,omitempty"`
	IsLowerBound bool       `json:"lower_bound,omitempty"`
}

// extent says how far a site was searched.
type extent string

const (
	notAnswered extent = "none"
	refused     extent = "refused"
	inPart      extent = "part"
	inFull      extent = "full"
)

func (e extent) rank() int { return slices.Index([]extent{notAnswered, refused, inPart, inFull}, e) }

// answer says how a site has answered, and which days it holds.
type answer struct {
	At      time.Time  `json:"at"`
	Extent  extent     `json:"extent"`
	Traffic []DayRange `json:"traffic,omitempty"`
	Logs    []DayRange `json:"logs,omitempty"`
	// Omissions is set if they are the only reason for which the extent is inPart.
	Omissions []past.Omission `json:"omissions,omitempty"`
}

// isFinal reports whether the site has searched all that it holds. The answer may be nil.
func (a *answer) isFinal() bool { return a != nil && (a.Extent == inFull || len(a.Omissions) > 0) }

func (a *answer) rank() int {
	if a.isFinal() {
		return inFull.rank()
	}
	return a.Extent.rank()
}

// setOmissions sets the extent of a final answer.
func (a *answer) setOmissions(omissions []past.Omission) {
	a.Omissions = omissions
	a.Extent = inFull
	if len(omissions) > 0 {
		a.Extent = inPart
	}
}

// follow returns what is known after this answer, given an earlier one that may be nil. A site that has answered in full
// stays searched when it goes offline, and so does a day after its events have expired.
func (a *answer) follow(known *answer) *answer {
	switch {
	case known == nil || a.rank() > known.rank():
		return a
	case a.rank() < known.rank():
		return known
	}
	next := *a
	next.Traffic = joinDays(known.Traffic, a.Traffic)
	next.Logs = joinDays(known.Logs, a.Logs)
	if a.isFinal() {
		next.setOmissions(a.followOmissions(known.Omissions))
	}
	return &next
}

// replaces reports whether an answer says more than a known one, which may be nil.
func (a *answer) replaces(known *answer) bool {
	next := a.follow(known)
	return known == nil || next.Extent != known.Extent || !slices.Equal(next.Traffic, known.Traffic) ||
		!slices.Equal(next.Logs, known.Logs) || !slices.EqualFunc(next.Omissions, known.Omissions, isSameOmission)
}

// signedReply describes a file of the record.
type signedReply struct {
	Reply
	Findings  string               `json:"findings"` // see View.Findings
	Signature *signature.Signature `json:"signature,omitempty"`
}

// record is the state of a notice after all its entries.
type record struct {
	cases.Row
	heading Heading
	values  []notice.Candidate
	// decision is the latest one, or nil. outcome is nil until that has been carried out.
	decision *decision
	outcome  *outcome
	orders   []string
	// validFrom is the earliest decision whose answers hold for the latest. Hits hold for all.
	validFrom time.Time
	// searchedFor is the latest decision for which the tree has been searched.
	searchedFor time.Time
	sites       map[identity.Site]*siteRecord
	reply       *signedReply
}

type siteRecord struct {
	answer       *answer
	hits         []Sighting
	isLowerBound bool
}

func (svc *Service) readRecord(ctx context.Context, who cases.Caller, number string) (*record, error) {
	row, bodies, err := svc.cfg.Cases.ReadNotice(ctx, who, number)
	if err != nil {
		return nil, err
	}
	r := &record{Row: row, sites: map[identity.Site]*siteRecord{}}
	for _, body := range bodies {
		var e entry
		if err := json.Unmarshal(body, &e); err != nil {
			return nil, fmt.Errorf("read the record of the notice %s: %w", number, err)
		}
		r.apply(&e)
	}
	return r, nil
}

func (r *record) apply(e *entry) {
	r.values = append(r.values, e.Values...)
	r.reply = cmp.Or(e.Reply, r.reply)
	if e.Heading != nil {
		r.heading = *e.Heading
	}
	if d := e.Decision; d != nil {
		if r.decision == nil || !d.isCoveredBy(r.decision) {
			r.validFrom = d.At
			r.forgetAnswers()
		}
		r.decision, r.outcome = d, nil
	}
	if r.decision != nil && e.Widened.Equal(r.decision.At) {
		r.decision.setDays(r.Opened, allDays)
		r.validFrom, r.searchedFor = r.decision.At, time.Time{}
		r.forgetAnswers()
	}
	if o := e.Outcome; o != nil {
		r.orders = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.orders, o.Orders))))
		if r.decision != nil && o.Decision.Equal(r.decision.At) {
			r.outcome = o
		}
	}
	for i := range e.Results {
		r.applyResult(&e.Results[i])
	}
}

func (r *record) applyResult(found *result) {
	site := r.findSite(found.Site)
	site.isLowerBound = site.isLowerBound || found.IsLowerBound
	for _, hit := range found.Hits {
		site.addHit(hit, r.namesMore(site.findHit(hit), hit))
	}
	if found.Answer == nil || found.Decision.Before(r.validFrom) {
		return
	}
	r.searchedFor = timeutil.Later(r.searchedFor, found.Decision)
	site.answer = found.Answer.follow(site.answer)
}

func (r *record) findSite(code identity.Site) *siteRecord {
	if r.sites[code] == nil {
		r.sites[code] = &siteRecord{}
	}
	return r.sites[code]
}

func (s *siteRecord) findHit(hit Sighting) *Sighting {
	for i, known := range s.hits {
		isSameHost := known.Address == hit.Address && known.Name == hit.Name
		if isSameHost && known.Value == hit.Value && known.IsInbound == hit.IsInbound {
			return &s.hits[i]
		}
	}
	return nil
}

// namesMore reports whether a hit says better than a known one, which may be nil, what the host has met.
func (r *record) namesMore(known *Sighting, hit Sighting) bool {
	if known == nil || hit.Met == "" || hit.Met == known.Met {
		return false
	}
	return known.Met == "" || hit.Value < len(r.values) && hit.Met == r.values[hit.Value].Value
}

func (s *siteRecord) addHit(hit Sighting, namesMore bool) {
	known := s.findHit(hit)
	if known == nil {
		s.hits = append(s.hits, hit)
		return
	}
	if namesMore {
		known.Met = hit.Met
	}
	known.First = timeutil.Earlier(known.First, hit.First)
	known.Last = timeutil.Later(known.Last, hit.Last)
}

// listHits returns the hits of a site on the values that are ticked now.
func (r *record) listHits(code identity.Site) []Sighting {
	return slices.DeleteFunc(slices.Clone(r.findSite(code).hits), func(hit Sighting) bool {
		return r.decision == nil || !slices.Contains(r.decision.Ticked, hit.Value)
	})
}

// listSearchedValues returns the ticked values that stored events can show, by their indexes.
func (r *record) listSearchedValues() map[int]notice.Candidate {
	values := map[int]notice.Candidate{}
	if r.decision == nil {
		return values
	}
	for _, i := range r.decision.Ticked {
		if i < len(r.values) && canSearch(r.values[i]) {
			values[i] = r.values[i]
		}
	}
	return values
}

func encodeEntries(entries ...entry) (bodies []json.RawMessage, _ error) {
	for _, e := range entries {
		body, err := json.Marshal(e)
		if err != nil {
			return nil, err
		}
		halves := e.split()
		if len(body) <= maxEntryBytes || halves == nil {
			bodies = append(bodies, body)
			continue
		}
		parts, err := encodeEntries(halves...)
		if err != nil {
			return nil, err
		}
		bodies = append(bodies, parts...)
	}
	return bodies, nil
}

// split returns two entries that say the same together, or nil.
func (e entry) split() []entry {
	switch {
	case len(e.Values) > 1:
		middle := len(e.Values) / 2
		return []entry{{Values: e.Values[:middle]}, {Values: e.Values[middle:]}}
	case len(e.Results) > 1:
		middle := len(e.Results) / 2
		return []entry{{Results: e.Results[:middle]}, {Results: e.Results[middle:]}}
	case len(e.Results) == 1 && len(e.Results[0].Hits) > 1:
		first, second := e.Results[0], e.Results[0]
		middle := len(first.Hits) / 2
		first.Hits, second.Hits = first.Hits[:middle], second.Hits[middle:]
		return []entry{{Results: []result{first}}, {Results: []result{second}}}
	}
	return nil
}

func (svc *Service) addEntries(
	ctx context.Context, who cases.Caller, number string, change cases.NoticeChange, entries ...entry,
) (err error) {
	change.Entries, err = encodeEntries(entries...)
	if err != nil {
		return err
	}
	return svc.cfg.Cases.ChangeNotice(ctx, who, number, change)
}
