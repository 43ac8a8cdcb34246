// Package tns parses Oracle's Transparent Network Substrate: connect, accept, refuse, redirect and resend packets with
// their descriptors. From the two-task protocol inside data packets it extracts login names, SQL text and errors.
// Oracle publishes neither protocol, so the parser follows public descriptions and captures.
//
// A transaction is a connection attempt, the login, or one SQL statement with the server's responses until the client's
// next call. SQL text is found by searching a client's call for a length followed by an SQL verb, so statements from
// drivers that encode it differently, or under native network encryption, are not seen. The user name is taken from
// before the login's AUTH_ attributes. Rows are not counted. ORA-01403 (no more rows) is not a failure.
//
// Limits: 64 KiB of a packet are read, and only the part of a statement that is in its first packet. After a gap, the
// parser waits for a segment that begins with a complete packet. Concurrency: a parser belongs to the worker of its
// flow.
package tns
