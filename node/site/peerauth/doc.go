// Package peerauth authorizes peers. The transport (federation/link) calls [Authorizer.Admit] for every connection,
// stream and datagram of a peer. The rules depend on the kind of traffic, and on the register, the replicated table of
// the site's nodes and child sites. Each node has a key of its own, whose certificate is signed with the site key.
//
// The kind "link" is the connection itself. It is open to peers that are not yet enrolled, and to the sites above,
// unless they present a key that has been replaced. It is open to the nodes of this site and of its children if they
// may use at least one of the kinds below.
//
// "enrol" (a new peer joins) and "agent" (a host sends its logs) are open to any peer. The peer proves its invitation,
// or presents its token, inside the stream.
//
// "renew" (certificate renewal) and link.KindTopology (the document that describes the tree of sites) are open to the
// nodes of a child, including a child that was moved to another parent. They must present the child's recorded site key
// or the previous one. Their certificates may have expired.
//
// "raft", "gossip", "forward" (a follower's requests to its leader), "segment" (archive files) and "member" (other
// calls within the site) are open to the nodes of this site that are listed under the name and key that they present.
//
// "heartbeat", "upload" (records for the parent) and "issue" (policies for the child) are open to the nodes of an
// approved child that present its enrolled site key.
//
// "query" is open both to the nodes of this site and to those of an approved child, under the same conditions.
//
// From outside the site, an expired certificate is allowed only to renew. Inside the site the list of nodes decides,
// not the expiry, because a site that was switched off for years must elect a leader before it can ask for renewal.
//
// A node that has just started, or was without its leader for long, may have missed revocations. Until it has caught up
// (SetReady), it admits no child, and serves neither history nor queries to the other nodes of its site. The traffic
// needed for consensus and for catching up continues.
//
// Decisions use the current state of this node's replica of the register. Run re-authorizes all open connections
// whenever the register changes, so a revocation closes them.
//
// Inside the site, a valid certificate is not enough: the node must also be on the list of nodes. A certificate that
// was made with a stolen site key is therefore refused.
//
// A node that has just enrolled, or was away, may have a stale list, and must hear from its leader to update it. Such a
// node therefore also trusts the node keys that it receives from a listed node (Learn). For a node that its own
// register names, the register takes precedence.
//
// The package does not verify certificates (gmcrypto/identity), enforce budgets (federation/link) or decide on
// enrolments (cascade/register).
//
// # Concurrency
//
// All methods are safe for concurrent use.
package peerauth
