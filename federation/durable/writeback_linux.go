package durable

import (
	"os"
	"syscall"
)

// syncFileRangeWrite is SYNC_FILE_RANGE_WRITE, which starts writeback without waiting for it.
const syncFileRangeWrite = 2

// WriteBack starts writeback of a range of a file that is flushed later. Without it, a large file reaches the disk all
// at once when it is flushed, and delays all other flushes. It is only a hint: it makes nothing durable, and its
// failure loses nothing.
func WriteBack(f *os.File, offset, length int64) {
	_ = syscall.SyncFileRange(int(f.Fd()), offset, length, syncFileRangeWrite)
}
