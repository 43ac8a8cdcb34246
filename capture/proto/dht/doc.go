// Package dht parses messages of BitTorrent's distributed hash table over UDP (BEP 5, for IPv6 BEP 32). Each message is
// a separate transaction, in its own direction.
//
// Limits: 64 nodes and 64 peers are kept, values nest 8 deep, names and messages have 256 bytes. In a recognised flow,
// a datagram that cannot be parsed or lacks a key that its type requires raises malformed_packet.
//
// Recognition: a bencoded dictionary that fills the datagram and has a message type, on any port. The peer protocol
// over TCP or uTP is not parsed. Concurrency: a parser belongs to the worker of its flow.
package dht
