// Package gaps keeps the periods of which a node has dropped events before they were stored.
//
// Events are most often dropped when the disk is full. The file therefore has a fixed size from the start, and is
// overwritten in place. It holds the list twice, so that a crash in the middle of a write leaves one of them whole.
package gaps

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/query"
	"fengsui/federation/durable"
	"fengsui/federation/task"
)

const (
	// FileName is the name of the list in its directory.
	FileName = "periods"
	// MaxGaps limits the list. Beyond it the closest gaps are joined, so that none is ever forgotten.
	MaxGaps = 200
	// A slot has the length and the checksum of its JSON, and then that.
	slotBytes   = 32 << 10
	headerBytes = 8
	// saveInterval is the shortest time between two writes.
	saveInterval = time.Second
)

// ErrDamaged means that the file cannot be read, so that nobody knows which events were dropped.
var ErrDamaged = errors.New("the list of dropped events is damaged")

// contents is a storage format.
type contents struct {
	Gaps []query.Gap `json:"gaps"`
	// RecordedBefore has, by store, the sequence number below which the journal's events need not be recorded again.
	RecordedBefore map[string]uint64 `json:"recorded_before,omitempty"`
}

// Log is the list of one node. It is safe for concurrent use, and adding to it never waits for the disk.
type Log struct {
	path    string
	changed chan struct{}
	saveMu  sync.Mutex

	mu       sync.Mutex
	contents contents
}

// Open reads the list in dir. With ErrDamaged it returns an empty list too.
func Open(dir string) (*Log, error) {
	l := &Log{path: filepath.Join(dir, FileName), changed: make(chan struct{}, 1)}
	l.contents.RecordedBefore = map[string]uint64{}
	file, err := os.ReadFile(l.path)
	if errors.Is(err, fs.ErrNotExist) {
		l.signalChange() // Run reserves the space
		return l, nil
	}
	if err != nil {
		return nil, err
	}
	for slot := range slices.Chunk(file, slotBytes) {
		if text := checkSlot(slot); text != nil && json.Unmarshal(text, &l.contents) == nil {
			return l, nil
		}
	}
	return l, ErrDamaged
}

// checkSlot returns the text of a slot, or nil if it is not whole.
func checkSlot(slot []byte) []byte {
	if len(slot) < slotBytes || binary.LittleEndian.Uint32(slot) > slotBytes-headerBytes {
		return nil
	}
	text := slot[headerBytes:][:binary.LittleEndian.Uint32(slot)]
	if crc32.ChecksumIEEE(text) != binary.LittleEndian.Uint32(slot[4:]) {
		return nil
	}
	return text
}

// List returns the gaps, by store and time.
func (l *Log) List() []query.Gap {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.contents.Gaps)
}

// Add records gaps.
func (l *Log) Add(gaps ...query.Gap) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.addLocked(gaps...)
}

// AddOnce records a gap of events that the journal has numbered below next, unless it has been told of them before.
// It must be called in the order of the numbers.
func (l *Log) AddOnce(gap query.Gap, next uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if next > l.contents.RecordedBefore[gap.Store] {
		l.contents.RecordedBefore[gap.Store] = next
		l.addLocked(gap)
	}
}

func (l *Log) addLocked(gaps ...query.Gap) {
	for _, g := range gaps {
		g.From, g.Until = g.From.UTC(), g.Until.UTC()
		l.contents.Gaps = append(l.contents.Gaps, g)
	}
	l.contents.Gaps = query.JoinGaps(l.contents.Gaps, MaxGaps)
	l.signalChange()
}

func (l *Log) signalChange() {
	select {
	case l.changed <- struct{}{}:
	default:
	}
}

// Run saves the list after each change, until ctx ends.
func (l *Log) Run(ctx context.Context, logger *slog.Logger) {
	wasFailing := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.changed:
		}
		err := l.Save()
		if err != nil {
			l.signalChange()
		}
		if err != nil && !wasFailing {
			logger.Warn("the list of dropped events is only in memory for now", "error", err)
		}
		wasFailing = err != nil
		task.Sleep(ctx, saveInterval)
	}
}

// Close saves a change that Run has not seen.
func (l *Log) Close() error {
	select {
	case <-l.changed:
		return l.Save()
	default:
		return nil
	}
}

// Save writes the list to the disk.
func (l *Log) Save() error {
	l.saveMu.Lock()
	defer l.saveMu.Unlock()
	l.mu.Lock()
	text, err := json.Marshal(l.contents)
	l.mu.Unlock()
	if err == nil {
		err = l.writeSlots(text)
	}
	if err != nil {
		return fmt.Errorf("save the list of dropped events: %w", err)
	}
	return nil
}

func (l *Log) writeSlots(text []byte) error {
	slot := make([]byte, slotBytes)
	binary.LittleEndian.PutUint32(slot, uint32(len(text)))
	binary.LittleEndian.PutUint32(slot[4:], crc32.ChecksumIEEE(text))
	copy(slot[headerBytes:], text)
	file, err := os.OpenFile(l.path, os.O_WRONLY, 0)
	if errors.Is(err, fs.ErrNotExist) {
		if err := durable.EnsureDir(filepath.Dir(l.path), 0o700); err != nil {
			return err
		}
		return durable.WriteFile(l.path, bytes.Repeat(slot, 2), 0o600)
	}
	if err != nil {
		return err
	}
	for _, offset := range []int64{0, slotBytes} {
		if err == nil {
			_, err = file.WriteAt(slot, offset)
		}
		if err == nil {
			err = durable.SyncData(file)
		}
	}
	return errors.Join(err, file.Close())
}
