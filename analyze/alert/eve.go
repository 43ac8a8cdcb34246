package alert

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/netip"
	"time"
)

// timestampLayout is how Suricata writes times.
const timestampLayout = "2006-01-02T15:04:05.000000-0700"

// eve is the JSON form of an alert. Its names are those of Suricata's eve.json, and the "fengsui" object holds the
// fields that Suricata lacks.
type eve struct {
	Timestamp string    `json:"timestamp"`
	FlowID    uint64    `json:"flow_id,omitempty"`
	PcapCnt   uint64    `json:"pcap_cnt,omitempty"`
	EventType string    `json:"event_type"`
	SrcIP     string    `json:"src_ip"`
	SrcPort   *uint16   `json:"src_port,omitempty"`
	DestIP    string    `json:"dest_ip"`
	DestPort  *uint16   `json:"dest_port,omitempty"`
	Proto     string    `json:"proto"`
	TxID      *uint64   `json:"tx_id,omitempty"`
	Alert     eveAlert  `json:"alert"`
	AppProto  string    `json:"app_proto,omitempty"`
	Direction string    `json:"direction,omitempty"`
	Flow      *eveFlow  `json:"flow,omitempty"`
	HTTP      *eveHTTP  `json:"http,omitempty"`
	Fengsui   *eveExtra `json:"fengsui,omitempty"`
}

type eveAlert struct {
	Action      string              `json:"action"`
	GID         uint32              `json:"gid"`
	SignatureID uint32              `json:"signature_id"`
	Rev         uint32              `json:"rev"`
	Signature   string              `json:"signature"`
	Category    string              `json:"category"`
	Severity    int                 `json:"severity"`
	Metadata    map[string][]string `json:"metadata,omitempty"`
	Source      *eveEnd             `json:"source,omitempty"` // the attacker
	Target      *eveEnd             `json:"target,omitempty"`
}

type eveEnd struct {
	IP   string  `json:"ip"`
	Port *uint16 `json:"port,omitempty"`
}

// eveFlow names the end that opened the connection.
type eveFlow struct {
	SrcIP string `json:"src_ip"`
}

type eveHTTP struct {
	Status int `json:"status,omitempty"`
}

type eveExtra struct {
	ID        string `json:"id,omitempty"`
	Detector  string `json:"detector"`
	Indicator string `json:"indicator,omitempty"`
	Outcome   string `json:"outcome,omitempty"`
	Count     uint64 `json:"count,omitempty"`
	First     string `json:"first,omitempty"`
	Last      string `json:"last,omitempty"`
}

// ParseEVE parses a line written by AppendEVE or by Suricata.
func ParseEVE(line []byte) (*Alert, error) {
	var e eve
	if err := json.Unmarshal(line, &e); err != nil {
		return nil, fmt.Errorf("decode alert: %w", err)
	}
	if e.EventType != "alert" {
		return nil, fmt.Errorf("decode alert: event_type is %q", e.EventType)
	}
	a := &Alert{
		Detector: Signature, GID: e.Alert.GID, SID: e.Alert.SignatureID, Rev: e.Alert.Rev, Msg: e.Alert.Signature,
		Class: e.Alert.Category, Severity: e.Alert.Severity, Action: e.Alert.Action, Metadata: e.Alert.Metadata,
		Proto: e.Proto, AppProto: e.AppProto, FlowID: e.FlowID, PacketNumber: e.PcapCnt, Count: 1,
	}
	var err error
	a.Time, err = time.Parse(timestampLayout, e.Timestamp)
	if err != nil { // a log shipper may have rewritten the time
		a.Time, err = time.Parse(time.RFC3339, e.Timestamp)
	}
	if err != nil {
		return nil, fmt.Errorf("decode alert: timestamp: %w", err)
	}
	a.Src, err = addrPort(e.SrcIP, e.SrcPort)
	if err != nil {
		return nil, fmt.Errorf("decode alert: src_ip: %w", err)
	}
	a.Dst, err = addrPort(e.DestIP, e.DestPort)
	if err != nil {
		return nil, fmt.Errorf("decode alert: dest_ip: %w", err)
	}
	if e.TxID != nil {
		a.TxID = *e.TxID
		a.HasTx = true
	}
	a.First = a.Time
	a.Last = a.Time
	a.setSides(&e)
	if x := e.Fengsui; x != nil {
		if err := a.setExtra(x); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// setSides sets Client, Target and Status from an EVE record.
func (a *Alert) setSides(e *eve) {
	switch e.Direction {
	case "to_server":
		a.Client = SideSource
	case "to_client":
		a.Client = SideDestination
	}
	if e.Flow != nil && e.SrcIP != e.DestIP {
		switch e.Flow.SrcIP {
		case e.SrcIP:
			a.Client = SideSource
		case e.DestIP:
			a.Client = SideDestination
		}
	}
	switch t := e.Alert.Target; {
	case t == nil:
	case t.IP == e.DestIP:
		a.Target = SideDestination
	case t.IP == e.SrcIP:
		a.Target = SideSource
	}
	if e.HTTP != nil {
		a.Status = e.HTTP.Status
	}
}

func (a *Alert) setExtra(extra *eveExtra) error {
	a.Detector = extra.Detector
	a.Indicator = extra.Indicator
	a.Outcome = ParseOutcome(extra.Outcome)
	if extra.ID != "" {
		raw, err := hex.DecodeString(extra.ID)
		if err != nil || len(raw) != len(a.ID) {
			return fmt.Errorf("decode alert: id %q is not 16 bytes in hexadecimal", extra.ID)
		}
		copy(a.ID[:], raw)
	}
	if extra.Count > 1 {
		a.Count = extra.Count
		var err error
		a.First, err = time.Parse(timestampLayout, extra.First)
		if err != nil {
			return fmt.Errorf("decode alert: first: %w", err)
		}
		a.Last, err = time.Parse(timestampLayout, extra.Last)
		if err != nil {
			return fmt.Errorf("decode alert: last: %w", err)
		}
	}
	return nil
}

func addrPort(ip string, port *uint16) (netip.AddrPort, error) {
	if ip == "" {
		return netip.AddrPort{}, nil
	}
	a, err := netip.ParseAddr(ip)
	if err != nil {
		return netip.AddrPort{}, err
	}
	if port == nil {
		return netip.AddrPortFrom(a, 0), nil
	}
	return netip.AddrPortFrom(a, *port), nil
}
