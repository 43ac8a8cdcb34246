// Package mssql parses TDS, the protocol of Microsoft SQL Server ([MS-TDS], versions 7.0 to 7.4): pre-login, LOGIN7,
// SQL batches, remote procedure calls (with the SQL text of sp_executesql, sp_prepare and similar procedures), and
// results.
//
// A transaction is the login, including the pre-login, or one request with its response. If the login is encrypted, the
// user is unknown; if the session stays encrypted, the parser stops after the login. Sessions that are picked up
// midstream are parsed too: whether requests carry headers (7.2 and later) is inferred from the first request that
// shows it.
//
// Limits: the first 64 KiB of a message are reassembled and parsed. For a longer response, the row count is still read
// from its end. Responses are parsed row by row for the types of [MS-TDS] 2.2.5.4 except UDT; after an unknown type,
// only the end of the response is read. Handles of sp_execute are not resolved, multiplexed sessions (SMP, MARS) are
// skipped, and bulk data and transaction manager requests are only identified. After a gap, the parser waits for a
// packet that begins a message.
//
// A parser is used only by the worker that owns its flow.
package mssql
