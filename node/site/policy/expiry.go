package policy

import (
	"bytes"
	"strings"
	"time"
)

// TriagePrefix begins the names of the documents that are written from decisions about alerts. People cannot issue such names.
const TriagePrefix = "triage-"

// untilMark precedes the end of a block in the comment of its line. Older releases skip the comment, and block until the line is withdrawn.
const untilMark = " until="

// Until is what to append to the comment of a line of a triage block list, so that nodes lift the block by themselves.
func Until(end time.Time) string { return untilMark + end.UTC().Format(time.RFC3339) }

// lineExpiry returns the end that [Until] wrote into a line, or zero.
func lineExpiry(line []byte) time.Time {
	_, comment, _ := bytes.Cut(line, []byte("#"))
	_, stamp, found := bytes.Cut(comment, []byte(untilMark))
	if !found {
		return time.Time{}
	}
	end, err := time.Parse(time.RFC3339, string(bytes.TrimSpace(stamp)))
	if err != nil {
		return time.Time{}
	}
	return end
}

// compareEnds orders two ends. A zero end is never reached, so it comes last.
func compareEnds(a, b time.Time) int {
	if a.IsZero() || b.IsZero() {
		return b.Compare(a)
	}
	return a.Compare(b)
}

// EarlierEnd returns the end that comes first. A zero end is never reached.
func EarlierEnd(a, b time.Time) time.Time {
	if compareEnds(a, b) <= 0 {
		return a
	}
	return b
}

// window is the time in which the same lines have run out. A zero bound is open.
type window struct{ from, until time.Time }

func (w window) contains(now time.Time) bool {
	return !now.Before(w.from) && (w.until.IsZero() || now.Before(w.until))
}

// dropExpired empties the lines that have run out, which keeps the numbers of the others, and narrows w.
func (w *window) dropExpired(body []byte, now time.Time) []byte {
	kept := make([]byte, 0, len(body))
	for line := range bytes.Lines(body) {
		end := lineExpiry(line)
		switch {
		case end.IsZero(): // no end: it stands until it is withdrawn
		case !now.Before(end):
			if line = []byte("\n"); end.After(w.from) {
				w.from = end
			}
		case w.until.IsZero() || end.Before(w.until):
			w.until = end
		}
		kept = append(kept, line...)
	}
	return kept
}

// hasExpiringLines tells whether lines of a document may run out.
func (k Key) hasExpiringLines() bool {
	return k.Kind == KindBlocklist && strings.HasPrefix(k.Name, TriagePrefix)
}

// Unexpired is the text of a document as it is in force at a moment.
func Unexpired(key Key, text []byte, now time.Time) []byte {
	if !key.hasExpiringLines() {
		return text
	}
	return new(window).dropExpired(text, now)
}

// NextExpiry says how long it is at most until a timed line of a kind needs ApplyKind again; false when the kind has none.
func (a *Applier) NextExpiry(kind string) (time.Duration, bool) {
	a.mu.Lock()
	w := a.last[kind].window
	a.mu.Unlock()
	if w.until.IsZero() {
		return time.Minute, !w.from.IsZero() // a clock that was ahead may be set right
	}
	if wait := w.until.Sub(a.Now()); wait > 0 {
		return wait, true
	}
	return time.Second, true
}
