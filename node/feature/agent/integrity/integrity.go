package integrity

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"

	"fengsui/gmcrypto"
)

const (
	filesMax = 20_000
	// The index holds at most filesMax files, each in one slot. The last reservedSlots free slots are available only to
	// patterns that cover at most smallPatternMax files. An attacker who floods one directory therefore cannot keep new
	// files elsewhere out of the index.
	reservedSlots   = filesMax / 10
	smallPatternMax = filesMax / 5
	hashedBytesMax  = 256 << 20 // a larger file is identified by its size and ctime

	// ctimeSettleTime is how old a ctime must be before it is trusted. File timestamps are coarse, so a file written
	// just before a scan can be written again without a change of its ctime. A file with a younger ctime is read again
	// at the next scan.
	ctimeSettleTime = 2 * time.Second
)

// DefaultPatterns returns the paths that every agent monitors: login configuration, autostart configuration and
// executables.
func DefaultPatterns() []string {
	return []string{
		"/etc/passwd", "/etc/shadow", "/etc/group", "/etc/sudoers",
		"/etc/sudoers.d", "/etc/pam.d", "/etc/ssh", "/root/.ssh/authorized_keys", "/home/*/.ssh/authorized_keys",
		"/etc/ld.so.preload", "/etc/profile", "/etc/profile.d", "/etc/rc.local",
		"/etc/cron*", "/var/spool/cron", "/etc/systemd/system", "/etc/init.d", "/etc/hosts",
		"/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin",
	}
}

// File is the recorded state of one file.
type File struct {
	Digest   gmcrypto.Fingerprint // SM3 of the content, or of a link's target
	Mode     uint32
	UID, GID uint32
	Stamp    int64 // ctime in nanoseconds; 0 forces a reread at the next scan
}

// Index is the outcome of a scan.
type Index struct {
	Patterns []string
	Files    map[string]File
	Left     int // number of files that were left out because the index is full, and are not monitored
}

// Change is a difference in one file between two scans. The field What is "added", "removed", "content" or "rights";
// "rights" means that only the mode or the owner changed. Before and After describe the file's mode, owner and SM3
// digest, as File.String formats them.
type Change struct {
	Path   string    `json:"path"`
	What   string    `json:"what" doc:"added, removed, content or rights"`
	Before string    `json:"before,omitempty" doc:"mode, owner and SM3"`
	After  string    `json:"after,omitempty"`
	At     time.Time `json:"at" doc:"when it was noticed"`
	// Package names the software package whose upgrade explains the change, if there is one.
	Package string `json:"package,omitempty" doc:"whose new version explains it"`
}

func (f File) String() string {
	return fmt.Sprintf("%04o %d:%d %x", f.Mode&0o7777, f.UID, f.GID, f.Digest[:])
}

// Scan indexes the files under root that the patterns match, and returns the differences from old. Files that enter or
// leave the index only because the patterns were edited are not reported.
func Scan(ctx context.Context, root string, patterns []string, old Index) (Index, []Change, error) {
	root = strings.TrimSuffix(root, "/")
	now := time.Now()
	index := Index{Patterns: patterns, Files: make(map[string]File, len(old.Files))}
	// Known files keep their slots, so that a flood of new files cannot push them out.
	freeSlots := filesMax - len(old.Files)
	var changes []Change
	var patternFiles int // number of slots that the files of the current pattern occupy
	scanEntry := func(path string, d fs.DirEntry, err error) error {
		name := escapeName(path[len(root):])
		// Skip files that are already indexed, unreadable entries and directories. The walk goes on unless ctx has
		// ended.
		if _, done := index.Files[name]; done || err != nil || d.IsDir() {
			return ctx.Err()
		}
		previous, known := old.Files[name]
		if !known {
			barredFromReserve := freeSlots <= reservedSlots && patternFiles > smallPatternMax
			if freeSlots <= 0 || barredFromReserve {
				index.Left++
				return nil
			}
			freeSlots = freeSlots - 1
			patternFiles = patternFiles + 1
		}
		current, exists := inspectFile(path, previous, now)
		if !exists {
			return nil
		}
		index.Files[name] = current
		switch {
		// An unknown file is new only if the previous scan would have found it.
		case !known && covers(old.Patterns, name):
			changes = append(changes, Change{Path: name, What: "added", After: current.String(), At: now})
		case known && current.Digest != previous.Digest:
			changes = append(changes, Change{
				Path:   name,
				What:   "content",
				Before: previous.String(),
				After:  current.String(),
				At:     now,
			})
		case known && (current.Mode != previous.Mode || current.UID != previous.UID || current.GID != previous.GID):
			changes = append(changes, Change{
				Path:   name,
				What:   "rights",
				Before: previous.String(),
				After:  current.String(),
				At:     now,
			})
		}
		return ctx.Err()
	}
	for _, pattern := range patterns {
		patternFiles = old.count(pattern)
		matches, err := filepath.Glob(root + pattern)
		for i := 0; err == nil && i < len(matches); i++ {
			err = filepath.WalkDir(matches[i], scanEntry)
		}
		if err != nil {
			return old, nil, fmt.Errorf("look at %s: %w", pattern, err)
		}
	}
	for name, previous := range old.Files {
		if _, exists := index.Files[name]; !exists && covers(patterns, name) {
			changes = append(changes, Change{Path: name, What: "removed", Before: previous.String(), At: now})
		}
	}
	slices.SortFunc(changes, func(a, b Change) int { return cmp.Compare(a.Path, b.Path) })
	return index, changes, nil
}

// CheckPatternsMatch returns an error that lists the user-supplied patterns that match nothing to monitor.
// DefaultPatterns are exempt, because they need not exist on every host.
func CheckPatternsMatch(root string, patterns []string) error {
	var unmatched []string
	for _, pattern := range patterns {
		if slices.Contains(DefaultPatterns(), pattern) {
			continue
		}
		matches, _ := filepath.Glob(strings.TrimSuffix(root, "/") + pattern) // Scan reports a bad pattern
		if !slices.ContainsFunc(matches, func(path string) bool { return !linksToDirectory(path) }) {
			unmatched = append(unmatched, pattern)
		}
	}
	if len(unmatched) > 0 {
		return fmt.Errorf("--watch matches nothing, or only a link to a directory, which is not followed: %s",
			strings.Join(unmatched, ", "))
	}
	return nil
}

func linksToDirectory(path string) bool {
	_, linkErr := os.Readlink(path)
	info, err := os.Stat(path)
	return linkErr == nil && err == nil && info.IsDir()
}

// count returns the number of indexed files that a pattern covers.
func (i Index) count(pattern string) (n int) {
	// The part before the first wildcard is a cheap filter. The appended "*" makes that the whole pattern if it has no
	// wildcard.
	literal := pattern[:strings.IndexAny(pattern+"*", `*?[\`)]
	for name := range i.Files {
		if strings.HasPrefix(name, literal) && covers([]string{pattern}, name) {
			n++
		}
	}
	return n
}

// escapeName escapes bytes that are not valid UTF-8, as in GBK file names. JSON would replace all of them with the same
// character.
func escapeName(name string) string {
	if utf8.ValidString(name) {
		return name
	}
	quoted := fmt.Sprintf("%q", name)
	return quoted[1 : len(quoted)-1]
}

// covers reports whether one of the patterns matches the file or a directory above it.
func covers(patterns []string, name string) bool {
	for ; len(name) > 1; name = filepath.Dir(name) {
		for _, pattern := range patterns {
			if ok, _ := filepath.Match(pattern, name); ok {
				return true
			}
		}
	}
	return false
}

// inspectFile returns the current state of a file. It reuses the previous digest if the ctime is unchanged.
func inspectFile(path string, previous File, now time.Time) (current File, exists bool) {
	var st syscall.Stat_t
	if syscall.Lstat(path, &st) != nil {
		return current, false
	}
	current = File{Mode: st.Mode, UID: st.Uid, GID: st.Gid, Stamp: st.Ctim.Nano()}
	switch kind := st.Mode & syscall.S_IFMT; {
	case current.Stamp == previous.Stamp:
		current.Digest = previous.Digest
	case kind == syscall.S_IFLNK:
		target, _ := os.Readlink(path)
		current.Digest = gmcrypto.SM3([]byte(target))
	case kind == syscall.S_IFREG:
		sum := gmcrypto.NewSM3()
		contentHashed := false
		if st.Size <= hashedBytesMax {
			allowAny := func(*os.File) bool { return true }
			contentHashed = copyRegularFile(sum, path, hashedBytesMax, allowAny) == nil
		}
		// A file that is too large or unreadable is identified by its size and ctime instead.
		if !contentHashed {
			_, _ = fmt.Fprint(sum, st.Size, current.Stamp) // writing to a hash never fails
		}
		sum.Sum(current.Digest[:0])
	}
	if now.Sub(time.Unix(0, current.Stamp)).Abs() < ctimeSettleTime {
		current.Stamp = 0
	}
	return current, true
}

// CopyPublic copies at most maxBytes of a file under root, provided that every user could read it.
func CopyPublic(to io.Writer, root, name string, maxBytes int64) error {
	root, err := filepath.EvalSymlinks(root)
	if err != nil {
		return err
	}
	return copyRegularFile(to, filepath.Join(root, name), maxBytes, func(f *os.File) bool {
		const othersRead, othersExecute = 0o004, 0o001
		if info, err := f.Stat(); err != nil || info.Mode()&othersRead == 0 {
			return false
		}
		// Every user must also be able to traverse the directories above the file. Use the real path of the open file,
		// because a parent directory may have been replaced by a link.
		path, err := os.Readlink(fmt.Sprint("/proc/self/fd/", f.Fd()))
		if err != nil {
			return false
		}
		for dir := filepath.Dir(path); dir != root && len(dir) > 1; dir = filepath.Dir(dir) {
			if info, err := os.Stat(dir); err != nil || info.Mode()&othersExecute == 0 {
				return false
			}
		}
		return true
	})
}

// copyRegularFile copies at most maxBytes of a file, if allowed accepts the open file. It guards against the file
// having been replaced by a link or a pipe.
func copyRegularFile(to io.Writer, path string, maxBytes int64, allowed func(*os.File) bool) error {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() || !allowed(f) {
		return fmt.Errorf("%s is not a regular file, or may not be read", path)
	}
	_, err = io.Copy(to, io.LimitReader(f, maxBytes))
	return err
}
