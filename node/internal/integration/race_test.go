//go:build race

package integration

// moving tells that a test may change a node's address under its leader. Not under the race detector: raft 1.8.0 writes
// a line to its log with the peer it is changing.
const moving = false
