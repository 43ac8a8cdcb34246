package acts

// ErrNoRoom is the earlier name of [ErrQuotaExceeded].
//
// Deprecated: Use [ErrQuotaExceeded].
var ErrNoRoom = ErrQuotaExceeded
