// Package wire holds helpers for parsers of binary protocols: a bounds-checked [Reader], and [Frames], which splits a
// TCP stream into length-prefixed messages.
//
// Frames does not buffer: it splits the bytes that it is given. A message longer than the limit is returned truncated,
// and the rest is skipped. After a gap in the stream, the start of the next message is still known if the gap was
// inside one message of known length. Otherwise bytes are dropped until Sync finds the start of a message.
//
// The package is protocol-independent. Concurrency: a Reader and a Frames belong to one parser.
package wire
