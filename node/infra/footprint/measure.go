// Package footprint measures the memory that this program holds with all of its processes, and keeps the child processes
// that do jobs within a limit on that sum.
//
// It counts what the kernel cannot take back: the private memory of each process, and the capture rings. It leaves out
// mapped files, such as the program's own pages. Those are the kernel's file cache, which it reclaims when the host
// needs memory.
//
// Like the runtime's memory limit, the limit belongs to the whole process. Only Linux is measured.
package footprint

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Usage is the memory of all processes, in bytes.
type Usage struct {
	Own    int64 // private to this process
	Others int64 // private to its descendants and its supervisor
	Rings  int64 // shared with the kernel for capturing packets
}

// Total returns the sum that a limit applies to.
func (u Usage) Total() int64 { return u.Own + u.Others + u.Rings }

// maxUsageAge lets the nodes that share a process share a measurement, which reads the files of all their children.
const maxUsageAge = 900 * time.Millisecond

// measurement is the outcome of the latest call of [Measure].
type measurement struct {
	mu    sync.Mutex
	at    time.Time
	usage Usage
	err   error
}

// Measure returns the usage of less than a second ago.
func Measure() (Usage, error) { return processGuard.measureShared() }

func (g *guard) measureShared() (Usage, error) {
	latest := &g.latest
	latest.mu.Lock()
	defer latest.mu.Unlock()
	if time.Since(latest.at).Abs() > maxUsageAge {
		latest.usage, latest.err = g.measure()
		latest.at = time.Now()
	}
	return latest.usage, latest.err
}

// memoryCounts holds the sizes of one process.
type memoryCounts struct {
	mappedPages uint64
	private     int64 // bytes
}

// parseStatm parses /proc/PID/statm, which begins with the numbers of mapped, resident and shared pages.
func parseStatm(text string) (memoryCounts, error) {
	var mapped uint64
	var resident, shared uint32
	if _, err := fmt.Sscan(text, &mapped, &resident, &shared); err != nil {
		return memoryCounts{}, fmt.Errorf("read the memory of a process: %w", err)
	}
	privatePages := resident - min(shared, resident)
	return memoryCounts{mappedPages: mapped, private: int64(privatePages) * int64(os.Getpagesize())}, nil
}

// sumRings returns the size of the mapped sockets in /proc/PID/maps.
func sumRings(maps string) (bytes int64) {
	for line := range strings.Lines(maps) {
		fields := strings.Fields(line)
		if len(fields) != 6 || !strings.HasPrefix(fields[5], "socket:[") {
			continue
		}
		var from, to uint64
		if _, err := fmt.Sscanf(fields[0], "%x-%x", &from, &to); err == nil && to > from {
			bytes += int64(to - from)
		}
	}
	return bytes
}

func (g *guard) measure() (Usage, error) {
	self := strconv.Itoa(g.pid)
	own, ownErr := g.readCounts(self)
	maps, mapsErr := fs.ReadFile(g.proc, self+"/maps")
	if err := errors.Join(ownErr, mapsErr); err != nil {
		return Usage{}, err
	}
	return Usage{
		Own:    own.private,
		Others: g.sumDescendants(self, own) + g.measureSupervisor(),
		Rings:  sumRings(string(maps)),
	}, nil
}

// readCounts prefers the open file of a watched child.
func (g *guard) readCounts(pid string) (memoryCounts, error) {
	if file, ok := g.statmFiles.Load(pid); ok {
		var text [160]byte
		n, _ := file.(*os.File).ReadAt(text[:], 0) // the text is shorter, and a failed read does not parse
		return parseStatm(string(text[:n]))
	}
	text, err := fs.ReadFile(g.proc, pid+"/statm")
	if err != nil {
		return memoryCounts{}, err
	}
	return parseStatm(string(text))
}

// sumDescendants returns the private memory of all processes below one. Those that have just ended count as 0.
func (g *guard) sumDescendants(pid string, parent memoryCounts) (bytes int64) {
	threads, _ := fs.ReadDir(g.proc, pid+"/task")
	for _, thread := range threads {
		children, _ := fs.ReadFile(g.proc, pid+"/task/"+thread.Name()+"/children")
		for child := range strings.FieldsSeq(string(children)) {
			counts, _ := g.readCounts(child)
			// Until it executes its program, a new process shows the memory of its parent.
			if counts.mappedPages != parent.mappedPages {
				bytes += counts.private
			}
			bytes += g.sumDescendants(child, counts)
		}
	}
	return bytes
}

// measureSupervisor returns the private memory of the parent process if that is this program, as after an upgrade.
func (g *guard) measureSupervisor() int64 {
	parent := strconv.Itoa(g.parentPID)
	name, _ := fs.ReadFile(g.proc, parent+"/comm") // the parent may be hidden, and is then another program
	if string(name) != "fengsui\n" {
		return 0
	}
	counts, _ := g.readCounts(parent)
	return counts.private
}
