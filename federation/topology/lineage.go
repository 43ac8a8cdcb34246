package topology

import (
	"context"
	"sync"

	"fengsui/gmcrypto/identity"
)

// Lineage holds a node's current topology document, which assigns each site its parent. It is safe for concurrent use,
// also during a read of the ledger, the site's replicated state machine. Without a document, as for the zero value or a
// nil Lineage, the hierarchy follows from the site codes alone.
//
// The Apply method of a ledger table must not use a Lineage. Replicas learn of a new document at different times, so
// their results would differ.
type Lineage struct {
	mu        sync.Mutex
	doc       *Document
	docCtx    context.Context // cancelled when the document is replaced
	cancelDoc context.CancelFunc
}

// Set replaces the current topology document.
func (l *Lineage) Set(doc *Document) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cancelDoc != nil {
		l.cancelDoc()
	}
	l.doc = doc
	l.docCtx = nil
	l.cancelDoc = nil
}

func (l *Lineage) current() (*Document, context.Context) {
	if l == nil {
		return nil, context.Background()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.docCtx == nil {
		l.docCtx, l.cancelDoc = context.WithCancel(context.Background())
	}
	return l.doc, l.docCtx
}

// Document returns the current topology document, or nil if none has been set.
func (l *Lineage) Document() *Document {
	doc, _ := l.current()
	return doc
}

// Changed returns a channel that is closed when the document is replaced. Call it before querying the topology, so that
// no change is missed.
func (l *Lineage) Changed() <-chan struct{} {
	_, docCtx := l.current()
	return docCtx.Done()
}

// Bind returns a context that is also cancelled when the document is replaced. It is meant for sessions that decide
// only once which data concerns their peer.
func (l *Lineage) Bind(ctx context.Context) (context.Context, context.CancelFunc) {
	_, docCtx := l.current()
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(docCtx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// Contains reports whether site b is site a itself, or is under a's authority.
func (l *Lineage) Contains(a, b identity.Site) bool { return l.Document().Contains(a, b) }

// Above reports whether a contains b and is a different site.
func (l *Lineage) Above(a, b identity.Site) bool { return a != b && l.Contains(a, b) }

// Carries reports whether b's data may pass through a. Whereas Contains follows only each site's parent, Carries also
// follows its backup parent and, while the site is being moved, its next and its former parent.
func (l *Lineage) Carries(a, b identity.Site) bool { return l.Document().Carries(a, b) }

// EverCarried reports whether b's data may pass through a, or was once allowed to.
func (l *Lineage) EverCarried(a, b identity.Site) bool { return l.Document().EverCarried(a, b) }
