package ferry

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/crypto/cryptobyte"

	"fengsui/gmcrypto/identity"
)

const (
	// Extension ends the name of every file that is written. Names mean nothing to the receiver.
	Extension = ".fsx"
	// FilesMax limits the files that a site leaves in one folder. A FAT32 folder holds about 13,000 long names.
	FilesMax = 10_000

	refusedFolder   = "refused"
	refusedFilesMax = 100
	scanDepthMax    = 3
	scanFilesMax    = 10 * FilesMax
	nameTimeLayout  = "20060102t150405z"

	// fileMode lets the gateway's program, which runs as another user, read the files. They are encrypted.
	fileMode = 0o644
)

// fileName returns a name that FAT and Windows accept, and that sorts by time.
func fileName(from, to identity.Site, written time.Time, suffix string) string {
	return namePrefix(from, to) + written.UTC().Format(nameTimeLayout) + "-" + suffix + Extension
}

func namePrefix(from, to identity.Site) string { return fmt.Sprintf("%s-%s-", from, to) }

// writeFile gives a file its name only when it is complete. It does not create dir, which may be the place of a stick
// that is not mounted.
func writeFile(dir, name string, data []byte) error {
	temporary := filepath.Join(dir, ".fengsui-writing.tmp")
	if err := removeFile(temporary); err != nil {
		return err
	}
	f, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fileMode) //nolint:gosec // See fileMode.
	if err != nil {
		return err
	}
	_ = f.Chmod(fileMode) // undoes the service's umask; FAT has no permissions
	_, err = f.Write(data)
	err = errors.Join(err, f.Sync(), f.Close())
	if err == nil {
		err = os.Rename(temporary, filepath.Join(dir, name))
	}
	if err != nil {
		return errors.Join(err, removeFile(temporary))
	}
	// The folder is not flushed. A file that a crash loses is repeated like any other.
	return nil
}

// removeFile succeeds also if the file is gone already.
func removeFile(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// ensureSubfolder creates dir, but not the folders above it. It gets the permissions of the folder that holds it, which
// the operator has chosen to suit the gateway.
func ensureSubfolder(dir string) error {
	above, err := os.Stat(filepath.Dir(dir))
	if err != nil {
		return err
	}
	err = os.Mkdir(dir, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err == nil {
		_ = os.Chmod(dir, above.Mode()) // FAT has no permissions
	}
	return err
}

// measureOutbox counts the files with the given prefix that still lie in dir. If keep is not 0, it first removes those
// that are older.
func measureOutbox(dir, prefix string, keep time.Duration) (files int, bytes int64, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, 0, err
	}
	for _, entry := range entries {
		rest, isOwn := strings.CutPrefix(strings.ToLower(entry.Name()), prefix)
		if !isOwn {
			continue
		}
		stamp, _, _ := strings.Cut(rest, "-")
		written, err := time.Parse(nameTimeLayout, stamp)
		if err == nil && keep > 0 && time.Since(written) > keep {
			if err := removeFile(filepath.Join(dir, entry.Name())); err != nil {
				return files, bytes, err
			}
			continue
		}
		if info, err := entry.Info(); err == nil { // the gateway may just have taken it
			files++
			bytes += info.Size()
		}
	}
	return files, bytes, nil
}

// foundFile is a file in an inbox. Its size and time show whether it has changed since the last scan.
type foundFile struct {
	inbox, path string
	size        int64
	modified    int64
}

// name returns the file's path within its inbox.
func (f foundFile) name() string {
	return strings.TrimPrefix(f.path, filepath.Clean(f.inbox)+string(filepath.Separator))
}

// scanInbox lists the regular files in inbox and, down to the given depth, in its subfolders. It follows no symbolic
// links, and skips hidden subfolders and those that it may not read, such as lost+found.
func scanInbox(inbox string, depth int) ([]foundFile, error) {
	var found []foundFile
	var scan func(dir string, depth int) error
	scan = func(dir string, depth int) error {
		entries, err := os.ReadDir(dir)
		for _, entry := range entries {
			if len(found) == scanFilesMax {
				break
			}
			path := filepath.Join(dir, entry.Name())
			isSkipped := strings.EqualFold(entry.Name(), refusedFolder) || strings.HasPrefix(entry.Name(), ".")
			if entry.IsDir() && depth > 0 && !isSkipped {
				_ = scan(path, depth-1)
			}
			if info, err := entry.Info(); err == nil && info.Mode().IsRegular() {
				found = append(found, foundFile{inbox, path, info.Size(), info.ModTime().UnixNano()})
			}
		}
		return err
	}
	err := scan(inbox, depth)
	return found, err
}

// readStart returns up to limit bytes of a file.
func readStart(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path) //nolint:gosec // The path comes from a scan of a configured folder.
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(f, limit))
	return data, errors.Join(err, f.Close())
}

// peekLabel reads only the label of a file, so that a large stray file costs nothing.
func peekLabel(path string) (label, error) {
	start, err := readStart(path, labelBytesMax)
	if err != nil {
		return label{}, err
	}
	s := cryptobyte.String(start)
	l, err := readLabel(&s)
	hasOurName := strings.EqualFold(filepath.Ext(path), Extension) && !strings.HasPrefix(filepath.Base(path), "._")
	switch {
	case errors.Is(err, errStray) && hasOurName:
		return l, errAltered
	case len(start) == 0 && !hasOurName:
		return l, errStray
	}
	return l, err
}

// checkLabel reads the label of a file. It refuses a file that claims to belong to a link but is too large for that.
func checkLabel(f foundFile) (label, error) {
	l, err := peekLabel(f.path)
	claimsToBeOurs := err == nil || errors.Is(err, errAltered) || errors.Is(err, errCutOff)
	if claimsToBeOurs && f.size > FileBytesMax+signatureBytesMax {
		return l, errTooLarge
	}
	return l, err
}

// readEnvelope reads and parses a file whose label is l.
func readEnvelope(f foundFile, l label) (*envelope, error) {
	if f.size <= int64(l.signedBytes) {
		return nil, errCutOff
	}
	// The limit includes the longest signature and one byte more, to notice anything that was appended.
	data, err := readStart(f.path, int64(l.signedBytes)+signatureBytesMax+1)
	if err != nil {
		return nil, err
	}
	return parseEnvelope(data)
}

// setAside moves a refused file to the subfolder for such files, of which only the newest are kept.
func setAside(f foundFile) error {
	dir := filepath.Join(f.inbox, refusedFolder)
	if err := ensureSubfolder(dir); err != nil {
		return err
	}
	// A symbolic link in the folder's place must not make this delete files elsewhere.
	if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
		return errors.Join(err, &fs.PathError{Op: "use", Path: dir, Err: fs.ErrInvalid})
	}
	name := time.Now().UTC().Format(nameTimeLayout) + "-" + filepath.Base(f.path)
	if err := os.Rename(f.path, filepath.Join(dir, name)); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	for _, old := range entries[:max(len(entries)-refusedFilesMax, 0)] {
		err = errors.Join(err, removeFile(filepath.Join(dir, old.Name())))
	}
	return err
}
