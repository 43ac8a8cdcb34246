package dryrun

import (
	"context"
	"net/netip"
	"slices"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature"
	"fengsui/capture/budget"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/recent"
	"fengsui/capture/source"
	"fengsui/capture/stream"
	"fengsui/node/infra/sampledata"
	"fengsui/node/site/policy"
)

// CostMax is the maximum total cost of a node's rule sets, in matching steps per packet; see Cost. docs/en/rollout.md
// lists the cost of known sets.
const CostMax = 300

// newExcerptPipeline returns a pipeline for excerpts of traffic, whose flows may begin in midstream.
func newExcerptPipeline(inspector pipeline.Inspector) *pipeline.Pipeline {
	return pipeline.New(pipeline.Config{
		IgnoreChecksums: true,
		Midstream:       true,
		Repairs:         pipeline.AllRepairs(),
		Budget:          budget.New(memoryMax),
	}, []pipeline.Inspector{inspector}, nil)
}

// Cost returns the number of matching steps that a rule set takes per packet of a fixed reference capture. Unlike a
// time, it is the same on every machine.
func Cost(ctx context.Context, set *signature.Set) (uint64, error) {
	capture, err := decompressCapture(sampledata.Capture())
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeMax) // after a timeout, the packets so far still give the cost
	defer cancel()
	w := signature.NewWorker(set, &signature.Shared{}, func(*alert.Alert) {})
	err = newExcerptPipeline(w).Run(ctx, source.PcapBytes("the reference capture", capture))
	st := w.Stats()
	// Candidates counts the rules that were tried in full. Steps counts the patterns compared, the keywords tried and
	// the steps of regular expressions.
	return (st.Candidates + st.Steps) / max(st.Packets, 1), err
}

// Replay passes sampled traffic through inspectors. t.Runs holds one sequence of frames for each capture worker, and
// each sequence gets a new inspector. emit receives each alert with the number of the frame that raised it. The numbers
// continue across the sequences.
func Replay(
	ctx context.Context,
	t recent.Traffic,
	newInspector func(emit func(*alert.Alert)) pipeline.Inspector,
	emit func(frame int, a *alert.Alert),
) error {
	frame := 0
	for _, frames := range t.Runs {
		p := newExcerptPipeline(newInspector(func(a *alert.Alert) { emit(frame, a) }))
		for i := range frames {
			if err := ctx.Err(); err != nil {
				return err
			}
			p.Frame(&frames[i])
			frame++
		}
		// Flush ends the open flows, which may raise alerts. Those alerts get a frame number of their own.
		p.Flush()
		frame++
	}
	return nil
}

// Firewall simulates a block list. Like a real enforcer, it receives the list through Apply, but it only reports the
// packets that it would drop.
type Firewall struct {
	blocked       map[netip.Prefix]bool
	prefixLengths []int
	emit          func(*alert.Alert)
}

// Apply implements policy.Enforcer.
func (f *Firewall) Apply(_ context.Context, blocks []policy.Block) error {
	f.blocked = map[netip.Prefix]bool{}
	f.prefixLengths = nil
	for _, block := range blocks {
		p := block.Prefix
		f.blocked[p] = true
		if !slices.Contains(f.prefixLengths, p.Bits()) {
			f.prefixLengths = append(f.prefixLengths, p.Bits())
		}
	}
	return nil
}

// Worker returns an inspector that emits an alert for each packet that would be dropped. The alert's Indicator is the
// matching entry of the block list.
func (f *Firewall) Worker(emit func(*alert.Alert)) pipeline.Inspector {
	return &Firewall{f.blocked, f.prefixLengths, emit}
}

// Packet implements pipeline.Inspector.
func (f *Firewall) Packet(p *packet.Packet, _ *flow.Flow, _ flow.Direction) {
	for _, bits := range f.prefixLengths {
		for _, a := range []netip.Addr{p.Src, p.Dst} {
			if prefix, err := a.Prefix(bits); err == nil && f.blocked[prefix] {
				f.emit(&alert.Alert{Indicator: prefix.String()})
				return
			}
		}
	}
}

// Stream implements pipeline.Inspector.
func (*Firewall) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk) {}

// Transaction implements pipeline.Inspector.
func (*Firewall) Transaction(*packet.Packet, *flow.Flow, flow.Direction, proto.Transaction) {}

// FlowEnd implements pipeline.Inspector.
func (*Firewall) FlowEnd(*flow.Flow) {}
