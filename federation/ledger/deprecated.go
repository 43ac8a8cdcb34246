package ledger

import (
	"context"
)

// By is the earlier name of [WithActor].
//
// Deprecated: Use [WithActor].
func By(ctx context.Context, a Actor, sealedDetail []byte) context.Context {
	return WithActor(ctx, a, sealedDetail)
}
