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
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/reconciler"
)

// Service works on the policies of one site. All fields are required.
type Service struct {
	Site       identity.Site
	Tree       *topology.Lineage
	Shelf      issue.Store
	Publisher  *issue.Publisher
	Reconciler *reconciler.Manager
	Hub        *query.Hub
	Blobs      *blob.Store
	Logger     *slog.Logger

	Topology    func(context.Context) (api.TopologySite, error)
	Departed    func() (func(site, node string) bool, error)
	Editable    func(kind, name string) error // refuses what the program issues itself
	Leads       func() bool
	LeadChanged func() <-chan struct{}
	// Committed is given the outcome of every proposal. It waits until this node can read what was written, or words the error for a caller of the API.
	Committed func(context.Context, error) error
}

func wrong(format string, args ...any) error {
	return api.Problemf(api.CodeBadRequest, "", format, args...)
}

// Issue signs and commits a document, unless sites would lose it by oversight, this node would refuse it, or it costs too much.
func (d *Service) Issue(ctx context.Context, r api.PolicyRequest) (none api.Policy, err error) {
	draft, _, err := d.draft(ctx, r)
	if err != nil {
		return none, err
	}
	if !r.Shrink {
		switch left, err := d.leaves(ctx, draft); {
		case err != nil:
			return none, err
		case len(left) > 0:
			return none, api.Problemf(api.CodeShrinks, `if that is meant, add --shrink (in the API "shrink": true); to try it at some sites first, use --canary`,
				"%s %s would go out of force at %d of its sites, such as %s", r.Kind, r.Name, len(left), left[0])
		}
	}
	if !r.Force {
		if err := d.Vet(ctx, r); err != nil {
			return none, err
		}
	}
	return d.publish(ctx, draft)
}

// Vet refuses a document that this node would refuse, or that costs too much.
func (d *Service) Vet(ctx context.Context, r api.PolicyRequest) error {
	switch here, err := d.Reconciler.CheckDraft(ctx, d.key(r.Kind, r.Name), r.Body, false); {
	case err != nil:
		return err
	case here.Reason != "":
		hint := "nothing was signed"
		if d.mayApplyElsewhere(ctx, r) {
			hint += `; where other sites differ from this one, add --force (in the API "force": true)`
		}
		return api.Problemf(api.CodeBadRequest, hint, "%s %s would be refused: %s%s", r.Kind, r.Name, wire.Clip(here.Reason), punctuation(r))
	case here.Cost > dryrun.CostMax:
		return api.Problemf(api.CodeBadRequest, "`fengsui rules profile` names the costly rules; --force signs it all the same",
			"with %s %s the rules would cost %d steps a packet, over the limit of %d", r.Kind, r.Name, here.Cost, dryrun.CostMax)
	}
	return nil
}

// mayApplyElsewhere tells whether another site could take a document that this node refuses, so that forcing it is of use.
func (d *Service) mayApplyElsewhere(ctx context.Context, r api.PolicyRequest) bool {
	text, unreadable := policy.Text(r.Body)
	_, sites, err := d.draft(ctx, r)
	if unreadable != nil || err != nil || !slices.ContainsFunc(sites, func(s api.TopologySite) bool { return s.Site != d.Site.String() }) {
		return false
	}
	switch r.Kind {
	case policy.KindBlocklist, policy.KindRuleset, policy.KindSigma: // protected addresses, variables and placeholders are each site's own
		return punctuation(r) == ""
	}
	return d.Reconciler.AcceptsAlone(d.key(r.Kind, r.Name), []byte(text))
}

// punctuation names a full-width mark in a YAML document, of which the parser only sees the effects.
func punctuation(r api.PolicyRequest) string {
	if slices.Contains([]string{policy.KindPlan, policy.KindWebsites, policy.KindPacks, policy.KindSigma, policy.KindScenario, policy.KindBusiness}, r.Kind) {
		for _, file := range sigma.Unbundle(r.Name, r.Body) {
			if p := config.WidePunctuation(file.Text); p != nil {
				return fmt.Sprintf("; %s:%d:%d: %s", file.Name, p.Line, p.Column, p.Text)
			}
		}
	}
	return ""
}

func (d *Service) publish(ctx context.Context, draft issue.Draft) (api.Policy, error) {
	doc, err := d.Publisher.Issue(ctx, draft)
	if err := d.Committed(ctx, err); err != nil {
		return api.Policy{}, err
	}
	return PolicyOf(doc), nil
}

func (d *Service) key(kind, name string) issue.Key {
	return issue.Key{Issuer: d.Site, Kind: kind, Name: name}
}

// Own returns a document that people of this site have issued. A version other than 0 must be its newest.
func (d *Service) Own(kind, name string, version uint64) (*issue.DocumentInfo, error) {
	if err := d.Editable(kind, name); err != nil {
		return nil, err
	}
	dossier, err := d.Shelf.DocumentInfo(d.key(kind, name))
	switch {
	case err != nil:
		return nil, err
	case dossier.Newest() == nil && d.forgotten(kind, name):
		_, err = d.find(d.Site.String(), kind, name) // words it
		return nil, cmp.Or(err, wrong("%s %s has just been issued: try again", kind, name))
	case dossier.Newest() == nil:
		return nil, api.Problemf(api.CodeNotFound, "see: fengsui policy list; one from above can only be held", "%s has issued no policy %s/%s", d.Site, kind, name)
	case version != 0 && version != dossier.Newest().Version:
		return nil, api.Problemf(api.CodeConflict, "look at what came since", "%s %s is at version %d, not %d", kind, name, dossier.Newest().Version, version)
	}
	return dossier, nil
}

// forgotten tells that sites below hold a document of this site of which it has no version, as after a restore.
func (d *Service) forgotten(kind, name string) bool {
	dossier, err := d.Shelf.DocumentInfo(d.key(kind, name))
	if err != nil || dossier.Newest() != nil {
		return false
	}
	highest, err := d.Shelf.Highest(d.key(kind, name))
	return err == nil && highest > 0
}

// Act does one of pause, resume, withdraw, hold and release.
func (d *Service) Act(ctx context.Context, verb, kind, name string, r api.PolicyAct) (none api.Policy, err error) {
	if verb == "hold" || verb == "release" {
		return d.hold(ctx, verb == "hold", kind, name, r)
	}
	if verb == "withdraw" && r.Version == 0 && d.Editable(kind, name) == nil && d.forgotten(kind, name) {
		return d.publish(ctx, issue.Draft{Kind: kind, Name: name, Terms: &wire.Terms{Withdrawn: true}})
	}
	dossier, err := d.Own(kind, name, r.Version)
	if err != nil {
		return none, err
	}
	if verb == "withdraw" {
		return d.Restore(ctx, dossier, nil)
	}
	progress, pause := dossier.Current(), verb == "pause"
	if !issue.Unfinished(dossier.Newest(), progress) {
		return none, api.Problemf(api.CodeConflict, "see: fengsui policy status", "%s %s version %d is not rolling out", kind, name, dossier.Newest().Version)
	}
	if progress.Paused != pause {
		if progress.Paused = pause; !pause {
			excuse(progress)
		}
		err = d.advance(ctx, dossier, progress)
	}
	return PolicyOf(dossier.Newest()), err
}

// Restore issues an earlier version as the next one, for all its sites at once. Without one it withdraws the document.
func (d *Service) Restore(ctx context.Context, dossier *issue.DocumentInfo, earlier *wire.StoredDocument) (none api.Policy, err error) {
	newest := dossier.Newest()
	body, err := d.Shelf.Body(earlier)
	if err != nil {
		return none, err
	}
	var draft issue.Draft
	if earlier == nil {
		draft = issue.ReissueDraft(newest, nil)
		draft.Terms = &wire.Terms{Withdrawn: true, Tiers: draft.Terms.Tiers, Sites: draft.Terms.Sites, Labels: draft.Terms.Labels}
	} else {
		draft = issue.ReissueDraft(earlier.GetHeader(), body)
		draft.Terms.Rollout = nil
		draft.Terms.Base = baseFor(draft.Terms, dossier, time.Now())
	}
	if err := d.checkNeeds(issue.KeyOf(newest), draft.Terms); err != nil && !issue.Unfinished(newest, dossier.Progress) { // nothing bars the way back from a roll-out
		return none, err
	}
	draft.Replaces = newest.Version
	return d.publish(ctx, draft)
}

func (d *Service) hold(ctx context.Context, on bool, kind, name string, r api.PolicyAct) (none api.Policy, err error) {
	if err := d.Editable(kind, name); err != nil {
		return none, err
	}
	dossier, err := d.find(r.Issuer, kind, name)
	if err != nil {
		return none, err
	}
	key, out := issue.KeyOf(dossier.Newest()), PolicyOf(dossier.Newest())
	var hold *issue.Hold
	if on {
		if strings.TrimSpace(r.Why) == "" {
			return none, wrong("a hold needs its reason: the issuer reads it")
		}
		if hold = (&issue.Hold{Version: r.Version, Why: r.Why}); r.Version == 0 {
			hold.Version = d.Reconciler.InForce(key)
		}
		out.Hold = &api.PolicyAct{Version: hold.Version, Why: hold.Why}
	}
	return out, d.decided(ctx, d.Shelf.SetHold(ctx, key, hold))
}

// decided is Committed for a command that the table may refuse.
func (d *Service) decided(ctx context.Context, err error) error {
	if refusal := new(ledger.Refusal); errors.As(err, &refusal) {
		return api.Problemf(api.CodeRefused, "", "%s", refusal.Text)
	}
	return d.Committed(ctx, err)
}

// Labels lists the labels that this site has given.
func (d *Service) Labels() ([]api.PolicyLabel, error) {
	labels, err := d.Shelf.Labels()
	list := []api.PolicyLabel{}
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		list = append(list, api.PolicyLabel{Label: name, Sites: labels[name]})
	}
	return list, err
}

// SetLabel gives a label to these sites and no others. Documents that are signed already keep their sites.
func (d *Service) SetLabel(ctx context.Context, l api.PolicyLabel) error {
	odd := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' }
	if strings.IndexFunc(l.Label, unicode.IsLetter) != 0 || strings.ContainsFunc(l.Label, odd) {
		return wrong("label %q: want a letter, then letters, digits and dashes", l.Label)
	}
	for _, s := range l.Sites {
		if _, err := d.below("site", s); err != nil {
			return err
		}
	}
	return d.decided(ctx, d.Shelf.SetLabel(ctx, l.Label, distinct(l.Sites)))
}

func distinct(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// below reads the code of a site under this one's command.
func (d *Service) below(what, code string) (identity.Site, error) {
	site, err := identity.ParseSite(code)
	if err != nil {
		return "", wrong("%s: %v", what, err)
	}
	if !d.Tree.Contains(d.Site, site) {
		return "", api.Problemf(api.CodeRefused, "", "%s %s is not in the subtree of %s", what, site, d.Site)
	}
	return site, nil
}
