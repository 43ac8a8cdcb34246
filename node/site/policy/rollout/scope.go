package rollout

import (
	"cmp"
	"context"
	"slices"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
)

// inheritScope gives a request the sites and the end of the previous version, unless it names its own. previous is nil
// for a first version. A withdrawn policy begins anew.
func inheritScope(r api.PolicyRequest, previous *wire.Document) (api.PolicyRequest, error) {
	namesSites := len(r.Targets)+len(r.Terms.Tiers)+len(r.Terms.Labels) > 0
	switch {
	case r.AllSites && namesSites:
		return r, badRequestf("ask for all sites or name some, not both")
	case r.NoEnd && !r.Terms.Until.IsZero():
		return r, badRequestf("ask for no end or give one, not both")
	case previous == nil || issue.TermsOf(previous).Withdrawn:
		return r, nil
	}
	old := PolicyOf(previous)
	if !r.AllSites && !namesSites {
		r.Targets = old.Targets
		r.Terms.Tiers = old.Terms.Tiers
		r.Terms.Labels = old.Terms.Labels
	}
	if r.NoEnd || !r.Terms.Until.IsZero() {
		return r, nil
	}
	if isExpired(previous) {
		return r, api.Problemf(api.CodeBadRequest, `give --until, or --no-end (in the API "no_end": true)`,
			"%s %s ended at %s, so its new version needs another end", r.Kind, r.Name, beijing.Stamp(old.Terms.Until))
	}
	r.Terms.Until = old.Terms.Until
	return r, nil
}

// hasSameSelectors reports whether two versions name the same targets, tiers and labels.
func hasSameSelectors(a, b *wire.Document) bool {
	x, y := PolicyOf(a), PolicyOf(b)
	return slices.Equal(sortedUnique(x.Targets), sortedUnique(y.Targets)) && slices.Equal(x.Terms.Tiers, y.Terms.Tiers) &&
		slices.Equal(sortedUnique(x.Terms.Labels), sortedUnique(y.Terms.Labels))
}

// CompareScope says where and until when a request would apply, and how that differs from the newest version.
func (svc *Service) CompareScope(ctx context.Context, r api.PolicyRequest) (api.ScopeChange, error) {
	draft, _, err := svc.buildDraft(ctx, r)
	if err != nil {
		return api.ScopeChange{}, err
	}
	return svc.compareScope(ctx, draft)
}

func (svc *Service) compareScope(ctx context.Context, draft issue.Draft) (change api.ScopeChange, _ error) {
	next, headerErr := draft.Header(svc.Site)
	history, err := svc.Store.DocumentInfo(svc.key(draft.Kind, draft.Name))
	if err := cmp.Or(headerErr, err); err != nil {
		return change, err
	}
	drafted := PolicyOf(next)
	change.Scope = &api.PolicyScope{Targets: drafted.Targets, Terms: drafted.Terms}
	previous := history.Newest()
	if previous == nil || issue.TermsOf(previous).Withdrawn || isExpired(previous) {
		return change, nil // it is out of force everywhere
	}
	change.LosesEnd = issue.TermsOf(previous).NotAfter != 0 && draft.Terms.NotAfter == 0
	all, err := svc.subtreeSites(ctx)
	for _, s := range svc.targetSites(previous, all) {
		if !issue.AppliesTo(svc.Tree, next, identity.Site(s.Site)) {
			change.DroppedSites = append(change.DroppedSites, s.Site)
		}
	}
	// A site that has been given one of the policy's labels is meant to get the next version.
	if hasSameSelectors(previous, next) {
		return change, err
	}
	for _, s := range svc.targetSites(next, all) {
		if !issue.AppliesTo(svc.Tree, previous, identity.Site(s.Site)) {
			change.AddedSites = append(change.AddedSites, s.Site)
		}
	}
	return change, err
}

// checkScopeConfirmed refuses a version that applies at fewer or more sites, or loses its end, unless that is confirmed.
func checkScopeConfirmed(r api.PolicyRequest, change api.ScopeChange) error {
	const widenHint = `if that is meant, add --widen (in the API "widen": true)`
	switch dropped, added := change.DroppedSites, change.AddedSites; {
	case len(dropped) > 0 && !r.Shrink:
		return api.Problemf(api.CodeShrinks,
			`if that is meant, add --shrink (in the API "shrink": true); to try it at some sites first, use --canary`,
			"%s %s would no longer apply at %d of its sites, such as %s", r.Kind, r.Name, len(dropped), dropped[0])
	case r.Widen:
	case len(added) > 0 && change.LosesEnd:
		return api.Problemf(api.CodeWidens, widenHint,
			"%s %s would lose its end, and apply at %d more sites, such as %s", r.Kind, r.Name, len(added), added[0])
	case len(added) > 0:
		return api.Problemf(api.CodeWidens, widenHint,
			"%s %s would apply at %d more sites, such as %s", r.Kind, r.Name, len(added), added[0])
	case change.LosesEnd:
		return api.Problemf(api.CodeWidens, widenHint, "%s %s would lose its end", r.Kind, r.Name)
	}
	return nil
}
