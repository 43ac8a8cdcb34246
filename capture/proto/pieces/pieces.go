// Package pieces puts the bytes of a file in order that a file-sharing protocol (SMB, NFS) carries in reads and writes at
// any offset. A piece may come in parts; what comes before its turn waits, what comes twice is dropped, what never comes is
// a gap. Of what waits only those bytes are held that the file keeps or hashes: a program that reads a large file here and there costs nothing.
//
// Limits: QueueMax pieces and QueueBytes wait for one file, FlowBytes for all files of a flow (their Pool); beyond that
// the missing bytes become a gap.
//
// Concurrency: a File belongs to the worker of its flow.
package pieces

import "fengsui/capture/file"

// Limits.
const (
	QueueMax   = 64
	QueueBytes = 4 << 20
	FlowBytes  = 16 << 20

	offsetMax = 1 << 40 // an offset beyond is nonsense, or stands for the end of the file
)

// Note tells what is odd about a piece.
type Note uint8

// Notes.
const (
	Fine     Note = iota
	Overlap       // some of its bytes were there before
	TooMany       // too many pieces wait
	TooLarge      // too many bytes wait
)

// Pool counts the bytes that wait for all files of a flow.
type Pool struct{ Used int }

// piece waits for its turn.
type piece struct {
	offset uint64
	size   int    // bytes that have come
	data   []byte // as many of them as the file wants
}

// File writes pieces to a file in order.
type File struct {
	F      *file.File
	Next   uint64 // offset of the byte that comes next
	pool   *Pool
	queue  []piece
	queued int
	// the piece being received
	outOfOrder bool
	overlap    uint64 // bytes of it that are not wanted
}

// New begins a file.
func New(f *file.File, pool *Pool) *File { return &File{F: f, pool: pool} }

// Fresh tells whether nothing has come yet.
func (f *File) Fresh() bool { return f.F.Size == 0 && f.Next == 0 && len(f.queue) == 0 }

// Begin says that a piece of n bytes at an offset follows through Write and Lost, up to Finish.
func (f *File) Begin(offset uint64, n int) (note Note) {
	if offset > offsetMax {
		offset = f.Next
	}
	f.outOfOrder, f.overlap = false, 0
	if offset < f.Next {
		f.overlap = f.Next - offset
		return Overlap
	}
	if offset == f.Next {
		return Fine
	}
	switch {
	case len(f.queue) >= QueueMax:
		note = TooMany
	case f.queued+n > QueueBytes || f.pool.Used+n > FlowBytes:
		note = TooLarge
	default:
		f.outOfOrder = true
		f.queue = append(f.queue, piece{offset: offset})
		return Fine
	}
	f.flushQueue(offset)
	if offset > f.Next {
		f.F.Gap(int64(offset - f.Next))
		f.Next = offset
	} else {
		f.overlap = f.Next - offset
	}
	return note
}

// Write takes the next bytes of the piece begun and tells whether the file has grown.
func (f *File) Write(b []byte) bool {
	if f.outOfOrder {
		last := &f.queue[len(f.queue)-1]
		if f.queued+len(b) <= QueueBytes && f.pool.Used+len(b) <= FlowBytes {
			if at := f.F.Size + (last.offset - f.Next) + uint64(last.size); last.size == len(last.data) {
				last.data = append(last.data, b[:f.F.Wants(at, len(b))]...)
			}
			last.size += len(b)
			f.queued += len(b)
			f.pool.Used += len(b)
		}
		return false
	}
	skip := min(f.overlap, uint64(len(b)))
	f.overlap -= skip
	b = b[skip:]
	if len(b) > 0 {
		f.F.Write(b)
		f.Next += uint64(len(b))
	}
	return len(b) > 0
}

// Lost tells that n bytes of the piece begun are missing.
func (f *File) Lost(n int) {
	if f.outOfOrder {
		f.outOfOrder, f.overlap = false, 1<<63 // the rest of the piece has no place any more
		return
	}
	skip := min(f.overlap, uint64(n))
	f.overlap -= skip
	if n -= int(skip); n > 0 {
		f.F.Gap(int64(n))
		f.Next += uint64(n)
	}
}

// Finish ends the piece begun, writes what had waited for it, and tells whether the file has grown by that.
func (f *File) Finish() bool {
	f.outOfOrder, f.overlap = false, 0
	return f.flushQueue(f.Next)
}

// flushQueue writes what is queued below an offset, and what joins to it, in order, with gaps where bytes are missing.
func (f *File) flushQueue(below uint64) (grown bool) {
	for len(f.queue) > 0 {
		first := 0
		for i := range f.queue {
			if f.queue[i].offset < f.queue[first].offset {
				first = i
			}
		}
		p := f.queue[first]
		if p.offset > f.Next && p.offset >= below {
			break
		}
		if p.offset > f.Next {
			f.F.Gap(int64(p.offset - f.Next))
			f.Next = p.offset
		}
		f.queue = append(f.queue[:first], f.queue[first+1:]...)
		f.queued -= p.size
		f.pool.Used -= p.size
		if old := f.Next - p.offset; old < uint64(p.size) {
			had := max(uint64(len(p.data)), old)
			f.F.Write(p.data[min(old, uint64(len(p.data))):])
			f.F.Pass(p.size - int(had))
			f.Next += uint64(p.size) - old
			grown = true
		}
	}
	return grown
}

// Close writes what still waits and ends the file; whole is false when its end was not seen.
func (f *File) Close(complete bool) {
	f.flushQueue(1 << 63)
	if complete {
		f.F.Close()
	} else {
		f.F.Abort()
	}
}
