// Package peerauth authorizes peers. The link calls [Authorizer.Admit] for every connection, stream and datagram of a
// peer.
//
//	kind                                  allowed peers                  further conditions
//	link                                  peers not yet enrolled         –
//	                                      sites above                    not with a key that the parent has replaced
//	                                      nodes of this site, children   at least one of the kinds below is allowed
//	enrol                                 any                            the invitation, proved inside the stream
//	agent                                 any                            the token, presented inside the stream
//	renew, topology                       nodes of a child, also moved   its recorded site key, or the previous one; may be expired
//	raft, gossip, forward, segment,       nodes of this site             listed under this name with this key
//	member
//	heartbeat, upload, issue              nodes of an approved child     with the enrolled site key
//	query                                 both
//
// From outside the site, an expired certificate is allowed only to renew. Inside the site the list of nodes decides,
// not the expiry, because a site that was switched off for years must elect a leader before it can ask for renewal.
//
// A node that has just started, or was without its leader for long, may have missed revocations. Until it has caught up
// (SetReady), it admits no child, and serves neither history nor queries to the other nodes of its site. The traffic
// needed for consensus and for catching up continues.
//
// Decisions use the current state of this node's replica of the register, the replicated table of the site's nodes and
// children. Run re-authorizes all open connections whenever the register changes, so a revocation closes them.
//
// A certificate alone opens nothing inside the site, because one minted with a stolen site key is not on the list. The
// list of a node that has just enrolled, or was away, may be stale, and the node must hear from its leader to update
// it. It therefore also trusts the node keys that a listed node gives it (Learn), except for nodes that its own
// register names.
//
// The package does not verify certificates (gmcrypto/identity), enforce budgets (federation/link) or decide on
// enrolments (cascade/register).
//
// # Concurrency
//
// All methods are safe for concurrent use.
package peerauth
