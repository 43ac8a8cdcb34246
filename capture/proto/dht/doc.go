// Package dht parses messages of BitTorrent's distributed hash table over UDP (BEP 5, for IPv6 BEP 32). Each message is
// a separate transaction, so queries are not paired with their responses.
//
// At most 64 nodes and 64 peers of a message are kept, and at most 256 bytes of a name or error text. Values may nest 8
// deep. In a recognised flow, a datagram that cannot be parsed or lacks a key that its type requires raises the anomaly
// malformed_packet.
//
// A flow is recognised, on any port, by a bencoded dictionary that fills a datagram and has a message type. The peer
// protocol over TCP or uTP is not parsed. A parser may be used only by the worker goroutine of its flow.
package dht
