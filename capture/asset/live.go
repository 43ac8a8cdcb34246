package asset

import (
	"maps"
	"net/netip"
	"sync/atomic"
)

// Live is a table from a file together with entries that change while packets flow. Of both, the longest prefix counts; of equal ones, the entry.
type Live struct {
	File   *Table // may be nil; is set before the first use
	merged atomic.Pointer[Table]
}

// Set replaces the entries.
func (l *Live) Set(entries map[netip.Prefix]Asset) {
	t := &Table{assets: map[netip.Prefix]Asset{}}
	if l.File != nil {
		t.assets = maps.Clone(l.File.assets)
	}
	maps.Copy(t.assets, entries)
	t.index()
	l.merged.Store(t)
}

// Find implements Directory.
func (l *Live) Find(a netip.Addr) (Asset, bool) {
	if t := l.merged.Load(); t != nil {
		return t.Find(a)
	}
	return l.File.Find(a)
}
