package beacon

import (
	"slices"
	"strconv"
	"testing"
	"time"
)

func TestAScanDoesNotPushKnownServersOutOfTheCensus(t *testing.T) {
	var census Census
	start := time.Unix(1_800_000_000, 0)
	known := censusKey{subjectServer, "example.com"}
	for day := range 3 {
		census.recordUse(known, 1, start.AddDate(0, 0, day))
	}
	scanDay := start.AddDate(0, 0, 3)
	for i := range 2 * MaxCensusEntries {
		census.recordUse(censusKey{subjectServer, strconv.Itoa(i)}, 2, scanDay)
	}
	if len(census.entries) != MaxCensusEntries || census.Evicted() != MaxCensusEntries+1 {
		t.Errorf("%d entries, %d evicted", len(census.entries), census.Evicted())
	}
	if got := census.recordUse(known, 1, scanDay); got.days != 4 {
		t.Errorf("the known server has %d days", got.days)
	}
}

func TestASeriesOrdersAndLimitsItsCalls(t *testing.T) {
	var s Series
	var want []int64
	for i := range int64(2 * maxSamples) {
		s.insertSample(sample{start: (i ^ 1) * 10_000}) // each pair arrives in reverse
		s.insertSample(sample{start: (i^1)*10_000 + 300})
		want = append(want, i*10_000)
	}
	var got []int64
	for _, kept := range s.samples {
		got = append(got, kept.start)
	}
	if !slices.Equal(got, want[maxSamples:]) {
		t.Errorf("got %v", got)
	}
}

func TestCustomersOfOneServiceAreDifferentServers(t *testing.T) {
	for name, want := range map[string]string{
		"a.b.example.com.cn":      "example.com.cn",
		"d111.cloudfront.net":     "d111.cloudfront.net",
		"x.y.duckdns.org":         "y.duckdns.org",
		"f1.gz.tencentscf.com":    "f1.gz.tencentscf.com",
		"host-without-any-domain": "host-without-any-domain",
	} {
		if got := registeredDomain(name); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestACensusKeepsItsLimit(t *testing.T) {
	for uses, wantLost := range map[int]uint64{1: 0, 2: 16} {
		var census Census
		census.SetLimit(10)
		for name := 'a'; name <= 'z'; name++ {
			for range uses {
				census.recordUse(censusKey{Name: string(name)}, 1, time.Unix(1e9, 0))
			}
		}
		if entries, lost := census.Usage(); entries != 10 || lost != wantLost {
			t.Errorf("%d uses: got %d entries and %d lost, want 10 and %d", uses, entries, lost, wantLost)
		}
	}
}
