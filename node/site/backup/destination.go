package backup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

const (
	// The service keeps its data below serviceDataPrefix, and may write to serviceBackupDir.
	serviceDataPrefix = "/var/lib/fengsui"
	serviceBackupDir  = "/var/backups/fengsui"
)

// FindDefaultDir returns the directory for the backups of a node that has no other destination, or "" if the node may
// write to none.
func FindDefaultDir(data, site, node string) string {
	data = filepath.Clean(data)
	isWritable := func(dir string) bool { return unix.Access(dir, unix.W_OK) == nil }
	switch {
	case strings.HasPrefix(data, serviceDataPrefix) && isWritable(serviceBackupDir):
		return filepath.Join(serviceBackupDir, site+"-"+node)
	case isWritable(filepath.Dir(data)):
		return data + ".backups"
	}
	return ""
}

// IsOnVolumeOf reports whether dir is on the same volume as any of the others. It assumes so if dir cannot be examined.
func IsOnVolumeOf(dir string, others ...string) bool {
	var own, other syscall.Stat_t
	if syscall.Stat(dir, &own) != nil {
		return true
	}
	return slices.ContainsFunc(others, func(path string) bool {
		return syscall.Stat(path, &other) == nil && other.Dev == own.Dev
	})
}

// CheckDir accepts only a directory that is new, empty or used for backups, so that nobody can have other files
// overwritten from afar. The parent of a new one must exist.
func CheckDir(dir, dataDir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		if _, linkErr := os.Lstat(dir); linkErr == nil {
			return err // a dangling link could lead anywhere
		}
		dir = filepath.Dir(dir)
	} else if err != nil {
		return err
	}
	isManifest := func(e fs.DirEntry) bool { return filepath.Ext(e.Name()) == manifestSuffix }
	isContent := func(e fs.DirEntry) bool { return e.Name() != "lost+found" }
	if slices.ContainsFunc(entries, isContent) && !slices.ContainsFunc(entries, isManifest) {
		return errors.New("the directory holds other files")
	}
	realDir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return err
	}
	realDataDir, err := filepath.EvalSymlinks(dataDir)
	if err != nil {
		return err
	}
	if relative, err := filepath.Rel(realDataDir, realDir); err == nil && filepath.IsLocal(relative) {
		return errors.New("lies inside the data directory")
	}
	probe, err := os.MkdirTemp(dir, ".fengsui")
	if err != nil {
		return err
	}
	return os.Remove(probe)
}
