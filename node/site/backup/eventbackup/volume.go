package eventbackup

import (
	"fmt"
	"syscall"
)

// Events leave these parts of a volume free, and at least freeBytesMin. On a volume that has other uses, they stop
// before the event store's alarm begins (victorialogs.DiskAlarm).
const (
	freePercentOwnDisk    = 10
	freePercentSharedDisk = 25
	freeBytesMin          = 2 << 30
)

// statVolume is replaced in tests, which must not depend on how full the machine's disk is.
var statVolume = syscall.Statfs

// measureFreeSpace returns how many bytes can be written to the volume of dir before only freePercent of it is free.
func measureFreeSpace(dir string, freePercent int64) (int64, error) {
	var volume syscall.Statfs_t
	if err := statVolume(dir, &volume); err != nil {
		return 0, fmt.Errorf("%s: %w", dir, err)
	}
	// As in df, blocks reserved for root count toward neither the free space nor the size.
	free := int64(volume.Bavail) * volume.Bsize
	used := int64(volume.Blocks-volume.Bfree) * volume.Bsize
	return free - max((used+free)/100*freePercent, freeBytesMin), nil
}
