// Package limits lists the limits of a node's stores and tables: default, configuration key, metric, and what is lost beyond each.
//
// Settable has those that one mechanism serves: from a row come its key under limits, its default for the machine, its metrics and its line in the
// status. Others has limits with keys of their own, and constants. docs/reference/limits.md is generated from both.
//
// Concurrency: a Set may be used by any number of goroutines.
package limits

import (
	"cmp"
	"strings"
	"sync/atomic"
)

// Text is words in both languages.
type Text struct{ EN, ZH string }

// Limit is one row of the list.
type Limit struct {
	Key        string // in the configuration; "" for a constant
	What, Lost Text
	Metric     string   // "" if there is none
	Files      []string // the files and folders of the data directory that it bounds

	Value   int64  // the default; where that follows the machine, the largest
	Bytes   bool   // the unit; otherwise it is a count
	Default Text   // where one number does not say it
	Source  string // the constant that Value repeats, as folder.name; a test compares them
	Shared  bool   // part of replicated state, so the same on all nodes

	// Of settable limits.
	Min, Max      int64
	VolumeDivisor int64 // the default is 1/VolumeDivisor of the data directory's volume; 0: it follows the memory
	Constant      bool  // the default is Value on every machine, because less would cost detections or data
	Cache         bool  // full by design: neither that nor its evictions are a fault
}

// Name is the value of the metrics' label.
func (l Limit) Name() string { return strings.TrimPrefix(l.Key, "limits.") }

// Machine is what defaults follow. 0 is unknown, and gives the largest default.
type Machine struct{ Memory, Volume int64 }

// Defaults shrink with the machine.
const (
	FullMemory         = 8 << 30 // from here on tables have their whole default
	MemoryFloorDivisor = 4       // they keep a quarter of it
	VolumeFloorDivisor = 16      // stores keep a sixteenth
)

// DefaultFor returns the default of a settable limit on a machine.
func (l Limit) DefaultFor(m Machine) int64 {
	switch {
	case l.Constant:
	case l.VolumeDivisor > 0 && m.Volume > 0:
		return min(max(m.Volume/l.VolumeDivisor>>20<<20, l.Value/VolumeFloorDivisor), l.Value)
	case l.VolumeDivisor == 0 && m.Memory > 0:
		gib := (m.Memory + 1<<30 - 1) >> 30 // the kernel shows a little less than is installed
		return min(max(l.Value*gib/(FullMemory>>30), l.Value/MemoryFloorDivisor), l.Value)
	}
	return l.Value
}

// Values holds a number for each settable limit.
type Values [Count]int64

// Set is the settable limits of one node.
type Set struct {
	values  Values
	readers [Count]atomic.Pointer[Reader]
}

// Reader tells how much of a limit is used, and how many items it has cost since the node started.
type Reader func() (used int64, lost uint64)

// NewSet takes the given values, and the machine's defaults for those that are 0.
func NewSet(given Values, m Machine) *Set {
	s := &Set{}
	for id, l := range Settable() {
		s.values[id] = cmp.Or(given[id], l.DefaultFor(m))
	}
	return s
}

// Value returns a limit.
func (s *Set) Value(id ID) int { return int(s.values[id]) }

// Watch publishes the use of a limit.
func (s *Set) Watch(id ID, read Reader) { s.readers[id].Store(&read) }

// Use is the state of a limit.
type Use struct {
	Limit
	Used, Effective int64
	LostItems       uint64
}

// Use reads a limit. Of one that nobody watches nothing is used.
func (s *Set) Use(id ID) Use {
	u := Use{Limit: Settable()[id], Effective: s.values[id]}
	if read := s.readers[id].Load(); read != nil {
		u.Used, u.LostItems = (*read)()
	}
	return u
}

// Uses reads all limits.
func (s *Set) Uses() (list []Use) {
	for id := range Count {
		list = append(list, s.Use(id))
	}
	return list
}

// NearlyFull tells whether nine tenths of a limit are used.
func NearlyFull(used, limit int64) bool { return used*10 >= limit*9 }
