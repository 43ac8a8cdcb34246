package report

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/stats"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

// scheduledSite is a site whose messages are collected. Its simulated clock starts on Saturday 2000-01-01 at 08:00.
type scheduledSite struct {
	*site
	messages []notify.Message
	audited  []string
	sendErr  error
}

func withSchedules(t *testing.T, test func(t *testing.T, s *scheduledSite)) {
	inTree(t, func(t *testing.T, above, _ *site) { test(t, &scheduledSite{site: above}) })
}

// scheduler returns a new Scheduler each time, as a restart or another leader would have.
func (s *scheduledSite) scheduler() *Scheduler {
	return NewScheduler(s.Service, func(_ context.Context, messages ...notify.Message) error {
		for _, m := range messages {
			isRepeat := slices.ContainsFunc(s.messages, func(sent notify.Message) bool { return sent.Key == m.Key })
			if s.sendErr == nil && !isRepeat {
				s.messages = append(s.messages, m)
			}
		}
		return s.sendErr
	}, func(_ context.Context, _, object, _ string) { s.audited = append(s.audited, object) })
}

func beijingTime(text string) time.Time {
	return must(time.ParseInLocation("2006-01-02 15:04", text, stats.Beijing()))
}

func waitUntil(at string) { <-time.After(time.Until(beijingTime(at))) }

// expectAt makes a pass at a time, and compares the periods of the site's reports and the number of messages.
func (s *scheduledSite) expectAt(at string, messages int, periods ...string) {
	s.t.Helper()
	waitUntil(at)
	if err := s.scheduler().DraftDue(s.t.Context()); err != nil {
		s.t.Fatalf("at %s: DraftDue() = %v, want nil", at, err)
	}
	var got []string
	for _, w := range must(s.listOwn()) {
		got = append(got, w.Period.Name)
	}
	if !slices.Equal(got, periods) || len(s.messages) != messages {
		s.t.Fatalf("at %s: got reports %q and %d messages, want %q and %d", at, got, len(s.messages), periods, messages)
	}
}

func TestScheduleDraftsEachPeriodOnce(t *testing.T) {
	withSchedules(t, func(t *testing.T, s *scheduledSite) {
		waitUntil("2000-01-05 12:00")
		schedule := must(s.scheduler().Set(t.Context(), ScheduleRequest{Every: stats.Week}))
		if want := beijingTime("2000-01-10 08:00"); !schedule.Next.Equal(want) {
			t.Errorf("got the next draft at %v, want %v", schedule.Next, want)
		}
		s.expectAt("2000-01-10 07:59", 0)
		s.expectAt("2000-01-10 08:00", 1, "2000-W01")
		s.expectAt("2000-01-10 08:01", 1, "2000-W01")
		view := must(s.View(staff("chen"), city+"-2000-W01"))
		if m := s.messages[0]; view.State != Draft || m.Link != "/reports/"+view.ID || m.To[0].Account != "leader" {
			t.Errorf("got a report in state %s and the message %+v, want a draft and a link for the leader", view.State, m)
		}
		// A discarded draft does not come back, also not when the schedule moves to a later day.
		s.act(staff("chen"), view, Discard, "")
		must(s.scheduler().Set(t.Context(), ScheduleRequest{Every: stats.Week, Day: 3, Time: "9:30"}))
		s.expectAt("2000-01-19 09:29", 1)
		s.expectAt("2000-01-19 09:30", 2, "2000-W02")
		if err := s.scheduler().Remove(t.Context(), schedule.ID); err != nil {
			t.Fatal(err)
		}
		s.expectAt("2000-01-27 00:00", 2, "2000-W02")
	})
}

func TestScheduleCatchesUpThreePeriods(t *testing.T) {
	withSchedules(t, func(t *testing.T, s *scheduledSite) {
		must(s.scheduler().Set(t.Context(), ScheduleRequest{Every: everyDay}))
		s.expectAt("2000-01-09 07:00", 3, "2000-01-05", "2000-01-06", "2000-01-07")
		s.expectAt("2000-01-09 08:00", 4, "2000-01-05", "2000-01-06", "2000-01-07", "2000-01-08")
	})
}

func TestScheduleNotifiesTheOnlyOfficer(t *testing.T) {
	withSchedules(t, func(t *testing.T, s *scheduledSite) {
		s.Staff = func() ([]Caller, error) { return []Caller{staff("chen")}, nil }
		must(s.scheduler().Set(t.Context(), ScheduleRequest{Every: everyDay}))
		s.expectAt("2000-01-02 08:00", 1, "2000-01-01")
		if to := s.messages[0].To; !slices.Contains(to, notify.Address{Account: "chen"}) {
			t.Errorf("got the recipients %+v, want chen among them", to)
		}
	})
}

func TestInterruptedDraftIsCompleted(t *testing.T) {
	withSchedules(t, func(t *testing.T, s *scheduledSite) {
		must(s.scheduler().Set(t.Context(), ScheduleRequest{Every: everyDay}))
		waitUntil("2000-01-02 08:00")
		working := s.Query
		s.Query = func(context.Context, *wire.Query) (*query.Answer, error) { return nil, errors.New("no store") }
		if err := s.scheduler().DraftDue(t.Context()); err == nil {
			t.Error("without counts: DraftDue() = nil, want an error")
		}
		s.Query = working
		s.sendErr = errors.New("no quorum")
		if err := s.scheduler().DraftDue(t.Context()); !errors.Is(err, s.sendErr) {
			t.Errorf("without notification: DraftDue() = %v, want %v", err, s.sendErr)
		}
		s.sendErr = nil
		s.expectAt("2000-01-02 08:05", 1, "2000-01-01")
		if want := []string{"report " + city + "-2000-01-01"}; !slices.Equal(s.audited, want) {
			t.Errorf("got the audit entries %q, want %q", s.audited, want)
		}
	})
}

func TestScheduleCompletesAnEarlyDraft(t *testing.T) {
	withSchedules(t, func(t *testing.T, s *scheduledSite) {
		must(s.scheduler().Set(t.Context(), ScheduleRequest{Every: everyDay}))
		early := must(s.Begin(t.Context(), staff("chen"), everyDay))
		must(s.Write(t.Context(), staff("chen"), early.ID, "next", Edit{Body: "继续监测。"}))
		s.expectAt("2000-01-02 08:00", 1, "2000-01-01")
		view := must(s.View(staff("chen"), early.ID))
		hasText := slices.ContainsFunc(view.Sections, func(section Section) bool { return section.Body == "继续监测。" })
		if !view.Stats.Until.Equal(view.Period.To) || !hasText {
			t.Errorf("got counts until %v, text kept: %t, want the whole day and the text", view.Stats.Until, hasText)
		}
	})
}

func TestScheduleReportsARemovedUnit(t *testing.T) {
	withSchedules(t, func(t *testing.T, s *scheduledSite) {
		s.Directory = directorytest.County(t, docstoretest.New(t)).View
		must(s.scheduler().Set(t.Context(), ScheduleRequest{Every: everyDay, Unit: "教育局"}))
		s.Directory = directorytest.Empty(docstoretest.New(t), city).View
		s.expectAt("2000-01-02 08:00", 1)
		s.expectAt("2000-01-02 08:01", 1)
		got := must(s.scheduler().List())[0]
		if !strings.Contains(got.Failure.EN, "unit") || !strings.Contains(s.messages[0].Body.ZH, "教育局") {
			t.Errorf("got %+v and the message %+v, want both to name the missing unit", got, s.messages[0])
		}
	})
}

func TestScheduleTimes(t *testing.T) {
	for _, tc := range []struct {
		request           ScheduleRequest
		now, period, next string
	}{
		{ScheduleRequest{Every: stats.Week, Day: 7, Time: "23:59"}, "2027-01-04 08:00", "2026-W52", "2027-01-10 23:59"},
		{ScheduleRequest{Every: stats.Week}, "2027-01-04 08:00", "2026-W53", "2027-01-11 08:00"},
		{ScheduleRequest{Every: stats.Month, Day: 28}, "2027-02-28 07:00", "2026-12", "2027-02-28 08:00"},
		{ScheduleRequest{Every: stats.Month, Time: "00:00"}, "2028-03-01 00:00", "2028-02", "2028-04-01 00:00"},
		{ScheduleRequest{Every: stats.Half, Day: 5}, "2027-03-01 00:00", "2026-H2", "2027-07-05 08:00"},
		{ScheduleRequest{Every: stats.Year, Day: 10}, "2027-01-09 00:00", "2025", "2027-01-10 08:00"},
	} {
		schedule := must(parseSchedule(tc.request))
		period := schedule.latestDuePeriod(beijingTime(tc.now).UTC())
		schedule.Through = period.To.UTC()
		if next := schedule.withNext().Next; period.Name != tc.period || !next.Equal(beijingTime(tc.next)) {
			t.Errorf("%+v at %s: got %s and then %v, want %s and %s", tc.request, tc.now, period.Name, next, tc.period, tc.next)
		}
	}
}

func TestInvalidSchedulesAreRefused(t *testing.T) {
	for _, request := range []ScheduleRequest{
		{},
		{Every: "hour"},
		{Every: everyDay, Day: 2},
		{Every: stats.Week, Day: 8},
		{Every: stats.Month, Day: 29},
		{Every: stats.Month, Day: -1},
		{Every: stats.Week, Time: "24:00"},
		{Every: stats.Week, Time: "8"},
	} {
		if _, err := parseSchedule(request); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("parseSchedule(%+v) = %v, want ErrInvalid", request, err)
		}
	}
}
