package deferred

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

const (
	// WaitMax is how long a question may stay open.
	WaitMax = 7 * 24 * time.Hour

	answerBytesMax = 512 << 10 // of rows: they lie in the ledger
	laterTime      = 30 * time.Second
	lookEvery      = 2 * time.Second
	retryEvery     = 30 * time.Second // a site that seems online and has not answered
)

// Book holds the deferred questions of a site. All fields are required.
type Book struct {
	Ledger      *ledger.Handle
	Sealer      *gmcrypto.Sealer
	Hub         *query.Hub
	Online      func(context.Context) map[string]bool // sites below
	Leads       func() bool
	LeadChanged func() <-chan struct{}
	Logger      *slog.Logger
	// Age returns how long ago a time was, for deleting old queries. Nil means time.Since.
	Age func(time.Time) time.Duration
}

// Question is one with its answer so far.
type Question struct {
	Head   `json:"-"`
	Query  *wire.Query   `json:"query"`
	Answer *query.Answer `json:"answer"`
}

func aad(id []byte) []byte { return append([]byte("deferred question "), id...) }

// Ask answers with what there is now, and keeps the question open for whoever is missing. It changes q to what was asked.
func (b *Book) Ask(ctx context.Context, q *wire.Query, owner uint32, wait time.Duration) (out Question, err error) {
	if wait <= 0 || wait > WaitMax {
		return out, wire.Refuse(wire.CodeMalformed, "a question is deferred for up to %s, not for %s", WaitMax, wait)
	}
	now := time.Now().UTC()
	if q.Until == 0 || q.Until > now.UnixNano() {
		q.Until = now.UnixNano() + 1
	}
	q.BudgetBytes = min(q.BudgetBytes, answerBytesMax)
	out = Question{Head: Head{ID: q.Id, Owner: owner, Asked: now, Until: now.Add(wait)}, Query: q}
	if out.Answer, err = b.Hub.Ask(ctx, q); err == nil {
		err = b.keep(ctx, &out)
	}
	return out, err
}

// missing lists the sites of which nothing has been counted, and that may yet answer.
func missing(a *query.Answer) (sites []string) {
	for _, s := range a.Sites {
		away := s.Completeness == wire.Offline || s.Completeness == wire.Late
		if notNow := s.Code == wire.CodeBusy || s.Code == wire.CodeUnavailable; (away || notNow) && s.Matched == 0 {
			sites = append(sites, s.Site)
		}
	}
	return sites
}

func (b *Book) keep(ctx context.Context, q *Question) error {
	q.Round, q.Missing = q.Round+1, missing(q.Answer)
	plain, err := json.Marshal(q)
	if err != nil {
		return err
	}
	return b.propose(ctx, command{q.Head, b.Sealer.Seal(nil, plain, aad(q.ID))})
}

// Forget ends a question and removes its answer.
func (b *Book) Forget(ctx context.Context, id []byte) error {
	return b.propose(ctx, command{Head: Head{ID: id}})
}

func (b *Book) propose(ctx context.Context, c command) error {
	_, err := b.Ledger.ProposeJSON(ctx, KindKeep, c)
	if refusal := new(ledger.Refusal); errors.As(err, &refusal) {
		return wire.Refuse(wire.CodeConflict, "%s", refusal.Text)
	} else if err != nil && !errors.Is(err, ledger.ErrEncoding) {
		return wire.Refuse(wire.CodeUnavailable, "keep a deferred question: %w", err)
	}
	return err
}

// Run fills answers in while this node leads, until ctx ends, and then returns nil.
func (b *Book) Run(ctx context.Context) error {
	tried := map[string]time.Time{} // by question and site
	for {
		changed, elected := b.Ledger.Watch(), b.LeadChanged()
		var again <-chan time.Time
		if b.Leads() {
			wait, err := b.round(ctx, tried)
			if again = time.After(wait); err != nil && ctx.Err() == nil {
				b.Logger.Warn("a deferred question will be tried again", "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		case <-elected:
		case <-again:
		}
	}
}

// round asks who has come back, forgets what is too old, and says when to look again.
func (b *Book) round(ctx context.Context, tried map[string]time.Time) (wait time.Duration, err error) {
	now, open := time.Now(), false
	age := b.Age
	if age == nil {
		age = time.Since
	}
	old, err := b.List(func(h Head) bool {
		open = open || h.Open(now)
		return age(h.Until) > keptFor
	})
	for _, q := range old {
		err = errors.Join(err, b.Forget(ctx, q.ID))
	}
	if !open {
		return time.Hour, err
	}
	maps.DeleteFunc(tried, func(_ string, at time.Time) bool { return now.Sub(at) >= retryEvery })
	online := b.Online(ctx)
	back := func(h Head) []string {
		return slices.DeleteFunc(slices.Clone(h.Missing), func(site string) bool { return !online[site] || !tried[string(h.ID)+site].IsZero() })
	}
	due, unread := b.List(func(h Head) bool { return h.Open(now) && len(back(h)) > 0 })
	for _, q := range due {
		sites := back(q.Head)
		err = errors.Join(err, b.fill(ctx, &q, sites))
		for _, site := range sites {
			tried[string(q.ID)+site] = time.Now()
		}
	}
	return lookEvery, errors.Join(err, unread)
}

func (b *Book) fill(ctx context.Context, q *Question, sites []string) error {
	again := proto.CloneOf(q.Query)
	again.Only, again.RemainingMs = sites, max(again.RemainingMs, uint32(laterTime.Milliseconds()))
	_, _ = rand.Read(again.Id) // never fails
	later, err := b.Hub.Ask(ctx, again)
	if err != nil || len(missing(later)) == len(later.Sites) {
		return err
	}
	q.Answer = query.Fill(q.Query, q.Answer, later)
	q.Answer.Took = time.Since(q.Asked)
	return b.keep(ctx, q)
}
