// Package recent keeps a sample of a node's latest traffic in memory, so that rules can be tested on it before they
// take effect.
//
// Each worker copies consecutive frames until it has used its allowance, and then only counts frames until the next
// period. A quiet link is thus sampled completely, and a busy one at negligible cost. The lock is taken once per
// excerpt, never per packet. Nothing is written to disk.
package recent
