package compromise

import (
	"slices"
	"time"

	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/compromise/campaign"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/compromise/trace"
)

// decisionsBefore returns the effect of the decisions that were made before a time. A later false positive counts too,
// because it says that the evidence was never true.
func (d *decisions) decisionsBefore(at time.Time) *decisions {
	past := &decisions{}
	for _, a := range d.inForce {
		if a.at.Before(at) {
			past.apply(&a.action, a.at)
		}
	}
	past.falseFindings = d.falseFindings
	past.history = slices.DeleteFunc(slices.Clone(d.history), func(h HostDecision) bool { return !h.At.Before(at) })
	return past
}

// cutAfter returns the finding without its alerts after a time, which must not lie before the first.
func (f finding) cutAfter(at time.Time) finding {
	if !f.Last.After(at) {
		return f
	}
	// A finding names its newest peer, which may have come later.
	isLater := func(t trace.Trigger) bool { return t.At.After(at) || t.Detected.After(at) }
	earlier := slices.DeleteFunc(slices.Clone(f.Triggers), isLater)
	if n := len(earlier); n > 0 && n < len(f.Triggers) {
		f.Triggers, f.Peer = earlier, earlier[n-1].Peer
	}
	groups := f.Groups
	f.Groups, f.Last = nil, f.First
	for i, g := range groups {
		if i > 0 && g.First.After(at) {
			continue
		}
		g.Last = timeutil.Earlier(g.Last, at)
		f.Groups = append(f.Groups, g)
		f.Last = timeutil.Later(f.Last, g.Last)
	}
	if f.LastLogged.After(f.Last) {
		f.LastLogged = time.Time{}
	}
	return f
}

// rewind returns a host as it was before a time, with the evidence up to evidenceUntil, and an index in which to read
// it. The host is nil if it had no verdict.
func (ix *index) rewind(h *host, at, evidenceUntil time.Time) (*index, *host) {
	then := &index{
		entries: ix.entries, hosts: ix.hosts, decisions: ix.decisions, pastDecisions: map[ID]*decisions{},
		falseGroups: ix.falseGroups, markedSenders: ix.markedSenders, hasRetractions: ix.hasRetractions,
	}
	past := &host{hostKey: h.hostKey}
	for _, e := range h.entries {
		r := *e.record()
		r.Findings = nil
		for _, f := range e.record().Findings {
			if !f.First.After(evidenceUntil) {
				r.Findings = append(r.Findings, f.cutAfter(evidenceUntil))
			}
		}
		r.Trace = r.Trace.CutAfter(evidenceUntil)
		copied := *e
		copied.merged, copied.host = &r, past
		past.entries = append(past.entries, &copied)
		then.pastDecisions[e.id] = ix.decisionsOn(e.id).decisionsBefore(at)
	}
	if isolation := ix.findIsolation(h); isolation != nil && isolation.Since.Before(at) {
		then.isolations = map[blockstate.Key]*blockstate.Effect{{Site: h.site, Target: isolation.Target}: isolation}
	}
	past.verdict = then.evaluate(past, at)
	if past.verdict.certainty == "" {
		return then, nil
	}
	// An isolation that has been lifted since is known from the cleaning that followed it.
	next := slices.IndexFunc(ix.listCleanings(h), func(a timedAction) bool { return !a.at.Before(at) })
	if v := &past.verdict; v.state == Open && next >= 0 {
		if since := ix.listCleanings(h)[next].Contained; arePlausible(since) && since.Before(at) {
			v.state, v.contained = Contained, since
		}
	}
	return then, past
}

// listCleanings returns the decisions that have marked a host as cleaned, the oldest first.
func (ix *index) listCleanings(h *host) (list []timedAction) {
	for _, e := range h.entries {
		for _, a := range ix.decisionsOn(e.id).inForce {
			if a.Verb == Clean {
				list = append(list, a)
			}
		}
	}
	slices.SortFunc(list, func(a, b timedAction) int { return a.at.Compare(b.at) })
	return list
}

// findInPeriod returns a host with its most certain verdict of a period, and the state in which that verdict ended the
// period. Of two equally certain ones it takes the later. It returns nil if the host had none.
func (ix *index) findInPeriod(h *host, from, to time.Time) (found *host) {
	offer := func(past *host) {
		rank := func(h *host) int { return slices.Index(certainties, h.verdict.certainty) }
		if found == nil || rank(past) <= rank(found) {
			found = past
		}
	}
	for _, cleaning := range ix.listCleanings(h) {
		if cleaning.at.Before(from) || !cleaning.at.Before(to) {
			continue
		}
		_, past := ix.rewind(h, cleaning.at, timeutil.Later(cleaning.at, cleaning.UpTo))
		if past != nil && !past.verdict.state.IsClosed() {
			past.verdict.state, past.verdict.closed, past.verdict.statement = Cleaned, cleaning.at, nil
			offer(past)
		}
	}
	_, last := ix.rewind(h, to, to)
	switch {
	case last == nil || last.verdict.state == FalsePositive:
	case last.verdict.state != Cleaned, found == nil && !last.verdict.closed.Before(from):
		offer(last)
	}
	return found
}

// ListInPeriod returns the hosts that were compromised or highly suspect in a period, as they were at its end, the most
// urgent first. Of all that has happened since, only a false positive changes the list.
func (svc *Service) ListInPeriod(from, to time.Time, owns Owns) (hosts []Host, _ error) {
	views, err := svc.cfg.Directories()
	if err != nil {
		return nil, err
	}
	err = svc.read(func(ix *index) {
		var ranks []rank
		for _, h := range ix.hosts {
			past := ix.findInPeriod(h, from, to)
			if past != nil && past.verdict.certainty != Suspect && svc.isVisible(past, "") && svc.isOwned(past, owns) {
				ranks = append(ranks, rankOf(past, views))
			}
		}
		slices.SortFunc(ranks, compareRanks)
		for _, r := range ranks {
			described := svc.describe(r.host, views)
			described.past = r.host
			hosts = append(hosts, described)
		}
	})
	return hosts, err
}

// rewindAll returns an index with each host as it was in a period, and the hosts whose first evidence came later.
func (ix *index) rewindAll(from, to time.Time) (then *index, later []*host) {
	then = &index{entries: map[ID]*entry{}, hosts: map[hostKey]*host{}}
	for key, h := range ix.hosts {
		past := ix.findInPeriod(h, from, to)
		if past == nil {
			_, past = ix.rewind(h, to, to)
		}
		switch {
		case past != nil:
			then.hosts[key] = past
			for _, e := range past.entries {
				then.entries[e.id] = e
			}
		case h.entries[0].record().firstSeen().After(to):
			later = append(later, h)
		}
	}
	return then, later
}

// ListCampaignsInPeriod returns the campaigns that had a host to clean in a period, as they were at its end.
func (svc *Service) ListCampaignsInPeriod(from, to time.Time) (list []Campaign, _ error) {
	leads, err := svc.readLeads()
	if err != nil {
		return nil, err
	}
	leads = slices.DeleteFunc(slices.Clone(leads), func(l lead.Lead) bool { return l.First.After(to) })
	err = svc.read(func(ix *index) {
		then, later := ix.rewindAll(from, to)
		e := svc.collectEvidence(then, "" /* scope */, leads, to)
		// A later search may name these hosts with traffic of the period, in which nobody knew of them.
		for _, h := range later {
			e.Hosts = append(e.Hosts, campaign.Host{Site: h.site, Addresses: h.addresses(), Name: h.loggedName(), IsExcluded: true})
		}
		e.FindPrevalence = func(key fact.Key) (fact.Prevalence, bool) {
			found, isSearched := svc.findPrevalenceByOwner(key)
			found.Matches = slices.DeleteFunc(found.Matches, func(m fact.HostMatch) bool { return m.First.After(to) })
			return found, isSearched
		}
		wasOpen := func(m campaign.Member) bool {
			return !m.IsCleaned || !then.entries[ID(m.ID)].host.verdict.closed.Before(from)
		}
		for _, c := range campaign.Find(e) {
			if slices.ContainsFunc(c.Members, wasOpen) {
				list = append(list, then.summarizeCampaign(&c))
			}
		}
	})
	return list, err
}

// findPastHost returns a snapshot of a host as it was at a time. If it had no verdict then, the error is ErrUnknown. Its
// isolation is the present one, which may still have to be lifted.
func (svc *Service) findPastHost(id ID, at time.Time) (snap *snapshot, _ error) {
	views, err := svc.cfg.Directories()
	if err != nil {
		return nil, err
	}
	err = svc.read(func(ix *index) {
		if e := ix.entries[id]; e != nil {
			if then, past := ix.rewind(e.host, at, at); past != nil && svc.isVisible(past, "") {
				snap = svc.newSnapshot(then, past, views)
				snap.isolation = ix.findIsolation(past)
			}
		}
	})
	if err == nil && snap == nil {
		err = ErrUnknown
	}
	return snap, err
}

// FindHostAt returns a host as it was at a time. If it had no verdict then, the error is [ErrUnknown].
func (svc *Service) FindHostAt(id ID, at time.Time) (Host, error) {
	snap, err := svc.findPastHost(id, at)
	if err != nil {
		return Host{}, err
	}
	return snap.Host, nil
}
