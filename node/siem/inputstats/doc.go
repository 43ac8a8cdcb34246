// Package inputstats samples the counters of a node's feeds, which are its capture sources and log inputs, over the
// last few minutes. It derives each feed's rate and network zone, and whether the feed is losing data or has gone
// silent. It has no counters of its own, and keeps no state across restarts.
package inputstats
