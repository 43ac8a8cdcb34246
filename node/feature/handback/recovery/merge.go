package recovery

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/site/policy"
)

// fork holds the two histories of a policy. All documents have their bodies.
type fork struct {
	base  *wire.Document   // the last version that both share; empty if there was none, nil if it is no longer known
	lost  *wire.Document   // the version that has come back
	since []*wire.Document // the stored versions after base, newest first

	isBaseMerged bool // base is an earlier lost version
	hasGap       bool // versions after base were pruned, so some removals may be unknown
}

// reconcile makes the newest version of a policy account for a lost one.
func (s *Service) reconcile(ctx context.Context, lost *wire.Document, r *receipt) (outcome, error) {
	f, newest, err := s.readFork(lost, r)
	if err != nil {
		return 0, err
	}
	rebuild := s.cfg.Rebuilders[lost.GetKind()]
	var rebuilt []byte
	if rebuild != nil {
		rebuilt, err = rebuild(ctx, f.base, lost)
		if err != nil {
			return 0, err
		}
	}
	if len(f.since) == 0 {
		if stampOf(newest) != stampOf(lost) {
			if err := s.cfg.Publisher.TakeBack(ctx, lost); err != nil {
				return 0, err
			}
		}
		// Somebody may have signed a version since the history was read.
		s.cfg.Docs.WaitApplied(ctx)
		f, newest, err = s.readFork(lost, r)
		if err != nil || len(f.since) == 0 {
			return committed, err
		}
	}
	next := issue.CloneDocument(f.since[0])
	result := merged
	switch {
	case rebuild != nil:
		next.Body = rebuilt
		if f.base == nil {
			result = notMerged
		}
	case !s.cfg.IsDerived(r.Key) && !strings.HasPrefix(r.Key.Kind, issue.ProgressPrefix):
		next, result = f.merge()
	}
	if result == notMerged && f.hasOutdatedFallback() {
		return result, s.replaceFallback(ctx, f, newest.GetVersion())
	}
	if newest.GetVersion() > lost.GetVersion() && hasSameContent(next, f.since[0]) {
		return result, nil
	}
	draft := issue.ReissueDraft(next, next.GetBody())
	draft.Replaces = newest.GetVersion()
	_, err = s.cfg.Publisher.IssueAbove(ctx, draft, lost.GetVersion())
	return result, err
}

// hasOutdatedFallback reports whether the newest version, while it waits or is refused, leaves a version in force that
// the lost one has replaced or withdrawn.
func (f fork) hasOutdatedFallback() bool {
	fallback := issue.TermsOf(f.since[0]).Base
	isLostEarlier := f.lost.GetCreated() < f.since[0].GetCreated()
	return fallback != 0 && fallback <= f.base.GetVersion() && isLostEarlier && issue.TermsOf(f.lost).Base == 0
}

// replaceFallback issues the lost version again, and then the newest one on top of it.
func (s *Service) replaceFallback(ctx context.Context, f fork, newest uint64) error {
	draft := issue.ReissueDraft(f.lost, f.lost.GetBody())
	draft.Replaces = newest
	fallback, err := s.cfg.Publisher.IssueAbove(ctx, draft, f.lost.GetVersion())
	if err != nil {
		return err
	}
	// The child that has brought the lost version may hang up now, which must not leave it as the newest.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	s.cfg.Docs.WaitApplied(ctx)
	draft = issue.ReissueDraft(f.since[0], f.since[0].GetBody())
	draft.Replaces = fallback.GetVersion()
	draft.Terms.Base = fallback.GetVersion()
	_, err = s.cfg.Publisher.IssueAbove(ctx, draft, fallback.GetVersion())
	return err
}

// readFork also returns the header of the newest stored version.
func (s *Service) readFork(lost *wire.Document, r *receipt) (f fork, newest *wire.Document, err error) {
	f.lost = lost
	info, err := s.cfg.Policies.DocumentInfo(r.Key)
	if err != nil {
		return f, nil, err
	}
	for _, stored := range info.Versions {
		d := stored.GetHeader()
		if stampOf(d) == stampOf(lost) {
			continue
		}
		f.hasGap = f.hasGap || info.MayBePrunedAfter(d.GetVersion())
		d.Body, err = s.cfg.Policies.Body(stored)
		if err != nil {
			return f, nil, err
		}
		if stampOf(d).precedes(stampOf(lost)) {
			f.base = d
			break
		}
		f.since = append(f.since, d)
	}
	if f.base == nil && (len(f.since) == 0 || lost.GetVersion() == 1 || info.Version(1) != nil) {
		f.base = &wire.Document{}
	}
	if r.Merged != nil {
		earlier := &wire.Document{}
		err = issue.DecodeDocument(r.Merged, earlier)
		if stampOf(earlier).precedes(stampOf(lost)) && stampOf(f.base).precedes(stampOf(earlier)) {
			f.base = earlier
			f.isBaseMerged = true
		}
	}
	return f, info.Newest(), err
}

// merge returns the content that follows both histories.
func (f fork) merge() (*wire.Document, outcome) {
	earlier, later := f.lost, f.since[0]
	if earlier.GetCreated() > later.GetCreated() {
		earlier, later = later, earlier
	}
	switch {
	case hasSameContent(earlier, later), isWithdrawn(later):
		return later, merged
	case f.base == nil, f.hasGap, slices.ContainsFunc(f.since, isWithdrawn):
		return later, notMerged
	}
	if isListOfLines(later.GetKind()) && issue.HasSameScope(earlier, later) {
		if body, err := f.mergeLines(); err == nil {
			next := issue.CloneDocument(later)
			next.Body = body
			return next, merged
		}
	}
	// A site signs its policies again when its key changes, as after a restore. That is no decision.
	repeatsBase := func(d *wire.Document) bool {
		hasNewKey := !slices.EqualFunc(d.GetChain(), f.base.GetChain(), bytes.Equal)
		return hasSameContent(d, f.base) && (hasNewKey || f.isBaseMerged)
	}
	switch {
	case repeatsBase(f.since[0]):
		return f.lost, merged
	case repeatsBase(f.lost):
		return f.since[0], merged
	}
	return later, notMerged
}

// mergeLines repeats the stored history's additions and removals in the lost version. The additions come last, because
// later lines override earlier ones.
func (f fork) mergeLines() ([]byte, error) {
	var errs error
	readLines := func(d *wire.Document) (list []string) {
		text, err := policy.Text(d.GetBody())
		errs = errors.Join(errs, err)
		for line := range strings.Lines(text) {
			list = append(list, strings.TrimSpace(line)+"\n")
		}
		return list
	}
	current := readLines(f.since[0])
	inBase := toSet(readLines(f.base))
	inCurrent := toSet(current)
	everStored := map[string]bool{}
	for _, d := range f.since {
		for _, line := range readLines(d) {
			everStored[line] = true
		}
	}
	var body []byte
	for _, line := range readLines(f.lost) {
		isUntouched := inBase[line] && inCurrent[line]
		if isUntouched || !inBase[line] && !everStored[line] {
			body = append(body, line...)
		}
	}
	for _, line := range current {
		if !inBase[line] {
			body = append(body, line...)
		}
	}
	return body, errs
}

func toSet(lines []string) map[string]bool {
	set := make(map[string]bool, len(lines))
	for _, line := range lines {
		set[line] = true
	}
	return set
}

// isListOfLines reports whether each line of a kind of policy is a decision of its own.
func isListOfLines(kind string) bool {
	return slices.Contains([]string{
		policy.KindBlocklist, policy.KindIndicators, policy.KindOverrides, policy.KindSuppress, policy.KindBuiltin,
	}, kind)
}

func isWithdrawn(d *wire.Document) bool { return issue.TermsOf(d).Withdrawn }

func hasSameContent(a, b *wire.Document) bool {
	return bytes.Equal(a.GetBody(), b.GetBody()) && issue.HasSameScope(a, b)
}
