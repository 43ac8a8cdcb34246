package signature

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/signature/address"
	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/track"
	"fengsui/analyze/signature/transform"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// Action is a rule's action. The constants are in the order in which rules are evaluated.
type Action uint8

// These are the actions that a rule can have.
const (
	Pass Action = iota
	Drop
	Reject
	Alert
)

// String returns the action's keyword in a rule.
func (a Action) String() string {
	switch a {
	case Pass:
		return "pass"
	case Drop:
		return "drop"
	case Reject:
		return "reject"
	}
	return "alert"
}

// Meta holds the descriptive fields of a rule.
type Meta struct {
	Action     Action
	GID        uint32
	SID        uint32
	Rev        uint32
	Msg        string
	Class      string // the classtype's name
	Category   string // the classtype's text
	Priority   int
	metadata   string // as written
	References []string
	Target     string     // "src_ip", "dest_ip" or ""
	Home       alert.Side // the end that the header places in the home network
	File       string
	Line       int
	NoAlert    bool
	Duplicate  bool // set in the copy of a bidirectional (<>) rule that has source and destination swapped
	// alertsOnPass is set for a pass rule with the keyword alert, which also raises an alert.
	alertsOnPass bool
}

// appSet is a set of application protocols.
type appSet uint64

// dirSet is a set of directions.
type dirSet uint8

const (
	toServer dirSet = 1 << packet.ToServer
	toClient dirSet = 1 << packet.ToClient
	bothDirs        = toServer | toClient
)

func (d dirSet) has(dir packet.Direction) bool { return d&(1<<dir) != 0 }

// protoSet is a set of transports.
type protoSet uint16

const (
	protoTCP protoSet = 1 << iota
	protoUDP
	protoICMP
	protoICMPv6
	protoSCTP
	protoOther // any other IP protocol
	protoV4    // restricts the rule to IPv4
	protoV6
	protoAnyIP = protoTCP | protoUDP | protoICMP | protoICMPv6 | protoSCTP | protoOther
	protoPkt   = protoSet(1 << 8) // pkthdr: packets without IP too
)

// phase is the stage at which a rule is evaluated.
type phase uint8

const (
	phaseAddress phase = iota // once per flow and direction
	phasePacket               // on each packet
	phaseTx                   // on transactions, such as an HTTP request with its response
)

// check is a condition on the packet, the flow, or stored state.
type check func(w *Worker) bool

// effect is a side effect that runs when a rule has matched.
type effect func(w *Worker)

// bufferMatcher holds a rule's byte keywords (content, pcre and so on) for one buffer.
type bufferMatcher struct {
	buffer         *buffer
	transforms     []transform.Func
	transformNames string // the same buffer with different transforms counts as a different buffer
	program        *inspect.Program
	absent         bool // matches when the buffer is not there
	orElse         bool // with absent: also matches when the program matches
}

// txCheck is a condition on a transaction other than a byte keyword, with a test for each protocol. A transaction has
// two sides, the request and the response. The progress of a side is a number that grows as it is parsed, until the
// side is complete.
type txCheck struct {
	name              string
	apps              appSet
	tests             []appTest
	needsCompleteSide bool // can only be evaluated when the side is complete
}

// appTest is the test of a txCheck for one protocol's transactions. dirs holds the sides that it inspects, where the
// request is toServer. minProgress, indexed by direction, is the progress that each side must reach before the test can
// run.
type appTest struct {
	app           flow.App
	dirs          dirSet
	minProgress   [2]int
	mayMatchLater bool // may become true later, so it is evaluated again until the side is complete
	// lastProgress applies only with mayMatchLater. Once the test has run at this progress, it is not repeated. 0 means
	// that it is repeated until the side is complete.
	lastProgress int
	test         func(v *field.View) bool
}

// testFor returns the test for a protocol.
func (c *txCheck) testFor(app flow.App) *appTest {
	for i := range c.tests {
		if c.tests[i].app == app {
			return &c.tests[i]
		}
	}
	return nil
}

// txSchedule specifies when a transaction rule is evaluated on the transactions of one protocol.
type txSchedule struct {
	app           flow.App
	dirs          dirSet
	minProgress   [2]int // progress that each side must reach before the rule can be evaluated
	grows         bool   // one of its buffers may still grow after that
	mayMatchLater bool   // a condition may become true later, so it is evaluated again until the side is complete
	// lastProgress has the same meaning as in appTest.
	lastProgress int
}

// sig is one compiled rule (signature). Its fields hold, in order, the conditions of the rule's header, its conditions
// on the flow and the packet, its conditions on bytes and transactions, and the actions that follow a match.
//
// wantsPacket and wantsStream indicate whether the payload keywords inspect single packets or the reassembled TCP
// stream. A rule with only wantsStream may still inspect a packet that is not part of a stream, unless onlyStream is
// set.
//
// A pseudo packet is not captured, but is made up to flush the remaining stream data and transactions of a flow.
//
// tags come from the tag keyword. thresholds, filter and suppressions limit which matches become alerts, and
// rateFilters change the rule's action while it matches too often.
type sig struct {
	Meta
	num   uint32 // index in Set.sigs, which is the evaluation order
	phase phase

	protos           protoSet
	apps             appSet // the flow protocols that the rule accepts; 0: any
	src, dst         *address.Set
	srcPort, dstPort *address.Ports
	dirs             dirSet
	bothSidesOfTx    bool // a "=>" rule, which inspects the request and the response of one transaction
	bothWays         bool // a "<>" rule, which gets a second, swapped copy that is marked Duplicate

	established, notEstablished bool
	wantsPacket, wantsStream    bool
	needsRealPacket             bool // cannot match the pseudo packet at the end of a flow
	noFrag, onlyFrag            bool
	onlyStream                  bool // never inspects single packets
	matchesEmpty                bool // its payload keywords match an empty payload
	// addressOnlyButNegated marks a rule that would be in phaseAddress if it had no negated address. As in Suricata,
	// such a rule is evaluated on every packet, including pseudo packets.
	addressOnlyButNegated bool
	protocolDetectionOnly bool // evaluated only on the packet that decides the protocol

	checks []check
	// streamSizeCheck is the first of checks that tests stream_size, or nil. It is tried early, so that a rule about
	// the start of a connection is not a candidate for every later packet.
	streamSizeCheck  check
	payload          *inspect.Program // on packet or stream bytes
	hasDepthOrOffset bool             // a content keyword in payload has depth or offset
	// usesAbsoluteOffsets is broader than hasDepthOrOffset. It is set if any keyword in payload, such as a byte_test,
	// counts from the start of the data.
	usesAbsoluteOffsets bool
	dsizeMax            int             // the longest packet payload that dsize allows; 0: no bound
	headers             []bufferMatcher // packet header buffers
	txBuffers           []bufferMatcher // transaction buffers
	txChecks            []txCheck
	schedules           []txSchedule // in phaseTx, one for each protocol whose transactions the rule inspects
	needsCompleteSide   bool         // tests for absence or for the end of a buffer

	usesDCEByteOrder bool // reads numbers in the byte order of a DCE/RPC call
	effects          []effect
	txEffects        []func(v *field.View) // side effects on the matching transaction, such as storing its files
	tags             []tagSpec
	thresholds       []track.Spec
	filter           *track.Spec // detection_filter
	rateFilters      []rateFilter
	suppressions     []suppression
}

// scheduleFor returns the rule's schedule for transactions of a protocol, or nil if the rule does not inspect them.
func (s *sig) scheduleFor(app flow.App) *txSchedule {
	for i := range s.schedules {
		if s.schedules[i].app == app {
			return &s.schedules[i]
		}
	}
	return nil
}

// Refusal explains why a rule was not loaded. SID is 0 if it could not be parsed.
type Refusal struct {
	File    string
	Line    int
	Column  int
	SID     uint32
	Keyword string // "" for an error in the rule's syntax
	Reason  string
}
