package victorialogs

import (
	"context"
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"
)

// DiskAlarm is how full the store's volume may be before it is told; a twentieth below, the alarm is over.
const DiskAlarm = 0.80

// diskUsage is the volume a storage lies on.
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

// update reads how full the volume is. It tells whether the alarm began or ended.
func (d *diskUsage) update(size, free int64) (changed bool) {
	d.size, d.free = size, free
	was := d.alarm
	if d.usedFraction() >= DiskAlarm {
		d.alarm = true
	} else if d.usedFraction() < DiskAlarm-0.05 {
		d.alarm = false
	}
	return d.alarm != was
}

// quota is what the storages of a node may take together.
type quota struct {
	maxBytes  int64 // 0 = the volume
	usedBytes [numClasses]atomic.Int64
}

func (q *quota) totalUsed() (n int64) {
	for i := range q.usedBytes {
		n += q.usedBytes[i].Load()
	}
	return n
}

// isFull tells that there is no room left.
func (q *quota) isFull() bool { return q.maxBytes > 0 && q.totalUsed() >= q.maxBytes }

// effectiveSpace is the room there is: that of the volume, or what is left of the quota where that is fuller.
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

// measureIntervalTicks is how often the files of a storage are counted, in ticks of watchDisk.
const measureIntervalTicks = 30

// dirSize is how many bytes lie below a directory.
func dirSize(dir string) (sum int64) {
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error { // what goes away meanwhile takes no room
		if err == nil && e.Type().IsRegular() {
			if info, err := e.Info(); err == nil {
				sum += info.Size()
			}
		}
		return nil
	})
	return sum
}

// watchDisk warns before the volume is full. Nothing is deleted for room: what is younger than the law says stays, the engine stops taking rows at
// Config.MinFree, and the journal holds what comes.
func (p *process) watchDisk(ctx context.Context) {
	tick := time.NewTicker(10 * time.Second)
	defer tick.Stop()
	for n := 0; ; n++ {
		if p.quota.maxBytes > 0 && n%measureIntervalTicks == 0 {
			p.usedBytes.Store(dirSize(p.dir))
		}
		var volume syscall.Statfs_t
		if err := syscall.Statfs(p.cfg.Dir, &volume); err == nil {
			p.mu.Lock()
			free := int64(volume.Bavail) * volume.Bsize // what is kept for root counts neither as free nor as there, as df has it
			p.volumeFree = max(free, 1)
			changed, now := p.disk.update(p.quota.effectiveSpace(int64(volume.Blocks-volume.Bfree)*volume.Bsize+free, free)), p.disk
			p.mu.Unlock()
			if changed && now.alarm {
				p.log.Warn("the event store's volume is filling up: give it room; nothing is deleted before its time", "used", now.usedFraction(), "free", now.free)
			} else if changed {
				p.log.Info("the event store's volume has room again", "used", now.usedFraction(), "free", now.free)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}
