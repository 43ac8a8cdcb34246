package victorialogs

import (
	"log/slog"
	"strings"
	"testing"
)

func TestANoticeOfTheEngineIsNoError(t *testing.T) {
	var out strings.Builder
	s := &speech{log: slog.New(slog.NewTextHandler(&out, nil))}
	s.line("2026/12/25 09:00:00 INFO: metrics: disable exposing PSI metrics because of failed init: no such file")
	if out.Len() > 0 || s.last != "" {
		t.Errorf("logged %q, remembered %q", out.String(), s.last)
	}
	if s.line("fatal error: out of memory"); !strings.Contains(out.String(), "level=ERROR") {
		t.Errorf("a crash is logged as %q", out.String())
	}
}
