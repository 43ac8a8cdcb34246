// Package linktest provides helpers for testing package link and its users: certificates for small trees of sites, an
// in-memory packet network that can drop and delay packets, a UDP relay that can be cut, and a goroutine leak check.
//
// It works on packets and knows nothing of QUIC. Each helper belongs to one test and is cleaned up with it. The packet
// network works inside a testing/synctest bubble.
package linktest
