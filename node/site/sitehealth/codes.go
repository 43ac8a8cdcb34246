package sitehealth

// These codes say why the ledger accepts no writes.
var (
	LedgerDiskFull = define("disk.ledger", DiskFull)
	LedgerNoQuorum = define(causeNoQuorum, NoQuorum)
	LedgerRefuses  = define("ledger.refuses", "%v")
)

// These codes concern the ledger and its archive.
var (
	HistoryDamaged    = define("history.damaged", "segment %s is damaged and is being mended from another node")
	HistoryNearlyFull = define("history.nearly_full", "%v")
	HistoryFailed     = define("history.failed", "%v")
	IntakeLoss        = define("intake.loss", "%d records dropped, %d damaged in the spool since the start")
	IntakeWaiting     = define("intake.waiting", "%d records wait for the ledger, %d of them on disk")
	StateFailed       = define("state machine.failed", "%v")
	StatePanics       = define("state machine.panics",
		"%d commands were refused because a part of the program failed on them: report it with this node's log")
	StateRebuilt = define("state machine.rebuilt",
		"the ledger's state could not be read and was made anew from log and snapshots: look at the disk")
	StateDiffers = define("state machine.differs",
		"%d other nodes hold another state of the ledger, and neither side is the majority: compare what "+
			"they show, and replace the one that is wrong (fengsui node replace)")
	StateUnaudited = define("state machine.unaudited",
		"%d commands stand without their line in the audit: report it with this node's log")
)

// These codes concern the stores of events and evidence.
var (
	EventsFailed     = define("events.failed", "%v")
	EventsUnbalanced = define("events.unbalanced", "the counts of %s do not add up: %+v: please report it")
	EventsLost       = define("events.lost", "%v")
	EventsWaiting    = define("events.waiting", "%d %s wait for the store: %s")
	EventsVolumeFull = define("disk.events",
		"the volume of the event store is %.0f %% full: give it room; nothing is deleted before its time")
	EvidenceFull = define("evidence.full",
		"evidence has no room: the packets of %d alerts were not kept; close alert groups, or raise evidence.bytes")
	EvidenceLost = define("evidence.lost",
		"the packets of %d alerts were not kept: %d came too fast, %d met a slow disk, %d a disk error")
	EvidenceDisplaced = define("evidence.displaced",
		"evidence is full: %d files of open alert groups or incidents were deleted; raise evidence.bytes, or suppress noisy rules")
)

// These codes concern sources, receivers and jobs.
var (
	ShareFailed        = define("share.failed", "%s: %v")
	UpstreamUnreadable = define("upstream.unreadable", "%v")
	UpstreamFailed     = define("upstream.failed", "%v: %v")
	CaptureFailed      = define("capture.failed", "%s: %v")
	CaptureWaiting     = define("capture.waiting", "%s: %v")
	CaptureImpaired    = define("capture.impaired", "%v")
	JobFailing         = define("jobs.failing", "a background job keeps failing (%v): %v")
)

// These codes concern backups.
var (
	BackupFailed          = define("backup.failed", "the planned backup has failed: %s")
	BackupTrialLacksSpace = define("disk.backup_trial", "the last backup was not restored on trial: %s")
	BackupUntried         = define("backup.untried", "the last backup was not restored on trial: %s")
	BackupKeyChanged      = define("backup.key_changed",
		"the site's key has changed since this node's last backup: take another (fengsui node backup)")
)

// These codes concern the way of records to the sites above.
var (
	backlogStalled = define(causeBacklog, "%d records wait for the parent, some for %d minutes, although the link is up")
	alertFlood     = define(causeFlood, "%d alerts were raised within the last hour")
	offlineBehind  = define("offline.behind", "cut off, because %s cannot be reached")
)
