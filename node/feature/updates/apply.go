package updates

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel/feed"
	"fengsui/analyze/intel/threat"
	"fengsui/analyze/signature/rule"
	"fengsui/analyze/vuln/catalog"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/edit"
	"fengsui/node/site/policy/rulefile"
)

// failure is the error of an update that changed nothing, with its kind.
type failure struct {
	kind string
	err  error
}

func (f failure) Error() string { return f.err.Error() }

func failf(kind, format string, args ...any) error { return failure{kind, fmt.Errorf(format, args...)} }

// update is one file of a source while it is being applied. A source is a feed of rules or data that the site
// subscribes to. The embedded source holds its settings and the outcome of the previous update, and result describes
// this update.
//
// offline is set if the file came in an offline package, and scheduled if the schedule rather than a user started the
// update. allowShrink accepts a file that has lost many entries.
type update struct {
	source
	content                         []byte
	fetchedAt                       time.Time // when it was downloaded, or when its offline package was created
	offline, scheduled, allowShrink bool
	result                          UpdateResult
	refusal                         error // why the file of an offline package is not even read
}

// parseContent converts a source's published file into a policy body or a list of indicators, and counts its entries.
func parseContent(kind, name string, content []byte) (body []byte, entries int, err error) {
	start := bytes.ToLower(bytes.TrimSpace(content[:min(len(content), 100)]))
	switch {
	case len(bytes.TrimSpace(content)) == 0:
		return nil, 0, failf(failEmpty, "the file is empty")
	case bytes.HasPrefix(start, []byte("<!doctype html")), bytes.HasPrefix(start, []byte("<html")):
		return nil, 0, failf(failDamaged, "the file is a web page: a proxy or a login may stand in the way")
	}
	input := []rulefile.Input{{File: rulefile.File{Name: name, Content: content}}}
	if kind == policy.KindIndicators {
		return parseIndicators(input)
	}
	body, err = rulefile.Join(kind, input)
	onlyComments := err == nil && policy.Empty(body)
	if errors.Is(err, rulefile.ErrEmpty) || onlyComments {
		return nil, 0, failure{failEmpty, cmp.Or(err, errors.New("the file holds nothing but comments"))}
	}
	if err == nil {
		entries, err = countEntries(kind, body)
	}
	switch {
	case err != nil:
		return nil, 0, failure{failDamaged, err}
	case entries == 0:
		return nil, 0, failf(failEmpty, "the file holds no entry of the kind %s", kind)
	}
	return body, entries, nil
}

// parseIndicators unpacks a source of indicators, and counts them. They go to the intelligence store, so every format
// that it reads is accepted. So is a list that has only its header.
func parseIndicators(input []rulefile.Input) (body []byte, entries int, err error) {
	files, err := rulefile.Files(policy.KindIndicators, input)
	if errors.Is(err, rulefile.ErrEmpty) {
		return nil, 0, failure{failEmpty, err}
	}
	if err == nil {
		body, err = joinIndicatorFiles(files)
	}
	if err != nil {
		return nil, 0, failure{failDamaged, err}
	}
	if len(bytes.TrimSpace(body)) == 0 {
		return nil, 0, failf(failEmpty, "the file is empty")
	}
	all := threat.NewCollection(time.Now())
	if _, err := feed.ReadFile(bytes.NewReader(body), all, nil); err != nil {
		return nil, 0, failure{failDamaged, err}
	}
	for _, o := range all.Objects {
		if o.Type() == "indicator" {
			entries++
		}
	}
	return body, entries, nil
}

// joinIndicatorFiles joins the lists of an archive, each of which may have its own encoding.
func joinIndicatorFiles(files []rulefile.File) (body []byte, err error) {
	if len(files) == 1 {
		return files[0].Content, nil
	}
	for _, f := range files {
		text, _, err := usertext.Decode(f.Content)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
		body = append(append(body, text...), '\n')
	}
	return body, nil
}

func countEntries(kind string, body []byte) (n int, err error) {
	switch kind {
	case policy.KindCatalog:
		c := catalog.New()
		_, err := c.Read(bytes.NewReader(body))
		return c.Len(), err
	case policy.KindRuleset:
		lastLine := bytes.Count(body, []byte("\n")) + 1
		rule.Read("", string(body), func(*rule.Rule) { n++ }, func(p *rule.Problem) {
			// A syntax error in the last line suggests a truncated download. Other bad rules are skipped later.
			if p.Pos.Line == lastLine {
				err = fmt.Errorf("the file ends in the middle of a rule, in line %d", lastLine)
			}
		})
		return n, err
	}
	return edit.CountEntries(kind, body), nil
}

// apply validates the update's content, and then imports it as indicators or issues it as a policy. It records the
// outcome in u.result.
func (s *Service) apply(ctx context.Context, u *update) error {
	// A list without a header is blank when it has no entries. Only a person can tell that from a fault.
	if u.Kind == policy.KindIndicators && u.allowShrink && len(bytes.TrimSpace(u.content)) == 0 {
		return s.importIndicators(ctx, u, nil)
	}
	body, entries, err := parseContent(u.Kind, u.ID, u.content)
	if err != nil {
		return err
	}
	u.result.Entries = entries
	if u.Kind == policy.KindIndicators {
		return s.importIndicators(ctx, u, body)
	}
	// Remove the rules that this node would refuse, so that the rest can be issued. A catalog has no rules.
	if u.Kind != policy.KindCatalog {
		body, u.result.Skipped, err = s.cfg.Policies.SkipRefused(ctx, u.Kind, u.ID, body)
		if err != nil {
			return err
		}
		u.result.Entries = edit.CountEntries(u.Kind, body)
		// Refuse the update if fewer than half of its rules are left.
		if u.result.Skipped != nil && 2*u.result.Entries < entries {
			return failf(failRefused, "more than half of its %d rules are refused, such as %s", entries,
				u.result.Skipped.Reasons[0])
		}
	}
	if err := u.checkSize(); err != nil {
		return err
	}
	return s.issue(ctx, u, body)
}

// checkSize rejects an update that has lost more than a quarter of its entries. An indicator list is more volatile, so
// it may lose half of its entries. A short indicator list may become empty.
func (u *update) checkSize() error {
	// u.Entries is the count of the previous update.
	minEntries := u.Entries - u.Entries/4
	if u.Kind == policy.KindIndicators {
		const shortListEntries = 20
		minEntries = u.Entries / 2
		if u.Entries < shortListEntries {
			minEntries = 0
		}
	}
	if u.result.Entries < minEntries && !u.allowShrink {
		return failf(failShrunk, "it has %d entries, and had %d; if that is right, take it with --shrink",
			u.result.Entries, u.Entries)
	}
	return nil
}

func (s *Service) importIndicators(ctx context.Context, u *update, body []byte) error {
	if err := u.checkSize(); err != nil {
		return err
	}
	if body == nil {
		body = []byte("# no entries\n")
	}
	imported, err := s.cfg.Import(ctx, threatintel.Import{
		Source:  u.ID,
		File:    u.ID,
		Content: body,
		Replace: true,
		Feed:    true, // if a third party's file is only partly readable, the import succeeds but removes nothing
	})
	u.result.State = stateUpdated
	if imported.New+imported.Changed+imported.Removed == 0 {
		u.result.State = stateUnchanged
	}
	var skipped api.SkippedRules
	// Losses lists the entries that the import left out.
	for _, l := range imported.Losses {
		skipped.Count += l.Count
		const maxReasons = 20
		if len(skipped.Reasons) < maxReasons {
			reason := fmt.Sprintf("%d × %s: %s (%s)", l.Count, l.What, l.Why, l.Example)
			skipped.Reasons = append(skipped.Reasons, fmt.Sprintf("%.300s", reason))
		}
	}
	if skipped.Count > 0 {
		u.result.Skipped = &skipped
	}
	return err
}

// issue publishes body as the next version of the source's policy, the signed document that distributes it to sites.
// The new version keeps the previous version's target sites and terms (the conditions on where and when it is in
// force).
func (s *Service) issue(ctx context.Context, u *update, body []byte) error {
	newest, err := s.cfg.Policies.Newest(ctx, u.Kind, u.ID)
	if err != nil {
		return err
	}
	sum := gmcrypto.SM3(body)
	digest := hex.EncodeToString(sum[:])
	rolloutState := ""
	if newest.Rollout != nil && newest.Rollout.Version == newest.Version {
		rolloutState = newest.Rollout.State
	}
	switch {
	case rolloutState == "paused":
		return failf(failPaused, "the roll-out of version %d is paused: resume it or roll it back", newest.Version)
	// The content is unchanged if it equals the newest version. In a scheduled update, it also counts as unchanged if
	// it equals the content that this source issued last (u.Digest). That keeps content that was rolled back from being
	// issued again.
	case digest == newest.Digest, digest == u.Digest && u.scheduled:
		// Nothing is issued.
		u.result.State = stateUnchanged
		u.Digest = digest
		return nil
	// The schedule must not bring back a withdrawn policy. A policy with a roll-out is exempt, because a withdrawal is
	// also one way in which a roll-out is rolled back.
	case newest.Withdrawn && u.scheduled && newest.Rollout == nil:
		return failf(failRefused,
			"the policy %s %s was withdrawn: turn the source off, or update it by hand to bring it back", u.Kind, u.ID)
	// Let the running roll-out finish first.
	case rolloutState == "running" && u.scheduled:
		u.result.State = stateWaiting
		return nil
	}
	r := api.PolicyRequest{
		Kind:     u.Kind,
		Name:     u.ID,
		Body:     body,
		Targets:  slices.Clone(newest.Targets),
		Terms:    newest.Terms,
		Replaces: newest.Version,
		Shrink:   u.allowShrink,
		Rollout:  u.Rollout,
	}
	if hasSitesBelow, err := s.cfg.Policies.HasSitesBelow(ctx); err != nil {
		return err
	} else if hasSitesBelow {
		r.Rollout = withDefaultWaves(r.Rollout)
	}
	if u.SkipRollout {
		r.Rollout = nil
	}
	issued, err := s.cfg.Policies.Issue(ctx, r)
	if api.CodeOf(err) == api.CodeShrinks {
		return failure{failShrunk, err}
	}
	if err == nil {
		u.result.State = stateUpdated
		u.result.Version = issued.Version
		u.result.Staged = r.Rollout != nil
		u.Digest = digest
	}
	return err
}

// withDefaultWaves returns a copy of plan, which may be nil. Unless the plan names its own waves, a quarter of the sites
// comes first.
func withDefaultWaves(plan *api.RolloutPlan) *api.RolloutPlan {
	var out api.RolloutPlan
	if plan != nil {
		out = *plan
	}
	if len(out.Canaries) == 0 && len(out.Shares) == 0 {
		out.Shares = []int{25}
	}
	return &out
}
