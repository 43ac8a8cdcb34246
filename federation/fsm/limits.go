package fsm

// Limits on the commands in an entry of the Raft log. They are part of the wire format: every node of a site must agree
// on them, so they only ever grow, and only with a new entry format.
const (
	// EntryCommandsMax is how many commands one log entry may hold.
	EntryCommandsMax = 256
	// EntryBytesTarget is the size at which a proposer stops adding commands to an entry.
	EntryBytesTarget = 1 << 20
	// BodyBytesMax is the largest command body. One such command fills an entry alone.
	BodyBytesMax = 16 << 20
	// EntryBytesMax is the largest encoded entry: one maximal command, or many up to the target.
	EntryBytesMax = BodyBytesMax + EntryBytesTarget

	// ResultValueBytesMax is the largest value a table may return for one command. A table is the part of the state
	// machine that applies certain kinds of command, and may refuse them.
	ResultValueBytesMax = 1 << 20
	// refusalTextBytesMax is where a refusal's text is cut when it is encoded.
	refusalTextBytesMax = 1024
)

// Limits on the follow-ups of one command from the log. A follow-up is a further command that a table queues while it
// applies a command. These limits determine which commands are refused, so they are as fixed as the wire format.
const (
	followUpsPerCommandMax = 16      // direct follow-ups of one command
	followUpsMax           = 64      // total at all depths
	followUpDepthMax       = 4       // nesting depth
	followUpBytesMax       = 1 << 20 // total size of the bodies

)

// undosPerBatchMax limits the undone commands in a batch of log entries. A batch is normally applied in one
// transaction. A command is undone if it panics or one of its follow-ups is refused, and each undo rolls back and
// repeats the whole transaction. At this limit, the batch is split and its entries are applied one by one.
const undosPerBatchMax = 8

// topicsMax limits the topics that are watched at once. A topic lets a watcher wait for only some of a table's changes.
// Beyond the limit, watchers of further topics wake on every change of their table.
const topicsMax = 4096

// Limits of the redo file. The file makes a small transaction durable with one sequential flush instead of bbolt's two.
// It describes a checkpoint, which is a version of the state that is known to be on disk, and holds the entries applied
// since then. A read transaction stays open on that version, so that bbolt does not overwrite its pages.
const (
	redoBytes = 1 << 20 // file size; each transaction takes at least one page
	// redoRecordBytesMax is the size above which a transaction bypasses the redo file. Writing more data twice would
	// cost more than bbolt's own flushes.
	redoRecordBytesMax = 128 << 10
	// redoGrowthBytesMax is how much the state may grow before it is flushed and the checkpoint is released. Until
	// then, bbolt cannot reuse the pages written since the checkpoint.
	redoGrowthBytesMax = 128 << 10
)

// Limits of the snapshot stream. The stream is split into frames, and ends with a digest that is computed over them one
// at a time.
const (
	frameBytesMax    = 256 << 10 // content of one frame
	keyBytesMax      = 32768     // bbolt's own limit (MaxKeySize)
	valueBytesMax    = 256 << 20 // far above any body; a reader grows its buffer only as bytes arrive
	bucketDepthMax   = 16        // nested buckets
	restoreItemsMax  = 4096      // items in one transaction of a restore
	restoreBytesMax  = 8 << 20   // bytes in one transaction of a restore
	storePageBytes   = 4096      // the same on every architecture, so that files can be compared
	storeMapBytesMin = 16 << 30  // address space reserved at open; see openStore
)
