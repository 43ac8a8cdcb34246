package eve

import (
	"slices"
	"strconv"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/pipeline"
)

// Totals holds the counters of a stats record, summed over all workers.
type Totals struct {
	At            time.Time     // latest packet time
	Uptime        time.Duration // since the start of the run
	KernelPackets uint64
	KernelDrops   uint64
	Pipeline      pipeline.Stats
	Alerts        uint64
	RulesLoaded   int
	RulesRefused  int
}

// WriteStats writes the totals as one "stats" record in Suricata's EVE JSON format. It uses no packet worker's state.
func WriteStats(out *Output, iface string, t *Totals) {
	var timestamps timeFormatter
	s := &t.Pipeline
	b := append([]byte(nil), `{"timestamp":"`...)
	b = timestamps.append(b, t.At)
	b = append(b, '"')
	if iface != "" {
		b = appendString(b, "in_iface", iface)
	}
	b = append(b, `,"event_type":"stats","stats":{"uptime":`...)
	b = strconv.AppendInt(b, int64(t.Uptime.Seconds()), 10)
	b = beginObject(b, "capture")
	b = appendUint(b, "kernel_packets", t.KernelPackets)
	b = append(appendUint(b, "kernel_drops", t.KernelDrops), '}')
	b = beginObject(b, "decoder")
	for _, x := range [...]struct {
		key string
		n   uint64
	}{
		{"pkts", s.Packets},
		{"bytes", s.Bytes},
		{"invalid", s.Invalid},
		{"ipv4", s.IPv4},
		{"ipv6", s.IPv6},
		{"tcp", s.TCP},
		{"udp", s.UDP},
		{"icmpv4", s.ICMP},
		{"icmpv6", s.ICMPv6},
		{"no_ip", s.NoIP},
		{"inner", s.Inner}, // packets found in tunnels
	} {
		b = appendUint(b, x.key, x.n)
	}
	// InvalidBy counts the malformations in packets by the name of their decoder event.
	if by := s.InvalidBy(); len(by) > 0 {
		b = beginObject(b, "event")
		keys := make([]string, 0, len(by))
		for k := range by {
			keys = append(keys, k)
		}
		slices.Sort(keys)
		for _, k := range keys {
			b = appendUint(b, k, by[k])
		}
		b = append(b, '}')
	}
	b = append(b, '}')
	b = beginObject(b, "flow")
	b = appendUint(b, "total", s.Flows.Created)
	b = append(appendUint(b, "active", s.Flows.Now), '}')
	b = beginObject(b, "tcp")
	b = append(appendUint(b, "invalid_checksum", s.BadChecksum), '}')
	b = beginObject(b, "app_layer")
	b = appendUint(b, "parser_failed", s.ParserFailed)
	b = appendCountsByApp(b, "flow", s.FlowsByApp[:])
	b = append(appendCountsByApp(b, "tx", s.Transactions[:]), '}')
	b = beginObject(b, "detect")
	b = appendUint(b, "alert", t.Alerts)
	b = appendUint(b, "rules_loaded", uint64(max(t.RulesLoaded, 0)))
	b = append(appendUint(b, "rules_failed", uint64(max(t.RulesRefused, 0))), '}')
	b = append(b, '}', '}', '\n')
	out.write(b, 1 /* lines */)
}

func appendCountsByApp(b []byte, key string, counts []uint64) []byte {
	b = beginObject(b, key)
	for i, n := range counts {
		if n > 0 {
			b = appendUint(b, flow.App(i).String(), n)
		}
	}
	return append(b, '}')
}
