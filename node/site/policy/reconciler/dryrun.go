package reconciler

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/pipeline"
	"fengsui/cascade/issue"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
)

const maxHitsListed = 10

// Runner builds policies of one kind, such as rule sets or block lists, for checks and dry runs. It works separately
// from the policies in force. A dry run replays recent traffic against a draft, which is a policy that has not been
// issued yet.
type Runner struct {
	Builder policy.Builder
	// NewInspector returns an inspector that applies the policies that Builder has installed. If NewInspector is nil, a
	// check only builds the draft and never installs it. In that case Builder can safely be the node's live builder.
	NewInspector func(emit func(*alert.Alert)) pipeline.Inspector
	// Cost returns the matching steps per packet of the installed policies. It is nil if their cost is negligible.
	Cost func(context.Context) (uint64, error)
}

// CheckDraft builds a draft together with the other policies in force, as if it had been issued. It changes nothing on
// the node. If withDryRun is set, it also compares the alerts with and without the draft.
func (mgr *Manager) CheckDraft(
	ctx context.Context, key issue.Key, body []byte, withDryRun bool,
) (out api.SiteCheck, err error) {
	refuse := func(reason string) (api.SiteCheck, error) {
		return api.SiteCheck{State: "refuses", Reason: reason}, nil
	}
	runner := mgr.cfg.NewRunner(key.Kind)
	if runner.Builder == nil {
		return refuse("this node does not apply documents of kind " + key.Kind)
	}
	text, err := policy.Text(body)
	if err != nil {
		return refuse(err.Error())
	}
	before, after, err := mgr.policiesBeforeAndAfter(key, []byte(text))
	if err != nil {
		return out, err
	}
	// Build returns a function that activates the policies in the builder, and a reason for each policy that it
	// refuses. keyOf converts an issue.Key to the policy.Key that builders use.
	install, refused := runner.Builder.Build(after)
	if reason, draftRefused := refused[keyOf(key)]; draftRefused {
		return refuse(reason)
	}
	for _, d := range after {
		if reason, otherRefused := refused[d.Key]; otherRefused {
			return refuse(fmt.Sprintf("it would put %s out of force: %s", d.Key, reason))
		}
	}
	out.State = "accepts"
	if runner.NewInspector == nil {
		return out, nil
	}
	if _, err = install(ctx); err == nil && runner.Cost != nil {
		out.Cost, err = runner.Cost(ctx)
	}
	if partial, ok := runner.Builder.(policy.PartialBuilder); ok {
		out.Skipped = ConvertSkipped(partial.ListSkipped(keyOf(key)))
	}
	if err == nil && withDryRun {
		out.DryRun, err = mgr.replayTraffic(ctx, key, before, runner)
	}
	return out, err
}

// ConvertSkipped returns the API's form of a list's skipped entries.
func ConvertSkipped(skipped policy.Skipped) api.SkippedBlocks {
	out := api.SkippedBlocks{Spared: skipped.Spared, Refused: skipped.Refused}
	for _, e := range skipped.Entries {
		out.Entries = append(out.Entries, api.SkippedBlock(e))
	}
	return out
}

// AcceptsAlone reports whether a draft could be built if no other policy were in force.
func (mgr *Manager) AcceptsAlone(key issue.Key, text []byte) bool {
	builder := mgr.cfg.NewRunner(key.Kind).Builder
	if builder == nil {
		return true // another node may have a builder
	}
	_, refused := builder.Build([]policy.Document{{Key: keyOf(key), Body: text}})
	return len(refused) == 0
}

// policiesBeforeAndAfter lists the policies of a kind that are in force, and those that would be if the draft were
// issued.
func (mgr *Manager) policiesBeforeAndAfter(key issue.Key, draft []byte) (before, after []policy.Document, err error) {
	// Each verdict describes one policy on this node. InForce is the version in force, or 0 if there is none.
	for _, status := range mgr.cfg.Applier.Summary().Verdicts {
		if status.Kind != key.Kind || status.InForce == 0 {
			continue
		}
		other := issue.Key{Issuer: identity.Site(status.Issuer), Kind: status.Kind, Name: status.Name}
		history, err := mgr.cfg.Store.DocumentInfo(other)
		if err != nil {
			return nil, nil, err
		}
		body, err := mgr.cfg.Store.Body(history.Version(status.InForce))
		if err != nil {
			return nil, nil, err
		}
		text, _ := policy.Text(body) // cannot fail, because the policy is in force
		// Unexpired removes the lines of the policy that have expired.
		doc := policy.Document{
			Key:     status.Key,
			Version: status.InForce,
			InForce: status.InForce,
			Body:    policy.Unexpired(status.Key, []byte(text), mgr.cfg.Applier.Now()),
		}
		// A site above may issue a policy as a default, which lower sites can override. The draft overrides such a
		// policy if it has the same name.
		overridden := status.Name == key.Name && mgr.cfg.Tree.Above(other.Issuer, key.Issuer) &&
			issue.TermsOf(history.Version(status.InForce).GetHeader()).Default
		before = append(before, doc)
		if other != key && !overridden {
			after = append(after, doc)
		}
	}
	after = append(after, policy.Document{Key: keyOf(key), Body: draft})
	slices.SortFunc(after, func(a, b policy.Document) int { return strings.Compare(a.Key.String(), b.Key.String()) })
	return before, after, nil
}

// replayTraffic performs a dry run. It replays the same recent traffic against the policies in force and against the
// draft. draftRunner must already have the draft installed.
func (mgr *Manager) replayTraffic(
	ctx context.Context, key issue.Key, inForce []policy.Document, draftRunner Runner,
) (*api.DryRun, error) {
	traffic := mgr.cfg.Traffic()
	// A site above has requested this dry run, so mask the personal data in the traffic.
	if key.Issuer != mgr.cfg.Site {
		traffic = mgr.cfg.Mask(traffic)
	}
	// Kept is the number of packets in the sample, and Seen the number that the node observed.
	out := &api.DryRun{Packets: traffic.Kept}
	if traffic.Kept == 0 {
		return out, nil
	}
	currentRunner := mgr.cfg.NewRunner(key.Kind)
	// If the policies in force cannot be built, the current runner stays empty.
	if install, refused := currentRunner.Builder.Build(inForce); len(refused) == 0 {
		if _, err := install(ctx); err != nil {
			return nil, err
		}
	}
	// A hit is an alert, named by the list entry or the rule that raised it. Each pair below has the hits before and
	// after the draft is applied.
	const before, after = 0, 1
	hitsByFrame := map[int][2][]string{}
	for i, runner := range []Runner{before: currentRunner, after: draftRunner} {
		record := func(frame int, a *alert.Alert) {
			name := cmp.Or(a.Indicator, fmt.Sprintf("sid %d %s", a.SID, a.Msg))
			raised := hitsByFrame[frame]
			raised[i] = append(raised[i], fmt.Sprintf("%.100s", name))
			hitsByFrame[frame] = raised
		}
		if err := dryrun.Replay(ctx, traffic, runner.NewInspector, record); err != nil {
			return nil, err
		}
	}
	// counts holds the number of hits of each rule or list entry.
	counts := map[string][2]uint64{}
	for _, raised := range hitsByFrame {
		// Every kind but a rule set is a list, which reports only its first matching entry.
		if key.Kind != policy.KindRuleset {
			attributeToExisting(raised[before], raised[after])
		}
		for i, names := range raised {
			for _, name := range names {
				pair := counts[name]
				pair[i]++
				counts[name] = pair
			}
		}
	}
	for name, pair := range counts {
		out.Before += pair[before]
		out.After += pair[after]
		out.Hits = append(out.Hits, api.DryRunHit{RuleOrEntry: name, Before: pair[before], After: pair[after]})
	}
	out.Hits = MostChanged(out.Hits)
	// Extrapolate the draft's hits from the sampled packets to all packets, and to a whole day.
	if traffic.Span >= time.Minute {
		hitsInAllPackets := float64(out.After) * float64(traffic.Seen) / float64(traffic.Kept)
		perDay := uint64(hitsInAllPackets * 24 / traffic.Span.Hours())
		out.PerDay = &perDay
	}
	return out, nil
}

// attributeToExisting adjusts the names of the hits on one frame. A list reports only its first matching entry. If the
// draft adds an entry ahead of an existing one that matches the same frame, the existing entry would seem to lose its
// hit. Each hit that is only in after is therefore renamed, in place, to a hit that is only in before.
func attributeToExisting(before, after []string) {
	unmatched := slices.Clone(before)
	newHits := []int{}
	for i, name := range after {
		if at := slices.Index(unmatched, name); at >= 0 {
			unmatched = slices.Delete(unmatched, at, at+1)
		} else {
			newHits = append(newHits, i)
		}
	}
	for n := range min(len(unmatched), len(newHits)) {
		after[newHits[n]] = unmatched[n]
	}
}

// MostChanged adds up the hits of the same name and returns the few whose counts differ most.
func MostChanged(hits []api.DryRunHit) (list []api.DryRunHit) {
	sums := map[string]api.DryRunHit{}
	for _, h := range hits {
		sums[h.RuleOrEntry] = api.DryRunHit{
			RuleOrEntry: h.RuleOrEntry,
			Before:      sums[h.RuleOrEntry].Before + h.Before,
			After:       sums[h.RuleOrEntry].After + h.After,
		}
	}
	change := func(h api.DryRunHit) uint64 { return max(h.Before, h.After) - min(h.Before, h.After) }
	for _, h := range sums {
		if change(h) > 0 {
			list = append(list, h)
		}
	}
	slices.SortFunc(list, func(a, b api.DryRunHit) int {
		return cmp.Or(cmp.Compare(change(b), change(a)), strings.Compare(a.RuleOrEntry, b.RuleOrEntry))
	})
	return list[:min(len(list), maxHitsListed)]
}
