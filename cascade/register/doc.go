// Package register enrols a site at its parent and a node at its site, and tracks both afterwards. It covers invites,
// enrolment, approval and revocation, the heartbeat with its subtree summary, and the link state of every child.
//
// # API
//
//	NewTable() *Table                                  // kinds 100–110; fsm.Spec{Name: "register", Kinds: register.Kinds(), Table: …}
//	FormatToken(*wire.Token) (string, error); ParseToken(string) (*wire.Token, error)   // *TokenError gives the position
//	VerifyParent(token, now) func([]*identity.Certificate) (identity.Peer, error)       // channel.Config.Verify of an enrolling peer
//	NewServer(ServerConfig) (*Server, error)
//	    ServeEnrol, ServeHeartbeats                    // each serves one stream
//	    Run(ctx) error                                 // blocks; marks links offline whose session died with its node
//	    Invite(ctx, Invitation) (token string, err error)
//	    Approve, Reject, Revoke(ctx, Decision) error   // for a site or a node
//	    SetParent(ctx, *wire.Parent) error             // the site's own record of its parent
//	Enrol(ctx, EnrolConfig) (*Enrolled, error)         // client; blocks until decided; idempotent
//	NewHeartbeat(HeartbeatConfig) (*Heartbeat, error)  // client; Run(ctx) error
//	peers.go: CheckNode, CheckChild, CheckRenewer, CheckAncestor (authorization of peers)
//	health.go: EncodeHealth, DecodeHealth, ReportHealth and Server.ServeHealth (a child without a leader), Server.Refresh
//	view.go, view_tree.go: Members, MemberOf, Invites, ParentOf, Reports, ChildOf, WholeSubtree, Subtree
//
// The node supplies a [ledger.Handle], an [Issuer] (signs with the site key) and [Secrets] (encrypts the site's secrets
// for a node).
//
// # The topology document
//
// The register also stores the topology document, which records where the tree of sites differs from the tree that the
// site codes imply. The top site signs it, sites pass it to each other (topology.go), and each site updates its members
// from it (table_topology.go).
//
// # Out of scope
//
// The package holds no key, opens no connection and starts no replication. The caller adds an enrolled node to the Raft
// group.
//
// # The token secret
//
// Only the token contains the secret. The table stores verifier = SM3(secret). The enrolling side proves that it knows
// the secret with HMAC-SM3(verifier, transcript). The transcript covers the request and the key that the channel
// authenticated, so the proof cannot be replayed on another channel. See proof.go.
//
// # Concurrency
//
// All methods are safe for concurrent use.
package register
