package terminal

import (
	"fmt"
	"io"
	"time"
)

// Progress keeps one line on a terminal up to date. It writes nothing if the output is not a terminal.
type Progress struct {
	w         io.Writer
	enabled   bool
	shown     bool
	lastCount time.Time
}

// NewProgress returns a Progress for w.
func NewProgress(w io.Writer) *Progress { return &Progress{w: w, enabled: IsTerminal(w)} }

// Show replaces the line. The format is translated.
func (p *Progress) Show(format string, args ...any) {
	if !p.enabled {
		return
	}
	p.shown = true
	const fallbackColumns = 80
	text := Clean(PrinterOf(p.w).Sprintf(format, args...))
	line := Cut(text, Columns(p.w, fallbackColumns)-1) // leave the last column free, so that the line does not wrap
	// The control sequence returns to the start of the line and erases it. It is written to the unwrapped writer,
	// because p.w may escape control sequences. A failed write to the terminal cannot be reported.
	_, _ = fmt.Fprint(Unwrap(p.w), "\r\x1b[K"+line)
}

const redrawInterval = 100 * time.Millisecond

// Count shows done out of total, where a total of 0 means unknown. It limits its redraw rate, so it may be called for
// every item.
func (p *Progress) Count(label string, done, total int64) {
	if !p.enabled {
		return
	}
	// The first and the final count are always drawn.
	isIntermediate := p.shown && done != total
	if isIntermediate && time.Since(p.lastCount) < redrawInterval {
		return
	}
	p.lastCount = time.Now()
	label = PrinterOf(p.w).T(label) // translate
	if total > 0 {
		p.Show("%s %d/%d (%d%%)", label, done, total, done*100/total)
	} else {
		p.Show("%s %d", label, done)
	}
}

// Done removes the line.
func (p *Progress) Done() {
	if p.shown {
		_, _ = fmt.Fprint(Unwrap(p.w), "\r\x1b[K")
		p.shown = false
	}
}
