package triage

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
)

// The period over which the effect of a choice is counted, in days.
const (
	defaultImpactDays = 7
	maxImpactDays     = 30
)

// Impact counts the alerts that a choice would have hidden, and what is known about them. Real, Compromised and
// Incident leave out the groups that are marked as false positives.
type Impact struct {
	Alerts      uint64 `json:"alerts"`
	Groups      int    `json:"groups"`
	Open        int    `json:"open" doc:"groups that nobody has"`
	False       int    `json:"false" doc:"groups marked as false positives"`
	Real        int    `json:"real" doc:"groups handled as attacks: closed as done, or with a block or an isolation"`
	Compromised int    `json:"compromised" doc:"groups that involve a compromised host"`
	Incident    int    `json:"incident" doc:"groups that belong to an incident"`
}

// HasRisk reports whether some of the groups may be real attacks.
func (i *Impact) HasRisk() bool { return i.Real+i.Compromised+i.Incident > 0 }

func (i *Impact) add(other *Impact) {
	i.Alerts += other.Alerts
	i.Groups += other.Groups
	i.Open += other.Open
	i.False += other.False
	i.Real += other.Real
	i.Compromised += other.Compromised
	i.Incident += other.Incident
}

// SiteHost is a host's address, or its name, at one site. The name is a full one only if the short one is shared.
type SiteHost struct {
	Site identity.Site
	Host string
}

// Findings holds what other parts of the node have concluded from alerts.
type Findings struct {
	IncidentGroups   map[ID]bool
	CompromisedHosts map[SiteHost]bool
}

func (f *Findings) involvesCompromisedHost(g *Group) bool {
	if len(f.CompromisedHosts) == 0 {
		return false
	}
	for _, host := range [...]string{g.Source, g.Target, g.Victim, g.Host} {
		if host != "" && f.CompromisedHosts[SiteHost{g.Origin, host}] {
			return true
		}
	}
	if g.HostDomain != "" && f.CompromisedHosts[SiteHost{g.Origin, g.Host + "." + g.HostDomain}] {
		return true
	}
	return g.Host != "" && f.CompromisedHosts[SiteHost{g.Origin, hostmap.HostName(g.Host)}]
}

// measureImpact returns the impact of one group. status is its stored status, which still has the orders that expired.
func (f *Findings) measureImpact(g *Group, status *Status, now time.Time) Impact {
	impact := Impact{Alerts: g.Count, Groups: 1}
	switch status.current(now, g).State {
	case StateFalsePositive:
		impact.False = 1
		return impact
	case StateOpen:
		impact.Open = 1
	}
	if status != nil && (status.State == StateDone || !status.BlockedUntil.IsZero() || !status.IsolatedUntil.IsZero()) {
		impact.Real = 1
	}
	if f.IncidentGroups[g.ID] {
		impact.Incident = 1
	}
	if f.involvesCompromisedHost(g) {
		impact.Compromised = 1
	}
	return impact
}

// ruleRef identifies a rule of any detector. An indicator counts as a rule.
type ruleRef struct{ detector, name string }

func (g *Group) ruleRef() ruleRef { return ruleRef{g.Detector, cmp.Or(g.Rule, g.Indicator, g.Msg)} }

// groupsOfLastDays returns the groups of a scope in the last days, and a listing with that period filled in.
func (svc *Service) groupsOfLastDays(
	ctx context.Context, scope Scope, days int, now time.Time, wanted *groupFilter,
) ([]*Group, Listing, error) {
	days = cmp.Or(days, defaultImpactDays)
	if days < 1 || days > maxImpactDays {
		return nil, Listing{}, fmt.Errorf("%w: days must be between 1 and %d", ErrInvalid, maxImpactDays)
	}
	return svc.groupsInPeriod(ctx, &Filter{Scope: scope, From: now.Add(-time.Duration(days) * day), wanted: wanted}, now)
}

// Survey describes a selection of the groups of the last days.
type Survey struct {
	Impact
	Rules     int
	Sites     []identity.Site
	IsPartial bool // the oldest groups are missing
}

// SurveyGroups counts the groups of the last seven days for which keep returns true. It changes nothing.
func (svc *Service) SurveyGroups(ctx context.Context, findings *Findings, keep func(*Group) bool) (out Survey, _ error) {
	now := time.Now().UTC()
	groups, period, err := svc.groupsOfLastDays(ctx, "", defaultImpactDays, now, nil /* wanted: all */)
	if err != nil {
		return out, err
	}
	groups = slices.DeleteFunc(groups, func(g *Group) bool { return !keep(g) })
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return out, err
	}
	rules := map[ruleRef]bool{}
	sites := map[identity.Site]bool{}
	for i, g := range groups {
		impact := findings.measureImpact(g, statuses[i], now)
		out.add(&impact)
		rules[g.ruleRef()] = true
		sites[g.Origin] = true
	}
	out.Rules = len(rules)
	out.Sites = slices.Sorted(maps.Keys(sites))
	out.IsPartial = !period.Partial.IsZero()
	return out, nil
}
