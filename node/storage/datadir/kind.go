// Package datadir knows which files a node's data directory should hold, notices damage to them, and keeps the list of losses.
//
// The inventory records size and checksum of every file of a known Kind. How strictly it is compared depends on what has happened since:
//
//	stopped   this release stopped in order and nobody has locked the directory since: every difference is damage
//	crashed   this release was killed: files may have changed, and those that expire may be gone
//	foreign   another program has worked here (an earlier release, a recovery), or nothing is known: only what no program does is damage
//	running   as crashed, but open files are left in place until the next start
//
// The lock file tells these apart. Every release empties it when it takes the lock, a crash leaves the process id in it, and Close leaves a token.
//
// On disk:
//
//	inventory   the record, behind a line with its checksum
//	spare/      a second copy of it, and of the small files that nothing else could replace
//	damaged/    what was put aside, the newest 64 files
//
// What it does not do: it refills nothing but from spare/, and ignores files of no Kind, which are the operator's.
//
// Concurrency: Inspect, Trust, Begin, Look and Close belong to one goroutine at a time; the other methods are safe for concurrent use.
package datadir

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"strings"
)

// Form is how a file changes in normal use.
type Form int

// The forms.
const (
	Rewritten Form = iota // whole or in place
	Copied                // small, rewritten whole, and kept a second time in spare/
	Immutable             // a name always has the same content
	Appended              // only grows, and is removed through Inventory.Remove
	Database              // bbolt
	Folder                // only its presence counts
)

// Kind describes files that are treated alike. Names have slashes and start at the data directory.
type Kind struct {
	Name     string
	Patterns []string // of path.Match
	Form     Form
	MaxFiles int // only so many are watched, the last by name; 0: all

	Permanent       bool // no release removes it, except through Inventory.Remove
	Queue           bool // removed in the order of the names
	Bulk            bool // many or busy: looked at once a minute
	Essential       bool // the node cannot start without it
	Harmless        bool // nothing is lost with it
	Open            bool // the running node uses it: it is put aside at the next start
	KeepInPlace     bool // its owner saves what can be read: it stays, and damaged/ gets a second name for it
	WrittenUnlocked bool // also written while the node is stopped
	UserEdited      bool // by people: only Restore puts it back
	Parsed          bool // Valid notices every cut; of a Database: its owner puts aside one that cannot be read

	Valid     func([]byte) bool                 // optional
	Expired   func(name string) bool            // a Folder may be gone by now
	MoveAside func(name string) (string, error) // optional: takes the place of moving it to damaged/, and is also called for a deleted file
}

// isValid judges the content of a Copied file. Without Valid that is text or encrypted.
func (k *Kind) isValid(b []byte) bool {
	if k.Valid != nil {
		return k.Valid(b)
	}
	return len(b) > 0 && !bytes.Contains(b, make([]byte, 16))
}

// IsScratch tells the files that are not watched: locks, unfinished writes, reserved space, what was put aside, and the redo file, which no
// orderly stop leaves behind.
func IsScratch(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		switch ext := path.Ext(part); {
		case part == lockFile, part == asideDir, part == "quarantine", part == "reserve", strings.HasPrefix(part, "."),
			ext == ".tmp", ext == ".part", ext == ".aside", ext == ".damaged", ext == ".redo":
			return true
		}
	}
	return false
}

// kindOf returns nil for a file of no Kind.
func (in *Inventory) kindOf(name string) *Kind {
	for i := range in.cfg.Kinds {
		for _, pattern := range in.cfg.Kinds[i].Patterns {
			if ok, _ := path.Match(pattern, name); ok { // the patterns are constants
				return &in.cfg.Kinds[i]
			}
		}
	}
	return nil
}

// listFiles names the files that are there. It reads no folder that holds none of a Kind.
func (in *Inventory) listFiles(bulk bool) (names []string) {
	for _, k := range in.cfg.Kinds {
		if k.Bulk && !bulk {
			continue
		}
		for _, pattern := range k.Patterns {
			found, _ := fs.Glob(os.DirFS(in.cfg.Dir), pattern) // the patterns are constants
			if k.MaxFiles > 0 {
				found = found[max(len(found)-k.MaxFiles, 0):]
			}
			for _, name := range found {
				if !IsScratch(name) {
					names = append(names, name)
				}
			}
		}
	}
	return names
}
