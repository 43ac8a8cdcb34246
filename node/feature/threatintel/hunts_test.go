package threatintel

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// storedLookups is an event store in which each lookup of a name is a group of its own.
type storedLookups []victorialogs.Row

func (s *storedLookups) addLookup(host, domain string, at time.Time) {
	*s = append(*s, victorialogs.Row{
		{Name: "fengsui.node", Text: "440000/n1"},
		{Name: "winlog.computer_name", Text: host},
		{Name: "dns.question.name", Text: domain},
		{Name: "events", Text: "1"},
		{Name: "earliest", Text: at.Format(time.RFC3339)},
		{Name: "latest", Text: at.Format(time.RFC3339)},
	})
}

func (*storedLookups) Flush(context.Context, event.Class) error { return nil }

func (*storedLookups) Retention(event.Class) time.Duration { return 30 * claim.Day }

func (s *storedLookups) Query(_ context.Context, class event.Class, q victorialogs.Query, yield func(victorialogs.Row) error) error {
	if class != event.ClassLog || !strings.HasPrefix(q.Query, "(dns.question.name:") || q.End.Before(time.Now().Add(-claim.Day)) {
		return nil
	}
	for _, row := range *s {
		if strings.Contains(q.Query, strconv.Quote(row.Get("dns.question.name"))) {
			check(yield(row))
		}
	}
	return nil
}

// huntAll searches a store for all imported claims, and returns the entities of the alerts.
func (s *site) huntAll(store *storedLookups) (entities []string) {
	s.cfg.Events = store
	s.alerts = nil
	v := s.view.Load()
	check(s.hunt(s.t.Context(), v, must(s.newHuntTargets(v, false /* manual */, nil))))
	for _, a := range s.alerts {
		entities = append(entities, a.Entity)
	}
	return entities
}

func TestAHuntReportsEachHostOrCountsItsLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		const domains, surplus = 150, 7
		var store storedLookups
		feed := []string{"value,confidence", "wide.example,90"}
		for i := range domains {
			feed = append(feed, fmt.Sprintf("bad%d.example,90", i))
			store.addLookup("pc", fmt.Sprintf("bad%d.example", i), time.Now().Add(-time.Hour))
		}
		for i := range maxAlertedHosts + surplus {
			store.addLookup(fmt.Sprint("pc", i), "wide.example", time.Now().Add(-time.Hour))
		}
		s.take("feed", strings.Join(feed, "\n"), false)
		for _, want := range []int{domains + maxAlertedHosts, 0} {
			got := len(s.huntAll(&store))
			if lost := s.ListHuntLimits()[1].Lost; got != want || lost != surplus {
				t.Errorf("got %d alerts and %d lost hosts, want %d and %d", got, lost, want, surplus)
			}
		}
	})
}

// storeWithoutSHA1 has one file in traffic, for which no SHA-1 was computed.
type storeWithoutSHA1 struct{ *storedLookups }

func (storeWithoutSHA1) Query(_ context.Context, _ event.Class, q victorialogs.Query, yield func(victorialogs.Row) error) error {
	if strings.Contains(q.Query, "-file.hash.sha1:*") {
		return yield(nil)
	}
	return nil
}

func TestAHuntThatCouldNotSeeEverythingSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		hasGap := false
		s.cfg.Events = storeWithoutSHA1{}
		s.cfg.MayHaveGaps = func() bool { return hasGap }
		runHunt := s.newHuntTask(false /* manual */)
		sha1 := strings.Repeat("5e", 20)
		s.take("first", "value,confidence\nearly.example,90\n"+sha1+",90", false)
		must(runHunt(t.Context(), s.view.Load()))
		<-time.After(time.Hour)
		hasGap = true
		s.take("first", "value,confidence\nlate.example,90", false)
		must(runHunt(t.Context(), s.view.Load()))
		for value, wantInPart := range map[string]int{"early.example": 0, sha1: 1, "late.example": 1} {
			full, inPart, err := s.huntedSites(s.view.Load(), new(must(claim.Parse("", value))), s.scopeFilter(""))
			if err != nil || len(inPart) != wantInPart || len(full) != 1-wantInPart {
				t.Errorf("%s: got %v in full, %v in part and %v, want %d in part", value, full, inPart, err, wantInPart)
			}
		}
	})
}

func TestALiveHitHidesNoHostThatMetTheIndicatorEarlier(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		var store storedLookups
		store.addLookup("earlier", "bad.example", time.Now().Add(-10*time.Second))
		s.take("feed", "value,confidence\nbad.example,90", false)
		later := time.Now().Add(10 * time.Second)
		store.addLookup("live", "bad.example", later)
		s.sightings.hit(&s.Lookup("bad.example")[0], later)
		s.sightings.flush()
		if got, want := fmt.Sprint(s.huntAll(&store)), "[host:earlier]"; got != want {
			t.Errorf("got alerts about %s, want %s", got, want)
		}
	})
}
