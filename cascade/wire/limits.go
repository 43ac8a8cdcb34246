package wire

import "time"

// Limits of what one peer may send or one table may keep. A sender keeps to them, a receiver
// refuses what does not: see each message's Check. Units come last in the names.
const (
	// FrameBytesMax caps one frame of any interface, before it is allocated.
	FrameBytesMax = 640 << 10

	// PackedBytesMax caps a batch as it travels; cascade/journal caps what it unpacks to.
	PackedBytesMax = 516 << 10
	// RecordPayloadBytesMax caps one record's payload.
	RecordPayloadBytesMax = 224 << 10
	// RecordTypeBytesMax caps the name of a record's type.
	RecordTypeBytesMax = 64
	// IDBytes is the length of record, invite, query and session identifiers.
	IDBytes = 16
	// DigestBytes is the length of an SM3 digest or fingerprint.
	DigestBytes = 32

	// HelloStreamsMax caps the lanes of one UploadHello and of the answer; further lanes come in further hellos.
	HelloStreamsMax = 256
	// BranchesMax is how many strands of one lane a site holds at most.
	BranchesMax = 8
	// EpochsMax caps the lives that share one lane, because they began in one second.
	EpochsMax = 16
	// AskPlacesMax caps the places of one question.
	AskPlacesMax = 64
	// WindowBatches and WindowBytes cap what of one session may be under way unanswered.
	WindowBatches = 256
	WindowBytes   = 1 << 20
	// StatementBytesMax caps a signed statement with its certificates.
	StatementBytesMax = 1024 + ChainCertsMax*(CertBytesMax+4)
	// GapReasonBytesMax caps why records were given up.
	GapReasonBytesMax = 200

	// TextBytesMax caps every text meant for a person (reasons, statuses).
	TextBytesMax = 1024
	// NameBytesMax caps names of sites, nodes, documents, kinds, users.
	NameBytesMax = 128
	// SiteBytesMax caps a site code.
	SiteBytesMax = 32

	// AddressesMax and AddressBytesMax cap the addresses of one site.
	AddressesMax    = 16
	AddressBytesMax = 255
	// ChainCertsMax and CertBytesMax cap a certificate chain.
	ChainCertsMax = 10
	CertBytesMax  = 8 << 10
	// SecretsBytesMax caps the sealed secrets a new node gets.
	SecretsBytesMax = 64 << 10
	// SummaryBytesMax caps a summary.
	SummaryBytesMax = 128 << 10
	// SummarySitesMax caps the sites of a summary, SiteNodesMax the nodes of each.
	SummarySitesMax = 4096
	SiteNodesMax    = 16
	// InvitesMax caps the invites a site keeps; the oldest that can no longer be used go first.
	InvitesMax = 4096

	// DocumentBodyBytesMax caps a document's body.
	DocumentBodyBytesMax = 64 << 20
	// DocumentChunkBytes is the size of a body's pieces on the wire and in the ledger; a
	// body up to one chunk travels inside its document.
	DocumentChunkBytes = 256 << 10
	// DocumentTargetsMax caps a document's targets.
	DocumentTargetsMax = 1024
	// TermsBytesMax caps a document's terms, which name sites.
	TermsBytesMax = 96 << 10
	// HelloVersionsMax caps the versions of one IssueHello.
	HelloVersionsMax = 1024
	// DocumentsMax caps the documents (issuer, kind, name) one site holds.
	DocumentsMax = 16 << 10
	// ReportStatesMax caps the states of one report.
	ReportStatesMax = 512

	// QueryExprBytesMax caps a query's expression.
	QueryExprBytesMax = 16 << 10
	// QueryRowsMax and QueryBytesMax cap what one question may bring back.
	QueryRowsMax  = 10_000
	QueryBytesMax = 16 << 20
	// AggregateValuesMax and AggregateStepsMax cap what is computed, AggregateTextBytesMax a value, AggregateBytesMax all of them: they travel in one frame.
	AggregateValuesMax    = 5_000
	AggregateStepsMax     = 10_000
	AggregateTextBytesMax = 1 << 10
	AggregateBytesMax     = 300 << 10
	// QueryTimeMax caps how long one question may run.
	QueryTimeMax = 5 * time.Minute
	// QueriesOpenMax caps the questions under way on one session.
	QueriesOpenMax = 64
	// PageRowsMax and PageBytesMax close a page, whichever comes first.
	PageRowsMax  = 256
	PageBytesMax = 256 << 10

	// ActBodyBytesMax caps what one act says, PageActsMax the acts of one frame, which PageBytesMax closes too.
	ActBodyBytesMax = 64 << 10
	PageActsMax     = 32

	// ProofBytesMax caps the signature of one act or observation, ProofChainBytesMax the certificates of its key.
	ProofBytesMax      = 255
	ProofChainBytesMax = 8 << 10

	// AlertLabelsMax caps the repeated fields of an alert.
	AlertLabelsMax = 256

	// AlertEventsMax caps the events an alert names.
	AlertEventsMax = 16
)

// Times of the sessions.
const (
	// WriteTimeout ends a session whose peer does not take what is sent.
	WriteTimeout = 20 * time.Second
	// HelloTimeout ends a session whose first frame does not come.
	HelloTimeout = 10 * time.Second
	// ReceiptTimeout ends an upload session whose batches are not answered.
	ReceiptTimeout = 30 * time.Second
	// HeartbeatEvery is the time between heartbeats, HeartbeatLost the silence after which
	// a child counts as offline, which must show within 10 s.
	HeartbeatEvery = 2 * time.Second
	HeartbeatLost  = 7 * time.Second
)
