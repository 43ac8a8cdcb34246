package updates

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/infra/background"
	"fengsui/node/storage/docstore"
)

const (
	fetchTimeout        = 20 * time.Minute
	fetchBytesMax       = 128 << 20
	retryAfter          = time.Hour
	alertRepeatInterval = 24 * time.Hour // how often the alert is repeated while a source keeps failing in the same way
	pollInterval        = time.Minute
)

// These are the states of an UpdateResult, and the kinds of failure.
const (
	stateUpdated   = "updated"
	stateUnchanged = "unchanged"
	// stateWaiting means that a scheduled update is postponed, because the previous version is still being rolled out.
	stateWaiting = "waiting"
	stateFailed  = "failed"

	failUnreachable = "unreachable"
	failEmpty       = "empty"
	failDamaged     = "damaged"
	// failShrunk means that the file has far fewer entries than the previous one.
	failShrunk  = "shrunk"
	failRefused = "refused"
	// failPaused means that the roll-out of the previous version is paused, which blocks new versions.
	failPaused = "paused"
	// failOlder means that an offline package, which delivers the files of sources without a download, is older than
	// the content in force.
	failOlder = "older"
)

// Policies gives access to the policies that this site issues. Fetched rules are issued as the next version of the
// policy that has the source's name.
type Policies interface {
	// Newest returns the newest version of a policy, with Version 0 if there is none.
	Newest(ctx context.Context, kind, name string) (api.Policy, error)
	// SkipRefused returns body without the rules that this node rejects, and a list of those rules.
	SkipRefused(ctx context.Context, kind, name string, body []byte) ([]byte, *api.SkippedRules, error)
	// CheckPlan returns an error if plan cannot currently be carried out. A roll-out plan issues a version to the sites
	// below in stages, called waves.
	CheckPlan(ctx context.Context, kind, name string, plan *api.RolloutPlan) error
	HasSitesBelow(ctx context.Context) (bool, error)
	Issue(ctx context.Context, r api.PolicyRequest) (api.Policy, error)
}

// Config configures a Service. All fields are required.
type Config struct {
	Docs     *docstore.Store
	Policies Policies
	Import   func(context.Context, threatintel.Import) (threatintel.Update, error)
	Jobs     *background.Runner
	Raise    func(*alert.Alert)
	Logger   *slog.Logger
}

// Service fetches updates for one site. A source is a named feed of rules, vulnerability catalogues or indicators. To
// pull a source is to fetch its file, apply the content and record the result.
type Service struct {
	cfg     Config
	sources *docstore.Collection[*source]
	// packageStates holds a single document: the keys trusted to sign offline packages, and the creation time of the
	// last package applied.
	packageStates *docstore.Collection[*packageState]
	updateLock    chan struct{} // held during an update
	running       sync.Map      // names of the sources being updated
}

// New returns a Service. Nothing is fetched on a schedule before Run.
func New(cfg Config) *Service {
	return &Service{
		cfg:        cfg,
		updateLock: make(chan struct{}, 1),
		// The last argument of Open is the maximum number of documents.
		sources:       docstore.Open[*source](cfg.Docs, "update sources", sourcesMax),
		packageStates: docstore.Open[*packageState](cfg.Docs, "update packages", 1),
	}
}

// Run fetches enabled sources when they are due and this node is the leader, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	s.cfg.Jobs.Run(ctx, background.Job{
		Name:  "fetch rule updates",
		Pass:  s.pullAllDue,
		Watch: []background.Watch{s.sources.Watch},
		// A pass fails if a result cannot be recorded, and the next one then downloads the source again.
		Retry: task.Backoff{First: retryAfter / 4, Max: retryAfter / 4},
	})
	return nil
}

// pullAllDue pulls the sources that are due. While none is enabled, it asks for no further pass.
func (s *Service) pullAllDue(ctx context.Context) (next time.Duration, err error) {
	all, err := s.sources.All()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name].Enabled {
			next = pollInterval
			err = errors.Join(err, s.pullIfDue(ctx, name))
		}
	}
	return next, err
}

// lock waits until no other update is running, and returns the function that releases the lock.
func (s *Service) lock(ctx context.Context) (unlock func(), err error) {
	select {
	case s.updateLock <- struct{}{}:
		return func() { <-s.updateLock }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *Service) pullIfDue(ctx context.Context, name string) error {
	unlock, err := s.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	src, err := s.loadSource(name)
	if err == nil && src.Enabled && !src.nextFetch().After(time.Now()) {
		_, err = s.pull(ctx, &update{source: src, scheduled: true})
	}
	return err
}

// Pull updates a source immediately. allowShrink accepts an update that has far fewer entries than the previous one. A
// failure of the source is reported in the result, and the error is for failures of the site itself.
func (s *Service) Pull(ctx context.Context, name string, allowShrink bool) (zero UpdateResult, err error) {
	unlock, err := s.lock(ctx)
	if err != nil {
		return zero, err
	}
	defer unlock()
	src, err := s.loadSource(name)
	if err != nil {
		return zero, err
	}
	if err := checkNameAndKind(name, src.Kind); err != nil {
		return zero, api.Problemf(api.CodeNotFound, "", "%v", err)
	}
	if !src.Enabled {
		return zero, api.Problemf(api.CodeRefused, "fengsui updates enable "+name,
			"%s is turned off, and nothing is fetched from it", name)
	}
	return s.pull(ctx, &update{source: src, allowShrink: allowShrink})
}

func (s *Service) pull(ctx context.Context, u *update) (UpdateResult, error) {
	s.running.Store(u.ID, true)
	defer s.running.Delete(u.ID)
	var err error
	u.fetchedAt = time.Now()
	from := u.endpoint()
	u.content, err = fetchWithFallback(ctx, u.Kind, u.ID, from, fallbackURL(u.ID, from.URL))
	if err != nil {
		return s.record(ctx, u, failure{failUnreachable, err})
	}
	return s.record(ctx, u, s.apply(ctx, u))
}

// Fetch downloads the file of a source.
func Fetch(ctx context.Context, from client.Endpoint) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	downloader := from.Open(fetchBytesMax)
	defer downloader.Close()
	content, _, err := downloader.Get(ctx, from.URL, "" /* accept */)
	return content, err
}

// record stores an update's result in the source's document, and raises an alert if the update failed.
func (s *Service) record(ctx context.Context, u *update, updateErr error) (UpdateResult, error) {
	r := u.result
	if ctx.Err() != nil {
		return r, ctx.Err()
	}
	r.Source = u.ID
	r.At = time.Now()
	r.Offline = u.offline
	if updateErr != nil {
		// errors.As overwrites f if updateErr carries a kind of failure. Any other error counts as failRefused.
		f := failure{failRefused, updateErr}
		errors.As(updateErr, &f)
		r.State, r.Failure, r.Error = stateFailed, f.kind, fmt.Sprintf("%.900s", f.err)
	}
	var shouldAlert bool
	// Retry calls the function again if the document was changed concurrently.
	err := docstore.Retry(func() error {
		src, err := s.loadSource(u.ID)
		// A document that is not stored has version 0. Do not recreate a source that was removed during the update.
		removedMeanwhile := src.Version == 0 && u.Version != 0
		if err != nil || removedMeanwhile {
			return err
		}
		// Raise an alert for a new kind of failure, and repeat it every alertRepeatInterval.
		newKindOfFailure := src.LastResult == nil || src.LastResult.Failure != r.Failure
		repeatDue := time.Since(src.LastAlerted) >= alertRepeatInterval
		shouldAlert = updateErr != nil && (newKindOfFailure || repeatDue)
		src.Kind, src.LastResult = u.Kind, &r
		if shouldAlert {
			src.LastAlerted = r.At
		}
		// Offline packages do not count as a fetch. Nor does a fetch during which the source's address was changed,
		// because the new address has not been tried yet.
		if !u.offline && src.Endpoint == u.Endpoint {
			src.LastFetched = r.At
		}
		if r.State == stateUpdated || r.State == stateUnchanged {
			src.Updated = u.fetchedAt
			src.Entries = r.Entries
			src.Digest = u.Digest // of the policy that was last issued for the source
		}
		auditText := fmt.Sprintf("%s, %d entries", r.State, r.Entries)
		if updateErr != nil {
			auditText = "failed: " + r.Failure
		}
		return s.cfg.Docs.Commit(ctx, "update source "+u.ID, auditText, s.sources.Put(&src))
	})
	if shouldAlert && err == nil {
		s.cfg.Raise(alertOf(r))
	}
	return r, err
}

func alertOf(r UpdateResult) *alert.Alert {
	reasons := map[string][2]string{
		failUnreachable: {"it cannot be downloaded", "无法下载"},
		failEmpty:       {"it is empty", "内容为空"},
		failDamaged:     {"it is cut off or damaged", "文件不完整或已损坏"},
		failShrunk:      {"it is much smaller than before", "条目数量明显减少"},
		failRefused:     {"it did not pass the checks", "未通过校验"},
		failPaused:      {"the roll-out of the last update is paused", "上一次更新的下发已暂停"},
		failOlder:       {"the package is older than what is in force", "离线包旧于现行版本"},
	}[r.Failure]
	english, chinese := reasons[0], reasons[1]
	return &alert.Alert{
		Detector: alert.Collection,
		Rule:     "update-failed",
		Class:    "Rule update failed",
		Severity: 2,
		Entity:   "source:" + r.Source,
		Msg:      fmt.Sprintf("update of %s failed: %s; the last version stays in force", r.Source, english),
		Metadata: map[string][]string{
			"title_zh": {"更新源 " + r.Source + " 更新失败：" + chinese + "，现行版本不变"},
			"error":    {r.Error},
		},
	}
}
