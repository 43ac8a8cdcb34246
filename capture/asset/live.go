package asset

import (
	"maps"
	"net/netip"
	"sync/atomic"
)

// Live merges a table from a file with entries that change at run time. The longest prefix wins; for equal prefixes,
// the run-time entry wins.
type Live struct {
	File   *Table // may be nil; must be set before first use
	merged atomic.Pointer[Table]
}

// Set replaces the run-time entries. The entries of File remain.
func (l *Live) Set(entries map[netip.Prefix]Asset) {
	t := &Table{assets: map[netip.Prefix]Asset{}}
	if l.File != nil {
		t.assets = maps.Clone(l.File.assets)
	}
	maps.Copy(t.assets, entries)
	t.indexPrefixLengths()
	l.merged.Store(t)
}

// Find implements Directory.
func (l *Live) Find(a netip.Addr) (Asset, bool) {
	if t := l.merged.Load(); t != nil {
		return t.Find(a)
	}
	return l.File.Find(a)
}
