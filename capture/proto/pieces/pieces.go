// Package pieces reassembles a file that a file-sharing protocol (SMB, NFS) transfers in reads and writes at arbitrary
// offsets. A piece may arrive in parts. Out-of-order pieces are queued, duplicate bytes are dropped, and bytes that
// never arrive become a gap. The queue holds only the bytes that the file stores or hashes, so random access to a large
// file costs no buffer memory.
//
// Limits: each file queues at most QueueMax pieces and QueueBytes bytes, and all files of a flow (their Pool) at most
// FlowBytes. Beyond that, the missing bytes become a gap.
//
// A File is used only by the worker that owns its flow.
package pieces

import (
	"fengsui/capture/file"
	"fengsui/capture/internal/bufferpool"
)

// These limit the queued out-of-order data.
const (
	QueueMax   = 64
	QueueBytes = 4 << 20
	FlowBytes  = 16 << 20

	// Begin ignores a larger offset and appends the piece. Such an offset is invalid or means "end of file".
	offsetMax = 1 << 40
)

// Note describes an anomaly of a piece.
type Note uint8

// These are the values of Note.
const (
	Fine     Note = iota
	Overlap       // some of the piece's bytes were already received
	TooMany       // too many pieces are queued
	TooLarge      // too many bytes are queued
)

// Pool counts the queued bytes of all files of a flow.
type Pool struct{ Used int }

// piece is a queued out-of-order piece.
type piece struct {
	offset uint64
	size   int    // bytes received
	data   []byte // the prefix of those bytes that the file needs

	declaredSize int
}

// appendData grows the buffer in few steps, because append would copy a large piece five times. It does not trust the
// declared size, which may never arrive.
func (p *piece) appendData(b []byte) {
	if need := len(p.data) + len(b); need > cap(p.data) && need <= p.declaredSize {
		old := p.data
		p.data = append(bufferpool.Get(min(2*need, p.declaredSize)), old...)
		bufferpool.Put(old)
	}
	p.data = append(p.data, b...)
}

// File writes pieces to a file in order.
type File struct {
	F           *file.File
	Next        uint64 // offset of the next expected byte
	pool        *Pool
	queue       []piece
	queuedBytes int
	// These fields describe the piece that is being received.
	outOfOrder  bool
	bytesToDrop uint64 // bytes still to drop from the start of the piece
}

// New returns a File that writes to f and counts its queued bytes in pool.
func New(f *file.File, pool *Pool) *File { return &File{F: f, pool: pool} }

// IsEmpty reports whether no data has arrived yet.
func (f *File) IsEmpty() bool { return f.F.Size == 0 && f.Next == 0 && len(f.queue) == 0 }

// Begin starts a piece of n bytes at offset. The caller passes its bytes with Write and Lost, and then calls Finish.
func (f *File) Begin(offset uint64, n int) (note Note) {
	if offset > offsetMax {
		offset = f.Next
	}
	f.outOfOrder = false
	f.bytesToDrop = 0
	if offset < f.Next {
		f.bytesToDrop = f.Next - offset
		return Overlap
	}
	if offset == f.Next {
		return Fine
	}
	switch {
	case len(f.queue) >= QueueMax:
		note = TooMany
	case f.queuedBytes+n > QueueBytes || f.pool.Used+n > FlowBytes:
		note = TooLarge
	default:
		f.outOfOrder = true
		f.queue = append(f.queue, piece{offset: offset, declaredSize: n})
		return Fine
	}
	// The queue is full, so give up on the missing bytes before this piece, and treat the piece as in order.
	f.flushQueue(offset)
	if offset > f.Next {
		f.F.Gap(int64(offset - f.Next))
		f.Next = offset
	} else {
		f.bytesToDrop = f.Next - offset
	}
	return note
}

// Write adds the next bytes of the current piece, and reports whether the file has grown.
func (f *File) Write(b []byte) bool {
	if f.outOfOrder {
		last := &f.queue[len(f.queue)-1]
		// Bytes that would exceed a queue limit are dropped.
		if f.queuedBytes+len(b) <= QueueBytes && f.pool.Used+len(b) <= FlowBytes {
			// Buffer only the bytes that the file stores or hashes. at is the position that b will have in the file.
			// Once a byte of the piece has been left out, buffer no more, so that data remains a prefix of the piece.
			if at := f.F.Size + (last.offset - f.Next) + uint64(last.size); last.size == len(last.data) {
				last.appendData(b[:f.F.Wants(at, len(b))])
			}
			last.size += len(b)
			f.queuedBytes += len(b)
			f.pool.Used += len(b)
		}
		return false
	}
	skip := min(f.bytesToDrop, uint64(len(b)))
	f.bytesToDrop -= skip
	b = b[skip:]
	if len(b) > 0 {
		f.F.Write(b)
		f.Next += uint64(len(b))
	}
	return len(b) > 0
}

// Lost records that the next n bytes of the current piece are missing.
func (f *File) Lost(n int) {
	if f.outOfOrder {
		// A queued piece cannot have a hole, so the rest of it is discarded. The drop count is set higher than any
		// piece's length, which makes Write and Lost ignore all further bytes until the next piece begins.
		f.outOfOrder = false
		f.bytesToDrop = 1 << 63
		return
	}
	skip := min(f.bytesToDrop, uint64(n))
	f.bytesToDrop -= skip
	n -= int(skip)
	if n > 0 {
		f.F.Gap(int64(n))
		f.Next += uint64(n)
	}
}

// Finish ends the current piece, writes the queued pieces that follow it directly, and reports whether that made the
// file grow.
func (f *File) Finish() bool {
	f.outOfOrder = false
	f.bytesToDrop = 0
	return f.flushQueue(f.Next)
}

// flushQueue writes queued pieces to the file, in order of their offsets. It writes every piece that starts before
// forceBefore, and records a gap for any bytes that are missing in front of such a piece. It also writes the later
// pieces that follow without a gap.
func (f *File) flushQueue(forceBefore uint64) (grown bool) {
	for len(f.queue) > 0 {
		first := 0
		for i := range f.queue {
			if f.queue[i].offset < f.queue[first].offset {
				first = i
			}
		}
		p := f.queue[first]
		if p.offset > f.Next && p.offset >= forceBefore {
			break
		}
		if p.offset > f.Next {
			f.F.Gap(int64(p.offset - f.Next))
			f.Next = p.offset
		}
		f.queue = append(f.queue[:first], f.queue[first+1:]...)
		f.queuedBytes -= p.size
		f.pool.Used -= p.size
		// The piece may begin with bytes that the file already has, and those are left out. The rest of the buffered
		// prefix is written. The remaining bytes were received but not buffered, because the file does not need them.
		// Skip adds them to the file's size without recording a gap.
		if alreadyWritten := f.Next - p.offset; alreadyWritten < uint64(p.size) {
			handled := max(uint64(len(p.data)), alreadyWritten)
			f.F.Write(p.data[min(alreadyWritten, uint64(len(p.data))):])
			f.F.Skip(p.size - int(handled))
			f.Next += uint64(p.size) - alreadyWritten
			grown = true
		}
		bufferpool.Put(p.data)
	}
	return grown
}

// Close writes all queued pieces and ends the file. complete is false if the end of the file was not seen.
func (f *File) Close(complete bool) {
	// 1 << 63 is beyond the offset of every piece, so this writes the whole queue.
	f.flushQueue(1 << 63)
	if complete {
		f.F.Close()
	} else {
		f.F.Abort()
	}
}
