package cluster

import (
	"os"

	"fengsui/federation/durable"

	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
)

// logFiles wraps raft-wal's file system to make flushes cheaper, without changing the files' content. Its files write
// zeros ahead of their data (durable.Prefill), so that a flush only overwrites existing blocks and changes no metadata.
type logFiles struct{ *walfs.FS }

// Create implements types.VFS.
func (l logFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := l.FS.Create(dir, name, size)
	if made, ok := f.(*walfs.File); ok && err == nil {
		return &logFile{File: &made.File, dir: dir}, nil
	}
	return f, err
}

// OpenWriter implements types.VFS.
func (l logFiles) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := l.FS.OpenWriter(dir, name)
	if opened, ok := f.(*os.File); ok && err == nil {
		return &logFile{File: opened, dir: dir}, nil
	}
	return f, err
}

// logFile is a segment of the log that is being written. raft-wal only appends to it, from one goroutine at a time.
type logFile struct {
	*os.File
	dir       string
	dirSynced bool // the directory entry is durable
	prefill   durable.Prefill
}

// WriteAt implements io.WriterAt.
func (f *logFile) WriteAt(p []byte, offset int64) (int, error) {
	n, err := f.File.WriteAt(p, offset)
	if err == nil {
		f.prefill.Advance(f.File, offset+int64(n))
	}
	return n, err
}

// Sync flushes the file's content. The first call also flushes its directory entry.
func (f *logFile) Sync() error {
	if f.dirSynced {
		return durable.SyncData(f.File)
	}
	err := f.File.Sync()
	if err == nil {
		err = durable.SyncDir(f.dir)
	}
	f.dirSynced = err == nil
	return err
}
