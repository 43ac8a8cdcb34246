// Package idempotency makes a user's request take effect exactly once, even if the site's leader changes during it or
// the request is sent again.
//
// A request changes the ledger, the site's replicated state, by proposing commands. Each command is executed by one of
// the ledger's tables. When a leader fails, the proposer cannot know whether its command was committed.
//
// A request therefore runs with a context from WithRequestKey, and its commands get IDs that are derived from that key.
// The ledger stores each such ID with the command's result, in the transaction that executes the command. After a
// failure, the Proposer simply proposes the command again. A duplicate has no second effect and no second audit record,
// and the Proposer fetches the stored result. Tables need no support for this, because Guard wraps them.
//
// If a command is already a duplicate when it is first proposed, an earlier attempt at the same request has executed
// it, on another node or before a restart. That attempt generated different random values (a password, a token), so the
// request ends with ErrDone instead of continuing.
//
// The package stores no HTTP responses, which may hold secrets. Package node/api caches those in memory.
//
// Everything here is safe for concurrent use.
package idempotency
