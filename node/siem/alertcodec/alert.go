package alertcodec

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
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

// ToWhole returns the complete alert, as a reader of the parts of [EncodeParts] gets it.
func ToWhole(a *alert.Alert, origin identity.Site, node string, detected time.Time) *wire.Alert {
	whole := &wire.Alert{}
	_ = proto.Unmarshal(slices.Concat(EncodeParts(a, origin, node, detected)), whole) // the parts are always valid
	return whole
}

// EncodeParts encodes a detector's alert as two messages of the type [wire.Alert]: one describes the detection, and the
// other the parties involved. Joined, they are the complete alert. origin and node identify where the alert was seen.
// detected is the time of detection according to this machine's clock.
//
// It writes the same bytes as proto.Marshal would, without first building the messages and their labels.
func EncodeParts(a *alert.Alert, origin identity.Site, node string, detected time.Time) (detection, parties []byte) {
	e := partEncoders.Get().(*partEncoder)
	defer partEncoders.Put(e)
	e.selectLabels(a.Metadata)
	e.bytes = e.bytes[:0]
	e.addDetection(a, origin, node, detected)
	size := len(e.bytes)
	e.addParties(a)
	clear(e.labels)
	both := slices.Clone(e.bytes)
	return both[:size:size], slices.Clip(both[size:])
}

// partEncoder holds the buffers of EncodeParts. Its methods name fields by their numbers in alert.proto, and leave out
// zero values.
type partEncoder struct {
	bytes  []byte
	labels []labelValues
}

type labelValues struct {
	key     string
	values  []string
	isParty bool
}

var partEncoders = sync.Pool{New: func() any { return &partEncoder{} }}

// selectLabels sorts the metadata. Each value becomes a label. The two parts together hold at most wire.AlertLabelsMax
// labels, and any further ones are dropped.
func (e *partEncoder) selectLabels(metadata map[string][]string) {
	e.labels = e.labels[:0]
	for key, values := range metadata {
		e.labels = append(e.labels, labelValues{key, values, slices.Contains(partyLabels, key)})
	}
	slices.SortFunc(e.labels, func(a, b labelValues) int { return compareLabelKeys(a.key, b.key) })
	space := wire.AlertLabelsMax
	for i := range e.labels {
		label := &e.labels[i]
		label.values = label.values[:min(len(label.values), space)]
		space -= len(label.values)
	}
}

func (e *partEncoder) addDetection(a *alert.Alert, origin identity.Site, node string, detected time.Time) {
	e.addBytes(1, a.ID[:])
	e.addNumber(2, uint64(timeutil.ToNanos(a.Time)))
	e.addText(3, a.Detector)
	e.addText(11, a.Proto)
	e.addText(12, a.AppProto)
	e.addText(15, a.Action)
	e.addNumber(16, uint64(a.GID))
	e.addNumber(17, uint64(a.SID))
	e.addNumber(18, uint64(a.Rev))
	e.addText(19, a.Msg)
	e.addText(20, a.Class)
	e.addNumber(21, uint64(uint32(max(a.Severity, 0))))
	e.addLabels(false /* ofParties */)
	e.addNumber(28, a.Count)
	e.addNumber(29, uint64(timeutil.ToNanos(a.First)))
	e.addNumber(30, uint64(timeutil.ToNanos(a.Last)))
	e.addText(32, origin.String())
	e.addText(33, node)
	e.addNumber(36, uint64(a.Level()))
	e.addNumber(39, uint64(timeutil.ToNanos(detected)))
	e.addText(40, a.Rule)
	e.addNumbers(42, a.Events[:min(len(a.Events), wire.AlertEventsMax)])
}

func (e *partEncoder) addParties(a *alert.Alert) {
	e.addNumber(4, a.FlowID)
	e.addAddress(7, a.Src.Addr().Unmap())
	e.addNumber(8, uint64(a.Src.Port()))
	e.addAddress(9, a.Dst.Addr().Unmap())
	e.addNumber(10, uint64(a.Dst.Port()))
	e.addLabels(true /* ofParties */)
	e.addText(35, a.Indicator)
	e.addText(41, a.Entity)
	e.addText(43, a.Line)
}

func (e *partEncoder) addLabels(ofParties bool) {
	for _, label := range e.labels {
		if label.isParty != ofParties {
			continue
		}
		key := wireText(label.key)
		for _, value := range label.values {
			value = wireText(value)
			e.beginBytes(22, measureLabelText(key)+measureLabelText(value))
			e.addValidText(1, key)
			e.addValidText(2, value)
		}
	}
}

// measureLabelText returns the encoded size of a label's key or value, whose tags take one byte.
func measureLabelText(text string) int {
	if text == "" {
		return 0
	}
	return 1 + protowire.SizeBytes(len(text))
}

func (e *partEncoder) addNumber(field protowire.Number, value uint64) {
	if value != 0 {
		e.bytes = protowire.AppendTag(e.bytes, field, protowire.VarintType)
		e.bytes = protowire.AppendVarint(e.bytes, value)
	}
}

func (e *partEncoder) addNumbers(field protowire.Number, values []uint64) {
	if len(values) == 0 {
		return
	}
	size := 0
	for _, value := range values {
		size += protowire.SizeVarint(value)
	}
	e.beginBytes(field, size)
	for _, value := range values {
		e.bytes = protowire.AppendVarint(e.bytes, value)
	}
}

func (e *partEncoder) addAddress(field protowire.Number, address netip.Addr) {
	if address.IsValid() {
		full := address.As16()
		e.addBytes(field, full[len(full)-address.BitLen()/8:])
	}
}

func (e *partEncoder) addText(field protowire.Number, text string) {
	e.addValidText(field, wireText(text))
}

func (e *partEncoder) addValidText(field protowire.Number, text string) {
	if text != "" {
		e.beginBytes(field, len(text))
		e.bytes = append(e.bytes, text...)
	}
}

func (e *partEncoder) addBytes(field protowire.Number, value []byte) {
	e.beginBytes(field, len(value))
	e.bytes = append(e.bytes, value...)
}

func (e *partEncoder) beginBytes(field protowire.Number, size int) {
	e.bytes = protowire.AppendTag(e.bytes, field, protowire.BytesType)
	e.bytes = protowire.AppendVarint(e.bytes, uint64(size))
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

// wireText makes a text from a rule valid for the wire: UTF-8 of bounded length.
func wireText(s string) string {
	if !utf8.ValidString(s) { // much faster than ToValidUTF8
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	if len(s) <= textBytesMax {
		return s
	}
	return strings.ToValidUTF8(s[:textBytesMax], "")
}
