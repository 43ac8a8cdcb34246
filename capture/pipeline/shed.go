package pipeline

import (
	"fengsui/capture/budget"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// Load reports how much work must be shed. The worker calls Level every 64 packets, and any goroutine may call it.
type Load interface {
	// Level is 0 for a worker that keeps up, up to LevelMax.
	Level() int
}

// LevelMax is the highest level of shedding.
const LevelMax = 6

// The order of load shedding. Levels up to levelMaxCut reduce how much payload is matched per direction; headers,
// protocols and transactions are unaffected. From levelShedLowPriority on, low-priority flows are shed: they are still
// counted and recorded, but neither parsed nor inspected. levelShedAll sheds every flow once its beginning has been
// seen. Shedding is permanent for a flow, because resuming in the middle would give wrong results.
const (
	levelMaxCut          = 4
	levelShedLowPriority = 5
	levelShedAll         = 6
)

// cutAfter is the number of payload bytes that are matched per direction, by level. It is read-only.
var cutAfter = [LevelMax + 1]uint64{
	1:                    512 << 10,
	2:                    128 << 10,
	3:                    32 << 10,
	levelMaxCut:          8 << 10,
	levelShedLowPriority: 8 << 10,
	levelShedAll:         8 << 10,
}

// bulkBytes is the payload size above which a flow counts as bulk.
const bulkBytes = 1 << 20

// loadPollPackets is the number of packets between polls of the load level.
const loadPollPackets = 64

// ShedStats counts the work that was shed because of load or lack of memory.
type ShedStats struct {
	Level       int64        // current level
	Cuts        uint64       // directions of which payload was no longer matched
	CutBytes    uint64       // payload bytes that were not matched
	Flows       uint64       // flows that were shed
	FlowPackets uint64       // their packets after shedding
	FlowBytes   uint64       // their payload bytes after shedding
	Budget      budget.Stats // memory held for traffic, and evictions when it exceeded the budget
}

// lowPriority is the default of Config.LowPriority. It selects flows whose payload is encrypted or bypassed
// (NoPayload), flows whose protocol was not recognised, and bulk transfers.
func lowPriority(f *flow.Flow) bool {
	if f.NoPayload || f.App == flow.AppFailed {
		return true
	}
	return f.Count[0].Payload+f.Count[1].Payload > bulkBytes
}

// pollLoad reads the load level every loadPollPackets packets.
func (pi *Pipeline) pollLoad() {
	if pi.stats.Packets%loadPollPackets == 0 {
		pi.stats.Shed.Level = int64(min(max(pi.cfg.Load.Level(), 0), LevelMax))
	}
}

// shedLoad sheds work according to the current level. It returns true if the packet needs no further processing.
func (pi *Pipeline) shedLoad(p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction) bool {
	shed := &pi.stats.Shed
	n := uint64(len(p.Payload))
	// LetGo marks a flow that has been shed.
	if f.LetGo {
		shed.FlowPackets++
		shed.FlowBytes += n
		if p.Kind == packet.KindTCP && f.Kind == packet.KindTCP {
			pi.trackSegment(p, f, dir) // the end of the flow must still be seen
		}
		return true
	}
	// Cut marks a direction whose further payload is not matched. StopRaw informs TCP reassembly of that.
	limit := cutAfter[shed.Level]
	if shed.Level > 0 && !f.Cut[dir] && f.Count[dir].Payload > limit {
		f.Cut[dir] = true
		shed.Cuts++
		if f.TCP != nil {
			if len(pi.inspectors) > 0 {
				pi.inspectStream(p, f, dir) // buffered bytes are still inspected
			}
			pi.streams.StopRaw(f.TCP, dir)
		}
	}
	if f.Cut[dir] {
		shed.CutBytes += n
	}
	if shed.Level < levelShedLowPriority || n == 0 {
		return false
	}
	beginningSeen := f.Count[0].Payload+f.Count[1].Payload > 2*limit
	if pi.cfg.LowPriority(f) || (shed.Level == levelShedAll && beginningSeen) {
		pi.shedFlow(f, fs)
	}
	return false // this packet is still processed
}

// shedFlow stops parsing and inspection of a flow.
func (pi *Pipeline) shedFlow(f *flow.Flow, fs *flowState) {
	f.LetGo = true
	pi.stats.Shed.Flows++
	fs.dropFrames()
	pi.stopParsing(f, fs)
	if f.TCP != nil {
		pi.streams.StopRaw(f.TCP, flow.ToServer)
		pi.streams.StopRaw(f.TCP, flow.ToClient)
	}
}
