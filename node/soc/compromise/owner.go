package compromise

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/site/siteranges"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/compromise/trace"
	"fengsui/node/soc/triage"
)

const (
	maxCrossings       = 10_000
	maxChecksPerPass   = 16
	maxTargetsPerCheck = 32
	// A site that has not seen a flow is asked again, because it stores a flow when that ends, and may be offline.
	minRecheckDelay = 2 * time.Second
	maxRecheckDelay = 10 * time.Minute
	// flowMargin is how long before or after an alert its flow may have been stored.
	flowMargin = time.Hour
)

// officeNetwork is the default of every office router, so a range in it is rarely a part of a plan of addresses.
var officeNetwork = netip.MustParsePrefix("192.168.0.0/16")

// Flow describes the connections from an address to any of some networks in a period.
type Flow struct {
	Source   netip.Addr
	Targets  []netip.Prefix
	From, To time.Time
	// IsEitherWay also accepts connections from the targets to the source.
	IsEitherWay bool
}

// crossing is a private address that has attacked at a site, and lies in the range of another.
type crossing struct {
	origin   identity.Site
	attacker netip.Addr
}

type crossingState struct {
	owner              identity.Site // "" until a site is known to have the attacker
	groups             int
	foundAt, checkedAt time.Time
}

func (s crossingState) isDue(now time.Time) bool {
	delay := min(max(s.checkedAt.Sub(s.foundAt)/2, minRecheckDelay), maxRecheckDelay)
	return s.owner == "" && now.Sub(s.checkedAt).Abs() >= delay
}

// crossings holds the results of [Service.CheckCrossings].
type crossings struct {
	mu        sync.RWMutex
	states    map[crossing]crossingState
	confirmed uint64 // counts the owners that have been found
	unchecked uint64 // the most crossings that had no space at one time
}

func (c *crossings) get(key crossing) crossingState {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.states[key]
}

func (c *crossings) put(key crossing, state crossingState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.states == nil {
		c.states = map[crossing]crossingState{}
	}
	c.states[key] = state
	if state.owner != "" {
		c.confirmed++
	}
}

// keepOnly forgets the crossings that no recent alert has.
func (c *crossings) keepOnly(recent map[crossing][]*triage.Group, unchecked int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.states, func(key crossing, _ crossingState) bool { return recent[key] == nil })
	c.unchecked = max(c.unchecked, uint64(unchecked))
}

func (c *crossings) count() (held int, confirmed, unchecked uint64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return len(c.states), c.confirmed, c.unchecked
}

func (svc *Service) readRanges() *siteranges.Map {
	if svc.cfg.Ranges == nil {
		return nil
	}
	return svc.cfg.Ranges()
}

// findOwnerAt returns the other site whose host an address meant when it talked to peer at the site origin, or "".
//
// The narrowest range wins. Many sites use the same private addresses without declaring them, so a private address is
// another site's only if that site has seen the flow too, or has it from the plan of addresses of origin, which is above it.
func (svc *Service) findOwnerAt(origin identity.Site, address, peer netip.Addr) identity.Site {
	ranges := svc.readRanges()
	owner := ranges.FindOwner(address)
	switch {
	case owner == origin, !ranges.HasRanges():
		return ""
	case !address.IsPrivate():
		return owner
	case owner != "" && svc.cfg.Tree.Above(origin, owner) && !officeNetwork.Contains(address):
		if ranges.FindOwner(peer) != owner {
			return owner
		}
	}
	owner = svc.crossings.get(crossing{origin, address}).owner
	if owner == "" || !svc.mayCross(origin, owner, peer) {
		return ""
	}
	return owner
}

// mayCross reports whether a flow from a host of site to peer can be seen at origin. Between two of a site's own
// addresses it can only above that site, and elsewhere it is another flow.
func (svc *Service) mayCross(origin, site identity.Site, peer netip.Addr) bool {
	return svc.cfg.Tree.Above(origin, site) || !slices.Contains(svc.readRanges().ListNarrowest(peer), site)
}

// parsePeer returns an invalid address, which is in no range, for a peer that is unknown or has only a name.
func parsePeer(text string) netip.Addr {
	address, _ := netip.ParseAddr(text)
	return address.Unmap()
}

// parseAttacker returns the attacker of a group, unless the group itself shows that it is a host of its own site.
func parseAttacker(g *triage.Group) (netip.Addr, bool) {
	isOwn := g.Detector == alert.Lead || g.BehindRelay == g.Attacker ||
		g.AttackerInside && (g.AttackerAsset != "" || g.Attacker == g.HostAddress)
	if g.Attacker == "" || isOwn {
		return netip.Addr{}, false
	}
	address, err := netip.ParseAddr(g.Attacker)
	return address, err == nil
}

// findAttackerSite returns the site of a group's attacker, if that is another site than the one that saw the attack.
func (svc *Service) findAttackerSite(g *triage.Group) identity.Site {
	if !svc.readRanges().HasRanges() {
		return ""
	}
	address, ok := parseAttacker(g)
	if !ok {
		return ""
	}
	owner := svc.findOwnerAt(g.Origin, address, parsePeer(g.Victim))
	if owner == "" || g.AttackerInside && !svc.mayOverrule(owner, g) {
		return ""
	}
	return owner
}

// mayOverrule reports whether a site's claim can be stronger than that of a group's own site, which takes the attacker for
// its own. A site above also sees what the hosts of the group's site do, and so may a sibling if the victim is outside.
func (svc *Service) mayOverrule(site identity.Site, g *triage.Group) bool {
	isVictimOwn := g.VictimInside || g.Victim == ""
	return svc.cfg.Tree.Above(g.Origin, site) || isVictimOwn && !svc.cfg.Tree.Above(site, g.Origin)
}

// listClaimants returns the other sites that may have a group's private attacker.
func (svc *Service) listClaimants(g *triage.Group) (sites []identity.Site) {
	address, ok := parseAttacker(g)
	if !ok || !address.IsPrivate() {
		return nil
	}
	narrowest := svc.readRanges().ListNarrowest(address)
	if slices.Contains(narrowest, g.Origin) {
		return nil
	}
	for _, site := range narrowest {
		if !g.AttackerInside || svc.mayOverrule(site, g) {
			sites = append(sites, site)
		}
	}
	return sites
}

// CheckCrossings finds out which private attackers and victims are hosts of the other sites in whose ranges they lie. Every node
// must call it from time to time.
func (svc *Service) CheckCrossings(ctx context.Context) error {
	groups, _, err := svc.recentGroups(ctx, "", time.Now().Add(-lookBack), func(g *triage.Group) bool {
		return svc.listCrossingViews(g) != nil
	})
	if err != nil {
		return err
	}
	slices.SortFunc(groups, compareTelling)
	recent := map[crossing][]*triage.Group{}
	unchecked := map[crossing]bool{}
	var keys []crossing
	var views []*triage.Group
	for _, g := range groups {
		views = append(views, svc.listCrossingViews(g.Group)...)
	}
	for _, g := range views {
		address, _ := parseAttacker(g) // listClaimants has checked it
		key := crossing{g.Origin, address}
		if recent[key] == nil && len(keys) == maxCrossings {
			unchecked[key] = true
			continue
		}
		if recent[key] == nil {
			keys = append(keys, key)
		}
		recent[key] = append(recent[key], g)
	}
	svc.crossings.keepOnly(recent, len(unchecked))
	due := svc.selectDue(keys, recent)
	var attacks []*triage.Group
	for _, key := range due {
		attacks = append(attacks, recent[key]...)
	}
	witnesses, err := svc.readWitnesses(ctx, attacks)
	if err != nil {
		return err
	}
	for _, key := range due {
		state := svc.crossings.get(key)
		state.checkedAt = time.Now()
		if state.groups != len(recent[key]) { // a new attack is checked as often as the first
			state.groups = len(recent[key])
			state.foundAt = state.checkedAt
		}
		state.owner = svc.findSiteWithFlow(ctx, key.attacker, recent[key], witnesses)
		svc.crossings.put(key, state)
	}
	return ctx.Err()
}

// listCrossingViews returns a view of a group for each party that another site claims, with that party as the attacker.
func (svc *Service) listCrossingViews(g *triage.Group) (views []*triage.Group) {
	if attack := withSessionSource(g); svc.listClaimants(attack) != nil {
		views = append(views, attack)
	}
	if g.Proof.Victim != evidence.None && (svc.isVictimClaimedBelow(g) || svc.isVictimClaimedBySibling(g)) {
		if swapped := swapParties(g); svc.listClaimants(swapped) != nil {
			views = append(views, swapped)
		}
	}
	return views
}

// selectDue returns the crossings to check now, those that have waited longest first.
func (svc *Service) selectDue(keys []crossing, recent map[crossing][]*triage.Group) []crossing {
	now := time.Now()
	due := slices.DeleteFunc(keys, func(key crossing) bool {
		state := svc.crossings.get(key)
		hasNewAttack := state.owner == "" && state.groups != len(recent[key])
		return !hasNewAttack && !state.isDue(now)
	})
	slices.SortStableFunc(due, func(a, b crossing) int {
		return svc.crossings.get(a).checkedAt.Compare(svc.crossings.get(b).checkedAt)
	})
	return due[:min(len(due), maxChecksPerPass)]
}

// findSiteWithFlow returns the only claimant of an attacker that has seen one of its attacks too, or "".
func (svc *Service) findSiteWithFlow(
	ctx context.Context, attacker netip.Addr, attacks []*triage.Group, seen witnesses,
) (owner identity.Site) {
	for _, g := range attacks {
		if owner = svc.findOwnerAt(g.Origin, attacker, parsePeer(g.Victim)); owner != "" {
			return owner
		}
	}
	if owner = svc.findSiteInLeads(attacks[0].Origin, attacker); owner != "" {
		return owner
	}
	for _, site := range svc.listClaimants(attacks[0]) {
		crossed := slices.DeleteFunc(slices.Clone(attacks), func(g *triage.Group) bool {
			return !svc.mayCross(g.Origin, site, parsePeer(g.Victim))
		})
		if len(crossed) == 0 {
			continue
		}
		hasAlert := slices.ContainsFunc(crossed, func(g *triage.Group) bool { return seen.hasSeen(site, g) })
		if !hasAlert && !svc.cfg.HasSeenFlow(ctx, site, svc.describeFlow(site, attacker, crossed)) {
			continue
		}
		if owner != "" {
			return ""
		}
		owner = site
	}
	return owner
}

// findSiteInLeads returns the site that has been told about an attacker, or "". Only a node that has a session with a site
// can ask it for a flow, so the others learn the result from its lead.
func (svc *Service) findSiteInLeads(origin identity.Site, attacker netip.Addr) identity.Site {
	for _, l := range svc.listLeads() {
		if l.Sighting != nil && l.Sighting.Site == origin && l.Address == attacker {
			return l.Site
		}
		if l.Attack != nil && l.Attack.Site == origin && cmp.Or(l.Attack.NAT, l.Address) == attacker {
			return l.Site
		}
	}
	return ""
}

func (svc *Service) listLeads() []lead.Lead {
	leads, _ := svc.readLeads() // without them, the ranges and the flows decide
	return leads
}

// CountConfirmedCrossings returns for how many attackers this node has found the site.
func (svc *Service) CountConfirmedCrossings() uint64 {
	_, confirmed, _ := svc.crossings.count()
	return confirmed
}

// describeFlow returns how a site would have seen some attacks by one of its hosts.
func (svc *Service) describeFlow(site identity.Site, attacker netip.Addr, attacks []*triage.Group) Flow {
	flow := Flow{Source: attacker}
	hasUnknownVictim := false
	for _, g := range attacks {
		flow.IsEitherWay = flow.IsEitherWay || g.Detector == swappedDetector
		flow.From = timeutil.Earlier(flow.From, g.First.Add(-flowMargin))
		flow.To = timeutil.Later(flow.To, g.Last.Add(flowMargin))
		victim, err := netip.ParseAddr(cmp.Or(g.Victim, g.Host))
		if err != nil || victim.IsLoopback() { // a scan has many, and a log may give only a name
			hasUnknownVictim = true
			continue
		}
		flow.Targets = appendLimited(flow.Targets, netip.PrefixFrom(victim, victim.BitLen()), maxTargetsPerCheck)
	}
	flow.From = timeutil.Later(flow.From, flow.To.Add(-2*lookBack))
	// The attacker may have called a public address, which the victim's site translates.
	ranges := svc.readRanges()
	for _, claim := range ranges.ListClaims(func(claimant identity.Site) bool { return claimant == attacks[0].Origin }) {
		address := claim.Network.Addr()
		isShared := claim.Network.Contains(attacker) || slices.Contains(ranges.ListNarrowest(address), site)
		isRange := ranges.FindOwner(address) != "" // a protected service may be a resolver that everybody asks
		if isRange && !isShared && (hasUnknownVictim || !address.IsPrivate()) {
			flow.Targets = appendLimited(flow.Targets, claim.Network, 2*maxTargetsPerCheck)
		}
	}
	return flow
}

// correctAttackers takes back what has been held against the wrong host: against a site's own address for a host of
// another site, and against the address of a NAT for an attack by a host that the groups now name.
func (f *follower) correctAttackers(ctx context.Context, groups []*triage.Group) error {
	for _, g := range groups {
		if nat, ok := findNAT(g); ok {
			if err := f.update(ctx, func(b *batch) { b.dropLeadAboutNAT(g, nat) }); err != nil {
				return err
			}
		}
	}
	confirmed := f.CountConfirmedCrossings()
	ranges := f.readRanges()
	if !ranges.HasRanges() || confirmed == f.confirmedCrossings && ranges == f.ranges {
		return nil
	}
	f.confirmedCrossings = confirmed
	f.ranges = ranges
	return f.update(ctx, (*batch).dropHostsOfOtherSites)
}

// dropHostsOfOtherSites removes the findings that leads now take to their hosts' sites.
func (b *batch) dropHostsOfOtherSites() {
	for id, e := range b.ix.entries {
		r := b.writable(id)
		if r == nil || r.BehindRelay || r.Asset != "" || !r.Subject.Address.IsValid() {
			continue
		}
		site, address := e.host.site, r.Subject.Address
		hasCrossed := b.crossings.get(crossing{site, address}).owner != ""
		if !hasCrossed && b.findOwnerBelow(site, address, netip.Addr{}) == "" {
			continue
		}
		b.replaceFindings(id, r, slices.DeleteFunc(slices.Clone(r.Findings), func(f finding) bool {
			isRecent := time.Since(f.Last) < lookBack // no lead is sent for an older one
			switch {
			case f.Source == sourceLead:
				return false
			case f.AsAttacker:
				return (hasCrossed || isRecent) && b.findOwnerAt(site, address, parsePeer(f.Peer)) != ""
			}
			isFromTraffic := f.Source == sourceTraffic
			return isRecent && isFromTraffic && site == b.cfg.Site && b.findOwnerBelow(site, address, parsePeer(f.Peer)) != ""
		}))
	}
}

// replaceFindings leaves a record with some of its findings, unless a person has decided about it.
func (b *batch) replaceFindings(id ID, r *record, findings []finding) {
	hasSameGroups := func(a, b finding) bool { return len(a.Groups) == len(b.Groups) }
	if b.ix.decisions[id] != nil || slices.EqualFunc(r.Findings, findings, hasSameGroups) {
		return
	}
	if len(findings) == 0 {
		b.changes[id] = nil
		return
	}
	updated := *r
	updated.Findings = findings
	b.changes[id] = &updated
}

// findOwnerBelow is like findOwnerAt, but returns only a site below origin. No other site takes origin's word.
func (svc *Service) findOwnerBelow(origin identity.Site, address, peer netip.Addr) identity.Site {
	owner := svc.findOwnerAt(origin, address, peer)
	if owner == "" || !svc.cfg.Tree.Above(origin, owner) {
		return ""
	}
	return owner
}

// FindHostSite returns the site of a host that origin's traffic shows under an address: one below, or else origin.
func (svc *Service) FindHostSite(origin identity.Site, address netip.Addr) identity.Site {
	return cmp.Or(svc.findOwnerBelow(origin, address, netip.Addr{}), origin)
}

// RouteLead implements [lead.Config.Route].
func (svc *Service) RouteLead(seenAt identity.Site, address netip.Addr) identity.Site {
	site := svc.FindHostSite(seenAt, address)
	if site == seenAt {
		return site
	}
	// The fact may be the host's own, which must not return to it as new evidence.
	hasFacts := false
	_ = svc.read(func(ix *index) { // without the index, the site is told
		for _, h := range ix.hosts {
			isAboveSuspect := h.verdict.certainty != "" && h.verdict.certainty != Suspect
			if h.site == site && isAboveSuspect && h.verdict.state != Cleaned && h.address() == address {
				hasFacts = true
			}
		}
	})
	if hasFacts {
		return ""
	}
	return site
}

// isVictimClaimedBelow reports whether a group's victim is in the range of a site below the group's, and nothing in the
// group shows that it is a host of that site itself.
func (svc *Service) isVictimClaimedBelow(g *triage.Group) bool {
	isBelow := func(site identity.Site) bool { return svc.cfg.Tree.Above(g.Origin, site) }
	return slices.ContainsFunc(svc.listVictimClaimants(g), isBelow)
}

func (svc *Service) listVictimClaimants(g *triage.Group) []identity.Site {
	ranges := svc.readRanges()
	if g.Victim == "" || !ranges.HasRanges() || g.Detector == alert.Lead {
		return nil
	}
	if g.VictimAsset != "" || g.Victim == g.HostAddress || g.Victim == g.BehindRelay {
		return nil
	}
	return ranges.ListNarrowest(parsePeer(g.Victim))
}

// isVictimClaimedBySibling reports whether a site below takes both parties of a group for its own hosts, although the
// victim is in the range of a site in another branch.
func (svc *Service) isVictimClaimedBySibling(g *triage.Group) bool {
	if g.Origin == svc.cfg.Site || !g.VictimInside || !g.AttackerInside {
		return false
	}
	isSibling := func(site identity.Site) bool { return svc.areSiblings(g.Origin, site) }
	return slices.ContainsFunc(svc.listVictimClaimants(g), isSibling)
}

// areSiblings reports whether two sites are in different branches below this one.
func (svc *Service) areSiblings(a, b identity.Site) bool {
	tree := svc.cfg.Tree
	return tree.Above(svc.cfg.Site, a) && tree.Above(svc.cfg.Site, b) && !tree.Contains(a, b) && !tree.Contains(b, a)
}

// findVictimSibling returns the site of a group's victim, if that is a sibling of the site that has raised the alerts.
func (svc *Service) findVictimSibling(g *triage.Group) identity.Site {
	if !svc.isVictimClaimedBySibling(g) {
		return ""
	}
	owner := svc.findOwnerAt(g.Origin, parsePeer(g.Victim), parsePeer(g.Attacker))
	if owner == "" || !svc.areSiblings(g.Origin, owner) {
		return ""
	}
	return owner
}

// ListDisclaimers returns the leads that tell sites which of their victims are hosts of a sibling.
func (svc *Service) ListDisclaimers(ctx context.Context) (leads []lead.Lead, err error) {
	groups, _, err := svc.recentGroups(ctx, "", time.Now().Add(-lookBack), svc.isSightingBySibling)
	for _, g := range groups {
		l := lead.NewDisclaimer(g.Origin, parsePeer(g.Victim), parsePeer(g.Attacker))
		l.First, l.Last = g.First, g.Last
		leads = append(leads, l)
	}
	return leads, err
}

// disclaimedVictim is an address that is another site's host when the site sees it attacked by one peer.
type disclaimedVictim struct {
	siteAddress
	attacker string
}

// followDisclaimers reads the disclaimers, and removes the findings that they concern if there are new ones.
func (f *follower) followDisclaimers(ctx context.Context) error {
	if f.cfg.ListDisclaimers == nil {
		return nil
	}
	leads, err := f.cfg.ListDisclaimers()
	if err != nil {
		return err
	}
	disclaimed := map[disclaimedVictim]bool{}
	for i := range leads {
		disclaimed[disclaimedVictim{siteAddress{leads[i].Site, leads[i].Address}, leads[i].Fact.Value}] = true
	}
	if maps.Equal(disclaimed, f.disclaimed) {
		return nil
	}
	f.disclaimed = disclaimed
	return f.update(ctx, (*batch).dropDisclaimedVictims)
}

func (f *follower) isDisclaimed(g *triage.Group) bool {
	if len(f.disclaimed) == 0 || !mayShowOtherSite(sourceOf(g)) {
		return false
	}
	return f.disclaimed[disclaimedVictim{siteAddress{g.Origin, parsePeer(g.Victim)}, g.Attacker}]
}

func (b *batch) dropDisclaimedVictims() {
	for id, e := range b.ix.entries {
		r := b.writable(id)
		if r == nil || r.BehindRelay || r.Asset != "" {
			continue
		}
		host := siteAddress{e.host.site, r.Subject.Address}
		b.replaceFindings(id, r, slices.DeleteFunc(slices.Clone(r.Findings), func(f finding) bool {
			return !f.AsAttacker && mayShowOtherSite(f.Source) && b.disclaimed[disclaimedVictim{host, f.Peer}]
		}))
	}
}

// mayShowOtherSite reports whether a kind of data can be about a victim at another site.
func mayShowOtherSite(source string) bool {
	return !slices.Contains([]string{sourceLead, sourceLog, sourceWindowsLog, sourceCheck, sourceHoneypot}, source)
}

// findVictimSite returns the site of a group's victim, if that is below the site that has raised the alerts.
func (svc *Service) findVictimSite(g *triage.Group) identity.Site {
	if !svc.isVictimClaimedBelow(g) {
		return ""
	}
	return svc.findOwnerBelow(g.Origin, parsePeer(g.Victim), parsePeer(g.Attacker))
}

// swappedDetector marks the result of swapParties.
const swappedDetector = "swapped"

// swapParties returns a group with g's victim as its attacker, so that its site is found in the same way.
func swapParties(g *triage.Group) *triage.Group {
	swapped := &triage.Group{First: g.First, Last: g.Last}
	swapped.Origin = g.Origin
	swapped.Detector = swappedDetector
	swapped.Rule = g.Rule
	swapped.Attacker, swapped.AttackerInside = g.Victim, true
	if g.Attacker != g.Victim {
		swapped.Victim, swapped.VictimInside = g.Attacker, g.AttackerInside
	}
	return swapped
}

// isSighting reports whether a group is this site's evidence against a host of a site below.
func (svc *Service) isSighting(g *triage.Group) bool {
	if g.Origin != svc.cfg.Site || g.Proof.Victim == evidence.None {
		return false
	}
	// An indicator from a host's fact is watched too, and that lead ends with a false verdict.
	return svc.findVictimSite(g) != "" && readIssuedValue(g) == ""
}

// isSightingBySibling reports whether a group is a lower site's evidence against a host of its sibling.
func (svc *Service) isSightingBySibling(g *triage.Group) bool {
	return g.Proof.Victim != evidence.None && svc.findVictimSibling(g) != "" && mayShowOtherSite(sourceOf(g))
}

func (svc *Service) isAnySighting(g *triage.Group) bool {
	return svc.isSighting(g) || svc.isSightingBySibling(g)
}

// addStandIn lists a sighting under its victim's site until that site, which may be offline, has done so itself.
func (b *batch) addStandIn(g *triage.Group) {
	if !b.isSighting(g) {
		return
	}
	host := siteAddress{b.findVictimSite(g), parsePeer(g.Victim)}
	atSite := *g
	atSite.Origin = host.site
	atSite.ID = atSite.ComputeID() // a record may name only the groups of its host's site
	f := newFinding(&atSite, false /* asAttacker */, "" /* peerID */)
	f.IsSighting = true
	f.Groups[0].Original = g.ID
	if !b.isNotified(host, &f) {
		b.addFinding(&atSite, party{subject: b.findReportedSubject(host)}, f)
	}
}

// findReportedSubject returns the subject under which a site lists the latest holder of an address.
func (b *batch) findReportedSubject(host siteAddress) hostmap.Subject {
	entries := b.listReported(host)
	if len(entries) == 0 {
		return hostmap.Subject{Address: host.address}
	}
	latest := slices.MaxFunc(entries, func(x, y *entry) int {
		return cmp.Or(x.reported.findHoldingStart().Compare(y.reported.findHoldingStart()), cmp.Compare(x.id, y.id))
	})
	return latest.reported.Subject
}

func (r *record) findHoldingStart() time.Time { return timeutil.Later(r.Subject.Since, r.AddressSince) }

// listReported returns the entries that a site has reported for the hosts at an address.
func (b *batch) listReported(host siteAddress) []*entry {
	if b.reported == nil {
		b.reported = map[siteAddress][]*entry{}
		for _, e := range b.ix.entries {
			if r := e.reported; r != nil && !r.BehindRelay {
				key := siteAddress{e.host.site, cmp.Or(r.Address, r.Subject.Address)}
				b.reported[key] = append(b.reported[key], e)
			}
		}
	}
	return b.reported[host]
}

// dropStandIns deletes the findings of addStandIn that their sites have reported.
func (b *batch) dropStandIns() {
	for id, e := range b.ix.entries {
		if e.derived == nil || !e.derived.hasSighting() {
			continue
		}
		host := siteAddress{e.host.site, e.record().Address}
		updated := *e.derived
		updated.Findings = slices.DeleteFunc(slices.Clone(updated.Findings), func(f finding) bool {
			return f.IsSighting && b.isNotified(host, &f)
		})
		switch len(updated.Findings) {
		case 0:
			b.changes[id] = nil
		case len(e.derived.Findings): // nothing was deleted
		default:
			b.changes[id] = &updated
		}
	}
}

func (r *record) hasSighting() bool {
	return slices.ContainsFunc(r.Findings, func(f finding) bool { return f.IsSighting })
}

// isNotified reports whether a site has listed its host for the sighting that a stand-in describes.
func (b *batch) isNotified(host siteAddress, standIn *finding) bool {
	for _, e := range b.listReported(host) {
		d := b.ix.decisionsOn(e.id)
		handledAt := timeutil.Later(d.cleanedUpTo, d.containedAt)
		for i := range e.reported.Findings {
			f := &e.reported.Findings[i]
			if !f.IsSighting || f.Threat.Kind != standIn.Threat.Kind || standIn.Strength.Exceeds(f.Strength) {
				continue
			}
			// No lead is sent for a repeat, unless the host has been handled since the last one.
			isRepeat := strings.HasSuffix(f.Title.EN, standIn.Title.EN) && f.Last.After(handledAt)
			if isRepeat || !f.Last.Before(standIn.Last) {
				return true
			}
		}
	}
	return false
}

// readHandlingTimes returns when each address was last cleaned or contained.
func (svc *Service) readHandlingTimes() (map[siteAddress]time.Time, error) {
	times := map[siteAddress]time.Time{}
	err := svc.read(func(ix *index) {
		for id, d := range ix.decisions {
			if e := ix.entries[id]; e != nil {
				key := siteAddress{e.host.site, e.record().Subject.Address}
				times[key] = timeutil.Later(times[key], timeutil.Later(d.cleanedUpTo, d.containedAt))
			}
		}
	})
	return times, err
}

// ListVictimsBelow returns a lead for each piece of evidence that this site has against a host of a site below.
func (svc *Service) ListVictimsBelow(ctx context.Context) ([]lead.Lead, error) {
	groups, _, err := svc.recentGroups(ctx, "", time.Now().Add(-lookBack), svc.isAnySighting)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	handledAt, err := svc.readHandlingTimes()
	slices.SortFunc(groups, compareTelling)
	var leads []lead.Lead
	counts := map[siteAddress]int{}
	for _, g := range groups {
		l := svc.describeSighting(g.Group)
		logged := withLoggedTimes(g.Group)
		l.First, l.Last = logged.First, logged.Last
		host := siteAddress{l.Site, l.Address}
		// Activity after cleaning or containment is news, which must not wait for the renewal of the earlier lead.
		if at := handledAt[host]; !at.IsZero() && l.Last.After(at) {
			l.MarkAsAfter(at)
		}
		if counts[host] < maxTargetsPerSite {
			counts[host]++
			leads = append(leads, l)
		}
	}
	return leads, err
}

// EvaluateSightings returns whether each recent sighting is false, which it is if all its alert groups are marked so.
func (svc *Service) EvaluateSightings(ctx context.Context) (map[lead.SightingKey]bool, error) {
	recent, _, err := svc.cfg.Triage.Recent(ctx, svc.isAnySighting)
	isFalse := map[lead.SightingKey]bool{}
	for _, r := range recent {
		l := svc.describeSighting(r.Group)
		key := l.ComputeSightingKey()
		wasFalse, isKnown := isFalse[key]
		isFalse[key] = r.Status.State == triage.StateFalsePositive && (wasFalse || !isKnown)
	}
	return isFalse, err
}

func (svc *Service) describeSighting(g *triage.Group) lead.Lead {
	site := svc.findVictimSite(g)
	proof := evidence.Proof{Kind: g.Proof.Kind, Victim: g.Proof.Victim}
	if g.Origin != svc.cfg.Site { // the word of a sibling convicts nobody
		site = svc.findVictimSibling(g)
		proof.Victim = evidence.Suspicious
	}
	s := lead.Sighting{
		Site: svc.cfg.Site, Title: titleOf(g), Level: alert.Level(g.Level), Stage: g.Stage, Outcome: g.Outcome,
		Proof: proof.String(),
	}
	if t := trace.NewTrigger(g, false /* asAttacker */); t.Peer != "" && !t.IsPeerInnocent {
		s.Peer = netip.AddrPortFrom(parsePeer(t.Peer), t.PeerPort)
		s.OwnPort = t.OwnPort
		s.IsInbound = t.PeerRole == fact.Attacker
	}
	return lead.NewSighting(site, parsePeer(g.Victim), s)
}
