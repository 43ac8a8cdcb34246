package beacon

import (
	"fmt"
	"net/netip"
	"testing"
	"time"
)

func TestABusySiteConfirmsOnlyTheNamesThatDNSHasGiven(t *testing.T) {
	const names = 30_000
	now := time.Date(2026, time.March, 2, 9, 0, 0, 0, time.UTC)
	resolver := netip.MustParseAddr("10.1.1.53")
	nameOf := func(i int) string { return fmt.Sprintf("www.site%d.com", i) }
	addressOf := func(i int) netip.Addr { return netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}) }
	var answers Answers
	for i := range names {
		answers.Record(nameOf(i), []netip.Addr{addressOf(i)}, resolver, now)
	}
	var forgotten, borrowed, outdated int
	for i := range names {
		server := netip.AddrPortFrom(addressOf(i), 7000)
		if !answers.ConfirmsName(nameOf(i), addressOf(i), now) || !answers.SupportsName(nameOf(i), server, now) {
			forgotten++
		}
		if answers.ConfirmsName("a.dingtalk.com", addressOf(i), now) {
			borrowed++
		}
		if answers.ConfirmsName(nameOf(i), addressOf(i), now.Add(answerTTL)) {
			outdated++
		}
	}
	if forgotten > names/5000 || borrowed > names/500 || outdated > 0 {
		t.Errorf("of %d names, %d are forgotten, and %d borrowed and %d outdated ones are confirmed", names, forgotten, borrowed, outdated)
	}
}
