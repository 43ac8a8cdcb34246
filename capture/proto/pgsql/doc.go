// Package pgsql parses version 3 of the PostgreSQL frontend/backend protocol (PostgreSQL documentation, chapter
// "Frontend/Backend Protocol"): encryption requests, start-up and authentication, simple and extended queries, function
// calls, COPY and cancellation.
//
// A transaction is one of these: an encryption request, the login, a simple query with all its results, one execution
// of a prepared statement, a Parse that is not executed before the next Sync, or a cancellation. After an accepted SSL
// request, the flow continues as TLS (proto.Restart). After an accepted GSSAPI request, the parser stops.
//
// Limits: the first 64 KiB of a message are parsed. A connection keeps 128 executions that await a response, and the
// 256 prepared statements and 256 portals that it has used last. An eviction is the anomaly too_many_statements. After
// a gap, the parser waits for a message that begins a query or ends a response.
//
// Rows are counted, but their content is not kept. A parser is used only by the worker that owns its flow.
package pgsql
