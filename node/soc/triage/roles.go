package triage

import (
	"context"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api/parties"
)

// Roles is who attacks whom in a group, and how it ended.
type Roles = parties.Roles

// Parties returns attacker and victim; where neither is known, source and target.
func (g *Group) Parties() (from, to string) { return g.Ends(g.Source, g.Target) }

// OwnHost is the site's host that the group concerns: the victim, or the attacker when a host of the site attacks an outside address. It is "" without roles.
func (g *Group) OwnHost() string {
	if g.Victim != "" && g.AttackerInside && !g.VictimInside {
		return g.Attacker
	}
	return g.Victim
}

// correlateRoles says the roles as correlate does.
func (g *Group) correlateRoles() correlate.Roles {
	side := func(address string) alert.Side {
		switch address {
		case "":
			return alert.SideUnknown
		case g.Source:
			return alert.SideSource
		}
		return alert.SideDestination
	}
	return correlate.Roles{Attacker: side(g.Attacker), Victim: side(g.Victim), Outcome: g.Outcome}
}

// followUpWindow is how long after an attempt a success between the same two is taken for its result.
const followUpWindow = 10 * time.Minute

// pair is an attacker and a victim at one site.
type pair struct {
	site             identity.Site
	attacker, victim string
}

func (g *Group) pair() pair { return pair{g.Origin, g.Attacker, g.Victim} }

// canStillSucceed tells that what follows may still show that a group has succeeded. A scan succeeds in nothing, and a honeypot is never compromised.
func (g *Group) canStillSucceed() bool {
	return g.Outcome == alert.OutcomeAttempt && g.Attacker != "" && g.Victim != "" && g.Stage != correlate.Reconnaissance && g.Detector != "decoy"
}

// provesCompromise tells that a group shows its attacker to have got in: it says so, or the victim calls back. A listed address is contacted for many reasons.
func (g *Group) provesCompromise() bool {
	callsBack := g.Stage == correlate.Control && g.Victim == g.Source && g.Detector != alert.Intel
	return g.Attacker != "" && g.Victim != "" && (g.Outcome == alert.OutcomeSucceeded || callsBack)
}

// withOutcomeFrom returns the group as the earliest of the proofs that follow it leaves it. Groups are shared among readers, so it changes none.
func (g *Group) withOutcomeFrom(proofs []*Group) *Group {
	var found *Group
	for _, p := range proofs {
		if p.ID != g.ID && !p.Last.Before(g.First) && p.First.Sub(g.Last) <= followUpWindow && (found == nil || p.First.Before(found.First)) {
			found = p
		}
	}
	if found == nil {
		return g
	}
	raised := *g
	raised.Outcome, raised.OutcomeFrom = alert.OutcomeSucceeded, found.ID
	return &raised
}

// proofsMax bounds the proofs of one pair that are looked at.
const proofsMax = 64

// upgradeOutcomes raises, in place, the outcome of the attempts that a success follows. What somebody has marked false proves nothing.
func (svc *Service) upgradeOutcomes(groups, among []*Group) error {
	var candidates []*Group
	for _, g := range among {
		if g.provesCompromise() {
			candidates = append(candidates, g)
		}
	}
	if len(candidates) == 0 {
		return nil
	}
	standings, err := svc.statusesOf(candidates)
	if err != nil {
		return err
	}
	proofs := map[pair][]*Group{}
	for i, g := range candidates {
		if s := standings[i]; (s == nil || s.State != StateFalse) && len(proofs[g.pair()]) < proofsMax {
			proofs[g.pair()] = append(proofs[g.pair()], g)
		}
	}
	for i, g := range groups {
		if g.canStillSucceed() {
			groups[i] = g.withOutcomeFrom(proofs[g.pair()])
		}
	}
	return nil
}

// possibleProofs returns groups among which are those that may follow one.
func (svc *Service) possibleProofs(ctx context.Context, g *Group) ([]*Group, error) {
	groups, _, err := svc.gather(ctx, Scope(g.Origin+"!"), dayOf(g.Last), g.Last.Add(followUpWindow))
	return slices.DeleteFunc(groups, func(other *Group) bool { return other.pair() != g.pair() }), err
}
