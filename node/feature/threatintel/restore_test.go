package threatintel

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/claim"
)

func TestAfterARestoreFeedsArePulledAndFilesAskedFor(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "203.0.113.7\n")
	}))
	defer server.Close()
	s := newSite(t)
	s.take("feed", "203.0.113.7\n", false)
	s.take("notice", "203.0.113.8\n", false)
	for name, card := range must(s.sources.All()) {
		c, backup := *card, time.Now().Add(-time.Hour)
		if c.LastUpdate, c.LastAttempt = backup, backup; name == "feed" {
			c.Kind, c.URL, c.Local, c.PullHours = KindURL, server.URL, true, 6
		}
		check(s.commit(t.Context(), name, "aged", s.sources.Put(&c)))
	}
	cfg := s.cfg
	cfg.Dir = t.TempDir()
	s.Service = must(Open(cfg))
	check(s.refresh())
	s.is("203.0.113.7", "")
	for range 2 {
		must(s.pullDueFeeds(t.Context(), nil))
	}
	s.is("203.0.113.7", claim.Active)
	if len(s.alerts) != 1 || !strings.Contains(s.alerts[0].Msg, "notice is missing") {
		t.Errorf("want one alert, about the file: %+v", s.alerts)
	}
}
