package claim

// Sought is the earlier name of [Claim.LookupValue].
//
// Deprecated: Use [Claim.LookupValue].
func (c *Claim) Sought() string {
	return c.LookupValue()
}

// Hand is the earlier name of [ManualSource].
//
// Deprecated: Use [ManualSource].
const Hand = ManualSource

// Light is the earlier name of [Profile.EffectiveTLP].
//
// Deprecated: Use [Profile.EffectiveTLP].
func (p *Profile) Light() string {
	return p.EffectiveTLP()
}

// OfKey is the earlier name of [FromKey].
//
// Deprecated: Use [FromKey].
func OfKey(key string) Claim {
	return FromKey(key)
}

// Voice is the earlier name of [WeightedClaim].
//
// Deprecated: Use [WeightedClaim].
type Voice = WeightedClaim
