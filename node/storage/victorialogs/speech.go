package victorialogs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"

	"github.com/valyala/fastjson"
)

// saidMax is how much of one line of the engine's log is passed on.
const saidMax = 512

// speech passes on what the engine logs, and remembers the last complaint: it is what it died of.
type speech struct {
	log     *slog.Logger
	rest    []byte
	last    string
	dropped *atomic.Uint64 // rows that it says it has dropped
}

// Write implements io.Writer for the engine's standard error.
func (s *speech) Write(b []byte) (int, error) {
	s.rest = append(s.rest, b...)
	for {
		end := bytes.IndexByte(s.rest, '\n')
		if end < 0 {
			s.rest = s.rest[:min(len(s.rest), 64<<10)] // the rest of an endless line is thrown away
			return len(b), nil
		}
		s.line(string(s.rest[:end]))
		s.rest = append(s.rest[:0], s.rest[end+1:]...)
	}
}

func (s *speech) line(line string) {
	level, text := parseLog(line)
	text = text[:min(len(text), saidMax)]
	if n := droppedRows(text); n > 0 && level == slog.LevelWarn {
		s.dropped.Add(n)
		s.log.Error("the event store's engine has dropped events", "events", n, "says", text)
		return
	}
	if level >= slog.LevelError && (s.last == "" || strings.HasPrefix(line, "{") || strings.HasPrefix(line, "panic")) {
		s.last = text
		s.log.Error("event store's engine", "says", text)
		return
	}
	s.log.Log(context.Background(), min(level, slog.LevelWarn), "event store's engine", "says", text)
}

// reason joins how a process ended with what it said last.
func (s *speech) reason(err error) error {
	if err == nil {
		err = errors.New("it ended by itself")
	}
	if s.last == "" {
		return err
	}
	return fmt.Errorf("%w: %s", err, s.last)
}

// parseLog reads a line of the engine's log; what is no line of it comes from a crash.
func parseLog(line string) (slog.Level, string) {
	v, err := fastjson.Parse(line)
	if err != nil && strings.Contains(line, " INFO: ") { // a library of the engine, before its log is set up
		return slog.LevelDebug, line
	}
	if err != nil {
		return slog.LevelError, line
	}
	text := string(v.GetStringBytes("msg"))
	switch string(v.GetStringBytes("level")) {
	case "info":
		return slog.LevelDebug, text
	case "warn":
		return slog.LevelWarn, text
	}
	return slog.LevelError, text
}
