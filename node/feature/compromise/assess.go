package compromise

import (
	"cmp"
	"slices"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/node/soc/triage"
)

// Assessment is the verdict on whether a host is compromised, as reached by an offline check of files.
type Assessment struct {
	Host      string // its name or its address
	Certainty Certainty
	Threats   []HostThreat
	Reasons   []Reason
}

// Assess returns the verdicts that follow from alert groups alone, the most urgent first. It applies the same rules as
// a running node, except that no finding expires. Each group must have its ID set, and all must have the same Origin.
func Assess(groups []*triage.Group) []Assessment {
	if len(groups) == 0 {
		return nil
	}
	// Build in-memory versions of a running node's parts. The follower turns alert groups into records of findings,
	// and the index derives each host's verdict from those records.
	ix := newIndex(nil /* log */, nil /* alerts */)
	svc := &Service{cfg: Config{Site: groups[0].Origin, Hosts: hostmap.NewTable(hostmap.Config{})}}
	f := &follower{Service: svc, heldExecutions: map[triage.ID]heldExecution{}}
	// update applies the changes that edit makes to the records, and computes the verdicts again.
	update := func(edit func(*batch)) {
		b := &batch{follower: f, ix: ix, changes: map[ID]*record{}}
		edit(b)
		for id, r := range b.changes {
			ix.noteChange(change{id: id}, r)
		}
		ix.applyPending()
		ix.reevaluate(time.Time{}) // no finding has expired by the zero time
	}
	update(func(b *batch) { b.addGroups(groups) })
	// A remote execution is held back until its source host is known to be compromised, so it needs a second pass.
	update((*batch).addHeldExecutions)

	var ranks []rank
	for _, h := range ix.hosts {
		if h.verdict.certainty != "" { // the host is at least suspect
			ranks = append(ranks, rankOf(h, nil /* asset directories */))
		}
	}
	slices.SortFunc(ranks, compareRanks)
	var list []Assessment
	for _, r := range ranks {
		v := &r.host.verdict // its grounds are the findings that support it
		// The host's entries are its records of findings, the earliest first.
		list = append(list, Assessment{
			Host:      nameOfSubject(r.host.entries[0].record().Subject),
			Certainty: v.certainty,
			Threats:   threatsOf(v.grounds),
			Reasons:   describeGrounds(v.grounds, r.host.addresses()),
		})
	}
	return list
}

// HostOf returns the host that a group's alerts are about, as [Assess] names it. That is the victim, unless only the
// attacker is one of the user's own hosts.
func HostOf(g *triage.Group) string {
	svc := &Service{}
	if victim, ok := svc.victimOf(g); ok {
		return nameOfSubject(victim.subject)
	}
	if attacker, ok := svc.attackerOf(g); ok {
		return nameOfSubject(attacker.subject)
	}
	return cmp.Or(g.Victim, g.Source, g.Target)
}

func nameOfSubject(s hostmap.Subject) string {
	if s.Address.IsValid() {
		return s.Address.String()
	}
	return s.Name
}
