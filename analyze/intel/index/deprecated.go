package index

import (
	"net/netip"
)

// Of is the earlier name of [Index.BuiltFrom].
//
// Deprecated: Use [Index.BuiltFrom].
func (in *Index) Of(sources [][]*Table) bool {
	return in.BuiltFrom(sources)
}

// Overruled is the earlier name of [Index.Superseded].
//
// Deprecated: Use [Index.Superseded].
func (in *Index) Overruled(at Place) bool {
	return in.Superseded(at)
}

// Lengths is the earlier name of [Index.PrefixLengths].
//
// Deprecated: Use [Index.PrefixLengths].
func (in *Index) Lengths(a netip.Addr) []uint8 {
	return in.PrefixLengths(a)
}
