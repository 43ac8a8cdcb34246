package victorialogs

import (
	"log/slog"
	"strings"
	"testing"
)

func TestANoticeOfTheEngineIsNoError(t *testing.T) {
	var out strings.Builder
	s := &engineLog{log: slog.New(slog.NewTextHandler(&out, nil))}
	s.handleLine("2026/12/25 09:00:00 INFO: metrics: disable exposing PSI metrics because of failed init: no such file")
	if out.Len() > 0 || s.lastError != "" {
		t.Errorf("logged %q, remembered %q", out.String(), s.lastError)
	}
	if s.handleLine("fatal error: out of memory"); !strings.Contains(out.String(), "level=ERROR") {
		t.Errorf("a crash is logged as %q", out.String())
	}
}
