// Package handback recovers from the parent site the data that a site has sent upward and then lost.
//
// A site that notices a rolled-back snapshot treats it as a restore. Package recovery takes its policies back.
//
// After a restore, the package fetches the audit entries and the directory filings (changes to units and assets) that
// the site has made since the backup. They are trusted only if the site itself has signed the hash chain that contains
// them, with a key that it still knows.
//
// The audit entries are then replayed in part. Accounts that were disabled after the backup are disabled again.
// Revocations of sites, third-party platforms and host agents are repeated, as is the end of an admission that let
// another site's users log in, and the withdrawal of consent to remote management or to scans. The other changes are
// only listed, for an operator to review.
//
// The observation store holds data that the site has observed, such as discovered machines. Whenever the store starts
// with a new file, the package also fetches the site's own observations.
//
// Alerts are not recovered, and remain available at the sites above. A ledger accepts no records of its own origin from
// outside. If the alerts were added again under new sequence numbers, the parent would store them twice. Cases and
// triage decisions are recovered by cascade/acts.
//
// Uplink runs on the leader. Check may be called from any goroutine.
package handback

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user"
	"fengsui/node/feature/handback/recovery"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/backup"
	"fengsui/node/soc/directory"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/restores"
)

// These are the kinds of data that a child can request from its parent. Records are the audit entries and directory
// filings. Observations are data that the site could observe again, such as discovered machines.
const (
	AskRecords      = "records"
	AskObservations = "observations"
)

const (
	pollInterval = time.Minute
	reviewPeriod = 24 * time.Hour // how long health stays degraded while items need a manual check
)

// Service is the child's side of a hand-back, in which the parent site returns lost data. All fields are required.
type Service struct {
	Site         identity.Site
	Parent       func() string // returns "" at the top site
	Ledger       Ledger
	Docs         *docstore.Store
	Restores     restores.Log
	Observations *lwwstore.Store
	Users        *user.Service
	Logger       *slog.Logger

	OnObservations func() error // called after observations have been recovered
	// RecoverDirectory applies the recovered filings (changes to units and assets).
	RecoverDirectory func(
		ctx context.Context, filings [][]byte, restored time.Time,
	) (directory.RecoveryResult, error)
	RevokeSite, RevokePlatform, RevokeHost, RevokePermit RevokeFunc

	Node     string
	Started  time.Time // when this process started
	Policies *recovery.Service
	Access   *remotemgmt.AccessStore
	SiteKey  func() *gmcrypto.PublicKey
	Raise    func(*alert.Alert)

	deliveredAtStart map[uint32]journal.Ends // the audit records that the parent had, by epoch

	hasParentAnswered atomic.Bool
	parentAnswered    chan struct{} // signals that hasParentAnswered is set
}

type dialFunc = func(context.Context) (net.Conn, error)

// Uplink requests lost data from the parent until ctx ends.
func (s *Service) Uplink(ctx context.Context, parent identity.Site, open dialFunc) error {
	// Do nothing if the connection leads to a backup parent. Such a site replaces the real parent only temporarily, and
	// has too little of the data.
	if parent.String() != s.Parent() {
		return nil
	}
	// Wait until this node has applied all committed changes.
	s.Docs.WaitApplied(ctx)
	retry := task.Backoff{First: 200 * time.Millisecond, Max: 10 * time.Second}
	parentHadNone := false // the parent has answered that it has no observations of this site
	for ctx.Err() == nil {
		restored := s.Restores.Watch()
		err := errors.Join(s.fetchRecords(ctx, open), s.fetchLostObservations(ctx, open))
		// Decide whether to fetch the observations. An empty store needs them, unless the parent has already answered
		// that it has none. A store with content needs them until HandedBack reports that the parent has returned them
		// all.
		empty := s.Observations.IsEmpty()
		needsFetch := !parentHadNone
		if !empty {
			needsFetch = !s.Observations.HandedBack()
		}
		if needsFetch {
			fetchErr := s.fetchObservations(ctx, open)
			parentHadNone = fetchErr == nil && s.Observations.IsEmpty()
			err = errors.Join(err, fetchErr)
		} else if !empty {
			// The store has content now, so the parent's earlier answer is out of date. If the store becomes empty
			// again, the parent is asked anew.
			parentHadNone = false
		}
		pause := pollInterval
		if err != nil {
			pause = retry.Next()
			s.Logger.Debug("the parent has not returned any data yet", "error", err)
		} else if !s.hasParentAnswered.Swap(true) {
			task.Signal(s.parentAnswered)
		}
		select {
		case <-ctx.Done():
		case <-restored:
		case <-time.After(pause):
		}
	}
	return nil
}

func (s *Service) fetchObservations(ctx context.Context, open dialFunc) error {
	conn, err := open(ctx)
	if err != nil {
		return err
	}
	return s.fetchObservationsFrom(ctx, identity.Site(s.Parent()), conn)
}

func (s *Service) fetchObservationsFrom(ctx context.Context, above identity.Site, conn net.Conn) error {
	err := backup.Ask(ctx, conn, AskObservations, func(conn io.ReadWriter) error {
		n, err := s.Observations.FetchHandBack(ctx, conn, above)
		if n == 0 {
			return err
		}
		s.Logger.Info("a site above has returned observations", "from", above, "items", n)
		return errors.Join(err, s.OnObservations())
	})
	if errors.Is(err, backup.ErrNotOffered) {
		return nil // The parent's release cannot send observations back.
	}
	return err
}

// fetchLostObservations fetches the observations once after each restore, and takes back the policies among them.
func (s *Service) fetchLostObservations(ctx context.Context, open dialFunc) error {
	all, err := s.Restores.List()
	var changes []docstore.Change
	for _, restore := range all {
		if restore.LacksObservations {
			updated := *restore
			updated.LacksObservations = false
			changes = append(changes, s.Restores.Put(&updated))
		}
	}
	if err != nil || len(changes) == 0 {
		return err
	}
	if err := s.fetchObservations(ctx, open); err != nil {
		return err
	}
	if err := s.Policies.SyncCopies(ctx); err != nil {
		return err
	}
	return s.Docs.Commit(ctx, "site", "has its observations back", changes...)
}

// pendingRestores returns the restores for which the parent has not answered yet.
func (s *Service) pendingRestores() (list []*restores.Record, _ error) {
	all, err := s.Restores.List()
	for _, restore := range all {
		if restore.ParentAnsweredAt.IsZero() {
			list = append(list, restore)
		}
	}
	return list, err
}

// fetchRecords asks the parent for the records that were lost in the pending restores, and replays them. It then saves
// the outcome with each of those restores.
func (s *Service) fetchRecords(ctx context.Context, open dialFunc) error {
	pending, err := s.pendingRestores()
	if len(pending) == 0 {
		return err
	}
	// The lost period runs from the end of the first pending restore's backup to the time of the last restore.
	collected := &collector{
		site:  s.Site,
		codec: s.Ledger.Codec,
		since: pending[0].CompleteThrough,
		until: pending[len(pending)-1].At,
	}
	for _, restore := range pending {
		// Keys holds the public keys with which this site signed data after the backup. The returned records are
		// verified with them.
		for _, b := range restore.Keys {
			if key, err := gmcrypto.ParsePublicKey(b); err == nil {
				collected.keys = append(collected.keys, key)
			}
		}
	}
	// The state of this site's own record streams shows how many alerts it still has, and so how many it has lost.
	collected.localStreams, _, err = s.Ledger.Reader.StreamsOf(s.Site)
	if err != nil {
		return err
	}
	// Records are stored in batches, which form a hash chain. Note the batches that this site still has, and so has not
	// lost. Each is identified by the hash of the chain up to and including that batch.
	collected.localBatches = map[journal.Hash]bool{}
	for _, class := range []wire.Class{wire.ClassAudit, wire.ClassAsset} {
		if err := s.Ledger.Reader.BatchesOf(ctx, s.Site, class, collected.since, func(e *journal.Entry) error {
			collected.localBatches[e.After()] = true
			return nil
		}); err != nil {
			return err
		}
	}
	conn, err := open(ctx)
	if err != nil {
		return err
	}
	var out outcome
	err = backup.Ask(ctx, conn, AskRecords, func(conn io.ReadWriter) error {
		if err := json.NewEncoder(conn).Encode(request{Since: collected.since}); err != nil {
			return err
		}
		return collected.read(conn)
	})
	switch {
	// Asking again would not help, so leave the lost changes to the operator.
	case errors.Is(err, backup.ErrNotOffered), errors.Is(err, errTooMuchData):
		out.needsReview = []string{
			fmt.Sprintf("accounts stopped and sites revoked after the backup are let in again, since %s: %v",
				s.Parent(), err),
		}
	case err != nil:
		return err
	default:
		out, err = s.replay(ctx, collected.lostData, collected.until)
		if err != nil {
			return err
		}
	}
	s.Logger.Warn("the parent has reported the changes made since the backup",
		"back", strings.Join(out.recoveredChanges, "; "),
		"by_hand", strings.Join(out.needsReview, "; "))
	return docstore.Retry(func() error {
		pending, err := s.pendingRestores()
		var changes []docstore.Change
		for _, restore := range pending {
			// A roll-back that was noticed meanwhile needs an answer of its own.
			if restore.At.After(collected.until) {
				continue
			}
			updated := *restore
			updated.Policies = out.policies
			updated.ParentAnsweredAt = time.Now()
			updated.Returned = out.recoveredChanges
			updated.NeedsReview = out.needsReview
			changes = append(changes, s.Restores.Put(&updated))
		}
		return errors.Join(err, s.Docs.Commit(ctx, "site", "has its parent's answer after a restore", changes...))
	})
}

// TakeOver reassigns the work of the lost node to the restored one, once for each restore.
func (s *Service) TakeOver(ctx context.Context, move func(ctx context.Context, from, to string) error) error {
	all, err := s.Restores.List()
	for _, restore := range all {
		// LostNode is cleared once that node's work has been moved, so that the work is moved only once.
		if err == nil && restore.LostNode != "" {
			updated := *restore
			updated.LostNode = ""
			err = move(ctx, restore.LostNode, restore.Node)
			if err == nil {
				err = s.Docs.Commit(ctx, "site", restore.Node+" has taken the place of "+restore.LostNode,
					s.Restores.Put(&updated))
			}
		}
	}
	return err
}

// Check is the health check for restores and roll-backs. A roll-back degrades health for reviewPeriod, and a lost policy
// does while it needs a person.
func (s *Service) Check(context.Context) (telemetry.State, string) {
	all, _ := s.Restores.List() // an unreadable ledger is reported elsewhere
	last := &restores.Record{}
	if len(all) > 0 {
		last = all[len(all)-1]
	}
	var signed []restores.Policy
	if time.Since(last.ParentAnsweredAt) < reviewPeriod {
		signed = last.Policies
	}
	problems, _ := s.Policies.ListProblems(signed)
	problems = problems[:min(len(problems), maxListedChanges)]
	if last.IsRollBack && time.Since(last.At) < reviewPeriod {
		problems = slices.Insert(problems, 0, fmt.Sprintf("this site went back in time, as noticed at %s", beijing.Stamp(last.At)))
		if s.Parent() == "" {
			problems = append(problems, "check the accounts and revocations, which no site above can return")
		}
	}
	state, detail := telemetry.OK, ""
	if len(all) > 0 && s.Parent() != "" {
		state, detail = s.checkParentAnswer(last)
	}
	if len(problems) == 0 {
		return state, detail
	}
	if detail != "" {
		problems = append(problems, detail)
	}
	return telemetry.Degraded, strings.Join(problems, "; ")
}

// checkParentAnswer is degraded until the parent has answered, because accounts and sites that were disabled after the
// backup have access again until then. It stays degraded for reviewPeriod if some changes need a manual check.
func (s *Service) checkParentAnswer(lastRestore *restores.Record) (telemetry.State, string) {
	switch {
	case lastRestore.ParentAnsweredAt.IsZero():
		return telemetry.Degraded, fmt.Sprintf(
			"accounts stopped and sites revoked since %s are let in until %s is reached",
			beijing.Stamp(lastRestore.CompleteThrough),
			s.Parent())
	case len(lastRestore.NeedsReview) > 0 && time.Since(lastRestore.ParentAnsweredAt) < reviewPeriod:
		return telemetry.Degraded, fmt.Sprintf(
			"after the restore: %s; at %s see: fengsui audit list --site %s --since %s",
			strings.Join(slices.Concat(lastRestore.NeedsReview, lastRestore.Returned), "; "),
			s.Parent(), s.Site, beijing.Stamp(lastRestore.CompleteThrough))
	}
	return telemetry.OK, strings.Join(lastRestore.Returned, "; ")
}
