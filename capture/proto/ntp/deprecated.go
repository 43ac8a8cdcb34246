package ntp

// Timed is the earlier name of [Transaction.IsTimeMessage].
//
// Deprecated: Use [Transaction.IsTimeMessage].
func (t *Transaction) Timed() bool {
	return t.IsTimeMessage()
}
