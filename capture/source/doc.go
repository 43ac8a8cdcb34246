// Package source reads frames from capture files and live interfaces.
//
// # Files
//
// Classic pcap of both byte orders and both time resolutions, and pcapng with any number of interfaces; plain or
// compressed with gzip, zstd or lz4, detected by the first bytes. Several files, and directories of them, are merged by
// time stamp (PcapFiles). A tcpdump expression filters packets.
//
// The package has its own readers. They return frames without copying, never allocate by an unverified length, report
// the offset of an error, deliver the packets before a truncated last one, and reject an unsupported link type (such as
// USB) by name. A pcapng file is rejected only if none of its interfaces has a supported link type.
//
// # Interfaces
//
// AF_PACKET with a memory-mapped ring (TPACKET_V3, Linux), one ring for each worker. A BPF program in the kernel
// spreads packets over the rings by a symmetric hash of their addresses, using the inner addresses of a tunnel
// (fanout_program.go). The kernel applies the filter, and counts the drops of each ring. VLAN tags, which the kernel
// strips, are reinserted before the EtherType. The kernel's checksum status comes with the frame (Frame.Sound): with
// offloading, many packets have no checksum yet, and several may have been merged into one. Where there is no
// AF_PACKET, the function Libpcap captures through libpcap; it needs the build tag libpcap.
//
// If an interface goes down or is removed, all rings wait for it and then resume (LiveOptions.Notice,
// Counters.Outages). Loss of carrier is reported and counted in the same way.
//
// Every frame that passes the filter is delivered or counted as dropped, IP fragments individually. Only the first
// fragment of a tunnel packet has the inner addresses. Once a fragment is seen in a tunnel, all of that tunnel's
// packets therefore go to a single ring, so that its flows are not split.
//
// A Source delivers frames in order on the goroutine that calls Run, and stops when its context is cancelled. It
// returns errors and does not retry a failed open; the caller supervises it. A frame's bytes are reused for the next
// frame.
//
// Frames without data only advance the clock: an idle live source sends one each second, so that flows time out.
//
// # Limits
//
// A record of a file: 256 KiB; a pcapng block: 16 MiB, interfaces of a section: 4096; zstd window: 64 MiB; files in a
// directory: 65536, open at once: 64. A ring: LiveOptions.
//
// # Performance
//
// Reading a file costs a copy into the read buffer and 20 to 30 ns a packet, with no allocation. A ring costs about 60
// ns a packet and no copy.
//
// Concurrency: Run belongs to one goroutine. Counters may be called from any goroutine, and lags behind Run by at most
// 63 frames (one block for a live source) until Run returns.
package source
