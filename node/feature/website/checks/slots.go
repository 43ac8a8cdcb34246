package checks

import (
	"context"
	"sync/atomic"
)

// maxConcurrentParses is how many pages are parsed at once. A hostile page may take 10 s of CPU and 512 MiB.
const maxConcurrentParses = 4

// maxConcurrentReads is how many attachments are read at once. Attachments have separate slots because OCR takes
// minutes, and the regular checks of pages must not wait that long.
const maxConcurrentReads = 2

// Parsers limits how many pages all Checkers of a node parse at once. It does not limit fetching, so a slow website
// delays no other.
type Parsers struct {
	parseSlots      chan struct{}
	attachmentSlots chan struct{}
	waits           atomic.Uint64
}

// NewParsers returns a Parsers with all slots free.
func NewParsers() *Parsers {
	return &Parsers{
		parseSlots:      make(chan struct{}, maxConcurrentParses),
		attachmentSlots: make(chan struct{}, maxConcurrentReads),
	}
}

// Waits returns how many pages had to wait for a slot.
func (p *Parsers) Waits() uint64 { return p.waits.Load() }

// acquire takes a parser slot. It returns false if ctx ends while all slots are busy.
func (p *Parsers) acquire(ctx context.Context) bool {
	select {
	case p.parseSlots <- struct{}{}:
		return true
	default:
		p.waits.Add(1)
	}
	select {
	case p.parseSlots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (p *Parsers) release() { <-p.parseSlots }

func (p *Parsers) acquireReader(ctx context.Context) bool {
	select {
	case p.attachmentSlots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (p *Parsers) releaseReader() { <-p.attachmentSlots }
