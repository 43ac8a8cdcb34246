package blocking

import (
	"fmt"
	"iter"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// maxNodesNamed limits the nodes that one sentence of [AddressStatus.NotStopped] names.
const maxNodesNamed = 10

// AddressStatus says whether an address is blocked, by all orders and lists together.
type AddressStatus struct {
	Address    string              `json:"address"`
	Outcome    blockstate.Outcome  `json:"outcome,omitzero" doc:"absent if no order or list is to block it"`
	Effects    []blockstate.Effect `json:"effects" doc:"at each site that is to block it"`
	Lifting    []blockstate.Effect `json:"lifting,omitempty" doc:"at the sites that have not reported that its orders were lifted"`
	NotStopped []string            `json:"not_stopped,omitempty" doc:"the traffic that passes where it is blocked or isolated"`

	StillListed []orders.StillListed `json:"still_listed,omitempty" doc:"the lists of sites below that block it after a lift"`
}

// ReadBlocks returns the present account with its block lists.
func (s *Service) ReadBlocks() (*Account, error) {
	a, err := s.ReadAccount()
	if err != nil {
		return nil, err
	}
	return a, a.ReadLists()
}

// EachBlock yields what all orders and lists together achieve against an address, at each site that is to block it.
func (a *Account) EachBlock(text string, isInScope func(identity.Site) bool) iter.Seq[blockstate.Effect] {
	return func(yield func(blockstate.Effect) bool) {
		p := netrange.ParseUnmapped(text)
		if !p.IsValid() {
			return
		}
		active := slices.DeleteFunc(a.index.FindCovering(p), func(o *orders.Order) bool {
			return o.Action != blockstate.Block || !o.IsActive(a.now)
		})
		// A site reports an order by the address or network that it names.
		targets := make([][]string, len(active))
		for i, o := range active {
			targets[i] = []string{netrange.Format(findOverlapping(o.Prefixes(), p)[0])}
		}
		var lists []*issuedList
		for _, l := range a.lists {
			if l.texts[l.Policy.Version].find(p, "", a.now) != nil {
				lists = append(lists, l)
			}
		}
		if len(active)+len(lists)+len(a.listDirectTargets()[text]) == 0 {
			return
		}
		for _, site := range a.codes {
			if !isInScope(site) {
				continue
			}
			var effects []blockstate.Effect
			for i, o := range active {
				if o.AppliesAt(a.service.cfg.Tree, site) {
					effects = append(effects, a.findBlock(o, site, targets[i], p.Addr()))
				}
			}
			for _, l := range lists {
				if l.isWantedAt(site, p) {
					effects = append(effects, a.findListEffect(l, site, p))
				}
			}
			effects = append(effects, a.listDirectBlocks(site, text)...)
			if len(effects) > 0 && !yield(blockstate.Merge(text, effects)) {
				return
			}
		}
	}
}

// describeAddress also takes the active isolations of the address, to say what they do not stop.
func (a *Account) describeAddress(address netip.Addr, isInScope func(identity.Site) bool) *AddressStatus {
	status := &AddressStatus{Address: address.String()}
	status.Effects = slices.AppendSeq([]blockstate.Effect{}, a.EachBlock(status.Address, isInScope))
	status.Outcome = blockstate.SumUp(slices.Values(status.Effects))
	a.addRemains(status, netip.PrefixFrom(address, address.BitLen()), isInScope)
	all := slices.Clone(status.Effects)
	for key, e := range a.isolations {
		if key.Target == status.Address && isInScope(key.Site) {
			all = append(all, *e)
		}
	}
	status.NotStopped = a.listNotStopped(all)
	return status
}

// addRemains says what is left at each site of the orders that have been lifted for an address.
func (a *Account) addRemains(status *AddressStatus, address netip.Prefix, isInScope func(identity.Site) bool) {
	for _, o := range a.index.All {
		if o.Action != blockstate.Block || len(o.History) < 2 || !o.Until.After(a.now) || !o.AsGiven().Covers(address.Addr()) {
			continue
		}
		for _, e := range a.listRemains(o, address) {
			isNamed := slices.ContainsFunc(status.Lifting, func(other blockstate.Effect) bool { return other.Site == e.Site })
			if isInScope(e.Site) && !isNamed {
				status.Lifting = append(status.Lifting, e)
			}
		}
	}
	for _, code := range a.codes {
		for _, listed := range a.findStillListed(code, func() []netip.Prefix { return []netip.Prefix{address} }) {
			isKnown := func(l *issuedList) bool {
				return l.Policy.Issuer == listed.Issuer.String() && l.Policy.Name == listed.Name
			}
			if isInScope(code) && !slices.ContainsFunc(a.lists, isKnown) {
				status.StillListed = append(status.StillListed, listed)
			}
		}
	}
}

func (a *Account) listNotStopped(effects []blockstate.Effect) (list []string) {
	reaches := map[blockstate.Reach]bool{}
	passesBridged := map[string]bool{}
	for _, e := range effects {
		reaches[e.Reach] = true
		for _, p := range e.Places {
			isOnMachine := p.Kind == blockstate.OnNode && p.State == blockstate.InForce && e.Reach != blockstate.ReachAll
			if isOnMachine && !a.service.findBlockReport(e.Site, p.Name).StopsBridged {
				passesBridged[e.Site.String()+"/"+p.Name] = true
			}
		}
	}
	if reaches[blockstate.ReachNode] {
		list = append(list, "traffic that does not pass a node's own machine, such as that on a mirror port",
			"packets to the port on which the nodes talk to each other")
	}
	if nodes := slices.Sorted(maps.Keys(passesBridged)); len(nodes) > 0 {
		names := strings.Join(nodes[:min(len(nodes), maxNodesNamed)], ", ")
		if len(nodes) > maxNodesNamed {
			names += fmt.Sprint(" +", len(nodes)-maxNodesNamed)
		}
		list = append(list, fmt.Sprintf("bridged traffic, such as that of virtual machines, at %s", names))
	}
	if reaches[blockstate.ReachRouted] {
		list = append(list, "traffic that does not pass the device, such as that within one network")
	}
	return list
}
