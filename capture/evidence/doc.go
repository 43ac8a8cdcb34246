// Package evidence keeps the packets behind an alert: each worker records what it sees into a bounded ring of memory, and
// an alert cuts the packets of its flow, before and after, into a pcapng file that any analyst's tool opens.
//
// A Recorder stands in front of a pipeline (Frame) and among its inspectors (first: Packet tells which flow a frame
// belonged to, the tunnel's and the inner one, fragments included). Cut begins a file; it is finished when the flow ends,
// when enough packets or bytes have come, or when packet time has passed the limit. Finished cuts go to the Store, whose
// one goroutine writes them and removes files when the store is full; the worker never waits for a disk.
//
// # Files
//
// <alert id>.pcapng: a section whose comment is the alert, an interface for each link type, then the packets in the order
// they came, with nanoseconds; the packet on which the alert was raised carries the alert as its comment too. Names sort
// by time, because alert ids do. A file appears under its name only when it is whole. An alert that repeats in its flow while the first one's cut is open
// joins that file (one more comment), and Cut says which file that is.
//
// # What gives way
//
// A file has a level, an alert group, a rule and a source. The files of incidents are protected, and for 30 days an open group's first of each level.
// The others may fill seven eighths of the store, and then go:
//
//  1. level by level from Low: what a source or rule holds beyond its share, then files of closed or older groups, then the middles of open groups;
//  2. the newest files of open groups, from Low. Files without a group, as of earlier releases, count as those of Medium groups.
//
// Protected files never make room; the new file is refused instead (Stats.NoRoom). Low ones are admitted until half of the store is protected, Medium
// 3/4, High 15/16. A rule may hold half as much as is left free of that, a source a quarter. Only lowered limits delete protected files (Stats.Displaced).
//
// # Limits
//
// Ring: 32 MiB for each worker; a cut: 64 packets and 256 KiB before, 1000 packets and 1 MiB in all, 60 s before, 30 s after; open cuts: 256 a worker, then
// 16384 in 30 s that end with the alert's packet, beyond that an alert gets no file and Refused counts it; comments: 16 of 1 KiB; queue to the disk: 4096 cuts
// and 64 MiB, beyond that Lost counts; store: 1 GiB. All configurable. Open cuts, short cuts and the queue each have a reserve of half as much again, which
// a flood cannot use, and of which the more severe levels get more.
//
// It does not judge, and it does not sign. A node's files are sealed under its site's data key (gmcrypto/sealfile, name and ".sealed") and read through
// Open; a power cut in the middle of one costs its last chunk. Files in clear, for an analyst's own directory, are not forced to the disk one by one.
//
// # Sketch
//
// A frame costs one copy and about 20 ns; memory is the ring and 56 bytes for each frame in it, and 56 bytes for each file.
//
// Concurrency: a Recorder belongs to its worker. A Store may be used by any goroutine.
package evidence
