package cluster

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
)

// The forward protocol carries requests from a follower to the leader. One stream carries any number of exchanges in
// sequence. Integers are big-endian. Requests and answers have the same frame format:
//
//	0  u8   protocol version, 1
//	1  u8   request: operation; answer: status
//	2  u32  length of the payload, at most 18 MiB
//	6  payload
//
// Request payloads:
//
//	1 propose     u16 number of entries, each u32 length + fsm entry
//	2 read index  empty
//	3 add voter   string node, string address
//	4 remove      string node
//	5 servers     empty
//	6 progress    empty; answered by any node
//	7 digest      empty; answered by any node
//	8 snapshot    empty; answered by any node, and the last exchange of its stream
//
// Answer payloads with statusOK (empty for the other operations):
//
//	propose       fsm results
//	read index    u64 index
//	progress      u64 index
//	servers       u16 count, each string node, string address, u8 flags (1 voter, 2 leader)
//	digest        u64 index of the last mark (see opStateDigest), 32 bytes digest
//	snapshot      u64 index, u64 term, u64 index of the configuration, u64 bytes that follow the frame, servers
//
// With any other status, the payload is a human-readable string. A string is a u16 length (at most 1024) followed by
// UTF-8.
const (
	protocolVersion  = 1
	frameHeaderBytes = 6
)

type operation byte

const (
	opPropose   operation = 1
	opReadIndex operation = 2
	opAddVoter  operation = 3
	opRemove    operation = 4
	opServers   operation = 5
	// opProgress asks for the index of the last log entry that the node has applied.
	opProgress operation = 6
	// opStateDigest asks for the digest of the replicated state at the last mark. A mark is a log entry at which all
	// replicas compute a digest, so that their states can be compared.
	opStateDigest operation = 7
	opSnapshot    operation = 8
)

type status byte

const (
	statusOK       status = 0
	statusNoLeader status = 1 // no effect: the receiving node is not the leader
	statusUnknown  status = 2 // the outcome is unknown
	statusInvalid  status = 3 // no effect: the request is invalid
	statusLowSpace status = 4 // no effect: the leader's disk is nearly full
)

// errProtocol is wrapped by errors about malformed data from a peer.
var errProtocol = errors.New("the peer does not speak the forward protocol")

// writeFrame sends one frame in one Write. code is the operation of a request, or the status of an answer.
func writeFrame(w io.Writer, code byte, payload []byte) error {
	if len(payload) > frameBytesMax {
		return fmt.Errorf("sending %d bytes, at most %d", len(payload), frameBytesMax)
	}
	b := make([]byte, 0, frameHeaderBytes+len(payload))
	b = append(b, protocolVersion, code)
	b = binary.BigEndian.AppendUint32(b, uint32(len(payload)))
	_, err := w.Write(append(b, payload...))
	return err
}

// readFrame reads one frame. code is the operation of a request, or the status of an answer. It returns io.EOF if the
// stream ends before the frame's first byte.
func readFrame(r io.Reader) (code byte, payload []byte, err error) {
	var header [frameHeaderBytes]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return 0, nil, err
	}
	n := binary.BigEndian.Uint32(header[2:])
	if header[0] != protocolVersion || n > frameBytesMax {
		return 0, nil, fmt.Errorf("%w: version %d, payload of %d bytes", errProtocol, header[0], n)
	}
	// A small payload is allocated at once. A large one is not, because a peer could announce a length that it never
	// sends.
	if n <= frameEagerBytesMax {
		payload = make([]byte, n)
		if _, err := io.ReadFull(r, payload); err != nil {
			return 0, nil, noEOF(err)
		}
		return header[1], payload, nil
	}
	var buf bytes.Buffer // memory grows only as bytes arrive
	if _, err := io.CopyN(&buf, r, int64(n)); err != nil {
		return 0, nil, noEOF(err)
	}
	return header[1], buf.Bytes(), nil
}

// noEOF converts io.EOF to io.ErrUnexpectedEOF, for a stream that ends within a frame.
func noEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// payloadReader reads fields from a payload. After the first error, all reads return zero values.
type payloadReader struct {
	b   []byte
	off int
	err error
}

func (r *payloadReader) take(n int) []byte {
	if r.err != nil || n > len(r.b)-r.off {
		if r.err == nil {
			r.err = fmt.Errorf("%w: payload ends at offset %d where %d bytes are expected", errProtocol, r.off, n)
		}
		return nil
	}
	out := r.b[r.off : r.off+n : r.off+n]
	r.off += n
	return out
}

func (r *payloadReader) u8() uint8 {
	if b := r.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (r *payloadReader) u16() int {
	if b := r.take(2); b != nil {
		return int(binary.BigEndian.Uint16(b))
	}
	return 0
}

func (r *payloadReader) u32() int {
	if b := r.take(4); b != nil {
		return int(binary.BigEndian.Uint32(b))
	}
	return 0
}

func (r *payloadReader) u64() uint64 {
	if b := r.take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

func (r *payloadReader) text() string {
	n := r.u16()
	if r.err == nil && n > textBytesMax {
		r.err = fmt.Errorf("%w: text of %d bytes at offset %d, at most %d", errProtocol, n, r.off, textBytesMax)
	}
	return string(r.take(n))
}

// finish returns the first read error, or an error if bytes are left over.
func (r *payloadReader) finish() error {
	if r.err == nil && r.off != len(r.b) {
		r.err = fmt.Errorf("%w: %d bytes left over at offset %d", errProtocol, len(r.b)-r.off, r.off)
	}
	return r.err
}

func appendText(b []byte, s string) []byte {
	s = s[:min(len(s), textBytesMax)]
	b = binary.BigEndian.AppendUint16(b, uint16(len(s)))
	return append(b, s...)
}

// encodeProposal encodes the payload of opPropose. It splits the commands into as many log entries as they need.
func encodeProposal(cmds []ledger.Command) ([]byte, error) {
	// The number of entries is filled in at the end.
	b := binary.BigEndian.AppendUint16(nil, 0)
	count := uint16(0)
	for len(cmds) > 0 {
		n := commandsInNextEntry(cmds)
		entry, err := fsm.EncodeEntry(cmds[:n])
		if err != nil {
			return nil, err
		}
		b = binary.BigEndian.AppendUint32(b, uint32(len(entry)))
		b = append(b, entry...)
		count++
		cmds = cmds[n:]
	}
	binary.BigEndian.PutUint16(b, count)
	return b, nil
}

func decodeProposal(b []byte) ([]ledger.Command, error) {
	reader := payloadReader{b: b}
	var all []ledger.Command
	for range reader.u16() {
		entry := reader.take(reader.u32())
		if reader.err != nil {
			return nil, reader.err
		}
		cmds, err := fsm.DecodeEntry(entry)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errProtocol, err)
		}
		all = append(all, cmds...)
		if len(all) > callCommandsMax {
			return nil, fmt.Errorf("%w: more than %d commands", errProtocol, callCommandsMax)
		}
	}
	if err := reader.finish(); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%w: no commands", errProtocol)
	}
	return all, nil
}

// Server is one node of the site in the Raft configuration.
type Server struct {
	Node    string
	Address string
	Voter   bool // false: it receives the log but does not count for the quorum yet
	Leader  bool
}

func encodeServers(list []Server) []byte {
	b := binary.BigEndian.AppendUint16(nil, uint16(len(list)))
	for _, s := range list {
		b = appendText(b, s.Node)
		b = appendText(b, s.Address)
		flags := byte(0)
		if s.Voter {
			flags |= 1
		}
		if s.Leader {
			flags |= 2
		}
		b = append(b, flags)
	}
	return b
}

func decodeServers(b []byte) ([]Server, error) {
	reader := payloadReader{b: b}
	n := reader.u16()
	if n > serversMax {
		return nil, fmt.Errorf("%w: %d servers, at most %d", errProtocol, n, serversMax)
	}
	list := make([]Server, n)
	for i := range list {
		list[i] = Server{Node: reader.text(), Address: reader.text()}
		flags := reader.u8()
		list[i].Voter = flags&1 != 0
		list[i].Leader = flags&2 != 0
	}
	return list, reader.finish()
}
