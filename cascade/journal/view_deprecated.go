package journal

import (
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Lanes is the earlier name of [Streams].
//
// Deprecated: Use [Streams].
func Lanes(b *bbolt.Bucket, class wire.Class) (list []*LaneState, err error) {
	return Streams(b, class)
}

// LaneOf is the earlier name of [StreamOf].
//
// Deprecated: Use [StreamOf].
func LaneOf(b *bbolt.Bucket, l Lane) (*LaneState, error) {
	return StreamOf(b, l)
}

// Lives is the earlier name of [Epochs].
//
// Deprecated: Use [Epochs].
func Lives(b *bbolt.Bucket, origin identity.Site) (list []EpochInfo, err error) {
	return Epochs(b, origin)
}

// Vouched is the earlier name of [Statements].
//
// Deprecated: Use [Statements].
func Vouched(b *bbolt.Bucket, kind byte, l Lane) (list []*Signed, err error) {
	return Statements(b, kind, l)
}

// Admits is the earlier name of [CheckGrant].
//
// Deprecated: Use [CheckGrant].
func Admits(b *bbolt.Bucket, grant *Signed, now time.Time) error {
	return CheckGrant(b, grant, now)
}

// AdmitsChild is the earlier name of [CheckChildGrant].
//
// Deprecated: Use [CheckChildGrant].
func AdmitsChild(b *bbolt.Bucket, grant *Signed, now time.Time) (kind uint16, err error) {
	return CheckChildGrant(b, grant, now)
}

// Differs is the earlier name of [HeadConflicts].
//
// Deprecated: Use [HeadConflicts].
func Differs(b *bbolt.Bucket, l Stream, seq uint64, head Hash) (bool, error) {
	return HeadConflicts(b, l, seq, head)
}
