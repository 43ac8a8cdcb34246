package checks

import (
	"context"
	"sync/atomic"
)

// parsesMax is how many pages are parsed at once. A hostile one may take 10 s of CPU and 512 MiB.
const parsesMax = 4

// readersMax is how many attachments are read at once. They have slots of their own: OCR takes minutes, which no round may wait.
const readersMax = 2

// Parsers bounds the pages that all Lookers of a node parse at once. Fetching is not bounded by it, so a slow website keeps nobody waiting.
type Parsers struct {
	slots   chan struct{}
	readers chan struct{}
	waits   atomic.Uint64
}

// NewParsers returns Parsers that are all free.
func NewParsers() *Parsers {
	return &Parsers{slots: make(chan struct{}, parsesMax), readers: make(chan struct{}, readersMax)}
}

// Waits counts the pages that found all of them busy.
func (p *Parsers) Waits() uint64 { return p.waits.Load() }

// acquire is false if ctx ends while all are busy.
func (p *Parsers) acquire(ctx context.Context) bool {
	select {
	case p.slots <- struct{}{}:
		return true
	default:
		p.waits.Add(1)
	}
	select {
	case p.slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (p *Parsers) release() { <-p.slots }

func (p *Parsers) acquireReader(ctx context.Context) bool {
	select {
	case p.readers <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (p *Parsers) releaseReader() { <-p.readers }
