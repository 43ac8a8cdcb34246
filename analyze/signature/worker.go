package signature

import (
	"slices"
	"sync/atomic"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/prefilter"
	"fengsui/analyze/signature/track"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

// Shared is the state that the workers of one engine have in common. It holds the threshold counts, rate counts, bits
// and tags that belong to hosts rather than flows. Bits are flags that rules set and test. A tag selects the packets
// that follow an alert, so that they can be recorded. The state is kept when the Set of compiled rules is replaced. The
// zero value is ready to use.
type Shared struct {
	thresholds track.Thresholds
	rates      track.Rate
	bits       track.Bits
	tags       hostTags
	aborted    atomic.Uint64
}

// Cut returns how many searches were aborted because they would have taken too long. Their rules counted as not
// matching.
func (s *Shared) Cut() uint64 { return s.aborted.Load() }

// Evicted returns how many counts, bits and tags of hosts were lost because there were too many.
func (s *Shared) Evicted() uint64 {
	return s.thresholds.Lost() + s.rates.Lost() + s.bits.Lost() + s.tags.refused.Load()
}

// SetLimit sets the capacity of each of the tables of thresholds, rate filters and bits. Call it before the first
// worker runs.
func (s *Shared) SetLimit(entries int) {
	s.thresholds.Limit(entries)
	s.rates.Limit(entries)
	s.bits.Limit(entries)
}

// Held returns the number of entries in the fullest of the three tables.
func (s *Shared) Held() int { return max(s.thresholds.Len(), s.rates.Len(), s.bits.Len()) }

// Stats counts a worker's work.
type Stats struct {
	Packets    uint64 // packets evaluated
	Candidates uint64 // rules that were tried in full, because their fast pattern was found or they have none
	Matches    uint64 // rules that matched
	Alerts     uint64 // alerts emitted
	Overflow   uint64 // alerts beyond alertsPerPacketMax
	Steps      uint64 // deterministic work count: patterns compared, keywords tried, regular expression steps
	GivenUp    uint64 // regular expressions that exhausted their step budget
	Exceeds    uint64 // searches cut off at the work limit, which is separate from that step budget
}

// alertsPerPacketMax is how many alerts one packet may raise, as in Suricata.
const alertsPerPacketMax = 15

// Worker evaluates the flows of one goroutine. It implements capture's pipeline.Inspector.
//
// A prefilter first searches for the rules' fast patterns, to find the candidates that are then tried in full. There is
// one prefilter table for each class of packets, which depends on the protocol and the ports. A classKey identifies it.
type Worker struct {
	set           *Set
	shared        *Shared
	emit          func(*alert.Alert)
	stats         Stats
	alertsByRule  []uint64                       // number of alerts, indexed by the rule's number in the set
	metadataCache map[uint32]map[string][]string // metadata of rules that have alerted

	pkt       *packet.Packet
	flow      *flow.Flow
	dir       flow.Direction
	flowState *flowState

	packetCandidates prefilter.Hits
	txCandidates     prefilter.Hits
	scratch          inspect.Scratch
	input            inspect.Buffer // input of the compiled rule being tried
	valueBuf         []byte         // scratch space in which the value of an inspection buffer is built
	transformed      [2][]byte      // scratch space for the results of transforms
	chunks           []chunk        // stream bytes that the current packet has delivered
	chunkBytes       []byte         // backing storage for chunks
	advancedTxs      []txView       // transactions that advanced on the current packet
	otherSide        field.View     // the other side of the current transaction
	// protocol of the current transaction; differs from the flow's after a protocol upgrade
	currentTxApp   appSet
	matched        []match
	currentTxState *txState
	freeTxStates   []*txState                    // for reuse
	tables         map[classKey]*prefilter.Table // local cache of the set's prefilter tables
	recentTables   [1 << recentBits]recentTable  // the most recently used entries of tables, looked up by ports
	reportedAborts uint64                        // aborted searches that have been added to shared
	onTaggedPacket TaggedPacket
	costs          []Cost // indexed by the rule's number in the set; nil unless Profile is on
	gate           func() // waits for other workers, see Gate

	// pktvars holds the texts that regular expressions have captured on one packet.
	pktvars       variableValues
	pktvarsPacket uint64 // the packet that set pktvars, identified by the value of Stats.Packets
}

// chunk is a piece of stream that is kept until the packet is evaluated.
type chunk struct {
	from, to int // offsets in Worker.chunkBytes
	seen     int // leading bytes that have been evaluated before
}

// match is a rule that matched on the current packet.
type match struct {
	sig       *sig
	tx        proto.Transaction
	wholeFlow bool // its action applies to the flow
}

// flowState is the detector's state for a flow. flowbits lists the flow's bits that are set, and ints holds its flowint
// counters. Both are identified by the numbers that the compiler has assigned to their names.
//
// A transaction rule inspects parsed protocol fields. It may also have payload keywords, which match the raw bytes of a
// packet or stream. These may match on an earlier packet than the fields, so payloadMatched remembers their matches.
type flowState struct {
	flowbits       []uint32
	ints           map[uint32]uint32
	set            *Set        // the set to which the rule numbers in payloadMatched refer
	payloadMatched [2][]uint32 // by direction, the numbers of the transaction rules whose payload keywords have matched
	pass           bool        // a pass rule ended inspection of the flow
	rare           *rareState  // state of rarely used keywords; nil for nearly all flows

	// protocolDecidedAt identifies, for each direction, the first packet that was evaluated after protocol detection
	// had finished. It holds the flow's packet count plus one, so that 0 can mean "not yet".
	protocolDecidedAt   [2]uint64
	packetAfterDecision [2]uint64 // identifies the packet after that one in the same way; unused for TCP
}

// NewWorker returns a worker that calls emit for each alert. emit takes ownership of the alert. shared must be the same
// for all workers of an engine.
func NewWorker(set *Set, shared *Shared, emit func(*alert.Alert)) *Worker {
	w := &Worker{shared: shared, emit: emit, valueBuf: make([]byte, 0, 4096)}
	w.Swap(set)
	return w
}

// Swap makes the worker use another set from the next packet on. The bits and variables of flows and hosts are kept.
func (w *Worker) Swap(set *Set) {
	w.set = set
	w.alertsByRule = make([]uint64, len(set.sigs))
	w.metadataCache = map[uint32]map[string][]string{}
	if w.costs != nil {
		w.costs = make([]Cost, len(set.sigs))
	}
	// Discard the old set's candidates. Keep Tried, the running count of pattern comparisons, because Stats reports it.
	w.packetCandidates = prefilter.Hits{Tried: w.packetCandidates.Tried}
	w.txCandidates = prefilter.Hits{Tried: w.txCandidates.Tried}
	w.tables = map[classKey]*prefilter.Table{}
	clear(w.recentTables[:])
	w.chunks = w.chunks[:0]
	w.advancedTxs = w.advancedTxs[:0]
	w.chunkBytes = w.chunkBytes[:0]
}

// Gate makes the worker call wait before it uses state shared with other workers: threshold counts and host bits. wait
// must return once all earlier packets have been evaluated by their workers, so that the result does not depend on how
// packets are distributed.
func (w *Worker) Gate(wait func()) { w.gate = wait }

// waitTurn waits until other workers have evaluated all earlier packets.
func (w *Worker) waitTurn() {
	if w.gate != nil {
		w.gate()
	}
}

// Stats returns the counters so far.
func (w *Worker) Stats() Stats {
	s := w.stats
	s.Steps = s.Candidates + w.scratch.Spent + w.scratch.Regex.Spent + w.packetCandidates.Tried + w.txCandidates.Tried
	s.GivenUp = w.scratch.Regex.GivenUp
	s.Exceeds = w.scratch.Exceeds
	return s
}

// EachHit calls visit for each rule that has alerted since the last Swap.
func (w *Worker) EachHit(visit func(m *Meta, alerts uint64)) {
	for i, n := range w.alertsByRule {
		if n > 0 {
			visit(&w.set.sigs[i].Meta, n)
		}
	}
}

// Stream accepts reassembled bytes. They are evaluated with the packet that delivered them.
func (w *Worker) Stream(_ *packet.Packet, f *flow.Flow, dir flow.Direction, c *stream.Chunk) {
	if len(c.Data) == 0 || f.TCP != nil && f.TCP.State <= stream.StateSynSent {
		return // a session that was never established has no stream; its packets were evaluated individually
	}
	// Keep the bytes only if some TCP rule for this direction inspects stream chunks. That may be a rule without a fast
	// pattern (patternlessPayload), a rule with one (stream), or a transaction rule (txNeedsChunks).
	ruleGroup := &w.set.groups[kindTCP][dir]
	if ruleGroup.patternlessPayload.empty() && ruleGroup.stream == nil && !ruleGroup.txNeedsChunks {
		return
	}
	from := len(w.chunkBytes)
	w.chunkBytes = append(w.chunkBytes, c.Data...)
	// Only the last c.New bytes of the chunk are new.
	w.chunks = append(w.chunks, chunk{from: from, to: len(w.chunkBytes), seen: len(c.Data) - c.New})
}

// Transaction records that a side of a transaction has advanced. It is evaluated with the packet that advanced it.
func (w *Worker) Transaction(_ *packet.Packet, _ *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	w.advancedTxs = append(w.advancedTxs, txView{View: field.View{Tx: tx, Dir: dir}})
}

// FlowEnd forgets the flow, including its flowState, which is stored in f.Ext.
func (w *Worker) FlowEnd(f *flow.Flow) {
	w.chunks = w.chunks[:0]
	w.advancedTxs = w.advancedTxs[:0]
	w.chunkBytes = w.chunkBytes[:0]
	f.Ext = nil
}

// Packet evaluates the packet, with the stream chunks and transactions that it delivered. f is nil for packets without
// a flow.
func (w *Worker) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	w.stats.Packets++
	w.pkt = p
	w.flow = f
	w.dir = dir
	w.flowState = nil
	if f != nil {
		w.flowState, _ = f.Ext.(*flowState)
	}
	if w.flowState == nil || !w.flowState.pass {
		w.evaluate()
		if len(w.matched) > 0 {
			w.emitAlerts()
		}
	}
	// Add the newly aborted searches and regular expressions to the shared counter.
	if n := w.scratch.Exceeds + w.scratch.Regex.GivenUp; n != w.reportedAborts {
		w.shared.aborted.Add(n - w.reportedAborts)
		w.reportedAborts = n
	}
	if w.onTaggedPacket != nil {
		w.reportTagged()
	}
	w.chunks = w.chunks[:0]
	w.advancedTxs = w.advancedTxs[:0]
	w.chunkBytes = w.chunkBytes[:0]
	w.pkt = nil
	w.flow = nil
	w.flowState = nil
}

// buffer stores the input for a compiled rule in the worker and returns a pointer to it, which avoids an allocation.
func (w *Worker) buffer(b inspect.Buffer) *inspect.Buffer {
	w.input = b
	return &w.input
}

// state returns the flow's state, creating it on first use.
func (w *Worker) state() *flowState {
	if w.flowState == nil {
		w.flowState = &flowState{set: w.set}
		w.flow.Ext = w.flowState
	}
	if w.flowState.set != w.set { // rule numbers of another set mean nothing here
		w.flowState.set = w.set
		w.flowState.payloadMatched = [2][]uint32{}
	}
	return w.flowState
}

func (w *Worker) anyFlowbit(bitIDs []uint32) bool {
	if w.flowState == nil {
		return false
	}
	for _, n := range bitIDs {
		if slices.Contains(w.flowState.flowbits, n) {
			return true
		}
	}
	return false
}

func (w *Worker) allFlowbits(bitIDs []uint32) bool {
	return w.flowState != nil &&
		!slices.ContainsFunc(bitIDs, func(n uint32) bool { return !slices.Contains(w.flowState.flowbits, n) })
}

// flowbitsMax bounds the number of flowbits of one flow, and separately the number of its flowints.
const flowbitsMax = 1024

func (w *Worker) changeFlowbit(bitID uint32, command bitCommand) {
	if w.flow == nil {
		return
	}
	fs := w.state()
	// Set and toggle add a missing bit. Unset and toggle remove a present one.
	at := slices.Index(fs.flowbits, bitID)
	switch {
	case at < 0 && command != bitUnset:
		if len(fs.flowbits) < flowbitsMax {
			fs.flowbits = append(fs.flowbits, bitID)
		}
	case at >= 0 && command != bitSet:
		fs.flowbits = slices.Delete(fs.flowbits, at, at+1)
	}
}

func (w *Worker) flowint(intID uint32) (uint32, bool) {
	if w.flowState == nil {
		return 0, false
	}
	v, ok := w.flowState.ints[intID]
	return v, ok
}

func (w *Worker) setFlowint(intID, value uint32) {
	fs := w.state()
	if fs.ints == nil {
		fs.ints = map[uint32]uint32{}
	}
	if _, isSet := fs.ints[intID]; isSet || len(fs.ints) < flowbitsMax {
		fs.ints[intID] = value
	}
}

// streamSize returns how many bytes one side has sent, according to its sequence numbers. A SYN counts as one byte.
// Data counts only once the connection is established.
func (w *Worker) streamSize(dir flow.Direction) uint64 {
	n := uint64(0)
	if w.flow.TCP.State >= stream.StateEstablished {
		n = w.flow.TCP.Size(dir)
	}
	if w.flow.TCPFlags[dir]&packet.SYN != 0 {
		n++
	}
	return n
}
