package alertcodec

import (
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/analyze/alert"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api/alertview"
)

// textBytesMax bounds a text that comes from a rule or an indicator.
const textBytesMax = 4096

// partyLabels are the metadata keys whose values identify a party to the alert.
var partyLabels = []string{
	labelAsset, labelUnit, labelZone, labelAttackerAsset,
	alert.LabelHost, alert.LabelAccount, alert.LabelRelay, alert.LabelForwardedFor, alert.LabelSender,
	alert.LabelLineage, alert.LabelSessionSource, alert.LabelHostDomain,
	alert.LabelWebsiteID, alert.LabelWebsiteURL, alert.LabelCauseEntity,
	alert.LabelDetailURL, alert.LabelDetailParameter, alert.LabelDetailProgram, alert.LabelDetailParent, alert.LabelDetailAccount,
}

// ToWhole is like ToWire, but returns the complete alert.
func ToWhole(a *alert.Alert, origin identity.Site, node string, detected time.Time) *wire.Alert {
	whole, parties := ToWire(a, origin, node, detected)
	proto.Merge(whole, parties)
	return whole
}

// ToWire converts a detector's alert to two messages: one describes the detection, and the other the parties involved.
// Merged, they are the complete alert. origin and node identify where the alert was seen. detected is the time of
// detection according to this machine's clock.
func ToWire(a *alert.Alert, origin identity.Site, node string, detected time.Time) (detection, parties *wire.Alert) {
	src := a.Src.Addr().Unmap()
	dst := a.Dst.Addr().Unmap()
	detection = &wire.Alert{
		Id:          a.ID[:],
		Timestamp:   timeutil.ToNanos(a.Time),
		Detected:    timeutil.ToNanos(detected),
		Detector:    a.Detector,
		Proto:       wireText(a.Proto),
		AppProto:    wireText(a.AppProto),
		Action:      wireText(a.Action),
		Gid:         a.GID,
		SignatureId: uint64(a.SID),
		Rev:         a.Rev,
		Signature:   wireText(a.Msg),
		Category:    wireText(a.Class),
		Severity:    uint32(max(a.Severity, 0)),
		Count:       a.Count,
		First:       timeutil.ToNanos(a.First),
		Last:        timeutil.ToNanos(a.Last),
		Origin:      origin.String(),
		Node:        node,
		Level:       uint32(a.Level()),
		Rule:        wireText(a.Rule),
		Events:      a.Events[:min(len(a.Events), wire.AlertEventsMax)],
	}
	parties = &wire.Alert{
		FlowId:    a.FlowID,
		SrcIp:     addrBytes(src),
		SrcPort:   uint32(a.Src.Port()),
		DestIp:    addrBytes(dst),
		DestPort:  uint32(a.Dst.Port()),
		Indicator: wireText(a.Indicator),
		Entity:    wireText(a.Entity),
		Line:      wireText(a.Line),
	}
	// Each metadata value becomes a label. Labels that identify the parties go into the parties' part. The two parts
	// together hold at most wire.AlertLabelsMax labels, and any further ones are dropped.
	keys := slices.AppendSeq(make([]string, 0, len(a.Metadata)), maps.Keys(a.Metadata))
	slices.SortFunc(keys, compareLabelKeys)
	detection.Metadata = slices.Grow(detection.Metadata, len(keys))
	for _, key := range keys {
		part := detection
		if slices.Contains(partyLabels, key) {
			part = parties
		}
		for _, value := range a.Metadata[key] {
			if len(detection.Metadata)+len(parties.Metadata) == wire.AlertLabelsMax {
				break
			}
			part.Metadata = append(part.Metadata, &wire.Alert_Label{Key: wireText(key), Value: wireText(value)})
		}
	}
	return detection, parties
}

// compareLabelKeys orders the labels that the origin site adds ("fengsui_...") before all others. They are then kept
// when a rule has more labels than an alert can hold.
func compareLabelKeys(a, b string) int {
	switch aIsOwn, bIsOwn := strings.HasPrefix(a, "fengsui_"), strings.HasPrefix(b, "fengsui_"); {
	case aIsOwn == bIsOwn:
		return strings.Compare(a, b)
	case aIsOwn:
		return -1
	}
	return 1
}

// ClassOf returns the class of an alert. Alerts of the two highest levels are alarms, which are sent before all other
// alerts.
func ClassOf(l alert.Level) wire.Class {
	if l == alert.Critical || l == alert.High {
		return wire.ClassAlarm
	}
	return wire.ClassAlert
}

// QueryRow converts a row of a query result to the local API's form. It returns false if the row cannot be decoded.
func QueryRow(r *wire.Row) (alertview.Alert, bool) {
	a, err := DecodeAlert(r.GetType(), r.GetPayload())
	if err != nil {
		return alertview.Alert{}, false
	}
	out := ToAPI(a, r.GetOrigin(), r.GetId())
	// alert.Level is one byte, so cap the level to keep a large value from wrapping around to a valid one.
	out.Class = ClassOf(alert.Level(min(a.GetLevel(), 255))).Word()
	return out, true
}

func addrBytes(a netip.Addr) []byte {
	if !a.IsValid() {
		return nil
	}
	return a.AsSlice()
}

// wireText makes a text from a rule valid for the wire: UTF-8 of bounded length.
func wireText(s string) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	if len(s) <= textBytesMax {
		return s
	}
	return strings.ToValidUTF8(s[:textBytesMax], "")
}
