package victorialogs

import (
	"path/filepath"
	"sync"
	"time"
)

const (
	// growthDays is the number of recent days from which the growth of a storage is estimated.
	growthDays = 7
	// growthInterval is how long a measurement is used, because it visits every file of the storage.
	growthInterval = 10 * time.Minute
)

// Growth describes how a store fills. Its arrays are indexed by the class of events, and are 0 for a store at a URL.
type Growth struct {
	Bytes       [numClasses]int64
	BytesPerDay [numClasses]int64 // 0 until a day is over
	Dir         string            // of this node's own store; otherwise ""
	FreeBytes   int64             // on the storage nodes
}

// MeasureGrowth returns how the store fills. It returns the zero value while a storage node is down.
func (s *Store) MeasureGrowth() (g Growth) {
	for class, c := range s.clients {
		if c.proc != nil {
			g.Dir = s.cfg.Dir
			g.Bytes[class], g.BytesPerDay[class] = c.proc.growth.measure(c.proc.dir)
		}
	}
	for class, pool := range s.pools {
		g.FreeBytes = 0 // the classes share each volume
		for _, n := range pool.Nodes() {
			if n.Err != nil || n.Size == 0 {
				return Growth{}
			}
			g.Bytes[class] += n.Bytes
			g.BytesPerDay[class] += n.BytesPerDay
			g.FreeBytes += int64(n.Free)
		}
	}
	return g
}

// growthCache holds the last measurement of a storage.
type growthCache struct {
	mu                sync.Mutex
	measuredAt        time.Time
	size, bytesPerDay int64
}

func (c *growthCache) measure(dir string) (size, bytesPerDay int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.measuredAt) >= growthInterval {
		c.measuredAt = time.Now()
		c.size, c.bytesPerDay = measureGrowth(dir, c.measuredAt)
	}
	return c.size, c.bytesPerDay
}

func measureGrowth(dir string, now time.Time) (size, bytesPerDay int64) {
	stored, _ := listStoredDays(dir) // health reports a storage that cannot be read
	today := now.Truncate(24 * time.Hour)
	var recentBytes, dayCount int64
	for _, day := range stored {
		daySize := dirSize(filepath.Join(partitionsPath(dir), day.name))
		size += daySize
		if daysAgo := int64(wholeDays(today.Sub(day.start))); daysAgo >= 1 && daysAgo <= growthDays {
			recentBytes += daySize
			dayCount = max(dayCount, daysAgo)
		}
	}
	return size, recentBytes / max(dayCount, 1)
}

// FindExpiry returns the day, as YYYYMMDD, before which the storage in dir has deleted all days, or "" if it has
// deleted none.
func FindExpiry(dir string) string {
	day, _ := readExpiry(dir) // the counts show the days that are missing without this record
	return day
}

// HasExpired reports whether the storage in dir has deleted a day, given as YYYYMMDD, at the end of its retention.
func HasExpired(dir, day string) bool {
	expiredBefore, err := readExpiry(dir)
	return err == nil && day < expiredBefore
}
