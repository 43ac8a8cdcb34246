// Package logread parses a sender's log line or JSON document into an event. Every input uses it, on a node and
// offline, so a line yields the same event regardless of its transport.
//
// A line passes through these steps:
//
//  1. Its bytes are decoded to text (charset.go).
//  2. The wrappers in which log shippers and container runtimes have enclosed it are removed (wrapper.go).
//  3. It is parsed as W3C columns (w3c.go), or by a mapping pack, which describes one product's log format.
//  4. A Linux audit record is joined with the other records of the same event (audit.go).
//
// The metadata that a wrapper or a transport supplies with a line is the line's envelope. The line is parsed on its
// own, and the envelope is added afterwards. An ordinary line has no envelope and needs no allocation.
//
// If neither the line nor its envelope has a timestamp, the event's time is 0 and the caller that stores it must choose
// one.
//
// Concurrency: a Reader belongs to one goroutine. A Memory holds the state that is carried from one line to the next,
// and is shared by all readers that may see lines from the same sender.
package logread
