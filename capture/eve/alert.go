package eve

import (
	"encoding/base64"
	"slices"
	"strconv"

	"fengsui/capture/flow"
	"fengsui/capture/jsontext"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
)

// Limits on the packet data that an alert includes.
const (
	payloadBytesMax = 4 << 10
	packetBytesMax  = 16 << 10
)

// writeAlert writes an alert with the current state of its flow and transaction.
func (l *Logger) writeAlert(a *Alert, p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if !l.logAlerts {
		return
	}
	var b []byte
	if f != nil {
		b = l.beginRecord(p, f, dir, "alert")
	} else {
		b = l.beginPacketRecord(p, "alert")
	}
	if a.HasTx {
		b = appendUint(b, "tx_id", a.TxID)
	}
	b = append(b, `,"alert":{"action":"`...)
	b = append(b, a.Action...)
	b = append(b, '"')
	b = appendUint(b, "gid", uint64(a.GID))
	b = appendUint(b, "signature_id", uint64(a.SID))
	b = appendUint(b, "rev", uint64(a.Rev))
	// WireText appends a JSON string, and escapes invalid UTF-8 as Suricata does.
	b = jsontext.WireText(appendKey(b, "signature"), a.Signature)
	b = jsontext.WireText(appendKey(b, "category"), a.Category)
	b = appendUint(b, "severity", uint64(max(a.Severity, 0)))
	if len(a.Metadata) > 0 {
		b = l.appendMetadata(b, a.Metadata)
	}
	b = append(b, '}')
	if f != nil {
		if tx := l.findTransaction(f, a); tx != nil {
			b = l.appendTransaction(b, tx)
			b = l.appendFiles(b, tx)
		}
		b = appendAppProto(b, f)
		if dir == flow.ToServer {
			b = append(b, `,"direction":"to_server"`...)
		} else {
			b = append(b, `,"direction":"to_client"`...)
		}
		b = l.appendFlowSnapshot(b, f)
	}
	if l.cfg.Payload && len(p.Payload) > 0 {
		b = appendPayload(b, p.Payload)
	}
	if l.cfg.Packet && len(p.Data) > 0 {
		b = append(b, `,"packet":"`...)
		b = base64.StdEncoding.AppendEncode(b, p.Data[:min(len(p.Data), packetBytesMax)])
		b = append(b, `","packet_info":{"linktype":`...)
		b = strconv.AppendUint(b, uint64(p.Link), 10)
		b = append(b, '}')
	}
	if len(a.Extra) > 0 {
		b = append(appendKey(b, "fengsui"), a.Extra...)
	}
	l.buf = b
	l.endRecord()
}

// beginPacketRecord appends the common header of a record for a packet that has no flow.
func (l *Logger) beginPacketRecord(p *packet.Packet, eventType string) []byte {
	b := append(l.buf, `{"timestamp":"`...)
	b = l.timestamps.append(b, p.Time)
	b = append(b, '"')
	if l.cfg.Interface != "" {
		b = appendString(b, "in_iface", l.cfg.Interface)
	}
	if p.Number > 0 {
		b = appendUint(b, "pcap_cnt", p.Number)
	}
	b = append(b, `,"event_type":"`...)
	b = append(b, eventType...)
	b = append(b, '"')
	b = appendVLANs(b, p.VLAN[:min(p.VLANs, len(p.VLAN))])
	if p.IPVersion != 0 {
		hasPorts := p.Kind == packet.KindTCP || p.Kind == packet.KindUDP
		b = append(b, `,"src_ip":"`...)
		b = appendAddr(b, p.Src)
		b = append(b, '"')
		if hasPorts {
			b = appendUint(b, "src_port", uint64(p.SrcPort))
		}
		b = append(b, `,"dest_ip":"`...)
		b = appendAddr(b, p.Dst)
		b = append(b, '"')
		if hasPorts {
			b = appendUint(b, "dest_port", uint64(p.DstPort))
		}
		b = appendString(b, "proto", protoName(p.Proto))
		if p.IsICMP() {
			b = appendUint(b, "icmp_type", uint64(p.ICMP.Type))
			b = appendUint(b, "icmp_code", uint64(p.ICMP.Code))
		}
		b = appendUint(b, "ip_v", uint64(p.IPVersion))
	}
	return appendString(b, "pkt_src", packetSource(p))
}

// appendMetadata appends a rule's metadata, sorted by key.
func (l *Logger) appendMetadata(b []byte, m map[string][]string) []byte {
	keys := make([]string, 0, 16) // on the stack
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	b = append(b, `,"metadata":{`...)
	for i, k := range keys {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(jsontext.WireText(b, k), ':', '[')
		for j, v := range m[k] {
			if j > 0 {
				b = append(b, ',')
			}
			b = jsontext.WireText(b, v)
		}
		b = append(b, ']')
	}
	return append(b, '}')
}

// appendPayload appends the packet's payload in base64, and as text with dots for unprintable bytes.
func appendPayload(b, data []byte) []byte {
	data = data[:min(len(data), payloadBytesMax)]
	b = append(b, `,"payload":"`...)
	b = base64.StdEncoding.AppendEncode(b, data)
	b = append(b, `","payload_printable":"`...)
	for _, c := range data {
		switch {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c >= 0x20 && c < 0x7f:
			b = append(b, c)
		case c == '\r':
			b = append(b, '\\', 'r')
		case c == '\n':
			b = append(b, '\\', 'n')
		default:
			b = append(b, '.')
		}
	}
	return append(b, '"')
}

// findTransaction returns the transaction that an alert refers to, or nil if there is none.
func (l *Logger) findTransaction(f *flow.Flow, a *Alert) proto.Transaction {
	list := pipeline.Transactions(f)
	if !a.HasTx {
		return nil
	}
	for _, tx := range list {
		if tx.ID() == a.TxID {
			return tx
		}
	}
	return nil
}
