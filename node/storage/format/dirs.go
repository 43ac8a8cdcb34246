package format

// Directories below the data directory that more than one package uses.
const (
	StateDir   = "state"   // the replicated state
	RaftDir    = "raft"    // its log and snapshots
	SpoolDir   = "spool"   // records that wait for a quorum
	ArchiveDir = "archive" // archived history
	CopiesDir  = "copies"  // compressed logs of this node and of the site's other nodes
	EventsDir  = "events"  // events on their way to the store
	StoreDir   = "store"   // the event store
)
