package victorialogs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/node/infra/redact"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	clusterCheckInterval = time.Minute
	clusterCheckTimeout  = 10 * time.Second
	maxClusterEngines    = 1024 // also ends a loop of front ends that name each other
	maxFlagsBytes        = 1 << 20
)

// clusterRetention is what the flags of the engines behind Config.URL say about how long they keep events.
type clusterRetention struct {
	period      time.Duration // the shortest of all engines; 0 if it is unknown
	engine      string        // the one with that period
	acceptedAge time.Duration // older rows are dropped when they arrive
	// evictionFlag is a flag by which evictingEngine deletes days before their time to save disk space, or "".
	evictionFlag, evictingEngine string
	err                          error // why the flags could not be read at the last attempt
}

// watchCluster keeps the knowledge of a cluster's retention current.
func (s *Store) watchCluster(ctx context.Context) error {
	logged := ""
	for ; ctx.Err() == nil; task.Sleep(ctx, clusterCheckInterval) {
		err := s.CheckCluster(ctx)
		if err != nil && ctx.Err() == nil && err.Error() != logged {
			s.cfg.Logger.Error("the event store's cluster check failed", "url", redact.URL(s.cfg.URL), "error", err)
		}
		logged = fmt.Sprint(err)
	}
	return nil
}

// CheckCluster checks that a VictoriaLogs cluster is configured to keep events long enough. If the URL points to a
// front end, it checks each storage node behind that front end.
func (s *Store) CheckCluster(ctx context.Context) error {
	// s.pools is set if the store is configured with storage nodes, which it addresses directly. Probe those instead.
	if s.pools != nil {
		return s.checkNodes(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, clusterCheckTimeout)
	defer cancel()
	found, err := s.readClusterRetention(ctx)
	if err != nil {
		// What was read earlier, or from the other engines, is still the best knowledge.
		if earlier := s.clusterRetention.Load(); earlier != nil && earlier.period > 0 &&
			(found.period == 0 || earlier.period < found.period) {
			found = *earlier
		}
		found.err = redact.Error(err, redact.ListURLSecrets(s.cfg.URL)...)
	}
	s.clusterRetention.Store(&found)
	return cmp.Or(s.FindShortRetention(), found.err)
}

// FindShortRetention returns an error if the cluster at Config.URL is known to delete events too early.
func (s *Store) FindShortRetention() error {
	found := s.clusterRetention.Load()
	if found == nil || found.period == 0 {
		return nil
	}
	if found.evictionFlag != "" {
		return fmt.Errorf("%s deletes events before their time when its disk fills: start it without %s",
			found.evictingEngine, found.evictionFlag)
	}
	// One period applies to all classes, so it must suit the most demanding.
	longest := s.clients[0].class
	for _, c := range s.clients {
		if c.class.requiredRetention() > longest.requiredRetention() {
			longest = c.class
		}
	}
	if found.period >= longest.requiredRetention() {
		return nil
	}
	days := wholeDays(longest.requiredRetention())
	return fmt.Errorf("%s keeps events for %d days, %s have to be kept for %d: start it with -retentionPeriod=%dd",
		found.engine, wholeDays(found.period), longest.name, days, days)
}

// FindRetentionDoubt returns an error if the cluster at Config.URL may delete events too early.
func (s *Store) FindRetentionDoubt() error {
	if found := s.clusterRetention.Load(); found != nil && found.err != nil {
		return fmt.Errorf("it is not known how long the store keeps events: %w", found.err)
	}
	return nil
}

// readClusterRetention reads the flags of the engine at Config.URL, and of all behind it. With an error, it returns
// what the other engines have said.
func (s *Store) readClusterRetention(ctx context.Context) (found clusterRetention, err error) {
	urls := []string{s.cfg.URL}
	for i := 0; i < len(urls); i++ {
		if i == maxClusterEngines {
			return found, fmt.Errorf("the cluster has more than %d engines", maxClusterEngines)
		}
		flags, readErr := s.fetchFlags(ctx, urls[i])
		urls = append(urls, flags.StorageNodes...)
		if readErr == nil && len(flags.StorageNodes) == 0 {
			found.addEngine(redact.URL(urls[i]), flags)
		}
		if readErr != nil && err == nil {
			err = fmt.Errorf("read the settings of %s: %w", redact.URL(urls[i]), readErr)
		}
	}
	return found, err
}

// addEngine takes the flags of an engine that stores rows into account.
func (r *clusterRetention) addEngine(engine string, flags logsql.EngineFlags) {
	if r.period == 0 || flags.Retention < r.period {
		r.period, r.engine = flags.Retention, engine
	}
	r.acceptedAge = min(cmp.Or(r.acceptedAge, flags.AcceptedAge), flags.AcceptedAge)
	if flags.EvictionFlag != "" {
		r.evictionFlag, r.evictingEngine = flags.EvictionFlag, engine
	}
}

// fetchFlags returns the flags that were given to the engine at url.
func (s *Store) fetchFlags(ctx context.Context, url string) (none logsql.EngineFlags, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(url, "/")+"/flags", nil)
	if err != nil {
		return none, err
	}
	resp, err := s.clients[0].http.Do(r)
	if err != nil {
		return none, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return none, fmt.Errorf("/flags answers with status %d", resp.StatusCode)
	}
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxFlagsBytes))
	if err != nil {
		return none, err
	}
	return parseFlags(string(text))
}

// parseFlags reads lines such as -retentionPeriod="1y".
func parseFlags(text string) (none logsql.EngineFlags, err error) {
	flags := map[string]string{}
	number := 0
	for line := range strings.Lines(text) {
		number++
		name, quoted, _ := strings.Cut(strings.TrimSpace(line), "=")
		value, err := strconv.Unquote(quoted)
		if err != nil || !strings.HasPrefix(name, "-") {
			return none, fmt.Errorf("line %d of /flags is not a flag", number)
		}
		flags[name[1:]] = value
	}
	// Only vmauth has this flag. It answers /flags itself, and so hides the engines behind it.
	if _, isProxy := flags["auth.config"]; isProxy {
		return none, errors.New("/flags is answered by a proxy instead of the engine")
	}
	return logsql.ReadEngineFlags(flags)
}
