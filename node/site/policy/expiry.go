package policy

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
)

// TriagePrefix begins the names of the documents that mirror people's orders. Users cannot issue such names.
const TriagePrefix = "triage-"

// untilPrefix precedes a block's expiry time, which is written in the # comment of the block's line in the list. Older
// releases ignore the comment, so they keep blocking until the line is withdrawn.
const untilPrefix = " until="

// Until returns the text to append to the comment of a line in a triage block list. It makes nodes lift the block at
// the time end.
func Until(end time.Time) string { return untilPrefix + end.UTC().Format(time.RFC3339) }

// rowEndPrefix takes the place of untilPrefix in a list that a user has issued, whose other comments mean nothing.
// Release 0.7.0 ignores it.
const rowEndPrefix = " fengsui:until="

// NoEnd is the end of a row that says that it is to last for good.
var NoEnd = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// FormatRowEnd returns the text to append to the comment of a line in a user's block list, which ends the line then.
func FormatRowEnd(end time.Time) string {
	if end.Equal(NoEnd) {
		return rowEndPrefix + "never"
	}
	return rowEndPrefix + end.In(chinatime.Zone()).Format(time.RFC3339)
}

// CutRowEnd returns a line without what [FormatRowEnd] has written, and that end. It is the zero time if there is none.
func CutRowEnd(line string) (rest string, end time.Time, err error) {
	rest, stamp, isFound := strings.CutLast(line, rowEndPrefix)
	stamp = strings.TrimSpace(stamp)
	switch {
	case !isFound || !strings.Contains(rest, "#"):
		return line, end, nil
	case stamp == "never":
		return rest, NoEnd, nil
	}
	if end, err = time.Parse(time.RFC3339, stamp); err != nil {
		return rest, end, fmt.Errorf("the end %.40q is not a time like 2027-03-12T08:00:00+08:00", stamp)
	}
	return rest, end.UTC(), nil
}

// unconfirmedMark stands in the comment of an order that must spare the site's own networks.
const unconfirmedMark = " unconfirmed"

// OrderLine is the line that mirrors an order in a block list whose name has [TriagePrefix].
type OrderLine struct {
	Prefix    netip.Prefix
	Site      string // "" for all sites that get the list
	Reference string
	Confirmed bool
	Until     time.Time
}

func (l OrderLine) String() string {
	text := netrange.Format(l.Prefix)
	if l.Site != "" {
		text += " at " + l.Site
	}
	text += " # " + l.Reference
	if !l.Confirmed {
		text += unconfirmedMark
	}
	return text + Until(l.Until)
}

// readLineEnd returns the end of a line in the block list, or the zero time.
func (k Key) readLineEnd(line []byte) (time.Time, error) {
	if !k.mirrorsOrders() {
		_, end, err := CutRowEnd(string(line))
		if end.Equal(NoEnd) {
			return time.Time{}, nil
		}
		return end, err
	}
	_, comment, _ := bytes.Cut(line, []byte("#"))
	_, stamp, _ := bytes.Cut(comment, []byte(untilPrefix))
	end, _ := time.Parse(time.RFC3339, string(bytes.TrimSpace(stamp))) // without one, the line lasts until it is withdrawn
	return end, nil
}

// window is a period during which the set of expired lines does not change. A zero bound is open.
type window struct{ from, until time.Time }

func (w window) contains(now time.Time) bool {
	return !now.Before(w.from) && (w.until.IsZero() || now.Before(w.until))
}

// dropExpired returns body with its expired lines blanked, so that the other lines keep their numbers. It also narrows
// w to the period around now in which no further line expires.
func (w *window) dropExpired(key Key, body []byte, now time.Time) []byte {
	if key.Kind != KindBlocklist || !key.mirrorsOrders() && !bytes.Contains(body, []byte(rowEndPrefix)) {
		return body
	}
	kept := make([]byte, 0, len(body))
	for line := range bytes.Lines(body) {
		end, _ := key.readLineEnd(line) // the builder names such a line
		switch {
		case end.IsZero(): // no expiry: the line applies until it is withdrawn
		// The window begins at the latest past expiry, and ends at the earliest future one.
		case !now.Before(end):
			line = []byte("\n")
			w.from = timeutil.Later(w.from, end)
		case w.until.IsZero() || end.Before(w.until):
			w.until = end
		}
		kept = append(kept, line...)
	}
	return kept
}

// openedBody is a version of a document as its builder gets it.
type openedBody struct {
	version uint64
	text    []byte
	refusal string // why the body cannot be decoded, or ""
	window  window // in which text is current
}

// openBody loads a version of a document and blanks its expired lines, unless last is still the result of that.
func (a *Applier) openBody(ctx context.Context, d DocumentVersions, version uint64, last openedBody) (openedBody, error) {
	if last.text != nil && last.version == version && last.window.contains(a.Now()) {
		return last, nil
	}
	body, err := d.Load(ctx, version)
	if err != nil {
		return openedBody{}, fmt.Errorf("open %s version %d: %w", d.Key, version, err)
	}
	opened := openedBody{version: version}
	opened.text, err = decodeBody(body)
	if err != nil {
		opened.refusal = err.Error()
	} else {
		opened.text = opened.window.dropExpired(d.Key, opened.text, a.Now())
	}
	return opened, nil
}

// mirrorsOrders reports whether the document is a block list that the site writes from its orders.
func (k Key) mirrorsOrders() bool {
	return k.Kind == KindBlocklist && strings.HasPrefix(k.Name, TriagePrefix)
}

// Unexpired returns the text of a document without the lines that have expired at now.
func Unexpired(key Key, text []byte, now time.Time) []byte {
	return new(window).dropExpired(key, text, now)
}

// NextExpiry returns the longest time that the caller may wait before calling ApplyKind again, so that lines of this
// kind of policy are dropped when they expire. It returns false if no line has an expiry time.
func (a *Applier) NextExpiry(kind string) (time.Duration, bool) {
	a.mu.Lock()
	w := a.last[kind].expiryWindow
	a.mu.Unlock()
	if w.until.IsZero() {
		// No line expires in the future. If some have already expired, check again in a minute: the system clock may
		// have been ahead, and correcting it would bring those lines back.
		return time.Minute, !w.from.IsZero()
	}
	if wait := w.until.Sub(a.Now()); wait > 0 {
		return wait, true
	}
	// The next expiry has already passed, so apply the kind again shortly.
	return time.Second, true
}
