package krb5

import (
	"bytes"
	"encoding/binary"
	"slices"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Parser parses one flow. It implements proto.Parser.
type Parser struct {
	datagram bool
	// pending holds the unanswered requests, oldest first. Over TCP, a client may send several before it reads an answer.
	pending      [maxPendingRequests]request // an array, so that a Parser stays comparable
	pendingCount int
	answered     request // the last request that got an answer
	// lost is set for a direction whose message boundary is unknown, as after a gap.
	lost [2]bool
	// bytesToSkip is, for each direction, the remaining length of a message that is oversized or was cut by a gap.
	bytesToSkip [2]int
}

// maxPendingRequests limits Parser.pending. The oldest request is dropped.
const maxPendingRequests = 16

// request holds the facts of a request that an error does not repeat.
type request struct {
	kind   uint32
	client string
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser.
func New(datagram bool) proto.Parser { return &Parser{datagram: datagram} }

// Recognise is the proto.Recogniser of Kerberos. The application tag, version and message type must be consistent. If
// TCP data is too short to decide, Recognise waits for more only if either end uses port 88, the Kerberos port.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if !p.Datagram {
		// Over TCP, a 4-byte length comes first. Reject one that is far above messageMax.
		if len(b) > 0 && b[0] != 0 {
			return proto.No
		}
		if len(b) > 1 && b[1] > messageMax>>16 {
			return proto.No
		}
		if len(b) < lengthPrefixBytes+1 {
			if p.Port(88) {
				return proto.Maybe
			}
			return proto.No
		}
		b = b[lengthPrefixBytes:]
	}
	kind, ok, needMore := parseHeader(b)
	switch {
	case needMore && p.Port(88) && !p.Datagram:
		return proto.Maybe
	case !ok:
		return proto.No
	}
	// A request to the client, or a reply to the server, means that the flow's sides are swapped.
	isRequest := kind == ASRequest || kind == TGSRequest || kind == APRequest
	toClient := p.Dir == flow.ToClient
	if isRequest == toClient {
		return proto.Reversed
	}
	return proto.Yes
}

// parseHeader checks the start of a message: an application tag, a sequence, version 5, and a type equal to the tag.
// needMore is true if b is too short to decide.
func parseHeader(b []byte) (kind byte, ok, needMore bool) {
	if len(b) == 0 {
		return 0, false, true
	}
	// 0x60 marks a constructed application tag, whose number is the message type.
	kind = b[0] &^ 0x60
	isApplicationTag := b[0]&0xe0 == 0x60
	if !isKnownMessageType(kind) || !isApplicationTag {
		return 0, false, false
	}
	// Two length fields follow: that of the message, and that of the sequence inside it. Each pass skips one
	// length field. The sequence tag stands between the two.
	const sequenceTag = 0x30
	at := 1
	for _, sequenceTagFollows := range [...]bool{true, false} {
		if at >= len(b) {
			return 0, false, true
		}
		n := b[at]
		at++
		// In the long form of a length, the low bits give the number of bytes that follow. Only 1 to 4 bytes are
		// accepted.
		if n >= 0x80 {
			if n == 0x80 || n > 0x84 {
				return 0, false, false
			}
			at += int(n & 0x7f)
		}
		if sequenceTagFollows {
			if at >= len(b) {
				return 0, false, true
			}
			if b[at] != sequenceTag {
				return 0, false, false
			}
			at++
		}
	}
	// The two fields that are checked below take 5 bytes each.
	if len(b) < at+10 {
		return 0, false, true
	}
	v := b[at:]
	tag := byte(0xa0)
	if kind == ASRequest || kind == TGSRequest {
		tag = 0xa1
	}
	// Expect two tagged one-byte integers: the version 5, then the message type. Their tags are [1] and [2] in a KDC
	// request, and [0] and [1] otherwise.
	const fieldLen, integerTag, integerLen, version = 3, 2, 1, 5
	ok = [10]byte(v) == [10]byte{
		tag, fieldLen, integerTag, integerLen, version,
		tag + 1, fieldLen, integerTag, integerLen, kind,
	}
	return kind, ok, false
}

func isKnownMessageType(kind byte) bool {
	switch kind {
	case ASRequest, ASReply, TGSRequest, TGSReply, APRequest, APReply, Error:
		return true
	}
	return false
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.datagram {
		p.parseMessage(c, dir, b)
		return len(b), proto.Continue
	}
	consumed := 0
	for consumed < len(b) {
		rest := b[consumed:]
		if p.bytesToSkip[dir] > 0 {
			n := min(p.bytesToSkip[dir], len(rest))
			p.bytesToSkip[dir] -= n
			consumed += n
			continue
		}
		if len(rest) < lengthPrefixBytes {
			break
		}
		n := int64(binary.BigEndian.Uint32(rest))
		// The message boundary is unknown. Discard the data unless it begins with a plausible length and header.
		if p.lost[dir] {
			if _, ok, _ := parseHeader(rest[lengthPrefixBytes:]); !ok || n > messageMax {
				return len(b), proto.Continue
			}
			p.lost[dir] = false
		}
		if n > messageMax { // the top bit is reserved; other lengths this large are corrupt or hostile
			c.Malformed++
			p.reportMalformed(c, dir)
			if n >= 1<<31 {
				p.lost[dir] = true
				return len(b), proto.Continue
			}
			p.bytesToSkip[dir] = int(n)
			consumed += lengthPrefixBytes
			continue
		}
		if int64(len(rest)-lengthPrefixBytes) < n {
			break
		}
		p.parseMessage(c, dir, rest[lengthPrefixBytes:lengthPrefixBytes+int(n)])
		// The message is complete, so ask for the raw stream up to here to be matched against the rules.
		c.Flush[dir] = true
		consumed += lengthPrefixBytes + int(n)
	}
	return consumed, proto.Continue
}

// parseMessage parses one message and creates its transaction. OneSide and Only say that the transaction has data in
// direction dir only, and Touch schedules it for inspection. AP messages get no transaction.
func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, b []byte) {
	t := &Transaction{}
	t.SetOneSide(dir)
	if err := t.Parse(b); err != nil {
		c.Malformed++
		p.reportMalformed(c, dir)
		return
	}
	switch t.Type {
	case APRequest, APReply:
		return
	case ASRequest, TGSRequest:
		// Datagrams get lost, so their order does not show which request is answered.
		if p.datagram {
			p.keepNewestRequests(0)
		} else {
			p.keepNewestRequests(maxPendingRequests - 1)
		}
		p.pending[p.pendingCount] = request{kind: t.Type, client: string(bytes.Join(t.Client, []byte{'/'}))}
		p.pendingCount++
	case ASReply, TGSReply:
		p.noteAnswer()
	case Error:
		p.noteAnswer()
		// Failed is the type of the request that caused the error.
		t.Failed = p.answered.kind
		t.requester = p.answered.client
	}
	if t.HasEncrypted && Weak(t.Encryption) {
		t.Anomaly("weak_encryption")
	}
	c.Begin(t)
	t.Touch(dir)
}

func (p *Parser) noteAnswer() {
	if p.pendingCount > 0 {
		p.answered = p.pending[0]
		p.keepNewestRequests(p.pendingCount - 1)
	}
}

func (p *Parser) keepNewestRequests(count int) {
	dropped := max(p.pendingCount-count, 0)
	p.pendingCount = len(slices.Delete(p.pending[:p.pendingCount], 0, dropped))
}

// reportMalformed creates a transaction that carries only the malformed_data anomaly.
func (p *Parser) reportMalformed(c *proto.Context, dir flow.Direction) {
	if dir == flow.ToClient {
		p.noteAnswer()
	}
	t := &Transaction{}
	t.SetOneSide(dir)
	t.Anomaly("malformed_data")
	c.Begin(t)
	t.Touch(dir)
}

// Gap implements proto.Parser. n bytes were lost after rest, the bytes that Data has left unconsumed.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	// Answers may have been lost, so only the latest request can still be matched.
	p.keepNewestRequests(1)
	p.noteAnswer()
	// If the gap falls within a message of known length, skip the rest of that message. Otherwise the message boundary
	// is lost.
	if p.bytesToSkip[dir] == 0 && len(rest) >= lengthPrefixBytes {
		if size := int64(binary.BigEndian.Uint32(rest)); size <= messageMax {
			p.bytesToSkip[dir] = int(size)
			// The part of the message that is in rest is not passed again, so it counts as lost too.
			n += int64(len(rest) - lengthPrefixBytes)
		}
	}
	if n <= int64(p.bytesToSkip[dir]) {
		p.bytesToSkip[dir] -= int(n)
		return proto.Continue
	}
	p.bytesToSkip[dir], p.lost[dir] = 0, true
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
