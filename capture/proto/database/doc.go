// Package database is the protocol-independent model of a database access: user, database, statement, objects and
// outcome. The database parsers fill in an Access, which is then written to an event.
//
// Statement extracts the operation and the tables from SQL text with a tokenizer, not a grammar. It knows the comments,
// the quoting and the keywords that precede table names (FROM, INTO, UPDATE, JOIN, TABLE, …) of all dialects at once,
// and ignores other uses of those keywords. It can mistake a column for a table in very unusual SQL, and misses tables
// named by strings. Mask hides the passwords that statements set.
//
// Limits: StatementMax bytes of a statement, ObjectsMax objects, TextMax bytes of names and messages. The package has
// no state, and its functions are safe for concurrent use.
package database
