package http

import (
	"bytes"
	"strconv"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// Kit is the exported name of workerState, the state that the parsers of one worker share: limits and a pool of body
// decoders. It lets the HTTP/2 parser reuse this package's handling of bodies.
type Kit = workerState

// NewKit returns a Kit for the parser of another HTTP framing. A framing is a way to carry HTTP messages other than
// HTTP/1, such as HTTP/2.
func NewKit(l Limits) *Kit {
	l.setDefaults()
	return &workerState{limits: l}
}

// Limits returns the limits, with defaults applied.
func (k *Kit) Limits() *Limits { return &k.limits }

// BodyStream processes a message body carried by another framing, such as HTTP/2.
type BodyStream struct{ body body }

// Start begins the body of a message. The message's header fields must already be set.
func (s *BodyStream) Start(t *Transaction, dir flow.Direction, worker *Kit) {
	s.body.start(t, dir, worker)
}

// Started reports whether the body has begun and not ended.
func (s *BodyStream) Started() bool { return s.body.stored != nil }

// Write takes bytes of the body.
func (s *BodyStream) Write(c *proto.Context, b []byte) { s.body.write(c, b) }

// Gap records that n bytes of the body are missing.
func (s *BodyStream) Gap(n int64) { s.body.gap(n) }

// Finish ends the body. complete is true if all of it has arrived.
func (s *BodyStream) Finish(c *proto.Context, complete bool) { s.body.finish(c, complete) }

// Advance raises the parsing progress of a direction to the stage to, and marks that direction for inspection.
func (t *Transaction) Advance(dir flow.Direction, to int) { t.advance(dir, to) }

// SetFields fills the message of one direction from the header fields of another framing, including pseudo-fields such
// as ":method". It presents the message as Suricata presents HTTP/2 to rules: it synthesizes a request or status line
// that contains protocol, and lists the pseudo-fields among the headers. The transaction keeps references to the bytes
// of fields.
func (t *Transaction) SetFields(dir flow.Direction, fields []Header, protocol string) {
	m := t.Side(dir)
	*m = Message{Protocol: []byte(protocol), ContentLength: -1}
	raw := make([]byte, 0, 256)
	list := make([]Header, 0, len(fields))
	for _, f := range fields {
		raw = append(raw, f.Name...)
		raw = append(raw, ": "...)
		raw = append(raw, f.Value...)
		raw = append(raw, "\r\n"...)
		list = t.joinField(list, f)
	}
	m.RawHeaders = raw
	m.Headers = list
	if dir == flow.ToServer {
		t.fillRequestFromFields(protocol)
	} else {
		t.fillResponseFromFields(protocol)
	}
	// Build the buffers that rules inspect. Unlike in HTTP/1, m.Line ends with CRLF. That is appended afterwards,
	// because buildRuleBuffers expects a line without it.
	t.buildRuleBuffers(dir, m)
	if m.Line != nil {
		m.Line = append(m.Line, "\r\n"...)
	}
	if n, ok := contentLength(m.Get("content-length")); ok {
		m.ContentLength = n
	}
}

// joinField appends a field or joins it to an earlier one. Unlike in HTTP/1, a repetition is no anomaly, because HTTP/2
// splits cookies into several fields (RFC 9113 8.2.3).
func (t *Transaction) joinField(list []Header, header Header) []Header {
	for i := range list {
		if !bytes.EqualFold(list[i].Name, header.Name) {
			continue
		}
		sep := ", "
		if strutil.EqualFold(header.Name, "cookie") {
			sep = "; "
		}
		joined := make([]byte, 0, len(list[i].Value)+2+len(header.Value))
		joined = append(joined, list[i].Value...)
		joined = append(joined, sep...)
		list[i].Value = append(joined, header.Value...)
		return list
	}
	return append(list, header)
}

func (t *Transaction) fillRequestFromFields(protocol string) {
	t.RequestSeen = true
	r := &t.Request
	r.Method, r.RawURI = r.Get(":method"), r.Get(":path")
	r.URI = nil
	r.Host = nil
	r.HostRaw = nil
	if r.RawURI != nil {
		_, path, query, fragment := splitURI(r.RawURI, false /* connect */)
		ignoreAnomaly := func(string) {}
		r.URI = normalURI(make([]byte, 0, len(r.RawURI)+1), path, query, fragment, ignoreAnomaly)
	}
	authority := r.Get(":authority")
	if authority == nil {
		authority = r.Get("host")
	}
	if authority != nil {
		r.HostRaw = authority
		r.Host, _, _ = hostName(authority)
	}
	if r.Method != nil {
		r.Line = bytes.Join([][]byte{r.Method, r.RawURI, []byte(protocol)}, []byte{' '})
	}
}

func (t *Transaction) fillResponseFromFields(protocol string) {
	t.ResponseSeen = true
	r := &t.Response
	r.StatCode = r.Get(":status")
	r.StatMsg = []byte{}
	r.Status = 0
	if n, ok := parseUint16(r.StatCode); ok && len(r.StatCode) == 3 {
		r.Status = n
		r.Line = strconv.AppendInt(append([]byte(protocol), ' '), int64(n), 10)
	}
}
