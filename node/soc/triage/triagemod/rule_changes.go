package triagemod

import (
	"fmt"
	"regexp"
	"strconv"

	"fengsui/analyze/alert"
	"fengsui/analyze/override"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/site/policy/edit"
	"fengsui/node/soc/triage"
)

// FalseAlarmRule describes a rule that has raised a false alarm, and the ways to quieten it.
type FalseAlarmRule struct {
	Group    triage.Group  `json:"group" doc:"the first selected group of the rule"`
	Impact   triage.Impact `json:"impact" doc:"of the whole rule, at this site and below"`
	Level    int           `json:"level" doc:"as overrides have set it, or else that of the group"`
	Disabled bool          `json:"disabled,omitempty" doc:"an override has disabled it"`
	Changes  []RuleChange  `json:"changes" doc:"each lower level, then disabling; none if overrides cannot reach the rule"`
}

// RuleChange is an override that lowers or disables one rule.
type RuleChange struct {
	Action   string `json:"action" enum:"level,disable"`
	Level    int    `json:"level,omitempty"`
	List     string `json:"list" doc:"the name of the policy of overrides to add it to"`
	Line     string `json:"line" doc:"the override"`
	Replaces string `json:"replaces,omitempty" doc:"the line of that policy which it replaces"`
	// LockedBy and LockedList name the policy of an override that would win over this one.
	LockedBy   string `json:"locked_by,omitempty" doc:"the site whose override would win, so that this one has no effect"`
	LockedList string `json:"locked_list,omitempty" doc:"the name of the policy with that override"`
}

// plainSigmaKey matches the keys of Sigma rules that a selector does not read as a pattern.
var plainSigmaKey = lazyregexp.New(`^[^*?\[\]:：]+$`)

// disablingOverride returns the override that disables exactly the rule of a group, or false if there is none. gid is
// that of a signature, and 0 if it is unknown.
func disablingOverride(g *triage.Group, gid uint32) (override.Change, bool) {
	name := g.RuleName()
	if name == "" || g.IsForeign() {
		return override.Change{}, false
	}
	selector := "alert:" + g.Detector + ":" + name
	switch g.Detector {
	case alert.Signature:
		// The name comes from another site, and must not be read as a wider selector such as "*".
		sid, err := strconv.ParseUint(name, 10, 32)
		if err != nil {
			return override.Change{}, false
		}
		selector = fmt.Sprintf("%d:%d", max(gid, 1), sid)
	case alert.Sigma:
		selector = "sigma:" + name
		if !plainSigmaKey.MatchString(name) {
			selector = "sigma:re:^" + regexp.QuoteMeta(g.Msg) + "$"
		}
	}
	change, err := override.New([]string{override.Disable, selector}, "")
	return change, err == nil
}

// addChanges fills in the rule's state and its possible changes. inForce lists the overrides that select the rule, in
// the order in which they apply.
func (r *FalseAlarmRule) addChanges(site identity.Site, disable override.Change, inForce []edit.ListedOverride) error {
	var lastSwitch, lastLevel *edit.ListedOverride
	for i, o := range inForce {
		switch o.Action {
		case override.Disable, override.Enable:
			lastSwitch = &inForce[i]
			r.Disabled = o.Action == override.Disable
		case override.Level:
			lastLevel = &inForce[i]
			r.Level = int(o.AlertLevel())
		}
	}
	if r.Disabled {
		return nil
	}
	add := func(c override.Change, deciding *edit.ListedOverride) {
		change := RuleChange{Action: c.Action, Level: int(c.AlertLevel()), List: edit.ListFor(c), Line: c.String()}
		for _, o := range inForce {
			if o.Policy.Issuer == site.String() && o.Policy.Name == change.List && o.Subject() == c.Subject() {
				change.Replaces = o.String()
			}
		}
		if deciding != nil && deciding.Overrules(site, change.List) {
			change.LockedBy = deciding.Policy.Issuer
			change.LockedList = deciding.Policy.Name
		}
		r.Changes = append(r.Changes, change)
	}
	for level := alert.Level(r.Level) + 1; level <= alert.Low; level++ {
		lower, err := override.New([]string{override.Level, disable.Selector, level.String()}, "")
		if err != nil {
			return err
		}
		add(lower, lastLevel)
	}
	add(disable, lastSwitch)
	return nil
}
