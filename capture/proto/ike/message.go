package ike

import (
	"encoding/binary"

	"fengsui/capture/proto/wire"
)

const (
	headerBytes   = 28
	payloadsMax   = 64
	proposalsMax  = 32
	transformsMax = 512
	vendorsMax    = 32
	nonceMax      = 1 << 10
	keyMax        = 2 << 10
	flagV1Encrypt = 1
	protoISAKMP   = 1
	protoAH       = 2
	protoESP      = 3
)

// Payload types of version 1 (RFC 2408 3.1) and version 2 (RFC 7296 3.2). A payload that exists in both versions has
// both of its numbers on one line.
const (
	v1SA, v2SA         = 1, 33
	v1Key, v2Key       = 4, 34
	v1Identity         = 5
	v2IDi, v2IDr       = 35, 36
	v1Nonce, v2Nonce   = 10, 40
	v1Notify, v2Notify = 11, 41
	v1Vendor, v2Vendor = 13, 43
	v2Encrypted        = 46
	v2Fragment         = 53
)

// The attr constants are the attribute numbers of version 1 transforms (RFC 2409 A). The type constants are the
// transform types of version 2.
const (
	attrEncryption       = 1
	attrHash             = 2
	attrAuth             = 3
	attrGroup            = 4
	attrGroupType        = 5
	attrLifetimeType     = 11
	attrLifetimeDuration = 12
	attrPRF              = 13
	attrKeyLength        = 14
	attrFieldSize        = 15

	typeEncryption = 1
	typePRF        = 2
	typeIntegrity  = 3
	typeDH         = 4
)

// Attribute is a chosen or offered property of a security association.
type Attribute struct {
	Name  string // the name used by the rule keyword ike.chosen_sa_attribute
	Value uint32
}

// Proposal is one proposal with its transforms' attributes in their order.
type Proposal struct {
	Number, Protocol uint8
	Transforms       [][]Attribute
}

// Message is a parsed IKE message.
type Message struct {
	Major          uint8
	Exchange       uint8
	Flags          uint8
	InitSPI        uint64
	RespSPI        uint64
	MessageID      uint32
	Encrypted      bool
	Payloads       []uint8
	Proposals      []Proposal
	Key            []byte // the key exchange data, or nil; KeyBytes is its full length
	KeyBytes       int
	Nonce          []byte
	NonceBytes     int
	Identity       []byte
	Vendors        [][]byte
	Notify         []uint16
	protocolsKnown bool // every proposal's protocol is one we know
	proposalsValid bool // every proposal has as many transforms as it declares, and at least one
	numTransforms  int
}

// v1Names maps version 1 attributes to their names in the rule language. It is read-only.
var v1Names = map[uint16]string{
	attrEncryption:       "alg_enc",
	attrHash:             "alg_hash",
	attrAuth:             "alg_auth",
	attrGroup:            "alg_dh",
	attrGroupType:        "sa_group_type",
	attrLifetimeType:     "sa_life_type",
	attrLifetimeDuration: "sa_life_duration",
	attrPRF:              "alg_prf",
	attrKeyLength:        "sa_key_length",
	attrFieldSize:        "sa_field_size",
}

// v2Names is indexed by version 2 transform type. It is read-only.
var v2Names = [...]string{typeEncryption: "alg_enc", typePRF: "alg_prf", typeIntegrity: "alg_auth", typeDH: "alg_dh"}

// isPlausibleHeader reports whether b has a plausible IKE header.
func isPlausibleHeader(b []byte) bool {
	// The initiator's SPI must not be zero, and the length field must equal the size of the datagram.
	if len(b) < headerBytes || binary.BigEndian.Uint64(b) == 0 ||
		uint64(binary.BigEndian.Uint32(b[24:])) != uint64(len(b)) {
		return false
	}
	// The type of the first payload and the exchange type must be in the ranges of the major version, which is the
	// upper half of byte 17.
	next, exchange := b[16], b[18]
	switch b[17] >> 4 {
	case 1:
		isBasicExchange := exchange <= 6
		if next >= 128 { // a payload type for private use
			return isBasicExchange
		}
		isDomainExchange := exchange >= 32 && exchange <= 34 // such as quick mode
		return next <= 33 && (isBasicExchange || isDomainExchange)
	case 2:
		validPayload := next == 0 || (next >= v2SA && next <= 60)
		return validPayload && exchange >= 34 && exchange <= 44
	}
	return false
}

// parse parses a datagram. It returns false if the datagram is truncated or malformed.
func (m *Message) parse(b []byte) bool {
	r := wire.NewReader(b)
	m.InitSPI, m.RespSPI = r.BE64(), r.BE64()
	next := r.U8()
	m.Major = r.U8() >> 4
	m.Exchange, m.Flags, m.MessageID = r.U8(), r.U8(), r.BE32()
	size := r.BE32()
	if r.Short() || int64(size) != int64(len(b)) {
		return false
	}
	m.protocolsKnown = true
	m.proposalsValid = true
	if m.Major == 1 && m.Flags&flagV1Encrypt != 0 {
		m.Encrypted = true
		return true
	}
	for next != 0 && len(m.Payloads) < payloadsMax {
		kind := next
		m.Payloads = append(m.Payloads, kind)
		if m.Major == 2 && (kind == v2Encrypted || kind == v2Fragment) {
			m.Encrypted = true
			return true
		}
		next = r.U8()
		r.Skip(1)
		// The length includes the 4-byte generic payload header.
		body := r.Bytes(int(r.BE16()) - 4)
		if r.Short() {
			return false
		}
		if !m.parsePayload(kind, body) {
			return false
		}
	}
	return true
}

// parsePayload reads the body of one payload, and reports whether it is well formed.
//
// wire.Keep returns a copy of limited length. nonceMax also serves as the limit for identities and vendor IDs.
//
// The key of version 2 and the identities follow a 4-byte header, which is skipped. Of a notification, only the message
// type is kept. It is at offset 6 in version 1, and at offset 2 in version 2.
func (m *Message) parsePayload(kind uint8, b []byte) bool {
	isV2 := m.Major == 2
	switch {
	case !isV2 && kind == v1SA:
		if len(b) < 8 {
			return false
		}
		return m.parseProposals(b[8:]) // skip the domain of interpretation and the situation
	case isV2 && kind == v2SA:
		return m.parseProposals(b)
	case !isV2 && kind == v1Key:
		m.Key, _ = wire.Keep(b, keyMax)
		m.KeyBytes = len(b)
	case isV2 && kind == v2Key:
		if len(b) < 4 {
			return false
		}
		m.Key, _ = wire.Keep(b[4:], keyMax)
		m.KeyBytes = len(b) - 4
	case !isV2 && kind == v1Nonce, isV2 && kind == v2Nonce:
		m.Nonce, _ = wire.Keep(b, nonceMax)
		m.NonceBytes = len(b)
	case !isV2 && kind == v1Identity, isV2 && (kind == v2IDi || kind == v2IDr):
		if len(b) < 4 {
			return false
		}
		m.Identity, _ = wire.Keep(b[4:], nonceMax)
	case !isV2 && kind == v1Vendor, isV2 && kind == v2Vendor:
		if len(m.Vendors) < vendorsMax {
			v, _ := wire.Keep(b, nonceMax)
			m.Vendors = append(m.Vendors, v)
		}
	case !isV2 && kind == v1Notify:
		if len(b) < 8 {
			return false
		}
		m.Notify = append(m.Notify, binary.BigEndian.Uint16(b[6:]))
	case isV2 && kind == v2Notify:
		if len(b) < 4 {
			return false
		}
		m.Notify = append(m.Notify, binary.BigEndian.Uint16(b[2:]))
	}
	return true
}

// parseProposals reads the proposal substructures of a security association payload. Each proposal, and each transform
// in it, begins with a 4-byte generic header: two bytes that are skipped, and a length that includes the header.
func (m *Message) parseProposals(b []byte) bool {
	r := wire.NewReader(b)
	for r.Len() > 0 && len(m.Proposals) < proposalsMax {
		r.Skip(2)
		proposalReader := wire.NewReader(r.Bytes(int(r.BE16()) - 4))
		p := Proposal{Number: proposalReader.U8(), Protocol: proposalReader.U8()}
		spiSize, declaredTransforms := proposalReader.U8(), proposalReader.U8()
		proposalReader.Skip(int(spiSize))
		if r.Short() || proposalReader.Short() {
			return false
		}
		for proposalReader.Len() > 0 && m.numTransforms < transformsMax {
			proposalReader.Skip(2)
			body := proposalReader.Bytes(int(proposalReader.BE16()) - 4)
			if proposalReader.Short() {
				return false
			}
			attributes, ok := m.parseTransform(body)
			if !ok {
				return false
			}
			p.Transforms = append(p.Transforms, attributes)
			m.numTransforms++
		}
		// The known protocols are ISAKMP, AH, ESP and IPComp (4).
		m.protocolsKnown = m.protocolsKnown && p.Protocol >= protoISAKMP && p.Protocol <= 4
		m.proposalsValid = m.proposalsValid && declaredTransforms > 0 && int(declaredTransforms) == len(p.Transforms)
		m.Proposals = append(m.Proposals, p)
	}
	return true
}

// parseTransform parses the part of a transform that follows its generic header. That part has four fixed bytes and
// then a list of attributes. In version 2, the fixed bytes hold the transform's type and ID, which become the first
// attribute of the result. In version 1, they are skipped. Attributes that have no name in the rule language are left
// out.
func (m *Message) parseTransform(b []byte) (list []Attribute, ok bool) {
	r := wire.NewReader(b)
	if m.Major == 2 {
		kind := r.U8()
		r.Skip(1)
		id := r.BE16()
		if int(kind) < len(v2Names) && v2Names[kind] != "" {
			list = append(list, Attribute{Name: v2Names[kind], Value: uint32(id)})
		}
	} else {
		r.Skip(4)
	}
	for r.Len() > 0 && !r.Short() {
		kind := r.BE16()
		var value uint32
		// The top bit marks a two-byte value. Without it, a length and a value of that length follow.
		if kind&0x8000 != 0 {
			value = uint32(r.BE16())
		} else {
			for _, c := range r.Bytes(int(r.BE16())) {
				value = value<<8 | uint32(c)
			}
		}
		number := kind & 0x7fff
		name := ""
		if m.Major != 2 {
			name = v1Names[number]
		} else if number == attrKeyLength { // the only attribute that version 2 defines
			name = "sa_key_length"
		}
		if name != "" {
			list = append(list, Attribute{Name: name, Value: value})
		}
	}
	return list, !r.Short()
}
