// Package victorialogs stores events in VictoriaLogs (the engine) and queries them.
//
// A Store has one storage for each class of events, because the engine supports only one retention period per storage.
// In embedded mode, each storage runs in its own process: Run starts this same program again (see package child), and
// the child listens on a unix socket that only its owner may open. The child is restarted when it dies and exits with
// its parent, and its crash affects nothing else. With Config.URL, the same client uses a VictoriaLogs cluster instead,
// with one tenant for each class.
//
// Insert returns when the engine has the rows in memory, so they are not yet durable. If the engine dies, rows inserted
// within the last DurabilityDelay may be lost, and Has reports which remain. A caller that must not lose events keeps
// them for that long (node/storage/eventstore/wal).
//
// The package does not authorize queries or build their text (node/storage/eventstore/logsql).
//
// All functions and methods are safe for concurrent use. Run blocks, and must be called only once.
package victorialogs
