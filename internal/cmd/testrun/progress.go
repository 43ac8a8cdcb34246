package main

import (
	"fmt"
	"io"
	"time"
)

// progressInterval is the shortest time between two lines of progress.
const progressInterval = 15 * time.Second

// progress counts the packages that have finished.
type progress struct {
	total, done, cached int
	started, printed    time.Time
}

func newProgress() progress {
	now := time.Now()
	return progress{started: now, printed: now}
}

// printIfDue prints the counts, unless it has done so a short time ago.
func (p *progress) printIfDue(out io.Writer) {
	if time.Since(p.printed) >= progressInterval {
		p.print(out)
	}
}

func (p *progress) print(out io.Writer) {
	p.printed = time.Now()
	fmt.Fprintf(out, "%d of %d packages are done after %s, %d of them from the cache\n", p.done, p.total,
		time.Since(p.started).Round(time.Second), p.cached)
}
