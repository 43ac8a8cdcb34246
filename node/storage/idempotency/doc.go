// Package idempotency makes a user's request take effect exactly once, even if the site's leader changes during it or
// the request is sent again.
//
// When a leader fails, a proposer cannot know whether its command was committed. The commands of a WithRequestKey
// therefore get IDs derived from the call's key, and the ledger stores each such ID with the table's result, in the
// transaction that executes the command. The Proposer simply proposes again. A duplicate command has no second effect
// and no second audit record, and the first result is fetched. Tables need no support for this, because Guard wraps
// them.
//
// A command that is a duplicate on its first proposal belongs to an earlier attempt at the call, on another node or
// before a restart. That attempt generated different random values (a password, a token), so the call ends with ErrDone
// instead of continuing.
//
// The package stores no HTTP responses, which may hold secrets. Package node/api caches those in memory.
//
// Everything here is safe for concurrent use.
package idempotency
