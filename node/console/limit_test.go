package console

import (
	"net/netip"
	"strconv"
	"testing"
	"time"
)

func TestEachClientHasItsShare(t *testing.T) {
	l, now := newLimiter(10, 2, 3), time.Now()
	flood := func(client string, after time.Duration, stay bool) (served int) {
		for range 100 {
			if leave, ok := l.acquire(client, now.Add(after)); ok {
				if served++; !stay {
					leave()
				}
			}
		}
		return served
	}
	if got := [3]int{
		flood("a", 0, false), flood("b", 0, false), flood("a", time.Second, false),
	}; got != [3]int{40, 40, 10} {
		t.Errorf("a burst, another's burst, a second later: %v", got)
	}
	if got := [2]int{
		flood("c", time.Minute, true), flood("d", time.Hour, true),
	}; got != [2]int{2, 1} || len(l.clients) != 2 {
		t.Errorf("at once: %v, of %d clients remembered", got, len(l.clients))
	}
	if clientKey(netip.MustParseAddr("2001:db8::1")) != clientKey(netip.MustParseAddr("2001:db8::2")) {
		t.Error("a machine has as many shares as addresses")
	}
}

func TestTheGreedyShutNobodyOut(t *testing.T) {
	l, now := newLimiter(rateDefault/10, anonymousCallsPerAddressMax, anonymousCallsMax), time.Now()
	for address := range 64 {
		for range 100 {
			l.acquire(strconv.Itoa(address), now)
		}
	}
	if _, ok := l.acquire("duty room", now); !ok {
		t.Error("64 addresses that never finish a request shut the login")
	}
}
