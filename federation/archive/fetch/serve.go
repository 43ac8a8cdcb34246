package fetch

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"

	"fengsui/federation/archive"
)

// maxConcurrentRequests limits the streams served at once, because each holds a piece of a segment in memory and reads
// from disk.
const maxConcurrentRequests = 4

// Server serves an archive's segment files to other nodes, in pieces. A piece is a segment's encrypted footer or one of
// its encrypted blocks.
type Server struct {
	source archive.Source
	slots  chan struct{}
}

// NewServer returns a Server that serves pieces from source. The source must provide only this node's own segments, or
// two nodes could forward a request to each other forever.
func NewServer(source archive.Source) *Server {
	return &Server{source: source, slots: make(chan struct{}, maxConcurrentRequests)}
}

// Serve handles the request on one stream and closes the stream. The caller must have verified that the peer is a node
// of this site.
func (s *Server) Serve(ctx context.Context, conn net.Conn) error {
	defer func() { _ = conn.Close() }() // only the error from serving the request matters
	// When ctx ends, a deadline in the past interrupts any blocked read or write.
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	_ = conn.SetDeadline(time.Now().Add(pieceTimeout))
	var request [requestBytes]byte
	if _, err := io.ReadFull(conn, request[:]); err != nil {
		return fmt.Errorf("reading the segment request: %w", err)
	}
	// A request holds the segment's digest, the index of the first piece and the number of pieces.
	d := archive.Digest(request[:32])
	first := binary.BigEndian.Uint32(request[32:])
	count := binary.BigEndian.Uint32(request[36:])
	slotTimer := time.NewTimer(pieceTimeout / 2) // expires before the client times out
	defer slotTimer.Stop()
	select {
	case s.slots <- struct{}{}:
		defer func() { <-s.slots }()
	case <-slotTimer.C:
		return refuse(conn, fmt.Errorf("serving segment %s: busy with %d others", d, maxConcurrentRequests))
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	// Each piece is preceded by its length.
	var head [4]byte
	err := s.source.Pieces(ctx, d, int(first), int(count), func(p []byte) error {
		_ = conn.SetDeadline(time.Now().Add(pieceTimeout))
		binary.BigEndian.PutUint32(head[:], uint32(len(p)))
		if _, err := conn.Write(head[:]); err != nil {
			return err
		}
		_, err := conn.Write(p)
		return err
	})
	if err != nil {
		return refuse(conn, err)
	}
	return nil
}

// refuse sends a zero length, which makes the client try another node, and returns reason.
func refuse(conn net.Conn, reason error) error {
	_ = conn.SetDeadline(time.Now().Add(pieceTimeout))
	_, _ = conn.Write(make([]byte, 4)) // if this fails, closing the stream has the same effect
	return reason
}
