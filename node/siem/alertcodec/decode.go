package alertcodec

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"

	"fengsui/analyze/evidence"
	"fengsui/internal/timeutil"
	"fengsui/node/api/alertview"
	"fengsui/node/api/parties"
)

// Decoded is an alert in a compact form that never changes. The alerts of one rule differ in few fields, and share the
// others as a template.
type Decoded struct {
	ID                  [16]byte // of the record
	Timestamp, Detected int64    // Unix nanoseconds; 0 if the origin gave none

	template      *template
	first, last   int64
	flowID, count uint64
	src, dst      netip.AddrPort
	// The three texts share one allocation.
	idText, srcText, dstText string
	indicator, entity, line  string
	events                   []uint64
	metadata                 map[string][]string // nil unless the alert names its own file of packets
	inferredRoles            *parties.Roles      // nil if the template has the roles
	isFirstOfTemplate        bool
}

// template holds the fields that alerts have in common, and what follows from them.
type template struct {
	// view has placeholders for the addresses, also in its roles.
	view        alertview.Alert
	signatureID uint64
	transport   string // the protocol in lower case
	labels      []label
	hasRoles    bool // the origin has recorded them, so they do not depend on the addresses
	bytes       int
}

// label is a metadata key under its name in the event store.
type label struct {
	field  string
	values []string
}

const (
	sourcePlaceholder      = "source"
	destinationPlaceholder = "destination"
	// maxTemplateBytes limits the templates that a decoder remembers. It then starts afresh.
	maxTemplateBytes = 1 << 20
)

// The fields of wire.Alert that differ between the alerts of one rule.
const (
	fieldID        = 1
	fieldTimestamp = 2
	fieldFlowID    = 4
	fieldSrcIP     = 7
	fieldSrcPort   = 8
	fieldDestIP    = 9
	fieldDestPort  = 10
	fieldMetadata  = 22 // only the label that names the file of packets
	fieldCount     = 28
	fieldFirst     = 29
	fieldLast      = 30
	fieldFolds     = 31
	fieldIndicator = 35
	fieldDetected  = 39
	fieldEntity    = 41
	fieldEvents    = 42
	fieldLine      = 43
)

const (
	labelPackets = "evidence"
	fieldPackets = "rule.metadata." + labelPackets
	// packetsLabelStart is how that label is encoded, up to the length of its value.
	packetsLabelStart = "\x0a\x08" + labelPackets + "\x12"
)

var errInvalidText = errors.New("a text is not UTF-8")

// decoder holds the state of one call of Decode, and the templates of earlier calls.
type decoder struct {
	templates     map[string]*template
	templateBytes int

	common           []byte // the encoded fields of the template
	packetsFile      string // the template has this label without a value
	srcIP, dstIP     []byte
	srcPort, dstPort uint32
}

var decoders = sync.Pool{New: func() any { return &decoder{templates: map[string]*template{}} }}

// Decode reads the payload of a record of TypeAlert into a. It accepts the same payloads as [DecodeAlert], and keeps no
// reference to them.
func Decode(a *Decoded, id [16]byte, payload []byte) error {
	d, _ := decoders.Get().(*decoder) // the pool holds nothing else
	defer decoders.Put(d)
	*a = Decoded{ID: id}
	if err := d.readFields(a, payload); err != nil {
		return fmt.Errorf("decode alert: %w", err)
	}
	a.src = endpoint(d.srcIP, d.srcPort)
	a.dst = endpoint(d.dstIP, d.dstPort)
	a.formatTexts()
	if err := d.setTemplate(a); err != nil {
		return err
	}
	if d.packetsFile != "" {
		a.metadata = maps.Clone(a.template.view.Metadata)
		a.metadata[labelPackets] = append([]string{d.packetsFile}, a.metadata[labelPackets][1:]...)
	}
	if !a.template.hasRoles {
		a.inferRoles()
	}
	return nil
}

// readFields sets the alert's own fields, and collects the others in d.common.
func (d *decoder) readFields(a *Decoded, payload []byte) error {
	d.common = d.common[:0]
	d.packetsFile = ""
	d.srcIP, d.dstIP = nil, nil
	d.srcPort, d.dstPort = 0, 0
	for len(payload) > 0 {
		number, wireType, tagSize := protowire.ConsumeTag(payload)
		if tagSize < 0 {
			return protowire.ParseError(tagSize)
		}
		var size int
		var isOwn bool
		var err error
		switch value := payload[tagSize:]; wireType {
		case protowire.VarintType:
			var n uint64
			n, size = protowire.ConsumeVarint(value)
			isOwn = d.setNumber(a, number, n)
		case protowire.BytesType:
			value, size = protowire.ConsumeBytes(value)
			isOwn, err = d.setBytes(a, number, value)
		default:
			size = protowire.ConsumeFieldValue(number, wireType, value)
		}
		if size < 0 {
			return protowire.ParseError(size)
		}
		if err != nil {
			return err
		}
		if !isOwn {
			d.common = append(d.common, payload[:tagSize+size]...)
		}
		payload = payload[tagSize+size:]
	}
	return nil
}

// setNumber reports false for a field of the template.
func (d *decoder) setNumber(a *Decoded, field protowire.Number, n uint64) bool {
	switch field {
	case fieldTimestamp:
		a.Timestamp = int64(n)
	case fieldDetected:
		a.Detected = int64(n)
	case fieldFirst:
		a.first = int64(n)
	case fieldLast:
		a.last = int64(n)
	case fieldFlowID:
		a.flowID = n
	case fieldCount:
		a.count = n
	case fieldSrcPort:
		d.srcPort = uint32(n)
	case fieldDestPort:
		d.dstPort = uint32(n)
	case fieldEvents:
		a.events = append(a.events, n)
	default:
		return false
	}
	return true
}

// setBytes reports false for a field of the template.
func (d *decoder) setBytes(a *Decoded, field protowire.Number, value []byte) (isOwn bool, err error) {
	switch field {
	case fieldID, fieldFolds: // the record has the ID, and no reader needs the other
	case fieldSrcIP:
		d.srcIP = value
	case fieldDestIP:
		d.dstIP = value
	case fieldIndicator:
		a.indicator, err = readText(value)
	case fieldEntity:
		a.entity, err = readText(value)
	case fieldLine:
		a.line, err = readText(value)
	case fieldEvents:
		a.events, err = appendPacked(a.events, value)
	case fieldMetadata:
		return d.takePacketsLabel(value)
	default:
		return false, nil
	}
	return true, err
}

// takePacketsLabel keeps the name of the alert's file of packets out of the template, which no other alert could then
// share. It reports false for any other label, and for a further one of that name.
func (d *decoder) takePacketsLabel(encoded []byte) (isTaken bool, err error) {
	rest, isPackets := bytes.CutPrefix(encoded, []byte(packetsLabelStart))
	name, size := protowire.ConsumeBytes(rest)
	if !isPackets || size != len(rest) || len(name) == 0 || bytes.Contains(d.common, []byte(labelPackets)) {
		return false, nil
	}
	d.common = protowire.AppendTag(d.common, fieldMetadata, protowire.BytesType)
	d.common = protowire.AppendString(d.common, packetsLabelStart+"\x00")
	d.packetsFile, err = readText(name)
	return true, err
}

func readText(value []byte) (string, error) {
	if !utf8.Valid(value) {
		return "", errInvalidText
	}
	return string(value), nil
}

func appendPacked(numbers []uint64, packed []byte) ([]uint64, error) {
	for len(packed) > 0 {
		n, size := protowire.ConsumeVarint(packed)
		if size < 0 {
			return nil, protowire.ParseError(size)
		}
		numbers = append(numbers, n)
		packed = packed[size:]
	}
	return numbers, nil
}

func (a *Decoded) formatTexts() {
	var buffer [128]byte
	b := hex.AppendEncode(buffer[:0], a.ID[:])
	idEnd := len(b)
	b = a.src.Addr().AppendTo(b) // a missing address adds nothing
	srcEnd := len(b)
	texts := string(a.dst.Addr().AppendTo(b))
	a.idText = texts[:idEnd]
	a.srcText = texts[idEnd:srcEnd]
	a.dstText = texts[srcEnd:]
}

func (d *decoder) setTemplate(a *Decoded) (err error) {
	// The roles also depend on which addresses the alert has.
	var addresses byte
	if a.src.IsValid() {
		addresses |= 1
	}
	if a.dst.IsValid() {
		addresses |= 2
	}
	encodedSize := len(d.common)
	d.common = append(d.common, addresses)
	a.template = d.templates[string(d.common)]
	if a.template != nil {
		return nil
	}
	a.template, err = newTemplate(d.common[:encodedSize], a.src.IsValid(), a.dst.IsValid())
	if err != nil {
		return err
	}
	a.isFirstOfTemplate = true
	if d.templateBytes > maxTemplateBytes {
		clear(d.templates)
		d.templateBytes = 0
	}
	d.templates[string(d.common)] = a.template
	d.templateBytes += a.template.bytes + encodedSize
	return nil
}

func newTemplate(encoded []byte, hasSource, hasDestination bool) (*template, error) {
	common, err := DecodeAlert(TypeAlert, encoded)
	if err != nil {
		return nil, err
	}
	t := &template{view: convertFields(common, "", nil), signatureID: common.GetSignatureId()}
	t.transport = strings.ToLower(t.view.Proto)
	metadata := t.view.Metadata
	t.labels = make([]label, 0, len(metadata))
	for _, key := range slices.Sorted(maps.Keys(metadata)) {
		t.labels = append(t.labels, label{field: "rule.metadata." + key, values: metadata[key]})
	}
	const bytesPerLabel = 200 // its places in the map and the lists, and its name in the store
	t.bytes = int(unsafe.Sizeof(*t)) + len(encoded) + bytesPerLabel*len(common.GetMetadata())

	_, proofErr := evidence.ParseProof(firstOf(metadata, labelProof))
	t.hasRoles = firstOf(metadata, labelVictim) != "" && proofErr == nil
	if hasSource {
		t.view.SrcIP = sourcePlaceholder
	}
	if hasDestination {
		t.view.DestIP = destinationPlaceholder
	}
	if t.hasRoles {
		SetRoles(&t.view)
	}
	return t, nil
}

func (a *Decoded) inferRoles() {
	var view alertview.Alert
	a.FillView(&view, "")
	SetRoles(&view)
	a.inferredRoles = new(view.Roles)
}

// resolve returns the address for which a template has a placeholder.
func (a *Decoded) resolve(placeholder string) string {
	switch placeholder {
	case sourcePlaceholder:
		return a.srcText
	case destinationPlaceholder:
		return a.dstText
	}
	return placeholder
}

// FillView sets out to what [ToAPI] returns for the alert. Its metadata and events are shared, and must not be changed.
func (a *Decoded) FillView(out *alertview.Alert, origin string) {
	*out = a.template.view
	out.ID = a.idText
	out.Origin = origin
	out.Time = timeutil.FromNanos(a.Timestamp)
	out.Detected = timeutil.FromNanos(a.Detected)
	out.First = timeutil.FromNanos(a.first)
	out.Last = timeutil.FromNanos(a.last)
	out.FlowID = a.flowID
	out.Count = a.count
	out.SrcIP, out.SrcPort = a.srcText, a.src.Port()
	out.DestIP, out.DestPort = a.dstText, a.dst.Port()
	out.Indicator = a.indicator
	out.Entity = a.entity
	out.Line = a.line
	out.Events = a.events
	if a.metadata != nil {
		out.Metadata = a.metadata
	}
	if a.inferredRoles != nil {
		out.Roles = *a.inferredRoles
		return
	}
	out.Attacker = a.resolve(out.Attacker)
	out.Victim = a.resolve(out.Victim)
	out.HostAddress = a.resolve(out.HostAddress)
	out.BehindRelay = a.resolve(out.BehindRelay)
}

// IsZero reports whether a holds no alert.
func (a *Decoded) IsZero() bool { return a.template == nil }

// Node returns the node of the origin that detected the alert.
func (a *Decoded) Node() string { return a.template.view.Sensor }

// Priority returns the priority of the alert's rule, as Suricata counts it.
func (a *Decoded) Priority() uint32 { return uint32(a.template.view.Severity) }

// GID returns the group of the alert's rule.
func (a *Decoded) GID() uint32 { return a.template.view.GID }

// Size returns the memory of the alert. A template counts towards the first alert that has it.
func (a *Decoded) Size() int {
	const bytesPerEvent, bytesPerLabel = 8, 80
	size := int(unsafe.Sizeof(*a)) + bytesPerEvent*cap(a.events) + bytesPerLabel*len(a.metadata)
	size += len(a.idText) + len(a.srcText) + len(a.dstText) + len(a.indicator) + len(a.entity) + len(a.line)
	if a.inferredRoles != nil {
		size += int(unsafe.Sizeof(*a.inferredRoles))
	}
	if a.isFirstOfTemplate {
		size += a.template.bytes
	}
	return size
}
