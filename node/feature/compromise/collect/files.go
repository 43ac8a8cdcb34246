package collect

import (
	"bytes"
	"crypto/md5"  //nolint:gosec // indicators name files by it
	"crypto/sha1" //nolint:gosec // indicators name files by it
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/node/feature/compromise/evidencefile"
)

const (
	maxSmallFileBytes = 8 << 20 // of a definition or a script

	maxProgramBytes  = 256 << 20
	maxDigestedBytes = 4 << 30

	maxLogFiles = 2000
)

// These limit the logs in the evidence, before they are compressed. Tests lower them.
var (
	maxTextLogBytes int64 = 512 << 20
	maxCopiedBytes  int64 = 6 << 30
)

var errNotRegular = errors.New("it is not a regular file")

// openRegular opens a regular file. It refuses a link, which an intruder may point at a file of passwords.
func openRegular(path string) (*os.File, fs.FileInfo, error) {
	info, err := os.Lstat(path)
	if err != nil {
		return nil, nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, nil, errNotRegular
	}
	file, err := openForReading(path)
	return file, info, err
}

// readSmallFile returns the content of a file, and when it was last changed. It notes a failure.
func (c *collector) readSmallFile(path string) (content []byte, changed time.Time, ok bool) {
	file, info, err := openRegular(path)
	if c.noteUnread(c.nameOf(path), err) {
		return nil, changed, false
	}
	defer file.Close()
	content, err = io.ReadAll(io.LimitReader(file, maxSmallFileBytes))
	if err == nil && info.Size() > maxSmallFileBytes {
		c.noteUnread(c.nameOf(path), fmt.Errorf("only its first %d MiB were read", maxSmallFileBytes>>20))
	}
	return content, info.ModTime(), !c.noteUnread(c.nameOf(path), err)
}

// nameOf returns the name that a file has on the machine.
func (c *collector) nameOf(path string) string {
	if c.root == "/" {
		return path
	}
	return strings.TrimPrefix(path, c.root)
}

// walkFiles calls visit for the regular files at or below a path. It follows no link below that path.
func (c *collector) walkFiles(root string, visit func(path string)) {
	if info, err := os.Stat(root); err == nil && info.IsDir() {
		root += string(filepath.Separator) // WalkDir then follows it if it is a link
	}
	// WalkDir fails only with the context, which the caller checks.
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if !c.noteUnread(c.nameOf(filepath.Clean(path)), err) && entry.Type().IsRegular() {
			visit(path)
		}
		return c.ctx.Err()
	})
}

// listFolder returns the paths in a folder whose names match one of the patterns. Unlike filepath.Glob, it notes a
// folder that cannot be read.
func (c *collector) listFolder(folder string, patterns ...string) (paths []string) {
	entries, err := os.ReadDir(folder)
	c.noteUnread(c.nameOf(folder), err)
	for _, entry := range entries {
		matches := func(pattern string) bool {
			isMatch, _ := filepath.Match(pattern, strings.ToLower(entry.Name())) // the patterns are ours
			return isMatch
		}
		if slices.ContainsFunc(patterns, matches) {
			paths = append(paths, filepath.Join(folder, entry.Name()))
		}
	}
	return paths
}

type digests struct{ md5, sha1, sha256 string }

func (d digests) copyTo(item *evidencefile.Item) {
	item.MD5 = d.md5
	item.SHA1 = d.sha1
	item.SHA256 = d.sha256
}

func computeDigests(content io.Reader) digests {
	md5Sum, sha1Sum, sha256Sum := md5.New(), sha1.New(), sha256.New() //nolint:gosec // indicators name files by them
	if _, err := io.Copy(io.MultiWriter(md5Sum, sha1Sum, sha256Sum), content); err != nil {
		return digests{}
	}
	return digests{
		md5:    hex.EncodeToString(md5Sum.Sum(nil)),
		sha1:   hex.EncodeToString(sha1Sum.Sum(nil)),
		sha256: hex.EncodeToString(sha256Sum.Sum(nil)),
	}
}

// digestProgram returns the digests of a program on a local disk, or none if it cannot be read.
func (c *collector) digestProgram(program string) digests {
	d, isKnown := c.digests[program]
	if path := c.locateProgram(program); !isKnown && path != "" {
		d = c.digestFile(path)
		c.digests[program] = d
	}
	return d
}

func (c *collector) digestFile(path string) digests {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > min(maxProgramBytes, maxDigestedBytes-c.digestedBytes) {
		return digests{}
	}
	file, err := openForReading(path)
	if err != nil {
		return digests{}
	}
	defer file.Close()
	c.digestedBytes += info.Size()
	return computeDigests(io.LimitReader(file, info.Size()))
}

// sortNewestFirst orders files so that the limits cost the oldest.
func sortNewestFirst(paths []string) []string {
	changed := map[string]time.Time{}
	for _, path := range paths {
		if info, err := os.Lstat(path); err == nil {
			changed[path] = info.ModTime()
		}
	}
	slices.SortStableFunc(paths, func(a, b string) int { return changed[b].Compare(changed[a]) })
	return paths
}

// memberName returns the name in the evidence of a log's copy.
func (c *collector) memberName(path string) string {
	name := strings.Replace(filepath.ToSlash(c.nameOf(path)), ":", "", 1)
	return "logs/" + strings.TrimLeft(cleanText(name), "/")
}

// copyLog adds a log to the evidence. Of a huge text log, it takes the newest part.
func (c *collector) copyLog(path string) error {
	if c.copiedLogs[path] || c.ctx.Err() != nil {
		return nil
	}
	file, info, err := openRegular(path)
	if err != nil {
		return err
	}
	defer file.Close()
	content := io.NewSectionReader(file, 0, info.Size())
	if info.Size() > maxTextLogBytes && !isBinaryLog(path) {
		c.noteUnread(c.nameOf(path), fmt.Errorf("only its last %d MiB were read", maxTextLogBytes>>20))
		content = cutToLastLines(file, info.Size())
	}
	if content.Size() == 0 {
		return nil
	}
	if err := c.reserveSpace(path, content.Size()); err != nil {
		return err
	}
	return c.out.Add(c.memberName(path), info.ModTime(), func(w io.Writer) error {
		_, err := io.Copy(w, content)
		return err
	})
}

// reserveSpace counts a log against the limits of the evidence.
func (c *collector) reserveSpace(path string, size int64) error {
	if len(c.copiedLogs) == maxLogFiles || size > maxCopiedBytes-c.copiedBytes {
		return fmt.Errorf("it was left out, because the evidence holds at most %d logs and %d MiB", maxLogFiles,
			maxCopiedBytes>>20)
	}
	c.copiedLogs[path] = true
	c.copiedBytes += size
	return nil
}

func isBinaryLog(path string) bool {
	return slices.Contains([]string{".evtx", ".gz", ".xz", ".bz2", ".zst"}, strings.ToLower(filepath.Ext(path)))
}

// cutToLastLines returns the whole lines within the last maxTextLogBytes of a file.
func cutToLastLines(file io.ReaderAt, size int64) *io.SectionReader {
	start := size - maxTextLogBytes
	head := make([]byte, 64<<10)
	n, _ := file.ReadAt(head, start) // the copy reports a failure
	start += int64(bytes.IndexByte(head[:n], '\n') + 1)
	return io.NewSectionReader(file, start, size-start)
}

func (c *collector) copyLogFiles(paths []string) {
	for _, path := range sortNewestFirst(paths) {
		c.noteUnread(c.nameOf(path), c.copyLog(path))
	}
}
