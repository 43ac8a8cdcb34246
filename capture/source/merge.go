package source

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	// standardInput is the path that means standard input.
	standardInput = "-"
	// directoryFilesMax bounds the entries of a directory of captures.
	directoryFilesMax = 65536
	// openFilesMax bounds the files that are open at once. If more files overlap in time, the extra ones are opened
	// only when an open file ends. Their first packets are then delivered out of order, but no packets are lost.
	openFilesMax = 64
)

// expandDirectories replaces each directory with the captures directly in it, in name order. Captures are recognised by
// their first bytes.
func expandDirectories(paths []string) ([]string, error) {
	var list []string
	for _, p := range paths {
		if p == standardInput {
			list = append(list, p)
			continue
		}
		st, err := os.Stat(p)
		if err != nil {
			return nil, fmt.Errorf("opening capture: %w", err)
		}
		if !st.IsDir() {
			list = append(list, p)
			continue
		}
		inside, err := listCaptures(p)
		if err != nil {
			return nil, err
		}
		list = append(list, inside...)
	}
	if len(list) == 0 {
		return nil, errors.New("opening capture: no file is named")
	}
	return list, nil
}

func listCaptures(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("opening directory of captures: %w", err)
	}
	if len(entries) > directoryFilesMax {
		return nil, fmt.Errorf("opening directory of captures: %s holds %d files, at most %d are read", dir,
			len(entries), directoryFilesMax)
	}
	var list []string
	for _, e := range entries {
		p := filepath.Join(dir, e.Name())
		if st, err := os.Stat(p); err != nil || !st.Mode().IsRegular() {
			continue // a directory, a socket or a dangling link
		}
		var c counts
		// Only the file's header is read, so a 4 KiB buffer is enough and the counts are discarded.
		opened, err := open(p, &c, 1<<12)
		switch {
		case err == nil:
			opened.close()
			list = append(list, p)
		case errors.Is(err, ErrFormat):
			// A README beside captures is not an error.
		default:
			return nil, err
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("opening directory of captures: %s holds no capture file", dir)
	}
	return list, nil
}

// mergeFile is one input file of a merge. Its openedFile is nil until the file is opened. From then on, the field f of
// openedFile holds the file's next frame to deliver.
type mergeFile struct {
	path            string
	firstPacketTime time.Time
	pathIndex       int // position in the list of paths, to break ties
	*openedFile
}

// merge reads several files, and passes their frames to emit in the order of packet time. pacing shifts the packet
// times and delays the frames of a replay.
func (fi *fileSource) merge(ctx context.Context, list []string, pacing *pacer, emit func(*Frame) error) error {
	waiting, err := fi.sortByFirstPacket(list)
	if err != nil {
		return err
	}
	var active mergeHeap
	defer func() {
		for _, input := range active {
			input.close()
		}
	}()
	for ctx.Err() == nil {
		// Open the waiting files whose first packet is not later than the next frame to deliver. If no file is open,
		// open the earliest one.
		for len(waiting) > 0 && len(active) < openFilesMax {
			input := waiting[0]
			startsAfterNextFrame := len(active) > 0 && input.firstPacketTime.After(active[0].f.Time)
			if startsAfterNextFrame {
				break
			}
			waiting = waiting[1:]
			input.openedFile, err = open(input.path, &fi.counts, readAhead)
			if err != nil {
				return err
			}
			if err := fi.push(&active, input); err != nil {
				return err
			}
		}
		if len(active) == 0 {
			return nil
		}
		m := active[0]
		if err := fi.deliver(ctx, &m.f, pacing, emit); err != nil {
			return err
		}
		switch err := fi.advance(m.openedFile); {
		case err == nil:
			heap.Fix(&active, 0)
		case errors.Is(err, io.EOF):
			m.close()
			heap.Pop(&active)
		default:
			return err
		}
	}
	return nil
}

// push reads a file's first frame that passes the filter, and adds the file to the heap. It closes a file that has no
// such frame.
func (fi *fileSource) push(active *mergeHeap, input *mergeFile) error {
	err := fi.advance(input.openedFile)
	if err == nil {
		heap.Push(active, input)
		return nil
	}
	input.close()
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// sortByFirstPacket returns the files in the order of their first packets' times.
func (fi *fileSource) sortByFirstPacket(list []string) ([]*mergeFile, error) {
	files := make([]*mergeFile, 0, len(list))
	for i, p := range list {
		input := &mergeFile{path: p, pathIndex: i}
		files = append(files, input)
		if p == standardInput {
			continue // standard input cannot be read twice, so it keeps the zero time and sorts first
		}
		var c counts
		// Read only the first packet, with a 64 KiB buffer. The counts are discarded.
		opened, err := open(p, &c, 1<<16)
		if err != nil {
			return nil, err
		}
		// A file without a complete packet keeps the zero time, and sorts first.
		input.firstPacketTime, err = opened.probe()
		opened.close()
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, errTruncated) {
			return nil, err
		}
	}
	slices.SortStableFunc(files, func(a, b *mergeFile) int { return a.firstPacketTime.Compare(b.firstPacketTime) })
	return files, nil
}

// mergeHeap is a heap of open files, ordered by the time of their next frame.
type mergeHeap []*mergeFile

// Len implements heap.Interface.
func (h mergeHeap) Len() int { return len(h) }

// Less implements heap.Interface.
func (h mergeHeap) Less(i, j int) bool {
	return cmp.Or(h[i].f.Time.Compare(h[j].f.Time), cmp.Compare(h[i].pathIndex, h[j].pathIndex)) < 0
}

// Swap implements heap.Interface.
func (h mergeHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }

// Push implements heap.Interface.
func (h *mergeHeap) Push(x any) { *h = append(*h, x.(*mergeFile)) }

// Pop implements heap.Interface.
func (h *mergeHeap) Pop() any {
	old := *h
	last := old[len(old)-1]
	*h = old[:len(old)-1]
	return last
}
