package pipeline

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"fengsui/capture/budget"
	"fengsui/capture/event"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/proto/registry"
	"fengsui/capture/source"
	"fengsui/capture/stream"
)

// Config says how a worker treats traffic. The zero value is what an IDS does by default.
type Config struct {
	// IgnoreChecksums uses TCP segments whose checksum is wrong, for captures taken on a host that leaves checksums to
	// its card. By default they are not used.
	IgnoreChecksums bool
	Midstream       bool // follow TCP sessions whose handshake was not seen
	AsyncOneside    bool // follow TCP sessions of which one direction is seen
	NoTunnels       bool // do not look into GRE, IP in IP, VXLAN, GENEVE, Teredo
	Repairs         Repairs
	// RawChunk is how many new bytes of a stream gather before inspectors see them, 2560 when zero. A parser's
	// completed message is shown at once.
	RawChunk int
	Flow     flow.Config
	Stream   stream.Config // Midstream, AsyncOneway and Raw are set from the above and from whether there are inspectors
	Defrag   packet.DefragLimits
	Limits   registry.Limits // of the protocol parsers
	Files    *file.Config    // what is kept and computed of files; nil is the default
	// Frames names the frames of a protocol that inspectors want to be shown; it is asked when a flow is recognised. nil: none.
	Frames func(flow.App) []string
	Load   Load // says when work must be shed, see shed.go; nil is never
	// Budget bounds what is held for traffic, for all workers of the process together. nil: one of its own.
	Budget *budget.Budget
	// LowPriority says which flows are let go first when work must be shed. nil: those whose protocol is unknown or cannot be read, and bulk.
	LowPriority func(f *flow.Flow) bool
}

// Pipeline is one worker. See doc.go for the order of things.
type Pipeline struct {
	cfg           Config
	inspectors    []Inspector
	sink          Sink
	share         *budget.Share
	table         *flow.Table
	streams       *stream.Assembler
	defrag        *packet.Defragmenter
	defragAccount budget.Account // what defrag holds
	protocols     []proto.Protocol
	stats         Stats
	published     atomic.Pointer[Stats]

	pkts            [packet.TunnelDepthMax + 3]packet.Packet
	pseudo          [2]packet.Packet // by direction, see makePseudo
	ctx             proto.Context
	probe           proto.Probe     // here, so that recognition allocates nothing
	chunks          []*stream.Chunk // shown for the current packet
	chunksUsed      int
	streamInspected [2]bool // chunks were shown by direction since Packet was last called
	ev              event.Event
	free            []*flowState
	packetNumber    uint64

	expected      []expectedFlow // flows that parsers have announced
	lastPublished time.Time      // packet time of the last publication
}

// New returns a worker. It starts nothing. sink may be nil.
func New(cfg Config, insp []Inspector, sink Sink) *Pipeline {
	if cfg.RawChunk <= 0 {
		cfg.RawChunk = 2560
	}
	if cfg.LowPriority == nil {
		cfg.LowPriority = lowPriority
	}
	cfg.Stream.Midstream = cfg.Midstream
	cfg.Stream.AsyncOneway = cfg.AsyncOneside
	cfg.Stream.Repairs, cfg.Flow.VLAN = cfg.Repairs.Repairs, cfg.Repairs.VLAN
	cfg.Stream.Raw = len(insp) > 0
	if cfg.Flow.FlowsMax <= 0 {
		cfg.Flow.FlowsMax = flow.FlowsMax
	}
	if cfg.Budget == nil {
		cfg.Budget = budget.New(0)
	}
	w := &Pipeline{
		cfg: cfg, inspectors: insp, sink: sink, share: cfg.Budget.Join(), streams: stream.NewAssembler(cfg.Stream),
		defrag: packet.NewDefragmenter(cfg.Defrag), protocols: registry.Protocols(cfg.Limits),
	}
	w.share.Open(&w.defragAccount, defragHolder{w})
	w.table = flow.NewTable(cfg.Flow, w.endFlow)
	w.publish()
	return w
}

// Run feeds the worker from src until the input ends or ctx is cancelled, then flushes. The error is the source's.
func (pi *Pipeline) Run(ctx context.Context, src source.Source) error {
	err := src.Run(ctx, func(f *source.Frame) error {
		pi.Frame(f)
		return nil
	})
	pi.Flush()
	if err != nil {
		return fmt.Errorf("reading packets: %w", err)
	}
	return nil
}

// Frame takes one frame. A frame without data only moves the clock (live sources send them while nothing arrives).
func (pi *Pipeline) Frame(f *source.Frame) {
	if len(f.Data) == 0 && f.OrigLen == 0 {
		pi.Tick(f.Time)
		return
	}
	pi.FrameAt(pi.packetNumber+1, f)
}

// FrameAt is Frame for a worker that gets a share of a source: the frame has a number of its own.
func (pi *Pipeline) FrameAt(number uint64, f *source.Frame) {
	pi.packetNumber = number
	pi.stats.Packets++
	pi.stats.Bytes += uint64(len(f.Data))
	p := &pi.pkts[0]
	p.Decode(f.Time, f.Data, f.OrigLen, f.Link)
	p.Number, p.Sound = pi.packetNumber, f.Sound
	pi.processPacket(p, 0)
	pi.share.Settle()
	if pi.stats.Packets%publishEvery == 0 || f.Time.Sub(pi.lastPublished).Abs() >= publishAfter {
		pi.lastPublished = f.Time
		pi.publish()
	}
}

// Tick moves the clock without a packet, so that flows end while nothing arrives.
func (pi *Pipeline) Tick(now time.Time) {
	pi.table.Tick(now)
	pi.publish()
}

// Close leaves the worker's share of the budget to the others. The worker is not used afterwards, but for its counters.
func (pi *Pipeline) Close() { pi.share.Leave() }

// Flush ends all flows. The worker can go on afterwards.
func (pi *Pipeline) Flush() {
	pi.table.Flush()
	pi.publish()
}

// Transactions returns the live transactions of a flow, oldest first, for inspectors.
func Transactions(f *flow.Flow) []proto.Transaction {
	if l, ok := f.Layer.(*flowState); ok && l != nil {
		return l.live.List
	}
	return nil
}
