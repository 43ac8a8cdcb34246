// Package quic parses the first packets of QUIC connections: the versions, and the TLS hellos in Initial packets. The
// keys of Initial packets are derived from the connection ID that the client chose (RFC 9001 5.2, RFC 9369, drafts 17
// to 34). Everything after the hellos is encrypted and is not parsed. For Google QUIC (Q043 to Q046), the package
// parses the client's plaintext CHLO.
//
// Each long-header packet is a one-direction transaction, until the hello of that direction is complete. A hello that
// spans several packets belongs to the transaction of the packet that completes it. A Retry or a version change causes
// new keys to be derived.
//
// # Limits
//
// 64 KiB and 64 fragments of a hello per direction; 16 packets per datagram; 64 tags per CHLO.
package quic
