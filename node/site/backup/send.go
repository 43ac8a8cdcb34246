package backup

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"time"

	"fengsui/gmcrypto"
)

// A child site sends a backup to its parent site file by file. The files are the state snapshot, the segments (archive
// files of old ledger records), the chunks (pieces of the data outside the ledger), and the manifest. For each file,
// the two sides exchange these messages:
//
// 1. The child sends an offer.
//
// 2. The parent sends an answer. If the parent already has the whole file, the answer gives its location, and the
// exchange ends. Otherwise the answer says how many of the file's bytes the parent has.
//
// 3. The child sends the remaining bytes, and the SM3 of the whole file.
//
// 4. The parent sends an answer that says where the file is stored.
type (
	offer struct {
		Name  string `json:"name"`
		Bytes int64  `json:"bytes"`
		// Chunk is set if the file is a chunk.
		Chunk bool `json:"chunk,omitempty"`
	}
	answer struct {
		BytesStored int64  `json:"have,omitempty"`
		Location    string `json:"kept,omitempty"` // where the file is stored; "" = not stored yet
		Refusal     string `json:"refusal,omitempty"`
	}
)

// idleTimeout is how long either side waits for the next bytes.
const idleTimeout = 2 * time.Minute

// idleTimeoutConn is a connection with an idle timeout instead of an overall deadline.
type idleTimeoutConn struct{ conn net.Conn }

// WithIdleTimeout returns conn with the timeout that the sessions of a backup have for each read and write.
func WithIdleTimeout(conn net.Conn) io.ReadWriter { return idleTimeoutConn{conn} }

func (c idleTimeoutConn) Read(b []byte) (int, error) {
	_ = c.conn.SetDeadline(time.Now().Add(idleTimeout)) // if conn is closed, Read reports that
	return c.conn.Read(b)
}

func (c idleTimeoutConn) Write(b []byte) (int, error) {
	_ = c.conn.SetDeadline(time.Now().Add(idleTimeout)) // if conn is closed, Write reports that
	return c.conn.Write(b)
}

// session exchanges lines of JSON, each at most as long as the reader's buffer.
type session struct {
	in  *bufio.Reader
	out io.Writer
}

// newSession starts a session on conn. The connection is closed when ctx ends or closeSession is called.
func newSession(ctx context.Context, conn net.Conn) (s session, closeSession func()) {
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	return session{bufio.NewReader(idleTimeoutConn{conn}), idleTimeoutConn{conn}}, func() { stop(); _ = conn.Close() }
}

func (s session) writeMessage(v any) error { return json.NewEncoder(s.out).Encode(v) }

func (s session) readMessage(v any) error {
	line, err := s.in.ReadSlice('\n')
	if err != nil {
		return err
	}
	return json.Unmarshal(line, v)
}

func (s session) readAnswer() (reply answer, err error) {
	if err = s.readMessage(&reply); err == nil && reply.Refusal != "" {
		err = errors.New(reply.Refusal)
	}
	return reply, err
}

// send transfers files and closes conn. It returns where the last file is stored, and how many segments were new.
func send(ctx context.Context, conn net.Conn, paths []string) (location string, newSegments int, err error) {
	s, closeSession := newSession(ctx, conn)
	defer closeSession()
	for _, path := range paths {
		var sent bool
		location, sent, err = s.sendFile(path)
		if err != nil {
			return "", newSegments, fmt.Errorf("%s: %w", filepath.Base(path), err)
		}
		// Segments and chunks are both named by their digest, so the name alone does not identify a segment.
		if sent && segmentName.MatchString(filepath.Base(path)) && !isChunk(path) {
			newSegments++
		}
	}
	return location, newSegments, nil
}

// sendFile transfers one file, and returns its location at the parent. sent is false if the parent already had the
// file.
func (s session) sendFile(path string) (location string, sent bool, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", false, err
	}
	defer func() { _ = f.Close() }() // read-only
	info, err := f.Stat()
	if err != nil {
		return "", false, err
	}
	if err := s.writeMessage(offer{info.Name(), info.Size(), isChunk(path)}); err != nil {
		return "", false, err
	}
	reply, err := s.readAnswer()
	if err != nil || reply.Location != "" {
		return reply.Location, false, err
	}
	// Hash the bytes that the parent already has, without sending them. Then hash and send the rest.
	hash := gmcrypto.NewSM3()
	if _, err := io.CopyN(hash, f, reply.BytesStored); err != nil {
		return "", false, err
	}
	if _, err := io.Copy(io.MultiWriter(s.out, hash), f); err != nil {
		return "", false, err
	}
	if _, err := s.out.Write(hash.Sum(nil)); err != nil {
		return "", false, err
	}
	reply, err = s.readAnswer()
	return reply.Location, true, err
}
