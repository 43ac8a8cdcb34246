package logs

import "context"

// Receipts tells a log input which of its lines the node has stored. The node may crash after it has stored lines, but
// before the input has saved its read position. The input then reads those lines again, and uses Receipts to skip them.
// To identify a line, the input gives it a numeric tag with Sender.SetTag.
type Receipts interface {
	// Next returns a point in the node's event journal. Every line that the input delivers after the call is stored at
	// or after that point. The result is never 0.
	Next() uint64
	// Since returns the tags of this input's lines that were stored from the given point on.
	Since(point uint64) ([]uint64, error)
}

// RestoredReceipts is implemented by the Receipts of a node, which a restore leaves with logs but without positions.
type RestoredReceipts interface {
	// ListLastTags returns the tags of the last stored lines by sender, or nothing if the node was not restored.
	ListLastTags(ctx context.Context) (map[string][]uint64, error)
}

type receiptsKey struct{}

// WithReceipts returns a context that carries r, to be passed to an input's Run method. Receipts is not offered through
// Intake, the interface to which an input delivers its lines, because inputs wrap their Intake.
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
