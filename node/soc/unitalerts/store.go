package unitalerts

import (
	"bytes"
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/soc/directory"
)

// Approximate sizes in memory, including the spare capacity of slices and maps.
const (
	entryBytes = 100
	titleBytes = 160 // for a title, excluding the bytes of its strings
)

// position orders alerts by time. It is the same on every node of a site.
type position struct {
	nanos int64
	id    journal.ID
}

func (p position) compare(other position) int {
	if p.nanos != other.nanos {
		return cmp.Compare(p.nanos, other.nanos)
	}
	return bytes.Compare(p.id[:], other.id[:])
}

// entry is the summary of one alert.
type entry struct {
	position
	source, target netip.Addr
	title          *title
	duplicate      bool // the alert has several owners, and this is not its first entry
}

type titleKey struct{ msg, msgZH string }

// title is shared by all entries with the same message.
type title struct {
	titleKey
	lowercase string // both messages, for searching
	refCount  int
}

func (t *title) size() int { return titleBytes + len(t.msg) + len(t.msgZH) + len(t.lowercase) }

// list holds the entries of one owner, in no order. An owner is the party to which the site's asset directory assigns
// an address.
type list struct {
	entries       []entry
	newestEvicted *position // the newest evicted entry; nil if there is none
}

// noOwner is the key for alerts whose addresses have no owner. They are kept in case the directory changes.
var noOwner = directory.Owner{}

// store holds the entries. It is not safe for concurrent use.
type store struct {
	maxBytes  int
	ownership *directory.Ownership // the assignment of addresses to owners by which the entries were put into lists
	since     int64                // in Unix nanoseconds; older alerts are not kept

	lists      map[directory.Owner]*list
	titles     map[titleKey]*title
	usedBytes  int
	evicted    uint64 // evicted entries that had an owner
	hasEvicted bool   // entries were evicted to stay within maxBytes
}

func newStore(maxBytes int, ownership *directory.Ownership, since int64) *store {
	return &store{
		maxBytes:  maxBytes,
		ownership: ownership,
		since:     since,
		lists:     map[directory.Owner]*list{},
		titles:    map[titleKey]*title{},
	}
}

// summarize makes the entry of an alert, with a title that is not shared yet.
func summarize(a *api.Alert) entry {
	// Parse errors are ignored, because the ledger's reader formatted these texts. An alert may lack either address.
	id, _ := journal.ParseID(a.ID)
	source, _ := netip.ParseAddr(a.SrcIP)
	target, _ := netip.ParseAddr(a.DestIP)
	key := titleKey{msg: a.Msg, msgZH: strings.Join(a.Metadata["title_zh"], " ")}
	author := alert.ReadAuthor(a.Metadata)
	key.msg = alert.CreditAuthor(key.msg, author)
	if key.msgZH != "" {
		key.msgZH = alert.CreditAuthorZH(key.msgZH, author)
	}
	return entry{
		position: position{a.When().UnixNano(), id},
		source:   source,
		target:   target,
		title:    &title{titleKey: key},
	}
}

// add puts an alert into the list of each owner of its addresses.
func (s *store) add(e entry) {
	hasAddress := e.source.IsValid() || e.target.IsValid()
	if e.nanos < s.since || !hasAddress {
		return
	}
	sourceOwners := s.ownership.OwnersAt(e.source, time.Unix(0, e.nanos))
	targetOwners := s.ownership.OwnersAt(e.target, time.Unix(0, e.nanos))
	// An alert without an owner is kept only so that redistribute can assign it later. That is no longer possible once
	// entries have been evicted.
	if len(sourceOwners)+len(targetOwners) == 0 && !s.hasEvicted {
		s.addToList(noOwner, e)
	}
	// addToList stores a copy of e. Every copy after the first is marked as a duplicate, so that redistribute adds each
	// alert only once.
	for _, owner := range targetOwners {
		s.addToList(owner, e)
		e.duplicate = true
	}
	for _, owner := range sourceOwners {
		if !slices.Contains(targetOwners, owner) {
			s.addToList(owner, e)
			e.duplicate = true
		}
	}
	for s.usedBytes > s.maxBytes {
		s.evict()
	}
}

func (s *store) addToList(owner directory.Owner, e entry) {
	l := s.lists[owner]
	if l == nil {
		l = &list{}
		s.lists[owner] = l
	}
	// Ignore an entry that is not newer than the newest evicted one. The list thus holds every alert after that point,
	// and none before it.
	if l.newestEvicted != nil && e.compare(*l.newestEvicted) <= 0 {
		return
	}
	e.title = s.shareTitle(e.title.titleKey)
	l.entries = append(l.entries, e)
	s.usedBytes += entryBytes
}

func (s *store) shareTitle(key titleKey) *title {
	t := s.titles[key]
	if t == nil {
		t = &title{titleKey: key, lowercase: strings.ToLower(key.msg + "\n" + key.msgZH)}
		s.titles[key] = t
		s.usedBytes += t.size()
	}
	t.refCount++
	return t
}

// removeThrough removes the entries of a list up to and including a position.
func (s *store) removeThrough(l *list, last position) {
	before := len(l.entries)
	l.entries = slices.DeleteFunc(l.entries, func(e entry) bool {
		if e.compare(last) > 0 {
			return false
		}
		s.usedBytes -= entryBytes
		e.title.refCount--
		if e.title.refCount == 0 {
			delete(s.titles, e.title.titleKey)
			s.usedBytes -= e.title.size()
		}
		return true
	})
	if len(l.entries) < before {
		l.entries = append([]entry(nil), l.entries...) // frees the spare capacity
	}
}

// evict drops all alerts without an owner or, if there are none, the oldest eighth of the longest list.
func (s *store) evict() {
	s.hasEvicted = true
	victim := s.lists[noOwner]
	count := 0
	if victim != nil && len(victim.entries) > 0 {
		count = len(victim.entries)
	} else {
		victim = s.longestList()
		count = max(len(victim.entries)/8, 1)
		s.evicted += uint64(count)
	}
	slices.SortFunc(victim.entries, func(a, b entry) int { return a.compare(b.position) })
	last := victim.entries[count-1].position
	victim.newestEvicted = &last
	s.removeThrough(victim, last)
}

func (s *store) longestList() *list {
	longest := &list{}
	for _, l := range s.lists {
		if len(l.entries) > len(longest.entries) {
			longest = l
		}
	}
	return longest
}

// expire removes the entries before a time.
func (s *store) expire(since int64) {
	s.since = since
	for _, l := range s.lists {
		s.removeThrough(l, position{nanos: since})
	}
}

// redistribute returns a store with the same alerts under another ownership. s must not have evicted any entries.
func (s *store) redistribute(ownership *directory.Ownership) *store {
	next := newStore(s.maxBytes, ownership, s.since)
	for _, l := range s.lists {
		for _, e := range l.entries {
			if !e.duplicate {
				next.add(e)
			}
		}
	}
	return next
}
