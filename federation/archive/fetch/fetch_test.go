package fetch

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/archive"
	"fengsui/gmcrypto"
)

// pieces is a source of four pieces; it ends after some of them.
type pieces struct {
	has   int
	wrong int // this piece is damaged
}

var segment = [][]byte{[]byte("footer"), bytes.Repeat([]byte("a"), 3<<20), []byte("b"), []byte("c")}

func (s pieces) Pieces(_ context.Context, _ archive.Digest, first, count int, take func([]byte) error) error {
	for i := first; i < first+count; i++ {
		if i >= s.has || i >= len(segment) {
			return archive.ErrMissing
		}
		p := segment[i]
		if i == s.wrong {
			p = []byte("x")
		}
		if err := take(p); err != nil {
			return err
		}
	}
	return nil
}

// site joins a client to nodes by name.
func site(t *testing.T, nodes map[string]archive.Source, order ...string) *Client {
	return NewClient(Config{
		Nodes: func() []string { return order },
		Open: func(_ context.Context, node string) (net.Conn, error) {
			from, up := nodes[node]
			if !up {
				return nil, errors.New("no route")
			}
			near, far := net.Pipe()
			go func() { _ = NewServer(from).Serve(t.Context(), far) }() // ends with the stream
			return near, nil
		},
	})
}

func TestOneNodeGoesOnWhereAnotherEnds(t *testing.T) {
	all := map[string]archive.Source{
		"whole": pieces{has: 4, wrong: -1},
		"half":  pieces{has: 2, wrong: -1},
		"bad":   pieces{has: 4, wrong: 2},
		"empty": pieces{wrong: -1},
	}
	for name, test := range map[string]struct {
		order []string
		err   error
	}{
		"at once":               {[]string{"whole"}, nil},
		"the first is down":     {[]string{"away", "whole"}, nil},
		"the first has half":    {[]string{"half", "whole"}, nil},
		"the first is damaged":  {[]string{"bad", "whole"}, nil},
		"nobody has all":        {[]string{"empty", "half"}, archive.ErrMissing},
		"there is nobody":       {nil, archive.ErrMissing},
		"only damaged ones are": {[]string{"bad"}, archive.ErrDamaged},
	} {
		t.Run(name, func(t *testing.T) {
			got := 0
			err := site(t, all, test.order...).Pieces(t.Context(), archive.Digest{1}, 0, len(segment),
				func(p []byte) error {
					if !bytes.Equal(p, segment[got]) {
						return archive.ErrDamaged
					}
					got++
					return nil
				})
			if !errors.Is(err, test.err) || err == nil && got != len(segment) {
				t.Errorf("%d pieces, %v; want %v", got, err, test.err)
			}
		})
	}
}

func TestTheAskingSidesOwnFaultIsNobodyElses(t *testing.T) {
	full := errors.New("disk full")
	calls := 0
	err := site(t, map[string]archive.Source{
		"a": pieces{has: 4, wrong: -1},
		"b": pieces{has: 4, wrong: -1},
	}, "a", "b").Pieces(t.Context(), archive.Digest{}, 0, 4, func([]byte) error {
		calls++
		return full
	})
	if !errors.Is(err, full) || calls != 1 {
		t.Errorf("asked %d times, %v", calls, err)
	}
}

func TestWholeSegmentsArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := site(t, map[string]archive.Source{"a": pieces{has: 4, wrong: -1}}, "a")
		c.cfg.BytesPerSecond = 1 << 20
		take := func([]byte) error { return nil }
		start := time.Now()
		if err := c.Pieces(t.Context(), archive.Digest{}, 0, 4, take); err != nil {
			t.Fatal(err)
		}
		if d := time.Since(start); d < 3*time.Second || d > 4*time.Second {
			t.Errorf("3 MiB at 1 MiB a second took %v", d)
		}
		start = time.Now()
		if err := c.Pieces(t.Context(), archive.Digest{}, 1, 1, take); err != nil || time.Since(start) != 0 {
			t.Errorf("one block, for which a reader waits, took %v: %v", time.Since(start), err)
		}
	})
}

func TestASilentNodeIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent, far := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, far) }() // ends with the stream
		c := site(t, map[string]archive.Source{"a": pieces{has: 4, wrong: -1}}, "silent", "a")
		open := c.cfg.Open
		c.cfg.Open = func(ctx context.Context, node string) (net.Conn, error) {
			if node == "silent" {
				return silent, nil
			}
			return open(ctx, node)
		}
		if err := c.Pieces(t.Context(), archive.Digest{}, 0, 4, func([]byte) error { return nil }); err != nil {
			t.Error(err)
		}
	})
}

// FuzzStream reads answers and questions that may be anything.
func FuzzStream(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x06footer\x00\x00\x00\x00"))
	d := gmcrypto.SM3([]byte("x"))
	f.Add(append(d[:], 0, 0, 0, 0, 0, 0, 0, 4))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := bytes.NewReader(b)
		var buf []byte
		for err := error(nil); err == nil; {
			if buf, err = readPiece(r, buf); cap(buf) > 4*len(b)+4<<20 {
				t.Fatalf("%d bytes made a buffer of %d", len(b), cap(buf))
			}
		}
		near, far := net.Pipe()
		// A pipe has no buffer, so the answer is read while bytes after the request are still waiting to be written.
		go func() { _, _ = near.Write(b) }()
		go func() { _, _ = io.Copy(io.Discard, near) }()
		done := make(chan struct{})
		go func() { defer close(done); _ = NewServer(pieces{has: 4, wrong: -1}).Serve(t.Context(), far) }()
		if len(b) < requestBytes {
			_ = near.Close()
		}
		<-done
		_ = near.Close()
	})
}
