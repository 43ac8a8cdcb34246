package compromise

import (
	"cmp"
	"slices"

	"fengsui/analyze/hostmap"
	"fengsui/analyze/process"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/triage"
)

// shareableName returns the name under which the sites above and documents may know a host, or "". That is a name
// which the host itself has given in its logs, or that of a domain controller. Any other may name the host's user.
func (svc *Service) shareableName(known *hostmap.Host, role process.Role) string {
	if svc.cfg.MayShareHostNames == nil || !svc.cfg.MayShareHostNames() {
		return ""
	}
	isLogged := slices.ContainsFunc(known.Links, func(link hostmap.HostLink) bool {
		isFromHost := link.Source == string(hostmap.SourceLog) || link.Source == string(hostmap.SourceAgent)
		return isFromHost && hostmap.HostName(link.Name) == hostmap.HostName(known.Name)
	})
	if isLogged || role == process.DomainController {
		return truncate(known.Name)
	}
	return ""
}

// IdentifyHosts returns the attacker and the victim of an alert group as the list of hosts knows them. The result is
// zero for a party that is not a host of the group's site.
func (svc *Service) IdentifyHosts(g *triage.Group) (attacker, victim KnownHost, err error) {
	views, err := svc.cfg.Directories()
	if err != nil {
		return attacker, victim, err
	}
	err = svc.read(func(ix *index) {
		if p, ok := svc.attackerOf(g); ok {
			attacker = svc.identifyHost(ix, g, p, views)
		}
		if p, ok := svc.victimOf(g); ok {
			victim = svc.identifyHost(ix, g, p, views)
		}
	})
	return attacker, victim, err
}

// FindOwnHost returns the site's own host in an alert group, if it has a verdict. The verdict on a host behind a relay
// does not count, because the group names only the relay.
func (svc *Service) FindOwnHost(g *triage.Group) (found Host, isListed bool, err error) {
	views, err := svc.cfg.Directories()
	if err != nil {
		return Host{}, false, err
	}
	partyOf := svc.victimOf
	if g.Attacker != g.Victim && g.Attacker != "" && g.OwnHost() == g.Attacker {
		partyOf = svc.attackerOf
	}
	err = svc.read(func(ix *index) {
		p, ok := partyOf(g)
		if !ok || p.behindRelay {
			return
		}
		if h := svc.findListedHost(ix, g, p); h != nil && svc.isVisible(h, "") {
			found = svc.describe(h, views)
			isListed = true
		}
	})
	return found, isListed, err
}

func (svc *Service) findListedHost(ix *index, g *triage.Group, p party) *host {
	if e := ix.entries[p.id(g.Origin)]; e != nil {
		return e.host
	}
	return ix.hosts[hostKey{g.Origin, svc.identify(g.Origin, p)}]
}

func (svc *Service) identifyHost(ix *index, g *triage.Group, p party, views directories) KnownHost {
	named := KnownHost{Name: p.subject.Name}
	if p.subject.Address.IsValid() {
		named.Address = p.subject.Address.String()
	}
	if p.behindRelay {
		return named
	}
	listed := svc.findListedHost(ix, g, p)
	var found Host
	switch {
	case listed != nil:
		svc.setLabels(&found, listed, views)
	case g.Origin == svc.cfg.Site:
		known := svc.cfg.Hosts.Identify(p.subject)
		found.Ambiguity = known.Ambiguity
		found.publicName = svc.shareableName(&known, "")
		if known.Address.IsValid() {
			found.Address = known.Address.String()
		}
	}
	// An ambiguous address would stand for another machine too.
	if found.Ambiguity != "" {
		found.Address = ""
	}
	return KnownHost{Address: cmp.Or(found.Address, named.Address), Name: cmp.Or(found.publicName, named.Name)}
}

// ReadFacts returns the facts of those hosts that are still listed. A host of [Service.ListInPeriod] has those of its
// period. It is much cheaper than [Service.HostStory].
func (svc *Service) ReadFacts(hosts ...Host) (map[ID][]fact.Fact, error) {
	facts := map[ID][]fact.Fact{}
	err := svc.read(func(ix *index) {
		for i := range hosts {
			if past := hosts[i].past; past != nil {
				facts[hosts[i].ID] = past.listFacts()
			} else if e := ix.entries[hosts[i].ID]; e != nil && svc.isVisible(e.host, "") {
				facts[e.id] = e.host.listFacts()
			}
		}
	})
	return facts, err
}
