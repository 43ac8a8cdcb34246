package cluster

import (
	"bytes"
	"context"
	"crypto/rand"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestEmptiedStorageNodeMakesThePoolSuspectAcrossRestarts(t *testing.T) {
	s := newSite(t, time.Hour)
	e, _ := s.add(1)
	s.send(3)
	e.with(func() { e.life, e.rows, e.status.ID = 2, nil, rand.Text() })
	s.eachOnce() // the outbox of the old directory goes to the new one
	s.stop()
	s.start()
	first := s.SuspectToken()
	if first == "" {
		t.Fatal("the pool is not suspect")
	}
	check(t, s.MarkSuspect())
	check(t, s.ClearSuspect(first))
	if s.SuspectToken() == "" {
		t.Fatal("the end of one check cleared a later suspicion")
	}
	check(t, s.ClearSuspect(s.SuspectToken()))
	if s.SuspectToken() != "" {
		t.Error("the pool stays suspect")
	}
}

func TestOnlyARestartWithOlderDataMakesThePoolSuspect(t *testing.T) {
	s := newSite(t, 0)
	e, _ := s.add(1)
	s.send(3)
	s.look()
	e.restart()
	s.look()
	if s.SuspectToken() != "" {
		t.Fatal("a plain restart makes the pool suspect")
	}
	e.with(func() { e.life, e.rows = 3, e.rows[:2] })
	s.look()
	if s.SuspectToken() == "" {
		t.Error("an older state is not noticed")
	}
}

func TestRemovedStorageNodeIsRefusedOnceItsEventsWereSentAgain(t *testing.T) {
	s := newSite(t, time.Hour)
	s.add(1)
	e, address := s.add(1)
	listAgain := func() error {
		s.relist(func(list []string) []string { return append(list, address) })
		return s.Nodes()[1].Err
	}
	s.remove(address)
	if s.SuspectToken() == "" {
		t.Error("the removal is not noticed")
	}
	check(t, listAgain())

	s.remove(address)
	_, _, err := s.post(Refilling(t.Context()), pathInsert, testRow(nil, 0))
	check(t, err)
	if err := listAgain(); err == nil || !strings.Contains(err.Error(), "would be found twice") {
		t.Errorf("with its old directory: %v", err)
	}
	e.with(func() { e.status.ID = rand.Text() })
	s.look()
	check(t, s.Nodes()[1].Err)
}

// searchCopies returns the storage nodes that a search was sent to.
func searchCopies(ctx context.Context, copies *Copies) (string, error) {
	answer, err := copies.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodPost, pathQuery,
		bytes.NewReader(nil)))
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	asked, err := io.ReadAll(answer.Body)
	return string(asked), err
}

func TestSearchGoesToACompleteCopy(t *testing.T) {
	first, second := newSite(t, time.Hour), newSite(t, time.Hour)
	engine, firstAddress := first.add(1)
	_, secondAddress := second.add(1)
	var behind []int
	copies := &Copies{pools: []*Pool{first.Pool, second.Pool}, IsMember: func(string) bool { return true }}
	copies.Behind = func(i int) bool { return slices.Contains(behind, i) }
	checkAsked := func(state, want string) {
		t.Helper()
		asked, err := searchCopies(t.Context(), copies)
		if err != nil || !strings.HasPrefix(asked, want+"/") {
			t.Errorf("%s: asked %q, %v; want %s", state, asked, err, want)
		}
	}
	checkAsked("both are complete", firstAddress)

	behind = []int{0}
	checkAsked("the first is behind", secondAddress)
	behind = nil

	check(t, first.MarkSuspect())
	checkAsked("the first is suspect", secondAddress)
	check(t, first.ClearSuspect(first.SuspectToken()))

	other := session{address: firstAddress}
	_, err := first.fetchStatus(t.Context(), other, pathOpen+"?sender=440000/n2&lacking=1")
	check(t, err)
	first.look()
	checkAsked("the first lacks events of another node", secondAddress)
	copies.IsMember = func(string) bool { return false }
	checkAsked("that node has left the site", firstAddress)

	engine.kill(0)
	first.look()
	checkAsked("the first is down", secondAddress)

	check(t, second.MarkSuspect())
	if _, err := searchCopies(t.Context(), copies); err == nil {
		t.Error("a search that must be complete was answered without a complete copy")
	}
	ctx, gap := AllowPartial(t.Context())
	if _, err := searchCopies(ctx, copies); err != nil || !strings.Contains(gap(), "neither copy is complete") {
		t.Errorf("a search that may be partial lacks %q: %v", gap(), err)
	}
}

// hangingMerger waits for a storage node that never answers.
type hangingMerger struct{}

func (hangingMerger) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

func TestSearchLeavesACopyThatFallsSilent(t *testing.T) {
	first, second := newSite(t, time.Hour), newSite(t, time.Hour)
	first.stop()
	first.cfg.Merger = hangingMerger{}
	first.start()
	engine, _ := first.add(1)
	_, secondAddress := second.add(1)
	copies := &Copies{pools: []*Pool{first.Pool, second.Pool}, Behind: func(int) bool { return false }}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	engine.with(func() { // it answers nothing while it is locked
		if asked, err := searchCopies(ctx, copies); err != nil || !strings.HasPrefix(asked, secondAddress+"/") {
			t.Errorf("asked %q: %v", asked, err)
		}
	})
}
