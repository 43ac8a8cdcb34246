// Package attest signs observations and acts (actions on cases) at their origin, and verifies them at every site that
// they reach.
//
// A site signs its own items as it sends them, with its current key: one SM2 signature over the Merkle root of up to 32
// items. Each item gets a proof of at most 255 bytes, which relays store with the item and forward. A proof identifies
// its key; the key's certificates are sent with each page and stored once. A proof therefore survives a new certificate
// for the same key. Certificate dates are ignored, so a signature stays valid after a change of key or root.
//
// # Unsigned items
//
// Earlier releases neither sign items nor forward proofs, so unsigned items are accepted and counted, with two
// exceptions:
//
//   - A proof carries a flag, which each site on its path clears unless all its nodes have run a signing release for a day. Once a flagged proof of an origin
//     has come through a relay, unsigned items of that origin through that relay are refused: those of the same kind immediately, and those of other kinds
//     after a day, because their backlog travels on other streams. Only [Config.AcceptUnsigned] lifts this.
//   - A backup parent may not deliver unsigned items of a site whose own parent reports it online.
//
// A neighbour's own items need no proof, because the link has authenticated the neighbour. A proof whose key chains to
// no known root is treated as absent.
//
// A Service is safe for concurrent use. A nil Service signs nothing and accepts everything as unsigned.
package attest
