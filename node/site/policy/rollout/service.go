package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/sigma"
	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/background"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/reconciler"
)

// Service manages the policies of one site. A policy is a signed, versioned document, such as a rule set or a block
// list, that applies to the site and the sites below it. A rollout sends a version to those sites in waves. All fields
// are required.
type Service struct {
	Site       identity.Site
	Tree       *topology.Lineage
	Store      issue.Store
	Publisher  *issue.Publisher
	Reconciler *reconciler.Manager
	Hub        *query.Hub
	Blobs      *blob.Store
	Logger     *slog.Logger

	Topology func(context.Context) (api.TopologySite, error)
	// Departed returns a function that reports whether a node has left its site.
	Departed      func() (func(site, node string) bool, error)
	CheckEditable func(kind, name string) error // returns an error for policies that only the program itself may issue
	Jobs          *background.Runner
	// Committed is called with the error of every write to the ledger. If the write succeeded, it waits until this node
	// can read the result. Otherwise it converts the error for an API caller.
	Committed func(context.Context, error) error
}

func badRequestf(format string, args ...any) error {
	return api.Problemf(api.CodeBadRequest, "", format, args...)
}

// Issue signs and commits a policy. It fails if the policy's scope would change without confirmation. Unless r.Force is
// set, it fails if this node would refuse the policy or find it too expensive to evaluate.
func (svc *Service) Issue(ctx context.Context, r api.PolicyRequest) (noPolicy api.Policy, err error) {
	draft, _, err := svc.buildDraft(ctx, r)
	if err != nil {
		return noPolicy, err
	}
	change, err := svc.compareScope(ctx, draft)
	if err != nil {
		return noPolicy, err
	}
	if err := checkScopeConfirmed(r, change); err != nil {
		return noPolicy, err
	}
	if !r.Force {
		err = svc.CheckLocally(ctx, r)
	} else if draft.Terms.Base == 0 {
		draft.Terms.Base, err = svc.findFallback(ctx, draft)
	}
	if err != nil {
		return noPolicy, err
	}
	return svc.publish(ctx, draft)
}

// CheckLocally returns an error for a policy that this node would refuse, or that is too expensive to evaluate. The
// check's Reason is the reason for a refusal, or "" if the node would accept the policy.
func (svc *Service) CheckLocally(ctx context.Context, r api.PolicyRequest) error {
	localCheck, err := svc.Reconciler.CheckDraft(ctx, svc.key(r.Kind, r.Name), r.Body, false /* withDryRun */)
	switch {
	case err != nil:
		return err
	case localCheck.Reason != "":
		hint := "nothing was signed"
		if svc.mayApplyElsewhere(ctx, r) {
			hint += `; where other sites differ from this one, add --force (in the API "force": true)`
		}
		return api.Problemf(api.CodeBadRequest, hint, "%s %s would be refused: %s%s", r.Kind, r.Name,
			wire.Clip(localCheck.Reason), widePunctuationHint(r))
	case localCheck.Cost > dryrun.CostMax:
		return api.Problemf(api.CodeBadRequest,
			"`fengsui rules profile` names the costly rules; --force signs it all the same",
			"with %s %s the rules would cost %d steps a packet, over the limit of %d", r.Kind, r.Name, localCheck.Cost,
			dryrun.CostMax)
	}
	return nil
}

// mayApplyElsewhere reports whether another site might accept a policy that this node refuses, so that --force could be
// useful.
func (svc *Service) mayApplyElsewhere(ctx context.Context, r api.PolicyRequest) bool {
	text, textErr := policy.Text(r.Body)
	_, sites, err := svc.buildDraft(ctx, r)
	targetsOtherSite := slices.ContainsFunc(sites, func(s api.TopologySite) bool { return s.Site != svc.Site.String() })
	if textErr != nil || err != nil || !targetsOtherSite {
		return false
	}
	switch r.Kind {
	case policy.KindBlocklist, policy.KindRuleset, policy.KindSigma:
		// Protected addresses, variables and placeholders differ between sites, so another site may accept these kinds.
		// A mistyped punctuation mark, however, fails everywhere.
		return widePunctuationHint(r) == ""
	}
	// For other kinds, another site may accept the policy if it is valid by itself, without this site's other policies.
	return svc.Reconciler.AcceptsAlone(svc.key(r.Kind, r.Name), []byte(text))
}

// widePunctuationHint returns a hint that locates a full-width punctuation mark in a YAML policy, or "". The parser's
// error shows only the consequences of such a mark.
func widePunctuationHint(r api.PolicyRequest) string {
	if slices.Contains([]string{
		policy.KindPlan, policy.KindWebsites, policy.KindPacks,
		policy.KindSigma, policy.KindScenario, policy.KindBusiness,
	}, r.Kind) {
		// A body may bundle several files, which Unbundle separates.
		for _, file := range sigma.Unbundle(r.Name, r.Body) {
			if p := config.WidePunctuation(file.Text); p != nil {
				return fmt.Sprintf("; %s:%d:%d: %s", file.Name, p.Line, p.Column, p.Text)
			}
		}
	}
	return ""
}

func (svc *Service) publish(ctx context.Context, draft issue.Draft) (api.Policy, error) {
	doc, err := svc.Publisher.Issue(ctx, draft)
	if err := svc.Committed(ctx, err); err != nil {
		return api.Policy{}, err
	}
	return PolicyOf(doc), nil
}

func (svc *Service) key(kind, name string) issue.Key {
	return issue.Key{Issuer: svc.Site, Kind: kind, Name: name}
}

// OwnPolicy returns the version history of a policy that this site's users have issued. If version is not 0, OwnPolicy
// fails unless it is the newest version.
func (svc *Service) OwnPolicy(kind, name string, version uint64) (*issue.DocumentInfo, error) {
	if err := svc.CheckEditable(kind, name); err != nil {
		return nil, err
	}
	history, err := svc.Store.DocumentInfo(svc.key(kind, name))
	switch {
	case err != nil:
		return nil, err
	case history.Newest() == nil && svc.isKnownOnlyBelow(kind, name):
		// find explains why the policy is unavailable; it succeeds only if the policy was issued just now
		_, err = svc.find(svc.Site.String(), kind, name)
		return nil, cmp.Or(err, badRequestf("%s %s has just been issued: try again", kind, name))
	case history.Newest() == nil:
		return nil, api.Problemf(api.CodeNotFound, "see: fengsui policy list; one from above can only be held",
			"%s has issued no policy %s/%s", svc.Site, kind, name)
	case version != 0 && version != history.Newest().Version:
		return nil, api.Problemf(api.CodeConflict, "review the changes made since then",
			"%s %s is at version %d, not %d", kind,
			name, history.Newest().Version, version)
	}
	return history, nil
}

// isKnownOnlyBelow reports whether this site issued a policy that only the sites below still hold. This can happen
// after this site was restored from a backup.
func (svc *Service) isKnownOnlyBelow(kind, name string) bool {
	history, err := svc.Store.DocumentInfo(svc.key(kind, name))
	if err != nil || history.Newest() != nil {
		return false
	}
	highest, err := svc.Store.Highest(svc.key(kind, name))
	return err == nil && highest > 0
}

// Act performs an action on a policy. verb is pause or resume for a roll-out, withdraw, hold (pin this site to a
// version) or release (end the hold).
func (svc *Service) Act(
	ctx context.Context, verb, kind, name string, action api.PolicyAction,
) (noPolicy api.Policy, err error) {
	if verb == "hold" || verb == "release" {
		return svc.setHold(ctx, verb == "hold", kind, name, action)
	}
	// After this site was restored from a backup, only the sites below may still have the policy. It can be withdrawn
	// nevertheless.
	withdrawsAnyVersion := verb == "withdraw" && action.Version == 0
	if withdrawsAnyVersion && svc.CheckEditable(kind, name) == nil && svc.isKnownOnlyBelow(kind, name) {
		return svc.publish(ctx, issue.Draft{Kind: kind, Name: name, Terms: &wire.Terms{Withdrawn: true}})
	}
	history, err := svc.OwnPolicy(kind, name, action.Version)
	if err != nil {
		return noPolicy, err
	}
	if verb == "withdraw" {
		return svc.Restore(ctx, history, nil)
	}
	progress := history.Current() // a copy of the newest version's rollout progress
	pause := verb == "pause"
	if !issue.Unfinished(history.Newest(), progress) {
		return noPolicy, api.Problemf(api.CodeConflict, "see: fengsui policy status",
			"%s %s version %d is not rolling out", kind, name, history.Newest().Version)
	}
	if progress.Paused != pause {
		progress.Paused = pause
		if !pause {
			// Ignore the failures that stopped the roll-out, so that they do not stop it again.
			excuseFailures(progress)
		}
		err = svc.publishProgress(ctx, history, progress)
	}
	return PolicyOf(history.Newest()), err
}

// Restore reissues an earlier version as the next one, to all its sites at once. If earlier is nil, it withdraws the
// policy.
func (svc *Service) Restore(
	ctx context.Context, history *issue.DocumentInfo, earlier *wire.StoredDocument,
) (noPolicy api.Policy, err error) {
	newest := history.Newest()
	// Body returns an empty body if earlier is nil.
	body, err := svc.Store.Body(earlier)
	if err != nil {
		return noPolicy, err
	}
	var draft issue.Draft
	if earlier == nil {
		draft = issue.ReissueDraft(newest, nil)
		// Terms say where and when a policy applies. A withdrawal keeps only the target sites.
		draft.Terms = &wire.Terms{
			Withdrawn: true,
			Tiers:     draft.Terms.Tiers,
			Sites:     draft.Terms.Sites,
			Labels:    draft.Terms.Labels,
		}
	} else {
		draft = issue.ReissueDraft(earlier.GetHeader(), body)
		draft.Terms.Rollout = nil
		// Base is the version that stays in force while this one waits for its start time or its dependencies.
		draft.Terms.Base = baseFor(draft.Terms, history, time.Now())
	}
	// Refuse terms that would leave some policy waiting forever for a dependency. An unfinished roll-out is exempt, so
	// that it can always be rolled back.
	err = svc.checkDependencies(issue.KeyOf(newest), draft.Terms)
	if err != nil && !issue.Unfinished(newest, history.Progress) {
		return noPolicy, err
	}
	draft.Replaces = newest.Version // publishing fails if another version has been issued meanwhile
	return svc.publish(ctx, draft)
}

// setHold pins this site to one version of a policy or, if on is false, ends the pin. Version 0 means the version that
// is now in force.
func (svc *Service) setHold(
	ctx context.Context, on bool, kind, name string, action api.PolicyAction,
) (noPolicy api.Policy, err error) {
	if err := svc.CheckEditable(kind, name); err != nil {
		return noPolicy, err
	}
	history, err := svc.find(action.Issuer, kind, name)
	if err != nil {
		return noPolicy, err
	}
	key := issue.KeyOf(history.Newest())
	out := PolicyOf(history.Newest())
	var hold *issue.Hold
	if on {
		if strings.TrimSpace(action.Why) == "" {
			return noPolicy, badRequestf("a hold needs its reason: the issuer reads it")
		}
		hold = &issue.Hold{Version: action.Version, Why: action.Why}
		if action.Version == 0 {
			hold.Version = svc.Reconciler.InForce(key)
		}
		out.Hold = &api.PolicyAction{Version: hold.Version, Why: hold.Why}
	}
	return out, svc.committedOrRefused(ctx, svc.Store.SetHold(ctx, key, hold))
}

// committedOrRefused is like Committed, for a command that the ledger (the site's replicated state) may refuse.
func (svc *Service) committedOrRefused(ctx context.Context, err error) error {
	if refusal := new(ledger.Refusal); errors.As(err, &refusal) {
		return api.Problemf(api.CodeRefused, "", "%s", refusal.Text)
	}
	return svc.Committed(ctx, err)
}

// Labels lists the labels that this site has assigned to sites.
func (svc *Service) Labels() ([]api.PolicyLabel, error) {
	labels, err := svc.Store.Labels()
	list := []api.PolicyLabel{}
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		list = append(list, api.PolicyLabel{Label: name, Sites: labels[name]})
	}
	return list, err
}

// SetLabel assigns a label to exactly the given sites. Policies that are already signed keep their sites.
func (svc *Service) SetLabel(ctx context.Context, l api.PolicyLabel) error {
	isInvalid := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' }
	if strings.IndexFunc(l.Label, unicode.IsLetter) != 0 || strings.ContainsFunc(l.Label, isInvalid) {
		return badRequestf("label %q: want a letter, then letters, digits and dashes", l.Label)
	}
	for _, s := range l.Sites {
		if _, err := svc.parseSubtreeSite("site", s); err != nil {
			return err
		}
	}
	return svc.committedOrRefused(ctx, svc.Store.SetLabel(ctx, l.Label, sortedUnique(l.Sites)))
}

func sortedUnique(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// parseSubtreeSite parses a site code, which must be in this site's subtree.
func (svc *Service) parseSubtreeSite(fieldName, code string) (identity.Site, error) {
	site, err := identity.ParseSite(code)
	if err != nil {
		return "", badRequestf("%s: %v", fieldName, err)
	}
	if !svc.Tree.Contains(svc.Site, site) {
		return "", api.Problemf(api.CodeRefused, "", "%s %s is not in the subtree of %s", fieldName, site, svc.Site)
	}
	return site, nil
}
