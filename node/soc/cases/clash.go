package cases

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"fengsui/gmcrypto"
)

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
