// Package sqltable reads the new rows of a table, such as a database's audit trail, from PostgreSQL, MySQL, MariaDB,
// SQL Server or SQLite. With the build tag odbc, it also reads ODBC data sources.
//
// One column must increase from row to row. A row can become visible later than rows with a higher value if its
// transaction takes longer, so each poll starts a little before the last value and skips the rows that it has already
// seen.
//
// Each row becomes an event with the row as a JSON object for its log line, and with one field per column.
package sqltable
