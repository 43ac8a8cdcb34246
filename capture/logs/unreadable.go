package logs

import "context"

// UnreadableFile is a file that an input should read and cannot.
type UnreadableFile struct {
	Path   string
	Reason string
}

type unreadableKey struct{}

// WithUnreadable gives an input's Run somebody to tell which files it cannot read. Each list replaces the one before.
func WithUnreadable(ctx context.Context, report func([]UnreadableFile)) context.Context {
	return context.WithValue(ctx, unreadableKey{}, report)
}

// UnreadableOf returns whom to tell; never nil.
func UnreadableOf(ctx context.Context) func([]UnreadableFile) {
	if report, ok := ctx.Value(unreadableKey{}).(func([]UnreadableFile)); ok {
		return report
	}
	return func([]UnreadableFile) {}
}
