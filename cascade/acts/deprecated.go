package acts

// ErrNoRoom is the earlier name of [ErrQuotaExceeded].
//
// Deprecated: Use [ErrQuotaExceeded].
var ErrNoRoom = ErrQuotaExceeded

// Shed is the earlier name of [Log.Dropped].
//
// Deprecated: Use [Log.Dropped].
func (l *Log) Shed() (n uint64) {
	return l.Dropped()
}

// KindTaken is the earlier name of [KindAcknowledged].
//
// Deprecated: Use [KindAcknowledged].
const KindTaken = KindAcknowledged
