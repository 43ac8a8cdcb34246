package alertcodec

import (
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/internal/timeutil"
	"fengsui/node/api/alertview"
)

// TypeAlert is the record type of alerts.
const TypeAlert = "alert"

// ErrType means that a record's payload has an unknown type.
var ErrType = errors.New("record type not known here")

// DecodeAlert reads the payload of a record of TypeAlert.
func DecodeAlert(recordType string, payload []byte) (*wire.Alert, error) {
	if recordType != TypeAlert {
		return nil, fmt.Errorf("%w: %q", ErrType, recordType)
	}
	a := &wire.Alert{}
	if err := proto.Unmarshal(payload, a); err != nil {
		return nil, fmt.Errorf("decode alert: %w", err)
	}
	return a, nil
}

// EncodeAlert is the inverse of DecodeAlert.
func EncodeAlert(a *wire.Alert) ([]byte, error) {
	b, err := proto.Marshal(a)
	if err != nil {
		return nil, fmt.Errorf("encode alert: %w", err)
	}
	return b, nil
}

// endpoint combines an address and a port from the wire. A missing address gives the zero value.
func endpoint(ip []byte, port uint32) netip.AddrPort {
	a, ok := netip.AddrFromSlice(ip)
	if !ok {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(a.Unmap(), uint16(port))
}

func labels(list []*wire.Alert_Label) map[string][]string {
	if len(list) == 0 {
		return nil
	}
	m := make(map[string][]string, len(list))
	// Most keys have one value, and those share one allocation.
	values := make([]string, len(list))
	for i, l := range list {
		if earlier := m[l.Key]; earlier != nil {
			m[l.Key] = append(earlier, l.Value)
			continue
		}
		values[i] = l.Value
		m[l.Key] = values[i : i+1 : i+1]
	}
	return m
}

// ToAPI converts an alert to the local API's form, without its position in the ledger.
func ToAPI(a *wire.Alert, origin string, id []byte) alertview.Alert {
	out := convertFields(a, origin, id)
	SetRoles(&out)
	return out
}

// convertFields is ToAPI without the roles.
func convertFields(a *wire.Alert, origin string, id []byte) alertview.Alert {
	src := endpoint(a.SrcIp, a.SrcPort)
	dst := endpoint(a.DestIp, a.DestPort)
	out := alertview.Alert{
		ID: hex.EncodeToString(id), Origin: origin, Sensor: a.Node,
		Time: timeutil.FromNanos(a.Timestamp), Detected: timeutil.FromNanos(a.Detected),
		Detector: a.Detector, SID: uint32(a.SignatureId), GID: a.Gid,
		Rev: a.Rev, Msg: a.Signature, Category: a.Category, Severity: int(a.Severity),
		Proto: a.Proto, AppProto: a.AppProto, SrcPort: src.Port(),
		DestPort: dst.Port(), FlowID: a.FlowId, Action: a.Action, Indicator: a.Indicator,
		Count: a.Count, First: timeutil.FromNanos(a.First), Last: timeutil.FromNanos(a.Last), Metadata: labels(a.Metadata),
		Rule: a.Rule, Entity: a.Entity, Events: a.Events, Line: a.Line,
	}
	// severity uses the scale of events, from 1 to 4, on which 4 is the worst. The API's level is reversed: 1 is the
	// worst.
	out.Level = 5 - int(severity(a))
	out.Asset, out.Unit, out.Zone = labelValue(a, labelAsset), labelValue(a, labelUnit), labelValue(a, labelZone)
	if src.IsValid() {
		out.SrcIP = src.Addr().String()
	}
	if dst.IsValid() {
		out.DestIP = dst.Addr().String()
	}
	return out
}
