package triage

import (
	"bytes"
	"context"
	"slices"

	"fengsui/cascade/acts/actlog"
	"fengsui/internal/ctxsync"
)

// These are the values of Action.Automatic. They are exchanged between sites and must never change.
const (
	CauseIsFalse = "cause_false"  // the alerts from which the group is derived are false positives
	CauseStands  = "cause_stands" // one of them is not
	OtherAlerts  = "other_alerts" // the group has an alert that its exceptions do not cover
)

const maxActionsPerCommit = 500

// narrowMarks lists this site's groups in memory that are marked as false for their exceptions alone.
type narrowMarks struct {
	mu          ctxsync.Mutex
	ids         []ID
	logPosition uint64
}

// ReviewMarks brings the marks on this site's own groups into line with the alerts that have come since. It stores acts,
// so that verdicts, kept evidence and sites of earlier releases follow. The leader calls it regularly.
func (svc *Service) ReviewMarks(ctx context.Context) error {
	by := Person{Site: svc.cfg.Site}
	exceeded, err := svc.findExceededMarks(ctx)
	if err != nil {
		return err
	}
	reopen := Action{Verb: Reopen, By: by, Automatic: OtherAlerts}
	_, err = svc.commitAutomatic(ctx, reopen, exceeded, func(g *Group, s *Status) bool { return s.isMarkExceeded(g) })
	if err != nil {
		return err
	}
	derived, err := svc.readDerived(func(g *Group) bool { return g.Origin == svc.cfg.Site })
	if err != nil {
		return err
	}
	// A person may have opened a derived group on purpose.
	derived = slices.DeleteFunc(derived, func(d derivedGroup) bool { return d.status != nil && !d.status.isFalse() })
	_, err = svc.updateDerived(ctx, by, derived)
	return err
}

func (svc *Service) findExceededMarks(ctx context.Context) (exceeded []*Group, err error) {
	marks := &svc.narrowMarks
	if err := marks.mu.Lock(ctx); err != nil {
		return nil, err
	}
	defer marks.mu.Unlock()
	next, err := svc.followUnbundled(marks.logPosition, func(a actlog.Act) {
		if a.Case.Home == svc.cfg.Site && bytes.Contains(a.Body, []byte(`"except"`)) {
			marks.ids = append(marks.ids, idOf(a.Case))
		}
	})
	if err != nil {
		return nil, err
	}
	marks.logPosition = next
	if len(marks.ids) == 0 {
		return nil, nil
	}
	if err := svc.recent.catchUp(ctx); err != nil {
		return nil, err
	}
	slices.Sort(marks.ids)
	marks.ids = slices.Compact(marks.ids)
	groups := svc.recent.listByID(marks.ids)
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return nil, err
	}
	// A group that has lost its mark stays listed, because an undo may bring the mark back.
	marks.ids = marks.ids[:0]
	for i, g := range groups {
		marks.ids = append(marks.ids, g.ID)
		if statuses[i].isMarkExceeded(g) {
			exceeded = append(exceeded, g)
		}
	}
	return exceeded, nil
}

// commitAutomatic stores an action for each of the groups for whose latest status isDue returns true.
func (svc *Service) commitAutomatic(
	ctx context.Context, action Action, groups []*Group, isDue func(*Group, *Status) bool,
) (done []Receipt, err error) {
	for batch := range slices.Chunk(groups, maxActionsPerCommit) {
		ids := make([]ID, len(batch))
		for i, g := range batch {
			ids[i] = g.ID
		}
		out, err := svc.commitActions(ctx, action.Verb, ids, func(i int, h history) (*Action, *Refusal) {
			if !isDue(batch[i], h.status) {
				return nil, nil
			}
			own := action
			own.isOnEvidence = batch[i].accusesOwnHost()
			return &own, nil
		})
		if err != nil {
			return done, err
		}
		done = append(done, out.Done...)
	}
	return done, nil
}
