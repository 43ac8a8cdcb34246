package alert

import (
	"cmp"
	"hash/maphash"
	"net/netip"
	"strings"
	"time"

	"fengsui/capture/zone"
)

// defaultMaxWindows is the default limit on open windows. Beyond it, alerts pass through without aggregation.
const defaultMaxWindows = 1 << 16

// foldKey holds the fields in which an alert and its repeats are equal.
type foldKey struct {
	detector         string
	gid, sid         uint32 // the numeric IDs of a signature
	indicator        string
	rule             string // the ID of a rule that has no numeric IDs, such as a Sigma rule
	entity           string // the alert's subject if that is not an address, such as user:root
	src, dst         netip.Addr
	dport            uint16
	srcZone, dstZone string // distinguish the tenants of a cloud, which may have the same addresses
	sender           string // keeps a forged log from absorbing a true one
	host             string // distinguishes the hosts that logs name only by an address
	website          string // distinguishes the websites that share an address
	outcome          Outcome
	refused          bool // keeps a request that the HTTP server accepted from being counted among rejected ones
	// These keep an administrator's act from absorbing the same act of an intruder.
	isRoutine, mayBeRollout bool
}

// foldDigest stands for a foldKey, which is sixteen times as large. Its seeds are random, so two keys agree neither by
// chance nor by design.
type foldDigest [2]uint64

// openWindow holds the first alert of a window and its repeats so far. count excludes the first alert, and last is nil
// until there is a repeat.
type openWindow struct {
	digest foldDigest
	next   *openWindow // the window that was opened after this one
	start  time.Time
	first  *Alert // nil after a repeat, and after [Fold.KeepOnlyLabel]
	last   *Alert
	count  uint64

	// These replace first after [Fold.KeepOnlyLabel].
	firstLabel []string
	firstLevel Level

	varying varyingDetails
}

// Fold aggregates repeated alerts. An alert repeats another if they agree in detector, rule, indicator, entity, zones,
// addresses, destination port, outcome, and the host and sender of their logs. The first such alert is emitted at once,
// and opens a window of time. The repeats within it are emitted as one summary alert with a count when it closes.
type Fold struct {
	// Passed counts the alerts emitted without aggregation because the limit on open windows was reached.
	Passed uint64

	maxWindows   int
	windowLength time.Duration
	newID        func() [16]byte
	emit         func(*Alert)
	keptLabel    string
	seeds        [2]maphash.Seed
	windows      map[foldDigest]*openWindow
	// oldest and newest are the ends of the list of open windows.
	oldest, newest *openWindow
}

// NewFold returns a Fold. id generates the IDs of its summary alerts. A windowLength of 0 disables aggregation.
func NewFold(windowLength time.Duration, id func() [16]byte, emit func(*Alert)) *Fold {
	return &Fold{
		maxWindows:   defaultMaxWindows,
		windowLength: windowLength,
		newID:        id,
		emit:         emit,
		seeds:        [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()},
		windows:      map[foldDigest]*openWindow{},
	}
}

// Limit sets the maximum number of open windows; 0 selects the default.
func (f *Fold) Limit(maxWindows int) { f.maxWindows = cmp.Or(maxWindows, defaultMaxWindows) }

// KeepOnlyLabel makes a window keep only the time, the level and the given label of its first alert, which is then all
// that [Fold.Previous] returns of it. A flood of distinct alerts then takes a fifth of the memory.
func (f *Fold) KeepOnlyLabel(label string) { f.keptLabel = label }

// Len is how many windows are open.
func (f *Fold) Len() int { return len(f.windows) }

// Add processes an alert. The alerts drive the time: windows that ended before a.Time are closed first.
func (f *Fold) Add(a *Alert) {
	// An alert without a count stands for a single occurrence.
	if a.Count == 0 {
		a.Count = 1
		a.First = a.Time
		a.Last = a.Time
	}
	if f.windowLength <= 0 {
		f.emit(a)
		return
	}
	f.Advance(a.Time)
	digest := f.digestAlert(a)
	if open := f.windows[digest]; open != nil {
		if open.last != nil {
			open.varying.compareAlerts(open.last, a)
		}
		open.first = nil
		open.last = a
		open.count += a.Count
		return
	}
	if len(f.windows) >= f.maxWindows {
		f.Passed++
		f.emit(a)
		return
	}
	open := f.appendWindow(digest, a)
	f.emit(a) // may change the alert's level and labels
	if f.keptLabel != "" {
		open.first = nil
		open.firstLabel = a.Metadata[f.keptLabel]
		open.firstLevel = a.Level()
	}
}

func (f *Fold) appendWindow(digest foldDigest, first *Alert) *openWindow {
	open := &openWindow{digest: digest, start: first.Time, first: first}
	f.windows[digest] = open
	if f.oldest == nil {
		f.oldest = open
	} else {
		f.newest.next = open
	}
	f.newest = open
	return open
}

func (f *Fold) digestAlert(a *Alert) foldDigest {
	key := keyOf(a)
	return foldDigest{maphash.Comparable(f.seeds[0], key), maphash.Comparable(f.seeds[1], key)}
}

func keyOf(a *Alert) foldKey {
	label := func(name string) string { return strings.Join(a.Metadata[name], " ") }
	return foldKey{
		detector:  a.Detector,
		gid:       a.GID,
		sid:       a.SID,
		indicator: a.Indicator,
		rule:      a.Rule,
		entity:    a.Entity,
		src:       a.Src.Addr(),
		dst:       a.Dst.Addr(),
		dport:     a.Dst.Port(),
		srcZone:   label(zone.LabelSource),
		dstZone:   label(zone.LabelDestination),
		sender:    label(LabelSender),
		website:   label(LabelWebsiteID),
		host:      label(LabelHost) + label(LabelHostDomain),
		outcome:   a.Outcome,
		refused:   a.Refused(),

		isRoutine:    label(LabelRoutine) != "",
		mayBeRollout: label(LabelCommandDigest) != "",
	}
}

// Previous returns the newest alert that candidate would repeat if it were passed to Add. It returns nil if Add would
// emit candidate at once.
func (f *Fold) Previous(candidate *Alert) *Alert {
	f.Advance(candidate.Time)
	open := f.windows[f.digestAlert(candidate)]
	if open == nil {
		return nil
	}
	if whole := cmp.Or(open.last, open.first); whole != nil {
		return whole
	}
	return &Alert{Time: open.start, Grade: open.firstLevel, Metadata: map[string][]string{f.keptLabel: open.firstLabel}}
}

// Advance closes the windows that ended before now.
func (f *Fold) Advance(now time.Time) {
	for f.oldest != nil && !now.Before(f.oldest.start.Add(f.windowLength)) {
		f.closeOldest()
	}
}

// Flush closes every window.
func (f *Fold) Flush() {
	for f.oldest != nil {
		f.closeOldest()
	}
}

// closeOldest removes a window, and emits its summary alert if it had repeats.
func (f *Fold) closeOldest() {
	open := f.oldest
	f.oldest = open.next
	if f.oldest == nil {
		f.newest = nil
	}
	delete(f.windows, open.digest)
	if open.count == 0 {
		return
	}
	summary := *open.last
	summary.ID = f.newID()
	summary.Count = open.count
	summary.First = open.start
	summary.Last = open.last.Time
	open.varying.removeFrom(&summary)
	f.emit(&summary)
}
