package track

import (
	"net/netip"
	"testing"
	"time"
)

func TestThresholds(t *testing.T) {
	at := func(s float64) time.Time {
		return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second)))
	}
	f := func(kind Kind, count uint32, times []float64, want string) {
		t.Helper()
		var th Thresholds
		spec := &Spec{Kind: kind, Count: count, Window: 10 * time.Second, Multiplier: 2}
		got := ""
		for _, s := range times {
			if th.Pass(spec, Key{SID: 1}, at(s)) {
				got += "1"
			} else {
				got += "0"
			}
		}
		if got != want {
			t.Errorf("kind %d count %d: %s, want %s", kind, count, got, want)
		}
	}
	f(Limit, 2, []float64{0, 1, 2, 3, 10.5, 11, 12}, "1100110")
	f(Threshold, 3, []float64{0, 1, 2, 3, 4, 5, 20, 21, 22}, "001001001")
	f(Both, 2, []float64{0, 1, 2, 3, 20, 21}, "010001")
	f(Filter, 2, []float64{0, 1, 2, 3, 20, 21, 22}, "0011001")
	f(Limit, 1, []float64{5000, 5001, 4999, 100, 101, 111}, "100101") // the clock is set back
	f(Backoff, 1, []float64{0, 1, 2, 3, 4, 5, 6, 7}, "11010001")
}

// TestSettled holds Settled against Pass: where it answers, counting changes neither this outcome nor a later one of
// the window.
func TestSettled(t *testing.T) {
	f := func(kind Kind, count uint32, want string) {
		t.Helper()
		var counted, spared Thresholds
		spec := &Spec{Kind: kind, Count: count, Window: 10 * time.Second, Multiplier: 2}
		got := ""
		for i := range 24 {
			now := time.Unix(1000, 0).Add(time.Duration(i) * time.Second)
			pass, ok := spared.Settled(spec, Key{SID: 1}, now)
			if !ok {
				pass = spared.Pass(spec, Key{SID: 1}, now)
			}
			if pass != counted.Pass(spec, Key{SID: 1}, now) {
				t.Errorf("kind %d count %d: differs after %d s", kind, count, i)
			}
			got += map[bool]string{true: "+", false: "."}[ok]
		}
		if got != want {
			t.Errorf("kind %d count %d: settled %s, want %s", kind, count, got, want)
		}
	}
	f(Limit, 2, "..++++++++...++++++++...")
	f(Both, 3, "...+++++++....+++++++...")
	f(Filter, 2, "...+++++++....+++++++...")
	f(Threshold, 2, "........................")
	f(Backoff, 1, "........................")
}

func TestKeys(t *testing.T) {
	a, b := netip.MustParseAddr("1.1.1.1"), netip.MustParseAddr("2.2.2.2")
	if MakeKey(1, 2, 0, ByBoth, a, b, 0) != MakeKey(1, 2, 0, ByBoth, b, a, 0) {
		t.Error("by_both depends on the direction")
	}
	if MakeKey(1, 2, 0, BySource, a, b, 0) == MakeKey(1, 2, 0, BySource, b, a, 0) {
		t.Error("by_src does not")
	}
}

func TestRate(t *testing.T) {
	var r Rate
	spec := &Spec{Count: 2, Window: 10 * time.Second}
	base := time.Unix(1000, 0)
	for i, want := range []bool{false, false, true, true, false} {
		now := base.Add(time.Duration(i) * time.Second)
		if i == 4 {
			now = base.Add(time.Minute)
		}
		if got := r.Exceeded(spec, 20*time.Second, Key{SID: 1}, now); got != want {
			t.Errorf("match %d: %v, want %v", i, got, want)
		}
	}
}

func TestBits(t *testing.T) {
	var b Bits
	a, c := netip.MustParseAddr("1.1.1.1"), netip.MustParseAddr("2.2.2.2")
	now := time.Unix(1000, 0)
	b.Set(PairKey(7, a, c), now, time.Minute)
	if !b.Has(PairKey(7, c, a), now) || b.Has(PairKey(8, a, c), now) ||
		b.Has(PairKey(7, a, c), now.Add(2*time.Minute)) {
		t.Error("pair bit is wrong")
	}
	b.Unset(PairKey(7, a, c))
	if b.Has(PairKey(7, a, c), now) {
		t.Error("bit is still set")
	}
}

// TestFullTable fills a table with what has not run out: the latest entries stay, and what went is counted.
func TestFullTable(t *testing.T) {
	var b Bits
	now := time.Unix(1000, 0)
	key := func(i int) BitKey {
		return BitKey{Name: 1, A: netip.AddrFrom4([4]byte{byte(i >> 24), byte(i >> 16), byte(i >> 8), byte(i)})}
	}
	const extra = 1000
	for i := range entriesMax + extra {
		b.Set(key(i), now, time.Hour)
		b.Set(key(7), now, time.Hour) // in use all the time
	}
	if b.expiries.len() > entriesMax {
		t.Errorf("%d entries", b.expiries.len())
	}
	if !b.Has(key(entriesMax+extra-1), now) || !b.Has(key(entriesMax/2+extra), now) || !b.Has(key(7), now) ||
		b.Has(key(8), now) {
		t.Error("the wrong bits were forgotten")
	}
	if b.Lost() == 0 || b.Lost() > entriesMax/2 {
		t.Errorf("%d lost", b.Lost())
	}
	lost := b.Lost()
	for i := range entriesMax / 2 {
		b.Set(key(-i), now.Add(2*time.Hour), time.Hour)
	}
	if b.Lost() != lost {
		t.Errorf("%d that had run out count as lost", b.Lost()-lost)
	}
}

func BenchmarkSetOnFullTable(b *testing.B) {
	var bits Bits
	now, i := time.Unix(1000, 0), 0
	set := func() {
		i++
		bits.Set(BitKey{Name: uint32(i)}, now, time.Hour)
	}
	for range entriesMax {
		set()
	}
	for b.Loop() {
		set()
	}
}

func TestLimit(t *testing.T) {
	var th Thresholds
	th.Limit(100)
	spec := &Spec{Kind: Filter, Count: 5, Window: time.Hour}
	for sid := range uint32(200) {
		th.Pass(spec, Key{SID: sid}, time.Unix(1000, 0))
	}
	if th.Len() != 100 || th.Lost() != 100 {
		t.Errorf("%d held, %d lost", th.Len(), th.Lost())
	}
}
