package checks

import (
	"context"
	"sync/atomic"
)

// parsesMax is how many pages are parsed at once. A hostile one may take 10 s of CPU and 512 MiB.
const parsesMax = 4

// readersMax is how many attachments are read at once. They have separate slots because OCR takes minutes, and no round
// may wait that long.
const readersMax = 2

// Parsers limits how many pages all Checkers of a node parse at once. It does not limit fetching, so a slow website
// delays no other.
type Parsers struct {
	slots   chan struct{}
	readers chan struct{}
	waits   atomic.Uint64
}

// NewParsers returns a Parsers with all slots free.
func NewParsers() *Parsers {
	return &Parsers{slots: make(chan struct{}, parsesMax), readers: make(chan struct{}, readersMax)}
}

// Waits returns how many pages had to wait for a slot.
func (p *Parsers) Waits() uint64 { return p.waits.Load() }

// acquire takes a parser slot. It returns false if ctx ends while all slots are busy.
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
