package logcopy

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"fengsui/federation/task"
)

// A request and its response are one frame each. A frame consists of the header's size (4 bytes), the body's size (4
// bytes), the header as JSON, and the body.
//
// Nodes keep copies of each other's log files. Each request concerns the copies of one owner, which is the node that
// wrote the original files.
const (
	opList   = "list"   // the response's body is the owner's files with their sizes, as JSON
	opAppend = "append" // the response's Size is the file's durable size
	opRead   = "read"
	opRemove = "remove"

	headerBytesMax = 4 << 10
	maxChunkBytes  = 512 << 10
	listBytesMax   = 64 << 20
	callTimeout    = 3 * time.Second
	listTimeout    = 30 * time.Second
	idleTimeout    = 5 * listInterval // a connected node sends a list request every listInterval
)

// header is the header of a frame. A request sets Op, Owner and, as needed, the file's Name and an Offset in it. A
// response sets Size or Error.
type header struct {
	Op     string `json:"op,omitempty"`
	Owner  string `json:"owner,omitempty"`
	Name   string `json:"name,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	Size   int64  `json:"size,omitempty"`
	Error  string `json:"error,omitempty"`
}

func writeFrame(w io.Writer, h header, body []byte) error {
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	frame := binary.LittleEndian.AppendUint32(make([]byte, 0, 8+len(text)+len(body)), uint32(len(text)))
	frame = binary.LittleEndian.AppendUint32(frame, uint32(len(body)))
	_, err = w.Write(append(append(frame, text...), body...))
	return err
}

func readFrame(r io.Reader, bodyMax uint32) (h header, body []byte, err error) {
	var size [8]byte
	if _, err := io.ReadFull(r, size[:]); err != nil {
		return h, nil, err
	}
	headerLen := binary.LittleEndian.Uint32(size[:])
	bodyLen := binary.LittleEndian.Uint32(size[4:])
	if headerLen > headerBytesMax || bodyLen > bodyMax {
		return h, nil, fmt.Errorf("a frame of %d and %d bytes is too large", headerLen, bodyLen)
	}
	frame := make([]byte, headerLen+bodyLen)
	if _, err := io.ReadFull(r, frame); err != nil {
		return h, nil, err
	}
	err = json.Unmarshal(frame[:headerLen], &h)
	return h, frame[headerLen:], err
}

// Serve handles requests from another node of the site, until the connection or ctx ends or the connection has been
// idle for idleTimeout. from is that node's name, which the link has already authenticated.
func (s *Service) Serve(ctx context.Context, from string, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	for conn.SetDeadline(time.Now().Add(idleTimeout)) == nil {
		request, body, err := readFrame(conn, maxChunkBytes)
		if err != nil {
			return
		}
		var answer header
		answer.Size, body, err = s.handleRequest(from, request, body)
		if err != nil {
			text := err.Error()
			// Truncate the message, so that the header stays within its limit even if JSON escapes every byte.
			answer.Error = text[:min(len(text), headerBytesMax/8)]
			body = nil
		}
		if writeFrame(conn, answer, body) != nil {
			return
		}
	}
}

func (s *Service) handleRequest(from string, h header, data []byte) (size int64, body []byte, err error) {
	if !isNodeName(h.Owner) || h.Owner == s.cfg.Node {
		return 0, nil, fmt.Errorf("there are no copies for %q here", h.Owner)
	}
	if h.Owner != from {
		// A node may access another owner's files only to take them over after that owner has left the site. It may
		// never append to them. An empty list of peers does not prove that the owner has left.
		peers := s.cfg.Peers()
		ownerHasLeft := len(peers) > 0 && !slices.Contains(peers, h.Owner)
		if h.Op == opAppend || !ownerHasLeft {
			return 0, nil, fmt.Errorf("the copies of %s are not accessible to %s", h.Owner, from)
		}
	}
	if _, _, ok := parseName(h.Name); !ok && h.Op != opList {
		return 0, nil, fmt.Errorf("%q is not the name of a copy", h.Name)
	}
	f := s.folderFor(h.Owner)
	switch h.Op {
	case opList:
		var files fileSizes
		files, err = f.list()
		if err == nil {
			body, err = json.Marshal(files)
		}
	case opAppend:
		size, err = f.append(h.Name, h.Offset, data)
		s.addOwner(h.Owner) // records that this node holds copies for that owner
	case opRead:
		body, err = f.read(h.Name, h.Offset, maxChunkBytes)
	case opRemove:
		err = f.remove(h.Name)
		// Wake the repair loop, which ensures that each of this node's files has a copy on a peer.
		task.Signal(s.wakeRepair)
	default:
		err = fmt.Errorf("unknown request %q", h.Op)
	}
	return size, body, err
}

// peer is another node of the site.
type peer struct {
	name     string
	callLock chan struct{} // one call at a time
	conn     net.Conn      // guarded by callLock

	// The fields below are guarded by the service's mutex.
	files    fileSizes // this node's files on the peer, as last reported
	up       bool      // it has answered a list request, and every call since then
	tried    bool      // it has been sent at least one request
	lastSeen time.Time // when it last answered, or was added
	err      error
}

// call sends one request. onSuccess runs under the service's mutex before the next call begins, so that the peer's
// state is updated in order.
func (s *Service) call(
	ctx context.Context, p *peer, h header, data []byte, onSuccess func(header, []byte) error,
) error {
	select {
	case p.callLock <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-p.callLock }()
	answer, body, err := s.exchange(ctx, p, h, data)
	if err != nil && p.conn != nil {
		_ = p.conn.Close() // the connection has already failed
		p.conn = nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	refused := err == nil && answer.Error != ""
	if refused {
		err = errors.New(answer.Error)
	} else if err == nil && onSuccess != nil {
		err = onSuccess(answer, body)
	}
	if err == nil {
		p.lastSeen = time.Now()
		return nil
	}
	// Any failure marks the peer as down. The exception is a refusal of a request about another owner's files, which
	// says nothing about this node's copies.
	if !refused || h.Owner == s.cfg.Node {
		p.up = false
		p.err = err
	}
	return fmt.Errorf("%s: %w", p.name, err)
}

func (s *Service) exchange(
	ctx context.Context, p *peer, h header, data []byte,
) (answer header, body []byte, err error) {
	if p.conn == nil {
		dialCtx, cancel := context.WithTimeout(ctx, callTimeout)
		conn, err := s.cfg.Dial(dialCtx, p.name)
		cancel()
		if err != nil {
			return answer, nil, err
		}
		p.conn = conn
	}
	conn, timeout := p.conn, callTimeout
	if h.Op == opList {
		timeout = listTimeout
	}
	if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return answer, nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if err := writeFrame(conn, h, data); err != nil {
		return answer, nil, err
	}
	return readFrame(conn, listBytesMax)
}

func parseList(body []byte) (fileSizes, error) {
	files := fileSizes{}
	if err := json.Unmarshal(body, &files); err != nil {
		return nil, fmt.Errorf("read a list of copies: %w", err)
	}
	// The JSON value null sets the map to nil.
	if files == nil {
		return fileSizes{}, nil
	}
	for name := range files {
		if _, _, ok := parseName(name); !ok {
			return nil, fmt.Errorf("%q is not the name of a copy", name)
		}
	}
	return files, nil
}
