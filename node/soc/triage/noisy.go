package triage

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
)

// Remedies that are proposed for a noisy rule.
const (
	RemedySuppressSource = "suppress_source" // one source raises nearly all alerts
	RemedySuppressTarget = "suppress_target" // the rule's alerts have no source, and nearly all are about one host
	RemedyDisable        = "disable"         // every verdict was a false positive
	RemedyLower          = "lower"           // many sources, and low confidence or several false positives
	RemedyKeep           = "keep"            // it has found real attacks
	RemedyReview         = "review"          // too little is known
)

// Thresholds of the remedies.
const (
	minNoisyAlerts    = 10 // fewer alerts say nothing about their sources
	dominantPercent   = 90 // of a rule's alerts, from one source
	minFalseVerdicts  = 3  // before a rule is disabled
	minSourcesToLower = 5
	defaultNoisyRules = 20
)

// NoisyQuery selects the alerts among which the noisiest rules are found.
type NoisyQuery struct {
	Scope Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	Days  int   `query:"days" format:"days" default:"7" minimum:"1" maximum:"30"`
	Limit int   `query:"limit" default:"20" minimum:"1" maximum:"200"`
}

// NoisyRule describes the alerts of one rule or indicator.
type NoisyRule struct {
	Bucket string `json:"bucket" doc:"as the parameter bucket, it lists the rule's groups"`
	// Group is an open group if there is one, and otherwise the newest.
	Group        Group  `json:"group" doc:"a group of the top source, to which the remedy can be applied"`
	Impact       Impact `json:"impact"`
	Triaged      int    `json:"triaged" doc:"groups marked false, handled as attacks or in an incident"`
	FalsePercent int    `json:"false_percent" doc:"of the triaged groups; 0 if there are none"`
	Sources      int    `json:"sources" doc:"how many there are; an alert without a source counts by its target"`
	TopPercent   int    `json:"top_percent" doc:"of the alerts, from the top source"`
	// SuppressedUntil is read from the groups of the period, so an older suppression is not seen.
	SuppressedUntil time.Time `json:"suppressed,omitzero" doc:"until when alerts of the top source are suppressed"`
	Disabled        bool      `json:"disabled,omitempty" doc:"an override for this very rule has disabled it"`
	LevelSet        int       `json:"level_set,omitempty" doc:"the level that an override for this very rule has set"`
	Remedy          string    `json:"remedy" enum:"suppress_source,suppress_target,disable,lower,keep,review"`
}

// NoisyRules lists rules by the number of their groups, since each group is work for a person, and then by alerts.
type NoisyRules struct {
	Rules   []NoisyRule `json:"rules" doc:"those with the most groups first"`
	Total   int         `json:"total" doc:"how many rules have raised alerts"`
	Alerts  uint64      `json:"alerts" doc:"of all rules"`
	Groups  int         `json:"groups" doc:"of all rules"`
	From    time.Time   `json:"from"`
	Partial time.Time   `json:"partial,omitzero" doc:"before this moment groups are missing"`
}

type ruleTotals struct {
	key    ruleRef
	alerts uint64
	groups []*Group
}

// NoisyRules returns the rules with the most groups, each with a proposed remedy.
func (svc *Service) NoisyRules(ctx context.Context, q NoisyQuery, findings *Findings) (NoisyRules, error) {
	now := time.Now().UTC()
	groups, period, err := svc.groupsOfLastDays(ctx, q.Scope, q.Days, now, nil)
	if err != nil {
		return NoisyRules{}, err
	}
	out := NoisyRules{Rules: []NoisyRule{}, Groups: len(groups), From: period.From, Partial: period.Partial}
	byRule := map[ruleRef]*ruleTotals{}
	for _, g := range groups {
		totals := byRule[g.ruleRef()]
		if totals == nil {
			totals = &ruleTotals{key: g.ruleRef()}
			byRule[totals.key] = totals
		}
		totals.alerts += g.Count
		totals.groups = append(totals.groups, g)
		out.Alerts += g.Count
	}
	out.Total = len(byRule)
	ranked := slices.SortedFunc(maps.Values(byRule), func(a, b *ruleTotals) int {
		return cmp.Or(cmp.Compare(len(b.groups), len(a.groups)), cmp.Compare(b.alerts, a.alerts),
			cmp.Compare(a.key.detector, b.key.detector), cmp.Compare(a.key.name, b.key.name))
	})
	for _, totals := range ranked[:min(len(ranked), cmp.Or(q.Limit, defaultNoisyRules))] {
		statuses, err := svc.statusesOf(totals.groups)
		if err != nil {
			return NoisyRules{}, err
		}
		out.Rules = append(out.Rules, describeNoisyRule(totals, statuses, findings, now))
	}
	return out, nil
}

// sourceKey is what one suppression covers: a source at one site or, for alerts without a source, their target.
type sourceKey struct {
	site                              identity.Site
	indicator, source, target, entity string
}

func (g *Group) sourceKey() sourceKey {
	if g.Source != "" {
		return sourceKey{site: g.Origin, indicator: g.Indicator, source: g.Source}
	}
	return sourceKey{site: g.Origin, indicator: g.Indicator, target: g.Target, entity: g.Entity}
}

// sourceTotals describes the groups of one rule from one source.
type sourceTotals struct {
	impact          Impact
	sample          row
	suppressedUntil time.Time
	likelySucceeded bool // in a group that is not marked as a false positive
}

func (s *sourceTotals) add(r row, impact *Impact, now time.Time) {
	s.impact.add(impact)
	s.suppressedUntil = timeutil.Later(s.suppressedUntil, r.status.current(now, r.group).SuppressedUntil)
	if impact.False == 0 && r.group.Outcome == alert.OutcomeSucceeded {
		s.likelySucceeded = true
	}
	isOpen := r.state == StateOpen
	switch {
	case s.sample.group == nil:
		s.sample = r
	case isOpen != (s.sample.state == StateOpen):
		if isOpen {
			s.sample = r
		}
	case r.group.Last.After(s.sample.group.Last):
		s.sample = r
	}
}

func describeNoisyRule(totals *ruleTotals, statuses []*Status, findings *Findings, now time.Time) NoisyRule {
	rule := NoisyRule{Bucket: "rule:" + totals.key.detector + ":" + totals.key.name}
	sources := make(map[sourceKey]*sourceTotals, len(totals.groups)/2)
	var top *sourceTotals
	for i, g := range totals.groups {
		impact := findings.measureImpact(g, statuses[i], now)
		rule.Impact.add(&impact)
		if impact.False+impact.Real+impact.Incident > 0 {
			rule.Triaged++
		}
		source := sources[g.sourceKey()]
		if source == nil {
			source = &sourceTotals{}
			sources[g.sourceKey()] = source
		}
		source.add(row{group: g, status: statuses[i], state: statuses[i].current(now, g).State}, &impact, now)
		if top == nil || source.impact.Alerts > top.impact.Alerts {
			top = source
		}
	}
	rule.Group = top.sample.groupWithStatus(now)
	rule.Sources = len(sources)
	rule.SuppressedUntil = top.suppressedUntil
	rule.TopPercent = int(float64(top.impact.Alerts) * 100 / float64(max(rule.Impact.Alerts, 1)))
	rule.FalsePercent = rule.Impact.False * 100 / max(rule.Triaged, 1)
	rule.Remedy = rule.proposeRemedy(top)
	return rule
}

// proposeRemedy returns the narrowest remedy that the alerts and the verdicts support.
func (r *NoisyRule) proposeRemedy(top *sourceTotals) string {
	g := &r.Group
	isDominated := r.Impact.Alerts >= minNoisyAlerts && r.TopPercent >= dominantPercent
	match, suppression := MatchSource, RemedySuppressSource
	if g.Source == "" {
		match, suppression = MatchTarget, RemedySuppressTarget
	}
	_, suppressible := g.suppressionKey(match)
	isDoubtful := g.LowConfidence || r.Impact.False >= minFalseVerdicts
	switch {
	case r.Triaged > r.Impact.False, isDominated && top.impact.HasRisk():
		return RemedyKeep
	case g.IsForeign() || g.RuleName() == "":
		return RemedyReview
	// An attack that seems to have succeeded must be looked at before its source is silenced.
	case isDominated && suppressible && !top.likelySucceeded:
		return suppression
	case r.Impact.False >= minFalseVerdicts && !r.Impact.HasRisk():
		return RemedyDisable
	case r.Sources >= minSourcesToLower && isDoubtful && g.Level < int(alert.Low):
		return RemedyLower
	}
	return RemedyReview
}
