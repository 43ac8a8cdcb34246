package traffic

// Limit is the earlier name of [Watch.SetLimit].
//
// Deprecated: Use [Watch.SetLimit].
func (w *Watch) Limit(n int) {
	w.SetLimit(n)
}

// Held is the earlier name of [Watch.LimitUsage].
//
// Deprecated: Use [Watch.LimitUsage].
func (w *Watch) Held() (used int64, missed uint64) {
	return w.LimitUsage()
}
