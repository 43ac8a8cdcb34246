package rollout

import (
	"bytes"
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/site/policy"
)

const (
	defaultObservationPeriod = 5 * time.Minute
	maxObservationPeriod     = 7 * 24 * time.Hour
	maxYearsAhead            = 100 // limited because times are stored in nanoseconds
)

// tiers returns the names of the tiers, which are the levels of the tree of sites. issue.Tier numbers them from 1.
func tiers() []string { return []string{"province", "city", "county"} }

// buildDraft converts a request to the draft that is signed, and lists its target sites. A draft is a new version of a
// policy, such as a rule set, that this site issues to the sites of its subtree. The draft's terms say where and when
// the policy applies, and which other policies it depends on (Needs).
func (svc *Service) buildDraft(
	ctx context.Context, r api.PolicyRequest,
) (draft issue.Draft, sites []api.TopologySite, err error) {
	if err := svc.CheckEditable(r.Kind, r.Name); err != nil {
		return draft, nil, err
	}
	history, err := svc.Store.DocumentInfo(svc.key(r.Kind, r.Name))
	if err != nil {
		return draft, nil, err
	}
	r, err = inheritScope(r, history.Newest())
	if err != nil {
		return draft, nil, err
	}
	draft = issue.Draft{Kind: r.Kind, Name: r.Name, Body: r.Body, Replaces: r.Replaces}
	for _, t := range r.Targets {
		// a target always includes its subtree, with or without "/*"
		site, err := svc.parseSubtreeSite("target", strings.TrimSuffix(t, "/*"))
		if err != nil {
			return draft, nil, err
		}
		draft.Targets = append(draft.Targets, site)
	}
	labels, err := svc.Store.Labels()
	if err != nil {
		return draft, nil, err
	}
	draft.Terms, err = svc.buildTerms(svc.key(r.Kind, r.Name), r.Terms, labels)
	if err != nil {
		return draft, nil, err
	}
	// The table of sites issues settings for a site without those below it, which no request can say.
	if old := issue.TermsOf(history.Newest()); len(old.Labels)+len(r.Terms.Labels) == 0 && !old.Withdrawn &&
		len(r.Targets) > 0 && slices.Equal(r.Targets, history.Newest().GetTargets()) {
		draft.Terms.Sites = old.Sites
	}
	// The header holds the draft's targets and terms, which together select the sites.
	header, err := draft.Header(svc.Site)
	if err != nil {
		return draft, nil, badRequestf("%v", err)
	}
	all, err := svc.subtreeSites(ctx)
	if err != nil {
		return draft, nil, err
	}
	sites = svc.targetSites(header, all)
	hasFilters := len(r.Terms.Labels)+len(r.Terms.Tiers) > 0
	if len(sites) == 0 && (hasFilters || r.Rollout != nil) {
		return draft, nil, badRequestf("no site of the subtree of %s meets all of these targets, tiers and labels",
			svc.Site)
	}
	if r.Rollout != nil {
		draft.Terms.Rollout, err = svc.planWaves(r.Kind, r.Rollout, sites, labels)
		if err != nil {
			return draft, nil, err
		}
		draft.Terms.Rollout.Begins = max(time.Now().UnixNano(), draft.Terms.NotBefore)
	}
	draft.Terms.Base = baseFor(draft.Terms, history, time.Now())
	documents, err := svc.Store.CountDocuments()
	if err != nil {
		return draft, nil, err
	}
	return draft, sites, checkTableLimits(history, documents, r.Terms.From)
}

// Sites lists the target sites of a request.
func (svc *Service) Sites(ctx context.Context, r api.PolicyRequest) (codes []string, err error) {
	_, sites, err := svc.buildDraft(ctx, r)
	for _, s := range sites {
		codes = append(codes, s.Site)
	}
	return codes, err
}

// CountSitesAtOnce returns the number of target sites of a request that should rather go in waves, and otherwise 0.
func (svc *Service) CountSitesAtOnce(ctx context.Context, r api.PolicyRequest) int {
	const manySites = 3
	if r.Rollout != nil || !slices.Contains([]string{policy.KindRuleset, policy.KindSigma, policy.KindScenario}, r.Kind) {
		return 0
	}
	_, sites, err := svc.buildDraft(ctx, r)
	if err != nil || len(sites) < manySites || len(svc.waveOrder(r.Kind, sites, nil)) == 0 {
		return 0
	}
	return len(sites)
}

// baseFor returns the base version for a new version with the terms t. A new version may have to wait at a site: for
// the site's turn in a gradual roll-out, for its start time, or for its dependencies. The base is the version that
// stays in force meanwhile. It is the newest version that has reached all sites and whose start time has come. baseFor
// returns 0 if the terms involve no waiting, or if there is no such version.
func baseFor(t *wire.Terms, history *issue.DocumentInfo, now time.Time) uint64 {
	if t.Rollout == nil && t.NotBefore <= now.UnixNano() && len(t.Needs) == 0 {
		return 0
	}
	for _, v := range history.Versions { // newest first
		h := v.GetHeader()
		if hasReachedAllSites(h, history) && issue.TermsOf(h).NotBefore <= now.UnixNano() {
			return h.GetVersion()
		}
	}
	return 0
}

// hasReachedAllSites reports whether a version's roll-out has opened its last wave without being paused there. That wave
// need not have passed: its sites run the version, and would otherwise lose it while they wait for the next one.
func hasReachedAllSites(version *wire.Document, history *issue.DocumentInfo) bool {
	if !issue.Unfinished(version, history.Progress) {
		return true
	}
	newest := history.Newest()
	if version.GetVersion() != newest.GetVersion() {
		return version.GetVersion() == issue.TermsOf(newest).Base
	}
	progress := history.Current()
	return !progress.Paused && len(progress.Passed)+1 >= len(issue.TermsOf(newest).Rollout.Waves)
}

// buildTerms validates the requested terms and converts them to their signed form. labels maps each label to the sites
// that have it.
func (svc *Service) buildTerms(key issue.Key, terms api.PolicyTerms, labels map[string][]string) (*wire.Terms, error) {
	// A site cannot stay on an older version of a mandatory policy. A default policy gives way to a policy of the same
	// kind and name whose issuer is closer to the site.
	t := &wire.Terms{Labels: terms.Labels, Mandatory: terms.Binding == "mandatory", Default: terms.Binding == "default"}
	for _, name := range terms.Tiers {
		if !slices.Contains(tiers(), name) {
			return nil, badRequestf("tier %q: want %s", name, strings.Join(tiers(), ", "))
		}
		t.Tiers = append(t.Tiers, uint32(slices.Index(tiers(), name)+1))
	}
	for _, label := range terms.Labels {
		if labels[label] == nil {
			return nil, api.Problemf(api.CodeBadRequest, "see: fengsui policy label", "no site has the label %q", label)
		}
		t.Sites = sortedUnique(append(t.Sites, labels[label]...))
	}
	validFrom := time.Now()
	if horizon := validFrom.AddDate(maxYearsAhead, 0, 0); terms.From.After(horizon) || terms.Until.After(horizon) {
		return nil, badRequestf("its validity is more than %d years ahead", maxYearsAhead)
	}
	if terms.From.After(validFrom) {
		validFrom = terms.From
		t.NotBefore = terms.From.UnixNano()
	}
	if !terms.Until.IsZero() {
		t.NotAfter = terms.Until.UnixNano()
		if !terms.Until.After(validFrom) {
			return nil, badRequestf("it would expire at %s, before it is in force", beijing.Stamp(terms.Until))
		}
	}
	for _, need := range terms.Needs {
		kind, name, _ := strings.Cut(need, "/")
		if err := svc.CheckEditable(kind, name); err != nil {
			return nil, badRequestf("it needs %q, which is no KIND/NAME of a policy", need)
		}
		other, err := svc.OwnPolicy(kind, name, 0 /* any version */)
		if err != nil {
			// This site has issued no such policy, so look for one from another issuer.
			other, err = svc.find("" /* any issuer */, kind, name)
			if err != nil {
				return nil, err
			}
		}
		h := other.Newest()
		if issue.TermsOf(h).Withdrawn {
			return nil, badRequestf("it needs %s, which is withdrawn", need)
		}
		t.Needs = append(t.Needs, &wire.DocumentVersion{Issuer: h.Issuer, Kind: kind, Name: name, Version: h.Version})
	}
	return t, svc.checkDependencies(key, t)
}

// checkDependencies refuses terms that would make some policy wait forever. That happens if they withdraw a policy that
// another one needs, or if they create a dependency cycle.
func (svc *Service) checkDependencies(key issue.Key, t *wire.Terms) error {
	all, err := svc.Store.Documents()
	if err != nil {
		return err
	}
	needs := map[issue.Key][]*wire.DocumentVersion{}
	for _, doc := range all {
		other := issue.KeyOf(doc.GetHeader())
		needs[other] = issue.TermsOf(doc.GetHeader()).Needs
		isThisPolicy := func(version *wire.DocumentVersion) bool { return issue.KeyOf(version) == key }
		if t.Withdrawn && slices.ContainsFunc(needs[other], isThisPolicy) {
			return api.Problemf(api.CodeConflict,
				"withdraw the dependent policy first, or reissue it without the dependency",
				"%s %s is needed by %s %s", key.Kind, key.Name, other.Kind, other.Name)
		}
	}
	needs[key] = t.Needs
	// Follow the dependencies depth first. Reaching key again means a cycle, which path describes.
	var walk func(from issue.Key, path string) error
	walk = func(from issue.Key, path string) error {
		next := needs[from]
		// Deleting the entry marks the policy as already walked.
		delete(needs, from)
		for _, n := range next {
			extendedPath := path + " needs " + n.Kind + "/" + n.Name
			if issue.KeyOf(n) == key {
				return badRequestf("a circle of dependencies: %s", extendedPath)
			}
			if err := walk(issue.KeyOf(n), extendedPath); err != nil {
				return err
			}
		}
		return nil
	}
	return walk(key, key.Kind+"/"+key.Name)
}

// planWaves distributes the sites among the waves of a roll-out. A wave is a group of sites that get the new version
// together. They are observed for a period (Watch) before the next wave starts. The canary sites, if there are any,
// form the first wave.
func (svc *Service) planWaves(
	kind string, r *api.RolloutPlan, sites []api.TopologySite, labels map[string][]string,
) (*wire.Rollout, error) {
	plan := &wire.Rollout{
		// The low bit keeps the ID from being zero.
		Id:       rand.Uint64() | 1,
		Watch:    int64(cmp.Or(r.ObservationPeriod, defaultObservationPeriod)),
		RollBack: r.OnFailure == "rollback",
		Limits:   defaultLimits(),
	}
	if w := time.Duration(plan.Watch); w < time.Second || w > maxObservationPeriod {
		return nil, badRequestf("a wave is watched for %s: want 1s to %s", w, maxObservationPeriod)
	}
	// The limits are thresholds for the measurements that are taken while a wave is observed. "refused" counts the
	// sites that refused the version, and "ailing" those with a node that has started failing.
	for measure, limit := range r.Limits {
		if _, known := plan.Limits[measure]; !known || limit < 0 {
			return nil, badRequestf("limit %.20q=%v: want alerts, drops, cpu, refused or ailing, and 0 or more",
				measure, limit)
		}
		plan.Limits[measure] = limit
	}
	canaries, err := svc.selectCanaries(kind, r.Canaries, sites, labels)
	if err != nil {
		return nil, err
	}
	if len(canaries) > 0 {
		plan.Waves = append(plan.Waves, &wire.Wave{Sites: canaries})
	}
	queue := svc.waveOrder(kind, sites, canaries)
	assigned := len(canaries)
	previousPercent := 0
	for _, percent := range r.Shares {
		if percent <= previousPercent || percent > 100 {
			return nil, badRequestf("shares are per cent of all sites, each more than the one before: %v", r.Shares)
		}
		// Each of r.Shares is a cumulative percentage of all sites. A wave gets the sites that are still needed to
		// reach its percentage, rounded up.
		sitesForPercent := (len(sites)*percent + 99) / 100
		n := min(sitesForPercent-assigned, len(queue))
		if n > 0 && percent < 100 {
			plan.Waves = append(plan.Waves, &wire.Wave{Sites: sortedUnique(queue[:n]), Share: uint32(percent)})
			queue = queue[n:]
			assigned += n
		}
		previousPercent = percent
	}
	// The last wave lists no sites, because every site that no other wave lists belongs to it.
	plan.Waves = append(plan.Waves, &wire.Wave{Share: 100})
	return plan, nil
}

// selectCanaries returns the sites of the first wave. Each name is a site code or a label, and must select at least one
// target site. A site that cannot be watched is left for the last wave.
func (svc *Service) selectCanaries(
	kind string, names []string, sites []api.TopologySite, labels map[string][]string,
) (canaries []string, _ error) {
	for _, name := range names {
		isFound := false
		for _, s := range sites {
			if s.ThirdParty || (s.Site != name && !slices.Contains(labels[name], s.Site)) {
				continue
			}
			isFound = true
			if canBeWatched(s.Limits, kind) {
				canaries = append(canaries, s.Site)
			}
		}
		if !isFound {
			return nil, badRequestf(
				"canary %.40q is no site in the subtree of %s that this document is meant for, and no label of one",
				name, svc.Site)
		}
	}
	if len(names) > 0 && len(canaries) == 0 {
		return nil, api.Problemf(api.CodeBadRequest, "choose another one: see fengsui topology show",
			"no canary can be watched, because each is linked by files or has chosen not to block")
	}
	return sortedUnique(canaries), nil
}

// waveOrder returns the order in which sites are assigned to waves. Sorting by a hash of the site code spreads each
// wave across the tree, and gives the same order every time.
//
// The result omits the canaries, and the sites that are left for the last wave. These are the sites that cannot be
// watched now, and the issuing site, which must remain able to roll the version back.
func (svc *Service) waveOrder(kind string, sites []api.TopologySite, canaries []string) (queue []string) {
	for _, s := range sites {
		isWatchable := isReachable(s) && !s.ThirdParty && canBeWatched(s.Limits, kind)
		if isWatchable && s.Site != svc.Site.String() && !slices.Contains(canaries, s.Site) {
			queue = append(queue, s.Site)
		}
	}
	slices.SortFunc(queue, func(a, b string) int {
		x := gmcrypto.SM3([]byte(a))
		y := gmcrypto.SM3([]byte(b))
		return bytes.Compare(x[:], y[:])
	})
	return queue
}
