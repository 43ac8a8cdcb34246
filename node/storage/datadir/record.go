package datadir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"

	"fengsui/federation/durable"
)

// Names in the data directory.
const (
	RecordFile = "inventory"
	SpareDir   = "spare"
	asideDir   = "damaged"
	lockFile   = "lock"
)

// record is the on-disk state of the inventory, which lists the files of the data directory in order to detect damage
// to them. It is stored in two copies; see recordFiles. Losses lists the files that were found damaged.
type record struct {
	Number            uint64 `json:"number"`          // incremented by every write
	BothCopiesWritten bool   `json:"twice,omitempty"` // both copies had been written before this write
	// ShutdownToken is a random value that a clean shutdown writes both here and to the lock file. If the two match at
	// the next start, the node had stopped cleanly. It is empty while the node runs.
	ShutdownToken string `json:"token,omitempty"`
	// PID is the process ID of the running node, which the lock file also holds. If the two match at the next start,
	// the node had crashed.
	PID int `json:"pid,omitempty"`
	// Starts is the data directory's count of node starts, by any release, at the time when this node started. If the
	// count has grown by more than one at the next start, another release may have run in between.
	Starts uint64           `json:"starts"`
	Files  map[string]entry `json:"files"`
	Losses []Loss           `json:"losses,omitempty"`
}

// entry is the recorded state of one file. Time is its modification time in Unix nanoseconds. Some fields apply only to
// an Immutable file, whose content never changes, or to a Database, which is a bbolt file.
//
// ZeroRuns helps to explain a changed checksum. A file that was fetched again is encrypted anew and is intact, whereas
// a file whose blocks were zeroed has additional runs of zeros.
type entry struct {
	Size int64 `json:"size"`
	Time int64 `json:"time"`
	Bulk bool  `json:"-"` // the file's kind is numerous or changes often, so it is checked less often
	// HasChecksum reports whether Checksum holds the CRC-32 of the file's first Size bytes.
	HasChecksum   bool   `json:"summed,omitempty"`
	Checksum      uint32 `json:"sum,omitempty"`
	ZeroRuns      int    `json:"zeros,omitempty"`   // runs of zero bytes in an Immutable file
	LastRead      int64  `json:"checked,omitempty"` // when the Immutable file was last read completely, in Unix seconds
	Tx            uint64 `json:"tx,omitempty"`      // transaction id of a Database
	PagesChecksum uint32 `json:"pages,omitempty"`   // checksum of a Database's pages in use
	Problem       string `json:"bad,omitempty"`     // the problem found while the file was in use
}

func entryOf(info fs.FileInfo) entry {
	return entry{Size: info.Size(), Time: info.ModTime().UnixNano()}
}

func (e entry) sameSizeAndTime(o entry) bool { return e.Size == o.Size && e.Time == o.Time }

func recordFiles() [2]string { return [2]string{RecordFile, SpareDir + "/" + RecordFile} }

// readRecord returns the newer of the record's two copies, or nil if neither can be read. For each copy, problems holds
// Deleted, Unreadable, or "" if the copy is intact.
func readRecord(dir string) (newest *record, problems [2]string) {
	var newestBytes []byte
	for i, name := range recordFiles() {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			problems[i] = Deleted
			continue
		}
		// The second copy equals the first, which is intact, so it need not be parsed.
		if newest != nil && bytes.Equal(b, newestBytes) {
			break
		}
		r := &record{}
		// The first line is the CRC-32 of the JSON that follows.
		sum, text, _ := bytes.Cut(b, []byte("\n"))
		checksumMatches := string(sum) == fmt.Sprintf("%08x", crc32.ChecksumIEEE(text))
		intact := checksumMatches && json.Unmarshal(text, r) == nil && r.Files != nil
		if !intact {
			problems[i] = Unreadable
		} else if newest == nil || r.Number > newest.Number {
			newest, newestBytes = r, b
		}
	}
	return newest, problems
}

// save writes both copies of the record, and reports whether at least one is on disk. A failure is logged and retried
// later, because a node must keep running on a full disk. The caller must hold mu.
func (in *Inventory) save() bool {
	in.publishLosses() // copies in.rec.Losses to where they can be read without the lock
	in.rec.Number++
	text, err := json.Marshal(in.rec)
	written := 0
	if err == nil {
		text = append(fmt.Appendf(nil, "%08x\n", crc32.ChecksumIEEE(text)), text...)
		for _, name := range recordFiles() {
			if err = in.write(name, text); err != nil {
				break
			}
			written++
		}
	}
	if err != nil && !in.saveFailed {
		in.cfg.Logger.Warn("the inventory of the data directory could not be written", "error", err)
	}
	// After a failure the changes remain unsaved, and saveUrgently makes the next scan of the files try again.
	in.saveFailed = err != nil
	in.saveUrgently = err != nil
	in.hasUnsavedChanges = err != nil
	// Both copies now exist for the first time. Schedule another save to store that fact, so that a missing copy counts
	// as a loss from then on.
	if err == nil && !in.rec.BothCopiesWritten {
		in.rec.BothCopiesWritten = true
		in.saveUrgently = true
	}
	return written > 0
}

func (in *Inventory) path(name string) string {
	return filepath.Join(in.cfg.Dir, filepath.FromSlash(name))
}

func (in *Inventory) write(name string, b []byte) error {
	if err := durable.EnsureDir(filepath.Dir(in.path(name)), 0o700); err != nil {
		return err
	}
	return durable.WriteFile(in.path(name), b, 0o600)
}
