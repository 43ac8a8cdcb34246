package unitalerts

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/soc/directory"
)

// site stands for the ledger and the directory. Its owners are groups of accounts.
type site struct {
	t     *testing.T
	index *Index

	mu        sync.Mutex
	alerts    []api.Alert
	ownership *directory.Ownership
	unread    uint64
	err       error
}

// reader is a Source over a site's alerts.
type reader struct {
	site *site
	next int
}

func (r *reader) Next(_ context.Context, _ time.Time, _ int, take func(*api.Alert)) (bool, error) {
	r.site.mu.Lock()
	defer r.site.mu.Unlock()
	for ; r.site.err == nil && r.next < len(r.site.alerts); r.next++ {
		take(&r.site.alerts[r.next])
	}
	return r.site.err == nil, r.site.err
}

func (r *reader) CountDamaged() uint64 {
	r.site.mu.Lock()
	defer r.site.mu.Unlock()
	return r.site.unread
}

// withSite runs a test against a running index. The owner a has 10.1.0.0/16, and b has 10.2.0.0/16.
func withSite(t *testing.T, maxBytes int, test func(*site)) {
	synctest.Test(t, func(t *testing.T) {
		s := &site{t: t}
		s.assign("10.1.0.0/16", "10.2.0.0/16")
		s.index = New(Config{
			NewSource: func() Source { return &reader{site: s} },
			Watch:     func() <-chan struct{} { return nil },
			Ownership: func() (*directory.Ownership, error) {
				s.mu.Lock()
				defer s.mu.Unlock()
				return s.ownership, nil
			},
			Logger:   slog.New(slog.DiscardHandler),
			MaxBytes: maxBytes,
		})
		go func() { _ = s.index.Run(t.Context()) }() // it returns no error
		test(s)
	})
}

func (s *site) change(edit func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	edit()
}

func (s *site) assign(networkOfA, networkOfB string) {
	networks := map[string][]netip.Prefix{
		"a": {netip.MustParsePrefix(networkOfA)},
		"b": {netip.MustParsePrefix(networkOfB)},
	}
	s.change(func() { s.ownership = new(directory.View).Ownership(networks) })
}

func (s *site) raise(count int, source, target string) { s.raiseAt(time.Now(), count, source, target) }

// raiseAt adds alerts that all have the same time.
func (s *site) raiseAt(at time.Time, count int, source, target string) {
	s.change(func() {
		for range count {
			var id journal.ID
			binary.BigEndian.PutUint64(id[:], uint64(len(s.alerts)+1))
			a := api.Alert{ID: id.String()}
			a.Time, a.Msg, a.SrcIP, a.DestIP = at, "probe", source, target
			s.alerts = append(s.alerts, a)
		}
	})
}

func (s *site) page(after string, groups ...string) api.OwnAlerts {
	s.t.Helper()
	q := Query{After: after, Limit: 7}
	for _, group := range groups {
		q.Owners = append(q.Owners, directory.Owner{Group: group})
	}
	page, err := s.index.Page(s.t.Context(), q)
	if err != nil {
		s.t.Fatal(err)
	}
	return page
}

func (s *site) wantTotal(want int, groups ...string) {
	s.t.Helper()
	page := s.page("", groups...)
	if page.Total != want || page.Partial || page.Truncated {
		s.t.Errorf("%v: %d alerts, want %d; partial: %v, truncated: %v", groups, page.Total, want, page.Partial,
			page.Truncated)
	}
}

func TestPagesNeitherSkipNorRepeatWhileAlertsArrive(t *testing.T) {
	withSite(t, 0, func(s *site) {
		s.raise(50, "", "10.1.0.1")
		var want, got []string
		for _, a := range slices.Backward(s.alerts) {
			want = append(want, a.ID)
		}
		for page := s.page("", "a"); ; page = s.page(page.Next, "a") {
			for _, a := range page.Alerts {
				got = append(got, a.ID)
			}
			if page.Next == "" {
				break
			}
			s.raise(3, "", "10.1.0.1")
		}
		if !slices.Equal(got, want) {
			s.t.Errorf("got %v, want %v", got, want)
		}
	})
}

func TestAnAlertBetweenTwoOwnersCountsOnceForEach(t *testing.T) {
	withSite(t, 0, func(s *site) {
		s.raise(1, "10.1.0.1", "10.2.0.1")
		s.raise(1, "10.1.0.1", "10.1.0.2")
		s.wantTotal(2, "a")
		s.wantTotal(1, "b")
		s.wantTotal(2, "a", "b")
		s.assign("10.0.0.0/8", "192.168.0.0/16")
		s.wantTotal(2, "a")
		s.wantTotal(0, "b")
	})
}

func TestAFloodDisplacesOnlyTheAlertsOfItsOwner(t *testing.T) {
	const maxBytes = 100 * entryBytes
	withSite(t, maxBytes, func(s *site) {
		s.raise(10, "", "10.1.0.1")
		s.raise(20, "", "10.3.0.1")
		s.raise(1000, "", "10.2.0.1")
		s.wantTotal(10, "a")
		flooded := s.page("", "b")
		if !flooded.Truncated || flooded.Alerts[0].ID != s.alerts[len(s.alerts)-1].ID || s.index.Bytes() > maxBytes {
			s.t.Errorf("in %d bytes, the flooded owner has %+v", s.index.Bytes(), flooded)
		}

		// The alerts that belonged to nobody were dropped, and have to be read again.
		s.assign("10.3.0.0/16", "10.2.0.0/16")
		s.wantTotal(20, "a")
	})
}

func TestOldAlertsExpire(t *testing.T) {
	withSite(t, 0, func(s *site) {
		s.raiseAt(time.Now().Add(time.Minute-listedPeriod), 5, "", "10.1.0.1")
		s.wantTotal(5, "a")
		<-time.After(2 * time.Minute) // on synctest's clock
		s.wantTotal(0, "a")
		<-time.After(3 * retentionMargin)
		if s.index.Bytes() != 0 {
			s.t.Errorf("%d bytes are left", s.index.Bytes())
		}
	})
}

func TestAlertsReturnWhenTheClockIsCorrected(t *testing.T) {
	s := &site{t: t}
	s.assign("10.1.0.0/16", "10.2.0.0/16")
	s.raise(5, "", "10.1.0.1")
	index := New(Config{
		NewSource: func() Source { return &reader{site: s} },
		Ownership: func() (*directory.Ownership, error) { return s.ownership, nil },
	})
	countAfterUpdate := func() int {
		if err := index.update(t.Context()); err != nil {
			t.Fatal(err)
		}
		return len(index.store.lists[directory.Owner{Group: "a"}].entries)
	}
	before := countAfterUpdate()
	index.adjustStore(s.ownership, time.Now().AddDate(1, 0, 0))
	bytesWhileAhead := index.Bytes()
	after := countAfterUpdate()
	if before != 5 || bytesWhileAhead != 0 || after != 5 {
		t.Errorf("%d alerts before, %d bytes with the clock a year ahead, %d alerts after", before, bytesWhileAhead,
			after)
	}
}

func TestAPageSaysWhenAlertsMayBeMissing(t *testing.T) {
	withSite(t, 0, func(s *site) {
		s.change(func() { s.err = errors.New("the ledger cannot be read") })
		s.raise(1, "", "10.1.0.1")
		if !s.page("", "a").Partial {
			s.t.Error("not partial while the ledger cannot be read")
		}
		s.change(func() { s.err = nil })
		s.wantTotal(1, "a")
		s.change(func() { s.unread = 3 })
		if !s.page("", "a").Partial {
			s.t.Error("not partial although a file is damaged")
		}
	})
}

// stalledSource never gets to the end of its backlog.
type stalledSource struct{ Source }

func (s stalledSource) Next(ctx context.Context, since time.Time, most int, take func(*api.Alert)) (bool, error) {
	_, err := s.Source.Next(ctx, since, most, take)
	<-time.After(time.Millisecond) // on synctest's clock
	return false, errors.Join(err, ctx.Err())
}

func TestAPageDoesNotWaitForABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &site{t: t}
		s.assign("10.1.0.0/16", "10.2.0.0/16")
		s.raise(2, "", "10.1.0.1")
		s.index = New(Config{
			NewSource: func() Source { return stalledSource{&reader{site: s}} },
			Watch:     func() <-chan struct{} { return nil },
			Ownership: func() (*directory.Ownership, error) { return s.ownership, nil },
		})
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = s.index.Run(ctx) }) // it returns no error
		defer running.Wait()
		defer stop()

		page := s.page("", "a")
		if page.Total != 2 || !page.Partial {
			t.Errorf("%d alerts, partial: %v", page.Total, page.Partial)
		}
	})
}

func TestSearch(t *testing.T) {
	a := api.Alert{ID: journal.ID{1, 2, 3}.String()}
	a.Msg, a.SrcIP, a.DestIP = "ET WEB SQL Injection", "2001:db8::7", "10.1.8.15"
	a.Metadata = map[string][]string{"title_zh": {"SQL 注入"}}
	e := summarize(&a)
	e.title = newStore(0, nil, 0).shareTitle(e.title.titleKey)
	for text, want := range map[string]bool{
		"":              true,
		"injection sql": true,
		"注入":            true,
		"sql xss":       false,
		a.ID:            true,
		"10.1.8.15":     true,
		"10.1.8.1":      false,
		"10.1.8":        true,
		"10.1.0.0/16":   true,
		"10.2.0.0/16":   false,
		"１０。１。８。１５":     true,
		"2001:DB8:0::7": true,
		"2001:db8::/32": true,
	} {
		if got := parseSearch(text).matches(&e); got != want {
			t.Errorf("%q matches: %v, want %v", text, got, want)
		}
	}
}

func FuzzQuery(f *testing.F) {
	f.Add("sql 10.1.0.0/16 fe80::1%eth0", fmt.Sprint("17.", journal.ID{1}))
	f.Fuzz(func(t *testing.T, search, after string) {
		parseSearch(search).matches(&entry{title: &title{}})
		p, err := parsePosition(after)
		if err != nil || p == nil {
			return
		}
		again, err := parsePosition(formatPosition(*p))
		if err != nil || *again != *p {
			t.Errorf("%q is read as %v, and then as %v, %v", after, p, again, err)
		}
	})
}
