package register

import (
	"go.etcd.io/bbolt"

	"fengsui/federation/topology"
)

// ChartOf is the earlier name of [TopologyOf].
//
// Deprecated: Use [TopologyOf].
func ChartOf(b *bbolt.Bucket) (*topology.Document, error) {
	return TopologyOf(b)
}
