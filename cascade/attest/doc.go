// Package attest signs the items that sites exchange, and verifies them at every site that they reach. An item is an
// observation or an act (an action on a case). Its origin is the site that created it, and a relay is a site that
// forwards it.
//
// A site signs its own items as it sends them, with its current key: one SM2 signature over the Merkle root of up to 32
// items. Each item gets a proof of at most 255 bytes, which relays store with the item and forward.
//
// A proof identifies its key but holds no certificates. The key's certificates are sent with each page of items and
// stored once. A proof therefore stays valid when the same key gets a new certificate. Certificate dates are ignored,
// so a signature also stays valid after the site changes its key, the tree changes its root, or a site joins a tree.
// But a relayed item is refused if it is dated after this site has seen the successor of its key.
//
// Health, the states of policies and the answers to queries are not signed by their origin.
//
// An item without a proof is refused. So is one whose key chains to no known root, unless the neighbour (the parent or
// a child) has created it itself: the link has authenticated the neighbour, whose new root may still be on its way.
//
// A Service is safe for concurrent use. A nil Service signs nothing and accepts everything as unsigned.
package attest
