package track

import (
	"time"
)

// Over is the earlier name of [Rate.Exceeded].
//
// Deprecated: Use [Rate.Exceeded].
func (r *Rate) Over(spec *Spec, timeout time.Duration, key Key, now time.Time) bool {
	return r.Exceeded(spec, timeout, key, now)
}
