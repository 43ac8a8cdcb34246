package triage

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/exception"
	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
)

// ErrInvalid is wrapped by errors that reject a request as a whole.
var ErrInvalid = errors.New("that cannot be done")

// Decision is a user's request to do something with groups of alerts. Verb says what: take a group (assign it to
// oneself), hand it over, mark it as a false positive, close or reopen it, block or isolate an address, or add a note.
//
// A decision results in one Action for each group that it changes. Once an Action is stored in the group's log, it has
// an ID and is called an act. An Action may carry an Order, which is a block or a suppression to be enforced.
type Decision struct {
	Verb   Verb `json:"verb" enum:"take,hand,false,close,reopen,block,isolate,note"`
	Groups []ID `json:"groups" minItems:"1" maxItems:"500"`
	// Text is the note, or the reason for the decision. MarkFalsePositive and Note require it.
	Text string `json:"text,omitempty" maxLength:"1000" doc:"the note, or the reason; false needs one"`
	// To is the recipient for HandOver: a user of this site, or a site that can see the group.
	To *Person `json:"to,omitempty" doc:"hand: somebody of this site, or a site that has the group"`
	// Suppress applies to MarkFalsePositive. If it is set, the rule is also silenced at the group's site: for this
	// source and target together ("pair"), for this source ("source"), or for this target ("target"). With Except, it
	// may be silenced for any address ("site").
	Suppress string `json:"suppress,omitempty" enum:"pair,source,target,site" doc:"false: also silence the rule at the group's site"`
	// Except limits MarkFalsePositive and its suppression to the alerts that meet the conditions.
	Except exception.Conditions `json:"except,omitzero" doc:"false: only these alerts; a group that has others too keeps its state"`
	// Hours is the duration of a block or a suppression. The defaults are BlockHours and SuppressHours.
	Hours int `json:"hours,omitempty" format:"hours" minimum:"1" maximum:"2160" doc:"how long a block (24) or a suppression (720) lasts"`
	// Override applies the decision even to groups that someone else has taken or closed.
	Override bool `json:"over,omitempty" doc:"also where somebody else has the group, or has ended it"`
	// Address is the source or target address to block or isolate. It defaults to the attacker for Block and the victim
	// for Isolate.
	Address string `json:"address,omitempty" format:"address" maxLength:"64" doc:"to block or isolate; default: the attacker or the victim"`
	// Confirm lists the relays and the site's own addresses that the user agrees to block or isolate. A request for
	// another such address is refused with the code "confirm". A relay is a proxy, load balancer or DNS forwarder, so
	// blocking it cuts off every host behind it.
	//nolint:lll // a tag cannot be wrapped
	Confirm []string `json:"confirm,omitempty" format:"address" maxItems:"500" doc:"relays and own addresses that may be blocked or isolated"`
	// Sender is set if MarkFalsePositive retracts a sender of logs. The mark then says nothing about other senders.
	Sender string `json:"-"`
}

// CreatesOrder reports whether the decision results in an order: a block or a suppression, which is issued as a policy.
func (d Decision) CreatesOrder() bool { return d.Verb.blocksAddress() || d.Suppress != "" }

// Default durations of orders.
const (
	BlockHours    = 24
	SuppressHours = 30 * 24
)

// Outcome is the result for each group. Groups that were already in the requested state are in neither list.
type Outcome struct {
	Done    []Receipt `json:"done"`
	Refused []Refusal `json:"refused"`

	Derived []Receipt `json:"derived,omitempty" doc:"the derived groups that were marked as false, or reopened, with their causes"`

	Notices []string `json:"notices,omitempty" doc:"for each site at which this takes effect late or never, why"`
}

// Receipt identifies an act (a recorded action on one group), so that it can be undone.
type Receipt struct {
	Group ID     `json:"group" maxLength:"64"`
	Act   string `json:"act" maxLength:"32"`
	// Address is the address that the act blocks or isolates, or whose block it undoes.
	Address string `json:"address,omitempty" maxLength:"64" doc:"that is blocked or isolated, or whose block is undone"`
	Mixed   bool   `json:"mixed,omitempty" doc:"the group keeps its state, because it has alerts outside the exception"`

	Until time.Time `json:"until,omitzero" doc:"when the block or isolation ends"`
}

// Refusal explains why a group was left unchanged.
type Refusal struct {
	Group ID     `json:"group"`
	Code  string `json:"code" enum:"unknown,held,address,broad,foreign,site,above,old,confirm,victim,no_attacker,no_victim,full,unmatched"`
	Text  string `json:"text"`
	// Holder is the current assignee, for the code "held".
	Holder *Person `json:"holder,omitempty" doc:"held: by whom"`
	// Address and Asset identify the host concerned, for the codes "confirm" and "victim". Asset is the machine at that
	// address.
	Address string `json:"address,omitempty" doc:"confirm, victim: which"`
	Asset   string `json:"asset,omitempty" doc:"and what stands there"`
	// Relay is set if the address needs confirmation because it is, or claims to be, a relay.
	Relay bool `json:"relay,omitempty" doc:"confirm: the address is, or claims to be, a relay of other hosts"`
}

func refuse(code, format string, args ...any) *Refusal {
	return &Refusal{Code: code, Text: fmt.Sprintf(format, args...)}
}

// Decide applies a decision to every group that allows it, in one commit.
func (svc *Service) Decide(ctx context.Context, by Person, decision Decision) (Outcome, error) {
	if svc.cfg.Mask != nil {
		decision.Text = svc.cfg.Mask(decision.Text)
	}
	if err := svc.normalizeDecision(&decision); err != nil {
		return Outcome{}, err
	}
	ids := slices.Compact(slices.Sorted(slices.Values(decision.Groups)))
	groups := make([]*Group, len(ids))
	for i, id := range ids {
		var err error
		groups[i], err = svc.find(ctx, id)
		if err != nil && !errors.Is(err, ErrUnknown) {
			return Outcome{}, err
		}
	}
	var admission Admission
	if decision.CreatesOrder() && svc.cfg.BeginAdmission != nil {
		var err error
		admission, err = svc.cfg.BeginAdmission(ctx)
		if err != nil {
			return Outcome{}, err
		}
		defer admission.Close()
	}
	// h is the history of group i. Its current status takes expired orders and newer alerts into account.
	out, err := svc.commitActions(ctx, decision.Verb, ids, func(i int, h history) (*Action, *Refusal) {
		if groups[i] == nil {
			return nil, refuse("unknown", "%v", ErrUnknown)
		}
		action, refusal := svc.evaluateDecision(by, &decision, groups[i], h.status.current(time.Now(), groups[i]))
		if refusal != nil {
			return nil, refusal
		}
		return admitOrder(admission, ids[i], action)
	})
	if err == nil && decision.CreatesOrder() {
		err = svc.giveOrders(ctx, ids)
	}
	if decision.Sender == "" && decision.Verb != Note {
		svc.followCauses(ctx, by, &out)
	}
	return out, err
}

// normalizeDecision validates the parts of a decision that do not depend on the group, and resolves the person to hand
// over to.
func (svc *Service) normalizeDecision(decision *Decision) error {
	decision.Text = strings.TrimSpace(decision.Text)
	if err := cmp.Or(decision.normalizeAddresses(), decision.normalizeException()); err != nil {
		return err
	}
	switch {
	case decision.Text == "" && (decision.Verb == MarkFalsePositive || decision.Verb == Note):
		return fmt.Errorf("%w: %q needs a text", ErrInvalid, decision.Verb)
	case decision.Suppress != "" && decision.Verb != MarkFalsePositive:
		return fmt.Errorf("%w: only alerts marked as false positives can be suppressed", ErrInvalid)
	case (decision.To != nil) != (decision.Verb == HandOver):
		return fmt.Errorf("%w: %q requires a recipient, and no other action takes one", ErrInvalid, HandOver)
	case decision.To == nil:
		return nil
	// A recipient without a name stands for a whole site.
	case decision.To.Name == "":
		site, err := identity.ParseSite(decision.To.Site.String())
		if err != nil {
			return fmt.Errorf("%w: %w", ErrInvalid, err)
		}
		decision.To = &Person{Site: site}
		return nil
	}
	people, err := svc.cfg.People()
	if err != nil {
		return err
	}
	recipient := Person{Site: cmp.Or(decision.To.Site, svc.cfg.Site), Name: decision.To.Name}
	// Find the user with this site and name.
	i := slices.IndexFunc(people, recipient.covers)
	if i < 0 {
		return fmt.Errorf("%w: nobody named %q handles alerts at this site", ErrInvalid, decision.To.Name)
	}
	decision.To = &people[i]
	return nil
}

func (g *Group) accusesOwnHost() bool {
	return g.Proof.Victim != "" || g.Proof.Attacker != "" && g.AttackerInside
}

// evaluateDecision returns the action that a decision results in for one group, or a refusal. Both are nil if the group
// is already in the requested state.
func (svc *Service) evaluateDecision(by Person, decision *Decision, group *Group, status Status) (*Action, *Refusal) {
	action := &Action{Verb: decision.Verb, By: by, Text: decision.Text, To: decision.To, Sender: decision.Sender}
	action.isOnEvidence = group.accusesOwnHost()
	// Acting on a group that is assigned to someone else needs Override, except for notes, blocks and isolations.
	if status.IsHeldAgainst(by) && decision.Verb != Note && !decision.Verb.blocksAddress() {
		action.Override = decision.Override
		if !decision.Override {
			return nil, &Refusal{
				Code:   "held",
				Text:   fmt.Sprintf("%s was first: it is %s", status.Holder, status.State),
				Holder: status.Holder,
			}
		}
	}
	expiry := func(defaultHours int) time.Time {
		return time.Now().Add(time.Duration(cmp.Or(decision.Hours,
			defaultHours)) * time.Hour).UTC().Truncate(time.Second)
	}
	switch {
	// The group is already in the requested state.
	case decision.Verb == Take && status.State == StateTaken && !action.Override,
		decision.Verb == Reopen && status.State == StateOpen,
		decision.Verb == Close && status.State == StateDone:
		return nil, nil
	case decision.Verb == HandOver && !svc.cfg.Tree.Contains(decision.To.Site, group.Origin):
		return nil, refuse("site", "%s does not see alerts of %s", decision.To.Site, group.Origin)
	case decision.Verb == Close:
		// Record how far the group had got. A later alert or a higher count reopens it.
		action.UpTo = group.Last
		action.Count = group.Count
	case decision.Verb.blocksAddress():
		address, refusal := svc.addressToBlock(decision, group)
		if refusal != nil {
			return nil, refusal
		}
		// Do nothing if the block or isolation is already in force, and no new duration was requested. The status does
		// not record which address is isolated, so an isolation that names an address never counts as a repeat.
		alreadyBlocked := decision.Verb == Block && status.BlockedAddress == address
		alreadyIsolated := decision.Verb == Isolate && !status.IsolatedUntil.IsZero() && decision.Address == ""
		if alreadyIsolated && svc.cfg.HasIsolationFailed != nil && svc.cfg.HasIsolationFailed(group.Origin, address) {
			alreadyIsolated = false // a new order makes the devices try again
		}
		if decision.Hours == 0 && (alreadyBlocked || alreadyIsolated) {
			return nil, nil
		}
		if refusal := svc.checkConfirmation(decision, group, address); refusal != nil {
			return nil, refusal
		}
		// An isolation is recorded as a Block with the Isolate flag. The order's Source is the address to block, even
		// if it was the target of the alerts.
		action.Verb = Block
		action.Isolate = decision.Verb == Isolate
		action.Order = &Order{GroupKey: GroupKey{Source: address}, Until: expiry(BlockHours)}
	case decision.Suppress != "" && group.IsForeign():
		return nil, refuse("foreign",
			"a foreign platform has raised it, and takes no suppressions: change the rule there")
	case decision.Suppress != "":
		suppressedKey, ok := group.suppressionKey(decision.Suppress)
		if !ok {
			return nil, refuse("broad",
				"it names no rule or no such end, so more than its like would be suppressed: change the rule instead")
		}
		action.Order = &Order{GroupKey: suppressedKey, Until: expiry(SuppressHours)}
	}
	return narrowAction(action, decision.Except, group, &status)
}

// suppressionKey returns the key of the alerts that a suppression silences. keep is the value of Decision.Suppress:
// "source" clears the key's target and entity, and "target" clears its source. It returns false if the remaining fields
// would also match unrelated alerts, or are truncated. The entity is the host or user that the alerts concern, when no
// address identifies it.
func (k GroupKey) suppressionKey(keep string) (GroupKey, bool) {
	switch keep {
	case "source":
		k.Target = ""
		k.Entity = ""
	case "target":
		k.Source = ""
	case MatchSite:
		k = GroupKey{Detector: k.Detector, Rule: k.Rule, Indicator: k.Indicator}
	}
	truncated := slices.ContainsFunc([]string{k.Rule, k.Indicator, k.Entity}, func(s string) bool {
		return strings.HasSuffix(s, truncationMark)
	})
	namesRule := k.Rule != "" || k.Indicator != ""
	namesEndpoint := k.Source != "" || k.Target != "" || k.Entity != ""
	return k, namesRule && (namesEndpoint || keep == MatchSite) && !truncated
}

// Undo reverts acts: their groups get the status they would have without them, and their orders end.
func (svc *Service) Undo(ctx context.Context, by Person, receipts []Receipt) (Outcome, error) {
	out, err := svc.undoActs(ctx, by, receipts)
	if err != nil {
		return out, err
	}
	groups := make([]ID, len(receipts))
	for i, r := range receipts {
		groups[i] = r.Group
	}
	return out, svc.giveOrders(ctx, groups)
}

func (svc *Service) undoActs(ctx context.Context, by Person, receipts []Receipt) (Outcome, error) {
	ids := make([]ID, len(receipts))
	for i, r := range receipts {
		if slices.Contains(ids, r.Group) {
			return Outcome{}, fmt.Errorf("%w: name each group once", ErrInvalid)
		}
		ids[i] = r.Group
	}
	out, err := svc.commitActions(ctx, Undo, ids, func(i int, h history) (*Action, *Refusal) {
		switch a := h.find(receipts[i].Act); {
		case a == nil || a.Verb == Undo:
			return nil, refuse("unknown", "it has no such act that could be undone")
		// A site cannot undo the act of a site at a higher tier.
		case !canUndo(svc.cfg.Site, a):
			return nil, refuse("above", "that was done at %s: ask there", a.By.Site)
		case a.Undone:
			return nil, nil
		}
		return &Action{Verb: Undo, By: by, Undoes: receipts[i].Act}, nil
	})
	svc.followCauses(ctx, by, &out)
	return out, err
}

// attemptsMax limits the attempts when concurrent writers change the groups between the read and the commit.
const attemptsMax = 8

// commitActions calls evaluate for each group and commits the resulting actions. It uses optimistic locking: after a
// conflict, all groups are evaluated again.
func (svc *Service) commitActions(
	ctx context.Context, verb Verb, ids []ID, evaluate func(i int, h history) (*Action, *Refusal),
) (Outcome, error) {
	for range attemptsMax {
		out, drafts, err := svc.draftActs(ids, evaluate)
		if err != nil || len(drafts) == 0 {
			return out, err
		}
		actIDs, err := svc.cfg.Log.Append(ctx, auditText(verb, out.Done), drafts...)
		if err != nil && !errors.Is(err, actlog.ErrChanged) {
			return Outcome{}, err
		}
		// Wait until this node has applied the commit, or the conflicting one, so that the next read includes it.
		svc.cfg.WaitApplied(ctx)
		if err != nil {
			continue
		}
		for i, act := range actIDs {
			out.Done[i].Act = act
		}
		return out, nil
	}
	return Outcome{}, actlog.ErrChanged
}

// draftActs reads the history of each group, evaluates it and returns the acts to commit. out.Done[i] corresponds to
// drafts[i].
func (svc *Service) draftActs(
	ids []ID, evaluate func(i int, h history) (*Action, *Refusal),
) (out Outcome, drafts []actlog.Draft, err error) {
	out = Outcome{Done: []Receipt{}, Refused: []Refusal{}}
	for i, id := range ids {
		// The log keeps acts by case, and each group is one case. Read returns one list for each case that it is given.
		actLists, err := svc.cfg.Log.Read(id.asCase())
		if err != nil {
			return out, nil, err
		}
		hist := deriveHistory(actLists[0])
		action, refusal := evaluate(i, hist)
		dayStart, _ := id.dayStart()
		expires := dayStart.Add(ActRetention)
		// A group's acts are kept for ActRetention from the start of the group's day. Refuse the action if they have
		// expired, or would expire before the action's order ends.
		// For an action without an order, the comparison is with the current time.
		if action != nil && !expires.After(action.Order.laterOfEndAnd(time.Now())) {
			refusal = refuse("old", "what is decided about it is kept until %s only",
				beijing.Format(expires, time.DateOnly))
		}
		switch {
		case refusal != nil:
			refusal.Group = id
			out.Refused = append(out.Refused, *refusal)
		case action != nil:
			body, err := json.Marshal(action)
			if err != nil {
				return out, nil, fmt.Errorf("write an act: %w", err)
			}
			receipt := Receipt{Group: id, Mixed: action.Verb == Note && !action.Except.IsZero()}
			if action.Verb == Block {
				receipt.Address, receipt.Until = action.Order.Source, action.Order.Until
			} else if undone := hist.find(action.Undoes); undone != nil && undone.Verb == Block && undone.Order != nil {
				receipt.Address = undone.Order.Source
			}
			out.Done = append(out.Done, receipt)
			// Seen lists the acts on which the draft is based. The commit fails with ErrChanged if they have changed
			// since.
			drafts = append(drafts, actlog.Draft{
				Case: id.asCase(), Seen: actLists[0], Body: body, Expires: expires,
				// The act of an order is kept as long as the order, so that its group shows it and it can be undone.
				Stands:      action.Order != nil || action.Verb == MarkFalsePositive && action.isOnEvidence,
				UsesReserve: action.Verb == Undo || action.Verb == Reopen,
				MayBundle:   !hist.concernsOrder(action) && action.Except.IsZero(),
			})
		}
	}
	return out, drafts, nil
}
