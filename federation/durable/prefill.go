package durable

import (
	"io"
	"io/fs"
)

const (
	prefillSteps   = 32       // about so many flushes overwrite for each that allocates
	prefillStepMax = 32 << 10 // larger steps take longer to write twice than to allocate
)

var zeros [64 << 10]byte

// SizedFile is what Prefill needs of an *os.File.
type SizedFile interface {
	io.WriterAt
	Stat() (fs.FileInfo, error)
}

// Prefill writes zeros into the unused end of a file that fills in small flushed steps. A flush that overwrites blocks needs no change of the file system's
// metadata, and so costs about half as much as one that writes them for the first time. The zero value is ready; it belongs to the file's only writer.
type Prefill struct {
	used, filled int64
	avgWrite     int64 // recent mean
}

// Advance notes that nothing from offset used on is needed, and may overwrite some of that with zeros. It never changes the file's size. It is a hint:
// where it fails, the writes that follow find out.
func (p *Prefill) Advance(f SizedFile, used int64) {
	if p.used > 0 {
		p.avgWrite += (max(used-p.used, 0) - p.avgWrite) / 8
	}
	if p.used = used; used < p.filled || p.avgWrite == 0 || p.avgWrite > prefillStepMax {
		return
	}
	info, err := f.Stat()
	if err != nil {
		return
	}
	p.filled = min(used+max(prefillSteps*p.avgWrite, int64(len(zeros))), info.Size())
	for at := used; at < p.filled && err == nil; at += int64(len(zeros)) {
		_, err = f.WriteAt(zeros[:min(int64(len(zeros)), p.filled-at)], at)
	}
}
