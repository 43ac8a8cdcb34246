package query

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
)

// newGap returns a gap of logs, in minutes after 08:00 in Beijing.
func newGap(from, until time.Duration, events uint64) Gap {
	start := time.Date(2027, 1, 9, 0, 0, 0, 0, time.UTC)
	return Gap{Store: "logs", From: start.Add(from * time.Minute), Until: start.Add(until * time.Minute), Events: events}
}

func TestAGapReachesTheTopAsAPartialAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTree(t)
		gaps := GapError{newGap(0, 5, 7), newGap(60, 61, 3)}
		tr.archives[county].fails = gaps
		answer, err := tr.hubs[province].Ask(t.Context(), question(county, false))
		if err != nil {
			t.Fatal(err)
		}
		const want = "10 events between 2027-01-09 08:00 and 2027-01-09 09:01 were lost, and could not be searched"
		status := answer.Sites[0]
		if answer.Complete() || status.Text != want || fmt.Sprint(ListGaps(status)) != fmt.Sprint([]Gap(gaps)) {
			t.Errorf("got %v, want a partial answer with both gaps and the text %q", status, want)
		}
	})
}

func TestASiteNamesGapsOnlyIfAllItsNodesHaveSearched(t *testing.T) {
	newStatus := func(kind string) *wire.SiteAnswer {
		status := &wire.SiteAnswer{Site: string(county), Completeness: wire.Answered}
		switch kind {
		case "gap":
			setGaps(status, []Gap{newGap(0, 5, 7)})
		case "behind":
			status.Completeness, status.Code = wire.Partial, wire.CodeUnavailable
		}
		return status
	}
	for _, c := range []struct {
		own, peer  string
		wantCode   wire.Code
		wantEvents uint64
	}{
		{"gap", "whole", wire.CodeGap, 7},
		{"whole", "gap", wire.CodeGap, 7},
		{"gap", "gap", wire.CodeGap, 14},
		{"gap", "behind", wire.CodeUnavailable, 0},
		{"behind", "gap", wire.CodeUnavailable, 0},
	} {
		q := question(county, false)
		m := newMerger(q, &topology.Lineage{})
		m.sites[county] = newStatus(c.own)
		peer := newPartialResult(q)
		peer.addPage(&wire.AnswerPage{Last: true, Sites: []*wire.SiteAnswer{newStatus(c.peer)}})
		m.addPeerNode(peer, county)
		got := m.sites[county]
		var events uint64
		for _, g := range got.Gaps {
			events += g.Events
		}
		if got.Completeness != wire.Partial || got.Code != c.wantCode || events != c.wantEvents {
			t.Errorf("%s and %s: got %v, want partial with %v and %d events", c.own, c.peer, got, c.wantCode, c.wantEvents)
		}
	}
}

func TestJoinedGapsCoverEveryGap(t *testing.T) {
	var gaps []Gap
	for hour := range time.Duration(100) {
		gaps = append(gaps, newGap(60*hour, 60*hour+1, 2))
	}
	joined := JoinGaps(gaps, 8)
	var events uint64
	for _, g := range joined {
		events += g.Events
	}
	if len(joined) != 8 || events != 200 || !joined[0].From.Equal(newGap(0, 0, 0).From) || joined[7] != newGap(5940, 5941, 2) {
		t.Errorf("got %v, want 8 gaps of 200 events, and the newest as it was", joined)
	}
	if got := JoinGaps([]Gap{newGap(0, 5, 7), newGap(2, 3, 0)}, 8); len(got) != 1 || got[0] != newGap(0, 5, 0) {
		t.Errorf("got %v, want one gap without a number", got)
	}
}
