package audit

import (
	"context"
	"encoding/json"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
)

// maxFailedLoginEntries limits how many distinct failed logins get their own entries within aggregationWindow. All
// others share one entry with a count.
const maxFailedLoginEntries = 128

// Config connects a Recorder to the ledger, the site's replicated state. Every change to the ledger is a command, and
// produces an audit entry when it is applied.
type Config struct {
	Ledger   *ledger.Handle
	ReadOnly func() *ledger.ReadOnly   // returns why the ledger accepts no commands, or nil
	Spool    func(journal.Record) bool // queues an audit record without blocking, and keeps it until the ledger has it
	// NewID returns the id for a new entry.
	NewID func() journal.ID
	// Seal encrypts an actor's label, which holds the name and the address.
	Seal func(label string) []byte
}

// Recorder audits actions that change nothing and therefore have no command of their own: searches, failed logins and
// refused calls. Without a quorum, its entries wait in the node's spool, a local queue, and keep their original time.
//
// An aggregator writes an entry when an actor first takes an action. It only counts the repeats within
// aggregationWindow, and writes that repeat count as one further entry.
type Recorder struct {
	cfg          Config
	searches     aggregator
	events       aggregator
	failedLogins aggregator
}

// NewRecorder returns a Recorder. Repeat counts are written only while Run is running.
func NewRecorder(cfg Config) *Recorder {
	r := &Recorder{cfg: cfg}
	const waitForLedger, spoolOnly = true, false
	r.searches.write = func(ctx context.Context, s repeatable) error {
		return r.write(ctx, KindSearch, s.Encode, waitForLedger)
	}
	r.events.write = func(ctx context.Context, e repeatable) error {
		return r.write(ctx, KindEvent, e.Encode, waitForLedger)
	}
	// These writes do not wait for the ledger: the duration of a refusal must not reveal whether its entry was new.
	r.failedLogins.write = func(ctx context.Context, e repeatable) error {
		return r.write(ctx, KindEvent, e.Encode, spoolOnly)
	}
	return r
}

// Run writes repeat counts periodically until ctx ends, and then writes all that remain.
func (r *Recorder) Run(ctx context.Context) error {
	loops := []func(context.Context){r.searches.run, r.events.run, r.failedLogins.run}
	task.Each(ctx, loops, func(ctx context.Context, run func(context.Context)) { run(ctx) })
	return nil
}

type actorKey struct{}

type actor struct {
	ledger.Actor
	label       string
	sealedLabel []byte
}

// WithActor returns a context that names the actor for the commands and audit entries made in it.
func (r *Recorder) WithActor(ctx context.Context, a ledger.Actor, label string) context.Context {
	sealed := r.cfg.Seal(label)
	return context.WithValue(ledger.WithActor(ctx, a, sealed), actorKey{},
		actor{Actor: a, label: label, sealedLabel: sealed})
}

func actorOf(ctx context.Context) actor {
	a, _ := ctx.Value(actorKey{}).(actor) // the zero actor is an internal service
	return a
}

const fromSeparator = " from "

// SplitActor splits an actor's label, as built by WithUserActor or WithAnonymousActor, into the name and the address.
func SplitActor(label string) (name, from string) {
	if i := strings.LastIndex(label, fromSeparator); i >= 0 {
		return label[:i], label[i+len(fromSeparator):]
	}
	return label, ""
}

// WithUserActor is like WithActor, for a logged-in user.
func (r *Recorder) WithUserActor(ctx context.Context, s *user.Session) context.Context {
	a := ledger.Actor{Type: ledger.ActorUser, Number: s.Account.Number}
	// Bit i of Roles stands for the i-th built-in role.
	for i, role := range user.Roles() {
		if slices.Contains(s.Account.Roles, role) {
			a.Roles |= 1 << i
		}
	}
	label := strings.TrimSpace(s.Account.Name + " " + s.Account.FullName)
	// roles that the site has defined have no bit, so they are named in the label
	for _, role := range s.Account.SiteRoles() {
		label += " [" + string(role) + "]"
	}
	if s.TokenName != "" {
		label += " by token " + s.TokenName
	}
	return r.WithActor(ctx, a, label+fromSeparator+s.From)
}

// WithAnonymousActor is like WithActor, for an unauthenticated client. It is recorded as a user with an address but no
// number.
func (r *Recorder) WithAnonymousActor(ctx context.Context, from netip.Addr) context.Context {
	return r.WithActor(ctx, ledger.Actor{Type: ledger.ActorUser}, fromSeparator+from.String())
}

// RecordSearch records a search by the context's actor.
func (r *Recorder) RecordSearch(ctx context.Context, s Search) {
	r.searches.record(ctx, actorOf(ctx).label, s)
}

// RecordCall records an API call, with the reason if it was refused.
func (r *Recorder) RecordCall(ctx context.Context, call, object, refused string) {
	r.events.record(ctx, actorOf(ctx).label, Event{Object: object, Action: "call: " + call, Refused: refused})
}

// RecordEvent records a login-related event that has no command of its own.
func (r *Recorder) RecordEvent(ctx context.Context, object, action string) {
	r.events.record(ctx, actorOf(ctx).label, Event{Object: object, Action: action})
}

// RecordApproval records that the context's actor has entered an approval that was given on paper or by telephone.
func (r *Recorder) RecordApproval(ctx context.Context, object string, given approval.OfflineApproval) {
	r.events.record(ctx, actorOf(ctx).label, Event{Object: object, Action: given.AuditText()})
}

// RecordFailedLogin records a failed login.
func (r *Recorder) RecordFailedLogin(ctx context.Context, from netip.Addr, object, reason string) {
	e := Event{Object: object, Action: "login", Refused: reason}
	if r.failedLogins.isFullFor(from.String(), e, maxFailedLoginEntries) {
		// Count this failure in the shared entry, which names neither an address nor an account.
		unnamedCtx := r.WithActor(ctx, ledger.Actor{Type: ledger.ActorUser}, "")
		r.failedLogins.record(unnamedCtx, "", Event{Action: e.Action, Refused: "too many to tell apart"})
		return
	}
	r.failedLogins.record(r.WithAnonymousActor(ctx, from), from.String(), e)
}

// write proposes the command that produces the entry. It spools the entry instead if wait is false, the ledger is
// read-only or the proposal fails. If the ledger's response is lost, the entry may appear twice with the same id.
func (r *Recorder) write(ctx context.Context, kind uint16, encode func() ([]byte, error), wait bool) error {
	body, err := encode()
	if err != nil {
		return err
	}
	a := actorOf(ctx)
	c := ledger.Command{
		Kind:   kind,
		ID:     r.cfg.NewID(),
		At:     time.Now().UTC(),
		Actor:  a.Actor,
		Detail: a.sealedLabel,
		Body:   body,
	}
	if wait && r.cfg.ReadOnly() == nil {
		if _, err := r.cfg.Ledger.Propose(ctx, c); err == nil {
			return nil
		}
	}
	// Build the audit entry that the command would have produced, without a result or a subject.
	entry, err := json.Marshal(lineOf(&c, ledger.Result{}, Subject{}))
	if err != nil {
		return err
	}
	record := journal.Record{
		ID:    c.ID,
		At:    c.At.UnixNano(),
		Type:  Type,
		Parts: []journal.Part{{Tag: journal.TagEvent, Data: entry}},
	}
	// The encrypted actor's label goes into a separate part, the one for addresses and accounts.
	if c.Detail != nil {
		record.Parts = append(record.Parts, journal.Part{Tag: journal.TagParties, Data: c.Detail})
	}
	if !r.cfg.Spool(record) {
		return errors.New("the spool is full")
	}
	return nil
}
