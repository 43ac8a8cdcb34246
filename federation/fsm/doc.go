// Package fsm implements a site's replicated state machine. The state is one bbolt file on every node of the site. Only
// committed commands change it, in the same order and with the same result on every node.
//
// The package defines the command envelope and its binary codec, dispatches commands to tables, and provides snapshots,
// restores and change notification. Each batch of entries is applied in one transaction, which also stores the index of
// the last applied entry. DESIGN.md in this folder describes the snapshot layout, the guarantees and the behaviour at
// each crash point.
//
// The package does not interpret commands (tables do), track the leader (package cluster does) or read the clock. The
// proposer stamps the time, identifiers and randomness into each command.
//
// # Concurrency
//
// Apply, ApplyBatch, Snapshot and Restore are called by Raft's single state machine goroutine. All other methods are
// safe for concurrent use. View sees a consistent state and never blocks Apply for longer than a pointer swap. Do not
// call View or Close from inside View. No lock is held while a table runs. FSM.mu guards only pointers and positions.
//
// # Files
//
// The state is <dir>/state.db (bbolt, pages of 4096 bytes, mode 0600). <dir>/state.db.redo exists until the state is
// closed, and <dir>/state.db.tmp while a snapshot is being restored.
package fsm
