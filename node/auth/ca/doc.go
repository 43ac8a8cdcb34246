// Package ca issues the server certificates that a site presents to browsers and log senders: a P-256 certificate for
// TLS, and a pair of SM2 certificates for TLCP.
//
// A site has one root of each kind, which users install once. The first node that needs a root generates it and stores
// it in the ledger, with its key encrypted. At every start, each node generates its own keys and certifies them for its
// current names and addresses. An organisation may supply its own certificates instead, and is warned before they
// expire.
//
// The package is independent of the trust between sites (gmcrypto/identity): no certificate issued here can open a link
// between nodes.
//
// An Authority is safe for concurrent use.
package ca
