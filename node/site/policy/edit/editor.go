package edit

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"
	"sync"

	"fengsui/analyze/sigma"
	"fengsui/analyze/signature"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/coverage"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/listfile"
	"fengsui/node/site/policy/rollout"
)

// Editor previews, compares and rolls back the policy documents of one site, such as rule sets and block lists. All
// exported fields are required.
//
// A version of a document has content, targets (the sites that get it) and terms (the conditions on where and when it
// is in force). A roll-out introduces a version gradually, in waves of sites.
type Editor struct {
	Rollouts *rollout.Service
	Runner   *dryrun.Runner
	Issue    func(context.Context, api.PolicyRequest) (api.Policy, error)
	// Builtin returns the built-in rules that are in force.
	Builtin func() ([]signature.Source, []sigma.File)
	Values  map[string][]string // values of placeholders in Sigma rules
	// Formats holds the table format of each kind of policy that may be imported from a table.
	Formats map[string]listfile.Format
	// Checks holds the validation function of each kind of policy, which runs before signing. A request's force option
	// does not skip it.
	Checks map[string]func(name string, body []byte) error
	// Normalizers rewrite the text of a kind of policy to the spellings that sites of every release read.
	Normalizers map[string]func(text string) string
	// Coverage returns the index of the site's own addresses.
	Coverage func() (*coverage.Index, error)

	mu sync.Mutex
	// cachedOverrides holds the site's overrides (local changes to individual rules) with their most recently computed
	// effects.
	cachedOverrides *layer
}

// versionText returns the text of a version. If the body cannot be decoded, the text is empty and there is no error.
// Such a version thus counts as having no entries, and CheckShrink lets it be replaced.
func (e *Editor) versionText(d *wire.StoredDocument) (string, error) {
	body, err := e.Rollouts.Store.Body(d)
	text, _ := policy.Text(body)
	return text, err
}

// versions lists the retained versions of a document, newest first.
func (e *Editor) versions(key issue.Key) ([]*wire.StoredDocument, error) {
	d, err := e.Rollouts.Store.DocumentInfo(key)
	if err != nil {
		return nil, err
	}
	return d.Versions, nil
}

// newestOwn returns the newest version of one of this site's documents with its text, or nil if there is none.
func (e *Editor) newestOwn(kind, name string) (*wire.Document, string, error) {
	list, err := e.versions(issue.Key{Issuer: e.Rollouts.Site, Kind: kind, Name: name})
	if err != nil || len(list) == 0 {
		return nil, "", err
	}
	text, err := e.versionText(list[0])
	return list[0].GetHeader(), text, err
}

// CheckShrink refuses a request that would remove half or more of a document's entries, unless the request confirms the
// removal. Such a request usually comes from a truncated file or the wrong file.
func (e *Editor) CheckShrink(r api.PolicyRequest) error {
	// r.Shrink confirms any removal. r.Empty confirms only a body that is empty.
	confirmedEmpty := func() bool { return r.Empty && policy.Empty(r.Body) }
	if r.Shrink || confirmedEmpty() {
		return nil
	}
	_, old, err := e.newestOwn(r.Kind, r.Name)
	if err != nil {
		return err
	}
	text, _ := policy.Text(r.Body) // An unreadable body counts as empty; see Editor.versionText.
	if before, after := countEntries(r.Kind, old), countEntries(r.Kind, text); shrinks(before, after) {
		return api.Problemf(api.CodeShrinks, `if that is meant, add --shrink (in the API "shrink": true)`,
			"%s %s would shrink from %d entries to %d", r.Kind, r.Name, before, after)
	}
	return nil
}

// Preview compares a request with the version that it would replace, and checks the rules that are listed as new.
func (e *Editor) Preview(ctx context.Context, r api.PolicyRequest) (out api.PolicyChanges, err error) {
	text, err := policy.Text(r.Body)
	if err != nil {
		return out, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	newest, old, err := e.newestOwn(r.Kind, r.Name)
	if err != nil {
		return out, err
	}
	out = compare(r.Kind, old, text)
	out.From = newest.GetVersion()
	// An error in the request's terms is ignored here, because it is reported when the request is checked or issued.
	out.ScopeChange, _ = e.Rollouts.CompareScope(ctx, r)
	// Removing a bad rule should not wait for waves.
	if out.Added+out.Changed > 0 {
		out.SitesAtOnce = e.Rollouts.CountSitesAtOnce(ctx, r)
	}
	if r.Kind == policy.KindRuleset {
		out.Mistakes = e.ruleErrors(out.Changes)
	}
	// For a block list, report which of the site's own addresses it would block.
	out.Covers, err = e.ownAddressesBlocked(r.Kind, text)
	if err == nil {
		// Mark the changes that have no effect, because another list covers the same entry.
		err = e.markCoveredElsewhere(ctx, r, text, out.Changes)
	}
	return out, cmp.Or(err, ctx.Err())
}

// ruleErrors returns the errors in the new rules. It compiles all of them together to find the refused ones. It then
// checks each refused rule alone, which gives the detailed errors.
func (e *Editor) ruleErrors(changes []api.PolicyChange) (list []api.RuleMistake) {
	var text strings.Builder
	for _, c := range changes {
		// Remove any trailing backslash, which would join the next line. Line n of the text is then changes[n-1].
		text.WriteString(strings.TrimRight(c.New, "\\ \t\f\v\r") + "\n")
	}
	_, refusals := signature.Compile([]signature.Source{{Text: text.String()}}, e.Runner.CurrentOptions())
	for _, refusal := range refusals {
		c := changes[refusal.Line-1]
		for _, mistake := range e.Runner.Check(c.New) {
			mistake.Line = c.Line
			list = append(list, mistake)
		}
	}
	return list
}

// findVersions returns the versions numbered from and to of a document, as older and newer.
//
// If to is 0, newer is the newest version. If from is 0, older is the latest version before newer that differs from it,
// or nil if none does. Identical versions are skipped because a change of the signing keys reissues every document.
func (e *Editor) findVersions(key issue.Key, from, to uint64) (older, newer *wire.StoredDocument, err error) {
	list, err := e.versions(key)
	if err != nil {
		return nil, nil, err
	}
	if len(list) == 0 {
		return nil, nil, api.Problemf(api.CodeNotFound, "see: fengsui policy list", "%s has issued no policy %s/%s",
			key.Issuer, key.Kind, key.Name)
	}
	// The list is newest first, so newer is found before older.
	for _, d := range list {
		h := d.GetHeader()
		seekingDefaultOlder := from == 0 && older == nil && newer != nil
		if h.GetVersion() == from || (seekingDefaultOlder && versionsDiffer(h, newer.GetHeader())) {
			older = d
		}
		seekingDefaultNewer := to == 0 && newer == nil
		if h.GetVersion() == to || seekingDefaultNewer {
			newer = d
		}
	}
	namedOlderMissing := from != 0 && older == nil
	if newer == nil || namedOlderMissing {
		return nil, nil, versionNotKeptError(list)
	}
	return older, newer, nil
}

// Changes compares two versions of a document; see findVersions for from and to. If issuer is empty, it uses the
// nearest site, this one or one above, that has issued a document with that name.
func (e *Editor) Changes(
	_ context.Context, issuer, kind, name string, from, to uint64,
) (out api.PolicyChanges, err error) {
	all, err := e.Rollouts.Store.Documents()
	if err != nil {
		return out, err
	}
	key := issue.Key{Issuer: e.Rollouts.Site, Kind: kind, Name: name}
	// The documents are sorted by the issuer's site code, which puts higher sites first. The last match is therefore
	// that of the nearest site.
	for _, d := range all {
		if k := issue.KeyOf(d.GetHeader()); k.Kind == kind && k.Name == name {
			key = k
		}
	}
	if issuer != "" {
		key.Issuer = identity.Site(issuer)
	}
	older, newer, err := e.findVersions(key, from, to)
	if err != nil {
		return out, err
	}
	before, err := e.versionText(older)
	if err != nil {
		return out, err
	}
	after, err := e.versionText(newer)
	if err != nil {
		return out, err
	}
	out = compare(kind, before, after)
	out.From = older.GetHeader().GetVersion()
	out.To = newer.GetHeader().GetVersion()
	out.Covers, err = e.ownAddressesBlocked(kind, after)
	return out, err
}

// versionsDiffer reports whether two versions differ in content, targets or terms. It ignores how the roll-out is
// divided into waves.
func versionsDiffer(a, b *wire.Document) bool {
	x := rollout.PolicyOf(a)
	y := rollout.PolicyOf(b)
	return x.Digest != y.Digest || !slices.Equal(x.Targets, y.Targets) || !reflect.DeepEqual(x.Terms, y.Terms)
}

// Rollback restores an earlier version. Because version numbers never decrease, it issues that version's content,
// targets and terms as a new version. r.To names the earlier version.
//
// If r.To is 0 and a roll-out is in progress, Rollback restores the roll-out's base, which is the version that the
// remaining sites still have. A version whose roll-out never finished is restored only if r.To names it.
func (e *Editor) Rollback(
	ctx context.Context, kind, name string, r api.RollbackRequest,
) (noPolicy api.Policy, err error) {
	// OwnPolicy loads this site's document. It fails if r.Replaces names a version that is no longer the newest.
	d, err := e.Rollouts.OwnPolicy(kind, name, r.Replaces)
	if err != nil {
		return noPolicy, err
	}
	newest := d.Newest()
	target := d.Version(r.To)
	if r.To == 0 && issue.Unfinished(newest, d.Progress) {
		return e.Rollouts.Restore(ctx, d, d.Version(issue.TermsOf(newest).Base))
	}
	// If no version was named, take the newest one that differs and whose roll-out was finished.
	for _, v := range d.Versions {
		if r.To == 0 && target == nil && versionsDiffer(v.GetHeader(), newest) &&
			!issue.Unfinished(v.GetHeader(), d.Progress) {
			target = v
		}
	}
	if target == nil && r.To != 0 {
		return noPolicy, versionNotKeptError(d.Versions)
	}
	if target == nil {
		return noPolicy, api.Problemf(api.CodeConflict, "to deactivate it: fengsui policy withdraw",
			"%s %s has no earlier content", kind, name)
	}
	body, err := e.Rollouts.Store.Body(target)
	if err != nil {
		return noPolicy, err
	}
	if err := e.CheckShrink(api.PolicyRequest{Kind: kind, Name: name, Body: body, Shrink: r.Shrink}); err != nil {
		return noPolicy, err
	}
	return e.Rollouts.Restore(ctx, d, target)
}

func versionNotKeptError(list []*wire.StoredDocument) error {
	return api.Problemf(api.CodeNotFound, "", "that version of %s is not here: the oldest kept is %d, the newest %d",
		issue.KeyOf(list[0].GetHeader()), list[len(list)-1].GetHeader().GetVersion(), list[0].GetHeader().GetVersion())
}
