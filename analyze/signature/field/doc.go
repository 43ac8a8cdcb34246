// Package field defines the application-layer keywords of the rule language. Each protocol has a table of its byte
// buffers, numbers, other conditions and events, in a file of its own; protocols.go lists them.
//
// A keyword may appear in several tables (http.uri is in those of http and http2), and the engine uses the table of the
// flow's protocol. The tables only read transactions of capture/proto. Package signature compiles and evaluates the
// rules.
//
// Concurrency: tables are built once and are read-only. A keyword's Get function, and the functions that its Parse
// returns, are called by the worker that owns the transaction.
package field
