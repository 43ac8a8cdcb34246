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
	// WaitMax is the longest time for which a query may stay open.
	WaitMax = 7 * 24 * time.Hour

	// answerBytesMax limits the size of an answer's rows, because they are stored in the ledger (the site's replicated
	// state).
	answerBytesMax     = 512 << 10
	minFollowUpTimeout = 30 * time.Second
	pollInterval       = 2 * time.Second
	retryInterval      = 30 * time.Second // between attempts to query a site that seems online but has not answered
)

// Service manages the deferred queries of a site. A deferred query stays open for the sites that could not answer at
// once, and their results are added when they come back online. All fields but Age are required.
type Service struct {
	Ledger *ledger.Handle
	Sealer *gmcrypto.Sealer
	Hub    *query.Hub
	Online func(context.Context) map[string]bool // reports which sites below are online
	// Leads reports whether this node is the Raft leader. LeadChanged signals when that changes.
	Leads       func() bool
	LeadChanged func() <-chan struct{}
	Logger      *slog.Logger
	// Age returns how long ago a time was, for deleting old queries. Nil means time.Since.
	Age func(time.Time) time.Duration
}

// Query is a deferred query with its answer so far. Head is its metadata, which is stored unencrypted beside the other
// fields. Head.Until is the time at which the query closes, whereas Query.Until is the end of the time range that is
// searched.
type Query struct {
	Head   `json:"-"`
	Query  *wire.Query   `json:"query"`
	Answer *query.Answer `json:"answer"`
}

// aad returns the additional authenticated data that binds an encrypted query to its ID.
func aad(id []byte) []byte { return append([]byte("deferred question "), id...) }

// Ask returns the results that are available at once, and keeps the query open for the missing sites. It modifies q to
// match the query that was sent. owner identifies the user who asks.
func (s *Service) Ask(
	ctx context.Context, q *wire.Query, owner uint32, keepOpenFor time.Duration,
) (out Query, err error) {
	if keepOpenFor <= 0 || keepOpenFor > WaitMax {
		return out, wire.Refuse(wire.CodeMalformed, "a question is deferred for up to %s, not for %s", WaitMax,
			keepOpenFor)
	}
	now := time.Now().UTC()
	// End the time range now, so that sites that answer later search the same range.
	if q.Until == 0 || q.Until > now.UnixNano() {
		q.Until = now.UnixNano() + 1
	}
	q.BudgetBytes = min(q.BudgetBytes, answerBytesMax)
	out = Query{Head: Head{ID: q.Id, Owner: owner, Asked: now, Until: now.Add(keepOpenFor)}, Query: q}
	out.Answer, err = s.Hub.Ask(ctx, q)
	if err == nil {
		err = s.save(ctx, &out)
	}
	return out, err
}

// missingSites lists the sites that have contributed no matches and may still answer.
func missingSites(a *query.Answer) (sites []string) {
	for _, s := range a.Sites {
		// Late means that the site did not answer before the query's deadline.
		unreachable := s.Completeness == wire.Offline || s.Completeness == wire.Late
		temporary := s.Code == wire.CodeBusy || s.Code == wire.CodeUnavailable
		mayStillAnswer := unreachable || temporary
		if mayStillAnswer && s.Matched == 0 {
			sites = append(sites, s.Site)
		}
	}
	return sites
}

// save encrypts q and stores it in the ledger as its next version.
func (s *Service) save(ctx context.Context, q *Query) error {
	// Round is the version of the stored query. The ledger accepts only the next one.
	q.Round, q.Missing = q.Round+1, missingSites(q.Answer)
	plain, err := json.Marshal(q)
	if err != nil {
		return err
	}
	return s.propose(ctx, command{Head: q.Head, Sealed: s.Sealer.Seal(nil, plain, aad(q.ID))})
}

// Forget cancels a query and deletes its answer.
func (s *Service) Forget(ctx context.Context, id []byte) error {
	// A command without encrypted content deletes the query.
	return s.propose(ctx, command{Head: Head{ID: id}})
}

// propose commits a command to the ledger. If the ledger refuses the command, the error has CodeConflict. An encoding
// error is returned as it is. Any other error has CodeUnavailable.
func (s *Service) propose(ctx context.Context, c command) error {
	_, err := s.Ledger.ProposeJSON(ctx, KindSave, c)
	if refusal := new(ledger.Refusal); errors.As(err, &refusal) {
		return wire.Refuse(wire.CodeConflict, "%s", refusal.Text)
	} else if err != nil && !errors.Is(err, ledger.ErrEncoding) {
		return wire.Refuse(wire.CodeUnavailable, "keep a deferred question: %w", err)
	}
	return err
}

// Run completes the answers of open queries while this node is the leader. It returns nil when ctx ends.
func (s *Service) Run(ctx context.Context) error {
	lastAttempt := map[string]time.Time{} // last attempt, by query ID and site
	for {
		ledgerChanged := s.Ledger.Watch()
		leadershipChanged := s.LeadChanged()
		var timer <-chan time.Time
		if s.Leads() {
			wait, err := s.poll(ctx, lastAttempt)
			timer = time.After(wait)
			if err != nil && ctx.Err() == nil {
				s.Logger.Warn("a deferred query will be retried", "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ledgerChanged:
		case <-leadershipChanged:
		case <-timer:
		}
	}
}

// poll queries the missing sites that are back online, deletes queries past their retention, and returns the time until
// the next poll. lastAttempt records when each site was last tried for each query, keyed by the query ID followed by
// the site.
func (s *Service) poll(ctx context.Context, lastAttempt map[string]time.Time) (wait time.Duration, err error) {
	now, anyOpen := time.Now(), false
	age := s.Age
	if age == nil {
		age = time.Since
	}
	// List the queries past their retention. The same pass finds out whether any query is still open.
	pastRetention, err := s.List(func(h Head) bool {
		anyOpen = anyOpen || h.Open(now)
		return age(h.Until) > retention
	})
	for _, q := range pastRetention {
		err = errors.Join(err, s.Forget(ctx, q.ID))
	}
	if !anyOpen {
		return time.Hour, err
	}
	maps.DeleteFunc(lastAttempt, func(_ string, at time.Time) bool { return now.Sub(at) >= retryInterval })
	online := s.Online(ctx)
	// sitesToRetry returns the missing sites of a query that are online and have not been tried within retryInterval.
	sitesToRetry := func(h Head) []string {
		return slices.DeleteFunc(slices.Clone(h.Missing), func(site string) bool {
			triedRecently := !lastAttempt[string(h.ID)+site].IsZero()
			return !online[site] || triedRecently
		})
	}
	due, listErr := s.List(func(h Head) bool { return h.Open(now) && len(sitesToRetry(h)) > 0 })
	for _, q := range due {
		sites := sitesToRetry(q.Head)
		err = errors.Join(err, s.querySites(ctx, &q, sites))
		for _, site := range sites {
			lastAttempt[string(q.ID)+site] = time.Now()
		}
	}
	return pollInterval, errors.Join(err, listErr)
}

// querySites repeats q under a new ID for the given sites only, and saves the merged answer if any of them answered.
func (s *Service) querySites(ctx context.Context, q *Query, sites []string) error {
	followUp := proto.CloneOf(q.Query)
	followUp.Only = sites
	followUp.RemainingMs = max(followUp.RemainingMs, uint32(minFollowUpTimeout.Milliseconds()))
	_, _ = rand.Read(followUp.Id) // never fails
	followUpAnswer, err := s.Hub.Ask(ctx, followUp)
	// If all of the sites are still missing, there is nothing to save.
	if err != nil || len(missingSites(followUpAnswer)) == len(followUpAnswer.Sites) {
		return err
	}
	q.Answer = query.MergeFollowUp(q.Query, q.Answer, followUpAnswer)
	q.Answer.Took = time.Since(q.Asked)
	return s.save(ctx, q)
}
