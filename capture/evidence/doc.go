// Package evidence stores the packets that belong to an alert. Each worker records its frames in a bounded ring buffer.
// On an alert, the packets of its flow from before and after the alert are copied into a pcapng file that standard
// tools can open. A file that is still being collected is called a cut.
//
// A Recorder receives each frame before the pipeline does (Frame). It is also the pipeline's first inspector: Packet
// assigns the frame to its flows, both the tunnel's and the inner one, including fragments. Cut starts a file, which is
// finished when the flow ends, or when it reaches its limit of packets, bytes or packet time. Finished cuts go to the
// Store, whose single goroutine writes them and evicts files when the store is full. The worker never waits for the
// disk.
//
// # Files
//
// <alert id>.pcapng holds a section with the alert as its comment, an interface for each link type, and then the
// packets in order of arrival, with nanosecond timestamps. The packet that raised the alert also has the alert as its
// comment. Names sort by time, because alert ids do. A file appears under its name only when it is complete. If an
// alert repeats in its flow while the first cut is open, it adds a comment to that file, and Cut returns that file's
// name.
//
// # Eviction
//
// A file has a level, an alert group, a rule and a source. The files of incidents are protected. So is the first file
// of each level in an open group, for 30 days. The other files may fill seven eighths of the store, and are then
// evicted in this order:
//
//  1. Level by level from Low: files beyond the share of their source or rule, then files of closed or expired groups,
//     then the intermediate files of open groups.
//  2. The newest files of open groups, from Low. Files without a group, such as those of earlier releases, count as
//     files of Medium groups.
//
// Protected files are never evicted for a new file; the new file is rejected instead (Stats.NoRoom). Low files are
// admitted until half of the store is protected, Medium files until 3/4, and High files until 15/16. A rule may hold
// half as much as is still free of that amount, and a source a quarter. Protected files are deleted only if the limits
// are lowered (Stats.Displaced).
//
// # Limits
//
//   - Ring buffer: 32 MiB per worker.
//   - Cut: 64 packets and 256 KiB before the alert, 1000 packets and 1 MiB in total, 60 s before and 30 s after.
//   - Open cuts: 256 per worker. Beyond that, 16384 short cuts per 30 s, which end with the alert's packet. Further
//     alerts get no file, and Stats.Refused counts them.
//   - Comments: 16 of 1 KiB each.
//   - Write queue: 4096 cuts and 64 MiB. Stats.Lost counts the overflow.
//   - Store: 1 GiB.
//
// The limits are configurable, except those on comments. Open cuts, short cuts and the queue each have a reserve of
// another 50%. A flood cannot use it, and more severe levels get more of it.
//
// The package does no detection and does not sign files. A node's files are encrypted with its site's data key
// (gmcrypto/sealfile, suffix ".sealed") and are read through Open. A power failure during a write loses the file's last
// chunk. Plaintext files, which are meant for an analyst's own directory, are not synced individually.
//
// # Cost
//
// A frame costs one copy and about 20 ns. Memory use is the ring buffer, 56 bytes for each frame in it, and 56 bytes
// for each file.
//
// Concurrency: a Recorder belongs to its worker. A Store is safe for concurrent use.
package evidence
