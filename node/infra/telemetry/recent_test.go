package telemetry

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
)

func TestRecentLogKeepsOnlyTechnicalWarnings(t *testing.T) {
	var recent RecentLog
	var written bytes.Buffer
	log := recent.Tee(slog.New(slog.NewTextHandler(&written, nil))).With("part", "notify")
	for range 2 * recentLinesMax {
		log.Warn("older")
	}
	log.Error("not sent", "person", "陈志远", "error", errors.New("refused fs1.abcdefghijk"))
	log.Info("started")

	lines := recent.Lines()
	const want = " ERROR not sent part=notify error=refused [redacted]"
	if len(lines) != recentLinesMax || !strings.HasSuffix(lines[len(lines)-1], want) {
		t.Errorf("%d lines that end with %q, want %d that end with %q", len(lines), lines[len(lines)-1], recentLinesMax, want)
	}
	if !strings.Contains(written.String(), "msg=started part=notify") || !strings.Contains(written.String(), "陈志远") {
		t.Errorf("the log itself lacks lines or attributes:\n%s", &written)
	}
}
