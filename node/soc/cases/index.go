package cases

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto"
	"fengsui/internal/ctxsync"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
)

// indexEntry is a node's in-memory state of a case that is not yet archived. Such a case is in the ledger, the site's
// replicated store.
//
// A case may have jobs. A job is an automatic action, such as sending a notice or archiving the case.
type indexEntry struct {
	number        string
	events        []*event  // only appended to or replaced, never modified
	row           *Row      // the case's row in lists; nil if the case is not shown at this site
	sortKey       string    // sort key of the row
	nextChange    time.Time // when the case next changes without a new event
	heapIndex     int       // index in the dueHeap; -1 if not in it
	retryAt       time.Time // its jobs are not retried before this time
	ignoredEvents int       // unreadable or unauthorized events that have already been warned about
}

// index holds the cases in the ledger. It follows the act log, the replicated log that stores each event of a case as
// one record, called an act. Idle cases cost nothing, because only the earliest due time is examined.
type index struct {
	mu ctxsync.Mutex
	// readPosition is how far the act log has been read. releasedCount is how many acts had been moved from it to the
	// archive by then.
	readPosition, releasedCount uint64
	calendar                    *plan.Calendar
	systemClock                 clockWatch
	entries                     map[string]*indexEntry
	stale                       map[*indexEntry]bool // entries whose rows must be recomputed
	pending                     map[*indexEntry]bool // entries with due jobs, which the site's leader node runs
	queue                       dueHeap
	// this site's highest case number by prefix, such as 440106-2026-
	highestNumber map[string]int
	unitUsage     map[string]storageUsage // storage used by each unit (organisation)
	// clashes lists the names of the cases that share a number, in order of arrival.
	clashes map[string][]string
}

func newIndex() index {
	return index{
		entries:       map[string]*indexEntry{},
		stale:         map[*indexEntry]bool{},
		pending:       map[*indexEntry]bool{},
		highestNumber: map[string]int{},
		clashes:       map[string][]string{},
		unitUsage:     map[string]storageUsage{},
	}
}

// withIndex locks the index, adds all events that this node has received since the last call, and calls use.
func (e *Engine) withIndex(ctx context.Context, use func(*index)) (err error) {
	idx := &e.index
	if err := idx.mu.Lock(ctx); err != nil {
		return err
	}
	defer idx.mu.Unlock()
	// Forget the acts that have been removed from the log, and then read the new ones.
	idx.releasedCount, err = e.Log.Released(idx.releasedCount, idx.dropArchived)
	if err != nil {
		return err
	}
	mayClash := map[string]bool{}
	idx.readPosition, err = e.Log.Follow(idx.readPosition, isEventTopic, func(a acts.Act) {
		if ev := e.indexAct(a); ev.Header != nil || idx.clashes[a.Case.Key] != nil {
			mayClash[a.Case.Key] = true
		}
	})
	for number := range mayClash {
		e.separateCases(context.WithoutCancel(ctx), number)
	}
	if err != nil {
		return err
	}
	use(idx)
	return nil
}

// withFreshIndex is like withIndex, and also brings all rows up to date.
func (e *Engine) withFreshIndex(ctx context.Context, use func(*index)) error {
	return e.withIndex(ctx, func(i *index) {
		// The calendar defines the working days. Deadlines depend on it, so a new calendar makes all rows stale.
		if calendar := e.Plans.Calendar(); calendar != i.calendar {
			i.calendar = calendar
			for _, entry := range i.entries {
				i.stale[entry] = true
			}
		}
		// The system clock is untrusted after a jump, until it is corrected or an operator confirms it. Deadlines are
		// held back during that time. Recompute all rows when that time begins or ends, and periodically within it.
		if i.systemClock.needsRefresh(e.Clock) {
			for _, entry := range i.entries {
				entry.retryAt = time.Time{}
				i.stale[entry] = true
			}
		}
		// Rows whose due time has come are stale too.
		now := time.Now()
		for len(i.queue) > 0 && !i.queue[0].nextChange.After(now) {
			i.stale[i.queue[0]] = true
			heap.Pop(&i.queue)
		}
		if len(i.stale) > 0 {
			for entry := range i.stale {
				e.refresh(ctx, entry)
			}
			i.stale = map[*indexEntry]bool{}
		}
		use(i)
	})
}

// eventsOf returns the events of a case, and its number with the tag if it needs one.
func (e *Engine) eventsOf(ctx context.Context, number string) (_ string, events []*event, err error) {
	err = e.withIndex(ctx, func(i *index) {
		if names := i.clashes[number]; names != nil {
			number = names[0]
		}
		if entry := i.entries[number]; entry != nil {
			events = entry.events
		}
	})
	return number, events, err
}

func (e *Engine) indexAct(a acts.Act) *event {
	idx, number := &e.index, a.Case.Key
	ev, err := e.decode(a)
	// Keep an unreadable act as an empty event. It has no effect on the case, but a new event must still record that it
	// comes after this act.
	if err != nil {
		a.Body = nil
		ev = &event{act: a}
	}
	idx.addEvent(number, ev)
	idx.addUsage(ev, 1) // 1 adds the event to the storage usage, and -1 subtracts it
	// Track the highest number of the cases that this site has opened.
	if prefix, n := splitNumber(number); a.Origin == e.Log.Site && ev.What == opened {
		idx.highestNumber[prefix] = max(idx.highestNumber[prefix], n)
	}
	return ev
}

func (i *index) addEvent(number string, ev *event) {
	entry := i.entries[number]
	if entry == nil {
		entry = &indexEntry{number: number, heapIndex: -1}
		i.entries[number] = entry
	}
	entry.events = append(entry.events, ev)
	entry.retryAt = time.Time{}
	i.stale[entry] = true
}

func (i *index) remove(entry *indexEntry) {
	i.schedule(entry, time.Time{})
	delete(i.entries, entry.number)
	delete(i.stale, entry)
	delete(i.pending, entry)
}

// dropArchived forgets the events that have moved to the archive. held reports whether the log still has the act at a
// position (an act's Place). Events are archived oldest first, so a case whose oldest event is still held needs no
// change.
func (i *index) dropArchived(held func(position uint64) bool) {
	for _, entry := range i.entries {
		if held(entry.events[0].act.Place) {
			continue
		}
		for _, ev := range entry.events {
			if !held(ev.act.Place) {
				i.addUsage(ev, -1)
			}
		}
		entry.events = slices.DeleteFunc(slices.Clone(entry.events), func(ev *event) bool {
			return !held(ev.act.Place)
		})
		i.stale[entry] = true
		if len(entry.events) == 0 {
			i.remove(entry)
		}
	}
}

// refresh recomputes a case's row and next due time.
func (e *Engine) refresh(ctx context.Context, entry *indexEntry) {
	idx := &e.index
	delete(idx.pending, entry)
	c, err := e.replayCase(ctx, entry.number, entry.events)
	if err != nil { // the rest of the case may be in a part of the archive that this node has not read yet
		if !errors.Is(err, ErrUnknown) {
			e.Log.Logger.Error("a case cannot be shown", "case", entry.number, "error", err)
		}
		idx.schedule(entry, time.Now().Add(archiveRetryDelay))
		return
	}
	// c.events holds only the events that take effect. Warn if more events are ignored than at the last refresh.
	if n := len(c.allEvents) - len(c.events); n > entry.ignoredEvents {
		e.Log.Logger.Warn(
			"events of a case are ignored: they cannot be read, or their site was not authorized to record them",
			"case", entry.number, "events", n)
		e.ignoredEvents.Add(uint64(n - entry.ignoredEvents))
		entry.ignoredEvents = n
	}
	deadlines := c.allDeadlines()
	if c.isShownAt(c.localSite) {
		entry.row = new(c.row(deadlines))
		entry.sortKey = entry.row.sortKey()
	}
	due, next := c.dueJobs(deadlines)
	if len(due) > 0 && entry.retryAt.After(c.now) {
		next = timeutil.Earlier(next, entry.retryAt)
	} else if len(due) > 0 {
		idx.pending[entry] = true
	}
	idx.schedule(entry, next)
}

// schedule queues entry to be refreshed at the time next. A zero time only removes it from the queue.
func (i *index) schedule(entry *indexEntry, next time.Time) {
	if entry.heapIndex >= 0 {
		heap.Remove(&i.queue, entry.heapIndex)
	}
	entry.nextChange = next
	if !next.IsZero() {
		heap.Push(&i.queue, entry)
	}
}

// dueHeap is a min-heap of index entries by their next due time.
type dueHeap []*indexEntry

func (h dueHeap) Len() int           { return len(h) }
func (h dueHeap) Less(i, j int) bool { return h[i].nextChange.Before(h[j].nextChange) }

func (h dueHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex = i
	h[j].heapIndex = j
}

func (h *dueHeap) Push(v any) {
	if entry, ok := v.(*indexEntry); ok {
		entry.heapIndex = len(*h)
		*h = append(*h, entry)
	}
}

func (h *dueHeap) Pop() any {
	last := len(*h) - 1
	entry := (*h)[last]
	entry.heapIndex = -1
	*h = slices.Delete(*h, last, last+1)
	return entry
}

// A site that went back in time, or runs twice, may give one number to two cases. Each event therefore carries the tag
// of its case. A site that holds both cases shows each as NUMBER~TAG, and the bare number keeps meaning the one that
// it had first. The log and all signed texts keep the bare number.
const (
	tagSeparator = "~"
	tagDigits    = 6
	// maxCasesPerNumber keeps a site below from multiplying one case without end.
	maxCasesPerNumber = 16
)

// tag tells cases with one number apart. A register has none, because all who open it mean the same one.
func (h *caseHeader) tag() string {
	if h.Kind == KindRegister {
		return ""
	}
	return fmt.Sprintf("%.*x", tagDigits/2, gmcrypto.SM3(fmt.Append(nil, h.Opened.UnixNano(), h.Title)))
}

// trimTag returns the number under which a case is in the log.
func trimTag(number string) string {
	if bare, tag, _ := strings.Cut(number, tagSeparator); len(tag) == tagDigits {
		return bare
	}
	return number
}

// noticeKey returns the idempotency key of a job's notice. News is looked up later, so its key must not change when the
// number gains a tag.
func (c *caseState) noticeKey(jobKey string) string {
	if strings.HasPrefix(jobKey, "news/") {
		return trimTag(c.number) + "/" + jobKey
	}
	return c.number + "/" + jobKey
}

// listDistinctOpenings returns one opening for each case among the events, in order of arrival.
func listDistinctOpenings(number string, events []*event) (openings []*event) {
	for i, ev := range events {
		if findOpening(number, events[i:i+1]) == nil || len(openings) == maxCasesPerNumber {
			continue
		}
		isRegular := ev.What == warningIssued || ev.What == opened && ev.At.Equal(ev.Header.Opened)
		isKnown := slices.ContainsFunc(openings, func(o *event) bool { return o.Header.tag() == ev.Header.tag() })
		if len(openings) == 0 || isRegular && !isKnown && ev.Header.Kind != KindRegister {
			openings = append(openings, ev)
		}
	}
	return openings
}

// findOwner returns the opening of the case that an event belongs to. An older release writes no tags. Its event goes
// to the case that was opened last before it.
func findOwner(ev *event, openings []*event) *event {
	tag := ev.CaseTag
	if ev.Header != nil {
		tag = ev.Header.tag()
	}
	owner := openings[0]
	for _, o := range openings {
		if o.Header.tag() == tag {
			return o
		}
		isCloser := owner.act.At.After(ev.act.At) || o.act.At.After(owner.act.At)
		if isCloser && !o.act.At.After(ev.act.At) {
			owner = o
		}
	}
	return owner
}

// separateCases gives each of the cases with one number an entry of its own. indexAct has added the new events to the
// entry of the bare number.
func (e *Engine) separateCases(ctx context.Context, number string) {
	idx := &e.index
	var events []*event
	var entries []*indexEntry
	for _, name := range append(slices.Clone(idx.clashes[number]), number) {
		if entry := idx.entries[name]; entry != nil && !slices.Contains(entries, entry) {
			entries = append(entries, entry)
			events = append(events, entry.events...)
		}
	}
	slices.SortFunc(events, func(a, b *event) int { return cmp.Compare(a.act.Place, b.act.Place) })
	archived, _ := e.archivedEvents(ctx, number) // Showing the case reports an unreadable archive.
	openings := listDistinctOpenings(number, slices.Concat(archived, events))
	if len(openings) < 2 {
		return
	}
	nameOf := func(opening *event) string {
		if slices.Contains(archived, opening) {
			return number
		}
		return number + tagSeparator + opening.Header.tag()
	}
	idx.clashes[number] = nil
	for _, opening := range openings {
		idx.clashes[number] = append(idx.clashes[number], nameOf(opening))
	}
	for _, entry := range entries {
		entry.events = nil
	}
	for _, ev := range events {
		idx.addEvent(nameOf(findOwner(ev, openings)), ev)
	}
	for _, entry := range entries {
		if len(entry.events) == 0 {
			idx.remove(entry)
		}
	}
}
