// Package collector ingests every log that reaches a node. Each line is parsed (package logread), timestamped, enriched
// with information about its sender and addresses, batched, written to the event journal, and passed to detection.
//
// A line is processed on the goroutine that read it. That goroutine locks a worker, which holds all the memory that a
// line needs, and adds the event to the worker's batch. There are a few workers per core, so memory does not grow with
// the number of connections, and nothing is passed between goroutines. A batch goes to the journal when it is full,
// when an input commits, or after 100 ms.
//
// A full journal causes backpressure: inputs that can wait do so, and their senders with them; HTTP answers 429;
// datagrams are dropped and counted. While the journal is failing, each caller gets an error for its line. An event on
// which detection panics is not evaluated further.
//
// The package runs the configured inputs, restarts them when they fail, stores their read positions, and reports
// senders that have gone silent before it forgets them. It knows no particular transport, mapping pack or rule.
package collector
