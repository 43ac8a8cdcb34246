// Package wal is the event journal: a write-ahead log that stores every event on this node's disk before it is
// processed further. It queues events for the event store, makes them durable before they are acknowledged, and lets
// them be replayed after the store's engine is killed. DESIGN.md describes the format and the rules.
//
// Producers append batches. Append blocks while the journal is full, whereas Offer drops the batch and counts its
// events. Commit returns once everything appended is on disk. Each consumer has a Reader with its own position.
//
// The package does not evaluate or filter events, and does not depend on the store's engine.
//
// # Concurrency
//
// A Journal is safe for concurrent use. A Reader belongs to one goroutine. Run periodically flushes uncommitted events.
package wal
