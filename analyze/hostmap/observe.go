package hostmap

import (
	"errors"
	"slices"
	"time"
)

const (
	// maxLinksPerSource limits the links of one address from one source, so that no source displaces those of another.
	maxLinksPerSource = 32
	// lastSeenPrecision is how far a link's Last must advance before the link is stored again.
	lastSeenPrecision = time.Hour
	// activePeriod is how long after it was last seen a machine counts as present at its address.
	activePeriod = 2 * lastSeenPrecision
	// absencePeriod is how long a machine must be silent before another name at its address means another machine.
	absencePeriod = 24 * time.Hour
	// maxAnswerDelay is the longest time between a DHCP request and the lease that answers it.
	maxAnswerDelay = time.Minute
	maxRequests    = 10_000
)

// Errors of Observe. The claim was ignored.
var (
	ErrFull      = errors.New("there is no space for another link between an address and a name")
	ErrContested = errors.New("the lease contradicts what is known about the address")
)

// ObserveAll sorts claims by time, and applies them as [Table.Observe] does. It returns how many were ignored.
func (t *Table) ObserveAll(claims []Claim, writes map[string]*Link) (ignored uint64) {
	slices.SortStableFunc(claims, func(a, b Claim) int { return a.At.Compare(b.At) })
	for _, claim := range claims {
		if t.Observe(claim, writes) != nil {
			ignored++
		}
	}
	return ignored
}

// Observe applies a claim, which is one observation that an address belongs to a host name or to a mark. A mark is an
// identifier that is unique to a machine: its MAC address or its agent's ID. Equal claims are stored as one Link.
//
// Observe adds the links that the caller must store to writes, by key. A nil entry means that the link must be deleted.
func (t *Table) Observe(claim Claim, writes map[string]*Link) error {
	claim.Address = claim.Address.Unmap()
	claim.At = claim.At.UTC()
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case claim.Name == "" && claim.Mark == "":
		return nil
	case claim.Source == SourceRequest:
		return t.observeRequest(claim, writes)
	case claim.Source == SourceDomain && claim.Domain != "":
		return t.storeClaim(claim, time.Time{}, writes)
	case claim.Source == SourceRename && claim.Former != "":
		if t.isRenameContested(claim) {
			return ErrContested
		}
		return t.storeClaim(claim, time.Time{}, writes)
	case !claim.Address.IsValid():
		return nil
	}
	// Many servers leave the client's name out of their answer.
	request, isRequested := t.requests[claim.Mark]
	if isRequested && claim.Source == SourceDHCP && claim.Name == "" && isAnswer(claim.At, request) {
		claim.Name = request.Name
		claim.Domain = request.Domain
	}
	since, err := t.chooseHolder(claim)
	if err != nil {
		return err
	}
	return t.storeClaim(claim, since, writes)
}

func isAnswer(leased time.Time, request Claim) bool {
	return leased.Sub(request.At).Abs() <= maxAnswerDelay
}

// observeRequest keeps the name in a DHCP request for the lease. That may have come first, from another worker or a log.
func (t *Table) observeRequest(request Claim, writes map[string]*Link) error {
	if len(t.requests) == maxRequests {
		clear(t.requests)
	}
	t.requests[request.Mark] = request
	for h := range t.byMark[request.Mark] {
		for _, link := range h.links {
			if link.Source == SourceDHCP && link.Mark == request.Mark && link.Name == "" && isAnswer(link.Last, request) {
				lease := request
				lease.Address, lease.VLAN, lease.Source, lease.At = link.Address, link.VLAN, SourceDHCP, link.Last
				return t.storeClaim(lease, link.Since, writes)
			}
		}
	}
	return nil
}

// storeClaim adds a claim about the holder that began at since to the links.
func (t *Table) storeClaim(claim Claim, since time.Time, writes map[string]*Link) error {
	link := Link{
		Address: claim.Address,
		Since:   since,
		Name:    claim.Name,
		Mark:    claim.Mark,
		Source:  claim.Source,
		First:   claim.At,
		Last:    claim.At,
		Domain:  claim.Domain,
		Former:  claim.Former,
		User:    claim.User,
		VLAN:    claim.VLAN,
	}
	links := t.links[link.Address]
	if !link.Address.IsValid() {
		links = t.findNameLinks(&link)
	}
	if i := indexOfLink(links, &link); i >= 0 {
		link = links[i]
		if !link.extend(claim.At) {
			return nil
		}
	} else if err := t.makeSpace(link, links, writes); err != nil {
		return err
	}
	t.setLink(link)
	writes[link.Key()] = &link
	return nil
}

// extend widens the link's time span to include at if the change is large enough to store, and reports whether it did.
// For a lease every change is stored, because the order of leases decides which machine holds an address.
func (l *Link) extend(at time.Time) bool {
	precision := lastSeenPrecision
	if l.Source.isLease() {
		precision = 0
	}
	switch {
	case at.Sub(l.Last) > precision:
		l.Last = at
	case l.First.Sub(at) > precision:
		l.First = at
	default:
		return false
	}
	return true
}

// makeSpace checks that a new link fits among the links of its address or name. If too many of them are from the same
// source, it removes the one that was seen longest ago.
func (t *Table) makeSpace(link Link, links []Link, writes map[string]*Link) error {
	count, oldest := 0, -1
	for i := range links {
		if links[i].Source != link.Source {
			continue
		}
		count++
		if oldest < 0 || links[i].Last.Before(links[oldest].Last) {
			oldest = i
		}
	}
	switch {
	case count < maxLinksPerSource && t.linkCount < t.cfg.MaxLinks:
		return nil
	case count < maxLinksPerSource:
		return ErrFull
	// A flood of claims must not push out a link that is in use. The address of a busy pool does change hands that often.
	case link.Source != SourceVPN && link.Last.Sub(links[oldest].Last) < activePeriod:
		return ErrFull
	}
	writes[links[oldest].Key()] = nil
	if link.Address.IsValid() {
		t.removeLink(link.Address, oldest)
	} else {
		t.removeNameLink(links[oldest])
	}
	return nil
}

// chooseHolder decides which holder a claim is about. A holder is one machine during the period in which it has an
// address. It is identified by the start of that period, which chooseHolder returns. If the claim shows that another
// machine has taken the address, a new holder starts at the claim's time.
func (t *Table) chooseHolder(claim Claim) (time.Time, error) {
	holders := t.holders[claim.Address]
	current, err := selectHolder(listConcurrentHolders(holders, claim.At), claim)
	if err != nil {
		return time.Time{}, err
	}
	if claim.VLAN != 0 && current.vlan != 0 && claim.VLAN != current.vlan && !slices.Contains(current.marks, claim.Mark) {
		return t.startInOtherVLAN(claim)
	}
	// A claim may start a holder only after all known holders, because stored data refers to their periods. h.since is
	// the start of the period. h.arrived is when the machine last came to the address, such as by its latest lease.
	isLatest := !slices.ContainsFunc(holders, func(h *holder) bool {
		return !h.since.Before(claim.At) || h.arrived.After(claim.At)
	})
	switch claim.Source {
	case SourceDHCP:
		return t.chooseLeaseHolder(claim, current, isLatest)
	case SourceVPN:
		return t.chooseVPNHolder(claim, current, isLatest)
	case SourceIPv6:
		return chooseCardHolder(claim, current, isLatest)
	}
	if isLatest && (isSuccessor(claim, current) || t.isArrivingAgent(claim, current)) {
		return claim.At, nil
	}
	return current.since, nil
}

// selectHolder returns the one of an address's concurrent holders that a claim concerns. It fails if the claim could be
// about any of them.
func selectHolder(holders []*holder, claim Claim) (*holder, error) {
	if len(holders) == 0 {
		return &holder{address: claim.Address}, nil
	}
	for _, matches := range []func(*holder) bool{
		func(h *holder) bool { return slices.Contains(h.marks, claim.Mark) },
		func(h *holder) bool { return h.vlan == claim.VLAN },
		func(h *holder) bool { return claim.Name != "" && h.name == claim.Name },
	} {
		if i := slices.IndexFunc(holders, matches); i >= 0 {
			return holders[i], nil
		}
	}
	if len(holders) > 1 && !claim.Source.isLease() && claim.VLAN == 0 {
		return nil, ErrContested
	}
	return holders[0], nil
}

// startInOtherVLAN starts a holder beside those in other VLANs, which keep the address.
func (t *Table) startInOtherVLAN(claim Claim) (time.Time, error) {
	if t.wouldMoveServer(claim) {
		return time.Time{}, ErrContested
	}
	since := claim.At
	for h := findHolder(t.holders[claim.Address], since); h != nil; h = findHolder(t.holders[claim.Address], since) {
		if h.vlan == claim.VLAN {
			break
		}
		since = since.Add(time.Microsecond)
	}
	return since, nil
}

// chooseVPNHolder starts a holder whenever the address of a pool goes to another user.
func (t *Table) chooseVPNHolder(claim Claim, current *holder, isLatest bool) (time.Time, error) {
	switch {
	case current.user == claim.User:
		return current.since, nil
	case !isLatest, current.user == "" && t.isContested(claim):
		return time.Time{}, ErrContested
	}
	return claim.At, nil
}

// chooseCardHolder decides about a network card that sends from an IPv6 address. A second card at the address would
// join two machines, so it counts only once the first has fallen silent.
func chooseCardHolder(claim Claim, current *holder, isLatest bool) (time.Time, error) {
	hasOtherCard := slices.ContainsFunc(current.links, func(link Link) bool {
		return link.hardwareAddress() != "" && link.Mark != claim.Mark
	})
	if !hasOtherCard {
		return current.since, nil
	}
	if _, last := current.activeSpan(); !isLatest || claim.At.Sub(last) < activePeriod {
		return time.Time{}, ErrContested
	}
	return claim.At, nil
}

func (t *Table) chooseLeaseHolder(claim Claim, current *holder, isLatest bool) (time.Time, error) {
	isKnownMachine := len(t.byMark[claim.Mark]) > 0
	// Sources are ranked by trust, and DNS is the lowest. current.trust is the rank of the source of current.name.
	hasOtherName := claim.Name != "" && current.name != "" && claim.Name != current.name &&
		current.trust > SourceDNS.trust() // a name in DNS may be an alias
	switch {
	// The lease is for the MAC address that already has the address.
	case current.leasedTo == claim.Mark, current.leasedTo == "" && slices.Contains(current.marks, claim.Mark):
		return current.since, nil
	// This is the first lease of the machine that was already there.
	case current.leasedTo == "" && !isKnownMachine && !hasOtherName:
		return current.since, nil
	case !isLatest || t.isContested(claim):
		return time.Time{}, ErrContested
	}
	// A known machine that moves starts a new holder even at an unknown address. Earlier activity at that address is
	// then not attributed to this machine.
	return claim.At, nil
}

// isSuccessor reports whether a claim names another machine at an address whose holder has left. It finds changes that
// happen without DHCP, or whose DHCP no sensor sees.
func isSuccessor(claim Claim, current *holder) bool {
	if claim.Source == SourceDNS || claim.Source.trust() < current.trust {
		return false
	}
	hasOtherName := current.name != "" && claim.Name != current.name
	// lastSeenBy also counts the sources that are more trusted than its argument. NTLM ranks just above DNS, so this is
	// the last observation from any source but DNS.
	return hasOtherName && current.trust > SourceDNS.trust() &&
		claim.At.Sub(current.lastSeenBy(SourceNTLM)) > absencePeriod
}

// isArrivingAgent reports whether the claim comes from an agent whose machine has taken the address from another
// holder. Without a new holder, the agent's mark would merge the two machines into one host.
func (t *Table) isArrivingAgent(claim Claim, current *holder) bool {
	if claim.Source != SourceAgent || claim.Name == current.name {
		return false
	}
	// Where DHCP is seen, the lease has already started a holder.
	hasMoved := len(t.byMark[claim.Mark]) > 0 && current.leasedTo == ""
	replacesAgent := current.trust == SourceAgent.trust()
	return !slices.Contains(current.marks, claim.Mark) && (hasMoved || replacesAgent)
}

// isContested reports whether a lease for another machine is too likely to be forged. That is so if it would replace or
// move an active server, or give the address of a host that is still logging to another known host.
func (t *Table) isContested(lease Claim) bool {
	activeSince := lease.At.Add(-activePeriod)
	// ServedSince reports whether the machine at the address has accepted a TCP connection since then.
	if t.cfg.ServedSince(lease.Address, activeSince) {
		return true
	}
	if len(t.byMark[lease.Mark]) == 0 {
		return false
	}
	if t.wouldMoveServer(lease) {
		return true
	}
	// SourceSender means that a log came from the address. Agents, and logs that state their host's address, are more
	// trusted and count too.
	return slices.ContainsFunc(t.holders[lease.Address], func(h *holder) bool {
		return h.leasedTo != lease.Mark && h.lastSeenBy(SourceSender).After(activeSince)
	})
}

// wouldMoveServer reports whether the machine with the lease's mark still serves clients at its former address.
func (t *Table) wouldMoveServer(lease Claim) bool {
	var former *holder // the latest holder that has the lease's MAC address
	for h := range t.byMark[lease.Mark] {
		if former == nil || compareArrival(h, former) > 0 {
			former = h
		}
	}
	// A lease of an IPv6 address does not take the machine away from its IPv4 address.
	if former == nil || former.address.Is4() != lease.Address.Is4() {
		return false
	}
	isStillThere := holderAt(t.holders[former.address], lease.At) == former
	return isStillThere && t.cfg.ServedSince(former.address, lease.At.Add(-activePeriod))
}
