package cluster

import (
	"time"

	"fengsui/federation/fsm"
)

const (
	maxBatchesInFlight = 8                    // batches of calls between proposeLoop and commit
	callCommandsMax    = 4096                 // commands of one Propose call
	callBytesMax       = fsm.EntryBytesMax    // encoded bytes of one Propose call
	frameBytesMax      = callBytesMax + 1<<20 // one message of the forward protocol
	frameEagerBytesMax = 64 << 10             // allocated before a frame's bytes have arrived
	textBytesMax       = 1024                 // an error text or an address on the wire
	serversMax         = 64                   // servers in one answer

	// appendEntriesMax is how many entries raft sends, stores and applies at once. The largest message, 16 entries of
	// 17 MiB, must cross a slow link within transportTimeout.
	appendEntriesMax  = 16
	logCacheEntries   = 128 // recent entries kept in memory for followers that keep up
	retainedSnapshots = 2
	trailingMin       = 256    // entries always kept after a snapshot
	trailingMax       = 20_480 // upper bound on the entries kept after a snapshot

	enqueueTimeout   = 5 * time.Second       // for raft to accept an entry
	forwardTimeout   = 15 * time.Second      // for the leader to answer a forwarded call
	progressTimeout  = 2 * time.Second       // for a new node to report its applied index
	requestTimeout   = 10 * time.Second      // for a peer to send its whole request
	readRoundTimeout = 5 * time.Second       // for one verification of leadership
	retryDelay       = 25 * time.Millisecond // between attempts during a change of leader
	drainTimeout     = 1 * time.Second       // for entries in flight when stopping
	stopTimeout      = 15 * time.Second      // for raft to stop
	transportTimeout = 10 * time.Second      // raft's deadline for one message
	monitorInterval  = 1 * time.Second       // between checks of disk space and log size
)
