package webpage

import (
	"net/url"
)

// Judge is the earlier name of [Baseline.Evaluate].
//
// Deprecated: Use [Baseline.Evaluate].
func (b *Baseline) Judge(current *Outline, signs []Sign) (alarms []Sign) {
	return b.Evaluate(current, signs)
}

// Acts is the earlier name of [MayHaveSideEffects].
//
// Deprecated: Use [MayHaveSideEffects].
func Acts(u *url.URL) bool {
	return MayHaveSideEffects(u)
}
