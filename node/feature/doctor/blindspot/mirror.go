package blindspot

import (
	"fmt"

	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/node/api"
)

// faultsMin is the number of segments or sessions that a fault must affect to be reported, unless it affects half of
// all.
const faultsMin = 20

// isSignificant reports whether a fault of a live capture source is worth reporting. The fault affects f.Count out of
// f.Of segments or sessions. That must be half of them, or one in twenty and at least faultsMin.
func isSignificant(f pipeline.Fault) bool {
	switch {
	case f.Count == 0:
		return false
	case f.Unopened != packet.UnopenedNone && f.Count < faultsMin:
		// Unopened marks frames that could not be decoded. A few odd frames may be half of an idle port's traffic.
		return false
	case 2*f.Count >= f.Of:
		return true
	case f.Count < faultsMin:
		return false
	}
	// Segments with an IP length of 0 count at any ratio. Segmentation offload produces few of them, but they are the
	// largest segments.
	return 20*f.Count >= f.Of || f.Kind == pipeline.FaultZeroLength
}

// mirrorSpots lists the blind spots that result from faults in the traffic mirrored to the named source.
func mirrorSpots(name string, faults []pipeline.Fault) (list []api.BlindSpot) {
	for _, f := range faults {
		if isSignificant(f) {
			s := spotForFault(f)
			s.Source = name
			s.Title = api.Wording{ZH: name + "：" + s.Title.ZH, EN: name + ": " + s.Title.EN}
			list = append(list, s)
		}
	}
	return list
}

// OfReplay lists the blind spots that may have hidden attacks in a replayed capture.
func OfReplay(faults []pipeline.Fault, d api.Detection) (list []api.BlindSpot) {
	if d.CountRules() == 0 {
		list = append(list, noRules(d))
	}
	for _, f := range faults {
		if f.Count > 0 {
			list = append(list, spotForFault(f))
		}
	}
	return sortBySeverity(list)
}

// spotForFault describes a capture fault, which affects f.Count out of f.Of segments, flows or sessions. f.Handled
// means that this traffic was inspected despite the fault. Otherwise the fault is a warning, or has the highest
// severity if it affects at least half.
func spotForFault(f pipeline.Fault) api.BlindSpot {
	if f.Unopened != packet.UnopenedNone {
		return spotForUnopened(f)
	}
	s := api.BlindSpot{ID: string(f.Kind), Severity: api.SeverityNote, Count: f.Count, Of: max(f.Of, f.Count)}
	unit := wordingf("个 TCP 会话", "TCP sessions")
	fixSetting := ""
	switch f.Kind {
	case pipeline.FaultBadChecksum:
		s.Title = wordingf("校验和错误", "Wrong checksums")
		unit = wordingf("个 TCP 报文段", "TCP segments")
		s.Advice = wordingf("在发送主机上抓包时，把 capture.checksum_validation 设为 auto（仍有错误则设为 false）；否则检查网线和网卡",
			"if packets are captured on the sending host, set capture.checksum_validation to auto, or to false if that is not enough; else check cable and network card")
	case pipeline.FaultOffload:
		s.Title = wordingf("校验和由网卡计算（卸载）", "Checksums left to the network card (offload)")
		unit = wordingf("个 TCP 报文段", "TCP segments")
	case pipeline.FaultZeroLength:
		s.Title = wordingf("IP 长度为 0（分段卸载）", "IP length 0 (segmentation offload)")
		unit = wordingf("个 TCP 报文段", "TCP segments")
		fixSetting = "capture.zero_length: true"
	case pipeline.FaultVLAN:
		s.Title = wordingf("两个方向的 VLAN 标签不同", "VLAN tags differ by direction")
		unit = wordingf("条流", "flows")
		fixSetting = "capture.vlan_tracking: auto"
	case pipeline.FaultSynAckFirst:
		s.Title = wordingf("SYN/ACK 先于 SYN 到达", "SYN/ACK captured before SYN")
		fixSetting = "capture.synack_first: true"
	case pipeline.FaultMidstream:
		s.Title = wordingf("会话缺少握手", "Sessions without a handshake")
		fixSetting = "capture.midstream: true"
	case pipeline.FaultOneSided:
		s.Title = wordingf("只有一个方向的流量", "Only one direction is captured")
		fixSetting = "capture.async_oneside: true"
	}
	result := wordingf("未检测", "were not inspected")
	switch {
	case f.Handled && f.Kind == pipeline.FaultOneSided:
		result = wordingf("仅检测了该方向", "were inspected in that direction only")
		s.Advice = wordingf("在交换机上同时镜像收发两个方向（both）；有非对称路由时，把两条路径接到同一个网口",
			"mirror both directions (rx and tx) on the switch; with asymmetric routing, bring both paths to one interface")
		if 20*f.Count >= f.Of { // one session in twenty
			s.Severity = api.SeverityWarning
		}
	case f.Handled:
		result = wordingf("已照常检测", "were inspected all the same")
		s.Advice = wordingf("无需处理", "nothing to do")
	default:
		s.Severity = api.SeverityWarning
		if 2*f.Count >= f.Of {
			s.Severity = api.SeverityBlind
		}
		if fixSetting != "" {
			s.Advice = wordingf("在配置文件中设置 %s，然后重启节点", "set %s in the configuration and restart the node", fixSetting)
		}
		if f.Kind == pipeline.FaultOneSided {
			s.Advice = api.Wording{
				ZH: "在交换机上同时镜像收发两个方向，或" + s.Advice.ZH,
				EN: "mirror both directions on the switch, or " + s.Advice.EN,
			}
		}
	}
	s.Detail = api.Wording{
		ZH: fmt.Sprintf("涉及 %d %s（共 %d），%s", s.Count, unit.ZH, s.Of, result.ZH),
		EN: fmt.Sprintf("%d of %d %s; they %s", s.Count, s.Of, unit.EN, result.EN),
	}
	return s
}
