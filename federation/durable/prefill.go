package durable

import (
	"io"
	"io/fs"
)

const (
	prefillSteps   = 32       // approximate number of overwriting flushes for each allocating one
	prefillStepMax = 32 << 10 // for larger writes, writing twice costs more than allocating
)

var zeros [64 << 10]byte

// SizedFile is the part of *os.File that Prefill uses.
type SizedFile interface {
	io.WriterAt
	Stat() (fs.FileInfo, error)
}

// Prefill writes zeros into the unused end of a file that is filled by small flushed writes. A flush that overwrites
// blocks changes no file system metadata, and so costs about half as much as one that writes them for the first time.
// The zero value is ready to use. Only the file's single writer may use it.
type Prefill struct {
	// used is the offset at which the data ends, and filled is the offset at which the zeros end.
	used, filled int64
	avgWrite     int64 // moving average of the write size
}

// Advance records that the file is unused from offset used on, and may overwrite part of that range with zeros. It
// never changes the file's size. It ignores errors, which the following writes will report.
func (p *Prefill) Advance(f SizedFile, used int64) {
	if p.used > 0 {
		const smoothing = 8 // each write moves the average an eighth of the way to its own size
		written := max(used-p.used, 0)
		p.avgWrite += (written - p.avgWrite) / smoothing
	}
	p.used = used
	// Write no zeros while some remain ahead of the data, or if the write size is unknown or too large to benefit.
	if used < p.filled || p.avgWrite == 0 || p.avgWrite > prefillStepMax {
		return
	}
	info, err := f.Stat()
	if err != nil {
		return
	}
	// Fill enough for about prefillSteps writes, and at least one chunk, but stop at the end of the file.
	const chunkBytes = int64(len(zeros))
	fillBytes := max(prefillSteps*p.avgWrite, chunkBytes)
	p.filled = min(used+fillBytes, info.Size())
	for offset := used; offset < p.filled; offset += chunkBytes {
		n := min(chunkBytes, p.filled-offset)
		if _, err := f.WriteAt(zeros[:n], offset); err != nil {
			return
		}
	}
}
