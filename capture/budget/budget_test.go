package budget

import "testing"

// hoard is a holder that lets go a part of what it has at a time.
type hoard struct {
	Account
	step  int
	asked int
}

func (h *hoard) GiveWay() {
	h.asked++
	h.Give(Files, min(h.step, int(h.Held())))
}

func open(s *Share, step, held int) *hoard {
	h := &hoard{step: step}
	s.Open(&h.Account, h)
	h.Take(Files, held)
	return h
}

func TestTheGreatestGivesWayFirst(t *testing.T) {
	s := New(1000).Join()
	small, large, equal := open(s, 50, 100), open(s, 300, 600), open(s, 300, 600)
	s.EnforceLimit()
	if small.Held() != 100 || large.Held() != 300 || equal.Held() != 300 {
		t.Fatalf("held %d, %d, %d; want 100, 300, 300", small.Held(), large.Held(), equal.Held())
	}
	st := s.Stats()
	if st.Total() != 700 || st.Peak != 1300 || st.Times != 2 || st.Bytes != 600 {
		t.Fatalf("counters %+v", st)
	}
	s.EnforceLimit()
	if large.asked+equal.asked != 2 {
		t.Fatal("an account was asked although there was room")
	}
}

func TestOneThatGivesNothingIsPassedOver(t *testing.T) {
	s := New(1000).Join()
	stubborn, other := open(s, 0, 900), open(s, 100, 400)
	s.EnforceLimit()
	if stubborn.asked != 1 || other.Held() != 0 {
		t.Fatalf("asked %d times, the other holds %d", stubborn.asked, other.Held())
	}
	stubborn.step = 500
	stubborn.Take(Files, 200) // it has changed its size: it is asked again
	s.EnforceLimit()
	if stubborn.asked == 1 || s.Stats().Total() > 1000 {
		t.Fatalf("asked %d times, %d held", stubborn.asked, s.Stats().Total())
	}
}

func TestCloseGivesBack(t *testing.T) {
	s := New(0).Join()
	a, b := open(s, 1, 70), open(s, 1, 70)
	a.Take(Streams, 5)
	a.Close()
	a.Take(Streams, 5) // closed: notes nothing
	if st := s.Stats(); st.Total() != 70 || st.Held[Streams] != 0 || s.oldestLargeAccount() != &b.Account {
		t.Fatalf("counters %+v", st)
	}
	var none *Account
	none.Take(Files, 1)
}

func TestWorkersShareEqually(t *testing.T) {
	b := New(0)
	first, second := b.Join(), b.Join()
	if got := first.Stats().Most; got != Default/2 {
		t.Fatalf("one of two has %d", got)
	}
	second.Leave()
	if got := first.Stats().Most; got != Default {
		t.Fatalf("the last one has %d", got)
	}
}

func TestSize(t *testing.T) {
	for _, c := range []struct {
		asked  int64
		memory uint64
		want   int64
	}{
		{0, 0, 128 << 20},
		{0, 1 << 30, 64 << 20},
		{0, 2 << 30, 128 << 20},
		{0, 24 << 30, 768 << 20},
		{0, 1 << 40, 4 << 30},
		{1, 24 << 30, 16 << 20},
		{8 << 30, 24 << 30, 8 << 30},
	} {
		if got := Size(c.asked, c.memory); got != c.want {
			t.Errorf("%d asked on a machine of %d: %d, want %d", c.asked, c.memory, got, c.want)
		}
	}
}
