package wire

import "time"

// Limits on the data that one peer may send or one table may store. Senders observe them and receivers enforce them;
// see each message's Check method. A name gives the subject first and then the unit, as in FrameBytesMax.
const (
	// FrameBytesMax caps one frame of any interface, before it is allocated.
	FrameBytesMax = 640 << 10

	// PackedBytesMax caps a batch of records in its packed form, as it is sent. cascade/journal caps its unpacked size.
	PackedBytesMax = 516 << 10
	// RecordPayloadBytesMax caps one record's payload.
	RecordPayloadBytesMax = 224 << 10
	// RecordTypeBytesMax caps the name of a record's type.
	RecordTypeBytesMax = 64
	// IDBytes is the length of record, invite, query and session identifiers.
	IDBytes = 16
	// DigestBytes is the length of an SM3 digest or fingerprint.
	DigestBytes = 32

	// HelloStreamsMax caps the streams of one UploadHello and of its reply. More streams need more hellos.
	//
	// A stream is the hash chain of one site's records of one class, such as alerts, in one epoch. An epoch is a
	// generation of a site's chains; a restored site begins a new one.
	HelloStreamsMax = 256
	// BranchesMax caps the branches of one stream that a site holds. A branch is an unbroken range of the stream's
	// records. There can be several, because a child site may send its newest records ahead of older ones.
	BranchesMax = 8
	// EpochsMax caps the epochs that one stream's entry in a hello may list. Normally there is one. However, an epoch
	// is numbered by its start in Unix seconds, so epochs that began in the same second share a number and a stream.
	EpochsMax = 16
	// AskPlacesMax caps the positions in a stream's hash chain that one UploadAsk asks about.
	AskPlacesMax = 64
	// WindowBatches and WindowBytes cap the unacknowledged batches and bytes of one session.
	WindowBatches = 256
	WindowBytes   = 1 << 20
	// StatementBytesMax caps a statement that a site has signed about a stream, with its certificates.
	StatementBytesMax = 1024 + ChainCertsMax*(CertBytesMax+4)
	// GapReasonBytesMax caps the text that explains why records were dropped.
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
	// SecretsBytesMax caps the encrypted secrets that a new node receives.
	SecretsBytesMax = 64 << 10
	// SummaryBytesMax caps a summary, a site's description of itself and the sites below it.
	SummaryBytesMax = 128 << 10
	// SummarySitesMax caps the sites of a summary, SiteNodesMax the nodes of each.
	SummarySitesMax = 4096
	SiteNodesMax    = 16
	// InvitesMax caps the invites that a site stores. The oldest unusable ones are evicted first.
	InvitesMax = 4096

	// DocumentBodyBytesMax caps a document's body. A document is a signed policy that is sent down the tree of sites.
	DocumentBodyBytesMax = 64 << 20
	// DocumentChunkBytes is the size of a body's pieces on the wire and in the ledger; a
	// body up to one chunk travels inside its document.
	DocumentChunkBytes = 256 << 10
	// DocumentTargetsMax caps the sites that a document is addressed to. Each target stands for a site and all below
	// it.
	DocumentTargetsMax = 1024
	// TermsBytesMax caps a document's terms, which say where and when it is in force. They may list many sites.
	TermsBytesMax = 96 << 10
	// HelloVersionsMax caps the document versions that a site lists in one IssueHello as those that it already has.
	HelloVersionsMax = 1024
	// DocumentsMax caps the documents that one site holds. A document is identified by its issuer, kind and name.
	DocumentsMax = 16 << 10
	// ReportStatesMax caps the document states, such as applied or refused, in one StateReport.
	ReportStatesMax = 512

	// QueryExprBytesMax caps a query's expression.
	QueryExprBytesMax = 16 << 10
	// QueryRowsMax and QueryBytesMax cap the result of one query.
	QueryRowsMax  = 10_000
	QueryBytesMax = 16 << 20
	// AggregateValuesMax and AggregateStepsMax cap the values and time steps of an aggregation. AggregateTextBytesMax
	// caps one value, and AggregateBytesMax the whole result, which must fit in one frame.
	AggregateValuesMax    = 5_000
	AggregateStepsMax     = 10_000
	AggregateTextBytesMax = 1 << 10
	AggregateBytesMax     = 300 << 10
	// AggregateStateBytesMax limits the partial statistics in the answer of one site and those below it.
	AggregateStateBytesMax = 4 << 20
	// StoreGapsMax caps the gaps that one site names in an answer.
	StoreGapsMax = 8
	// QueryTimeMax caps how long one query may run.
	QueryTimeMax = 5 * time.Minute
	// QueriesOpenMax caps the concurrent queries of one session.
	QueriesOpenMax = 64
	// PageRowsMax and PageBytesMax cap one page of a query's result. A page ends when either limit is reached.
	PageRowsMax  = 256
	PageBytesMax = 256 << 10

	// ActBodyBytesMax caps the body of one act (something that a person did about a case). PageActsMax caps the acts of
	// one frame, to which PageBytesMax also applies.
	ActBodyBytesMax = 64 << 10
	PageActsMax     = 32

	// ProofBytesMax caps a proof, which is the signature on one act or observation (see cascade/attest). An observation
	// is something that a site has observed, such as a discovered asset.
	// ProofChainBytesMax caps the certificate chain of the signing key.
	ProofBytesMax      = 255
	ProofChainBytesMax = 8 << 10

	// AlertLabelsMax caps the repeated fields of an alert.
	AlertLabelsMax = 256

	// AlertEventsMax caps the events that an alert refers to.
	AlertEventsMax = 16
)

// Session timeouts and intervals.
const (
	// WriteTimeout ends a session whose peer stops reading.
	WriteTimeout = 20 * time.Second
	// HelloTimeout ends a session whose first frame does not come.
	HelloTimeout = 10 * time.Second
	// ReceiptTimeout ends an upload session whose batches are not answered.
	ReceiptTimeout = 30 * time.Second
	// HeartbeatEvery is the interval between heartbeats. HeartbeatLost is the silence after which a child site counts
	// as offline. It is this short because an outage must be visible within 10 s.
	HeartbeatEvery = 2 * time.Second
	HeartbeatLost  = 7 * time.Second
)
