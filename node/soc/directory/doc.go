// Package directory records a site's organisation: units and their offices, persons with their deputies and emergency
// plan roles, and assets.
//
// A Service changes entries, one at a time or from the rows of a table. A View is an immutable snapshot of the
// directory, and serves all lookups. Every change is filed with (reported to) the sites above as a cascade record;
// those sites keep a read-only copy.
//
// Accounts belong to package user: a person may refer to an account, and a unit to a group of accounts. An import can
// be undone.
//
// Concurrency: a Service and its Views are safe for concurrent use.
package directory
