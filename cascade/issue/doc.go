// Package issue sends signed policies (rule sets, indicators, block lists, warnings, tasks) down the tree of sites, and
// reports their state on every node back to the issuer. The code calls a policy a document.
//
// # API
//
//	NewTable() *Table                                  // kinds 300–304; fsm.Spec{Name: "issue", Kinds: issue.Kinds(), Table: …}
//	NewPublisher(PublisherConfig) (*Publisher, error)  // Issue(ctx, Draft) (*wire.Document, error): signs and commits the next version
//	NewServer(ServerConfig) (*Server, error)           // Serve(ctx, conn, peer) error: one child session
//	NewClient(ClientConfig) (*Client, error)           // Run(ctx) error: blocks, reconnects
//	NewReporter(ReporterConfig) (*Reporter, error)     // Report(ctx, Report) error: received, applied, refused(reason), held
//	AppliesTo(tree, doc, site) bool                    // whether the document's targets and terms select the site
//	Store{Ledger, Sealer}                              // EvaluateTerms: the version to enforce
//	view.go: Documents, Newest, Highest, History, Body, States
//
// The kinds are the numbers of the ledger commands that the table applies. A document's targets name the sites that it
// is meant for. Its terms are the issuer's conditions on where and when a version is in force. A roll-out delivers a
// version to one group of sites (a wave) after another. A hold pins a site to an earlier version.
//
// The node supplies a [ledger.Handle], a [Sealer], a [Signer] (the site's authority key) and a [Verifier] (its trust
// anchors, such as *identity.Trust).
//
// # Guarantees
//
// A site commits a document only after checking its signature (label "fengsui document v1"), the issuer's certificate
// chain, that the issuer is on this site's path to the root, and that the version is newer than the stored one. A child
// receives exactly the documents that concern its subtree, both live and after any interruption. States are relayed to
// the issuer through every site in between.
//
// A site that went back in time has lost documents that its children still hold. A [Collector] gets them at the start
// of each session, and a [Gate] delays signing meanwhile.
//
// # Out of scope
//
// The package does not apply document bodies, and does not decide when the next wave of a roll-out starts (see
// node/site/policy/rollout).
//
// # Concurrency
//
// All methods are safe for concurrent use.
package issue
