package fetch

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"fengsui/federation/archive"
	"fengsui/federation/task"
)

const (
	// A request asks for pieces of a segment, which is an archive file of ledger records. A piece is the segment's
	// encrypted footer or one of its blocks. The request holds the segment's digest, the index of the first piece and
	// the number of pieces.
	requestBytes  = 32 + 4 + 4
	pieceBytesMax = 16 << 20 // the largest possible footer
	// pieceTimeout limits the time to send or receive one piece.
	pieceTimeout = 10 * time.Second
)

// Config selects the nodes to fetch from and the rate limit.
type Config struct {
	// Nodes returns the nodes to try, in order of preference. Followers are less busy than the leader.
	Nodes func() []string
	// Open opens a stream to a node, which must pass it to [Server.Serve].
	Open func(ctx context.Context, node string) (net.Conn, error)
	// BytesPerSecond limits the download rate. It does not apply to a request for a single piece. 0 means no limit.
	BytesPerSecond int
}

// Client fetches pieces from other nodes. It implements archive.Source and is safe for concurrent use.
type Client struct{ cfg Config }

var _ archive.Source = (*Client)(nil)

// NewClient returns a Client that uses cfg.
func NewClient(cfg Config) *Client { return &Client{cfg} }

// handlerError wraps an error from the caller's callback that trying another node would not fix.
type handlerError struct{ error }

func (e handlerError) Unwrap() error { return e.error }

// Pieces tries the nodes in order until all pieces have arrived. Each node is asked only for the pieces that are still
// missing.
func (c *Client) Pieces(
	ctx context.Context, d archive.Digest, first, count int, handle func(piece []byte) error,
) error {
	errs := []error{archive.ErrMissing}
	for _, node := range c.cfg.Nodes() {
		got, err := c.fetchFromNode(ctx, node, d, first, count, handle)
		first, count = first+got, count-got
		var handlerErr handlerError
		switch {
		case err == nil:
			return nil
		case errors.As(err, &handlerErr):
			return handlerErr.error
		case ctx.Err() != nil:
			return context.Cause(ctx)
		}
		errs = append(errs, fmt.Errorf("%s: %w", node, err))
	}
	return fmt.Errorf("asking for segment %s: %w", d, errors.Join(errs...))
}

func (c *Client) fetchFromNode(
	ctx context.Context, node string, d archive.Digest, first, count int, handle func([]byte) error,
) (got int, err error) {
	openCtx, cancel := context.WithTimeout(ctx, pieceTimeout)
	conn, err := c.cfg.Open(openCtx, node)
	cancel()
	if err != nil {
		return 0, err
	}
	defer func() { _ = conn.Close() }() // the transfer is over, so the error does not matter
	// When ctx ends, a deadline in the past interrupts any blocked read or write.
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	request := append(make([]byte, 0, requestBytes), d[:]...)
	request = binary.BigEndian.AppendUint32(request, uint32(first))
	request = binary.BigEndian.AppendUint32(request, uint32(count))
	_ = conn.SetDeadline(time.Now().Add(pieceTimeout))
	if _, err := conn.Write(request); err != nil {
		return 0, err
	}
	var buf []byte
	for got < count {
		if ctx.Err() != nil {
			return got, context.Cause(ctx)
		}
		_ = conn.SetDeadline(time.Now().Add(pieceTimeout))
		buf, err = readPiece(conn, buf)
		if err != nil {
			return got, err
		}
		err := handle(buf)
		if errors.Is(err, archive.ErrDamaged) {
			return got, err // another node may have an intact copy
		}
		if err != nil {
			return got, handlerError{err}
		}
		got++
		if count > 1 && c.cfg.BytesPerSecond > 0 {
			if !task.Sleep(ctx, time.Duration(len(buf))*time.Second/time.Duration(c.cfg.BytesPerSecond)) {
				return got, context.Cause(ctx)
			}
		}
	}
	return got, nil
}

// readPiece reads one piece into buf. A piece is sent as a 4-byte length and the data. A length of zero means that the
// node does not have it. The declared length is not trusted, so buf grows by at most 1 MiB at a time, as data arrives.
func readPiece(r io.Reader, buf []byte) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return buf, err
	}
	n := int(binary.BigEndian.Uint32(head[:]))
	switch {
	case n == 0:
		return buf, archive.ErrMissing
	case n > pieceBytesMax:
		return buf, fmt.Errorf("a piece of %d bytes, at most %d", n, pieceBytesMax)
	}
	buf = buf[:0]
	for len(buf) < n {
		from := len(buf)
		buf = append(buf, make([]byte, min(n-from, 1<<20))...)
		if _, err := io.ReadFull(r, buf[from:]); err != nil {
			return buf, err
		}
	}
	return buf, nil
}
