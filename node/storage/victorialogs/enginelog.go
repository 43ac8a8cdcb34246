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

// maxLogLineBytes is the length to which a line of the engine's log is truncated.
const maxLogLineBytes = 512

// engineLog forwards the log of the engine, the VictoriaLogs child process, to a logger. It remembers the last error as
// the likely cause of an exit.
type engineLog struct {
	log         *slog.Logger
	partialLine []byte
	lastError   string
	dropped     *atomic.Uint64 // rows that the engine reports as dropped
}

// Write implements io.Writer for the engine's standard error.
func (l *engineLog) Write(b []byte) (int, error) {
	l.partialLine = append(l.partialLine, b...)
	for {
		end := bytes.IndexByte(l.partialLine, '\n')
		if end < 0 {
			l.partialLine = l.partialLine[:min(len(l.partialLine), 64<<10)] // discard the rest of an overlong line
			return len(b), nil
		}
		l.handleLine(string(l.partialLine[:end]))
		l.partialLine = append(l.partialLine[:0], l.partialLine[end+1:]...)
	}
}

func (l *engineLog) handleLine(line string) {
	level, text := parseLog(line)
	text = text[:min(len(text), maxLogLineBytes)]
	if n := droppedRows(text); n > 0 && level == slog.LevelWarn {
		l.dropped.Add(n)
		l.log.Error("the event store's engine has dropped events", "events", n, "says", text)
		return
	}
	// Remember the first error. Only a JSON log entry or the first line of a panic replaces it, so that a stack trace
	// does not hide the cause.
	if level >= slog.LevelError &&
		(l.lastError == "" || strings.HasPrefix(line, "{") || strings.HasPrefix(line, "panic")) {
		l.lastError = text
		l.log.Error("event store's engine", "says", text)
		return
	}
	l.log.Log(context.Background(), min(level, slog.LevelWarn), "event store's engine", "says", text)
}

// exitError combines the process's exit error with the last error that it logged.
func (l *engineLog) exitError(err error) error {
	if err == nil {
		err = errors.New("it ended by itself")
	}
	if l.lastError == "" {
		return err
	}
	return fmt.Errorf("%w: %s", err, l.lastError)
}

// parseLog parses a line of the engine's log. A line that is not JSON is treated as the output of a crash.
func parseLog(line string) (slog.Level, string) {
	v, err := fastjson.Parse(line)
	// One of the engine's libraries writes such plain lines before logging is set up.
	if err != nil && strings.Contains(line, " INFO: ") {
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
