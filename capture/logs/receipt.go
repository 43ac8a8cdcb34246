package logs

import "context"

// Receipts tells an input which of its lines the node has stored. Without it, a crash after a commit but before the
// read position is saved would duplicate those lines.
type Receipts interface {
	// Next returns a point in the node's journal that is before every line given from now on; it is never 0.
	Next() uint64
	// Since returns the tags of this input's lines that were stored from that point on.
	Since(point uint64) ([]uint64, error)
}

type receiptsKey struct{}

// WithReceipts gives an input's Run its receipts. They travel in the context because inputs wrap their Intake.
func WithReceipts(ctx context.Context, r Receipts) context.Context {
	return context.WithValue(ctx, receiptsKey{}, r)
}

// ReceiptsOf returns the Receipts in ctx, or nil where lines do not go to a journal, as in an agent.
func ReceiptsOf(ctx context.Context) Receipts {
	r, _ := ctx.Value(receiptsKey{}).(Receipts)
	return r
}

// SetTag tags the sender's next line for Receipts.Since; 0 means no tag. Only one goroutine may be reading from the
// sender.
func (s *Sender) SetTag(tag uint64) { s.tag.Store(tag) }

// Tag returns the tag set by SetTag.
func (s *Sender) Tag() uint64 { return s.tag.Load() }
