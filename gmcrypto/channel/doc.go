// Package channel provides a mutually authenticated, encrypted channel over any net.Conn, using the Chinese national
// algorithms. It runs the SM2 key exchange with key confirmation (GB/T 32918.3) between two certificates, and then
// carries SM4-GCM records on any number of streams, as well as encrypted datagrams.
//
// It is meant to run inside a carrier: an underlying transport with its own non-SM encryption (QUIC). A value exported
// from the carrier is bound into the key exchange, which exposes a man in the middle of the carrier. The package
// depends on net.Conn only, not on QUIC.
//
// DESIGN.md in this directory specifies the protocol: message layouts, key schedule, threat model and test vectors.
//
// The package deliberately leaves trust decisions to Config.Verify and does no authorization. It opens no connections,
// closes only those passed to Stream, and starts no goroutine that outlives a call.
//
// Concurrency: a Session and its Datagrams are safe for concurrent use. Any number of goroutines may read and write a
// Conn at once. Each Write is a sequence of complete records that is never interleaved with another Write.
package channel
