// Package sqltable reads the new rows of a table, such as a database's audit trail, from PostgreSQL, MySQL, MariaDB,
// SQL Server or SQLite. With the build tag odbc, it also reads ODBC data sources.
//
// One column, the key, should increase from row to row. A row can become visible later than rows with a higher key if
// its transaction takes longer. Each pass therefore starts at a floor, which is the key of a row some way before the
// last, and skips the stored rows by their digests. The database alone sorts and selects, so a key may have any type.
// Config.Late and Config.LateRows say how far the floor stays behind. The rows below it are counted from time to time.
// If there are new ones, the floor falls through a history of digests until it is below them. Rows beyond that history
// are reported as a gap.
//
// Each row becomes an event with the row as a JSON object for its log line, and with one field per column.
package sqltable
