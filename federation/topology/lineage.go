package topology

import (
	"context"
	"sync"

	"fengsui/gmcrypto/identity"
)

// Lineage is the chart that a node goes by now. The zero value, and nil, go by the codes. Any goroutine may use it, also while it reads the ledger; a table's
// Apply may not, for replicas learn of a chart at different moments.
type Lineage struct {
	mu        sync.Mutex
	doc       *Document
	docCtx    context.Context // ends with the next chart
	cancelDoc context.CancelFunc
}

// Set puts another chart into force.
func (l *Lineage) Set(c *Document) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cancelDoc != nil {
		l.cancelDoc()
	}
	l.doc, l.docCtx, l.cancelDoc = c, nil, nil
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

// Document is the one in force; nil before the first.
func (l *Lineage) Document() *Document {
	c, _ := l.current()
	return c
}

// Changed is closed with the next chart. Take it before asking.
func (l *Lineage) Changed() <-chan struct{} {
	_, docCtx := l.current()
	return docCtx.Done()
}

// Bind returns a context that also ends with the next chart: for a session that decides once what concerns its peer.
func (l *Lineage) Bind(ctx context.Context) (context.Context, context.CancelFunc) {
	_, docCtx := l.current()
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(docCtx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// Contains tells whether b is a or stands under its command.
func (l *Lineage) Contains(a, b identity.Site) bool { return l.Document().Contains(a, b) }

// Above is Contains of two different sites.
func (l *Lineage) Above(a, b identity.Site) bool { return a != b && l.Contains(a, b) }

// Carries tells whether what is b's may pass through a.
func (l *Lineage) Carries(a, b identity.Site) bool { return l.Document().Carries(a, b) }

// Carried tells whether what is b's may pass through a, or once might.
func (l *Lineage) Carried(a, b identity.Site) bool { return l.Document().Carried(a, b) }
