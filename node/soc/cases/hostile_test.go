package cases

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/acts"
	"fengsui/internal/timeutil"
)

// lie sends bodies that the site's engine has not judged.
func (s *site) lie(number string, bodies ...[]byte) {
	var drafts []acts.Draft
	for _, body := range bodies {
		drafts = append(drafts, acts.Draft{
			Case:     acts.Case{Topic: topicShared, Home: s.Log.Site, Key: number},
			Body:     body,
			Unjudged: true,
		})
	}
	must(s.Log.Append(s.t.Context(), "", drafts...))
	pass(time.Second)
}

// copies returns so many bodies of an event, each a little different.
func copies(n int, e event) (bodies [][]byte) {
	for i := range n {
		e.At = timeutil.Earlier(e.At, time.Now())
		e.Order = uint32(i)
		bodies = append(bodies, must(json.Marshal(e)))
	}
	return bodies
}

func withSaid(pairs ...string) eventTexts { return eventTexts{Attrs: entry("", pairs...).Attrs} }

func (s *site) warn() string {
	number := s.open(OpenRequest{Kind: KindWarning, Title: "Log4j", Text: "出现扫描", Verified: true, Colour: "蓝"})
	s.finish(number, "warning")
	s.approve(number)
	return number
}

func TestALiarSpoilsNoList(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		h := &caseHeader{Kind: KindIncident, Site: county, Plan: home.Plans.InForce().Digest, Opened: time.Now().UTC()}
		home.lie(county+"-2000-1",
			bytes.ReplaceAll(copies(1, event{What: opened, Header: h})[0], []byte(`Z"`), []byte(`+24:00"`)))
		_, err := json.Marshal(must(above.List(t.Context(), officer, Filter{})))
		is(t, "<nil>", err)
	})
}

func TestALiarDoesNotTurnAnIncidentIntoADrill(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		h := &caseHeader{
			Kind:   KindIncident,
			Site:   county,
			Plan:   home.Plans.InForce().Digest,
			Opened: time.Now(),
			Drill:  true,
		}
		home.lie(n, copies(1, event{What: opened, At: time.Now().Add(-day), Header: h})...)
		exported, _, err := must(above.Export(t.Context(), officer, n)).Evaluate()
		is(t, "["+n+"] 1 false <nil>", above.list(officer, Filter{}), above.IgnoredEvents(), exported.Drill, err)
	})
}

func TestALiarNeitherRewritesNorHoldsUpAWarning(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := above.warn()
		home.lie(n, copies(1, event{What: Noted, eventTexts: withSaid("form", "warning")})...)
		is(t, "1", len(must(above.View(t.Context(), archives, n)).Reports))
		home.lie(n, copies(30, event{What: Reminded, eventTexts: withSaid("event", above.view(n).Reports[0].ID)})...)
		is(t, "20", len(find(above.view(n).Receivers, func(r Receiver) bool { return r.Site == county }).Reminded))
		home.lie(n, copies(1, event{What: Noted, Signature: &Signature{Digest: strings.Repeat("0", 65_300)}})...)
		above.enter(officer, n, entry(warningProposed, "colour", "黄"))
		above.approve(n)
	})
}

func TestALiarSignsForNoOtherTier(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		home.lie(n, copies(1, event{
			What:       approved,
			By:         "vice mayor in charge",
			eventTexts: eventTexts{DecidedBy: "副市长"},
			Signature:  &Signature{},
		})...)
		home.lie(n,
			copies(1, event{What: DocumentApproved, Signature: &Signature{Digest: strings.Repeat("0", 65_300)}})...)
		is(t, "2", above.IgnoredEvents())
	})
}

func TestALiarsFloodIsNotPlayed(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		home.lie(n,
			append(copies(costlyEventsMax+3, event{What: MemberJoined}),
				copies(1, event{What: RegisterEntryAdded})...)...)
		is(t, "4", above.IgnoredEvents())
		home.refuses(officer, n, entry(MemberJoined, "name", "周"), "as many")
	})
}

func TestALiarsReportsAreReceiptedAtAPace(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		other := newSite(t, sibling, defaultPlans(), above)
		report := event{
			What:       reported,
			By:         government,
			To:         []string{cityGovernment},
			eventTexts: withSaid("via", inWriting),
		}
		flooded, next, honest := home.incident(), home.incident(),
			other.open(OpenRequest{Kind: KindIncident, Title: "篡改"})
		home.lie(flooded, copies(150, report)...)
		home.lie(next, copies(1, report)...)
		other.lie(honest, copies(1, report)...)
		receipted := func(n string) bool { return above.view(n).line(delivered).ID != "" }
		is(t, "false true", receipted(next), receipted(honest))
		pass(time.Hour)
		is(t, "true", receipted(next))
	})
}

func TestAUnitLeavesRoomInACase(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(ticket())
		home.lie(n, copies(50, event{What: fixed, Unit: "archives"})...)
		home.refuses(archives, n, entry(fixed), "as many")
		home.lie(n, copies(filesMax, event{What: fileAdded, Unit: "archives", File: &File{}})...)
		proof := Upload{Name: "a", Content: []byte("a")}
		_, errUnit := home.Attach(t.Context(), archives, n, proof)
		_, errStaff := home.Attach(t.Context(), officer, n, proof)
		is(t, "true <nil>", errUnit != nil, errStaff)
		home.lie(n, copies(50, event{What: Noted, Unit: "archives"})...)
		home.refuses(archives, n, entry(Noted).saying("-"), "as many")
		home.enter(officer, n, entry(retested, "result", "passed"), entry(closed))
	})
}

func TestAUnitLeavesRoomInTheLedger(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		full, n := home.open(ticket()), home.open(ticket())
		home.lie(full,
			copies(16, event{What: fileAdded, Unit: "archives", File: &File{StoredHere: true, Bytes: FileBytesMax}})...)
		proof := Upload{Name: "a", Content: []byte("a")}
		_, err := home.Attach(t.Context(), archives, n, proof)
		is(t, "true", strings.Contains(fmt.Sprint(err), "its share"))
		home.enter(officer, full, entry(retested, "result", "passed"), entry(closed))
		pass(archiveAfter + 2*archiveRetryDelay)
		must(home.Attach(t.Context(), archives, n, proof))
	})
}

func TestAUnitDoesNotCallTheOfficerWithoutEnd(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		in, last := OpenRequest{Kind: KindIncident, Title: "狼来了"}, ""
		for range 10 {
			last = must(home.Open(t.Context(), archives, in)).Number
		}
		_, err := home.Open(t.Context(), archives, in)
		is(t, "true", strings.Contains(fmt.Sprint(err), "telephone"))
		must(home.Open(t.Context(), school, in))
		home.enter(officer, last, entry(Dismissed, "outcome", "false alarm", "reason", "-"))
		must(home.Open(t.Context(), archives, in))
	})
}

func TestADrafterDoesNotSignAfterwards(t *testing.T) {
	inTree(t, func(t *testing.T, above, _ *site) {
		n := above.warn()
		above.enter(officer, n, entry(PublicDrafted).saying("请及时升级"), entry(PublicCleared).stated("黄伟"))
		sign := entry(Signed, "event", above.view(n).line(PublicCleared).ID)
		above.refuses(officer, n, sign, "drafted")
		above.enter(analyst, n, sign)
	})
}

func TestALiarAddsNothingToItsNeighboursExport(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		before := len(must(above.Export(t.Context(), officer, n)).Events)
		newSite(t, sibling, defaultPlans(), above).lie(n, copies(1, event{What: delivered})...)
		is(t, "1 0", above.IgnoredEvents(), len(must(above.Export(t.Context(), officer, n)).Events)-before)
	})
}
