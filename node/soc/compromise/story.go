package compromise

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/compromise/trace"
	"fengsui/node/soc/triage"
)

// HostStory holds the verdict on a host, the timeline of its alerts, and the recommended next steps. The verdict
// states whether the host is compromised. A host is closed once it is marked as cleaned or as a false positive.
type HostStory struct {
	Host         Host        `json:"host"`
	Summary      Text        `json:"summary" doc:"one or two sentences that say only what the evidence shows"`
	Answers      []Answer    `json:"answers" doc:"the way in, the accounts, persistence, the spread and the first step"`
	Reasons      []Reason    `json:"reasons" doc:"why the host has its certainty, the most telling first"`
	Next         []NextAct   `json:"next" doc:"what to do, in order; for a closed host at most its release"`
	Facts        []fact.Fact `json:"facts,omitempty" doc:"documents, pages, files, servers, tasks and accounts, the earliest first"`
	FactsPartial bool        `json:"facts_partial,omitempty" doc:"the host has more facts, processes or events than are kept"`
	Timeline
	Processes []StoryProcess `json:"processes,omitempty" doc:"the process tree behind the alerts, each parent before its children"`

	WhoElse []fact.SearchedFact `json:"who_else,omitempty" doc:"how usual the searched facts are, and which hosts have them"`

	Isolation *blockstate.Effect `json:"isolation,omitempty" doc:"where it is cut off, by whom and until when"`
	Orders    []orders.Status    `json:"orders,omitempty" doc:"to isolate it, the oldest first; also those that have ended"`

	Addresses []string           `json:"addresses"`
	Links     []hostmap.HostLink `json:"links,omitempty" doc:"why its addresses and names belong together; only at its own site"`
	History   []HostDecision     `json:"history" doc:"people's decisions at every tier, the oldest first"`
	Notice    string             `json:"notice,omitempty" doc:"why the host's site does not know what was decided above it"`

	firstTrigger time.Time   // the own time of the earliest event that is evidence
	entry        *StoryStep  // the attack by which the intruder came in, or nil
	entryContext *storyGroup // the evidence whose process or session shows the way in, or nil
	targets      []string    // the inside hosts that it has attacked, also those that no step lists
	lacksGroups  bool        // some of its alert groups are not in memory, so that counts are lower bounds
}

// Reason is one reason for a verdict.
type Reason struct {
	Strength evidence.Strength `json:"strength" enum:"suspicious,conclusive"`
	Text     Text              `json:"text"`
	Group    triage.ID         `json:"group,omitempty" doc:"its newest alert group"`
	Senders  []EvidenceSender  `json:"senders,omitempty" doc:"who delivered its logs"`
	Outdated bool              `json:"outdated,omitempty" doc:"its detection has since been corrected"`
}

// snapshot is a copy of everything that the in-memory index holds about one host. A host has one record for each of its
// addresses and names; that address or name is the record's Subject. A record holds findings, each of which summarizes
// the alerts of one detection. The index wraps each record in an entry.
type snapshot struct {
	Host
	ids         []ID
	records     map[ID]*record
	grounds     []ground // the findings that support the verdict; their entry field must not be used
	trace       trace.Trace
	history     []HostDecision
	isolation   *blockstate.Effect
	confirmedBy identity.Site // the site at which a person has confirmed the compromise
}

// findHost returns the host that an ID, an address or a name refers to. owns, if not nil, limits the search to the
// addresses that the caller may see.
func (svc *Service) findHost(ref string, owns Owns) (*snapshot, error) {
	// views holds the asset directory of this site and of each site below.
	views, err := svc.cfg.Directories()
	if err != nil {
		return nil, err
	}
	var snap *snapshot
	var lookupErr error
	err = svc.read(func(ix *index) {
		var h *host
		h, lookupErr = svc.lookUp(ix, strings.TrimSpace(ref), views, owns)
		if lookupErr == nil {
			snap = svc.newSnapshot(ix, h, views)
		}
	})
	return snap, cmp.Or(err, lookupErr)
}

// IdentifyHost returns the host that an ID, an address or a name refers to, and the IDs of all its records. Each of
// them has been, or may become, the host's own ID.
func (svc *Service) IdentifyHost(ref string) (Host, []ID, error) {
	snap, err := svc.findHost(ref, nil /* any host */)
	if err != nil {
		return Host{}, nil, err
	}
	return snap.Host, snap.ids, nil
}

func (svc *Service) newSnapshot(ix *index, h *host, views directories) *snapshot {
	snap := &snapshot{Host: svc.describe(h, views), records: map[ID]*record{}, grounds: h.verdict.grounds}
	snap.trace = trace.Merge(h.listTraces()...)
	snap.isolation = ix.findIsolation(h)
	for _, e := range h.entries {
		d := ix.decisionsOn(e.id)
		snap.ids = append(snap.ids, e.id)
		snap.records[e.id] = e.record()
		snap.history = append(snap.history, d.history...)
		snap.confirmedBy = cmp.Or(snap.confirmedBy, d.confirmedBy)
	}
	return snap
}

// FindHosts returns every host at this site or below that an ID, an address or a name refers to.
func (svc *Service) FindHosts(ref string) (hosts []Host, err error) {
	views, err := svc.cfg.Directories()
	if err != nil {
		return nil, err
	}
	err = svc.read(func(ix *index) {
		for _, h := range svc.listMatches(ix, ref, views, nil /* any host */) {
			hosts = append(hosts, svc.describe(h, views))
		}
	})
	return hosts, err
}

func (svc *Service) listMatches(ix *index, ref string, views directories, owns Owns) (matches []*host) {
	// A host is visible if it has a verdict and belongs to this site or to one below. The "" adds no narrower scope.
	mayShow := func(h *host) bool { return svc.isVisible(h, "") && svc.isOwned(h, owns) }
	if e := ix.entries[ID(ref)]; e != nil && mayShow(e.host) {
		return []*host{e.host}
	}
	isMeant := svc.matcherFor(ref, views)
	for _, h := range ix.hosts {
		if mayShow(h) && isMeant(h) {
			matches = append(matches, h)
		}
	}
	return matches
}

func (svc *Service) lookUp(ix *index, ref string, views directories, owns Owns) (*host, error) {
	matches := svc.listMatches(ix, ref, views, owns)
	// An address may have been used at several sites and by several hosts. Prefer the hosts that are not closed, and
	// among them those of this site.
	for _, prefer := range []func(*host) bool{
		func(h *host) bool { return !h.verdict.state.IsClosed() },
		func(h *host) bool { return h.site == svc.cfg.Site },
	} {
		if slices.ContainsFunc(matches, prefer) {
			matches = slices.DeleteFunc(matches, func(h *host) bool { return !prefer(h) })
		}
	}
	switch len(matches) {
	case 0:
		return nil, ErrUnknown
	case 1:
		return matches[0], nil
	}
	var ids []string
	for _, h := range matches {
		ids = append(ids, string(h.id()))
	}
	slices.Sort(ids)
	const maxNamed = 5
	return nil, fmt.Errorf("%w: %d hosts match; give an ID, such as %s", ErrInvalid, len(ids),
		strings.Join(ids[:min(len(ids), maxNamed)], ", "))
}

// matcherFor returns a function that reports whether a host has the given address or name.
func (svc *Service) matcherFor(ref string, views directories) func(*host) bool {
	if address, err := uservalue.ParseAddress(ref); err == nil {
		address = address.Unmap()
		return func(h *host) bool {
			return h.address() == address ||
				slices.ContainsFunc(h.entries, func(e *entry) bool { return e.record().Subject.Address == address })
		}
	}
	name := hostmap.FullName(ref)
	return func(h *host) bool {
		var labels Host
		svc.setLabels(&labels, h, views)
		return ref != "" && hostmap.FoldName(labels.Name) == hostmap.FoldName(ref) || h.mayBeCalled(name, &labels)
	}
}

// mayBeCalled reports whether a host has or had a name. A name in another domain does not mean it.
func (h *host) mayBeCalled(name string, labels *Host) bool {
	own := labels.HostName
	for _, e := range h.entries {
		if full := e.record().fullName(); strings.HasPrefix(full, own+".") {
			own = full
		}
	}
	return hostmap.MayBeSameName(own, name) || slices.Contains(labels.FormerNames, hostmap.HostName(name))
}

// HostStory returns the verdict and timeline of the host that an ID, an address or a name refers to.
func (svc *Service) HostStory(ctx context.Context, ref string, owns Owns) (HostStory, error) {
	snap, err := svc.findHost(ref, owns)
	if err != nil {
		return HostStory{}, err
	}
	return svc.loadStory(ctx, snap, time.Time{} /* until */, owns)
}

// HostStoryAt returns the story of a host as it was at a time. Its blocks and isolations are the present ones.
func (svc *Service) HostStoryAt(ctx context.Context, id ID, at time.Time) (HostStory, error) {
	snap, err := svc.findPastHost(id, at)
	if err != nil {
		return HostStory{}, err
	}
	return svc.loadStory(ctx, snap, at, nil /* any host */)
}

// loadStory leaves out the alerts that began after until, unless that is zero.
func (svc *Service) loadStory(ctx context.Context, snap *snapshot, until time.Time, owns Owns) (HostStory, error) {
	involved, horizon, err := svc.groupsOfHost(ctx, snap)
	if err != nil {
		return HostStory{}, err
	}
	involved = slices.DeleteFunc(involved, func(g storyGroup) bool { return !until.IsZero() && g.First.After(until) })
	blocks, err := svc.readBlocks()
	if err != nil {
		return HostStory{}, err
	}
	blocks.markGroups(involved)
	out := svc.buildStory(snap, involved, horizon)
	svc.noteAddressOwners(&out)
	blocks.markSteps(out.Steps)
	blocks.markAdvice(&out)
	if owns == nil { // a unit does not learn of the site's devices
		if err := svc.addIsolation(&out, snap); err != nil {
			return HostStory{}, err
		}
	}
	if err := svc.addVerdicts(out.Steps, owns); err != nil {
		return HostStory{}, err
	}
	// Each link records that an address was seen with a name or a MAC address. BehindRelay means that the address is a
	// relay's, such as a proxy's, so its links would not describe the unknown host behind it.
	if snap.Site == svc.cfg.Site && !snap.BehindRelay {
		out.Links = svc.hostOfRecord(snap.records[snap.ids[0]]).Links
	}
	hosts := []Host{snap.Host}
	if err := svc.addCases(ctx, hosts); err != nil {
		return HostStory{}, err
	}
	out.Host = hosts[0]
	return out, nil
}

// buildStory returns the story of a host from the alert groups in which it is involved. A node and an offline check
// both use it. Groups from before the horizon may be missing.
func (svc *Service) buildStory(snap *snapshot, involved []storyGroup, horizon time.Time) HostStory {
	involved = slices.DeleteFunc(involved, snap.isEcho)
	snap.markSummedSteps(involved)
	selected := dropIntruderBeacons(snap.selectStory(involved))
	groups := slices.Concat(selected, snap.olderGroups(selected))
	for i := range groups {
		groups[i].Group = withLoggedTimes(groups[i].Group)
	}
	out := HostStory{Host: snap.Host, Reasons: snap.reasons(), Addresses: snap.addresses(), History: snap.mergedHistory()}
	out.Facts = snap.trace.Facts
	out.FactsPartial = snap.trace.IsPartial
	for _, ev := range listEvidence(snap.grounds) {
		out.firstTrigger = timeutil.Earlier(out.firstTrigger, ev.At)
	}
	out.Timeline = svc.mergeSteps(groups)
	out.Omitted += len(involved) - len(selected)
	if snap.First.Before(horizon) {
		out.Partial = horizon
	}
	out.lacksGroups = !out.Partial.IsZero() || snap.lacksAttacks(involved)
	out.AtLeast = out.AtLeast || out.lacksGroups
	slices.SortStableFunc(groups, func(a, b storyGroup) int { return a.First.Compare(b.First) })
	markLinked(groups)
	out.targets = svc.listInsideTargets(groups)
	out.findWayIn(groups)
	out.Processes = buildProcessTree(snap, groups)
	out.Summary = summarize(&out)
	out.Next = planNextActs(&out, groups)
	out.Answers = listAnswers(&out, groups)
	return out
}

// lacksAttacks reports whether a finding refers to an attack by the host whose alerts this site does not have.
func (s *snapshot) lacksAttacks(groups []storyGroup) bool {
	isPresent := make(map[triage.ID]bool, len(groups))
	for _, g := range groups {
		isPresent[g.ID] = true
	}
	return slices.ContainsFunc(s.grounds, func(found ground) bool {
		return found.AsAttacker && slices.ContainsFunc(found.Groups, func(g groupSpan) bool { return !isPresent[g.ID] })
	})
}

// noteAddressOwners warns where the advice is to block an address of another site.
func (svc *Service) noteAddressOwners(s *HostStory) {
	for i, next := range s.Next {
		address, err := netip.ParseAddr(next.Address)
		if next.Action != "block" || err != nil {
			continue
		}
		if owner := svc.findOwnerAt(s.Host.Site, address, parsePeer(s.Host.Address)); owner != "" {
			s.Next[i].Note = Text{
				ZH: fmt.Sprintf("该地址属于站点 %s，封禁前请先与其联系", svc.formatSite(owner)),
				EN: fmt.Sprintf("The address belongs to site %s: ask there before you block it", svc.formatSite(owner)),
			}
		}
	}
}

// withLoggedTimes returns a group that has the times of its events, also if these were read from an old log.
func withLoggedTimes(g *triage.Group) *triage.Group {
	if g.Context == nil || g.Context.FirstLogged.IsZero() {
		return g
	}
	old := *g
	old.First = g.Context.FirstLogged
	old.Last = cmp.Or(g.Context.LastLogged, g.Last)
	return &old
}

// dropIntruderBeacons removes the beacons that a host receives from its own intruder. An attacker's client calls a web
// shell as regularly as an implant calls its controller, but that does not make the web server the attacker.
func dropIntruderBeacons(groups []storyGroup) []storyGroup {
	// "Self" is the host that the timeline describes. proves is how strongly a group shows that it is compromised.
	intruders := map[string]bool{}
	for _, g := range groups {
		if g.victimIsSelf && g.proves == evidence.Conclusive && g.Attacker != "" {
			intruders[g.Attacker] = true
		}
	}
	return slices.DeleteFunc(groups, func(g storyGroup) bool {
		return g.attackerIsSelf && g.Proof.Kind == evidence.Beacon && intruders[g.Victim]
	})
}

func (s *snapshot) addresses() []string {
	list := appendNew([]string{}, s.Address)
	for _, id := range s.ids {
		if address := s.records[id].Subject.Address; address.IsValid() {
			list = appendNew(list, address.String())
		}
	}
	return list
}

// mergedHistory lists each decision once, although it was written to every record of the host.
func (s *snapshot) mergedHistory() []HostDecision {
	list := append([]HostDecision{}, s.history...)
	slices.SortStableFunc(list, func(a, b HostDecision) int { return a.At.Compare(b.At) })
	return slices.CompactFunc(list, func(a, b HostDecision) bool {
		return a.Verb == b.Verb && a.By == b.By && a.At.Sub(b.At).Abs() < time.Second
	})
}

// groupsOfHost returns the recent alert groups in which a host is the victim or the attacker. It leaves out false
// positives, unless the host itself is marked as one. It also returns the horizon, the time before which groups may be
// missing.
func (svc *Service) groupsOfHost(ctx context.Context, snap *snapshot) ([]storyGroup, time.Time, error) {
	recent, horizon, err := svc.cfg.Triage.Recent(ctx, svc.newCandidateFilter(snap))
	if err != nil {
		return nil, horizon, err
	}
	return svc.keepInvolved(snap, recent), horizon, nil
}

// listIdentifiers returns the addresses and the short names that a host has or has had.
func (svc *Service) listIdentifiers(snap *snapshot) (addresses, names []string) {
	first := snap.records[snap.ids[0]]
	addresses = snap.addresses()
	names = appendNew(slices.Clone(snap.FormerNames), hostmap.HostName(snap.HostName))
	for _, r := range snap.records {
		names = appendNew(names, hostmap.HostName(r.Subject.Name))
	}
	if snap.Site == svc.cfg.Site {
		for _, link := range svc.hostOfRecord(first).Links {
			addresses = appendNew(addresses, link.Address.String())
			names = appendNew(names, link.Name)
		}
	}
	return addresses, names
}

// newCandidateFilter returns a cheap test for the groups that may involve a host. An address or a name may also have
// been another host's.
func (svc *Service) newCandidateFilter(snap *snapshot) func(*triage.Group) bool {
	addresses, names := svc.listIdentifiers(snap)
	return func(g *triage.Group) bool {
		if svc.isSightingOf(snap, g) {
			return true
		}
		isSessionSource := g.Context != nil && slices.Contains(addresses, g.Context.SessionSource)
		return g.Origin == snap.Site && (slices.Contains(addresses, g.Victim) || slices.Contains(addresses, g.Attacker) ||
			slices.Contains(addresses, g.Host) || slices.Contains(names, hostNameOf(g)) || isSessionSource)
	}
}

// keepInvolved returns the candidates in which a host is the victim or the attacker.
func (svc *Service) keepInvolved(snap *snapshot, recent []triage.RecentGroup) []storyGroup {
	first := snap.records[snap.ids[0]]
	// A party is the victim or the attacker of a group. isSelf reports whether it is this host, and caches the answer
	// in self. All records of one machine have the same host key.
	self := map[party]bool{}
	isSelf := func(p party, ok bool) bool {
		if _, known := self[p]; ok && !known {
			hostKey := svc.identify(snap.Site, p)
			isJoined := hostKey != "" && hostKey == first.HostKey
			self[p] = isJoined || slices.ContainsFunc(snap.ids, func(id ID) bool { return snap.records[id].isAbout(p, hostKey) })
		}
		return ok && self[p]
	}
	var list []storyGroup
	// Proof rates how strongly a group indicates that its victim, and its attacker, is compromised. g.proves gets the
	// rating that applies to this host.
	for _, r := range recent {
		g := storyGroup{Group: withSessionSource(r.Group)}
		g.victimIsSelf = isSelf(svc.victimOf(g.Group)) || snap.Site != svc.cfg.Site && svc.isReportedVictim(snap, g.Group)
		g.victimIsSelf = g.victimIsSelf || svc.isSightingOf(snap, g.Group)
		g.attackerIsSelf = isSelf(svc.attackerOf(g.Group))
		if g.victimIsSelf {
			g.proves = g.Proof.Victim
		}
		if g.attackerIsSelf && isEvidenceAgainstAttacker(g.Group, g.Group != r.Group) {
			g.proves = g.proves.Stronger(g.Proof.Attacker).Stronger(evidence.Suspicious)
		}
		isHidden := r.Status.State == triage.StateFalsePositive && snap.State != FalsePositive
		if (g.victimIsSelf || g.attackerIsSelf) && !isHidden {
			list = append(list, g)
		}
	}
	return list
}

// isSightingOf reports whether a group is evidence about a host that its own site has not reported yet.
func (svc *Service) isSightingOf(snap *snapshot, g *triage.Group) bool {
	if g.Victim != snap.Address || svc.findVictimSite(g) != snap.Site {
		return false
	}
	standsIn := func(span groupSpan) bool { return span.Original == g.ID }
	for _, r := range snap.records {
		if slices.ContainsFunc(r.Findings, func(f finding) bool { return slices.ContainsFunc(f.Groups, standsIn) }) {
			return true
		}
	}
	return snap.Derived
}

// isReportedVictim reports whether a host of a site below is the victim of a group. Only that site can join names and
// addresses, so its records say under which of them the host is known.
func (svc *Service) isReportedVictim(snap *snapshot, g *triage.Group) bool {
	victim, ok := svc.victimOf(g)
	if !ok || victim.behindRelay != snap.BehindRelay {
		return false
	}
	for _, r := range snap.records {
		isEvidence := slices.ContainsFunc(r.Findings, func(f finding) bool { return !f.AsAttacker && f.hasGroup(g.ID) })
		hasAddress := r.Address.IsValid() && r.Address == victim.subject.Address
		hasName := victim.subject.Name != "" && hostmap.MayBeSameName(cmp.Or(r.fullName(), r.Name), fullNameOf(g))
		if isEvidence || r.Ambiguity == "" && (hasAddress || hasName) {
			return true
		}
	}
	return false
}

// isAbout reports whether a record is about a party. Since is the time at which a host took its address over from
// another host. Without a host key, as at the sites above, that time is unknown and is ignored.
func (r *record) isAbout(p party, hostKey string) bool {
	isSameHolder := hostKey == "" || r.Subject.Since.Equal(p.subject.Since)
	return r.BehindRelay == p.behindRelay && r.Subject.Address == p.subject.Address &&
		r.Subject.Name == p.subject.Name && isSameHolder
}

// leadUp is the time before a finding in which a severe attack from any address counts as a possible cause of it.
const leadUp = 10 * time.Minute

// selectStory drops the attempts that have no bearing on the verdict, of which a public server has thousands. It keeps
// the evidence, everything that the host itself has done or logged, everything from the peers in the evidence, and the
// severe attempts just before a finding.
func (s *snapshot) selectStory(groups []storyGroup) []storyGroup {
	peers := map[string]bool{"": true} // "" keeps the groups that have no attacker, such as those from the host's logs
	for _, g := range s.grounds {
		peers[g.Peer] = true // the address at the other end of the finding's newest alert
	}
	for _, g := range groups {
		if g.proves != evidence.None {
			peers[g.Attacker] = true
		}
	}
	var selected []storyGroup
	for _, g := range groups {
		// A lower level is more severe. A possible cause ends at most leadUp before a finding begins, and begins at
		// most a minute after the finding does.
		mayBeCause := g.Level <= int(alert.High) && g.Outcome != alert.OutcomeFailed &&
			slices.ContainsFunc(s.grounds, func(found ground) bool {
				return found.First.Sub(g.Last) <= leadUp && g.First.Sub(found.First) <= time.Minute
			})
		if g.attackerIsSelf || peers[g.Attacker] || mayBeCause {
			selected = append(selected, g)
		}
	}
	return selected
}

// olderGroups returns a stand-in for each finding whose alert groups are no longer in memory.
func (s *snapshot) olderGroups(present []storyGroup) (list []storyGroup) {
	for _, found := range s.grounds {
		if found.isChain() || slices.ContainsFunc(present, func(g storyGroup) bool { return found.hasGroup(g.ID) }) {
			continue
		}
		g := &triage.Group{
			ID:       found.Groups[len(found.Groups)-1].ID,
			Origin:   s.Site,
			GroupKey: triage.GroupKey{Rule: found.Key},
			Level:    found.Level,
			Msg:      found.Title.EN,
			TitleZH:  found.Title.ZH,
			Stage:    found.Stage.Narrow(strings.Fields(found.Techniques)),
			First:    found.First,
			Last:     found.Last,

			Techniques: found.Techniques,
			CVEs:       found.CVEs,
			Context: &triage.LogContext{
				FirstLogged: found.FirstLogged, LastLogged: found.LastLogged,
				Origin: found.Entry.Origin, SessionKind: found.Entry.SessionKind, SessionSource: found.Entry.SessionSource,
			},
		}
		g.Proof.Kind = found.Threat.Kind
		g.Account = found.Account
		// AsAttacker means that this host is the attacker. PeerID is set if the peer is a host of the same site.
		if found.AsAttacker {
			g.Attacker, g.AttackerInside = s.Address, true
			g.Victim, g.VictimInside = found.Peer, found.PeerID != ""
			if found.PeerSite != "" {
				g.Detector, g.Entity = alert.Lead, lead.FormatTarget(found.PeerSite, found.PeerName)
			}
		} else {
			g.Attacker, g.AttackerInside = found.Peer, found.PeerID != ""
			g.Victim, g.VictimInside = s.Address, true
			g.Host = s.HostName
			g.Called = found.guessCalled(g)
		}
		list = append(list, storyGroup{
			Group: g, source: found.Source, proves: found.strength(),
			victimIsSelf: !found.AsAttacker, attackerIsSelf: found.AsAttacker,
		})
	}
	return list
}

// guessCalled returns what the peer of a finding about a victim is. A finding keeps no ports, so a victim is taken to
// have called the peer of its traffic. standIn is the group that stands for the finding.
func (g ground) guessCalled(standIn *triage.Group) triage.Called {
	if g.Source != sourceTraffic && g.Source != sourceIntel {
		return ""
	}
	call := *standIn
	call.Source, call.Target = call.Victim, call.Attacker
	return call.ClassifyCalled()
}

// describe puts a finding into words.
func (g ground) describe() Text {
	switch {
	case g.fromCompromised:
		return Text{
			ZH: fmt.Sprintf("%s，来自已失陷主机 %s", g.Title.ZH, g.Peer),
			EN: fmt.Sprintf("%s, from the compromised host %s", g.Title.EN, g.Peer),
		}
	case g.Peer == "":
		return g.Title
	case g.AsAttacker:
		return Text{ZH: g.Title.ZH + "，目标 " + g.Peer, EN: g.Title.EN + ", against " + g.Peer}
	case g.Stage == correlate.Control || g.Stage == correlate.Exfiltration || g.Threat.Kind == evidence.Mining:
		return Text{ZH: g.Title.ZH + "，对端 " + g.Peer, EN: g.Title.EN + ", with " + g.Peer}
	}
	return Text{ZH: g.Title.ZH + "，来自 " + g.Peer, EN: g.Title.EN + ", from " + g.Peer}
}

func (s *snapshot) reasons() (list []Reason) {
	if s.Confirmed {
		list = append(list, Reason{
			Strength: evidence.Conclusive,
			Text:     Text{ZH: "经人工核实确认", EN: "A person has confirmed it"},
		})
	}
	return append(list, describeGrounds(s.grounds, s.addresses())...)
}

// describeGrounds returns the reasons for the verdict on the host that has these addresses.
func describeGrounds(grounds []ground, addresses []string) (list []Reason) {
	for _, g := range grounds {
		list = append(list, Reason{
			Strength: g.strength(),
			Text:     g.describe(),
			Group:    g.Groups[len(g.Groups)-1].ID,
			Senders:  listSenders([]ground{g}, addresses),
			Outdated: g.isOutdated(),
		})
	}
	switch stages, sources := countStagesAndSources(grounds); {
	case sources > 1:
		list = append(list, Reason{Strength: evidence.Suspicious, Text: Text{
			ZH: fmt.Sprintf("%d 种数据来源相互印证", sources),
			EN: fmt.Sprintf("%d kinds of data agree", sources),
		}})
	case stages > 1 && !slices.ContainsFunc(grounds, func(g ground) bool { return g.isChain() }):
		list = append(list, Reason{Strength: evidence.Suspicious, Text: Text{
			ZH: fmt.Sprintf("涉及 %d 个攻击阶段", stages),
			EN: fmt.Sprintf("The findings span %d stages of an attack", stages),
		}})
	case len(grounds) > 0 && grounds[0].isGraveSuspicion() && grounds[0].Source == sourceCheck:
		list = append(list, Reason{Strength: evidence.Suspicious, Text: Text{ZH: "排查结论为高可疑", EN: "A check has found it highly suspect"}})
	case len(grounds) > 0 && grounds[0].isGraveSuspicion():
		list = append(list, Reason{Strength: evidence.Suspicious, Text: Text{
			ZH: "该攻击危害严重，且已得手",
			EN: "The attack is severe, and it has worked",
		}})
	}
	return list
}
