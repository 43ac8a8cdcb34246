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

// Roles holds the attacker, the victim and the outcome of a group of alerts.
type Roles = parties.Roles

// Parties returns the attacker and the victim, or the source and the target if neither is known.
func (g *Group) Parties() (from, to string) { return g.Ends(g.Source, g.Target) }

// OwnHost returns the site's host that the group concerns: the victim, or the attacker when a host of the site attacks
// an outside address. It returns "" if the roles are unknown.
func (g *Group) OwnHost() string {
	if g.Victim != "" && g.AttackerInside && !g.VictimInside {
		return g.Attacker
	}
	return g.Victim
}

// correlateRoles converts the roles to the form that package correlate uses.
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

// FollowUpWindow is how long after an attempt a success between the same two hosts counts as its result.
const FollowUpWindow = 10 * time.Minute

// pair is an attacker and a victim at one site.
type pair struct {
	site             identity.Site
	attacker, victim string
}

func (g *Group) pair() pair { return pair{g.Origin, g.Attacker, g.Victim} }

// CanStillSucceed reports whether later alerts may show that the group's attempt succeeded. That excludes scans, and
// honeypots, which are never compromised.
func (g *Group) CanStillSucceed() bool {
	const honeypotDetector = "decoy"
	hasBothParties := g.Attacker != "" && g.Victim != ""
	isScanOrHoneypot := g.Stage == correlate.Reconnaissance || g.Detector == honeypotDetector
	return g.Outcome == alert.OutcomeAttempt && hasBothParties && !isScanOrHoneypot
}

// ProvesCompromise reports whether a group shows that its attacker got in: its outcome says so, or the victim calls
// back. A threat intelligence match is not a callback, because a listed address is contacted for many reasons.
func (g *Group) ProvesCompromise() bool {
	// Control is the command-and-control stage of an attack.
	callsBack := g.Stage == correlate.Control && g.Victim == g.Source && g.Detector != alert.Intel
	return g.Attacker != "" && g.Victim != "" && (g.Outcome == alert.OutcomeSucceeded || callsBack)
}

// withOutcomeFrom returns a copy of g marked as succeeded, if one of proofs follows g within FollowUpWindow. A proof is
// a group for which ProvesCompromise is true; the earliest one is recorded. Without such a proof it returns g itself. g
// is never modified, because groups are shared among readers.
func (g *Group) withOutcomeFrom(proofs []*Group) *Group {
	var earliestProof *Group
	for _, p := range proofs {
		// The proof must not end before the attempt begins, and must begin within FollowUpWindow of the attempt's end.
		follows := p.ID != g.ID && p.pair() == g.pair() && !p.Last.Before(g.First) && p.First.Sub(g.Last) <= FollowUpWindow
		if follows && (earliestProof == nil || p.First.Before(earliestProof.First)) {
			earliestProof = p
		}
	}
	if earliestProof == nil {
		return g
	}
	upgraded := *g
	upgraded.Outcome = alert.OutcomeSucceeded
	upgraded.OutcomeFrom = earliestProof.ID
	return &upgraded
}

// proofsMax limits the proofs that are examined for one pair.
const proofsMax = 64

// upgradeOutcomes looks in proofCandidates for groups that prove a compromise. Each attempt in groups that is followed
// by such a proof is replaced with a copy marked as succeeded. Groups marked as false positives do not count as proof.
func (svc *Service) upgradeOutcomes(groups, proofCandidates []*Group) error {
	var compromises []*Group
	for _, g := range proofCandidates {
		if g.ProvesCompromise() {
			compromises = append(compromises, g)
		}
	}
	if len(compromises) == 0 {
		return nil
	}
	statuses, err := svc.statusesOf(compromises)
	if err != nil {
		return err
	}
	proofs := map[uint64][]*Group{} // by the hash of the pair, which is found without reading any address
	for i, g := range compromises {
		if s := statuses[i]; (s == nil || s.State != StateFalsePositive) && len(proofs[g.keys.pair]) < proofsMax {
			proofs[g.keys.pair] = append(proofs[g.keys.pair], g)
		}
	}
	for i, g := range groups {
		if samePair := proofs[g.keys.pair]; samePair != nil && g.CanStillSucceed() {
			groups[i] = g.withOutcomeFrom(samePair)
		}
	}
	return nil
}

// possibleProofs returns a superset of the groups that may prove that g succeeded.
func (svc *Service) possibleProofs(ctx context.Context, g *Group) ([]*Group, error) {
	// A group holds the alerts of one day. Search from the start of g's day until FollowUpWindow after its last alert.
	// The suffix "!" limits the scope to the site itself, without the sites below it.
	groups, _, err := svc.gather(ctx, &Filter{Scope: Scope(g.Origin + "!")}, dayOf(g.Last), g.Last.Add(FollowUpWindow))
	return slices.DeleteFunc(groups, func(other *Group) bool { return other.pair() != g.pair() }), err
}
