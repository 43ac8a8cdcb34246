// Package query sends a query down the tree of sites and merges the answers on the way up, within a deadline. The
// answer lists every site of the subtree and how complete its results are.
//
// # API
//
//	NewHub(HubConfig) (*Hub, error)
//	    Serve(ctx, conn, peer) error                   // a child's session, or a query from another node of this site
//	    Ask(ctx, *wire.Query) (*Answer, error)         // local Searcher + all children; ctx's deadline or Query.remaining_ms
//	    AskWithCopies(ctx, *wire.Query, Copies)        // the same, using local copies of the alerts of offline or restored sites
//	    Attached() []identity.Site                     // children whose session this node holds
//	NewClient(ClientConfig) (*Client, error)           // Run(ctx) error: keeps a session to the parent open and answers with the Hub
//
// The node supplies a [Searcher] (this site's own records), Known (the sites of the subtree and the child that leads to
// each) and, in a site of several nodes, Locate and Forward (which node holds a child's session, and a stream to that
// node).
//
// # Deadlines
//
// Each site passes on a shorter deadline and a share of the byte budget, merges each partial result as it arrives, and
// cancels the queries that it no longer waits for. A child without a session costs no time. A child that hangs costs a
// few deadlines, and then a circuit breaker skips it until it responds again. Package deferred queries the missing
// sites later.
//
// # Limits
//
// The package does not parse expressions and keeps no state in the ledger. A site counts as answered when it has
// searched all its records, even if the limit truncates the rows that it returns; matched then gives the total.
//
// # Concurrency
//
// All methods are safe for concurrent use.
package query
