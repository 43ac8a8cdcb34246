package notices

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/background"
	"fengsui/node/soc/cases"
)

const (
	pollInterval = 2 * time.Second
	// takeOverDelay is how long the node that has stored a decision gets to carry it out.
	takeOverDelay = 20 * time.Second

	// The searches for new hits are a part in ageDivisor of the decision's age apart, within these bounds.
	ageDivisor        = 10
	minRecentInterval = 30 * time.Second
	maxRecentInterval = time.Hour

	maxRetryDelay = time.Hour
	// maxLoneSearches is the number of missing sites beyond which one search of the tree is quicker.
	maxLoneSearches = 4
	// recheckDelay lets a site that has just started store the events that it was sent meanwhile.
	recheckDelay = 15 * time.Second
)

// repeatAges are the ages of a decision at which all days are searched again, for events that were stored late. The
// list is read-only.
var repeatAges = []time.Duration{recheckDelay, 2 * time.Minute, time.Hour, day, 3 * day, 7 * day, 14 * day, 28 * day}

// ListJobs returns the leader's work. The jobs are separate, so that no slow site holds up the search for a new notice.
func (svc *Service) ListJobs() []background.Job {
	first := &starter{Service: svc}
	later := &follower{Service: svc}
	return []background.Job{{
		Name:  "search for the values of notices",
		Begin: func(context.Context) { first.searched = map[string]time.Time{} },
		Pass:  background.Every(pollInterval, first.pass),
	}, {
		Name:  "follow notices",
		Begin: func(context.Context) { later.schedules = map[string]*schedule{} },
		Pass:  background.Every(pollInterval, later.pass),
	}}
}

// starter holds the state of the job that searches the tree once for each decision.
type starter struct {
	*Service
	// searched has the latest change of each notice that needs no first search.
	searched map[string]time.Time
}

func (s *starter) pass(ctx context.Context) error {
	rows, err := s.cfg.Cases.ListFollowedNotices(ctx)
	searched := map[string]time.Time{}
	var due []*record
	for i := range rows {
		row := &rows[i]
		if s.searched[row.Number].Equal(row.Changed) {
			searched[row.Number] = row.Changed
			continue
		}
		switch r, failure := s.prepareFirstSearch(ctx, row.Number); {
		case failure != nil:
			err = errors.Join(err, fmt.Errorf("%s: %w", row.Number, failure))
		case r.awaitsFirstSearch():
			due = append(due, r)
		default:
			searched[row.Number] = row.Changed
		}
	}
	s.searched = searched
	for _, b := range formBatches(due) {
		err = errors.Join(err, s.searchFirst(ctx, b))
	}
	return err
}

// prepareFirstSearch reads a record, and widens the search of a notice that release 0.7.0 has handled.
func (s *starter) prepareFirstSearch(ctx context.Context, number string) (*record, error) {
	r, err := s.readRecord(ctx, program, number)
	if err != nil || !r.awaitsFirstSearch() || !r.hasFormerDefault() {
		return r, err
	}
	widening := entry{Widened: r.decision.At}
	r.apply(&widening)
	return r, s.addEntries(ctx, program, number, cases.NoticeChange{}, widening)
}

func (s *starter) searchFirst(ctx context.Context, b batch) error {
	sites, err := s.cfg.ListSites()
	if err != nil {
		return err
	}
	for i, results := range s.searchPast(ctx, b, b.newRequest("subtree", treeDeadline), sites) {
		r := b[i]
		failure := s.storeResults(ctx, r, results)
		if failure == nil {
			failure = s.openTickets(ctx, r)
		}
		if failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", r.Number, failure))
			continue
		}
		s.searched[r.Number] = r.Changed
	}
	return err
}

func (r *record) awaitsFirstSearch() bool {
	return len(r.listSearchedValues()) > 0 && (r.searchedFor.Before(r.decision.At) || r.hasFormerDefault())
}

// follower holds the state of the job that completes decisions, repeats searches, and asks the missing sites again.
type follower struct {
	*Service
	schedules map[string]*schedule
}

// schedule says when something is due for a notice.
type schedule struct {
	// record is nil until it has been read, and after an error.
	record *record
	// pastAt and recentAt are the times of the last searches of each kind.
	pastAt, recentAt time.Time
	retries          map[identity.Site]*retry
	hasTickets       bool
}

// retry holds the progress at a site whose answer is missing.
type retry struct {
	backoff     task.Backoff
	dueAt       time.Time
	hasAnswered bool
}

func (s *schedule) addRetry(site identity.Site) {
	if s.retries[site] == nil {
		s.retries[site] = &retry{backoff: task.Backoff{First: pollInterval, Max: maxRetryDelay}}
	}
}

// owesSearch reports whether a site that the record names has yet to finish a search. Closing does not excuse it.
func (s *schedule) owesSearch(code identity.Site) bool {
	site := s.record.sites[code]
	if site == nil || site.answer != nil && site.answer.Extent == refused {
		return false
	}
	return !site.answer.isFinal() || s.retries[code] != nil
}

func (f *follower) pass(ctx context.Context) error {
	rows, err := f.cfg.Cases.ListFollowedNotices(ctx)
	if err != nil || len(rows) == 0 {
		clear(f.schedules)
		return err
	}
	sites, err := f.cfg.ListSites()
	if err != nil {
		return err
	}
	schedules := map[string]*schedule{}
	for i := range rows {
		s := f.schedules[rows[i].Number]
		if s == nil {
			s = &schedule{retries: map[identity.Site]*retry{}}
		}
		schedules[rows[i].Number] = s
		if failure := f.follow(ctx, &rows[i], s, sites); failure != nil {
			s.record = nil
			err = errors.Join(err, fmt.Errorf("%s: %w", rows[i].Number, failure))
		}
	}
	f.schedules = schedules
	return errors.Join(err, f.searchAgain(ctx, sites))
}

// refresh reads the record unless it is current. Only this job writes to one that is carried out and searched.
func (f *follower) refresh(ctx context.Context, row *cases.Row, s *schedule) error {
	old := s.record
	isSettled := old != nil && (old.decision == nil || (old.outcome != nil || !old.Closed.IsZero()) && !old.awaitsFirstSearch())
	if isSettled && old.Changed.Equal(row.Changed) {
		return nil
	}
	r, err := f.readRecord(ctx, program, row.Number)
	if err != nil {
		return err
	}
	s.record, s.hasTickets = r, false
	// The other job searches for a new decision. After a change of leader, the last search is not known.
	if r.decision != nil && (r.awaitsFirstSearch() || time.Since(r.decision.At) < recheckDelay) {
		s.pastAt, s.recentAt = r.decision.At, r.decision.At
		clear(s.retries)
	}
	return nil
}

func (f *follower) follow(ctx context.Context, row *cases.Row, s *schedule, sites []api.TopologySite) error {
	if err := f.refresh(ctx, row, s); err != nil || s.record.decision == nil {
		return err
	}
	var err error
	if r := s.record; r.outcome == nil && r.Closed.IsZero() && time.Since(r.decision.At) > takeOverDelay {
		err = f.carryOut(ctx, r)
	}
	// An order that keeps failing must not stop the search.
	return errors.Join(err, f.followSearch(ctx, s, sites))
}

func (f *follower) followSearch(ctx context.Context, s *schedule, sites []api.TopologySite) error {
	r := s.record
	if len(r.listSearchedValues()) == 0 || r.awaitsFirstSearch() {
		return nil
	}
	var due []api.TopologySite
	for _, site := range sites {
		isOwed := r.Closed.IsZero() || s.owesSearch(identity.Site(site.Site))
		if isOwed && s.planRetry(site) {
			due = append(due, site)
		}
	}
	if err := f.retrySites(ctx, s, due); err != nil {
		return err
	}
	return f.ensureTickets(ctx, s)
}

func (f *follower) ensureTickets(ctx context.Context, s *schedule) error {
	if s.hasTickets {
		return nil
	}
	err := f.openTickets(ctx, s.record)
	s.hasTickets = err == nil
	return err
}

func (f *follower) store(ctx context.Context, s *schedule, results []result) error {
	if err := f.storeResults(ctx, s.record, results); err != nil {
		return err
	}
	// A known hit is new work too if its host's isolation has ended since.
	if !slices.ContainsFunc(results, func(found result) bool { return len(s.record.listHits(found.Site)) > 0 }) {
		return nil
	}
	s.hasTickets = false
	return f.ensureTickets(ctx, s)
}

// isFollowed reports whether the notice is still searched for new hits.
func (s *schedule) isFollowed(now time.Time) bool {
	r := s.record
	return r != nil && r.Closed.IsZero() && len(r.listSearchedValues()) > 0 && !r.awaitsFirstSearch() &&
		now.Sub(r.decision.At) < followDuration
}

func (s *schedule) isPastDue(now time.Time) bool {
	return slices.ContainsFunc(repeatAges, func(age time.Duration) bool {
		at := s.record.decision.At.Add(age)
		return at.After(s.pastAt) && !at.After(now)
	})
}

// searchAgain searches the tree for the notices for which that is due. A search for new hits takes along the notices
// that are half due, so that they come to share their searches.
func (f *follower) searchAgain(ctx context.Context, sites []api.TopologySite) (err error) {
	now := time.Now()
	var whole, recent []*record
	isRecentDue := false
	for _, number := range slices.Sorted(maps.Keys(f.schedules)) {
		s := f.schedules[number]
		if !s.isFollowed(now) {
			continue
		}
		interval := min(max(now.Sub(s.record.decision.At)/ageDivisor, minRecentInterval), maxRecentInterval)
		switch {
		case s.isPastDue(now):
			whole = append(whole, s.record)
		case now.Sub(s.recentAt) >= interval/2:
			recent = append(recent, s.record)
			isRecentDue = isRecentDue || now.Sub(s.recentAt) >= interval
		}
	}
	for _, b := range formBatches(whole) {
		for i, results := range f.searchPast(ctx, b, b.newRequest("subtree", treeDeadline), sites) {
			err = errors.Join(err, f.storePast(ctx, f.schedules[b[i].Number], now, results))
		}
	}
	if !isRecentDue {
		return err
	}
	for _, b := range formBatches(recent) {
		for i, found := range f.searchRecent(ctx, b, sites) {
			err = errors.Join(err, f.storeRecent(ctx, f.schedules[b[i].Number], now, found))
		}
	}
	return err
}

func (f *follower) storePast(ctx context.Context, s *schedule, began time.Time, results []result) error {
	s.pastAt, s.recentAt = began, began
	for _, found := range results {
		if !found.Answer.isFinal() {
			s.addRetry(found.Site)
		}
	}
	return f.storeOrReread(ctx, s, results)
}

// storeRecent has a site searched in full if it has not answered, or has a new or a longer gap.
func (f *follower) storeRecent(ctx context.Context, s *schedule, began time.Time, results []result) error {
	s.recentAt = began
	for i, found := range results {
		if !found.Answer.isFinal() || !s.record.findSite(found.Site).answer.coversAll(found.Answer.Omissions) {
			s.addRetry(found.Site)
		}
		results[i].Answer = nil
	}
	return f.storeOrReread(ctx, s, results)
}

// storeOrReread has the record read again after a failure.
func (f *follower) storeOrReread(ctx context.Context, s *schedule, results []result) error {
	err := f.store(ctx, s, results)
	if err != nil {
		err = fmt.Errorf("%s: %w", s.record.Number, err)
		s.record = nil
	}
	return err
}

// planRetry reports whether a site has missed a search, and is to be asked now.
func (s *schedule) planRetry(site api.TopologySite) bool {
	code := identity.Site(site.Site)
	if !s.record.findSite(code).answer.isFinal() {
		s.addRetry(code)
	}
	next := s.retries[code]
	switch {
	case next == nil || site.ThirdParty:
		return false
	case !site.CanBeAsked():
		// The site is asked as soon as it returns.
		delete(s.retries, code)
		s.addRetry(code)
		return false
	}
	return !time.Now().Before(next.dueAt)
}

// retrySites searches a few sites one by one. Many are asked at once, as when a centre's own link returns.
func (f *follower) retrySites(ctx context.Context, s *schedule, sites []api.TopologySite) error {
	if len(sites) > maxLoneSearches {
		return f.retryInScope(ctx, s, "subtree", sites...)
	}
	for _, site := range sites {
		if err := f.retryInScope(ctx, s, site.Site+"!", site); err != nil {
			return err
		}
	}
	return nil
}

func (f *follower) retryInScope(ctx context.Context, s *schedule, scope string, sites ...api.TopologySite) error {
	alone := batch{s.record}
	results := f.searchPast(ctx, alone, alone.newRequest(scope, siteDeadline), sites)[0]
	for _, found := range results {
		switch next := s.retries[found.Site]; {
		case !found.Answer.isFinal():
			next.dueAt = time.Now().Add(next.backoff.Next())
		case next.hasAnswered:
			delete(s.retries, found.Site)
		default:
			next.hasAnswered = true
			next.dueAt = time.Now().Add(recheckDelay)
		}
	}
	return f.store(ctx, s, results)
}
