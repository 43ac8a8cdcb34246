package guard

import (
	"fengsui/analyze/intel/pattern"
	"fengsui/analyze/intel/threat"
)

// Listed is the earlier name of [Guard.IsListed].
//
// Deprecated: Use [Guard.IsListed].
func (g *Guard) Listed(observable threat.Observable) bool {
	return g.IsListed(observable)
}

// Broad is the earlier name of [IsTooBroad].
//
// Deprecated: Use [IsTooBroad].
func Broad(e pattern.Expr) bool {
	return IsTooBroad(e)
}

// Own is the earlier name of [Guard.Protect].
//
// Deprecated: Use [Guard.Protect].
func (g *Guard) Own(value string) error {
	return g.Protect(value)
}

// OwnHost is the earlier name of [Guard.ProtectHost].
//
// Deprecated: Use [Guard.ProtectHost].
func (g *Guard) OwnHost(value string) {
	g.ProtectHost(value)
}
