package victorialogs

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/node/infra/redact"
)

// watchCluster checks a cluster's retention period at once and then every hour.
func (s *Store) watchCluster(ctx context.Context) error {
	for ; ctx.Err() == nil; task.Sleep(ctx, time.Hour) {
		if err := s.CheckCluster(ctx); err != nil && ctx.Err() == nil {
			s.cfg.Logger.Error("the event store's cluster check failed", "url", s.cfg.URL, "error", err)
		}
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
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	flags, err := s.fetchFlags(ctx, s.cfg.URL)
	if err != nil {
		return redact.Error(err, redact.ListURLSecrets(s.cfg.URL)...)
	}
	if flags["storageNode"] == "" {
		return s.checkRetention(redact.URL(s.cfg.URL), flags)
	}
	for _, node := range strings.Split(flags["storageNode"], ",") {
		nodeFlags, err := s.fetchFlags(ctx, "http://"+node)
		if err != nil {
			return err
		}
		if err := s.checkRetention(node, nodeFlags); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) checkRetention(node string, flags map[string]string) error {
	retention, err := parseRetentionPeriod(flags["retentionPeriod"])
	if err != nil {
		return fmt.Errorf("read -retentionPeriod of %s: %w", node, err)
	}
	// There is one client for each class of events, and each class has its own required retention.
	for _, c := range s.clients {
		if retention < c.class.retention {
			return fmt.Errorf(
				"%s keeps events for %d days, %s have to be kept for %d: start it with -retentionPeriod=%dd",
				node, retention/(24*time.Hour), c.class.name, c.class.retention/(24*time.Hour),
				c.class.retention/(24*time.Hour))
		}
	}
	return nil
}

// parseRetentionPeriod parses a duration in the engine's format, such as 8w, 184d or 1y. A number without a unit means
// months.
func parseRetentionPeriod(s string) (time.Duration, error) {
	const day = 24 * time.Hour
	unit := time.Duration(0)
	switch {
	case s == "":
		return 7 * day, nil // the engine's default
	case strings.HasSuffix(s, "d"):
		unit = day
	case strings.HasSuffix(s, "w"):
		unit = 7 * day
	case strings.HasSuffix(s, "y"):
		unit = 365 * day
	case s[len(s)-1] >= '0' && s[len(s)-1] <= '9':
		unit, s = 31*day, s+"M"
	default:
		return time.ParseDuration(s)
	}
	var n float64
	if _, err := fmt.Sscanf(s[:len(s)-1], "%g", &n); err != nil {
		return 0, fmt.Errorf("%q is not a duration: %w", s, err)
	}
	return time.Duration(n * float64(unit)), nil
}

// fetchFlags returns the command-line flags of the engine at url.
func (s *Store) fetchFlags(ctx context.Context, url string) (map[string]string, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(url, "/")+"/flags", nil)
	if err != nil {
		return nil, fmt.Errorf("read the settings of %s: %w", url, err)
	}
	resp, err := s.clients[0].http.Do(r)
	if err != nil {
		return nil, fmt.Errorf("read the settings of %s: %w", url, err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err != nil {
		return nil, fmt.Errorf("read the settings of %s: %w", url, err)
	}
	flags := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(line, "-")), "=")
		flags[name] = strings.Trim(value, `"`)
	}
	return flags, nil
}
