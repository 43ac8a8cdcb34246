package sip

import (
	"bytes"
	"slices"
	"strconv"

	"fengsui/capture/proto/line"
)

const (
	headerBytesMax     = 64 << 10
	fieldsMax          = 200
	fieldBytesMax      = 8 << 10
	storedBodyBytesMax = 16 << 10
	methodBytesMax     = 32
	codeDigits         = 3
)

// Field is one header field.
type Field struct {
	Name  string // lower case, with compact forms expanded; "" if longer than any known name
	Value []byte // unfolded, without surrounding white space
}

// Message is one request or response.
type Message struct {
	Request   bool
	Line      []byte // start line without line end
	Method    []byte // requests only
	URI       []byte
	Code      []byte // responses only; three digits
	Reason    []byte
	Version   []byte // "SIP/2.0"
	Fields    []Field
	Body      []byte // the first bytes of the body
	BodyBytes uint64 // total body bytes seen
	SDP       *SDP   // nil when there is none
}

// parseStartLine parses the first line, and reports whether it is a valid SIP start line.
func (m *Message) parseStartLine(b []byte) bool {
	m.Line = bytes.Clone(b)
	b = m.Line
	// A response begins with the version. HasFold tests for a prefix, ignoring case.
	if line.HasFold(b, "SIP/") {
		version, rest, ok := bytes.Cut(b, []byte{' '})
		code, reason, _ := bytes.Cut(rest, []byte{' '})
		m.Version = version
		m.Code = code
		m.Reason = reason
		_, err := strconv.ParseUint(string(code), 10, 16)
		return ok && err == nil && len(code) == codeDigits
	}
	m.Request = true
	method, rest, ok := bytes.Cut(b, []byte{' '})
	uri, version, hasVersion := bytes.Cut(rest, []byte{' '})
	m.Method = method
	m.URI = uri
	m.Version = bytes.TrimSpace(version)
	return ok && hasVersion && isMethodToken(method) && len(uri) > 0 && line.HasFold(m.Version, "SIP/")
}

// isMethodToken reports whether b is a valid method name.
func isMethodToken(b []byte) bool {
	for _, c := range b {
		isAlphanumeric := 'A' <= c && c <= 'Z' || 'a' <= c && c <= 'z' || '0' <= c && c <= '9'
		isPunctuation := c == '-' || c == '_' || c == '.' || c == '!'
		if !isAlphanumeric && !isPunctuation {
			return false
		}
	}
	return len(b) > 0 && len(b) <= methodBytesMax
}

// parseHeaders parses header fields up to an empty line or the end of b.
func (m *Message) parseHeaders(b []byte) {
	for len(b) > 0 {
		var l []byte
		l, b, _ = bytes.Cut(b, []byte{'\n'})
		l = bytes.TrimRight(l, "\r")
		if len(l) == 0 {
			return
		}
		// A line that begins with white space continues the previous field.
		if (l[0] == ' ' || l[0] == '\t') && len(m.Fields) > 0 {
			f := &m.Fields[len(m.Fields)-1]
			l = bytes.TrimSpace(l)
			if len(l) > 0 && len(f.Value)+len(l) < fieldBytesMax {
				// Capping the capacity makes append copy the value instead of writing in place.
				f.Value = append(append(f.Value[:len(f.Value):len(f.Value)], ' '), l...)
			}
			continue
		}
		name, value, ok := bytes.Cut(l, []byte{':'})
		if !ok {
			continue
		}
		canonical := canonicalName(bytes.TrimRight(name, " \t"))
		if len(m.Fields) >= fieldsMax && !m.canExceedFieldLimit(canonical) {
			continue
		}
		value, _ = line.Clip(bytes.TrimSpace(value), fieldBytesMax)
		m.Fields = append(m.Fields, Field{Name: canonical, Value: value})
	}
}

// canExceedFieldLimit reports whether a field may be added although fieldsMax is reached. Each field that rules or
// framing depend on may be added once, so that padding cannot hide it.
func (m *Message) canExceedFieldLimit(name string) bool {
	switch name {
	case "from", "to", "via", "user-agent", "content-type", "content-length":
		return !slices.ContainsFunc(m.Fields[fieldsMax:], func(f Field) bool { return f.Name == name })
	}
	return false
}

// canonicalName returns a field name in lower case, with compact forms expanded (RFC 3261 7.3.3 and later
// registrations).
func canonicalName(b []byte) string {
	const nameBytesMax = 64 // longer than any known name
	if len(b) > nameBytesMax {
		return ""
	}
	if len(b) == 1 {
		const lowerCaseBit = 0x20
		switch b[0] | lowerCaseBit {
		case 'a':
			return "accept-contact"
		case 'b':
			return "referred-by"
		case 'c':
			return "content-type"
		case 'd':
			return "request-disposition"
		case 'e':
			return "content-encoding"
		case 'f':
			return "from"
		case 'i':
			return "call-id"
		case 'j':
			return "reject-contact"
		case 'k':
			return "supported"
		case 'l':
			return "content-length"
		case 'm':
			return "contact"
		case 'o':
			return "event"
		case 'r':
			return "refer-to"
		case 's':
			return "subject"
		case 't':
			return "to"
		case 'u':
			return "allow-events"
		case 'v':
			return "via"
		case 'x':
			return "session-expires"
		}
	}
	return string(bytes.ToLower(b))
}

// Nth returns the value of the i-th field with the given name, which must be in long, lower-case form.
func (m *Message) Nth(name string, i int) ([]byte, bool) {
	for k := range m.Fields {
		if m.Fields[k].Name == name {
			if i == 0 {
				return m.Fields[k].Value, true
			}
			i--
		}
	}
	return nil, false
}

// Get returns the value of the first field of a name, nil when there is none.
func (m *Message) Get(name string) []byte {
	v, _ := m.Nth(name, 0)
	return v
}

// contentLength returns the declared length of the body, or -1 if it is missing or invalid.
func (m *Message) contentLength() int64 {
	v, ok := m.Nth("content-length", 0)
	if !ok {
		return -1
	}
	n, err := strconv.ParseUint(string(v), 10, 32)
	if err != nil {
		return -1
	}
	return int64(n)
}

// user returns the user name from the message's authorization header (RFC 3261 22).
func (m *Message) user() []byte {
	prefix := []byte(`username="`)
	for _, name := range [...]string{"authorization", "proxy-authorization"} {
		value := m.Get(name)
		// Search in place. Converting the value to lower case first would shift the offsets, because the conversion
		// replaces each invalid byte with a longer sequence.
		for i := 0; i+len(prefix) <= len(value); i++ {
			if bytes.EqualFold(value[i:i+len(prefix)], prefix) {
				user, _, _ := bytes.Cut(value[i+len(prefix):], []byte{'"'})
				return user
			}
		}
	}
	return nil
}

// extractSDP sets m.SDP if the body contains a session description.
func (m *Message) extractSDP() {
	contentType := m.Get("content-type")
	kind, _, _ := bytes.Cut(bytes.ToLower(contentType), []byte{';'})
	kind = bytes.TrimSpace(kind)
	switch {
	case string(kind) == "application/sdp":
		m.SDP = parseSDP(m.Body)
	case bytes.HasPrefix(kind, []byte("multipart/")):
		_, boundary, ok := bytes.Cut(contentType, []byte("boundary="))
		boundary, _, _ = bytes.Cut(boundary, []byte{';'})
		boundary = bytes.Trim(boundary, "\" \t")
		if !ok || len(boundary) == 0 {
			return
		}
		// Use the first part whose content type is SDP.
		rest := m.Body
		for {
			_, after, found := bytes.Cut(rest, append([]byte("--"), boundary...))
			if !found {
				return
			}
			part, _, _ := bytes.Cut(after, append([]byte("--"), boundary...))
			// The part's headers begin on the line after the boundary. inner is used only to parse them.
			var inner Message
			if at := bytes.IndexByte(part, '\n'); at >= 0 {
				inner.parseHeaders(part[at+1:])
			}
			bodyStart := findBodyStart(part, 0)
			if bodyStart >= 0 && bytes.Contains(bytes.ToLower(inner.Get("content-type")), []byte("application/sdp")) {
				m.SDP = parseSDP(part[bodyStart:])
				return
			}
			rest = after
		}
	}
}

// findBodyStart returns the offset after the first empty line, or -1 if there is none. from is the number of bytes
// already searched.
func findBodyStart(b []byte, from int) int {
	// Start three bytes early, because "\n\r\n" may straddle the end of the bytes already searched.
	for i := max(from-3, 0); i < len(b); i++ {
		k := bytes.IndexByte(b[i:], '\n')
		if k < 0 {
			return -1
		}
		i += k
		rest := b[i+1:]
		if len(rest) > 0 && rest[0] == '\n' {
			return i + 2
		}
		if len(rest) > 1 && rest[0] == '\r' && rest[1] == '\n' {
			return i + 3
		}
	}
	return -1
}
