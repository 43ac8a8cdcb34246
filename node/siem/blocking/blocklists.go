package blocking

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollout"
)

// ListStatus is a block list that a person has issued, with what it achieves.
type ListStatus struct {
	Issuer  identity.Site `json:"issuer"`
	Name    string        `json:"name"`
	Version uint64        `json:"version"`
	At      time.Time     `json:"at" doc:"when this version was issued"`
	Until   time.Time     `json:"until,omitzero" doc:"of the list, or of the entry if that ends sooner; absent: until it is withdrawn"`
	Entries int           `json:"entries"`
	Entry   string        `json:"entry,omitempty" doc:"the one that covers the address that was asked for"`
	Line    int           `json:"line,omitempty" doc:"of that entry"`
	Reason  string        `json:"reason,omitempty" doc:"the comment of that entry, or else that in the first line"`

	Outcome blockstate.Outcome  `json:"outcome"`
	Effects []blockstate.Effect `json:"effects" doc:"at each site that is to block it"`
	Lifting []blockstate.Effect `json:"lifting,omitempty" doc:"at the sites that still have it from an earlier version"`
}

// listText is a version of a block list, ready for searches.
type listText struct {
	title   string
	spared  policy.ProtectedSet // by its issuer
	entries []listEntry         // sorted by address, a network before its parts
	lengths []int               // of its prefixes, the longest first
}

type listEntry struct {
	prefix        netip.Prefix
	line          int
	site, comment string
	until         time.Time // [policy.NoEnd] unless its row has an end
}

func compareEntry(e listEntry, p netip.Prefix) int {
	return cmp.Or(e.prefix.Addr().Compare(p.Addr()), e.prefix.Bits()-p.Bits())
}

func parseListText(text string) *listText {
	t := &listText{spared: policy.ReadSpared([]byte(text))}
	number := 0
	for line := range strings.Lines(text) {
		number++
		line, until, err := policy.CutRowEnd(line)
		_, comment, _ := strings.Cut(line, "#")
		comment = strings.Trim(comment, "#*-= \t\r\n")
		isEntry, isValid := policy.ClassifyBlocklistLine(line)
		if number == 1 && !isEntry {
			t.title = comment
		}
		if isEntry && isValid && err == nil {
			prefix, site := policy.BlocklistEntry(line)
			t.entries = append(t.entries, listEntry{prefix, number, site, comment, cmp.Or(until, policy.NoEnd)})
			if !slices.Contains(t.lengths, prefix.Bits()) {
				t.lengths = append(t.lengths, prefix.Bits())
			}
		}
	}
	slices.SortFunc(t.entries, func(a, b listEntry) int { return cmp.Or(compareEntry(a, b.prefix), a.line-b.line) })
	slices.SortFunc(t.lengths, func(a, b int) int { return b - a })
	return t
}

// find returns the entry around p that lasts longest, the narrowest first, or else the first one within p. With an invalid p
// it returns any entry. The entry has not ended by now, and applies at the site, or at any if that is "".
func (t *listText) find(p netip.Prefix, site identity.Site, now time.Time) (found *listEntry) {
	if t == nil {
		return nil
	}
	applies := func(e *listEntry) bool {
		return e.until.After(now) && (e.site == "" || site == "" || e.site == site.String())
	}
	for _, bits := range t.lengths {
		if bits > p.Bits() {
			continue
		}
		wider := netip.PrefixFrom(p.Addr(), bits).Masked()
		i, _ := slices.BinarySearchFunc(t.entries, wider, compareEntry)
		for ; i < len(t.entries) && t.entries[i].prefix == wider; i++ {
			if e := &t.entries[i]; applies(e) && (found == nil || e.until.After(found.until)) {
				found = e
			}
		}
	}
	i, _ := slices.BinarySearchFunc(t.entries, p, compareEntry)
	for ; found == nil && i < len(t.entries) && (!p.IsValid() || p.Overlaps(t.entries[i].prefix)); i++ {
		if applies(&t.entries[i]) {
			found = &t.entries[i]
		}
	}
	return found
}

// listCache keeps the parsed versions that the last account needed, by the digest of their body.
type listCache struct {
	mu    sync.Mutex
	texts map[string]*listText
}

// issuedList is a block list with the versions that are wanted or in force somewhere.
type issuedList struct {
	rollout.BlockList
	now    time.Time
	texts  map[uint64]*listText
	states map[identity.Site][]rollout.NodeState
	sites  []identity.Site // that are to block it, or have reported on it; sorted
	wanted map[identity.Site]bool
	// lifted holds what a site that has left the tree has lifted. An invalid prefix stands for the whole list.
	lifted map[identity.Site][]netip.Prefix
}

// ReadLists adds the block lists to the account. The methods that answer for an address need them.
func (a *Account) ReadLists() error {
	lists, err := a.service.cfg.BlockLists()
	if err != nil {
		return fmt.Errorf("read the block lists: %w", err)
	}
	cache := &a.service.listCache
	cache.mu.Lock()
	defer cache.mu.Unlock()
	texts := map[string]*listText{}
	for _, list := range lists {
		l := a.indexList(list)
		for _, version := range list.Versions {
			isHeld := func(n rollout.NodeState) bool {
				return n.InForce == version.Version && a.sites[identity.Site(n.Site)] != nil
			}
			isWanted := version.Version == list.Policy.Version && len(l.wanted) > 0
			if !isWanted && !slices.ContainsFunc(list.States, isHeld) {
				continue
			}
			texts[version.Digest] = cmp.Or(texts[version.Digest], cache.texts[version.Digest])
			if texts[version.Digest] == nil {
				text, _ := list.ReadText(version.Version) // no node can block an unreadable list either
				texts[version.Digest] = parseListText(text)
			}
			l.texts[version.Version] = texts[version.Digest]
		}
		a.lists = append(a.lists, l)
	}
	cache.texts = texts
	return nil
}

func (a *Account) indexList(list rollout.BlockList) *issuedList {
	l := &issuedList{
		BlockList: list, now: a.now, texts: map[uint64]*listText{},
		states: map[identity.Site][]rollout.NodeState{}, wanted: map[identity.Site]bool{},
	}
	here := a.service.cfg.Site
	inherited := orders.InheritedList{Issuer: identity.Site(list.Policy.Issuer), Name: list.Policy.Name, Version: list.Policy.Version}
	for _, part := range a.service.cfg.Orders.ListLiftedParts(inherited) {
		l.lifted = map[identity.Site][]netip.Prefix{here: append(l.lifted[here], netrange.ParseUnmapped(part))}
	}
	for _, site := range list.Sites {
		if !list.Policy.Withdrawn && site.State != "ended" && l.findEnd(list.Policy.Version, nil).After(a.now) {
			l.wanted[identity.Site(site.Site)] = true
			l.sites = append(l.sites, identity.Site(site.Site))
		}
	}
	for _, n := range list.States {
		l.states[identity.Site(n.Site)] = append(l.states[identity.Site(n.Site)], n)
		l.sites = append(l.sites, identity.Site(n.Site))
	}
	slices.Sort(l.sites)
	l.sites = slices.DeleteFunc(slices.Compact(l.sites), func(site identity.Site) bool { return a.sites[site] == nil })
	return l
}

// isWantedAt reports whether the newest version is to block some of p at a site.
func (l *issuedList) isWantedAt(site identity.Site, p netip.Prefix) bool {
	return l.wanted[site] && !l.isLiftedAt(site, p) && l.texts[l.Policy.Version].find(p, site, l.now) != nil
}

// findEnd returns when a version ends, or its entry if that is not nil. It is [policy.NoEnd] if neither has an end.
func (l *issuedList) findEnd(version uint64, entry *listEntry) time.Time {
	end := policy.NoEnd
	if entry != nil {
		end = entry.until
	}
	if i := slices.IndexFunc(l.Versions, func(v api.Policy) bool { return v.Version == version }); i >= 0 {
		end = timeutil.Earlier(end, l.Versions[i].Terms.Until)
	}
	return end
}

// findWantedEnd returns until when the newest version is to block p at a site, or the whole list if p is invalid.
func (l *issuedList) findWantedEnd(site identity.Site, p netip.Prefix) time.Time {
	if !p.IsValid() {
		return l.findEnd(l.Policy.Version, nil)
	}
	return l.findEnd(l.Policy.Version, l.texts[l.Policy.Version].find(p, site, l.now))
}

// zeroIfEndless returns an end as the API has it.
func zeroIfEndless(end time.Time) time.Time {
	if end.Equal(policy.NoEnd) {
		return time.Time{}
	}
	return end
}

func (l *issuedList) isLiftedAt(site identity.Site, p netip.Prefix) bool {
	return slices.ContainsFunc(l.lifted[site], func(part netip.Prefix) bool {
		return !part.IsValid() || part.Bits() <= p.Bits() && part.Overlaps(p)
	})
}

// findListEffect returns what a list achieves at a site for p or, if p is invalid, as a whole.
func (a *Account) findListEffect(l *issuedList, code identity.Site, p netip.Prefix) blockstate.Effect {
	site, isWanted := a.sites[code], l.isWantedAt(code, p)
	e := blockstate.Effect{Site: code, Action: blockstate.Block, By: []blockstate.Person{}, Places: []blockstate.Place{}}
	var address netip.Addr
	if p.IsValid() {
		e.Target = netrange.Format(p)
	}
	if p.IsSingleIP() {
		address = p.Addr()
	}
	device := a.service.findBlockReport(code, siteReport).Device
	for _, n := range l.states[code] {
		place := l.describeNode(n, p, isWanted, site.AbilityLevel.Lacks(ability.EndRows))
		place.Target = e.Target
		if device != "" && slices.ContainsFunc(site.Nodes, func(node api.TopologyNode) bool { return node.Name == n.Node && node.Leader }) {
			// The leader serves the device. It has applied a list before the device has confirmed each entry.
			place.Kind, place.Name, place.Reach = blockstate.OnDevice, device, blockstate.ReachRouted
			place.Partial = place.Partial || place.State == blockstate.InForce && address.IsValid()
		} else if device != "" {
			continue
		}
		hasExceptions := len(a.service.findBlockReport(code, n.Node+exceptionsPage).Exceptions) > 0
		place.Partial = place.Partial || place.State == blockstate.InForce && address.IsValid() && hasExceptions && n.State != "applied"
		a.narrowPlace(code, &place, address)
		if text := l.texts[n.InForce]; address.IsValid() && place.State != "" && text.find(p, code, a.now) != nil {
			if r := text.spared.Find(p); r != nil {
				place.State, place.Detail = blockstate.Unused, describeSpared(r.What)
			}
		}
		if place.State != "" && (isWanted || place.Holds()) {
			e.Places = append(e.Places, place)
		}
	}
	e.Places = checkReports(site, e.Places)
	wantedEnd := l.findWantedEnd(code, p)
	for i := 0; isWanted && i < len(e.Places); i++ {
		checkEnd(&e.Places[i], wantedEnd, a.now)
	}
	e.State, e.Until = blockstate.Pending, zeroIfEndless(wantedEnd)
	e.Conclude()
	if isWanted {
		a.addSilentNodes(&e, l.Policy.Created)
	}
	if len(e.Places) == 0 {
		a.explainLimits(&e, identity.Site(l.Policy.Issuer))
	}
	return e
}

// describeNode returns the state of a list at a node. It has no State if the node has yet to see the newest version.
func (l *issuedList) describeNode(n rollout.NodeState, p netip.Prefix, isWanted, ignoresRowEnds bool) blockstate.Place {
	place := blockstate.Place{Kind: blockstate.OnNode, Name: n.Node, Reach: blockstate.ReachNode}
	rowsAt := l.now
	if ignoresRowEnds {
		rowsAt = time.Time{}
	}
	entry := l.texts[n.InForce].find(p, identity.Site(n.Site), rowsAt)
	end := l.findEnd(n.InForce, nil)
	if p.IsValid() && !ignoresRowEnds {
		end = l.findEnd(n.InForce, entry)
	}
	holds := entry != nil && end.After(l.now) // the kernel ends it by itself
	if holds {
		place.Until = zeroIfEndless(end)
	}
	// An earlier version can answer for an address, but not for the whole list.
	isOutdated := n.InForce != l.Policy.Version && isWanted && !p.IsValid()
	switch {
	case n.State == api.PolicyDeclined:
		place.State, place.Detail = blockstate.Unused, policy.ReasonDeclined
	case holds && !isOutdated && n.State == "applied":
		place.State, place.Detail, place.Partial = blockstate.InForce, n.Reason, n.Reason != "" // the reason counts the skipped entries
	case holds && !isOutdated:
		// The node no longer says what it has skipped of that version, but its report of exceptions does.
		place.State = blockstate.InForce
	case n.Version != l.Policy.Version:
	case n.State == "refused":
		place.State, place.Detail = blockstate.Failed, n.Reason
	case n.State == "held":
		place.State, place.Detail = blockstate.Unused, "the site stays on an earlier version of the list"
	default:
		place.State = blockstate.Pending
	}
	return place
}

// describeLists returns the lists that block some of p in a scope. With an invalid p it returns all that block anything.
func (a *Account) describeLists(p netip.Prefix, isInScope func(identity.Site) bool) (all []ListStatus) {
	for _, l := range a.lists {
		status := ListStatus{
			Issuer: identity.Site(l.Policy.Issuer), Name: l.Policy.Name, Version: l.Policy.Version,
			At: l.Policy.Created, Until: l.Policy.Terms.Until, Effects: []blockstate.Effect{},
		}
		for _, site := range l.sites {
			if !isInScope(site) || l.isLiftedAt(site, p) {
				continue
			}
			if e := a.findListEffect(l, site, p); l.isWantedAt(site, p) {
				status.Effects = append(status.Effects, e)
			} else if len(e.Places) > 0 {
				status.Lifting = append(status.Lifting, e)
			}
		}
		if len(status.Effects)+len(status.Lifting) == 0 {
			continue
		}
		status.Outcome = cmp.Or(blockstate.SumUp(slices.Values(status.Effects)), blockstate.Outcome{State: blockstate.OutcomeEnded})
		if len(status.Effects) > 0 {
			text := l.texts[l.Policy.Version]
			status.Entries, status.Reason = len(text.entries), text.title
			if entry := text.find(p, status.Effects[0].Site, a.now); p.IsValid() {
				status.Until = zeroIfEndless(l.findEnd(l.Policy.Version, entry))
				status.Entry, status.Line, status.Reason = netrange.Format(entry.prefix), entry.line, cmp.Or(entry.comment, text.title)
			}
		}
		all = append(all, status)
	}
	return all
}
