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

// maxLogLineBytes is how much of one line of the engine's log is passed on.
const maxLogLineBytes = 512

// engineLog passes on what the engine logs, and remembers the last complaint: it is what it died of.
type engineLog struct {
	log         *slog.Logger
	partialLine []byte
	lastError   string
	dropped     *atomic.Uint64 // rows that it says it has dropped
}

// Write implements io.Writer for the engine's standard error.
func (l *engineLog) Write(b []byte) (int, error) {
	l.partialLine = append(l.partialLine, b...)
	for {
		end := bytes.IndexByte(l.partialLine, '\n')
		if end < 0 {
			l.partialLine = l.partialLine[:min(len(l.partialLine), 64<<10)] // the rest of an endless line is thrown away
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
	if level >= slog.LevelError && (l.lastError == "" || strings.HasPrefix(line, "{") || strings.HasPrefix(line, "panic")) {
		l.lastError = text
		l.log.Error("event store's engine", "says", text)
		return
	}
	l.log.Log(context.Background(), min(level, slog.LevelWarn), "event store's engine", "says", text)
}

// exitError joins how a process ended with what it said last.
func (l *engineLog) exitError(err error) error {
	if err == nil {
		err = errors.New("it ended by itself")
	}
	if l.lastError == "" {
		return err
	}
	return fmt.Errorf("%w: %s", err, l.lastError)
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
