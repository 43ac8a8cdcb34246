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
	GapsDir    = "gaps"    // what the event store lacks

	EvidenceDir   = "evidence"    // the packets behind alerts, unless evidence.dir is set
	KeptCopiesDir = "kept-copies" // packets and files of the site's other nodes
)

// CopyMarkerFile, in a directory of kept packets or files, has the serial of the newest pack of their second copy that this
// disk has written or fetched. A pack with a higher one shows that the disk was replaced or rolled back.
const CopyMarkerFile = "copied-through"
