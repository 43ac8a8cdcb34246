package decisionlog

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
)

func expectClosed(t *testing.T, log actlog.Log, drafts []acts.Draft, ids []string) {
	t.Helper()
	for i, list := range must(log.Read(listCases(drafts)...)) {
		if len(list) != 1 || list[0].ID != ids[i] || !bytes.Equal(list[0].Body, drafts[i].Body) {
			t.Fatalf("group %d has %+v, want only the act %s", i, list, ids[i])
		}
	}
}

func TestABulkActionIsStoredOnce(t *testing.T) {
	s := newTestSite(t, county, 0)
	const requests = 10
	for i := range requests {
		drafts := draftClosings(i*maxBundleActs, maxBundleActs)
		expectClosed(t, s, drafts, must(s.Append(t.Context(), "close", drafts...)))
	}
	stored := must(s.expiring.End())
	size := must(s.expiring.Quotas())[0].UsedBytes
	t.Logf("5,000 groups take %d bytes", size)
	if stored != requests || size > 250_000 {
		t.Errorf("the log has %d acts of %d bytes, want %d of at most 250,000", stored, size, requests)
	}
	changed := 0
	must(s.Changes(0, func(acts.Case, identity.Site) { changed++ }))
	if changed != requests*maxBundleActs {
		t.Errorf("Changes reports %d groups, want all", changed)
	}
	if _, err := s.Append(t.Context(), "close", draftClosings(7, 1)...); !errors.Is(err, acts.ErrChanged) {
		t.Errorf("Append of a stale draft = %v, want ErrChanged", err)
	}
}

func TestABulkActionReachesTheParentAsOneAct(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent := newTestSite(t, city, 0)
		child := newTestSite(t, county, 0)
		child.joinParent(parent)
		drafts := draftClosings(0, 50)
		ids := must(child.Append(t.Context(), "close", drafts...))
		advance(time.Second)
		expectClosed(t, parent, drafts, ids)
		if got := must(parent.expiring.End()); got != 1 {
			t.Errorf("the city stores %d acts, want one bundle", got)
		}
	})
}

func TestABundleThatWasAlsoStoredSinglyIsReadOnce(t *testing.T) {
	s := newTestSite(t, county, 0)
	drafts := draftClosings(0, 50)
	ids := must(s.Append(t.Context(), "close", drafts...))
	var repeats []acts.Draft
	for _, list := range must(s.Read(listCases(drafts)...)) {
		a := list[0]
		repeats = append(repeats, acts.Draft{Case: a.Case, Body: a.Body, At: a.At, Expires: a.Expires, Unjudged: true})
	}
	must(s.expiring.Append(t.Context(), "repeat", repeats...))
	expectClosed(t, s, drafts, ids)
}

func TestTheAnnouncementsOfAnEarlierReleaseDoNotPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent := newTestSite(t, city, 0)
		child := newTestSite(t, county, 0)
		child.joinParent(parent)
		announcements := acts.Case{Topic: announcementTopic, Home: county, Key: "site"}
		for range 3 {
			must(child.Lasting.Append(t.Context(), "announce", acts.Draft{Case: announcements, Body: []byte("{}"), Unjudged: true}))
			advance(time.Minute)
			before := len(must(parent.Lasting.Read(announcements))[0])
			must(0, parent.ReleaseEnded(t.Context(), func(acts.Case, []acts.Act) bool { return false }))
			if after := len(must(parent.Lasting.Read(announcements))[0]); before != 1 || after != 0 {
				t.Fatalf("the city has %d announcements and then %d, want 1 and 0", before, after)
			}
		}
	})
}

func FuzzDecode(f *testing.F) {
	const id = "0123456789abcdef0123456789abcdef"
	f.Add(must(encodeBundle([]acts.Act{{ID: id, Case: host, Body: []byte("close")}})))
	f.Add([]byte(`{"id":"` + id + `","origin":"440000"}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		stored := acts.Act{ID: id, Case: bundleCaseOf(host), Origin: county, Body: body}
		b := decodeBundle(stored)
		for i := range b.Keys {
			if a := b.actAt(i); a.Origin != county || bundleCaseOf(a.Case) != stored.Case {
				t.Errorf("the member %+v lies outside its bundle", a)
			}
		}
		stored.Case = prefixTopic(sharedPrefix, host)
		if a, _ := decodeCopy(stored); a.Origin != county || a.Case != host {
			t.Errorf("the copy %+v has another origin or case", a)
		}
	})
}
