package website

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"fengsui/analyze/webpage"
)

// backdate moves the monitor's past, as if the time had gone by.
func (s *station) backdate(d time.Duration) {
	s.post.At = s.post.At.Add(-d)
	for i := range s.post.Episodes {
		s.post.Episodes[i].Since = s.post.Episodes[i].Since.Add(-d)
	}
}

func TestADefacementWarnsBeforeItMustBeReported(t *testing.T) {
	p := newPortal(t)
	s := watching(t, Entry{URL: p.url})
	s.expect("the healthy page", "")
	p.show("/", "<title>!</title><h1>今天不上班</h1>")
	s.expect("the defacement", "defaced")
	s.backdate(15 * time.Minute)
	s.expect("after 15 minutes", "")
	s.backdate(6 * time.Minute)
	s.expect("after 21 minutes", "defaced-long")
	s.backdate(10 * time.Minute)
	s.expect("after 31 minutes", "")
	got := fmt.Sprint(s.MeasureFacts(entityPrefix+portalID, time.Now().Add(-31*time.Minute)))
	if want := "map[harmful_home_page_minutes:31 website_tier:county]"; got != want {
		t.Errorf("MeasureFacts() = %s, want %s", got, want)
	}
}

func TestALongOutageWarnsOnlyAtACityOrAbove(t *testing.T) {
	for site, want := range map[*station]string{newStation(t, city): "down-long", newStation(t, east): ""} {
		p := newPortal(t)
		p.handle("/", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
		check(t, site.Save(t.Context(), []Entry{{ID: portalID, Name: "门户", URL: p.url}}))
		site.post = site.newMonitor(Key{site.Site, portalID})
		site.expect("the outage", "down")
		site.backdate(81 * time.Minute)
		site.expect("after 81 minutes", want)
		if got := site.MeasureFacts(entityPrefix+portalID, time.Now().Add(-time.Hour))["portal_down_minutes"]; got != "81" {
			t.Errorf("%s: down for %q minutes, want 81", site.Site, got)
		}
	}
}

func TestASpanJoinsEpisodesWithoutABreak(t *testing.T) {
	minute := func(n int) time.Time { return time.Unix(int64(1000+n)*60, 0) }
	s := Sighting{At: minute(500), Episodes: []Episode{
		{Kind: webpage.Defaced, Since: minute(400)},
		{Kind: webpage.Defaced, Since: minute(60), Until: minute(90)},
		{Kind: webpage.Leak, Since: minute(30), Until: minute(300)},
		{Kind: webpage.Defaced, Since: minute(0), Until: minute(60)},
	}}
	for at, want := range map[int]time.Duration{0: 90 * time.Minute, 61: 90 * time.Minute, 400: 100 * time.Minute} {
		if got := s.measureSpan(webpage.Defaced, minute(at)); got != want {
			t.Errorf("measureSpan(minute %d) = %v, want %v", at, got, want)
		}
	}
}
