// Package datadir tracks the files that a node's data directory should hold, detects damage to them, and maintains a
// list of losses, each of which describes one damaged file.
//
// The inventory records the size and checksum of every file of a known Kind. How strictly the files are compared with
// it depends on what has happened since it was written. There are four cases.
//
// Stopped: this release of the program shut down cleanly, and no process has locked the directory since. Every
// difference is damage.
//
// Crashed: this release was killed. Files may have changed, and those that expire may be gone.
//
// Foreign: another program ran here, such as an earlier release or a recovery, or nothing is known. Only a change that
// no program would make is damage.
//
// Running: the node is still running. Files are compared as after a crash, but damaged files that are open stay in
// place until the next start.
//
// The lock file distinguishes these cases. Every release replaces its content with the process id when taking the
// lock, so a crash leaves that id in it. Close leaves a random token in it, which the inventory also holds.
//
// On disk, the file "inventory" holds the inventory, preceded by a line with its checksum. The folder spare/ holds a
// second copy of the inventory, and of small files that are irreplaceable. The folder damaged/ holds the newest 64
// files that were moved aside.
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
// directory. To move a file aside is to move it to damaged/, out of the node's way.
type Kind struct {
	Name     string
	Patterns []string // in path.Match syntax
	Form     Form
	MaxFiles int // watch only this many files, the last by name; 0 = all

	Permanent       bool // no release removes it, except through Inventory.Remove
	RemovedInOrder  bool // files are removed in name order, so a missing file is a loss if an earlier one still exists
	CheckedRarely   bool // numerous or busy, so checked only once a minute
	Essential       bool // the node cannot start without it
	Harmless        bool // losing it loses no data
	InUse           bool // used by the running node, so moved aside only at the next start
	KeepInPlace     bool // if damaged, it stays for its package to salvage, and is hard-linked into damaged/
	WrittenUnlocked bool // also written while the node is stopped
	UserEdited      bool // edited by people, so it is replaced from spare/ only by an explicit Restore
	DetectsDamage   bool // the file's own format reveals damage; see below

	// Valid checks the content of a Copied file, and is optional. With DetectsDamage, Valid is relied on to detect
	// every truncation. For a Database, DetectsDamage instead means that a damaged file stays in place, because the
	// code that opens it moves it aside.
	Valid   func([]byte) bool
	Expired func(name string) bool // reports whether a Folder may have been removed by now
	// Replaces, if set, reports whether a file takes the place of one that is missing from a queue. It gets base names.
	Replaces func(present, missing string) bool
	// MoveAside, if set, disposes of a damaged file in place of the usual move to damaged/. It returns the file's new
	// location, if it has one. It is also called for a deleted file.
	MoveAside func(name string) (string, error)
}

// isValid checks the content of a Copied file. If Valid is nil, the content is assumed to be text or encrypted. Neither
// is empty or has 16 consecutive zero bytes, so these count as damage.
func (k *Kind) isValid(b []byte) bool {
	if k.Valid != nil {
		return k.Valid(b)
	}
	return len(b) > 0 && !bytes.Contains(b, make([]byte, 16))
}

// IsScratch reports whether a file is exempt from watching: a lock, an unfinished write, reserved space, a file that
// was moved aside, or the state machine's redo file, which never survives a clean shutdown.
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

// kindOf returns the Kind of a file, or nil if it has none.
func (in *Inventory) kindOf(name string) *Kind {
	for i := range in.cfg.Kinds {
		for _, pattern := range in.cfg.Kinds[i].Patterns {
			if matchesPattern(pattern, name) {
				return &in.cfg.Kinds[i]
			}
		}
	}
	return nil
}

// matchesPattern compares the first bytes first, because every scan tries most patterns on every file.
func matchesPattern(pattern, name string) bool {
	if name != "" && pattern[0] != name[0] && !strings.ContainsRune(`*?[\`, rune(pattern[0])) {
		return false
	}
	ok, _ := path.Match(pattern, name) // the patterns are constants
	return ok
}

// listedFS reads each folder once, however many patterns name it.
type listedFS struct {
	fs.StatFS
	folders map[string][]fs.DirEntry
}

// ReadDir implements fs.ReadDirFS. An unreadable folder is empty, as it is to fs.Glob.
func (l listedFS) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, isListed := l.folders[name]
	if !isListed {
		entries, _ = fs.ReadDir(l.StatFS, name)
		l.folders[name] = entries
	}
	return entries, nil
}

// listFiles lists the existing files of known Kinds. It reads only the folders that their patterns name.
func (in *Inventory) listFiles(includeRarelyChecked bool) (names []string) {
	dir := listedFS{StatFS: os.DirFS(in.cfg.Dir).(fs.StatFS), folders: map[string][]fs.DirEntry{}}
	for _, k := range in.cfg.Kinds {
		if k.CheckedRarely && !includeRarelyChecked {
			continue
		}
		for _, pattern := range k.Patterns {
			found, _ := fs.Glob(dir, pattern) // the patterns are constants
			// Glob sorts by name, so this keeps the last files.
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
