package wire

// Short names for the enum constants that are generated from register.proto, issue.proto and query.proto.
const (
	PurposeSite = Purpose_PURPOSE_SITE
	PurposeNode = Purpose_PURPOSE_NODE

	EnrolPending  = EnrolState_ENROL_STATE_PENDING
	EnrolApproved = EnrolState_ENROL_STATE_APPROVED
	EnrolRejected = EnrolState_ENROL_STATE_REJECTED
	EnrolRevoked  = EnrolState_ENROL_STATE_REVOKED
	EnrolMoved    = EnrolState_ENROL_STATE_MOVED

	StateReceived = State_STATE_RECEIVED
	StateApplied  = State_STATE_APPLIED
	StateRefused  = State_STATE_REFUSED
	StateHeld     = State_STATE_HELD
	StateWaiting  = State_STATE_WAITING
	StateEnded    = State_STATE_ENDED

	Answered = Completeness_COMPLETENESS_ANSWERED
	Partial  = Completeness_COMPLETENESS_PARTIAL
	Late     = Completeness_COMPLETENESS_LATE
	Offline  = Completeness_COMPLETENESS_OFFLINE
	Refused  = Completeness_COMPLETENESS_REFUSED
)

// Aggregates is the result of an aggregating query. The message is named Figures on the wire.
type Aggregates = Figures
