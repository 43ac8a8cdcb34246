// Package savedsearch stores the searches that users have saved, either privately or shared with the site.
//
// They are stored in the ledger, so every node of the site has them. A search is encrypted before it is proposed, like
// all user-entered text in the ledger, because it may name people.
//
// The package neither runs nor parses queries.
//
// A Service is safe for concurrent use.
package savedsearch
