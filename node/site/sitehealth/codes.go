package sitehealth

// These codes say why the ledger accepts no writes.
const (
	LedgerDiskFull Code = "disk.ledger"
	LedgerNoQuorum Code = causeNoQuorum
	LedgerRefuses  Code = "ledger.refuses"
)

// These codes concern the ledger and its archive.
const (
	HistoryDamaged    Code = "history.damaged"
	HistoryNearlyFull Code = "history.nearly_full"
	HistoryFailed     Code = "history.failed"
	IntakeLoss        Code = "intake.loss"
	IntakeWaiting     Code = "intake.waiting"
	StateFailed       Code = "state machine.failed"
	StatePanics       Code = "state machine.panics"
	StateRebuilt      Code = "state machine.rebuilt"
	StateDiffers      Code = "state machine.differs"
	StateUnaudited    Code = "state machine.unaudited"
)

// Dropped is the check that the node has had room for all events.
const Dropped = "dropped"

// These codes concern the stores of events and evidence.
const (
	EventsFailed      Code = "events.failed"
	EventsUnbalanced  Code = "events.unbalanced"
	EventsLost        Code = "events.lost"
	EventsWaiting     Code = "events.waiting"
	EventsVolumeFull  Code = "disk.events"
	EventsDropped     Code = Dropped + ".events"
	EvidenceFull      Code = "evidence.full"
	EvidenceLost      Code = "evidence.lost"
	EvidenceDisplaced Code = "evidence.displaced"

	EvidenceUncopied     Code = "evidence.uncopied"
	EvidenceUnreadable   Code = "evidence.unreadable"
	EvidencePacksDamaged Code = "evidence.copy_damaged"
)

// These codes concern sources, receivers and jobs.
const (
	ShareFailed        Code = "share.failed"
	UpstreamUnreadable Code = "upstream.unreadable"
	UpstreamFailed     Code = "upstream.failed"
	CaptureFailed      Code = "capture.failed"
	CaptureWaiting     Code = "capture.waiting"
	CaptureImpaired    Code = "capture.impaired"
	JobFailing         Code = "jobs.failing"
	FollowerLags       Code = "followers.lag"
)

// These codes concern backups.
const (
	BackupFailed          Code = "backup.failed"
	BackupTrialLacksSpace Code = "disk.backup_trial"
	BackupUntried         Code = "backup.untried"
	BackupKeyChanged      Code = "backup.key_changed"
	BackupPacksDamaged    Code = "backup.packs_damaged"
)

// These codes concern the way of records to the sites above.
const (
	backlogStalled Code = causeBacklog
	alertFlood     Code = causeFlood
	offlineBehind  Code = "offline.behind"
)

// These codes concern orders and policies.
const (
	BlockListPartial    Code = "orders.partial_list"
	OrdersFailed        Code = "orders.failed"
	OrdersNearLimit     Code = "orders.near_limit"
	IsolationsNearLimit Code = "orders.isolations_near_limit"
	BlocksNearLimit     Code = "orders.blocks_near_limit"
	BlockListRefused    Code = "block lists.refused"
	PoliciesNearLimit   Code = "policy table.near_limit"
)

// These codes concern streams, observations and a node's identity.
const (
	StreamsHalted         Code = "lanes.halted"
	ObservationsNearLimit Code = "shelves.near_limit"
	ObservationsRefused   Code = "shelves.refused"
	TwoCopies             Code = "clones.running"
	HostKeyShared         Code = HostKeys + ".shared"
	CertificateEnded      Code = "certificate.ended"
	CertificateEnds       Code = "certificate.ends"
)
