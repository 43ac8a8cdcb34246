// Package victorialogs keeps events in VictoriaLogs and asks them back.
//
// A Store has one Storage a class of events, because the engine knows one retention a storage. Embedded, each storage is a process of its own:
// this very program, started again by Run (package child says what it does then), answering on a unix socket that only its owner may open. It
// is started again when it dies, ends when its parent does, and its fall takes nothing else along. With Config.URL the same client speaks to a
// VictoriaLogs cluster instead, a tenant a class.
//
// Insert returns when the engine has the rows in memory. That is no promise: after its death the rows of up to DurabilityDelay are gone, and Has tells
// what is there. Whoever must not lose anything keeps its events until then (node/storage/eventstore/wal).
//
// The package decides neither who may ask nor how a question is written (node/storage/eventstore/logsql).
//
// Concurrency: everything may be called by any number of goroutines. Run blocks, and is called once.
package victorialogs
