package evidence

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// writeFile atomically creates the evidence file of a job, and adds the file to the index. A job holds the packets of
// one alert. The file is encrypted if the store has a Vault.
//
// If shouldSync is set, an encrypted file is synced to disk, because its packets may be needed to investigate the time
// before a power failure. The caller sets shouldSync only while few jobs are waiting to be written. The file is written
// all at once, so a single sync at the end is enough.
func (s *Store) writeFile(j *job, shouldSync bool) error {
	name := Name(j.id)
	f, err := os.CreateTemp(s.cfg.Dir, "."+name+".*")
	if err != nil {
		return err
	}
	size := int64(len(j.data))
	if s.cfg.Vault == nil {
		_, err = f.Write(j.data)
	} else {
		out := &countingWriter{f: f}
		var w io.WriteCloser
		w, err = s.cfg.Vault.Create(out, name)
		if err == nil {
			_, err = w.Write(j.data)
			err = errors.Join(err, w.Close())
		}
		size = out.size
		if err == nil && shouldSync {
			err = f.Sync()
		}
	}
	if err = errors.Join(err, f.Close()); err == nil {
		j.blocks = blocksOf(size) // disk usage is accounted in blocks
		if at, exists := s.find(j.id); exists {
			// The job replaces an existing file. Keep the flag that says that the file's alert group has been part of
			// an incident.
			j.incident = s.files[at].incident
		}
		// The index is updated before the rename, so that a crash leaves no file without an index record.
		// It is synced only for High and Critical files. A lower level is more severe, and effective treats an unknown
		// level as Medium.
		syncIndex := shouldSync && j.level.effective() <= High
		s.addToIndex(syncIndex, j.fileInfo)
		err = os.Rename(f.Name(), s.filePath(name))
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

// countingWriter counts the bytes written to a file.
type countingWriter struct {
	f    *os.File
	size int64
}

// Write implements io.Writer.
func (w *countingWriter) Write(p []byte) (int, error) {
	n, err := w.f.Write(p)
	w.size += int64(n)
	return n, err
}

// scan loads the existing evidence files and ignores all other files. An encrypted file from an interrupted write is
// kept, because it is readable up to the point of truncation. For a file that is not in the index, the modification
// time serves as its time, and its severity level and alert group remain unknown.
func (s *Store) scan() error {
	entries, err := os.ReadDir(s.cfg.Dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !e.Type().IsRegular() {
			continue
		}
		id, valid := s.parseStoredName(e.Name())
		// A leading dot marks the temporary file of an interrupted write. Its name is a dot, the final name, another
		// dot and a random suffix.
		if tempName, ok := strings.CutPrefix(e.Name(), "."); ok {
			name, _, ok := strings.Cut(tempName, extension+".")
			id, _ = parseAlertID(name + extension)
			valid = ok && s.recoverPartial(name+extension, e.Name())
		}
		if valid {
			s.files = append(s.files, fileInfo{id: id})
		}
	}
	slices.SortFunc(s.files, func(a, b fileInfo) int { return slices.Compare(a.id[:], b.id[:]) })
	// Complete the entries with the details from the index. Records of files that no longer exist are ignored.
	if err := s.index.read(func(f fileInfo) {
		if at, found := s.find(f.id); found {
			s.files[at] = f
		} else if f.id == [16]byte{} {
			// A record with the zero ID describes no file. It holds the time up to which the files of its severity
			// level were evicted. Levels count from 1.
			s.removedUpTo[f.level.effective()-1] = f.at
		}
	}); err != nil { // the packets are readable without the index
		s.index.damaged = true
		s.recordError(err)
	}
	for i := range s.files {
		// blocks is the file's size in accounting blocks. It is still 0 if the index had no record of the file.
		if f := &s.files[i]; f.blocks == 0 {
			if info, err := os.Stat(s.filePath(Name(f.id))); err == nil { // otherwise it has been deleted meanwhile
				f.at = info.ModTime().UnixNano()
				f.blocks = blocksOf(info.Size())
			}
		}
	}
	s.recount()
	return nil
}

// recoverPartial renames the temporary file of an interrupted write to its final name, or removes it.
func (s *Store) recoverPartial(name, tempName string) (recovered bool) {
	path := filepath.Join(s.cfg.Dir, tempName)
	if _, valid := parseAlertID(name); !valid {
		return false
	}
	// Keep the temporary file only if it is encrypted, no complete file exists, and its first byte can be decrypted.
	if _, err := os.Stat(s.filePath(name)); s.cfg.Vault != nil && errors.Is(err, fs.ErrNotExist) {
		if f, err := os.Open(path); err == nil {
			r, err := s.cfg.Vault.Unseal(f, name)
			if err == nil {
				_, err = io.ReadFull(r, make([]byte, 1))
			}
			_ = f.Close()
			if err == nil && os.Rename(path, s.filePath(name)) == nil {
				return true
			}
		}
	}
	_ = os.Remove(path) // retried at the next start
	return false
}
