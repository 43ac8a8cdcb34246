package upload

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// BenchmarkTwoHops measures records/s from a county's ledger to the province's through the city's, over loopback TCP,
// every ledger a bbolt file with fsync, every batch unpacked, checked and sealed with SM4-GCM at each site.
func BenchmarkTwoHops(b *testing.B) {
	for _, size := range []int{200, 1000} {
		b.Run(fmt.Sprintf("payload=%d", size), func(b *testing.B) {
			top, mid, low := newTier(b, province), newTier(b, city), newTier(b, county)
			mid.under(top)
			low.under(mid)
			mid.link.TCP, low.link.TCP = true, true
			var k journal.Stream
			for i := 0; i < b.N; i += 256 {
				k = low.produce(wire.ClassAlert, i, min(256, b.N-i), size)
			}
			b.ResetTimer()
			mid.start()
			low.start()
			top.await(k, uint64(b.N))
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "records/s")
		})
	}
}

// BenchmarkTwoHopsLatency measures one record at a time, from the moment it is proposed until the province holds it.
func BenchmarkTwoHopsLatency(b *testing.B) {
	top, mid, low := newTier(b, province), newTier(b, city), newTier(b, county)
	mid.under(top)
	low.under(mid)
	mid.link.TCP, low.link.TCP = true, true
	mid.start()
	low.start()
	k := low.produce(wire.ClassAlert, 0, 1, 500)
	top.await(k, 1)
	took := make([]time.Duration, 0, b.N)
	b.ResetTimer()
	for i := range b.N {
		start := time.Now()
		low.produce(wire.ClassAlert, i+1, 1, 500)
		top.await(k, uint64(i)+2)
		took = append(took, time.Since(start))
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Microseconds())/1000, "p50-ms")
	b.ReportMetric(float64(took[len(took)*99/100].Microseconds())/1000, "p99-ms")
}

// BenchmarkAppend measures records/s that a site takes from its node, in batches of 256.
func BenchmarkAppend(b *testing.B) {
	s := newTier(b, county)
	for i := 0; i < b.N; i += 256 {
		c := s.form(wire.ClassAlert, i, min(256, b.N-i), 500)
		b.StartTimer()
		if _, err := s.ledger.Propose(context.Background(), c); err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "records/s")
}
