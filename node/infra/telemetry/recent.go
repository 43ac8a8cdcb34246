package telemetry

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
)

const (
	recentLinesMax     = 100
	recentLineRunesMax = 500
)

// technicalNames holds the attributes that RecentLog keeps. Any other may name a person.
var technicalNames = map[string]bool{
	"part": true, "service": true, "error": true, "err": true, "site": true, "node": true, "peer": true, "child": true,
	"input": true, "source": true, "kind": true, "document": true, "version": true, "call": true, "reference": true,
}

// RecentLog keeps the latest warnings and errors of a log, for support. Its zero value is ready for use.
type RecentLog struct {
	mu    sync.Mutex
	lines []string
}

// Lines returns the lines, the oldest first.
func (l *RecentLog) Lines() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.lines)
}

// Tee returns a logger that writes to next and to l.
func (l *RecentLog) Tee(next *slog.Logger) *slog.Logger {
	return slog.New(recentHandler{next: next.Handler(), log: l})
}

func (l *RecentLog) add(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.lines) == recentLinesMax {
		l.lines = slices.Delete(l.lines, 0, 1)
	}
	l.lines = append(l.lines, fmt.Sprintf("%.*s", recentLineRunesMax, line))
}

type recentHandler struct {
	next  slog.Handler
	log   *RecentLog
	attrs []slog.Attr
}

func (h recentHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn || h.next.Enabled(ctx, level)
}

func (h recentHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn {
		line := r.Time.Format(time.RFC3339) + " " + r.Level.String() + " " + scrub(r.Message)
		add := func(a slog.Attr) bool {
			if technicalNames[a.Key] {
				a.Value = a.Value.Resolve()
				line += " " + redactAttr(nil, a).String()
			}
			return true
		}
		for _, a := range h.attrs {
			add(a)
		}
		r.Attrs(add)
		h.log.add(line)
	}
	if !h.next.Enabled(ctx, r.Level) {
		return nil
	}
	return h.next.Handle(ctx, r)
}

func (h recentHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return recentHandler{next: h.next.WithAttrs(attrs), log: h.log, attrs: slices.Concat(h.attrs, attrs)}
}

func (h recentHandler) WithGroup(name string) slog.Handler {
	return recentHandler{next: h.next.WithGroup(name), log: h.log, attrs: h.attrs}
}
