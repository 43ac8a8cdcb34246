package edit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/override"
	"fengsui/analyze/sigma"
	sigmarule "fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature"
	"fengsui/cascade/issue"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollout"
	"fengsui/node/site/policy/rulefile"
)

// overridesName is the name of the policy that holds a site's overrides, unless a request names another. An override
// changes detection rules without editing their source, for example by disabling a rule or setting its level. An
// override policy, also called an override list, has one override per line.
const overridesName = "local"

// SortOverrides sorts override policies into the order in which they apply. In a conflict, the last one wins.
//
// The policies of a site come after those of the sites above it, so the nearest site wins. A mandatory policy is
// binding on the sites below its issuer. Mandatory policies come after all others and in the reverse order, so among
// them the highest site wins.
func SortOverrides(docs []policy.Document, store issue.Store, tree *topology.Lineage) {
	rank := map[policy.Key]int{}
	for _, d := range docs {
		issuer := identity.Site(d.Issuer)
		for _, other := range docs {
			if other.Issuer != d.Issuer && tree.Above(identity.Site(other.Issuer), issuer) {
				// The rank is the number of documents from sites above the issuer.
				rank[d.Key]++
			}
		}
		history, err := store.DocumentInfo(issue.Key{Issuer: issuer, Kind: d.Kind, Name: d.Name})
		// A draft has no stored version, and so does not count as mandatory.
		if err == nil && issue.TermsOf(history.Version(d.Version).GetHeader()).Mandatory {
			// This moves mandatory policies after all others, and reverses their order.
			rank[d.Key] = 2*len(docs) - rank[d.Key]
		}
	}
	slices.SortFunc(docs, func(a, b policy.Document) int {
		return cmp.Or(cmp.Compare(rank[a.Key], rank[b.Key]), strings.Compare(a.Name, b.Name))
	})
}

// ruleSet is a source of signatures. A built-in one has no issuer.
type ruleSet struct {
	signature.Source
	issuer, name string
	version      uint64
}

func (e *Editor) ruleSets() (sets []ruleSet, err error) {
	all, err := e.Rollouts.Store.Documents()
	if err != nil {
		return nil, err
	}
	for _, d := range all {
		if h := d.GetHeader(); h.GetKind() == policy.KindRuleset {
			text, err := e.versionText(d)
			if err != nil {
				return nil, err
			}
			sets = append(sets, ruleSet{
				Source:  signature.Source{Name: issue.KeyOf(h).String(), Text: text},
				issuer:  h.GetIssuer(),
				name:    h.GetName(),
				version: h.GetVersion(),
			})
		}
	}
	// Builtin returns the built-in signatures and the built-in Sigma rules.
	builtin, _ := e.Builtin()
	for _, s := range builtin {
		sets = append(sets, ruleSet{Source: s, name: s.Name})
	}
	return sets, nil
}

// inForce loads the documents of a kind that apply to this site.
func (e *Editor) inForce(ctx context.Context, kind string) (docs []policy.Document, err error) {
	// Each result lists the usable versions of one policy, the newest first.
	policies, err := e.Rollouts.Reconciler.EligibleVersions()
	if err != nil {
		return nil, err
	}
	for _, p := range policies {
		if p.Kind != kind {
			continue
		}
		body, err := p.Load(ctx, p.Versions[0])
		if err != nil {
			return nil, err
		}
		text, _ := policy.Text(body) // An unreadable body counts as empty; see Editor.versionText.
		docs = append(docs, policy.Document{Key: p.Key, Version: p.Versions[0], Body: []byte(text)})
	}
	return docs, nil
}

// sigmaFiles lists the built-in Sigma rules and those in force, except for the policy with the key excluded. The zero
// key excludes nothing.
func (e *Editor) sigmaFiles(ctx context.Context, excluded policy.Key) ([]sigma.File, error) {
	docs, err := e.inForce(ctx, policy.KindSigma)
	_, files := e.Builtin()
	files = slices.Clone(files)
	for _, d := range docs {
		if d.Key != excluded {
			for _, f := range sigma.Unbundle(d.Name, d.Body) {
				files = append(files, sigma.File{Name: d.Key.String() + ": " + f.Name, Text: f.Text})
			}
		}
	}
	return files, err
}

// layer holds the overrides in force, as a layer on top of the rule sets. changes are the parsed overrides, and effects
// says how each affected signature was changed. options are the compile options after the overrides.
type layer struct {
	cacheKey string // identifies the versions of the rule sets and overrides from which it was computed
	changes  []override.Change
	list     []api.RuleOverride // the API form of changes, in the same order
	effects  map[override.Place]override.Effect
	options  signature.Options
}

// overrideLayer applies the overrides in force to the rule sets. The last result is cached, because the console
// searches rules on every keystroke.
func (e *Editor) overrideLayer(ctx context.Context, sets []ruleSet) (*layer, error) {
	docs, err := e.inForce(ctx, policy.KindOverrides)
	if err != nil {
		return nil, err
	}
	SortOverrides(docs, e.Rollouts.Store, e.Rollouts.Tree)
	result := &layer{}
	var sources []signature.Source
	for _, s := range sets {
		sources = append(sources, s.Source)
		result.cacheKey = result.cacheKey + fmt.Sprintln(s.Name, s.version, len(s.Text))
	}
	for _, d := range docs {
		result.cacheKey += fmt.Sprintln(d.Key, d.Version)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.cachedOverrides != nil && e.cachedOverrides.cacheKey == result.cacheKey {
		return e.cachedOverrides, nil
	}
	for _, d := range docs {
		changes, _ := override.Parse(string(d.Body)) // the nodes report parse errors when they apply the policy
		for _, c := range changes {
			result.changes = append(result.changes, c)
			result.list = append(result.list, toRuleOverride(d.Key, c))
		}
	}
	res := override.Apply(sources, e.Runner.CurrentOptions(), result.changes)
	for i, o := range res.Outcomes {
		// Such a selector names one rule. There is no list of those rules to look it up in.
		if result.changes[i].ForAlerts() {
			o.Matched = 1
		}
		setOutcome(&result.list[i], o)
	}
	result.effects = res.Effects
	result.options = res.Options
	e.cachedOverrides = result
	return result, nil
}

func toRuleOverride(key policy.Key, c override.Change) api.RuleOverride {
	return api.RuleOverride{
		Issuer:   key.Issuer,
		Name:     key.Name,
		Text:     c.String(),
		Action:   c.Action,
		Selector: c.Selector,
		Value:    c.Value,
		With:     c.With, // the replacement, if Value is a pattern to replace in the rules
		Note:     c.Note,
	}
}

// setOutcome copies the effect of an override into its API form. Matched counts the selected rules. Of these, Kept
// counts the disabled rules that keep running because others need them, and Failed those that stay unchanged because
// the engine would reject the result. Reason explains the first failure.
func setOutcome(into *api.RuleOverride, o override.Outcome) {
	into.Matched = o.Matched
	into.Kept = o.Kept
	into.Failed = o.Failed
	into.Reason = o.Reason
}

// Overrides lists the overrides in force at this site, in the order in which they apply, each with the number of rules
// that it selects.
func (e *Editor) Overrides(ctx context.Context) ([]api.RuleOverride, error) {
	sets, err := e.ruleSets()
	if err != nil {
		return nil, err
	}
	l, err := e.overrideLayer(ctx, sets)
	if err != nil {
		return nil, err
	}
	list := append([]api.RuleOverride{}, l.list...)
	// The layer has counts only for signatures. Overrides of Sigma rules, if there are any, are counted below.
	if !slices.ContainsFunc(l.changes, override.Change.ForSigma) {
		return list, nil
	}
	files, err := e.sigmaFiles(ctx, policy.Key{})
	// Values holds the values of the placeholders in Sigma rules.
	set, _ := sigma.Compile(files, sigmarule.Options{Values: e.Values}) // the nodes report refused rules
	for i, o := range override.ApplySigma(set, l.changes) {
		if l.changes[i].ForSigma() {
			setOutcome(&list[i], o)
		}
	}
	return list, err
}

// ChangeOverrides issues the next version of one of this site's override lists. Comments and other lines are preserved.
func (e *Editor) ChangeOverrides(ctx context.Context, r api.OverrideRequest) (out api.OverrideResult, err error) {
	added, err := parseAdded(r)
	if err != nil {
		return out, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if len(added)+len(r.Remove) == 0 {
		return out, api.Problemf(api.CodeBadRequest, "", "there is no override to add or to remove")
	}
	r.Name = cmp.Or(r.Name, defaultListFor(added, r.Remove))
	if err := e.Rollouts.Publisher.AwaitGate(ctx); err != nil {
		return out, api.LedgerProblem(err)
	}
	// If this site has no such list yet, the document is nil and the text is empty.
	current, text, err := e.newestOwn(policy.KindOverrides, r.Name)
	if err != nil {
		return out, err
	}
	if history, err := e.Rollouts.Store.DocumentInfo(issue.KeyOf(current)); err != nil {
		return out, err
	} else if issue.Unfinished(current, history.Progress) {
		// Refuse while the current version is still rolling out. A new version would contain its changes, and would
		// send them to all sites at once.
		return out, api.Problemf(api.CodeConflict, "let it finish, or roll it back",
			"version %d of the overrides %s is rolling out", current.GetVersion(), r.Name)
	}
	text, out.Removed, err = editOverrideList(text, added, r.Remove)
	if err != nil {
		return out, err
	}
	out.Policy, err = e.Issue(ctx, api.PolicyRequest{
		Kind:     policy.KindOverrides,
		Name:     r.Name,
		Body:     []byte(text),
		Targets:  current.GetTargets(),
		Terms:    rollout.PolicyOf(current).Terms,
		Replaces: current.GetVersion(),
		// Shrink and Empty confirm that the list may lose half or all of its entries.
		Shrink: true,
		Empty:  true,
	})
	if err != nil {
		return out, err
	}
	out.Added = []api.RuleOverride{}
	if len(added) == 0 {
		return out, nil
	}
	// Report each added override with the number of rules that it selects.
	all, err := e.Overrides(ctx)
	key := policy.Key{Issuer: out.Policy.Issuer, Name: r.Name}
	inForceByText := map[string]api.RuleOverride{}
	for _, o := range all {
		if o.Issuer == key.Issuer && o.Name == key.Name {
			inForceByText[o.Text] = o
		}
	}
	for _, c := range added {
		// An added override is not in force here if the list is meant for other sites. It is then listed without
		// counts.
		out.Added = append(out.Added, cmp.Or(inForceByText[c.String()], toRuleOverride(key, c)))
	}
	return out, err
}

// parseAdded parses the overrides that a request adds. Two overrides have the same subject if the later one completely
// replaces the earlier one. Only the last override of each subject is kept.
func parseAdded(r api.OverrideRequest) ([]override.Change, error) {
	changes, err := rulefile.Overrides(inputsOf(r.Files))
	if err != nil {
		return nil, err
	}
	for _, line := range r.Add {
		c, err := override.ParseLine(line)
		if err != nil {
			return nil, err
		}
		changes = append(changes, c)
	}
	seen := map[string]bool{}
	var kept []override.Change
	for _, c := range slices.Backward(changes) {
		if !seen[c.Subject()] {
			seen[c.Subject()] = true
			kept = append(kept, c)
		}
	}
	slices.Reverse(kept)
	return kept, nil
}

// editOverrideList returns a list without the removed or replaced lines, and with the added ones at its end.
func editOverrideList(text string, added []override.Change, remove []string) (edited string, removed int, err error) {
	replacedSubjects := map[string]bool{}
	found := make([]bool, len(remove))
	for _, c := range added {
		replacedSubjects[c.Subject()] = true
	}
	var matchers []func(override.Change) bool
	for _, spec := range remove {
		// MatcherFor returns a predicate for the overrides that the text refers to.
		matchers = append(matchers, override.MatcherFor(spec))
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		c, err := override.ParseLine(strings.TrimPrefix(line, "\ufeff"))
		isRemoved := false
		for i, matches := range matchers {
			if err == nil && matches(c) {
				found[i] = true
				isRemoved = true
			}
		}
		isOverride := err == nil // any other line, such as a comment, is kept
		if isRemoved {
			removed++
		} else if !isOverride || !replacedSubjects[c.Subject()] {
			b.WriteString(strings.TrimRight(line, "\r\n") + "\n")
		}
	}
	if i := slices.Index(found, false); i >= 0 {
		return "", 0, api.Problemf(api.CodeNotFound,
			"see: fengsui override list; one from a site above is undone by adding its opposite",
			"this site has no override %.200q", remove[i])
	}
	for _, c := range added {
		b.WriteString(c.String() + "\n")
	}
	return b.String(), removed, nil
}
