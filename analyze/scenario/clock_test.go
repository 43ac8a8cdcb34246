package scenario

import (
	"slices"
	"testing"
	"time"

	"fengsui/capture/event"
)

// logLine arrives at a second, and claims to be off from that.
func logLine(second int, off time.Duration, fields string) *event.Event {
	e := at(second, fields)
	e.Class, e.Ingest, e.Time = event.ClassLog, e.Time, e.Time+int64(off)
	return e
}

var forgedDates = []time.Duration{
	-90 * 24 * time.Hour, -25 * time.Hour, -61 * time.Minute, -59 * time.Minute, 59 * time.Second, 23 * time.Hour,
}

func TestForgedDatesResetNoCount(t *testing.T) {
	const guessed = `{scenario: a, title: a, by: user.name, within: 10m, steps: [{match: {event.outcome: failure}, bucket: {holds: 5, leak: 2m}}, {match: {event.outcome: success}}]}`
	for _, off := range forgedDates {
		for failures := 5; failures < 11; failures++ { // so that the forged line is also the one that fills the bucket
			var events []*event.Event
			for i := range failures {
				events = append(events, logLine(i, 0, "user.name=li event.outcome=failure"),
					logLine(i, off-time.Duration(i)*time.Second, "user.name=li event.outcome=failure"))
			}
			m := &Memory{}
			if play(detector(t, read(t, guessed), m),
				append(events, logLine(20, 0, "user.name=li event.outcome=success"))...) == "" {
				t.Errorf("%d failures hide among lines that are off by %v", failures, off)
			}
			if (m.Backdated() > 0) != (off < -maxEventDelay) {
				t.Errorf("off by %v: %d were counted as backdated", off, m.Backdated())
			}
		}
	}
}

func TestForgedDatesHideNoSurge(t *testing.T) {
	const surge = `{scenario: a, title: a, by: user.name, steps: [{match: {user.name: '*'}, volume: {of: source.bytes, floor: 10, times: 5, learn_days: 3}}]}`
	var events []*event.Event
	for d := range 4 {
		events = append(events, logLine(d*day, 0, "user.name=li source.bytes=100"))
	}
	for i := range 6 {
		events = append(events, logLine(4*day+i, 0, "user.name=li source.bytes=100"))
		for _, off := range forgedDates {
			events = append(events, logLine(4*day+i, off, "user.name=li source.bytes=0"))
		}
	}
	if got := play(detector(t, read(t, surge), &Memory{}),
		events...); got != "[600 in this hour; the busiest hour of a usual day has 100]" {
		t.Errorf("got %q", got)
	}
}

func TestOldLogsStillCountByTheirOwnTime(t *testing.T) {
	live := []*event.Event{logLine(0, 0, "user.name=li")}
	for apart, want := range map[time.Duration]string{time.Second: "[5 times in 4s]", 2 * time.Hour: ""} {
		var backlog []*event.Event
		for i := range 5 {
			backlog = append(backlog, logLine(0, time.Duration(i)*apart-48*time.Hour, "user.name=li"))
		}
		for _, events := range [][]*event.Event{backlog, slices.Concat(live, backlog)} {
			if got := play(detector(t, read(t, five), &Memory{}), events...); got != want {
				t.Errorf("%v apart, %d events: %q, want %q", apart, len(events), got, want)
			}
		}
	}
}
