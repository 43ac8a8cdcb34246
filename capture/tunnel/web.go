package tunnel

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"slices"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/websocket"
)

const (
	// maxEncodedBytes is how much of a body or message is decoded.
	maxEncodedBytes = 512
	minEncodedBytes = 12
	// maxFieldName is how long the name of a form field before encoded data may be.
	maxFieldName = 32
	// maxFormPrefix is the maximum total length of the form fields that precede the field with the encoded data.
	maxFormPrefix = 200
	maxNameBytes  = 255
)

// Transaction examines a finished transaction for signs of a tunnel through HTTP or WebSocket. s is the Observer's
// state for the flow f. e is the transaction's event, which the callback o.Report may overwrite.
func (o *Observer) Transaction(s *State, f *flow.Flow, tx proto.Transaction, e *event.Event) {
	switch tx := tx.(type) {
	case *http.Transaction:
		const switchingProtocols = 101
		if tx.Response.Status == switchingProtocols {
			s.setServerName(string(tx.Request.Host))
		}
		o.readRequestBody(s, f, &tx.Request)
	case *websocket.Transaction:
		o.readWebSocketMessage(s, f, tx)
	default:
		// Protocols such as TLS and QUIC hide their content, but the handshake may name the server.
		if s.serverName == "" && isEncryptedOrFramed(f.App) {
			s.setServerName(e.Text(event.TLSClientServerName))
		}
	}
}

// setServerName records the host name that the client asked for. It ignores IP addresses.
func (s *State) setServerName(name string) {
	if name == "" || len(name) > maxNameBytes {
		return
	}
	// ParseAddr allocates when it fails, so skip it for names that end in a letter. "]" ends a bracketed IPv6 address.
	if last := name[len(name)-1]; last <= '9' || last == ']' {
		if _, err := netip.ParseAddr(name); err == nil || last == ']' {
			return
		}
	}
	s.serverName = name
}

// readWebSocketMessage looks in a data message for the framing of a stream multiplexer (Multiplexed), and for the
// handshake of another protocol (Nested). tx.Only is the message's direction.
func (o *Observer) readWebSocketMessage(s *State, f *flow.Flow, tx *websocket.Transaction) {
	const firstControlOpcode = 8
	// s.turns.packets counts the packets since the last pause. A tunnelled connection usually begins after a pause.
	if tx.Opcode >= firstControlOpcode || s.turns.packets > maxReadPackets || s.hasReported(Nested) {
		return
	}
	data := tx.Payload
	if decoded := o.decodeText(data); decoded != nil {
		data = decoded
	}
	if name := s.mux.addPlain(tx.Only, data); name != "" {
		o.report(s, f, Multiplexed, name)
	}
	// An opening is a protocol's first message. A pair consists of matching openings from the two directions.
	if pair, ok := s.openings.add(tx.Only, data); ok {
		o.report(s, f, Nested, pair.protocol.String())
	}
}

// readRequestBody reports a body that begins another protocol. One message must suffice, because tunnels through a web
// server often fetch the reply on another connection.
func (o *Observer) readRequestBody(s *State, f *flow.Flow, request *http.Request) {
	body := request.Body.Data
	if len(body) < socksRequestSize || s.hasReported(Nested) {
		return
	}
	inner := "suo5"
	if !o.isSuo5Frame(body) {
		decoded := o.decodeText(body)
		if decoded != nil {
			body = decoded
		}
		found := findClientOpening(body)
		// An unencoded HTTP request in a body may belong to a batch API call, unless the body is declared as binary.
		mayBeBatch := decoded == nil && matchHTTP(body) != 0 && !hasPrefix(request.Get("content-type"), "application/octet-stream")
		if found == protocolNone || mayBeBatch {
			return
		}
		inner = found.String()
	}
	// s.reported has one bit for each sign that was reported for this flow.
	s.reported |= 1 << Nested
	path, _, _ := bytes.Cut(request.URI, []byte("?"))
	o.Report(f, Finding{
		Sign: Nested, Time: f.Last, Carrier: "http", Inner: inner, Path: string(path[max(0, len(path)-maxNameBytes):]),
	})
}

// findClientOpening returns the protocol whose first client message is at the start of data, or follows a binary
// header. A message that follows text is ignored, because it is only being quoted, as in a log.
func findClientOpening(data []byte) protocol {
	found, offset := findOpening(data)
	isBinary := func(b byte) bool { return b < '\t' }
	switch {
	// found.role has a bit for each side that may send the message, and is 0 if no message was found.
	case found.role&fromClient == 0, offset > 0 && !slices.ContainsFunc(data[:offset], isBinary):
		return protocolNone
	// Accept only messages with enough structure to count without a reply. That includes a complete SOCKS5 request,
	// whose first byte is the version, 5.
	case found.protocol.isDistinctive(), data[offset] == 5 && matchSOCKS5(data[offset:]) != 0:
		return found.protocol
	}
	return protocolNone
}

// isSuo5Frame recognises the framing of the HTTP tunnel suo5, whose key hides the inner protocol: a length, a key of
// one byte, and fields that are XORed with that key. One field is the action, "ac".
func (o *Observer) isSuo5Frame(body []byte) bool {
	const header = 5
	size := int64(binary.BigEndian.Uint32(body))
	if size > int64(len(body)-header) {
		return false
	}
	fields := o.decoded[:min(size, maxEncodedBytes)]
	for i := range fields {
		fields[i] = body[header+i] ^ body[header-1]
	}
	// The action field begins with the length of its name (2), the name, and the length of its value (1) in four bytes.
	return bytes.Contains(fields, []byte("\x02ac\x00\x00\x00\x01"))
}

// decodeText decodes the start of data if it is hexadecimal or Base64, alone or as a form's last field. Otherwise it
// returns nil. The result is valid until the next call.
func (o *Observer) decodeText(data []byte) []byte {
	if separator := bytes.LastIndexByte(data[:min(len(data), maxFormPrefix)], '&'); separator >= 0 {
		data = data[separator+1:]
	}
	name, value, isField := bytes.Cut(data[:min(len(data), maxFieldName+minEncodedBytes)], []byte("="))
	if isField && len(value) >= minEncodedBytes {
		data = data[len(name)+1:]
	}
	text := data[:min(len(data), maxEncodedBytes)]
	isHex := true
	encoding := base64.RawStdEncoding
	length := 0
scan:
	for _, b := range text {
		switch {
		case b >= '0' && b <= '9', b >= 'a' && b <= 'f', b >= 'A' && b <= 'F':
		case b >= 'a' && b <= 'z', b >= 'A' && b <= 'Z', b == '+', b == '/':
			isHex = false
		case b == '-', b == '_':
			isHex = false
			encoding = base64.RawURLEncoding
		case b == '=', b == '%', b == '&', b == '\r', b == '\n':
			break scan
		default:
			return nil
		}
		length++
	}
	if length < minEncodedBytes {
		return nil
	}
	// The text may be cut off anywhere, so whatever precedes an error is used.
	var n int
	if isHex {
		n, _ = hex.Decode(o.decoded[:], text[:length])
	} else {
		n, _ = encoding.Decode(o.decoded[:], text[:length])
	}
	return o.decoded[:n]
}
