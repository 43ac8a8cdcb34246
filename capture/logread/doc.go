// Package logread parses a sender's log line or JSON document into an event. Every input uses it, on a node and
// offline, so a line yields the same event regardless of its transport.
//
//	bytes → text (charset.go) → without its wrappers (wrapper.go) → W3C columns (w3c.go) or a mapping pack → joined with other records (audit.go)
//
// The metadata that a wrapper or a transport supplies with a line is the line's envelope. The line is parsed on its
// own, and the envelope is added afterwards. An ordinary line has no envelope and needs no allocation.
//
// If neither the line nor its envelope has a timestamp, the event's time is 0 and the caller that stores it must choose
// one.
//
// Concurrency: a Reader belongs to one goroutine. A Memory is shared by all readers that may see lines from the same
// sender.
package logread
