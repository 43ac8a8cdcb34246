package threatintel

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net/netip"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	match "fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/index"
)

func scattered(i int) uint64 { return uint64(i) * 0x9e3779b97f4a7c15 }

// address lies in 32.0.0.0/3, and is another for each number.
func address(i int) netip.Addr {
	n := scattered(i)
	return netip.AddrFrom4([4]byte{32 | byte(n>>24)&31, byte(n >> 16), byte(n >> 8), byte(n)})
}

// made gives 30 % addresses, 40 % domains, 10 % URLs and 20 % SHA-256, in a thousand families.
func made(i int) claim.Claim {
	c := claim.Claim{
		Profile: claim.Profile{Kind: "domain", Family: "family " + strconv.Itoa(i/100%1000), Confidence: 80},
	}
	switch c.Value = strconv.FormatUint(scattered(i), 36) + ".example"; i / 100 % 10 {
	case 0, 1, 2:
		c.Kind, c.Value = "ip", address(i).String()
	case 3:
		c.Kind, c.Value = "url", "http://"+c.Value+"/wp-content/uploads/gate.php"
	case 4, 5:
		c.Kind, c.Value = "sha256", strings.Repeat(hex.EncodeToString(binary.BigEndian.AppendUint64(nil,
			scattered(i))), 4)
	}
	return c
}

// spent is the processor time of the process, which a busy machine does not stretch.
func spent(work func()) time.Duration {
	var before, after syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &before))
	work()
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &after))
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
}

func heapMB() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m.HeapAlloc / 1e6
}

// BenchmarkTenMillion prints the table of docs/en/threat-intel.md. Run it with -benchtime 1x.
func BenchmarkTenMillion(b *testing.B) {
	const size, asked = 10_000_000, 2_000_000
	s := newSite(b)
	card := must(s.sourceDocOrNew("big"))
	card.Kind, card.LastUpdate = KindFile, time.Now()
	var claims []claim.Claim
	for i := range size {
		if claims = append(claims, made(i)); len(claims) == index.PartClaims || i == size-1 {
			body, _ := index.Pack(claims)
			claims, card.Parts = claims[:0], append(card.Parts, part{must(s.parts.put(body)), time.UnixMicro(int64(i))})
		}
	}
	took := spent(func() { check(s.commit(b.Context(), "", "", s.sources.Put(&card))) })
	fmt.Printf("%d indicators in %d parts: read in %v, heap %d MB\n", s.Claims(), len(card.Parts), took, heapMB())
	old := s.view.Load()
	var u Update
	took = spent(func() { u = s.take("big", names(0, 10_000), false) })
	fmt.Printf("%d more: %d bytes, in force in %v, heap with both views %d MB\n", u.New, u.Bytes, took, heapMB())
	runtime.KeepAlive(old)

	hits, name := 0, []byte(nil)
	seek := match.Seeker{In: detector{s.Service}.finder(), Found: func(*match.Indicator, string) { hits++ }}
	each := func(what string, n int, ask func(int)) {
		hits = 0
		took := spent(func() {
			for i := range n {
				ask(i)
			}
		})
		fmt.Printf("%s: %v, %d hits in %d\n", what, took/time.Duration(n), hits, n)
	}
	each("an address that is not listed, never the same", asked, func(i int) { seek.Addr(address(size+i), 443) })
	each("a domain that is not listed, never the same", asked, func(i int) {
		name = append(strconv.AppendUint(name[:0], uint64(i), 32), "-shop.example"...)
		seek.Name(name, 0)
	})
	each("an address that is listed, with its verdict", 10_000, func(i int) { seek.Addr(address(i*1000), 443) })
	var values []string
	for i := range 10_000 {
		values = append(values, made(i*1999).Value)
	}
	fmt.Printf("10 000 look-ups, half of them listed: %v\n", spent(func() { s.LookupAll(values) }))
}
