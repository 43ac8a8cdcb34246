package audit

import (
	"context"
	"encoding/json"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
	"fengsui/node/auth/user"
)

// maxFailedLoginEntries is how many different failures of strangers get lines of their own in aggregationWindow. All others are one line with a count.
const maxFailedLoginEntries = 128

// Config joins a Recorder with the ledger.
type Config struct {
	Ledger   *ledger.Handle
	ReadOnly func() *ledger.ReadOnly   // why the ledger takes nothing now
	Spool    func(journal.Record) bool // takes a record of the class audit without waiting, and keeps it until the ledger has it
	NewID    func() journal.ID
	Seal     func(who string) []byte
}

// Recorder writes down what changes nothing, and so has no command of its own: searches, failed logins, refused calls. Without a majority its lines wait in
// the node's spool, with the time at which they happened.
type Recorder struct {
	cfg          Config
	searches     aggregator[Search]
	events       aggregator[Event]
	failedLogins aggregator[Event]
}

// NewRecorder returns a Recorder. Repeats are told while it runs.
func NewRecorder(cfg Config) *Recorder {
	r := &Recorder{cfg: cfg}
	r.searches.write = func(ctx context.Context, s Search) error { return r.write(ctx, KindSearch, s.Encode, true) }
	r.events.write = func(ctx context.Context, e Event) error { return r.write(ctx, KindEvent, e.Encode, true) }
	// Nobody waits for these: how long a refusal takes must not tell whether its line was a new one.
	r.failedLogins.write = func(ctx context.Context, e Event) error { return r.write(ctx, KindEvent, e.Encode, false) }
	return r
}

// Run tells of repeats until ctx ends, and then of all that is left.
func (r *Recorder) Run(ctx context.Context) error {
	var all sync.WaitGroup
	for _, run := range []func(context.Context){r.searches.run, r.events.run, r.failedLogins.run} {
		all.Go(func() { run(ctx) })
	}
	all.Wait()
	return nil
}

type actorKey struct{}

type actor struct {
	ledger.Actor
	label  string
	sealed []byte
}

// WithActor names who acts in a context, for its commands and for what is noted in it.
func (r *Recorder) WithActor(ctx context.Context, a ledger.Actor, who string) context.Context {
	sealed := r.cfg.Seal(who)
	return context.WithValue(ledger.WithActor(ctx, a, sealed), actorKey{}, actor{a, who, sealed})
}

func actorOf(ctx context.Context) actor {
	a, _ := ctx.Value(actorKey{}).(actor) // nobody: a part of the program
	return a
}

const fromSeparator = " from "

// SplitActor splits what Person and WithAnonymousActor have said of somebody into the name and the address.
func SplitActor(who string) (name, from string) {
	if i := strings.LastIndex(who, fromSeparator); i >= 0 {
		return who[:i], who[i+len(fromSeparator):]
	}
	return who, ""
}

// Person is WithActor for somebody who has logged in.
func (r *Recorder) Person(ctx context.Context, s *user.Session) context.Context {
	a := ledger.Actor{Type: ledger.ActorUser, Number: s.Account.Number}
	for i, role := range user.Roles() {
		if slices.Contains(s.Account.Roles, role) {
			a.Roles |= 1 << i
		}
	}
	who := strings.TrimSpace(s.Account.Name + " " + s.Account.Full)
	for _, role := range s.Account.SiteRoles() { // the line has bits for the built-in ones only
		who += " [" + string(role) + "]"
	}
	if s.Token != "" {
		who += " by token " + s.Token
	}
	return r.WithActor(ctx, a, who+fromSeparator+s.From)
}

// WithAnonymousActor is WithActor for somebody of whom only the address is known: a user without a number.
func (r *Recorder) WithAnonymousActor(ctx context.Context, from netip.Addr) context.Context {
	return r.WithActor(ctx, ledger.Actor{Type: ledger.ActorUser}, fromSeparator+from.String())
}

// RecordSearch notes a search of the context's actor.
func (r *Recorder) RecordSearch(ctx context.Context, s Search) {
	r.searches.record(ctx, actorOf(ctx).label, s)
}

// Called notes a call of the API, and why it was refused if it was.
func (r *Recorder) Called(ctx context.Context, call, object, refused string) {
	r.events.record(ctx, actorOf(ctx).label, Event{Object: object, What: "call: " + call, Refused: refused})
}

// Happened notes something about a login that no command tells.
func (r *Recorder) Happened(ctx context.Context, object, action string) {
	r.events.record(ctx, actorOf(ctx).label, Event{Object: object, What: action})
}

// Failed notes a login that has failed.
func (r *Recorder) Failed(ctx context.Context, from netip.Addr, object, reason string) {
	e := Event{Object: object, What: "login", Refused: reason}
	if r.failedLogins.isFullFor(from.String(), e, maxFailedLoginEntries) {
		r.failedLogins.record(r.WithActor(ctx, ledger.Actor{Type: ledger.ActorUser}, ""), "", Event{What: e.What, Refused: "too many to tell apart"})
		return
	}
	r.failedLogins.record(r.WithAnonymousActor(ctx, from), from.String(), e)
}

// write proposes the command that leaves the line, or spools that line. When the ledger's answer is lost the line may stand twice, under one id.
func (r *Recorder) write(ctx context.Context, kind uint16, encode func() ([]byte, error), wait bool) error {
	body, err := encode()
	if err != nil {
		return err
	}
	a := actorOf(ctx)
	c := ledger.Command{Kind: kind, ID: r.cfg.NewID(), At: time.Now().UTC(), Actor: a.Actor, Detail: a.sealed, Body: body}
	if wait && r.cfg.ReadOnly() == nil {
		if _, err := r.cfg.Ledger.Propose(ctx, c); err == nil {
			return nil
		}
	}
	line, err := json.Marshal(lineOf(&c, ledger.Result{}, Subject{}))
	if err != nil {
		return err
	}
	record := journal.Record{ID: c.ID, At: c.At.UnixNano(), Type: Type, Parts: []journal.Part{{Tag: journal.What, Data: line}}}
	if c.Detail != nil {
		record.Parts = append(record.Parts, journal.Part{Tag: journal.Who, Data: c.Detail})
	}
	if !r.cfg.Spool(record) {
		return errors.New("the spool is full")
	}
	return nil
}
