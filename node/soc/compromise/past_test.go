package compromise

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/triage"
)

const week = 7 * 24 * time.Hour

// newPastHit returns the alert of a search that has found an indicator in the traffic of an earlier time.
func newPastHit(victim string, at time.Time) triage.Group {
	g := newAlert("Met before it was known", "trojan victim:suspicious", correlate.Control, outsider, victim)
	g.Detector = alert.Intel
	g.Context = &triage.LogContext{FirstLogged: at, LastLogged: at}
	return g
}

func (s *testSite) expectPeriod(from, to time.Time, want string) {
	s.t.Helper()
	var got []string
	for _, h := range must(s.ListInPeriod(from, to, nil)) {
		got = append(got, fmt.Sprintf("%s %s %s", h.Address, h.Certainty, h.State))
	}
	if strings.Join(got, "; ") != want {
		s.t.Errorf("the period has the hosts %q, want %q", got, want)
	}
}

func TestASearchCountsWithTheTimeOfTheTraffic(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(checkIn(workstation))
		contact := time.Now()
		s.decide(Contain, workstation)
		s.raise(newPastHit(workstation, contact))
		if story := s.story(workstation); story.Host.Active || strings.Contains(story.Summary.ZH, "隔离后仍有活动") {
			t.Errorf("got the summary %q, want no activity after the containment", story.Summary.ZH)
		}
		s.decide(Clean, workstation)
		s.raise(newPastHit(workstation, contact))
		s.expectHosts(workstation + " compromised cleaned")

		advance(time.Hour)
		s.raise(newPastHit(workstation, time.Now().Add(-time.Minute)))
		s.expectHosts(workstation + " suspect open")
	})
}

func TestAPeriodKeepsItsHostsAsTheyWere(t *testing.T) {
	runAtSite(t, func(_ *testing.T, s *testSite) {
		first := time.Now()
		second, third := first.Add(week), first.Add(2*week)
		const firstWeek = server + " compromised open; " + workstation + " compromised cleaned"
		s.raise(checkIn(workstation), checkIn(server))
		s.decide(Clean, workstation)
		// A later suspicion does not replace the compromise, not even in the same week.
		s.raise(tunnel(workstation))
		s.expectPeriod(first, second, firstWeek)

		advance(week)
		s.decide(Clean, server)
		s.decide(Clean, workstation)
		s.expectPeriod(first, second, firstWeek)
		s.expectPeriod(second, third, server+" compromised cleaned")

		advance(week)
		s.raise(checkIn(workstation), checkIn("10.0.0.9"))
		s.decide(Reopen, server)
		s.expectPeriod(first, second, firstWeek)
		s.expectPeriod(second, third, server+" compromised cleaned")

		s.decide(MarkFalse, server)
		s.expectPeriod(first, second, workstation+" compromised cleaned")
	})
}

func TestAStoryCanBeToldAsItWas(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		before := time.Now()
		s.raise(checkIn(workstation))
		s.decide(Clean, workstation)
		advance(time.Minute)
		then, want := time.Now(), s.story(workstation)
		s.raise(tunnel(workstation))
		s.expectHosts(workstation + " suspect open")

		got := must(s.HostStoryAt(t.Context(), want.Host.ID, then))
		if got.Summary != want.Summary || got.Host.State != Cleaned || len(got.Steps) != len(want.Steps) {
			t.Errorf("got the story %+v, want %+v", got, want)
		}
		if _, err := s.FindHostAt(want.Host.ID, before); !errors.Is(err, ErrUnknown) {
			t.Errorf("FindHostAt before the first alert = %v, want ErrUnknown", err)
		}
	})
}

// callTo returns an alert about a host of a site below that has called a controller.
func callTo(controller string, site identity.Site, victim string) triage.Group {
	g := newAlert("STRRAT check-in", "trojan victim:conclusive", correlate.Control, controller, victim)
	g.Origin = site
	g.ProofInferred = true
	return g
}

func TestAPeriodKeepsItsTracesAndIntrusionsAsTheyWere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const laterController = "203.0.113.77"
		s := newTestSite(t, city)
		var store storedFiles
		s.cfg.ReadTrace = store.readTrace
		first := time.Now()
		second := first.Add(week)
		expect := func(from, to time.Time, want string) {
			t.Helper()
			var got []string
			hosts := must(s.ListInPeriod(from, to, nil))
			own := hosts[slices.IndexFunc(hosts, func(h Host) bool { return h.Site == city })]
			for _, f := range must(s.ReadFacts(own))[own.ID] {
				got = append(got, f.Value)
			}
			for _, c := range must(s.ListCampaignsInPeriod(from, to)) {
				got = append(got, fmt.Sprint(c.Hosts, c.Sites, c.Controllers))
			}
			if strings.Join(got, " ") != want {
				t.Errorf("the period has the traces and intrusions %q, want %q", got, want)
			}
		}
		store.paths = []string{"/tmp/a"}
		s.raise(checkIn(workstation), callTo(outsider, county, server))
		runTracer(t, s.newTracer(), time.Second)
		firstWeek := fmt.Sprintf("%s /tmp/a 2 [%s %s] [%[1]s]", outsider, city, county)
		expect(first, second, firstWeek)

		advance(week)
		again := checkIn(workstation)
		again.Attacker, again.Source = laterController, laterController
		s.raise(again, callTo(outsider, otherCounty, "10.0.0.9"))
		expect(first, second, firstWeek)

		for _, host := range []string{workstation, server, "10.0.0.9"} {
			s.decide(Clean, host)
		}
		advance(cleanedMemberTTL + week)
		expect(first, second, firstWeek)
		s.raise(newAlert("Miner", "mining victim:conclusive", correlate.Control, "203.0.113.78", workstation))
		expect(first, second, firstWeek)
		expect(time.Now().Add(-time.Hour), time.Now().Add(time.Hour), "203.0.113.78")

		s.decide(Reopen, server)
		s.decide(MarkFalse, server)
		expect(first, second, outsider+" /tmp/a")
	})
}
