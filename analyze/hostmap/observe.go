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
)

// Errors of Observe. The claim was ignored.
var (
	ErrFull      = errors.New("there is no space for another link between an address and a name")
	ErrContested = errors.New("the lease contradicts what is known about the address")
)

// Observe applies a claim, which is one observation that an address belongs to a host name or to a mark. A mark is an
// identifier that is unique to a machine: its MAC address or its agent's ID. Equal claims are stored as one Link.
//
// Observe adds the links that the caller must store to writes, by key. A nil entry means that the link must be deleted.
func (t *Table) Observe(claim Claim, writes map[string]*Link) error {
	claim.Address = claim.Address.Unmap()
	claim.At = claim.At.UTC()
	if !claim.Address.IsValid() || (claim.Name == "" && claim.Mark == "") {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	since, err := t.chooseHolder(claim)
	if err != nil {
		return err
	}
	link := Link{
		Address: claim.Address,
		Since:   since,
		Name:    claim.Name,
		Mark:    claim.Mark,
		Source:  claim.Source,
		First:   claim.At,
		Last:    claim.At,
	}
	if i := t.findLink(link); i >= 0 {
		link = t.links[link.Address][i]
		if !link.extend(claim.At) {
			return nil
		}
	} else if err := t.makeSpace(link, writes); err != nil {
		return err
	}
	t.setLink(link)
	writes[link.Key()] = &link
	return nil
}

// extend widens the link's time span to include at if the change is large enough to store, and reports whether it did.
// For a DHCP lease every change is stored, because the order of leases decides which machine holds an address.
func (l *Link) extend(at time.Time) bool {
	precision := lastSeenPrecision
	if l.Source == SourceDHCP {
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

// makeSpace checks that a new link fits. If its address has too many from the same source, it removes the one that was
// seen longest ago.
func (t *Table) makeSpace(link Link, writes map[string]*Link) error {
	links := t.links[link.Address]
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
	// A flood of claims must not push out a link that is in use.
	case count < maxLinksPerSource || link.Last.Sub(links[oldest].Last) < activePeriod:
		return ErrFull
	}
	writes[links[oldest].Key()] = nil
	t.removeLink(link.Address, oldest)
	return nil
}

// chooseHolder decides which holder a claim is about. A holder is one machine during the period in which it has an
// address. It is identified by the start of that period, which chooseHolder returns. If the claim shows that another
// machine has taken the address, a new holder starts at the claim's time.
func (t *Table) chooseHolder(claim Claim) (time.Time, error) {
	holders := t.holders[claim.Address]
	current := holderAt(holders, claim.At)
	if current == nil {
		current = &holder{address: claim.Address}
	}
	// A claim may start a holder only after all known holders, because stored data refers to their periods. h.since is
	// the start of the period. h.arrived is when the machine last came to the address, such as by its latest lease.
	isLatest := !slices.ContainsFunc(holders, func(h *holder) bool {
		return !h.since.Before(claim.At) || h.arrived.After(claim.At)
	})
	if claim.Source != SourceDHCP {
		if isLatest && (isSuccessor(claim, current) || t.isArrivingAgent(claim, current)) {
			return claim.At, nil
		}
		return current.since, nil
	}
	isKnownMachine := len(t.byMark[claim.Mark]) > 0
	// Sources are ranked by trust, and DNS is the lowest. current.trust is the rank of the source of current.name.
	hasOtherName := claim.Name != "" && current.name != "" && claim.Name != current.name &&
		current.trust > SourceDNS.trust() // a name in DNS may be an alias
	switch {
	// The lease is for the MAC address that already has the address.
	case current.leasedTo == claim.Mark:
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
	var former *holder // the latest holder that has the lease's MAC address
	for h := range t.byMark[lease.Mark] {
		if former == nil || compareArrival(h, former) > 0 {
			former = h
		}
	}
	if former == nil {
		return false
	}
	isStillThere := holderAt(t.holders[former.address], lease.At) == former
	if isStillThere && t.cfg.ServedSince(former.address, activeSince) {
		return true
	}
	// SourceSender means that a log came from the address. Agents, and logs that state their host's address, are more
	// trusted and count too.
	return slices.ContainsFunc(t.holders[lease.Address], func(h *holder) bool {
		return h.leasedTo != lease.Mark && h.lastSeenBy(SourceSender).After(activeSince)
	})
}
