package notices

import (
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
)

// loseLogs makes the last county name a gap, and returns a counter of the queries that ask it alone.
func (s *testSite) loseLogs(age time.Duration) (retries *int) {
	gap := api.StoreGap{Store: logsql.Logs, From: time.Now().Add(-age), Until: time.Now().Add(time.Hour - age), Events: 19998}
	retries = new(0)
	s.editAnswer = func(r api.QueryRequest, answer *api.QueryResult) {
		if r.Scope == countyC.String()+"!" {
			*retries++
		}
		for i, site := range answer.Sites {
			if site.Site == countyC.String() && r.Store == logsql.Logs && !r.Since.After(gap.Until) {
				answer.Sites[i].Status, answer.Sites[i].Gaps = "partial", []api.StoreGap{gap}
			}
		}
	}
	return retries
}

func TestTheReplyNamesAGapUntilItIsRestored(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyC, 3*day, "10.3.1.7", ordinary)
		retries := s.loseLogs(3 * day)
		number := s.handle(shortNotice, ActRequest{})
		s.runFor(10 * time.Minute)
		s.checkCounties(number, "no_data 0 0, no_data 0 0, partial 0 0")
		const want = "仅排查了部分记录，尚无结论；1999-12-29 08:00 至 1999-12-29 09:00 丢失 19998 条日志，无法回查"
		if reply := s.readReply(number); !strings.Contains(reply, want) || strings.Contains(reply, "未发现") {
			t.Errorf("got %s, want %s and no 未发现", reply, want)
		}
		checkEqual(t, "complete", s.view(number).IsComplete, "false")
		checkEqual(t, "queries for the county alone", *retries, "0")

		s.editAnswer = nil
		s.runFor(time.Hour)
		s.checkCounties(number, "no_data 0 0, no_data 0 0, clear 0 0")
	})
}

func TestALaterGapTakesBackNotFound(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyC, time.Hour, "10.3.1.7", ordinary)
		number := s.handle(shortNotice, ActRequest{})
		s.runFor(3 * time.Minute)
		s.checkCounties(number, "no_data 0 0, no_data 0 0, clear 0 0")
		before := s.view(number).Findings
		s.loseLogs(time.Hour)
		s.runFor(time.Minute)
		s.checkCounties(number, "no_data 0 0, no_data 0 0, partial 0 0")
		if s.view(number).Findings == before {
			t.Error("got the same findings, want that a signed reply is outdated")
		}
	})
}

func TestAGapStaysInTheRecordWhenItsDayExpires(t *testing.T) {
	runAtSite(t, func(_ *testing.T, s *testSite) {
		s.connect(countyC, day, "10.3.1.7", ordinary)
		s.connect(countyC, 20*day, "10.3.1.7", ordinary)
		s.loseLogs(20 * day)
		number := s.handle(shortNotice, ActRequest{})
		s.events, s.editAnswer = s.events[:1], nil
		s.runFor(3 * time.Minute)
		s.checkCounties(number, "no_data 0 0, no_data 0 0, partial 0 0")
	})
}

func TestAGapThatGrowsWithinAMinuteReplacesTheAnswer(t *testing.T) {
	answerUntil := func(second int) *answer {
		var gap past.Omission
		gap.From, gap.Until = time.Unix(0, 0), time.Unix(int64(second), 0)
		return &answer{Extent: inPart, Omissions: []past.Omission{gap}}
	}
	if !answerUntil(46).replaces(answerUntil(27)) {
		t.Error("a gap until second 46 does not replace the one until second 27")
	}
	if answerUntil(27).replaces(answerUntil(27)) {
		t.Error("the same gap replaces itself")
	}
}

func TestAGapThatGrowsIsNamedInFull(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyC, time.Hour, "10.3.1.7", ordinary)
		s.loseLogs(time.Hour)
		number := s.handle(shortNotice, ActRequest{})
		s.runFor(5 * time.Minute)
		s.loseLogs(time.Hour)
		s.runFor(time.Minute)
		const want = "07:05 至 2000-01-01 08:06 丢失"
		if reply := s.readReply(number); !strings.Contains(reply, want) {
			t.Errorf("got %s, want %s", reply, want)
		}
	})
}
