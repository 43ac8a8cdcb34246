package tftp

import (
	"bytes"
	"encoding/binary"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/wire"
)

// Packet types (RFC 1350 5, RFC 2347).
const (
	OpRead = iota + 1
	OpWrite
	OpData
	OpAck
	OpError
	OpOptions
)

// Progress of one side.
const (
	NotStarted = iota
	Begun      // only for the server's side: it has sent a reply
	Done
)

const (
	maxTextBytes = 512
	optionsMax   = 16
)

// Option is one option of a request.
type Option struct{ Name, Value []byte }

// Transaction is one request, with the server's replies in the same flow.
type Transaction struct {
	proto.State
	Op           uint16 // OpRead, OpWrite
	File         []byte
	Mode         []byte // in lower case
	Options      []Option
	Blocks       uint64 // DATA packets seen, of both sides
	Failed       bool
	ErrorCode    uint16
	ErrorMessage []byte
	answered     bool
	finished     bool
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "tftp" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	switch {
	case dir == flow.ToServer || t.finished:
		return Done
	case t.answered:
		return Begun
	}
	return NotStarted
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return dir == flow.ToServer || t.finished }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	if t.Op == OpRead {
		e.Str(event.TFTPPacket, "read")
	} else {
		e.Str(event.TFTPPacket, "write")
	}
	e.Bytes(event.TFTPFile, t.File)
	e.Bytes(event.TFTPMode, t.Mode)
	options := make([]string, len(t.Options))
	for i, o := range t.Options {
		options[i] = string(o.Name) + "=" + string(o.Value)
	}
	e.Strs(event.TFTPOptions, options)
	if t.Blocks > 0 {
		e.Uint(event.TFTPBlocks, t.Blocks)
	}
	if t.Failed {
		e.Str(event.EventOutcome, "failure")
		e.Uint(event.TFTPErrorCode, uint64(t.ErrorCode))
		e.Bytes(event.TFTPErrorMessage, t.ErrorMessage)
	}
}

// parseRequest parses a read or write request, and reports whether it is valid. Options after the first optionsMax are
// neither checked nor kept.
func (t *Transaction) parseRequest(b []byte) bool {
	r := wire.NewReader(b)
	t.Op = r.BE16()
	// Text reads a NUL-terminated string. Short reports whether a read went past the end of the packet.
	file, mode := r.Text(), r.Text()
	isRequest := t.Op == OpRead || t.Op == OpWrite
	if !isRequest || r.Short() || len(file) == 0 {
		return false
	}
	switch strings.ToLower(string(mode)) {
	case "octet", "netascii", "mail":
	// These are the valid transfer modes.
	default:
		return false
	}
	for r.Len() > 0 && len(t.Options) < optionsMax {
		name, value := r.Text(), r.Text()
		if r.Short() || len(name) == 0 {
			return false
		}
		t.Options = append(t.Options, Option{bytes.Clone(name), bytes.Clone(value)})
	}
	// Keep returns a copy of at most maxTextBytes bytes.
	t.File, _ = wire.Keep(file, maxTextBytes)
	t.Mode = bytes.ToLower(mode)
	return true
}

// Recognise is the proto.Recogniser.
func Recognise(p *proto.Probe) proto.Match {
	// Accept a datagram of plausible size that is a valid read or write request. If it travels toward the supposed
	// client, the flow's direction is reversed.
	const minRequestBytes = 9 // the opcode, a one-letter file name and the mode "mail", with their NULs
	if !p.Datagram || len(p.Data) < minRequestBytes || len(p.Data) > 2*maxTextBytes {
		return proto.No
	}
	if op := binary.BigEndian.Uint16(p.Data); op != OpRead && op != OpWrite {
		return proto.No
	}
	var t Transaction
	if t.parseRequest(p.Data) {
		if p.Dir == flow.ToClient {
			return proto.Reversed
		}
		return proto.Yes
	}
	return proto.No
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct{ current *Transaction }

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. The argument indicates whether the flow consists of datagrams, and is ignored.
func New(bool) proto.Parser { return &Parser{} }

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if len(b) < 2 {
		c.Malformed++
		return len(b), proto.Continue
	}
	switch op := binary.BigEndian.Uint16(b); op {
	case OpRead, OpWrite:
		t := &Transaction{}
		if !t.parseRequest(b) {
			c.Malformed++
			break
		}
		p.finish()
		c.Begin(t)
		p.current = t
		// Touch records that a side has advanced, so that the transaction is inspected.
		t.Touch(flow.ToServer)
	case OpData, OpAck, OpError, OpOptions:
		p.handleTransferPacket(dir, op, b)
	default:
		c.Malformed++
	}
	return len(b), proto.Continue
}

func (p *Parser) handleTransferPacket(dir flow.Direction, op uint16, b []byte) {
	t := p.current
	if t == nil {
		return
	}
	t.answered = t.answered || dir == flow.ToClient
	switch op {
	case OpData:
		t.Blocks++
	case OpError:
		r := wire.NewReader(b[2:])
		t.Failed, t.ErrorCode = true, r.BE16()
		t.ErrorMessage, _ = wire.Keep(bytes.TrimRight(r.Rest(), "\x00"), maxTextBytes)
		p.finish()
	}
	t.Touch(dir)
}

// finish ends the request that is under way.
func (p *Parser) finish() {
	if t := p.current; t != nil {
		t.finished = true
		p.current = nil
		t.Touch(flow.ToClient)
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(*proto.Context, flow.Direction, []byte, int64) proto.Verdict {
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
