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

// maxConcurrentRequests is how many streams are answered at once: each holds a piece in memory and reads the disk.
const maxConcurrentRequests = 4

// Server gives away pieces of an archive.
type Server struct {
	source archive.Source
	slots  chan struct{}
}

// NewServer makes a server that gives what from has: only this node's own segments, or two nodes would ask each other for ever.
func NewServer(source archive.Source) *Server {
	return &Server{source: source, slots: make(chan struct{}, maxConcurrentRequests)}
}

// Serve answers one stream and closes it. The caller has made sure that the peer is a node of this site.
func (s *Server) Serve(ctx context.Context, conn net.Conn) error {
	defer func() { _ = conn.Close() }() // the answer's own error is the one that counts
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	_ = conn.SetDeadline(time.Now().Add(pieceTimeout))
	var request [requestBytes]byte
	if _, err := io.ReadFull(conn, request[:]); err != nil {
		return fmt.Errorf("reading what segment is asked for: %w", err)
	}
	d := archive.Digest(request[:32])
	first, count := binary.BigEndian.Uint32(request[32:]), binary.BigEndian.Uint32(request[36:])
	slotTimer := time.NewTimer(pieceTimeout / 2) // before the asking side gives up
	defer slotTimer.Stop()
	select {
	case s.slots <- struct{}{}:
		defer func() { <-s.slots }()
	case <-slotTimer.C:
		return refuse(conn, fmt.Errorf("giving segment %s: busy with %d others", d, maxConcurrentRequests))
	case <-ctx.Done():
		return context.Cause(ctx)
	}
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

// refuse tells the asking side to go elsewhere, and returns why.
func refuse(conn net.Conn, reason error) error {
	_ = conn.SetDeadline(time.Now().Add(pieceTimeout))
	_, _ = conn.Write(make([]byte, 4)) // when this fails too, the end of the stream says the same
	return reason
}
