package pipeline

import (
	"reflect"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// Stats is a snapshot of a worker's counters.
type Stats struct {
	Packets, Bytes uint64 // frames taken from the source
	IPv4, IPv6     uint64
	TCP, UDP       uint64
	ICMP, ICMPv6   uint64
	OtherIP        uint64
	NoIP           uint64
	Inner          uint64                    // packets found in tunnels
	BadChecksum    uint64                    // TCP segments not used because of their checksum
	Invalid        uint64                    // packets that could not be decoded
	Decode         [packet.EventCount]uint64 // malformations, indexed by packet.Event
	Defrag         packet.DefragStats
	Flows          flow.Stats
	Stream         stream.Stats
	FlowsByApp     [64]uint64    // ended flows by flow.App
	Transactions   [64]uint64    // transaction events by flow.App
	Files          uint64        // file events
	TxLost         uint64        // transactions dropped because a flow had too many
	ParserFailed   uint64        // flows whose parser gave up
	Shed           ShedStats     // work skipped because of load
	Mirror         MirrorStats   // signs that the port mirror delivers a faulty capture
	Unopened       UnopenedStats // packets whose content could not be decoded, by reason
}

// InvalidBy returns the malformations seen, by the name of the decode event.
func (s *Stats) InvalidBy() map[string]uint64 {
	m := make(map[string]uint64)
	for e, n := range s.Decode {
		if n > 0 {
			m[packet.Event(e).String()] = n
		}
	}
	return m
}

// Stats returns the most recently published counters. They lag by at most 4096 packets or one second of packet time,
// and are exact after Flush.
func (pi *Pipeline) Stats() Stats {
	if s := pi.published.Load(); s != nil {
		return *s
	}
	return Stats{}
}

const (
	publishEvery = 4096
	publishAfter = time.Second
)

// publish hands a copy of the counters to readers in other goroutines.
func (pi *Pipeline) publish() {
	// The workers divide the flow limit among themselves. Recompute this worker's part, because their number may have
	// changed.
	pi.table.Limit(pi.budgetShare.Part(pi.cfg.Flow.FlowsMax))
	s := new(Stats)
	*s = pi.stats
	s.Defrag = pi.defrag.Stats()
	s.Flows = pi.table.Stats()
	s.Stream = pi.streams.Stats()
	s.Shed.Budget = pi.budgetShare.Stats()
	pi.published.Store(s)
}

// Sum adds the counters of several workers. Peaks are added too, so they become upper bounds rather than simultaneous
// values.
func Sum(list ...Stats) Stats {
	var sum Stats
	for i := range list {
		addCounters(reflect.ValueOf(&sum).Elem(), reflect.ValueOf(&list[i]).Elem())
		// Unopened also remembers unrecognized protocol types, which are not counters and are merged separately.
		sum.Unopened.mergeTypes(&list[i].Unopened)
	}
	return sum
}

// addCounters adds the numbers in a struct field by field. It uses reflection so that a new counter in Stats cannot be
// missed.
func addCounters(to, from reflect.Value) {
	switch to.Kind() {
	case reflect.Struct:
		for i := range to.NumField() {
			addCounters(to.Field(i), from.Field(i))
		}
	case reflect.Array:
		for i := range to.Len() {
			addCounters(to.Index(i), from.Index(i))
		}
	case reflect.Uint64:
		to.SetUint(to.Uint() + from.Uint())
	case reflect.Int64:
		to.SetInt(to.Int() + from.Int())
	}
}
