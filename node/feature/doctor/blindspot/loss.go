package blindspot

import (
	"fengsui/node/api"
	"fengsui/node/siem/sensor"
)

// Drops are reported if they reach 1% of packets and at least dropsMin packets.
const dropsMin = 100

// OfCapture lists the blind spots (reasons why attacks may be missed) that arise because a capture source misses
// packets, the worst first. Of f, it uses only the fields Now, Capture, Health and Interfaces.
func OfCapture(f Facts) (list []api.BlindSpot) {
	for _, c := range f.Capture {
		if s, silent := f.silentSource(c); silent {
			list = append(list, s)
		}
		list = append(list, f.lossSpots(c)...)
	}
	return sortBySeverity(list)
}

func dropRatio(l sensor.Loss) float64 {
	if l.Dropped < dropsMin {
		return 0
	}
	return float64(l.Dropped) / float64(l.Read+l.Dropped)
}

// lossSpots lists the blind spots of the source c that come from dropped packets, and from flows that had to release
// their memory (Evictions).
func (f *Facts) lossSpots(c api.CaptureStatus) (list []api.BlindSpot) {
	h := f.Health[c.Name]
	// Report the window with the higher drop ratio. The one-minute window shows a new overload at once. The ten-minute
	// window keeps recurring bursts from making the report flap.
	loss := h.LastTenMinutes
	period := wordingf("最近 10 分钟", "in the last ten minutes")
	if dropRatio(h.LastMinute) >= dropRatio(loss) {
		loss = h.LastMinute
		period = wordingf("最近 1 分钟", "in the last minute")
	}
	if share := dropRatio(loss); share >= 0.01 {
		s := api.BlindSpot{
			ID:       PacketDrops,
			Severity: api.SeverityWarning,
			Source:   c.Name,
			Count:    loss.Dropped,
			Of:       loss.Read + loss.Dropped,
			Title:    wordingf("%s 丢包", "Packets are dropped on %s", c.Name),
			Advice: wordingf("增加该网口的 workers 或 ring，收窄过滤条件，或为节点增加处理器",
				"give this source more workers, a larger ring or a narrower filter, or the node more processors"),
		}
		// The Chinese and the English format share one argument list, so each uses indexes to pick its own wording of
		// the period.
		s.Detail = wordingf("%[1]s丢弃 %[3]d 个报文（共 %[4]d，%.0[5]f%%），均未检测",
			"%[3]d of %[4]d packets (%.0[5]f %%) were dropped uninspected %[2]s",
			period.ZH, period.EN, s.Count, s.Of, 100*share)
		if share >= 0.5 {
			s.Severity = api.SeverityBlind
		}
		list = append(list, s)
	}
	if n := h.LastTenMinutes.Evictions; n > 0 {
		list = append(list, api.BlindSpot{
			ID:       TrafficMemory,
			Severity: api.SeverityWarning,
			Source:   c.Name,
			Title:    wordingf("%s 的流量检测内存已满", "The memory for traffic is full on %s", c.Name),
			Detail: wordingf("最近 10 分钟内有 %d 次被迫释放占用最多的会话，其后续内容可能未检测",
				"the largest flows gave way %d times in the last ten minutes: the rest of their content may not be inspected",
				n),
			Advice: wordingf("调大 limits.traffic_memory，然后重启节点", "raise limits.traffic_memory and restart the node"),
		})
	}
	return list
}
