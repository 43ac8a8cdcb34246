package prevalence

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/storage/lwwstore/observation"
)

const (
	reportTopic = "prevalence"
	// reportRetention is how long a report waits for a site that is offline. After that the site searches for itself.
	reportRetention  = 7 * day
	maxActsPerAppend = 16
)

// Report is the prevalence of a fact as one site below may know it. The body of an act is a list of reports.
type Report struct {
	Key        fact.Key        `json:"key"`
	Prevalence fact.Prevalence `json:"prevalence"`
	// IssuesWatch is always set. Without it, a site of release 0.7.0 would search and watch for the fact itself.
	IssuesWatch bool `json:"watch,omitempty"`
	// The receiver takes these from the act.
	Origin identity.Site `json:"origin,omitempty"`
	At     time.Time     `json:"at,omitzero"`
}

// deliverResults sends the leads and the reports of the entries that have changed.
func (svc *Service) deliverResults(ctx context.Context, demands map[fact.Key]*demand) error {
	entries := slices.DeleteFunc(svc.listEntries(), func(e *Entry) bool {
		return e.IsDelivered || !e.hasResult() || !demands[e.Key.Fold()].isActive()
	})
	if len(entries) == 0 {
		return nil
	}
	slices.SortFunc(entries, func(a, b *Entry) int { return compareKeys(a.Key, b.Key) })
	var leads []lead.Lead
	sent := map[fact.Key]fact.Prevalence{}
	for _, e := range entries {
		leads = append(leads, e.listLeads(demands[e.Key.Fold()])...)
		sent[e.Key] = e.Prevalence
	}
	if err := svc.cfg.SendLeads(ctx, leads...); err != nil {
		return err
	}
	if err := svc.sendReports(ctx, entries); err != nil {
		return err
	}
	return svc.updateEntries(listKeys(entries), func(e *Entry) { e.IsDelivered = reflect.DeepEqual(e.Prevalence, sent[e.Key]) })
}

// reviseLeads takes back the leads from facts that only false positives have, and restores them if that changes.
func (svc *Service) reviseLeads(ctx context.Context, hosts []compromise.HostFacts, demands map[fact.Key]*demand) error {
	isFalse := map[fact.Key]bool{}
	for i := range hosts {
		if hosts[i].State != compromise.FalsePositive {
			continue
		}
		for _, f := range svc.listFacts(&hosts[i]) {
			// Only the site above knows whether a host elsewhere has the fact too.
			if _, isSearchedAbove := svc.findReport(f.Key); !isSearchedAbove && !svc.isWatchedAbove(f.Key) {
				isFalse[f.Generalize()] = true
			}
		}
	}
	for key := range demands {
		isFalse[toPublicKey(key).Generalize()] = false
	}
	if len(isFalse) == 0 {
		return nil
	}
	return svc.cfg.ReviseLeads(ctx, isFalse)
}

// listLeads returns a lead for each matching host that is not already known to have the fact.
func (e *Entry) listLeads(d *demand) (leads []lead.Lead) {
	for _, match := range e.Prevalence.Matches {
		if !slices.ContainsFunc(d.reporters, func(r reporter) bool { return isSameHost(r.toMatch(), match) }) {
			l := newLead(toPublicKey(e.Key), match)
			l.Source = e.Source
			l.IsOutbreak = e.Prevalence.IsOutbreak
			leads = append(leads, l)
		}
	}
	return leads
}

// newLead returns a lead that says only what its own host has.
func newLead(key fact.Key, match fact.HostMatch) lead.Lead {
	if key.Kind != fact.Task { // its name is the same on all hosts
		key.Value = cmp.Or(match.Value, key.Generalize().Value)
	}
	address, _ := netip.ParseAddr(match.Address) // a host may have only a name
	return lead.Lead{Site: match.Site, Address: address, Name: match.Name, First: match.First, Last: match.Last, Fact: key}
}

func (svc *Service) sendReports(ctx context.Context, entries []*Entry) error {
	sites, err := svc.listSiteCodes()
	if err != nil {
		return err
	}
	var drafts []actlog.Draft
	for _, site := range sites {
		if site == svc.cfg.Site {
			continue
		}
		bodies, err := encodeReports(svc.listReports(site, entries))
		if err != nil {
			return err
		}
		for _, body := range bodies {
			subject := actlog.Case{Topic: reportTopic, Home: site, Key: strings.ToLower(rand.Text())}
			drafts = append(drafts, actlog.Draft{Case: subject, Body: body, Expires: svc.cfg.Now().Add(reportRetention), Unjudged: true})
		}
	}
	for batch := range slices.Chunk(drafts, maxActsPerAppend) {
		if _, err := svc.cfg.Log.Append(ctx, "search result sent", batch...); err != nil {
			return err
		}
	}
	return nil
}

// listReports returns the reports on the facts of a site's subtree. They name no host or site outside of it.
func (svc *Service) listReports(to identity.Site, entries []*Entry) (reports []Report) {
	isOutside := func(site identity.Site) bool { return !svc.cfg.Tree.Contains(to, site) }
	for _, e := range entries {
		hasReporter := false
		for site := range e.Reporters {
			hasReporter = hasReporter || !isOutside(site)
		}
		p := e.Prevalence
		p.Matches = slices.DeleteFunc(slices.Clone(p.Matches), func(m fact.HostMatch) bool { return isOutside(m.Site) })
		// A site that cannot be searched from here searches for itself. The facts of a notice are shown only here.
		// A path or a URL goes only to the site that has reported it.
		if e.Gaps[to].IsOpen() || len(e.Reporters) == 0 || !hasReporter && (len(p.Matches) == 0 || e.Key.IsPersonal()) {
			continue
		}
		p.Pending = slices.DeleteFunc(slices.Clone(p.Pending), isOutside)
		p.NotSearched = slices.DeleteFunc(slices.Clone(p.NotSearched), isOutside)
		p.Partial = slices.DeleteFunc(slices.Clone(p.Partial), isOutside)
		reports = append(reports, Report{Key: e.Key, Prevalence: p, IssuesWatch: true})
	}
	return reports
}

// encodeReports divides reports among the bodies of acts. A report that does not fit loses its latest hosts, which their
// site still learns from the leads.
func encodeReports(reports []Report) ([][]byte, error) {
	if len(reports) == 0 {
		return nil, nil
	}
	body, err := json.Marshal(reports)
	matches := reports[0].Prevalence.Matches
	switch {
	case err != nil:
		return nil, err
	case len(body) <= wire.ActBodyBytesMax || len(reports) == 1 && len(matches) == 0:
		return [][]byte{body}, nil
	case len(reports) == 1:
		reports[0].Prevalence.Matches = matches[:len(matches)/2]
		return encodeReports(reports)
	}
	first, firstErr := encodeReports(reports[:len(reports)/2])
	second, secondErr := encodeReports(reports[len(reports)/2:])
	return append(first, second...), errors.Join(firstErr, secondErr)
}

// receiveReports stores the new reports from above. That of a higher site wins, because it has searched more sites.
func (s *scheduler) receiveReports() error {
	var acts []actlog.Act
	position, err := s.cfg.Log.Follow(s.logPosition, func(topic string) bool { return topic == reportTopic }, func(a actlog.Act) {
		if a.Case.Home == s.cfg.Site && s.cfg.Tree.Above(a.Origin, s.cfg.Site) {
			acts = append(acts, a)
		}
	})
	if err != nil {
		return err
	}
	for _, a := range acts {
		var reports []Report
		if json.Unmarshal(a.Body, &reports) != nil { // a later release may write another form
			continue
		}
		newer := map[string]Report{}
		for _, report := range reports {
			report.Origin = a.Origin
			report.At = a.At
			known, isKnown := s.findReport(report.Key)
			if !isKnown || !s.cfg.Tree.Above(known.Origin, a.Origin) && (known.Origin != a.Origin || a.At.After(known.At)) {
				newer[s.buildStorageKey(report.Key)] = report
			}
		}
		// A full collection shows in health, and the site then searches for itself.
		if err := s.cfg.Received.PutAll(newer); err != nil && !errors.Is(err, observation.ErrFull) {
			return err
		}
	}
	s.logPosition = position
	return nil
}
