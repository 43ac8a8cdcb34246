// Package inputstats samples the counters of a node's capture sources and log inputs (together, feeds) over the last
// minutes. It derives each feed's rate and zone, and whether the feed is losing data or has gone silent. It has no
// counters of its own, and keeps no state across restarts.
package inputstats
