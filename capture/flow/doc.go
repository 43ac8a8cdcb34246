// Package flow implements the flow table. It groups packets into flows, and tracks which side is the client, how much
// each side sent, and when the flow ends.
//
// A flow's key is symmetric: both directions hash to the same flow, also across workers (Key.Hash). VLAN tags and
// tunnel depth are part of the key. ICMP echo requests and replies share a flow, and an ICMP "unreachable" belongs to
// the flow whose packet it quotes. The client is the side that sent the first packet, except that a SYN/ACK's sender is
// the server.
//
// Time is packet time, from a monotonic clock (packet.Clock). A flow ends when it is idle for its state's timeout, when
// another TCP connection begins on its addresses and ports, when the table is full (flows that are not established are
// evicted first), or when the input ends. The table calls back once for each flow that ends; the Flow is reused
// afterwards.
//
// Stream reassembly is in package stream, and protocol detection in package proto. A Flow only stores their results.
//
// # Cost
//
// A flow takes 400 bytes, its TCP session 600, and the pipeline's state for it 260. The default limit of 200 000 flows
// per process therefore needs at most 260 MB. A lookup hashes six words and walks a chain of about one entry.
//
// Concurrency: a Table and its Flows belong to one worker.
package flow
