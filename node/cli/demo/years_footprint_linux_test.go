package demo

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

const (
	mebibyte        = 1 << 20
	maxRaftLogBytes = 24 * mebibyte // the least that a node accepts
)

// footprint is what a node uses at the end of a month.
type footprint struct {
	heapBytes, goroutines, diskBytes int64
	bytesByEntry                     map[string]int64 // of the data directory
}

func (y *yearsTest) measureFootprint(s *yearsSite) {
	f := footprint{bytesByEntry: map[string]int64{}}
	answer := filepath.Join(y.lab.Dir, fmt.Sprint("heap-", s.PID()))
	y.assert("a node answers", s, errorOnly(s.signal(syscall.SIGUSR2, false /* expectExit */)))
	y.await("the heap is measured", s, func() error {
		text, err := os.ReadFile(answer)
		if err != nil {
			return err
		}
		if _, err := fmt.Sscan(string(text), &f.heapBytes, &f.goroutines); err != nil {
			return err
		}
		return errors.Join(os.Remove(answer), os.Rename(answer+".pprof", s.Data+"-"+formatToday()+".pprof"))
	})
	// The Raft log grows and shrinks by whole files, so it is compared with its limit instead.
	var raftLogBytes int64
	err := fs.WalkDir(os.DirFS(s.Data), ".", func(path string, entry fs.DirEntry, err error) error {
		var stat syscall.Stat_t
		if err == nil && !entry.IsDir() {
			err = syscall.Lstat(filepath.Join(s.Data, path), &stat)
		}
		top, _, _ := strings.Cut(path, "/")
		if strings.HasPrefix(path, "raft/log/") {
			raftLogBytes += 512 * stat.Blocks
		} else {
			f.bytesByEntry[top] += 512 * stat.Blocks
			f.diskBytes += 512 * stat.Blocks
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil // the node has deleted it meanwhile
		}
		return err
	})
	if raftLogBytes > maxRaftLogBytes {
		err = errors.Join(err, fmt.Errorf("got %d bytes, want at most %d", raftLogBytes, maxRaftLogBytes))
	}
	y.assert("the Raft log keeps its limit", s, err)
	s.footprints = append(s.footprints, f)
}

func (y *yearsTest) describeFootprints() string {
	var parts []string
	for _, s := range y.sites {
		f := s.footprints[len(s.footprints)-1]
		parts = append(parts, fmt.Sprintf("%s %.1f/%.1f", s.Site, float64(f.heapBytes)/mebibyte, float64(f.diskBytes)/mebibyte))
	}
	return "MiB of heap/disk: " + strings.Join(parts, ", ")
}

// checkLevelledOff compares the end of the third year with the end of the second. Use that grows steadily from nothing
// rises by half between them. Some growth is right, because reports, incidents and daily totals are kept for years.
func (y *yearsTest) checkLevelledOff() {
	const maxGrowthPercent = 15
	for _, s := range y.sites {
		check := func(what string, read func(footprint) int64) {
			second, third := s.medianAtEndOfYear(2, read), s.medianAtEndOfYear(3, read)
			y.t.Logf("%s: %s at the end of each year: %d, %d, %d", s.Site, what, s.medianAtEndOfYear(1, read), second, third)
			var err error
			if limit := second * (100 + maxGrowthPercent) / 100; third > limit {
				err = fmt.Errorf("got %d after %d, want at most %d", third, second, limit)
			}
			y.assert("the "+what+" level off", s, err)
		}
		check("KiB of heap", func(f footprint) int64 { return f.heapBytes >> 10 })
		check("goroutines", func(f footprint) int64 { return f.goroutines })
		check("KiB of disk", func(f footprint) int64 { return f.diskBytes >> 10 })
		for _, name := range slices.Sorted(maps.Keys(s.footprints[len(s.footprints)-1].bytesByEntry)) {
			read := func(f footprint) int64 { return f.bytesByEntry[name] >> 10 }
			if third := s.medianAtEndOfYear(3, read); third >= 256 {
				y.t.Logf("    %s: %d, %d, %d", name, s.medianAtEndOfYear(1, read), s.medianAtEndOfYear(2, read), third)
			}
		}
	}
}

// medianAtEndOfYear returns the median of a year's last five months, which a backup under way does not change.
func (s *yearsSite) medianAtEndOfYear(year int, read func(footprint) int64) int64 {
	var values []int64
	for _, f := range s.footprints[12*year-5 : 12*year] {
		values = append(values, read(f))
	}
	slices.Sort(values)
	return values[len(values)/2]
}
