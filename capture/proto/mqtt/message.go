package mqtt

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/wire"
)

// Packet types (mqtt-v5.0-os 2.1.2).
const (
	Unassigned = iota
	Connect
	Connack
	Publish
	Puback
	Pubrec
	Pubrel
	Pubcomp
	Subscribe
	Suback
	Unsubscribe
	Unsuback
	Pingreq
	Pingresp
	Disconnect
	Auth
)

// These limit how much of a packet or a transaction is kept. packetMax is in bytes. headerMax is the size of the
// longest fixed header: one byte of type and flags, and four of length.
const (
	packetMax     = 128 << 10
	topicsMax     = 256
	propertiesMax = 64
	headerMax     = 5
)

// Connection flags (mqtt-v5.0-os 3.1.2.3).
const (
	FlagCleanSession = 0x02
	FlagWill         = 0x04
	FlagWillRetain   = 0x20
	FlagPassword     = 0x40
	FlagUsername     = 0x80
)

// Property is an MQTT 5 property. A number is in Num, a string or binary data in Data, and a name-value pair in Name
// and Data.
type Property struct {
	ID   uint8
	Num  uint32
	Name []byte
	Data []byte
}

// Identifiers of the properties that events include (mqtt-v5.0-os 2.2.2.2).
const (
	PropAuthMethod      = 0x15
	PropServerReference = 0x1c
	PropReasonString    = 0x1f
	PropUser            = 0x26
)

// Opening holds the fields of a CONNECT packet, which opens a session.
type Opening struct {
	Protocol    []byte // "MQTT", "MQIsdp"
	Flags       uint8
	KeepAlive   uint16 // seconds
	ClientID    []byte
	WillTopic   []byte
	WillMessage []byte
	Username    []byte
	Password    []byte
}

// Message is one packet.
type Message struct {
	Type  uint8
	Flags uint8 // low four bits of the first byte
	Dir   flow.Direction
	ID    uint16 // packet identifier, 0 when it has none
	// Reasons holds the reason codes. SUBACK and UNSUBACK have one for each topic.
	Reasons []uint8
	Props   []Property

	Connect        *Opening // CONNECT only
	SessionPresent bool     // CONNACK only
	Topics         [][]byte // SUBSCRIBE and UNSUBSCRIBE, or the single topic of PUBLISH
	Payload        []byte   // PUBLISH only; may be truncated
	PayloadBytes   int64    // PUBLISH only; size of the payload as sent
}

// QoS returns the quality of service from the fixed header.
func (m *Message) QoS() uint8 { return m.Flags >> 1 & 3 }

// Dup reports whether the DUP flag is set, which marks a retransmission.
func (m *Message) Dup() bool { return m.Flags&8 != 0 }

// Retain reports whether the RETAIN flag is set.
func (m *Message) Retain() bool { return m.Flags&1 != 0 }

// packetSize returns the total size of a packet from its fixed header. It returns 0 if more bytes are needed, and -1 if
// the length field has more than four bytes.
func packetSize(b []byte) int64 {
	n := int64(0)
	for i := 1; i < headerMax; i++ {
		if i >= len(b) {
			return 0
		}
		n |= int64(b[i]&0x7f) << (7 * (i - 1))
		if b[i]&0x80 == 0 {
			return n + int64(i) + 1
		}
	}
	return -1
}

// reader reads MQTT's data types.
type reader struct{ wire.Reader }

// readPrefixed reads and copies a field with a two-byte length prefix.
func (r *reader) readPrefixed() []byte {
	return append([]byte(nil), r.Bytes(int(r.BE16()))...)
}

// varint reads a number of one to four bytes.
func (r *reader) varint() (n uint32) {
	for i := range 4 {
		c := r.U8()
		n |= uint32(c&0x7f) << (7 * i)
		if c&0x80 == 0 {
			return n
		}
	}
	r.Skip(-1) // too long, so put the reader into its error state
	return 0
}

// properties reads the properties of MQTT 5, and appends them to list. ok is false if they are malformed.
func (r *reader) properties(list []Property) (all []Property, ok bool) {
	// The properties have a length prefix. Short reports whether a read went past the end.
	b := r.Bytes(int(r.varint()))
	if r.Short() {
		return list, false
	}
	in := reader{wire.NewReader(b)}
	for in.Len() > 0 {
		p := Property{ID: in.U8()}
		// The identifier determines the type of the value (mqtt-v5.0-os 2.2.2.2).
		switch p.ID {
		case 0x01, 0x17, 0x19, 0x24, 0x25, 0x28, 0x29, 0x2a:
			p.Num = uint32(in.U8())
		case 0x13, 0x21, 0x22, 0x23:
			p.Num = uint32(in.BE16())
		case 0x02, 0x11, 0x18, 0x27:
			p.Num = in.BE32()
		case 0x0b:
			p.Num = in.varint()
		case 0x03, 0x08, 0x09, 0x12, PropAuthMethod, 0x16, 0x1a, PropServerReference, PropReasonString:
			p.Data = in.readPrefixed()
		case PropUser:
			p.Name = in.readPrefixed()
			p.Data = in.readPrefixed()
		default:
			return list, false
		}
		if in.Short() {
			return list, false
		}
		if len(list) < propertiesMax {
			list = append(list, p)
		}
	}
	return list, true
}

// parse parses the part of a packet after its fixed header, and returns false if it is malformed. version is the
// session's protocol level, which CONNECT sets. truncated is true if bytes are missing at the end, and missing is their
// number. payloadLimit bounds how much of a published payload is kept.
func (m *Message) parse(b []byte, truncated bool, missing int64, version *uint8, payloadLimit int) bool {
	r := reader{wire.NewReader(b)}
	ok := true
	readProperties := func() {
		if *version >= 5 && ok {
			m.Props, ok = r.properties(m.Props)
		}
	}
	switch m.Type {
	case Connect:
		ok = m.parseConnect(&r, version)
	case Connack:
		m.SessionPresent = r.U8()&1 != 0
		m.Reasons = []uint8{r.U8()}
		// parse properties only if bytes remain, because the version is unknown if CONNECT was not seen
		if r.Len() > 0 {
			readProperties()
		}
	case Publish:
		m.Topics = [][]byte{r.readPrefixed()}
		if m.QoS() > 0 {
			m.ID = r.BE16()
		}
		readProperties()
		m.PayloadBytes = int64(r.Len()) + missing
		// Keep copies at most payloadLimit bytes.
		m.Payload, _ = wire.Keep(r.Rest(), payloadLimit)
	case Puback, Pubrec, Pubrel, Pubcomp:
		m.ID = r.BE16()
		m.parseReason(&r, *version, readProperties)
	case Subscribe, Unsubscribe:
		m.ID = r.BE16()
		readProperties()
		// Read topics to the end of the packet. A truncated packet may end in the middle of a topic.
		for ok && r.Len() > 0 && !(truncated && r.Short()) {
			topic := r.readPrefixed()
			if m.Type == Subscribe {
				// Skip the subscription options.
				r.Skip(1)
			}
			if len(m.Topics) < topicsMax && !r.Short() {
				m.Topics = append(m.Topics, topic)
			}
		}
	case Suback, Unsuback:
		m.ID = r.BE16()
		readProperties()
		m.Reasons, _ = wire.Keep(r.Rest(), topicsMax)
	case Disconnect, Auth:
		m.parseReason(&r, *version, readProperties)
	}
	// Reading past the end is an error only if the packet is complete.
	return ok && (truncated || !r.Short())
}

// parseReason parses the reason code and properties of MQTT 5. Both are optional, and the reason code defaults to 0.
func (m *Message) parseReason(r *reader, version uint8, readProperties func()) {
	if version < 5 {
		return
	}
	m.Reasons = []uint8{0}
	if r.Len() > 0 {
		m.Reasons[0] = r.U8()
		if r.Len() > 0 {
			readProperties()
		}
	}
}

// parseConnect parses a CONNECT packet (section 3.1 of all specifications).
func (m *Message) parseConnect(r *reader, version *uint8) bool {
	c := &Opening{Protocol: r.readPrefixed()}
	*version = r.U8() & 0x7f // the top bit marks a bridge, which is a connection between brokers
	c.Flags = r.U8()
	c.KeepAlive = r.BE16()
	ok := true
	if *version >= 5 {
		m.Props, ok = r.properties(nil)
	}
	c.ClientID = r.readPrefixed()
	if c.Flags&FlagWill != 0 {
		if *version >= 5 && ok {
			m.Props, ok = r.properties(m.Props)
		}
		c.WillTopic, c.WillMessage = r.readPrefixed(), r.readPrefixed()
	}
	// MQTT 3.1 lets a client set the user name or password flag and omit the field.
	if c.Flags&FlagUsername != 0 && (*version > 3 || r.Len() > 0) {
		c.Username = r.readPrefixed()
	}
	if c.Flags&FlagPassword != 0 && (*version > 3 || r.Len() > 0) {
		c.Password = r.readPrefixed()
	}
	m.Connect = c
	return ok
}
