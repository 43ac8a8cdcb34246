package query

import (
	"fengsui/cascade/wire"
)

// Listed is the earlier name of [ValueLimit].
//
// Deprecated: Use [ValueLimit].
func Listed(f *wire.Figure) int {
	return ValueLimit(f)
}

// Tell is the earlier name of [AggregateCounts].
//
// Deprecated: Use [AggregateCounts].
func Tell(f *wire.Figure, counts map[string]uint64) *wire.Figures {
	return AggregateCounts(f, counts)
}
