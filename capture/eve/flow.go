package eve

import (
	"strconv"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// writeFlow writes a finished flow.
func (l *Logger) writeFlow(f *flow.Flow) {
	// h holds the JSON text of the flow's endpoints and its Community ID.
	h := l.cachedHeader(f)
	b := append(l.buf, `{"timestamp":"`...)
	b = l.timestamps.append(b, f.Last)
	b = append(b, `","flow_id":`...)
	b = strconv.AppendUint(b, eveFlowID(f), 10)
	if l.cfg.Interface != "" {
		b = appendString(b, "in_iface", l.cfg.Interface)
	}
	b = append(b, `,"event_type":"flow"`...)
	b = appendVLANs(b, f.VLAN[:min(f.VLANs, len(f.VLAN))])
	b = append(b, h.endpoints[flow.ToServer]...)
	if f.Client.Addr().Is4() {
		b = append(b, `,"ip_v":4`...)
	} else {
		b = append(b, `,"ip_v":6`...)
	}
	b = appendString(b, "proto", protoName(f.Proto))
	if f.Kind == packet.KindICMP || f.Kind == packet.KindICMPv6 {
		b = appendUint(b, "icmp_type", uint64(f.ICMPType))
		b = appendUint(b, "icmp_code", uint64(f.ICMPCode))
	}
	b = appendAppProto(b, f)
	b = append(b, `,"flow":{`...)
	b = appendCounters(b, f)
	b = append(b, `,"start":"`...)
	b = l.timestamps.append(b, f.First)
	b = append(b, `","end":"`...)
	b = l.timestamps.append(b, f.Last)
	b = append(b, `","age":`...)
	b = strconv.AppendInt(b, f.Last.Unix()-f.First.Unix(), 10)
	b = appendString(b, "state", f.State.String())
	b = appendString(b, "reason", endReasonName(f.End))
	_, alerted := l.alertedFlows[f.ID]
	b = appendBool(b, "alerted", alerted)
	if f.TxCount > 0 {
		b = appendUint(b, "tx_cnt", f.TxCount)
	}
	b = append(b, `},"community_id":"`...)
	b = append(b, h.community...)
	b = append(b, '"')
	if f.Kind == packet.KindTCP {
		b = appendTCP(b, f)
	}
	l.buf = b
	l.endRecord()
}

// appendAppProto appends the application protocol, unless it is still unknown. If detection failed, the value "failed"
// is written only if the flow had payload.
func appendAppProto(b []byte, f *flow.Flow) []byte {
	if f.App == flow.AppUnknown {
		return b
	}
	if f.App == flow.AppFailed && f.Count[flow.ToServer].Payload+f.Count[flow.ToClient].Payload == 0 {
		return b
	}
	return appendString(b, "app_proto", f.App.String())
}

func appendCounters(b []byte, f *flow.Flow) []byte {
	b = append(b, `"pkts_toserver":`...)
	b = strconv.AppendUint(b, f.Count[flow.ToServer].Packets, 10)
	b = appendUint(b, "pkts_toclient", f.Count[flow.ToClient].Packets)
	b = appendUint(b, "bytes_toserver", f.Count[flow.ToServer].Bytes)
	return appendUint(b, "bytes_toclient", f.Count[flow.ToClient].Bytes)
}

// endReasonName returns Suricata's name for the reason that a flow ended.
func endReasonName(r flow.EndReason) string {
	switch r {
	case flow.EndTimeout:
		return "timeout"
	case flow.EndShutdown:
		return "shutdown"
	case flow.EndEvicted:
		return "forced"
	case flow.EndReused:
		return "tcp_reuse"
	}
	return "unknown"
}

// flagNames lists the TCP flags in the order in which Suricata writes them. Read-only.
var flagNames = [...]struct {
	bit  uint8
	name string
}{
	{packet.SYN, "syn"},
	{packet.FIN, "fin"},
	{packet.RST, "rst"},
	{packet.PSH, "psh"},
	{packet.ACK, "ack"},
	{packet.URG, "urg"},
	{packet.ECE, "ecn"},
	{packet.CWR, "cwr"},
}

func appendTCP(b []byte, f *flow.Flow) []byte {
	toServer := f.TCPFlags[flow.ToServer]
	toClient := f.TCPFlags[flow.ToClient]
	// State 0 is stream.StateNone: the TCP session is not tracked. Suricata writes no flags for such a session.
	isTracked := f.TCP != nil && f.TCP.State != 0
	if !isTracked {
		toServer, toClient = 0, 0
	}
	b = append(b, `,"tcp":{"tcp_flags":"`...)
	b = appendHexByte(b, toServer|toClient)
	b = append(b, `","tcp_flags_ts":"`...)
	b = appendHexByte(b, toServer)
	b = append(b, `","tcp_flags_tc":"`...)
	b = appendHexByte(b, toClient)
	b = append(b, '"')
	for _, x := range flagNames {
		if (toServer|toClient)&x.bit != 0 {
			b = appendBool(b, x.name, true)
		}
	}
	if isTracked {
		b = appendString(b, "state", f.TCP.State.String())
		if f.TCP.GapBytes(flow.ToServer) > 0 {
			b = appendBool(b, "ts_gap", true)
		}
		if f.TCP.GapBytes(flow.ToClient) > 0 {
			b = appendBool(b, "tc_gap", true)
		}
	}
	return append(b, '}')
}

func appendHexByte(b []byte, c uint8) []byte { return append(b, hexDigits[c>>4], hexDigits[c&15]) }

// appendFlowSnapshot appends the flow object of an alert record.
func (l *Logger) appendFlowSnapshot(b []byte, f *flow.Flow) []byte {
	b = append(b, `,"flow":{`...)
	b = appendCounters(b, f)
	b = append(b, `,"start":"`...)
	b = l.timestamps.append(b, f.First)
	b = append(b, `","src_ip":"`...)
	b = appendAddr(b, f.Client.Addr())
	b = append(b, `","dest_ip":"`...)
	b = appendAddr(b, f.Server.Addr())
	b = append(b, '"')
	if f.Kind == packet.KindTCP || f.Kind == packet.KindUDP || f.Proto == packet.ProtoSCTP {
		b = appendUint(b, "src_port", uint64(f.Client.Port()))
		b = appendUint(b, "dest_port", uint64(f.Server.Port()))
	}
	return append(b, '}')
}

// appendUTCTime appends a time in the format of certificate dates: 2014-08-28T00:00:00, in UTC.
func appendUTCTime(b []byte, at time.Time) []byte {
	return at.UTC().AppendFormat(b, "2006-01-02T15:04:05")
}
