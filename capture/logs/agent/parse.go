package agent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/s2"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// Size limits of an agent's token and of one batch.
const (
	tokenMax             = 256
	maxCompressedBytes   = 16 << 20
	maxDecompressedBytes = 64 << 20
)

// AppendToken appends the token message with which an agent's stream begins.
func AppendToken(dst []byte, token string) []byte {
	return append(binary.BigEndian.AppendUint16(dst, uint16(len(token))), token...)
}

func readToken(r io.Reader) ([]byte, error) {
	var head [2]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, fmt.Errorf("read an agent's token: %w", err)
	}
	n := binary.BigEndian.Uint16(head[:])
	if n == 0 || n > tokenMax {
		return nil, errors.New("an agent's token has an invalid length")
	}
	token := make([]byte, n)
	_, err := io.ReadFull(r, token)
	return token, err
}

// AppendEvents appends a batch to dst as agents send it: a 4-byte length, then S2-compressed JSON lines. text is a
// scratch buffer, which is returned for reuse in the next call.
func AppendEvents(dst, text []byte, b *event.Batch) (out, scratch []byte) {
	text = text[:0]
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		text = append(e.AppendJSON(text), '\n')
	}
	at := len(dst)
	dst = append(append(dst, 0, 0, 0, 0), s2.Encode(nil, text)...)
	binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
	return dst, text
}

// readEvents reads one batch and returns its JSON lines. It returns io.EOF at the end of the stream.
func readEvents(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n > maxCompressedBytes {
		return nil, fmt.Errorf("%d packed bytes are too many", n)
	}
	packed, err := io.ReadAll(io.LimitReader(r, int64(n)))
	if err != nil || len(packed) < int(n) {
		return nil, errors.Join(io.ErrUnexpectedEOF, err)
	}
	if size, err := s2.DecodedLen(packed); err != nil || size > maxDecompressedBytes {
		return nil, errors.New("the events cannot be unpacked")
	}
	text, err := s2.Decode(nil, packed)
	if err != nil {
		return nil, fmt.Errorf("unpack events: %w", err)
	}
	return text, nil
}

// parseEvent parses one JSON line from an agent into e. It removes the reserved fields, which only a node may set, with
// three exceptions: Sender, which names a file or journal on the agent's host, Raw, which holds the raw bytes, and
// FilePreviousPath, which names a file before it was renamed.
func parseEvent(r *event.Reader, e *event.Event, line []byte, from *logs.Sender) error {
	if err := r.Object(e, line); err != nil {
		return err
	}
	// Overwrite the values that the agent may not choose. from describes the authenticated agent: Kind is its input's
	// transport, and Name is its host. Sequence and Ingest are the event's number and time of receipt at the node.
	e.Kind = from.Kind
	e.Class = event.ClassLog
	e.Severity = event.SeverityNone
	e.Sequence = 0
	e.Ingest = 0
	file := e.Text(event.Sender)
	raw := e.Text(event.Raw)
	previousPath := e.Text(event.FilePreviousPath)
	e.RemoveReservedFields()
	e.Str(event.FilePreviousPath, previousPath)
	e.Str(event.Sender, file)
	e.Str(event.Raw, raw)
	e.Remove(event.HostName) // an agent may not claim another host's name
	e.Str(event.HostName, from.Name)
	setSigmaLogsource(e)
	return nil
}
