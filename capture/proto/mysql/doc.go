// Package mysql parses version 10 of the MySQL and MariaDB client/server protocol: the greeting and login (including
// connections that the server refuses at once), text commands and prepared statements, and their results.
//
// A transaction is the login, or one command with its whole response. It records the user, database, statement,
// outcome, rows and error. A response may hold several result sets. After an SSL request, the flow continues as TLS
// (proto.Restart). After a login that negotiates compression, the parser stops, and the login's event records that.
// COM_CHANGE_USER changes the user of later commands.
//
// Limits: the first 64 KiB of a packet are parsed. Statements are limited as in package database (rules see 64 KiB). A
// connection keeps 64 commands that await a response, and the 256 prepared statements that it has used last. An
// eviction is the anomaly too_many_statements. Rules see 64 KiB of text rows; binary rows are only counted.
// After a gap, the parser waits for a packet that begins a command or a response.
//
// Binary log streams and the content of LOAD DATA are not parsed. A parser is used only by the worker that owns its
// flow.
package mysql
