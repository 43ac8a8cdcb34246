// Package datadir tracks the files that a node's data directory should hold, detects damage to them, and maintains a
// list of losses.
//
// The inventory records the size and checksum of every file of a known Kind. How strictly files are compared depends on
// the period since the record was written:
//
//	stopped   this release shut down cleanly and the directory was not locked since: every difference is damage
//	crashed   this release was killed: files may have changed, and those that expire may be gone
//	foreign   another program ran here (an earlier release, a recovery), or nothing is known: only changes that no program makes are damage
//	running   like crashed, but open files are left in place until the next start
//
// The lock file distinguishes these cases. Every release empties it when taking the lock, a crash leaves the process id
// in it, and Close leaves a token.
//
// On disk:
//
//	inventory   the record, preceded by a line with its checksum
//	spare/      a second copy of the record, and of small files that are irreplaceable
//	damaged/    the newest 64 files that were moved aside
//
// The package restores files only from spare/. It ignores files of no Kind, which belong to the operator.
//
// # Concurrency
//
// Inspect, Trust, Begin, Scan and Close must not be called concurrently. The other methods are safe for concurrent use.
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
	Rewritten Form = iota // replaced completely or modified in place
	Copied                // small, replaced completely, and copied to spare/
	Immutable             // a name always has the same content
	Appended              // only grows, and is removed through Inventory.Remove
	Database              // bbolt
	Folder                // only its presence is checked
)

// Kind describes a group of files that are treated alike. File names are slash-separated and relative to the data
// directory.
type Kind struct {
	Name     string
	Patterns []string // in path.Match syntax
	Form     Form
	MaxFiles int // watch only this many files, the last by name; 0 = all

	Permanent       bool // no release removes it, except through Inventory.Remove
	Queue           bool // files are removed in name order
	Bulk            bool // numerous or busy, so checked only once a minute
	Essential       bool // the node cannot start without it
	Harmless        bool // losing it loses no data
	InUse           bool // used by the running node, so moved aside only at the next start
	KeepInPlace     bool // its owner salvages the readable parts, so it stays and is hard-linked into damaged/
	WrittenUnlocked bool // also written while the node is stopped
	UserEdited      bool // edited by people, so only Restore replaces it
	DetectsDamage   bool // Valid detects every truncation; for a Database, its owner moves an unreadable file aside

	Valid   func([]byte) bool      // optional
	Expired func(name string) bool // reports whether a Folder may have been removed by now
	// optional; replaces the move to damaged/, and is also called for a deleted file
	MoveAside func(name string) (string, error)
}

// isValid checks the content of a Copied file. If Valid is nil, the content is assumed to be text or encrypted, so it
// must not be empty or contain 16 consecutive zero bytes.
func (k *Kind) isValid(b []byte) bool {
	if k.Valid != nil {
		return k.Valid(b)
	}
	return len(b) > 0 && !bytes.Contains(b, make([]byte, 16))
}

// IsScratch reports whether a file is not watched: locks, unfinished writes, reserved space, files moved aside, and the
// redo file, which never survives a clean shutdown.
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

// listFiles lists the existing files of known Kinds. It reads only the folders that their patterns name.
func (in *Inventory) listFiles(includeBulk bool) (names []string) {
	for _, k := range in.cfg.Kinds {
		if k.Bulk && !includeBulk {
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
