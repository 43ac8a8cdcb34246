package eve

import (
	"net/netip"
	"slices"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

// bufferBytes is the buffer size at which lines are written to the output.
const bufferBytes = 64 << 10

// Config selects the event types and optional fields that a Logger writes.
type Config struct {
	Types     Types
	Interface string // in_iface; omitted if empty
	Payload   bool   // alerts carry payload_printable and payload
	Packet    bool   // alerts carry the frame
}

// Alert is a detection, with the fields of an alert record of EVE, which is Suricata's JSON log format.
type Alert struct {
	Time          time.Time
	Action        string // "allowed" or "blocked"
	GID, SID, Rev uint32
	Signature     string
	Category      string
	Severity      int
	Metadata      map[string][]string
	Src, Dst      netip.AddrPort
	TxID          uint64
	HasTx         bool
	// Extra is appended as the object "fengsui"; it is valid JSON, or empty.
	Extra []byte
}

// Logger writes the events of one worker as lines of EVE JSON. It has the methods of pipeline.Inspector.
//
// A transaction is written once, at the first of three points. Transaction queues it when it is complete and fully
// inspected. queueCompleted queues it earlier, when it is complete but still waits for inspection. FlowEnd writes it in
// any case.
type Logger struct {
	cfg        Config
	out        *Output
	buf        []byte
	lines      uint64
	timestamps timeFormatter
	headers    [headerCacheSize]flowHeader // caches the JSON text of flows' endpoints
	alerts     []Alert
	queuedTxs  []completedTx // transactions to write with the current packet
	// skipAtFlowEnd holds transactions that have been written already, but that the pipeline may still list when the
	// flow ends.
	skipAtFlowEnd []proto.Transaction
	alertedFlows  map[uint64]struct{} // IDs of flows that raised an alert
	// writtenEarly holds the transactions that queueCompleted has queued before their inspection finished.
	writtenEarly map[proto.Transaction]struct{}
	nester       nester // converts an event's flat fields into nested JSON objects

	// These flags cache the selected event types.
	logAlerts, logFlows, logFiles, logAnomalies, logPacketAnomalies bool
}

// completedTx is a transaction to be written with the packet that completed it.
type completedTx struct {
	tx  proto.Transaction
	dir flow.Direction
}

var _ pipeline.Inspector = (*Logger)(nil)

// alertedMax limits the size of Logger.alertedFlows.
const alertedMax = 1 << 16

// NewLogger returns a logger for one worker.
func NewLogger(cfg Config, out *Output) *Logger {
	const headroomBytes = 16 << 10 // for the record that takes the buffer past bufferBytes
	l := &Logger{
		cfg:          cfg,
		out:          out,
		buf:          make([]byte, 0, bufferBytes+headroomBytes),
		alertedFlows: map[uint64]struct{}{},
		writtenEarly: map[proto.Transaction]struct{}{},
	}
	l.logAlerts = cfg.Types.Has("alert")
	l.logFlows = cfg.Types.Has("flow")
	l.logFiles = cfg.Types.Has("fileinfo")
	l.logAnomalies = cfg.Types.Has("anomaly")
	l.logPacketAnomalies = cfg.Types.Has("decode")
	return l
}

// Alert queues an alert raised on the packet that the Logger will see next.
func (l *Logger) Alert(a Alert) { l.alerts = append(l.alerts, a) }

// Flush writes the buffered lines to the output.
func (l *Logger) Flush() error {
	l.out.write(l.buf, l.lines)
	l.buf = l.buf[:0]
	l.lines = 0
	return l.out.Err()
}

// endRecord finishes a line, and writes the buffer if it is full.
func (l *Logger) endRecord() {
	l.buf = append(l.buf, '}', '\n')
	l.lines++
	if len(l.buf) >= bufferBytes {
		l.out.write(l.buf, l.lines)
		l.buf = l.buf[:0]
		l.lines = 0
	}
}

// Stream implements pipeline.Inspector.
func (l *Logger) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk) {}

// Transaction implements pipeline.Inspector. It queues finished transactions for writing, unless they were written
// early. It ignores frames, which are pieces of protocol data that are passed as transactions only so that rules can
// match them.
func (l *Logger) Transaction(_ *packet.Packet, _ *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	if _, frame := tx.(*proto.Frame); frame || !proto.IsFinished(tx) {
		return
	}
	if len(l.writtenEarly) > 0 {
		if _, ok := l.writtenEarly[tx]; ok {
			delete(l.writtenEarly, tx)
			l.skipAtFlowEnd = append(l.skipAtFlowEnd, tx)
			return
		}
	}
	l.queuedTxs = append(l.queuedTxs, completedTx{tx: tx, dir: dir})
}

const (
	// openTxsMax limits the work of queueCompleted on each packet. It skips a flow that has more open transactions than
	// this.
	openTxsMax = 16
	// writtenEarlyMax limits the size of Logger.writtenEarly. Beyond it, transactions are written only after
	// inspection.
	writtenEarlyMax = 1 << 16
)

// queueCompleted queues the transactions that are complete in both directions but not yet fully inspected. A response
// is parsed when its receiver acknowledges it, but is inspected on the sender's next packet, which may come much later.
func (l *Logger) queueCompleted(f *flow.Flow, dir flow.Direction) {
	list := pipeline.Transactions(f)
	if len(list) == 0 || len(list) > openTxsMax || len(l.writtenEarly) >= writtenEarlyMax {
		return
	}
	for _, tx := range list {
		base := tx.Base()
		// Skip a transaction that has only one direction, has no changes left to inspect, or is not complete.
		if base.OneSide || !base.Pending() || !tx.Complete(flow.ToServer) || !tx.Complete(flow.ToClient) {
			continue
		}
		if _, ok := l.writtenEarly[tx]; !ok {
			l.writtenEarly[tx] = struct{}{}
			l.queuedTxs = append(l.queuedTxs, completedTx{tx: tx, dir: dir})
		}
	}
}

// Packet implements pipeline.Inspector. It writes the packet's alerts, then the transactions that the packet completed.
func (l *Logger) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if len(l.alerts) > 0 {
		for i := range l.alerts {
			l.writeAlert(&l.alerts[i], p, f, dir)
		}
		clear(l.alerts)
		l.alerts = l.alerts[:0]
		if f != nil && len(l.alertedFlows) < alertedMax {
			l.alertedFlows[f.ID] = struct{}{}
		}
	}
	if f != nil && !p.Pseudo {
		l.queueCompleted(f, dir)
	}
	if len(l.queuedTxs) > 0 {
		for i := range l.queuedTxs {
			completed := &l.queuedTxs[i]
			l.writeTx(p, f, completed.dir, completed.tx)
			if p.Pseudo {
				l.skipAtFlowEnd = append(l.skipAtFlowEnd, completed.tx)
			}
		}
		clear(l.queuedTxs)
		l.queuedTxs = l.queuedTxs[:0]
	}
	// A pseudo packet is one that the pipeline generates just before a flow ends. FlowEnd may follow it, and needs
	// l.skipAtFlowEnd. After a real packet, the pipeline releases the finished transactions, so the list can be
	// cleared.
	if !p.Pseudo {
		clear(l.skipAtFlowEnd)
		l.skipAtFlowEnd = l.skipAtFlowEnd[:0]
	}
	if l.logPacketAnomalies && !p.Pseudo && hasAnomalies(p) {
		l.writeDecode(p, f, dir)
	}
}

// hasAnomalies reports whether a packet is invalid, or has decoder or stream events.
func hasAnomalies(p *packet.Packet) bool {
	return p.Invalid != packet.EventNone || !p.Events.Empty() || p.StreamEvents != [2]uint64{}
}

// FlowEnd implements pipeline.Inspector. It writes the unfinished transactions in their current state, then the flow.
func (l *Logger) FlowEnd(f *flow.Flow) {
	p := packet.Packet{Time: f.Last, Pseudo: true, Kind: f.Kind, Proto: f.Proto}
	for _, tx := range pipeline.Transactions(f) {
		if slices.Contains(l.skipAtFlowEnd, tx) {
			continue
		}
		if _, ok := l.writtenEarly[tx]; ok {
			delete(l.writtenEarly, tx)
			continue
		}
		dir := flow.ToServer
		if base := tx.Base(); base.OneSide {
			dir = base.Only
		}
		l.writeTx(&p, f, dir, tx)
	}
	clear(l.skipAtFlowEnd)
	l.skipAtFlowEnd = l.skipAtFlowEnd[:0]
	if l.logFlows {
		l.writeFlow(f)
	}
	delete(l.alertedFlows, f.ID)
}
