package correlate

// Gap is the earlier name of [IdleTimeout].
//
// Deprecated: Use [IdleTimeout].
const Gap = IdleTimeout
