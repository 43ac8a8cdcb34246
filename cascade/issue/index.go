package issue

import (
	"cmp"
	"slices"
	"sort"
	"sync"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// index reads the list of documents once for all sessions, and tells each what has changed. A parent may hold a document for every child, so a
// session that read them all after each commit would make a commit cost the square of their number.
type index struct {
	mu   sync.Mutex
	last *listing
}

// listing is the newest version of every document at one moment. Nothing in it is changed once it is shared.
type listing struct {
	revision uint64
	entries  []entry         // by revision
	outdated <-chan struct{} // closed with the next document
}

type entry struct {
	document *wire.StoredDocument
	position int    // in the order of Documents
	revision uint64 // of the first listing with this version
}

// current returns the listing, and reads it anew if it is outdated.
func (in *index) current(l *ledger.Handle) (*listing, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	before := &listing{}
	if in.last != nil {
		select {
		case <-in.last.outdated:
			before = in.last
		default:
			return in.last, nil
		}
	}
	next := &listing{revision: before.revision + 1, outdated: l.WatchTopic(TopicDocuments)}
	all, err := readDocuments(l)
	if err != nil {
		return nil, err
	}
	known := make(map[Key]entry, len(before.entries))
	for _, e := range before.entries {
		known[KeyOf(e.document.GetHeader())] = e
	}
	for i, d := range all {
		e := entry{d, i, next.revision}
		if old, ok := known[KeyOf(d.GetHeader())]; ok && old.document.GetHeader().GetVersion() == d.GetHeader().GetVersion() {
			e.revision = old.revision
		}
		next.entries = append(next.entries, e)
	}
	slices.SortFunc(next.entries, func(a, b entry) int { return cmp.Compare(a.revision, b.revision) })
	in.last = next
	return next, nil
}

// since returns the documents that have changed after a revision, in the order of Documents.
func (l *listing) since(revision uint64) (list []*wire.StoredDocument) {
	changed := l.entries[sort.Search(len(l.entries), func(i int) bool { return l.entries[i].revision > revision }):]
	for _, e := range slices.SortedFunc(slices.Values(changed), func(a, b entry) int { return cmp.Compare(a.position, b.position) }) {
		list = append(list, e.document)
	}
	return list
}
