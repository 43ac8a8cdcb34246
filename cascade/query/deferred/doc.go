// Package deferred keeps queries open for sites that were offline when the query was first sent.
//
// A query and its answer so far are stored encrypted in the ledger (the replicated store) of the querying site. When a
// missing site is online again, the querying site's leader node queries only that site and merges its answer. So
// nothing is counted twice, and the sites below keep no state. A query covers the time up to its first submission. It
// stays open until all sites have answered or it expires, and can be read for a week after that.
//
// While no query is open, nothing runs. All methods are safe for concurrent use.
package deferred
