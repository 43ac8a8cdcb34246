package edit

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/override"
	"fengsui/analyze/sigma"
	sigmarule "fengsui/analyze/sigma/rule"
	"fengsui/cascade/issue"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

// alertOverridesName is the policy for overrides with the selector alert:. Older releases refuse a whole list that has
// such a line, so these are kept apart from the overrides that those releases can apply.
const alertOverridesName = "alerts"

// ListFor returns the name of the site's own policy in which an override belongs.
func ListFor(c override.Change) string {
	if c.ForAlerts() {
		return alertOverridesName
	}
	return overridesName
}

// defaultListFor returns the policy for a request that names none.
func defaultListFor(added []override.Change, remove []string) string {
	// What is removed is a selector, or an action followed by one.
	isForRules := func(text string) bool { return !removesAlertOverride.MatchString(text) }
	changesRules := slices.ContainsFunc(added, func(c override.Change) bool { return !c.ForAlerts() })
	if changesRules || slices.ContainsFunc(remove, isForRules) {
		return overridesName
	}
	return alertOverridesName
}

var removesAlertOverride = lazyregexp.New(`^\s*(\w+\s+)?["']?alert:`)

// ListedOverride is an override in force, with the policy that holds it.
type ListedOverride struct {
	override.Change
	Policy    policy.Key
	Mandatory bool
}

// OverridesInForce lists the overrides in the order in which they apply. Unlike Overrides, it reads no rules.
func (e *Editor) OverridesInForce(ctx context.Context) ([]ListedOverride, error) {
	docs, err := e.inForce(ctx, policy.KindOverrides)
	if err != nil {
		return nil, err
	}
	SortOverrides(docs, e.Rollouts.Store, e.Rollouts.Tree)
	var list []ListedOverride
	for _, d := range docs {
		history, err := e.Rollouts.Store.DocumentInfo(
			issue.Key{Issuer: identity.Site(d.Issuer), Kind: d.Kind, Name: d.Name})
		if err != nil {
			return nil, err
		}
		mandatory := issue.TermsOf(history.Version(d.Version).GetHeader()).Mandatory
		changes, _ := override.Parse(string(d.Body)) // the nodes report parse errors when they apply the policy
		for _, c := range changes {
			list = append(list, ListedOverride{Change: c, Policy: d.Key, Mandatory: mandatory})
		}
	}
	return list, nil
}

// Overrules reports whether o would still decide after the site had added an override to its list of the given name.
func (o *ListedOverride) Overrules(site identity.Site, listName string) bool {
	isOwn := o.Policy.Issuer == site.String()
	if isOwn && o.Policy.Name == listName {
		return false
	}
	// The lists of one site apply in the order of their names.
	return o.Mandatory || (isOwn && o.Policy.Name > listName)
}

// OverridesOf returns the overrides that select one rule, in the order in which they apply. single is any override
// whose selector names that rule alone. Overrides that select by a pattern are found only if this site has the rule.
func (e *Editor) OverridesOf(ctx context.Context, single override.Change) ([]ListedOverride, error) {
	all, err := e.OverridesInForce(ctx)
	if err != nil {
		return nil, err
	}
	selectsByPattern := func(*ListedOverride) bool { return false }
	// Reading the rules is slow, so it is left out if no other selector could be about this rule.
	hasOthers := slices.ContainsFunc(all, func(o ListedOverride) bool {
		return o.Selector != single.Selector && !o.ForAlerts() && o.ForSigma() == single.ForSigma()
	})
	switch {
	case !hasOthers || single.ForAlerts():
	case single.ForSigma():
		selectsByPattern, err = e.matchSigmaRule(ctx, single)
	default:
		selectsByPattern, err = e.matchSignature(ctx, single)
	}
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(o ListedOverride) bool {
		return o.Selector != single.Selector && !selectsByPattern(&o)
	}), nil
}

// matchSigmaRule returns a test for the overrides that select the same Sigma rule as single.
func (e *Editor) matchSigmaRule(ctx context.Context, single override.Change) (func(*ListedOverride) bool, error) {
	files, err := e.sigmaFiles(ctx, policy.Key{})
	if err != nil {
		return nil, err
	}
	set, _ := sigma.Compile(files, sigmarule.Options{Values: e.Values}) // the nodes report refused rules
	var selected []*sigmarule.Rule
	for _, r := range set.Rules() {
		if single.SelectsSigma(r.Rule) {
			selected = append(selected, r.Rule)
		}
	}
	return func(o *ListedOverride) bool { return slices.ContainsFunc(selected, o.SelectsSigma) }, nil
}

// matchSignature returns a test for the overrides that decide about the signature that single selects.
func (e *Editor) matchSignature(ctx context.Context, single override.Change) (func(*ListedOverride) bool, error) {
	var deciding []api.RuleOverride
	// The sid is the last part of the selector, which may begin with a gid.
	sidText := single.Selector[strings.LastIndexByte(single.Selector, ':')+1:]
	sid, err := strconv.ParseUint(sidText, 10, 32)
	if err != nil {
		return nil, err
	}
	found, err := e.Rules(ctx, api.RuleFilter{SID: uint32(sid)})
	if err != nil {
		return nil, err
	}
	for _, r := range found.Rules {
		deciding = append(deciding, r.Overrides...)
	}
	return func(o *ListedOverride) bool {
		return slices.ContainsFunc(deciding, func(d api.RuleOverride) bool {
			return d.Issuer == o.Policy.Issuer && d.Name == o.Policy.Name && d.Selector == o.Selector
		})
	}, nil
}
