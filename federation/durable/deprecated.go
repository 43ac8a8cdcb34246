package durable

// Room is the earlier name of [CheckFreeSpace].
//
// Deprecated: Use [CheckFreeSpace].
func Room(path string, bytes uint64) error {
	return CheckFreeSpace(path, bytes)
}

// Give is the earlier name of [Reserve.Release].
//
// Deprecated: Use [Reserve.Release].
func (r Reserve) Give() error {
	return r.Release()
}
