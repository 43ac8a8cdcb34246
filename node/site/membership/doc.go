// Package membership is the protocol between the nodes of one site, besides Raft and gossip. A new node, or one whose
// address has changed, asks to join the cluster. A node that has been away asks which nodes the site has now, and
// whether its own disk is up to date.
//
// # On the wire
//
// A stream of link.KindMember carries one request and one reply. Each is a big-endian u16 length followed by JSON, at
// most 8 KiB.
//
// # Non-goals
//
// The package opens no streams and makes no decisions about membership, which are left to the Handler's functions. The
// link has already authenticated the peer as a node of this site, and a node may ask to join only under its own name.
//
// # Concurrency
//
// A Handler serves any number of streams concurrently.
package membership
