package issue

import (
	"cmp"
	"slices"
	"sort"
	"sync"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// index caches the list of documents (the policies that sites issue) for all sessions, and lets each session find the
// changes since its last read. A session sends the documents to one child site. A parent may hold a document for every
// child, so if every session reread the list, the cost of a commit would be quadratic in the number of children.
type index struct {
	mu   sync.Mutex
	last *listing
}

// listing is a snapshot of the newest version of every document. It is immutable once shared.
type listing struct {
	revision uint64          // counts the rebuilds of the listing; unrelated to the versions of documents
	entries  []entry         // sorted by revision
	outdated <-chan struct{} // closed when the documents next change
}

type entry struct {
	document *wire.StoredDocument
	position int    // index in the result of readDocuments
	revision uint64 // revision of the first listing that had this version
}

// current returns the latest listing, rebuilding it if it is outdated.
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
		e := entry{document: d, position: i, revision: next.revision}
		// A document whose version is unchanged keeps its revision.
		if old, ok := known[KeyOf(d.GetHeader())]; ok &&
			old.document.GetHeader().GetVersion() == d.GetHeader().GetVersion() {
			e.revision = old.revision
		}
		next.entries = append(next.entries, e)
	}
	slices.SortFunc(next.entries, func(a, b entry) int { return cmp.Compare(a.revision, b.revision) })
	in.last = next
	return next, nil
}

// since returns the documents that have changed after a revision, in the order of readDocuments.
func (l *listing) since(revision uint64) (list []*wire.StoredDocument) {
	changed := l.entries[sort.Search(len(l.entries), func(i int) bool { return l.entries[i].revision > revision }):]
	for _, e := range slices.SortedFunc(slices.Values(changed), func(a, b entry) int {
		return cmp.Compare(a.position, b.position)
	}) {
		list = append(list, e.document)
	}
	return list
}
