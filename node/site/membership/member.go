package membership

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
)

// Limits of the protocol between the nodes of one site. Each stream carries one request and one reply. A frame is a
// two-byte length followed by JSON.
const (
	frameBytesMax = 8 << 10
	helloTimeout  = 5 * time.Second // how long the answering node waits for the request
	replyTimeout  = 20 * time.Second
)

// Operations.
const (
	opJoin       = "join"
	opSite       = "site"
	opVitals     = "vitals"
	opHealth     = "health"
	opDialParent = "dial_parent"
)

// Codes of a reply.
const (
	codeOK      = "ok"
	codeRefused = "refused"
	codeRetry   = "retry"
)

// ErrRefused means that the site will not admit this node.
var ErrRefused = errors.New("the site refuses this node")

type request struct {
	Op   string `json:"op"`
	Node string `json:"node,omitempty"`
	Addr string `json:"addr,omitempty"`
}

type reply struct {
	Code string `json:"code"`
	Text string `json:"text,omitempty"`
	Site *Site  `json:"site,omitempty"`

	Vitals api.Vitals `json:"vitals,omitzero"`
	Health []byte     `json:"health,omitempty"`
}

// Site is the information about a site that a node may have missed while it was offline. If Starts exceeds the node's
// own count of its starts, the node is running from an old copy of its data directory.
type Site struct {
	NodeKeys map[string]gmcrypto.Fingerprint `json:"roll"`   // key fingerprints of the site's nodes, by name
	Starts   uint64                          `json:"starts"` // how often the asking node has been seen to start
}

// Handler answers the other nodes of the site.
type Handler struct {
	// Join adds the node to the cluster at the address, or updates its address. ErrRefused is permanent, and any other
	// error may be temporary.
	Join func(ctx context.Context, node identity.Peer, addr string) error
	// Site returns this node's information about the site, for the given peer.
	Site func(node identity.Peer) (Site, error)
	// Vitals returns the state of this node's machine.
	Vitals func() api.Vitals
	// Health returns this node's last encoded health report, or nil.
	Health func() []byte
	// DialParent tests whether this node can connect to the parent site.
	DialParent func(context.Context) error
}

// Serve answers one stream and closes it.
func (h *Handler) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if err := conn.SetReadDeadline(time.Now().Add(helloTimeout)); err != nil {
		return fmt.Errorf("set deadline: %w", err)
	}
	var req request
	if err := readFrame(conn, &req); err != nil {
		return fmt.Errorf("read request of %s: %w", peer, err)
	}
	if err := conn.SetReadDeadline(time.Time{}); err != nil {
		return fmt.Errorf("clear deadline: %w", err)
	}
	switch req.Op {
	case opJoin:
		return writeFrame(conn, h.join(ctx, req, peer))
	case opVitals:
		return writeFrame(conn, reply{Code: codeOK, Vitals: h.Vitals()})
	case opHealth:
		return writeFrame(conn, reply{Code: codeOK, Health: h.Health()})
	case opDialParent:
		if err := h.DialParent(ctx); err != nil {
			return writeFrame(conn, reply{Code: codeRetry, Text: err.Error()})
		}
		return writeFrame(conn, reply{Code: codeOK})
	case opSite:
		site, err := h.Site(peer)
		if err != nil {
			return writeFrame(conn, reply{Code: codeRetry, Text: err.Error()})
		}
		return writeFrame(conn, reply{Code: codeOK, Site: &site})
	}
	return writeFrame(conn, reply{Code: codeRefused, Text: "unknown operation: is this node of a newer version?"})
}

func (h *Handler) join(ctx context.Context, req request, peer identity.Peer) reply {
	if req.Node != peer.Node {
		return reply{Code: codeRefused, Text: "a node may ask for itself only"}
	}
	if _, _, err := net.SplitHostPort(req.Addr); err != nil {
		return reply{Code: codeRefused, Text: "the address is not host:port"}
	}
	// Stop one second before the asking node's timeout, so that it still receives the reply.
	ctx, cancel := context.WithTimeout(ctx, replyTimeout-time.Second)
	defer cancel()
	err := h.Join(ctx, peer, req.Addr)
	switch {
	case err == nil:
		return reply{Code: codeOK}
	case errors.Is(err, ErrRefused):
		return reply{Code: codeRefused, Text: err.Error()}
	}
	return reply{Code: codeRetry, Text: err.Error()}
}

// Join asks over conn to be added as node at addr, and closes conn.
func Join(ctx context.Context, conn net.Conn, node, addr string) error {
	_, err := roundTrip(ctx, conn, request{Op: opJoin, Node: node, Addr: addr})
	return err
}

// AskSite requests the other node's information about the site, and closes conn.
func AskSite(ctx context.Context, conn net.Conn) (Site, error) {
	rep, err := roundTrip(ctx, conn, request{Op: opSite})
	if err != nil || rep.Site == nil {
		return Site{}, errors.Join(err, conn.Close())
	}
	return *rep.Site, nil
}

// AskVitals requests the state of the other node's machine, and closes conn.
func AskVitals(ctx context.Context, conn net.Conn) (api.Vitals, error) {
	rep, err := roundTrip(ctx, conn, request{Op: opVitals})
	return rep.Vitals, err
}

// AskHealth asks over conn for the other node's encoded health, and closes conn.
func AskHealth(ctx context.Context, conn net.Conn) ([]byte, error) {
	rep, err := roundTrip(ctx, conn, request{Op: opHealth})
	return rep.Health, err
}

// AskDialParent returns nil if the other node can connect to the parent site, and closes conn.
func AskDialParent(ctx context.Context, conn net.Conn) error {
	_, err := roundTrip(ctx, conn, request{Op: opDialParent})
	return err
}

// roundTrip sends one request, reads the reply and closes conn.
func roundTrip(ctx context.Context, conn net.Conn, req request) (rep reply, err error) {
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if err := conn.SetDeadline(time.Now().Add(replyTimeout)); err != nil {
		return rep, fmt.Errorf("set deadline: %w", err)
	}
	if err := writeFrame(conn, req); err != nil {
		return rep, fmt.Errorf("send %s request: %w", req.Op, err)
	}
	if err := readFrame(conn, &rep); err != nil {
		return rep, fmt.Errorf("read the answer to %s: %w", req.Op, err)
	}
	switch rep.Code {
	case codeOK:
		return rep, nil
	case codeRefused:
		return rep, fmt.Errorf("%w: %s", ErrRefused, rep.Text)
	}
	return rep, fmt.Errorf("%s: %s", req.Op, rep.Text)
}

func writeFrame(w io.Writer, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode: %w", err)
	}
	if len(b) > frameBytesMax {
		return fmt.Errorf("encode: %d bytes, at most %d", len(b), frameBytesMax)
	}
	_, err = w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(b))), b...))
	return err
}

func readFrame(r io.Reader, v any) error {
	var head [2]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint16(head[:])
	if n > frameBytesMax {
		return fmt.Errorf("frame of %d bytes, at most %d", n, frameBytesMax)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("frame of %d bytes: %w", n, err)
	}
	return nil
}
