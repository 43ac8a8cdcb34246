package cluster

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/url"
	"strconv"
	"time"

	"fengsui/capture/event"
)

const columnSequence = "event.sequence"

// row is an event in the binary form in which the engine (VictoriaLogs) accepts it.
type row struct {
	rowKey
	bytes []byte
}

// rowKey identifies an event within a site, by its time, the node that received it, and that node's sequence number.
type rowKey struct {
	at             int64
	node, sequence string
}

var errDamagedBatch = errors.New("a batch for a storage node is damaged")

// rowReader decodes varints and length-prefixed strings from a byte slice. It sets failed if the input is too short or
// invalid.
type rowReader struct {
	rest   []byte
	failed bool
}

func (r *rowReader) take(n uint64) (b []byte) {
	r.failed = r.failed || n > uint64(len(r.rest))
	if !r.failed {
		b = r.rest[:n]
		r.rest = r.rest[n:]
	}
	return b
}

func (r *rowReader) uvarint() uint64 {
	v, n := binary.Uvarint(r.rest)
	r.failed = r.failed || n <= 0
	r.take(uint64(max(n, 0)))
	return v
}

func (r *rowReader) text() []byte { return r.take(r.uvarint()) }

// splitRows splits a batch into rows. Each row has an 8-byte tenant, a stream name, an 8-byte time, a field count, and
// a name and a value for each field. The count is a varint, and each string has its length as a varint prefix.
func splitRows(b []byte) (rows []row, err error) {
	const tenantBytes, timeBytes = 8, 8
	r := rowReader{rest: b}
	for len(r.rest) > 0 {
		current := row{bytes: r.rest} // cut to the row's length below
		r.take(tenantBytes)
		r.text() // the stream name
		at := r.take(timeBytes)
		for fields := r.uvarint(); fields > 0 && !r.failed; fields-- {
			name := r.text()
			value := r.text()
			switch string(name) {
			case columnSequence:
				current.sequence = string(value)
			case event.Node.String():
				current.node = string(value)
			}
		}
		if r.failed {
			return nil, errDamagedBatch
		}
		current.at = int64(binary.BigEndian.Uint64(at))
		current.bytes = current.bytes[:len(current.bytes)-len(r.rest)]
		rows = append(rows, current)
	}
	return rows, nil
}

// resend sends a storage node the rows that it lost in a failure. target is the current session with that storage node.
//
// The rows come from box, the storage node's outbox. An outbox keeps the recently sent batches in segment files on this
// node's disk, because the storage node may have had them only in memory.
func (p *Pool) resend(ctx context.Context, target session, box *outbox) (sent int, err error) {
	paths, err := box.beginResend()
	if err != nil {
		return 0, err
	}
	for _, path := range paths {
		compressedBatches, err := readSegment(path)
		if err != nil {
			return sent, err
		}
		// Make the storage node's rows searchable, so that resendRows finds those that it already has.
		if err := p.call(ctx, target, pathFlush, nil); err != nil {
			return sent, err
		}
		// Collect rows until they fill a chunk or the segment ends, and then resend them.
		var rows []row
		size := 0
		for i, body := range compressedBatches {
			plain, err := p.decoder.DecodeAll(body, nil)
			if err != nil {
				return sent, fmt.Errorf("%s: %w", path, errDamagedBatch)
			}
			batchRows, err := splitRows(plain)
			if err != nil {
				return sent, fmt.Errorf("%s: %w", path, err)
			}
			rows = append(rows, batchRows...)
			size = size + len(plain)
			if size < resendChunkBytes && i < len(compressedBatches)-1 {
				continue
			}
			n, err := p.resendRows(ctx, target, rows)
			sent += n
			if err != nil {
				return sent, err
			}
			rows, size = nil, 0
		}
	}
	// Once resend returns, the search results of this storage node are taken to be complete. Flush first, so that
	// searches find the resent rows.
	if sent > 0 {
		if err := p.call(ctx, target, pathFlush, nil); err != nil {
			return sent, err
		}
	}
	box.markAcked()
	return sent, nil
}

// resendChunkBytes is the amount of row data that is checked and resent at a time.
const resendChunkBytes = 8 << 20

// resendRows sends the target those rows that are not stored yet, either there or on any other storage node that is up.
func (p *Pool) resendRows(ctx context.Context, target session, rows []row) (sent int, err error) {
	ctx, cancel := context.WithTimeout(ctx, resendTimeout)
	defer cancel()
	stored, err := p.countStoredRows(ctx, target, rows)
	if err != nil {
		return 0, err
	}
	// Ask the other storage nodes too. The rows may come from the outbox of a storage node that has left the cluster,
	// and any of the others may have received them since. The error from sessions only says that some storage nodes are
	// down, so it is ignored.
	others, _ := p.sessions()
	for _, other := range others {
		otherCounts, err := p.countStoredRows(ctx, other, rows)
		if err != nil {
			return 0, err
		}
		for key, n := range otherCounts {
			stored[key] += n
		}
	}
	// Several rows can have the same key, so each stored row cancels only one row to resend.
	var body []byte
	for _, r := range rows {
		if stored[r.rowKey] > 0 {
			stored[r.rowKey]--
			continue
		}
		body = append(body, r.bytes...)
		sent = sent + 1
	}
	if sent == 0 {
		return 0, nil
	}
	err = p.insertAt(ctx, target, p.encoder.EncodeAll(body, nil))
	if isRejected(err) { // drop the rows, because endless retries would keep the storage node out of every search
		p.cfg.Logger.Error("a storage node refuses events that were sent again", "address", target.address,
			"events", sent,
			"error", err)
		return 0, nil
	}
	return sent, err
}

// countStoredRows counts, by key, the rows that a storage node has within the time and sequence range of the given
// rows. The query does not filter by VictoriaLogs stream, because an engine that was killed may have written rows
// without registering their stream. A stream filter would miss those rows.
func (p *Pool) countStoredRows(ctx context.Context, sess session, rows []row) (map[rowKey]int, error) {
	begin := int64(math.MaxInt64)
	end := int64(0)
	minSequence := uint64(math.MaxUint64)
	maxSequence := uint64(0)
	for _, r := range rows {
		n, _ := strconv.ParseUint(r.sequence, 10, 64) // n is 0 for a row without a sequence number
		begin = min(begin, r.at)
		end = max(end, r.at)
		minSequence = min(minSequence, n)
		maxSequence = max(maxSequence, n)
	}
	formatTime := func(ns int64) string { return time.Unix(0, ns).UTC().Format(time.RFC3339Nano) }
	// Select the rows whose sequence number is in the range or absent, and return only the fields of their keys.
	query := fmt.Sprintf(`(%[1]s:range[%[2]d,%[3]d] or %[1]s:"") | fields _time, %[4]s, %[1]s`,
		columnSequence, minSequence, maxSequence, event.Node)
	form := url.Values{"start": {formatTime(begin)}, "end": {formatTime(end + 1)}, "query": {query}}
	answer, err := p.request(ctx, sess, pathQuery+"?"+form.Encode(), nil)
	if err != nil {
		return nil, err
	}
	defer answer.Close()
	stored := map[rowKey]int{}
	decoder := json.NewDecoder(answer)
	for {
		var fields map[string]string
		if err := decoder.Decode(&fields); errors.Is(err, io.EOF) {
			return stored, nil
		} else if err != nil {
			return nil, err
		}
		when, err := time.Parse(time.RFC3339Nano, fields["_time"])
		if err != nil {
			return nil, err
		}
		key := rowKey{at: when.UnixNano(), node: fields[event.Node.String()], sequence: fields[columnSequence]}
		stored[key]++
	}
}
