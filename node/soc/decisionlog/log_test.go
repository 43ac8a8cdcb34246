package decisionlog

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
)

func TestDecisionsOutliveEvictionAndReturnAfterARestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := newTestSite(t, province, smallQuota)
		middle := newTestSite(t, city, smallQuota)
		bottom := newTestSite(t, county, smallQuota)
		middle.joinParent(top)
		decideOnHost(t, bottom, "clean")
		bottom.overflowHistory() // before the decision has left the county
		leave := bottom.joinParent(middle)
		advance(time.Minute)
		decideOnHost(t, top, "confirm")
		top.overflowHistory()
		leave()
		restored := newTestSite(t, county, smallQuota)
		position := must(restored.End())
		restored.joinParent(middle)
		advance(time.Minute)
		for _, s := range []*testSite{top, middle, bottom, restored} {
			expectDecisions(t, s, "clean@440106 confirm@440000")
		}
		expectDecisions(t, top.expiring, "")
		hasChanged := false
		must(restored.Changes(position, func(c acts.Case, _ identity.Site) { hasChanged = hasChanged || c == host }))
		if !hasChanged {
			t.Error("Changes does not report the decisions that have returned")
		}
	})
}

func TestADecisionWhoseCopyWasInterruptedOutlivesEviction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestSite(t, county, smallQuota)
		s.SetStandingTopic(hostTopic)
		decideOnHost(t, s.expiring, "clean") // only the first of the two commits
		must(s.Append(t.Context(), "", draftClosings(0, 1)...))
		s.overflowHistory()
		expectDecisions(t, s.expiring, "")
		expectDecisions(t, s, "clean@440106")
	})
}

func TestEarlierReleasesSeeAndMakeDecisions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := newTestSite(t, province, smallQuota)
		upgraded := newTestSite(t, city, smallQuota)
		bottom := newTestSite(t, county, smallQuota)
		upgraded.joinParent(top)
		bottom.joinParent(upgraded)
		decideOnHost(t, upgraded.expiring, "contain") // before the upgrade
		decideOnHost(t, bottom.expiring, "clean")
		decideOnHost(t, upgraded, "reopen")
		decideOnHost(t, top.expiring, "confirm")
		must(0, upgraded.Adopt(t.Context(), hostTopic, nil))
		const want = "contain@440100 clean@440106 reopen@440100 confirm@440000"
		expectDecisions(t, top.expiring, want)
		expectDecisions(t, bottom.expiring, want)
		expectDecisions(t, upgraded, want)

		advance(2 * time.Hour)
		upgraded.overflowHistory()
		expectDecisions(t, upgraded.expiring, "")
		expectDecisions(t, upgraded, want)
	})
}

func TestAFullCaseTakesDecisionsButNoNotes(t *testing.T) {
	s := newTestSite(t, county, 0)
	for range acts.MaxCaseActs + 2 {
		must(s.Append(t.Context(), "", draftDecision(s, "contain")))
	}
	note := draftDecision(s, "note")
	note.Stands = false
	if _, err := s.Append(t.Context(), "", note); !errors.Is(err, acts.ErrFull) {
		t.Errorf("Append(note) = %v, want ErrFull", err)
	}
	must(0, s.ReleaseEnded(t.Context(), func(acts.Case, []acts.Act) bool { return true }))
	if got := len(must(s.Read(host))[0]); got != acts.MaxCaseActs+2 {
		t.Errorf("the case has %d acts, want all as long as the history has a part", got)
	}
}

func TestAFullShareWarnsRefusesAndTakesAnUndo(t *testing.T) {
	s := newTestSite(t, county, 0)
	s.Lasting.QuotaBytes = smallQuota
	warnings := 0
	for {
		draft := draftDecision(s, "contain")
		if _, err := s.Append(t.Context(), "", draft); err != nil {
			if !errors.Is(err, ErrQuotaExceeded) || warnings < 3 {
				t.Fatalf("Append = %v after %d warnings, want ErrQuotaExceeded after several", err, warnings)
			}
			draft.UsesReserve = true
			must(s.Append(t.Context(), "", draft)) // it would be stale if the refusal had written anything
			return
		}
		if _, needsAttention := s.CheckQuotas(); needsAttention {
			warnings++
		}
	}
}

func TestHealthNamesEvictedHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestSite(t, county, smallQuota)
		s.overflowHistory()
		problems, needsAttention := s.CheckQuotas()
		if !needsAttention || !strings.Contains(strings.Join(problems, ";"), "were evicted") {
			t.Errorf("CheckQuotas = %q, %v, want a warning of eviction", problems, needsAttention)
		}
	})
}

func TestReleaseWaitsForTheNeighbours(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent := newTestSite(t, city, smallQuota)
		child := newTestSite(t, county, smallQuota)
		leave := child.joinParent(parent)
		decideOnHost(t, child, "false")
		leave()
		decideOnHost(t, child, "reopen")
		advance(2 * time.Hour) // both acts expire from the history
		child.overflowHistory()
		always := func(acts.Case, []acts.Act) bool { return true }
		must(0, child.ReleaseEnded(t.Context(), always))
		expectDecisions(t, child, "false@440106 reopen@440106")
		child.joinParent(parent)
		advance(time.Minute)
		must(0, child.ReleaseEnded(t.Context(), always))
		expectDecisions(t, child, "")
	})
}

func TestACopyCannotSpeakForAnotherSite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent := newTestSite(t, city, smallQuota)
		child := newTestSite(t, county, smallQuota)
		child.joinParent(parent)
		decideOnHost(t, parent, "confirm")
		parent.overflowHistory()
		for _, id := range []string{must(parent.Read(host))[0][0].ID, strings.Repeat("0", 32), "malformed"} {
			body := must(json.Marshal(actCopy{ID: id, Origin: city, Body: []byte("false")}))
			must(child.Lasting.Append(t.Context(), "", acts.Draft{Case: prefixTopic(sharedPrefix, host), Body: body, Unjudged: true}))
		}
		advance(time.Second)
		expectDecisions(t, parent, "false@440106 confirm@440100")
	})
}
