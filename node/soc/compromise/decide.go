package compromise

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/triage"
)

// maxSettledAtOnce is the most alert groups that one call of Triage.Decide may settle. An alert group is a set of
// similar alerts. To settle it is to close it, mark it as a false positive or reopen it.
const maxSettledAtOnce = 500

const withdrawalReason = "撤回已更正规则得出的结论 (withdrew the findings of corrected detections)"

// HostDecisionRequest is a person's decision about a host.
type HostDecisionRequest struct {
	Verb Verb   `json:"verb" enum:"contain,clean,false,confirm,reopen,undo,withdraw" doc:"contain only records that the host is cut off"`
	Text string `json:"text,omitempty" maxLength:"1000" doc:"the reason, or what was done"`
}

// HostDecisionResult is a host after a decision.
type HostDecisionResult struct {
	Host      Host `json:"host"`
	Settled   int  `json:"settled" doc:"alert groups that were closed, marked as false positives or reopened with it"`
	Unsettled int  `json:"unsettled" doc:"alert groups that stay open: somebody else has them, or they concern another open host"`

	Notice string `json:"notice,omitempty" doc:"why the decision reaches the host's site late or never"`
}

// Decide records a decision about a host, and settles or reopens its alert groups. ref is the host's ID, address or
// name.
func (svc *Service) Decide(
	ctx context.Context, by triage.Person, ref string, request HostDecisionRequest,
) (HostDecisionResult, error) {
	snap, err := svc.findHost(ref, nil /* any host */)
	if err != nil {
		return HostDecisionResult{}, err
	}
	if err := svc.checkDecision(snap, by, request.Verb); err != nil {
		return HostDecisionResult{}, err
	}
	// The groups are chosen first, because the decision changes which findings count.
	groups, shared, err := svc.groupsToSettle(ctx, snap, request.Verb)
	if err != nil {
		return HostDecisionResult{}, err
	}
	request.Text = strings.TrimSpace(request.Text)
	if err := svc.appendActs(ctx, snap, action{Verb: request.Verb, By: by, Text: request.Text}); err != nil {
		return HostDecisionResult{}, err
	}
	result := HostDecisionResult{Host: snap.Host, Unsettled: shared}
	settled, held, err := svc.settleGroups(ctx, by, groupDecision(request, groups))
	result.Settled = settled
	result.Unsettled += held
	if err != nil {
		return result, fmt.Errorf("the decision is recorded, but the host's alert groups are not settled: %w", err)
	}
	// The lookup fails if a reopened host has only expired findings. The result then keeps the host's earlier state.
	if after, err := svc.findHost(string(snap.ID), nil /* any host */); err == nil {
		result.Host = after.Host
	}
	return result, nil
}

// settleGroups applies a decision to any number of alert groups. held counts those that are assigned to somebody else.
func (svc *Service) settleGroups(
	ctx context.Context, by triage.Person, d triage.Decision,
) (settled, held int, err error) {
	for chunk := range slices.Chunk(d.Groups, maxSettledAtOnce) {
		d.Groups = chunk
		outcome, err := svc.cfg.Triage.Decide(ctx, by, d)
		if err != nil {
			return settled, held, err
		}
		settled += len(outcome.Done)
		for _, refusal := range outcome.Refused {
			if refusal.Holder != nil {
				held++
			}
		}
	}
	return settled, held, nil
}

// lastDecision returns the newest decision about the host. Its verb is empty if there is none.
func (s *snapshot) lastDecision() HostDecision {
	if history := s.mergedHistory(); len(history) > 0 {
		return history[len(history)-1]
	}
	return HostDecision{}
}

func (svc *Service) checkDecision(snap *snapshot, by triage.Person, verb Verb) error {
	last := snap.lastDecision()
	switch {
	case verb == Withdraw && !snap.Outdated:
		return fmt.Errorf("%w: the host's verdict does not rest on a corrected detection", ErrInvalid)
	case verb != Withdraw && !slices.Contains(Verbs, verb):
		return fmt.Errorf("%w: the decision must be contain, clean, false, confirm, reopen, undo or withdraw", ErrInvalid)
	case verb == Undo:
		if last.By != by || last.Verb == Reopen || last.Verb == Undo {
			return fmt.Errorf("%w: you can undo only the last decision, if it is yours and not reopen or undo", ErrInvalid)
		}
	case verb != Reopen && snap.State.IsClosed():
		return fmt.Errorf("%w: the host is closed; reopen it first", ErrInvalid)
	// A lower site, such as a county, must not undo a confirmation by a higher site, such as the province.
	case (verb == MarkFalse || verb == Reopen) && snap.confirmedBy != "" && topology.Outranks(snap.confirmedBy, svc.cfg.Site):
		return fmt.Errorf("%w: site %s has confirmed that the host is compromised; ask there", ErrInvalid, snap.confirmedBy)
	}
	return nil
}

// appendActs appends the action to the replicated log of decisions, in one commit. A host has one record for each of
// its addresses and names, and each record gets its own log entry (an act).
func (svc *Service) appendActs(ctx context.Context, snap *snapshot, a action) error {
	if svc.cfg.Mask != nil {
		a.Text = svc.cfg.Mask(a.Text)
	}
	now := time.Now().UTC()
	if a.Verb == Clean {
		// Clean covers the host's activity until UpTo. The last alert may be later than now if the clock of the host's
		// site is ahead of this one.
		a.UpTo = timeutil.Later(now, snap.Last)
		a.Contained = snap.Contained
	}
	if a.Verb == Undo {
		a.Undoes = snap.lastDecision().At
	}
	isWithdrawal := a.Verb == Withdraw
	if isWithdrawal {
		a.Verb = MarkFalse
		a.Text = cmp.Or(a.Text, withdrawalReason)
	}
	var drafts []actlog.Draft
	for _, id := range snap.ids {
		// MarkFalse lists the record's current findings. It covers only these and their future repeats.
		a.Findings = nil
		if a.Verb == MarkFalse {
			for _, f := range snap.records[id].Findings {
				if !isWithdrawal || f.isOutdated() {
					a.Findings = append(a.Findings, f.Key)
				}
			}
		}
		body, err := json.Marshal(a)
		if err != nil {
			return err
		}
		// The log files a record's acts under the key that asCase returns, and Read returns one list for each key. Pass
		// the record's current acts as Seen, so that Append fails if another act is added in the meantime.
		seen, err := svc.cfg.Log.Read(id.asCase())
		if err != nil {
			return err
		}
		drafts = append(drafts, draftDecision(id.asCase(), seen[0], a.Verb, body))
	}
	auditLabel := fmt.Sprintf("%s host %s", a.Verb, cmp.Or(snap.Address, string(snap.ID)))
	if _, err := svc.cfg.Log.Append(ctx, auditLabel, drafts...); err != nil {
		return err
	}
	svc.cfg.WaitApplied(ctx)
	return nil
}

// groupsToSettle returns the alert groups that a decision applies to. shared counts the groups that it leaves alone
// because they are evidence about another open host: a domain controller may be clean although its attacker is not.
func (svc *Service) groupsToSettle(
	ctx context.Context, snap *snapshot, verb Verb,
) (groups []triage.ID, shared int, err error) {
	reopens := verb == Reopen || verb == Undo
	// After a withdrawal, today's alerts of the corrected detection could join a group that was marked as false.
	if verb == Contain || verb == Confirm || verb == Withdraw || reopens && !snap.State.IsClosed() {
		return nil, 0, nil
	}
	groups, err = svc.listRelevantGroups(ctx, snap, verb)
	if err != nil {
		return nil, 0, err
	}
	if reopens {
		return groups, 0, nil
	}
	err = svc.read(func(ix *index) {
		// Leave false positives alone. Closing such a group would replace that mark, and make it count as evidence.
		groups = slices.DeleteFunc(groups, func(id triage.ID) bool { return ix.falseGroups[id] })
		needed := ix.groupsOfOpenHosts([]identity.Site{snap.Site}, snap.ids)
		total := len(groups)
		groups = slices.DeleteFunc(groups, func(id triage.ID) bool { return needed[id] })
		shared = total - len(groups)
	})
	return groups, shared, err
}

// listRelevantGroups returns the alert groups of a host that a decision concerns, whatever their state.
func (svc *Service) listRelevantGroups(ctx context.Context, snap *snapshot, verb Verb) (groups []triage.ID, _ error) {
	involved, _, err := svc.groupsOfHost(ctx, snap)
	if err != nil {
		return nil, err
	}
	for _, g := range snap.selectStory(involved) {
		// Cleaning a host, or reopening a cleaned one, applies to all of them. A false positive applies only to the
		// groups that indicate compromise (g.proves), because the other attack attempts were real.
		if verb == Clean || snap.State == Cleaned || g.proves != "" {
			groups = append(groups, g.ID)
		}
	}
	for _, g := range snap.grounds {
		for _, span := range g.Groups {
			groups = append(groups, span.ID)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(groups))), nil
}

// groupsOfOpenHosts returns the alert groups that support the verdicts of the open hosts at some sites. It leaves out
// the hosts that have one of the records in except.
func (ix *index) groupsOfOpenHosts(sites []identity.Site, except []ID) map[triage.ID]bool {
	groups := map[triage.ID]bool{}
	for _, h := range ix.hosts {
		if !slices.Contains(sites, h.site) || h.verdict.state.IsClosed() || slices.Contains(except, h.id()) {
			continue
		}
		for _, g := range h.verdict.grounds {
			for _, span := range g.Groups {
				groups[span.ID] = true
			}
		}
	}
	return groups
}

func groupDecision(request HostDecisionRequest, groups []triage.ID) triage.Decision {
	d := triage.Decision{Verb: triage.Close, Groups: groups, Text: request.Text}
	switch request.Verb {
	case MarkFalse:
		d.Verb = triage.MarkFalsePositive
		d.Text = cmp.Or(d.Text, "主机已标记为误报 (the host was marked as a false positive)")
	case Reopen, Undo:
		// The groups are still assigned to the person who closed them, so Override is needed.
		d.Verb = triage.Reopen
		d.Override = true
	}
	return d
}
