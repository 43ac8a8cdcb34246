package krb5

import (
	"errors"

	"fengsui/capture/proto/ber"
)

// Message types (RFC 4120 7.5.7).
const (
	ASRequest  = 10
	ASReply    = 11
	TGSRequest = 12
	TGSReply   = 13
	APRequest  = 14
	APReply    = 15
	Error      = 30
)

// Message holds the parsed fields of one Kerberos message.
type Message struct {
	Type         uint32
	Client       [][]byte // parts of the client's name
	Server       [][]byte // parts of the service's name
	Realm        []byte
	Offered      []int32 // encryption types of a request
	Encryption   int32   // encryption type of a reply
	Ticket       int32   // encryption type of the ticket in a reply
	HasEncrypted bool    // Encryption and Ticket are set
	ErrorCode    uint32
	HasError     bool
	Text         []byte // error text
}

// ErrMalformed is returned for data that is not a message of a supported type.
var ErrMalformed = errors.New("not a Kerberos message")

// Parse reads a message.
func (m *Message) Parse(b []byte) error {
	r := ber.NewReader(b)
	e, err := r.Next()
	// The top three bits of the identifier must mark a constructed application tag. The tag's number is the message
	// type.
	if err != nil || e.ID&0xe0 != ber.Application(0) {
		return ErrMalformed
	}
	body, ok := innerSequence(&e)
	if !ok {
		return ErrMalformed
	}
	*m = Message{Type: e.Tag}
	switch m.Type {
	case ASRequest, TGSRequest:
		ok = m.parseRequest(body)
	case ASReply, TGSReply:
		ok = m.parseReply(body)
	case Error:
		ok = m.parseError(body)
	default:
		// AP messages are valid, but their fields are not parsed.
		ok = m.Type == APRequest || m.Type == APReply
	}
	if !ok {
		return ErrMalformed
	}
	return nil
}

// innerSequence returns a reader for the sequence inside an element.
func innerSequence(e *ber.Element) (ber.Reader, bool) {
	r := e.Inside()
	seq, ok := r.Optional(ber.Sequence)
	if !ok {
		return ber.Reader{}, false
	}
	return seq.Inside(), true
}

// forEachField calls visit for each tagged field of a sequence. It returns false if a field is malformed or visit
// returns false.
func forEachField(r ber.Reader, visit func(tag uint32, e *ber.Element) bool) bool {
	var e ber.Element // outside the loop, because it escapes
	for r.More() {
		var err error
		e, err = r.Next()
		if err != nil {
			return false
		}
		if !visit(e.Tag, &e) {
			return false
		}
	}
	return true
}

// parseRequest reads a KDC-REQ (RFC 4120 5.4.1). Field 4 is the request body, whose fields include cname (1), realm
// (2), sname (3) and etype (8).
func (m *Message) parseRequest(body ber.Reader) bool {
	found := false
	valid := forEachField(body, func(tag uint32, e *ber.Element) bool {
		if tag != 4 {
			return true
		}
		found = true
		fields, ok := innerSequence(e)
		return ok && forEachField(fields, func(tag uint32, e *ber.Element) bool {
			switch tag {
			case 1:
				m.Client = parsePrincipalName(e)
			case 2:
				m.Realm = parseString(e)
			case 3:
				m.Server = parsePrincipalName(e)
			case 8:
				list, _ := innerSequence(e)
				for list.More() && len(m.Offered) < etypesMax {
					t, err := list.Expect(ber.Integer)
					if err != nil {
						return false
					}
					n, _ := t.Int()
					m.Offered = append(m.Offered, int32(n))
				}
			}
			return true
		})
	})
	return valid && found
}

// parseReply reads a KDC-REP (RFC 4120 5.4.2): crealm (3), cname (4), ticket (5) and enc-part (6). The ticket has its
// own sname (2) and enc-part (3).
func (m *Message) parseReply(body ber.Reader) bool {
	return forEachField(body, func(tag uint32, e *ber.Element) bool {
		switch tag {
		case 3:
			m.Realm = parseString(e)
		case 4:
			m.Client = parsePrincipalName(e)
		case 5:
			r := e.Inside()
			ticket, ok := r.Optional(ber.Application(1))
			if !ok {
				return false
			}
			fields, ok := innerSequence(&ticket)
			return ok && forEachField(fields, func(tag uint32, e *ber.Element) bool {
				switch tag {
				case 2:
					m.Server = parsePrincipalName(e)
				case 3:
					m.Ticket = parseEncryptionType(e)
				}
				return true
			})
		case 6:
			m.Encryption = parseEncryptionType(e)
			m.HasEncrypted = true
		}
		return true
	})
}

// parseError reads a KRB-ERROR (RFC 4120 5.9.1): error-code (6), crealm (7), cname (8), realm (9), sname (10) and
// e-text (11).
func (m *Message) parseError(body ber.Reader) bool {
	return forEachField(body, func(tag uint32, e *ber.Element) bool {
		switch tag {
		case 6:
			r := e.Inside()
			code, err := r.Expect(ber.Integer)
			if err != nil {
				return false
			}
			n, _ := code.Uint()
			m.ErrorCode = uint32(n)
			m.HasError = true
		case 7:
			m.Realm = parseString(e)
		case 8:
			m.Client = parsePrincipalName(e)
		case 9:
			if m.Realm == nil {
				m.Realm = parseString(e)
			}
		case 10:
			m.Server = parsePrincipalName(e)
		case 11:
			m.Text = parseString(e)
		}
		return true
	})
}

// parseString returns the string inside a tagged field.
func parseString(e *ber.Element) []byte {
	r := e.Inside()
	s, err := r.Next()
	if err != nil {
		return nil
	}
	b := s.Octets()
	return append([]byte{}, b[:min(len(b), stringBytesMax)]...)
}

// parsePrincipalName returns the parts of a principal name (RFC 4120 5.2.2).
func parsePrincipalName(e *ber.Element) (parts [][]byte) {
	fields, _ := innerSequence(e)
	forEachField(fields, func(tag uint32, e *ber.Element) bool {
		if tag != 1 {
			return true
		}
		list, _ := innerSequence(e)
		for list.More() && len(parts) < namePartsMax {
			s, err := list.Next()
			if err != nil {
				return false
			}
			b := s.Octets()
			parts = append(parts, append([]byte{}, b[:min(len(b), stringBytesMax)]...))
		}
		return true
	})
	return parts
}

// parseEncryptionType returns the encryption type of an EncryptedData element (RFC 4120 5.2.9).
func parseEncryptionType(e *ber.Element) (n int32) {
	fields, _ := innerSequence(e)
	forEachField(fields, func(tag uint32, e *ber.Element) bool {
		if tag == 0 {
			r := e.Inside()
			if t, err := r.Expect(ber.Integer); err == nil {
				v, _ := t.Int()
				n = int32(v)
			}
		}
		return true
	})
	return n
}
