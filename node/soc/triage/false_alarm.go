package triage

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/exception"
	"fengsui/gmcrypto/identity"
)

// Ways in which a group can match the groups that a user calls false alarms. The middle four are also the values of
// Decision.Suppress, and match exactly the alerts that such a suppression would silence.
const (
	MatchSelected = "selected" // only those groups
	MatchPair     = "pair"     // the same rule, source and target, at the same site
	MatchSource   = "source"   // the same rule and source, at the same site
	MatchTarget   = "target"   // the same rule and target, at the same site
	MatchSite     = "site"     // the same rule at the same site; it replaces MatchRule if there is an exception
	MatchRule     = "rule"     // the same rule, at this site and below
)

// maxPreviewedRules limits the rules for which a preview describes changes.
const maxPreviewedRules = 5

// FalseAlarmQuery asks what would follow from calling some groups false alarms.
type FalseAlarmQuery struct {
	Groups []ID `json:"groups" minItems:"1" maxItems:"500"`
	Days   int  `json:"days,omitempty" minimum:"1" maximum:"30" doc:"how far back alerts are counted; without it, 7"`

	Except exception.Conditions `json:"except,omitzero" doc:"the matches count only the alerts that meet these conditions"`
}

// MatchImpact describes the groups that match the selected ones in one way.
type MatchImpact struct {
	Match        string `json:"match" enum:"selected,pair,source,target,site,rule"`
	Impact       Impact `json:"impact"`
	Sites        int    `json:"sites" doc:"at how many sites the groups were raised"`
	Suppressible bool   `json:"suppressible" doc:"the match is valid as the suppress of a decision about these groups"`
	OpenGroups   []ID   `json:"open_groups" doc:"the open ones that were not selected: the newest 5,000"`
	MoreOpen     int    `json:"more_open,omitempty" doc:"how many further ones there are"`
	Mixed        int    `json:"mixed,omitempty" doc:"groups that keep their state, because they have alerts outside the exception"`
	Unknown      uint64 `json:"unknown,omitempty" doc:"alerts that are not counted, because their details are not known"`
	Derived      int    `json:"derived,omitempty" doc:"open derived groups that would be marked with their causes"`
}

// RuleImpact describes the alerts of one rule, at this site and below.
type RuleImpact struct {
	Group  Group  `json:"group" doc:"the first selected group of the rule"`
	Impact Impact `json:"impact"`
}

// FalseAlarmImpact is the answer to a FalseAlarmQuery.
type FalseAlarmImpact struct {
	From    time.Time
	Partial time.Time // as in Listing
	Matches []MatchImpact
	Rules   []RuleImpact // of the first maxPreviewedRules rules

	Variants []Variant            // of the selected groups
	Except   exception.Conditions // normalized
}

// endpointKey is a suppression's key at one site. Empty ends match any value.
type endpointKey struct {
	site identity.Site
	rule ruleRef
	key  GroupKey
}

// endpointSet holds the keys that one kind of suppression would have for the selected groups.
type endpointSet map[endpointKey]bool

// contains reports whether one of the keys matches g. It follows policy.Suppressions, which does this for alerts.
func (s endpointSet) contains(g *Group) bool {
	k := endpointKey{site: g.Origin, rule: g.ruleRef(), key: g.GroupKey}
	for _, entity := range [...]string{g.Entity, ""} {
		for _, source := range [...]string{g.Source, ""} {
			for _, target := range [...]string{g.Target, ""} {
				k.key.Entity, k.key.Source, k.key.Target = entity, source, target
				if s[k] {
					return true
				}
			}
		}
	}
	return false
}

// hasEnds reports whether the group has the ends that a match compares. An entity stands for the target.
func (g *Group) hasEnds(match string) bool {
	hasTarget := g.Target != "" || g.Entity != ""
	switch match {
	case MatchSite:
		return true
	case MatchSource:
		return g.Source != ""
	case MatchTarget:
		return hasTarget
	}
	return g.Source != "" && hasTarget
}

// matchCounter collects a MatchImpact.
type matchCounter struct {
	MatchImpact
	matches   func(*Group) bool
	sites     map[identity.Site]bool
	open      []*Group
	wouldMark map[ID]bool
}

func newMatchCounter(match string, matches func(*Group) bool) *matchCounter {
	return &matchCounter{
		MatchImpact: MatchImpact{Match: match},
		matches:     matches,
		sites:       map[identity.Site]bool{},
		wouldMark:   map[ID]bool{},
	}
}

// newEndpointCounters returns a counter for each kind of suppression for which every selected group has the ends.
func newEndpointCounters(selected []*Group, matches ...string) (counters []*matchCounter) {
	for _, match := range matches {
		if slices.ContainsFunc(selected, func(g *Group) bool { return !g.hasEnds(match) }) {
			continue
		}
		keys := endpointSet{}
		counter := newMatchCounter(match, keys.contains)
		counter.Suppressible = true
		for _, g := range selected {
			key, ok := g.suppressionKey(match)
			keys[endpointKey{site: g.Origin, rule: g.ruleRef(), key: key}] = true
			if !ok || g.IsForeign() {
				counter.Suppressible = false
			}
		}
		counters = append(counters, counter)
	}
	return counters
}

// addGroup counts those alerts of a matching group that meet the conditions. impact is that of the whole group.
func (c *matchCounter) addGroup(r row, impact Impact, except exception.Conditions, isSelected bool) {
	g := r.group
	if !except.IsZero() {
		c.Unknown += g.countUnknown(except)
		impact.Alerts = g.countExcepted(except)
		if impact.Alerts == 0 {
			return
		}
	}
	c.Impact.add(&impact)
	c.sites[g.Origin] = true
	switch {
	case !isSelected && impact.Open == 0:
	case !except.IsZero() && g.hasOtherAlerts(except, r.status):
		c.Mixed++
	case isSelected:
		c.wouldMark[g.ID] = true
	default:
		c.wouldMark[g.ID] = true
		c.open = append(c.open, g)
	}
}

func (c *matchCounter) finish(derived []derivedGroup) MatchImpact {
	wouldStand := func(id ID) bool { return !c.wouldMark[id] }
	for _, d := range derived {
		if d.isOpen() && wouldStand(d.ID) && len(d.standingCauses) > 0 && !slices.ContainsFunc(d.standingCauses, wouldStand) {
			c.Derived++
		}
	}
	slices.SortFunc(c.open, func(a, b *Group) int { return b.Last.Compare(a.Last) })
	listed := c.open[:min(len(c.open), MatchesMax)]
	c.OpenGroups = make([]ID, len(listed))
	for i, g := range listed {
		c.OpenGroups[i] = g.ID
	}
	c.MoreOpen = len(c.open) - len(listed)
	c.Sites = len(c.sites)
	return c.MatchImpact
}

// IsForeign reports whether a third-party platform raised the group. Its rules cannot be changed from here.
func (g *Group) IsForeign() bool { return g.Detector == "platform" }

// RuleName returns the rule or the indicator that raised the group, or "" if the group does not name it in full.
func (g *Group) RuleName() string {
	name := cmp.Or(g.Rule, g.Indicator)
	if strings.HasSuffix(name, truncationMark) {
		return ""
	}
	return name
}

// PreviewFalseAlarm counts the groups that match the selected ones in each way. It changes nothing.
func (svc *Service) PreviewFalseAlarm(
	ctx context.Context, q FalseAlarmQuery, findings *Findings,
) (FalseAlarmImpact, error) {
	except, err := q.Except.Normalize()
	if err != nil {
		return FalseAlarmImpact{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	now := time.Now().UTC()
	var selected []*Group
	isSelected := map[ID]bool{}
	ruleImpacts := map[ruleRef]*Impact{}
	var firstOfRule []*Group
	for _, id := range q.Groups {
		g, err := svc.find(ctx, id)
		if err != nil {
			return FalseAlarmImpact{}, err
		}
		if isSelected[id] {
			continue
		}
		isSelected[id] = true
		selected = append(selected, g)
		if ruleImpacts[g.ruleRef()] == nil {
			ruleImpacts[g.ruleRef()] = &Impact{}
			firstOfRule = append(firstOfRule, g)
		}
	}
	groups, period, err := svc.groupsOfLastDays(ctx, "", q.Days, now, newRuleFilter(firstOfRule))
	if err != nil {
		return FalseAlarmImpact{}, err
	}
	// The selected groups always count, also if they are older than the period.
	groups = slices.DeleteFunc(groups, func(g *Group) bool { return ruleImpacts[g.ruleRef()] == nil || isSelected[g.ID] })
	groups = append(groups, selected...)
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return FalseAlarmImpact{}, err
	}

	counters := []*matchCounter{newMatchCounter(MatchSelected, func(g *Group) bool { return isSelected[g.ID] })}
	counters = append(counters, newEndpointCounters(selected, MatchPair, MatchSource, MatchTarget)...)
	if except.IsZero() {
		counters = append(counters, newMatchCounter(MatchRule, func(*Group) bool { return true }))
	} else {
		counters = append(counters, newEndpointCounters(selected, MatchSite)...)
	}
	for i, g := range groups {
		impact := findings.measureImpact(g, statuses[i], now)
		ruleImpacts[g.ruleRef()].add(&impact)
		for _, c := range counters {
			if c.matches(g) {
				c.addGroup(row{group: g, status: statuses[i]}, impact, except, isSelected[g.ID])
			}
		}
	}

	derived, err := svc.readDerived(func(*Group) bool { return true })
	if err != nil {
		return FalseAlarmImpact{}, err
	}
	out := FalseAlarmImpact{From: period.From, Partial: period.Partial, Variants: listVariants(selected), Except: except}
	for _, c := range counters {
		out.Matches = append(out.Matches, c.finish(derived))
	}
	firstOfRule = firstOfRule[:min(len(firstOfRule), maxPreviewedRules)]
	statuses, err = svc.statusesOf(firstOfRule)
	if err != nil {
		return FalseAlarmImpact{}, err
	}
	for i, g := range firstOfRule {
		withStatus := row{group: g, status: statuses[i]}.groupWithStatus(now)
		out.Rules = append(out.Rules, RuleImpact{Group: withStatus, Impact: *ruleImpacts[g.ruleRef()]})
	}
	return out, nil
}
