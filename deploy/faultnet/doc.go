// Package faultnet injects network faults for tests. It provides a UDP relay between a site and its parent that cuts
// the link, or delays, drops, reorders and duplicates packets. It exists because kernel netem is not available
// everywhere, and a demo must not need root.
//
// A [Relay] has one front (a local UDP address) for each target. Like a NAT, it opens a separate socket to the target
// for each sender, and forwards the replies to that sender. The same faults apply in both directions. Decisions come
// from a seeded generator in order of arrival, so the same packets in the same order suffer the same faults.
//
// A [Switch] puts such a relay between each pair of network namespaces. A [Scenario] generates link cuts, degraded
// links and crashes from a seed, both for the simulation (`make simulate`) and for real processes behind a switch
// (`make lab`).
//
// A relay does not interpret packets. It is neither a firewall nor a production proxy, and it is not fast, because it
// copies every packet.
//
// Concurrency: all methods are safe for concurrent use. Run owns every goroutine and waits for them.
package faultnet
