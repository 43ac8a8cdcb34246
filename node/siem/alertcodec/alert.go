package alertcodec

import (
	"encoding/binary"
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
	buffers := partBufferPool.Get().(*partBuffers)
	defer partBufferPool.Put(buffers)
	labels := selectLabels(buffers.labels[:0], a.Metadata)
	b := appendDetection(buffers.bytes[:0], a, labels, origin, node, detected)
	size := len(b)
	b = appendParties(b, a, labels)
	clear(labels)
	*buffers = partBuffers{b, labels}
	both := slices.Clone(b)
	return both[:size:size], slices.Clip(both[size:])
}

type partBuffers struct {
	bytes  []byte
	labels []labelValues
}

var partBufferPool = sync.Pool{New: func() any { return &partBuffers{} }}

type labelValues struct {
	key     string
	values  []string
	isParty bool
}

// selectLabels fills the empty list labels with the sorted metadata. Each value becomes a label. The two parts together
// hold at most wire.AlertLabelsMax labels, and any further ones are dropped.
func selectLabels(labels []labelValues, metadata map[string][]string) []labelValues {
	const usualKeys = 32 // these fit on the stack
	keys := make([]string, 0, usualKeys)
	for key := range metadata {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, compareLabelKeys)
	space := wire.AlertLabelsMax
	for _, key := range keys {
		values := metadata[key]
		values = values[:min(len(values), space)]
		space -= len(values)
		labels = append(labels, labelValues{key, values, slices.Contains(partyLabels, key)})
	}
	return labels
}

// appendDetection names the fields by their numbers in alert.proto, as appendParties does. Zero values are left out.
func appendDetection(
	b []byte, a *alert.Alert, labels []labelValues, origin identity.Site, node string, detected time.Time,
) []byte {
	b = appendBytes(b, 1, a.ID[:])
	b = appendNumber(b, 2, uint64(timeutil.ToNanos(a.Time)))
	b = appendText(b, 3, a.Detector)
	b = appendText(b, 11, a.Proto)
	b = appendText(b, 12, a.AppProto)
	b = appendText(b, 15, a.Action)
	b = appendNumber(b, 16, uint64(a.GID))
	b = appendNumber(b, 17, uint64(a.SID))
	b = appendNumber(b, 18, uint64(a.Rev))
	b = appendText(b, 19, a.Msg)
	b = appendText(b, 20, a.Class)
	b = appendNumber(b, 21, uint64(uint32(max(a.Severity, 0))))
	b = appendLabels(b, labels, false /* ofParties */)
	b = appendNumber(b, 28, a.Count)
	b = appendNumber(b, 29, uint64(timeutil.ToNanos(a.First)))
	b = appendNumber(b, 30, uint64(timeutil.ToNanos(a.Last)))
	b = appendText(b, 32, origin.String())
	b = appendText(b, 33, node)
	b = appendNumber(b, 36, uint64(a.Level()))
	b = appendNumber(b, 39, uint64(timeutil.ToNanos(detected)))
	b = appendText(b, 40, a.Rule)
	b = appendNumbers(b, 42, a.Events[:min(len(a.Events), wire.AlertEventsMax)])
	return b
}

func appendParties(b []byte, a *alert.Alert, labels []labelValues) []byte {
	b = appendNumber(b, 4, a.FlowID)
	b = appendAddress(b, 7, a.Src.Addr().Unmap())
	b = appendNumber(b, 8, uint64(a.Src.Port()))
	b = appendAddress(b, 9, a.Dst.Addr().Unmap())
	b = appendNumber(b, 10, uint64(a.Dst.Port()))
	b = appendLabels(b, labels, true /* ofParties */)
	b = appendText(b, 35, a.Indicator)
	b = appendText(b, 41, a.Entity)
	b = appendText(b, 43, a.Line)
	return b
}

func appendLabels(b []byte, labels []labelValues, ofParties bool) []byte {
	for _, label := range labels {
		if label.isParty != ofParties {
			continue
		}
		key := wireText(label.key)
		for _, value := range label.values {
			value = wireText(value)
			b = appendLength(b, 22, measureLabelText(key)+measureLabelText(value))
			b = appendValidText(b, 1, key)
			b = appendValidText(b, 2, value)
		}
	}
	return b
}

// measureLabelText returns the encoded size of a label's key or value, whose tags take one byte.
func measureLabelText(text string) int {
	if text == "" {
		return 0
	}
	return 1 + protowire.SizeBytes(len(text))
}

func appendNumber(b []byte, field protowire.Number, value uint64) []byte {
	if value == 0 {
		return b
	}
	b = binary.AppendUvarint(b, protowire.EncodeTag(field, protowire.VarintType))
	return binary.AppendUvarint(b, value)
}

func appendNumbers(b []byte, field protowire.Number, values []uint64) []byte {
	if len(values) == 0 {
		return b
	}
	size := 0
	for _, value := range values {
		size += protowire.SizeVarint(value)
	}
	b = appendLength(b, field, size)
	for _, value := range values {
		b = binary.AppendUvarint(b, value)
	}
	return b
}

func appendAddress(b []byte, field protowire.Number, address netip.Addr) []byte {
	if !address.IsValid() {
		return b
	}
	full := address.As16()
	return appendBytes(b, field, full[len(full)-address.BitLen()/8:])
}

func appendText(b []byte, field protowire.Number, text string) []byte {
	return appendValidText(b, field, wireText(text))
}

func appendValidText(b []byte, field protowire.Number, text string) []byte {
	if text == "" {
		return b
	}
	return append(appendLength(b, field, len(text)), text...)
}

func appendBytes(b []byte, field protowire.Number, value []byte) []byte {
	return append(appendLength(b, field, len(value)), value...)
}

// appendLength begins a field whose value has a length.
func appendLength(b []byte, field protowire.Number, size int) []byte {
	b = binary.AppendUvarint(b, protowire.EncodeTag(field, protowire.BytesType))
	return binary.AppendUvarint(b, uint64(size))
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
