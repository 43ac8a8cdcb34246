package logs

import "context"

// UnreadableFile is a file that an input should read and cannot.
type UnreadableFile struct {
	Path   string
	Reason string
}

type unreadableKey struct{}

// WithUnreadable gives an input's Run a callback for reporting the files that it cannot read. Each list replaces the
// previous one.
func WithUnreadable(ctx context.Context, report func([]UnreadableFile)) context.Context {
	return context.WithValue(ctx, unreadableKey{}, report)
}

// UnreadableOf returns the callback set by WithUnreadable, or one that does nothing.
func UnreadableOf(ctx context.Context) func([]UnreadableFile) {
	if report, ok := ctx.Value(unreadableKey{}).(func([]UnreadableFile)); ok {
		return report
	}
	return func([]UnreadableFile) {}
}
