package apiwatch

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// A caller enumerates an API's records if it fetches at least minEnumerated of them by nearby numbers (IDs). The
	// numbers may be up to maxMeanGap apart on average, because not every number is in use.
	minEnumerated        = 10
	maxMeanGap           = 10
	enumerationWindow    = 5 * time.Minute
	maxAccesses          = 32
	maxGenerationSize    = 10_000 // entries in one generation of a recentMap
	maxTrackedParameters = 8      // per request
)

// accessSequence holds the latest records that one caller fetched through one parameter.
type accessSequence []access

type access struct {
	number       uint64
	responseHash uint64 // detects a server that gives the same response to every number
	at           time.Time
}

// add returns the sequence with latest appended. It drops accesses that have the same number or response, or lie
// outside enumerationWindow, and keeps at most maxAccesses.
func (a accessSequence) add(latest access) accessSequence {
	a = slices.DeleteFunc(a, func(old access) bool {
		return old.number == latest.number || old.responseHash == latest.responseHash ||
			latest.at.Sub(old.at).Abs() > enumerationWindow
	})
	return append(a[max(0, len(a)+1-maxAccesses):], latest)
}

// isEnumeration reports whether enough of the numbers are close together. It ignores their order, because tools send
// requests in parallel or shuffled.
func (a accessSequence) isEnumeration() bool {
	numbers := make([]uint64, len(a))
	for i, s := range a {
		numbers[i] = s.number
	}
	slices.Sort(numbers)
	for i := minEnumerated; i <= len(numbers); i++ {
		if numbers[i-1]-numbers[i-minEnumerated] <= minEnumerated*maxMeanGap {
			return true
		}
	}
	return false
}

// splitCounter splits a value such as SB2024000117 into a fixed prefix and a trailing number.
func splitCounter(value string) (stem string, number uint64, ok bool) {
	// The number is at most the last 18 digits, so that it cannot overflow.
	stem = value[:max(len(strings.TrimRight(value, "0123456789")), len(value)-18)]
	number, err := strconv.ParseUint(value[len(stem):], 10, 64)
	return stem, number, err == nil
}

// recentMap is a bounded map of two generations. When the young one is full it replaces the old one, so entries that
// are not rewritten are evicted.
type recentMap[V any] struct{ young, old map[uint64]V }

func (m *recentMap[V]) get(key uint64) V {
	if v, ok := m.young[key]; ok {
		return v
	}
	return m.old[key]
}

func (m *recentMap[V]) put(key uint64, v V) {
	if m.young == nil || len(m.young) >= maxGenerationSize {
		m.young, m.old = map[uint64]V{}, m.young
	}
	m.young[key] = v
}
