package cluster

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// logAdapter passes the messages of raft and raft-wal to slog. Repeats of one message
// within ten seconds are counted instead of written: raft reports a dead peer several
// times a second.
type logAdapter struct {
	logger *slog.Logger

	mu   sync.Mutex
	seen map[string]*repeatState
}

type repeatState struct {
	until   time.Time
	skipped int
}

const (
	repeatWindow   = 10 * time.Second
	repeatKindsMax = 256 // distinct messages remembered; raft has about a hundred
)

func newLogAdapter(logger *slog.Logger) *logAdapter {
	return &logAdapter{logger: logger, seen: map[string]*repeatState{}}
}

// hclog returns a logger for raft and raft-wal. Its own output is turned off, so messages go only to the adapter.
func (a *logAdapter) hclog() hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{Name: "raft", Level: hclog.Off, Output: io.Discard})
	l.RegisterSink(a)
	return l
}

// Accept implements hclog.SinkAdapter.
func (a *logAdapter) Accept(_ string, level hclog.Level, msg string, args ...any) {
	mapped := slogLevel(level)
	if !a.logger.Enabled(context.Background(), mapped) {
		return
	}
	skipped, write := a.shouldLog(msg, time.Now())
	if !write {
		return
	}
	attrs := make([]slog.Attr, 0, len(args)/2+1)
	for i := 0; i+1 < len(args); i += 2 {
		attrs = append(attrs, slog.Any(fmt.Sprint(args[i]), formatValue(args[i+1])))
	}
	if skipped > 0 {
		attrs = append(attrs, slog.Int("repeated", skipped))
	}
	a.logger.LogAttrs(context.Background(), mapped, msg, attrs...)
}

// formatValue resolves hclog's lazy formats, errors and Stringers to strings.
func formatValue(v any) any {
	switch v := v.(type) {
	case hclog.Format:
		if len(v) > 0 {
			if f, ok := v[0].(string); ok {
				return fmt.Sprintf(f, v[1:]...)
			}
		}
		return ""
	case error:
		return v.Error()
	case fmt.Stringer:
		return v.String()
	default:
		return v
	}
}

// shouldLog reports whether to write a message, and how many repeats of it were skipped since it was last written.
func (a *logAdapter) shouldLog(msg string, now time.Time) (skipped int, write bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	r, known := a.seen[msg]
	if !known {
		if len(a.seen) >= repeatKindsMax {
			clear(a.seen)
		}
		a.seen[msg] = &repeatState{until: now.Add(repeatWindow)}
		return 0, true
	}
	if now.Before(r.until) {
		r.skipped++
		return 0, false
	}
	skipped = r.skipped
	r.skipped = 0
	r.until = now.Add(repeatWindow)
	return skipped, true
}

// slogLevel maps an hclog level to slog. raft's errors become warnings, because they report unreachable peers, which
// the site tolerates. Fatal conditions make Run return an error instead.
func slogLevel(l hclog.Level) slog.Level {
	switch {
	case l >= hclog.Warn:
		return slog.LevelWarn
	case l == hclog.Info:
		return slog.LevelInfo
	default:
		return slog.LevelDebug
	}
}
