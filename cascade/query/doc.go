// Package query sends a query down the tree of sites and merges the answers on the way up, within a deadline. The
// answer lists every site of the subtree and how complete its results are.
//
// # API
//
//	NewHub(HubConfig) (*Hub, error)
//	    Serve(ctx, conn, peer) error                   // a child's session, or a query from another node of this site
//	    Ask(ctx, *wire.Query) (*Answer, error)         // searches this site and all sites below
//	    AskWithCopies(ctx, *wire.Query, Copies)        // like Ask, with local copies for offline or restored sites
//	    Attached() []identity.Site                     // children whose session this node holds
//	NewClient(ClientConfig) (*Client, error)           // its Run keeps a session to the parent and answers with the Hub
//
// A query ends at ctx's deadline or after Query.RemainingMs, whichever comes first.
//
// The node supplies a [Searcher] (this site's own records), Known (the sites of the subtree and the child that leads to
// each) and, in a site of several nodes, Locate and Forward (which node holds a child's session, and a stream to that
// node).
//
// # Deadlines
//
// Each site passes on a shorter deadline and a share of the byte budget, merges each partial result as it arrives, and
// cancels the queries that it no longer waits for. A child without a session causes no delay. A child that hangs
// delays a few queries until their deadlines, and then a circuit breaker skips it until it responds again. Package
// deferred queries the missing sites later.
//
// # Aggregates
//
// Counts, histograms and lists of values are merged here. The site that was asked repeats the query until a list of the
// most or least frequent values is certain; [IsCertain] tells whether it succeeded. The statistics of a grouped query
// are opaque, and an [Accumulator] merges them at each site.
//
// A third-party platform is not asked for statistics, rare values or a search of all stores. It is listed as refused.
//
// # Limits
//
// The package does not parse expressions and keeps no state in the ledger. A site counts as answered when it has
// searched all its records, even if the limit truncates the rows that it returns. Its count of matches
// then gives the total.
//
// # Concurrency
//
// All methods are safe for concurrent use.
package query
