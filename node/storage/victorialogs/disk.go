package victorialogs

import (
	"context"
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	"fengsui/federation/task"
)

// DiskAlarm is the used fraction of the store's volume at which an alarm begins. The alarm ends 0.05 below it.
const DiskAlarm = 0.80

// diskUsage describes the volume that holds a storage, which is the data directory of one VictoriaLogs engine.
type diskUsage struct {
	size, free int64
	alarm      bool
}

func (d diskUsage) usedFraction() float64 {
	if d.size == 0 {
		return 0
	}
	return 1 - float64(d.free)/float64(d.size)
}

// update records the volume's size and free space, and reports whether the alarm began or ended.
func (d *diskUsage) update(size, free int64) (changed bool) {
	d.size = size
	d.free = free
	was := d.alarm
	if d.usedFraction() >= DiskAlarm {
		d.alarm = true
	} else if d.usedFraction() < DiskAlarm-0.05 {
		d.alarm = false
	}
	return d.alarm != was
}

// quota limits the disk space that a node's storages may use together.
type quota struct {
	maxBytes  int64                    // 0 = limited only by the volume
	usedBytes [numClasses]atomic.Int64 // by storage; each class of events (traffic, logs, alerts) has its own
}

func (q *quota) totalUsed() (n int64) {
	for i := range q.usedBytes {
		n += q.usedBytes[i].Load()
	}
	return n
}

// isFull reports whether the quota is used up.
func (q *quota) isFull() bool { return q.maxBytes > 0 && q.totalUsed() >= q.maxBytes }

// effectiveSpace returns the size and free space of the volume or of the quota, whichever is fuller.
func (q *quota) effectiveSpace(size, free int64) (int64, int64) {
	if q.maxBytes == 0 {
		return size, free
	}
	left := max(0, q.maxBytes-q.totalUsed())
	if float64(left)/float64(q.maxBytes) < float64(free)/float64(max(size, 1)) {
		return q.maxBytes, left
	}
	return size, free
}

// measureIntervalTicks is how often the size of a storage's files is measured, in ticks of watchDisk.
const measureIntervalTicks = 30

// dirSize returns the total size in bytes of the files under dir.
func dirSize(dir string) (sum int64) {
	// files deleted during the walk use no space
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			if info, err := e.Info(); err == nil {
				sum += info.Size()
			}
		}
		return nil
	})
	return sum
}

// watchDisk warns before the volume is full. It deletes nothing, because events must be kept for the legal retention
// period. The engine stops accepting rows at Config.MinFree, and new events then wait in the on-disk journal.
func (p *process) watchDisk(ctx context.Context) {
	for ticks := 0; ; ticks++ {
		if p.quota.maxBytes > 0 && ticks%measureIntervalTicks == 0 {
			// p.usedBytes points to this storage's element of quota.usedBytes.
			p.usedBytes.Store(dirSize(p.dir))
		}
		var volume syscall.Statfs_t
		if err := syscall.Statfs(p.cfg.Dir, &volume); err == nil {
			p.mu.Lock()
			// as in df, blocks reserved for root count toward neither the free space nor the size
			free := int64(volume.Bavail) * volume.Bsize
			used := int64(volume.Blocks-volume.Bfree) * volume.Bsize
			p.volumeFree = max(free, 1) // 0 would mean that the volume has not been measured
			changed := p.disk.update(p.quota.effectiveSpace(used+free, free))
			usage := p.disk
			p.mu.Unlock()
			if changed && usage.alarm {
				p.log.Warn("the event store's volume is filling up: add space; nothing is deleted before it expires",
					"used", usage.usedFraction(), "free", usage.free)
			} else if changed {
				p.log.Info("the event store's volume has free space again", "used", usage.usedFraction(),
					"free", usage.free)
			}
		}
		if !task.Tick(ctx, 10*time.Second) {
			return
		}
	}
}
