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

// Fill is the earlier name of [MergeFollowUp].
//
// Deprecated: Use [MergeFollowUp].
func Fill(q *wire.Query, earlier, later *Answer) *Answer {
	return MergeFollowUp(q, earlier, later)
}

// ErrCut is the earlier name of [ErrTruncated].
//
// Deprecated: Use [ErrTruncated].
var ErrCut = ErrTruncated
