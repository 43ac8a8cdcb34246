package blob

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

const (
	fetchingMax = 64 // concurrent fetches per node
	servingMax  = 8  // concurrent transfers to one child site; each costs a fetch, or a body in memory
)

// Source is a node that may have a blob. A blob is a file that is identified by a Ref: its digest and its size.
type Source struct {
	Open  func(context.Context) (net.Conn, error) // opens a stream to the node's Store.Serve
	Relay bool                                    // the node should fetch the blob if it lacks it
}

// Fetch ensures that the blob is stored locally. It tries each source once. After an error, the partial download is
// kept for the next call.
func (s *Store) Fetch(ctx context.Context, ref Ref) error {
	return s.FetchWith(ctx, ref, s.cfg.Sources)
}

// FetchWith is like Fetch, but asks the given sources instead of the configured ones.
func (s *Store) FetchWith(ctx context.Context, ref Ref, sources func() []Source) error {
	done, err := s.lockFetch(ctx, ref)
	if err != nil {
		return err
	}
	defer done()
	// markUsed reports true if the blob is already stored.
	if s.markUsed(ref) {
		return nil
	}
	err = s.notFoundError(ref)
	for _, source := range sources() {
		if err = s.fetchFrom(ctx, source, ref); err == nil {
			return nil
		}
	}
	// Partial downloads take up space too, so evict old files if the store is now too large.
	return errors.Join(fmt.Errorf("fetch a blob: %w", err), s.evict())
}

// Bytes fetches a blob and reads it into memory. The caller must limit ref.Size.
func (s *Store) Bytes(ctx context.Context, ref Ref) ([]byte, error) {
	if body := s.externalBody(ref); body != nil {
		return body, nil
	}
	if err := s.Fetch(ctx, ref); err != nil {
		return nil, err
	}
	f, err := s.Open(ref)
	if err != nil {
		return nil, err
	}
	body := make([]byte, ref.Size)
	_, err = io.ReadFull(f, body)
	return body, errors.Join(err, f.Close())
}

// externalBody returns the body of a blob that this node holds outside the Store, or nil.
func (s *Store) externalBody(ref Ref) []byte {
	if s.cfg.Kept == nil {
		return nil
	}
	return s.cfg.Kept(ref)
}

// lockFetch waits until no other goroutine is fetching the blob, and then claims the fetch until done is called.
func (s *Store) lockFetch(ctx context.Context, ref Ref) (done func(), err error) {
	s.mu.Lock()
	for s.fetching[ref] != nil {
		other := s.fetching[ref]
		s.mu.Unlock()
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		s.mu.Lock()
	}
	defer s.mu.Unlock()
	if len(s.fetching) >= fetchingMax {
		return nil, wire.Refuse(wire.CodeBusy, "%d blobs are under way to %s already", fetchingMax, s.cfg.Site)
	}
	s.fetching[ref] = make(chan struct{})
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		close(s.fetching[ref])
		delete(s.fetching, ref)
	}, nil
}

// fetchFrom downloads a blob from one source, resuming a partial download if there is one. Like Serve, it uses
// wire.Bind to close the connection when ctx ends or the function returns.
func (s *Store) fetchFrom(ctx context.Context, source Source, ref Ref) error {
	conn, err := source.Open(ctx)
	if err != nil {
		return err
	}
	defer wire.Bind(ctx, conn)()
	f, err := os.OpenFile(s.path(ref)+partialSuffix, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // commitFile syncs a complete file
	w, err := resumeWriter(f, s.cfg.Sealer)
	if err == nil {
		err = s.receive(wire.NewConn(conn), w, ref, source.Relay)
	}
	switch {
	case err != nil && w.size == 0: // Remove the empty file, or requests for nonexistent blobs would evict real ones.
		return errors.Join(err, os.Remove(f.Name()))
	case err != nil:
		return err
	// The digest or size of the download is not the one requested.
	case w.ref() != ref:
		return s.discard(ref, f.Name())
	}
	return s.commitFile(w)
}

func (s *Store) receive(conn *wire.Conn, w *writer, ref Ref, relay bool) error {
	if err := conn.Write(&wire.BlobWant{
		Version: wire.Version,
		Digest:  ref.Digest[:],
		Size:    ref.Size,
		Offset:  w.size,
		Relay:   relay,
	}); err != nil {
		return err
	}
	for w.size < ref.Size {
		var piece wire.BlobPiece
		if err := conn.ReadWithin(wire.ReceiptTimeout, &piece); err != nil {
			return err
		}
		size := int64(len(piece.GetData()))
		want := min(ref.Size-w.size, pieceBytes)
		switch {
		case piece.GetEnd() != nil:
			return piece.GetEnd().Err()
		// An empty piece is a keepalive.
		case size == 0:
			continue
		case size != want:
			return wire.Refuse(wire.CodeMalformed, "a piece of %d bytes, want %d", size, want)
		}
		if err := w.add(piece.GetData()); err != nil {
			return err
		}
		s.received.Add(uint64(len(piece.GetData())))
	}
	return nil
}

// Serve sends the one blob that a stream asks for, and closes conn.
func (s *Store) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	defer wire.Bind(ctx, conn)()
	framed := wire.NewConn(conn)
	// If serve fails, End sends the error to the peer as a final piece, and returns it for the local log.
	return s.sessionErrors.End(framed, peer, s.serve(ctx, framed, peer), func(st *wire.Status) wire.Message {
		return &wire.BlobPiece{End: st}
	})
}

// ServeOnly is like Serve, but sends only a blob that find returns, and never fetches one.
func (s *Store) ServeOnly(ctx context.Context, conn net.Conn, find func(Ref) []byte) error {
	defer wire.Bind(ctx, conn)()
	framed := wire.NewConn(conn)
	var request wire.BlobWant
	if err := framed.ReadWithin(wire.HelloTimeout, &request); err != nil {
		return err
	}
	ref := Ref{[32]byte(request.GetDigest()), request.GetSize()}
	body := find(ref)
	if body == nil {
		return s.notFoundError(ref)
	}
	return sendPieces(framed, bytes.NewReader(body), &request)
}

func (s *Store) serve(ctx context.Context, conn *wire.Conn, peer identity.Peer) error {
	var request wire.BlobWant
	if err := conn.ReadWithin(wire.HelloTimeout, &request); err != nil {
		return err
	}
	if _, err := wire.CheckVersion(request.GetVersion()); err != nil {
		return err
	}
	if peer.Site != s.cfg.Site {
		release, err := s.acquireSlot(ctx, conn, peer.Site)
		if err != nil {
			return err
		}
		defer release()
	}
	// The digest's length was checked when the request was read.
	ref := Ref{[32]byte(request.GetDigest()), request.GetSize()}
	if body := s.externalBody(ref); body != nil {
		return sendPieces(conn, bytes.NewReader(body), &request)
	}
	var f *File
	err := withKeepalive(ctx, conn, func(ctx context.Context) (err error) {
		// If the request asks for a relay, first fetch the blob on the peer's behalf. For a peer of the same site, do
		// so only if this node is the site's leader. Otherwise two nodes that each consider the other the leader would
		// deadlock.
		if request.GetRelay() && (peer.Site != s.cfg.Site || s.cfg.Leads()) {
			if err := s.Fetch(ctx, ref); err != nil {
				return err
			}
		}
		f, err = s.Open(ref)
		return err
	})
	if err != nil {
		return err
	}
	return errors.Join(sendPieces(conn, f, &request), f.Close())
}

// acquireSlot waits for one of a child site's transfer slots. It waits instead of refusing, because a child may
// legitimately make many requests: it relays them for all the sites below it.
func (s *Store) acquireSlot(ctx context.Context, conn *wire.Conn, child identity.Site) (release func(), err error) {
	s.mu.Lock()
	if s.serving[child] == nil {
		s.serving[child] = make(chan struct{}, servingMax)
	}
	slots := s.serving[child]
	s.mu.Unlock()
	err = withKeepalive(ctx, conn, func(ctx context.Context) error {
		select {
		case slots <- struct{}{}:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	return func() { <-slots }, err
}

// withKeepalive runs work while it periodically sends empty pieces to keep the client waiting. The work is cancelled if
// the client disconnects.
func withKeepalive(ctx context.Context, conn *wire.Conn, work func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var wg task.Group
	defer wg.Wait()
	defer cancel()
	wg.Go(func() {
		defer cancel()
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(wire.ReceiptTimeout / 3):
			}
			if conn.Write(&wire.BlobPiece{}) != nil {
				return
			}
		}
	})
	return work(ctx)
}

func sendPieces(conn *wire.Conn, from io.ReaderAt, request *wire.BlobWant) error {
	buf := make([]byte, pieceBytes)
	for at := request.GetOffset(); at < request.GetSize(); at += pieceBytes {
		piece := buf[:min(request.GetSize()-at, pieceBytes)]
		if n, err := from.ReadAt(piece, at); n < len(piece) {
			return err
		}
		if err := conn.Write(&wire.BlobPiece{Data: piece}); err != nil {
			return err
		}
	}
	// Wait for the client to close first, because on a slow link the last pieces are still in flight.
	_ = conn.ReadWithin(10*wire.ReceiptTimeout, &wire.BlobWant{})
	return nil
}
