// Package recent keeps a sample of a node's latest traffic in memory, so that rules can be tested on it before they
// take effect.
//
// Each capture worker may copy a fixed number of bytes per period. It copies consecutive frames up to that limit, and
// then only counts frames until the next period. A quiet link is thus sampled completely, and a busy one at negligible
// cost. A worker adds its frames to the shared sample in excerpts of a few seconds, so it takes the sample's lock once
// per excerpt, never per packet. Nothing is written to disk.
package recent
