// Package spread distributes the packets of one source over several workers. A flow belongs to one worker, so workers
// need no locks.
//
// # Assignment
//
// Packets are assigned by their pair of IP addresses, not by ports, so an FTP data connection or the fragments of a
// datagram reach the worker of their conversation. An ICMP error follows the packet that it quotes. Tunnelled packets
// are assigned by their inner addresses, so a mirror that sends everything through one VXLAN tunnel is still
// distributed; the tunnel's own packets are then counted at several workers. Non-IP packets go to the first worker. A
// new pair goes to the worker that has received the fewest bytes so far, which balances better than a plain hash and is
// deterministic. Pairs are identified by a 16-bit hash.
//
// # Order
//
// Each worker sees its packets in source order. Workers can run ahead of each other by as much as the queues hold.
// Before using shared state (per-host thresholds and bits), a worker waits until all earlier packets have been
// processed; see Gate. The alerts are therefore the same as with one worker, and only their order across flows may
// differ. At the end of the input, all workers flush concurrently and pass their gates one after the other.
//
// A worker waiting at its gate leaves a core idle. A caller that keeps order therefore creates more workers than it has
// threads (WorkersFor), and limits how many run at once (Limit).
//
// # Limits
//
// There are at most 8 batches per worker, each of 512 frames or 256 KiB. Nothing is dropped: the source blocks instead,
// which suits files. A live interface needs no Spread, because it has a ring and a worker for each member of the
// kernel's fanout group.
//
// Concurrency: Run reads on the calling goroutine and starts one goroutine for each worker. All have ended when it
// returns.
package spread
