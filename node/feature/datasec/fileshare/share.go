// Package fileshare walks the files of an SMB share or a mounted folder, with limits on depth and number. It follows no
// links and opens only regular files.
package fileshare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/cloudsoda/go-smb2"
)

const (
	entriesMax  = 500_000
	depthMax    = 32
	dialTimeout = time.Minute
)

// ErrTooDeep is reported for a folder that is nested too deeply to be entered. If a server resolves links itself, a
// loop appears as endlessly nested folders.
var ErrTooDeep = fmt.Errorf("it lies more than %d folders deep", depthMax)

// Share is an open SMB share or mounted folder.
type Share struct {
	fs.FS
	io.Closer
}

// OpenFolder opens dir, which is relative to mount and cannot escape it.
func OpenFolder(mount, dir string) (*Share, error) {
	mountRoot, err := os.OpenRoot(mount)
	if err != nil {
		return nil, err
	}
	defer func() { _ = mountRoot.Close() }() // the folder is only read, so a Close error does not matter
	root, err := mountRoot.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &Share{folder{root}, root}, nil
}

// folder is like os.Root.FS, with two differences. It does not require names to be valid UTF-8, so it can open files
// whose names are encoded in GB 18030. It also opens files in non-blocking mode, so that it does not hang if a named
// pipe has replaced a file.
type folder struct{ root *os.Root }

func (f folder) Open(name string) (fs.File, error) {
	return f.root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
}

// OpenSMB opens a share, or a folder in it ("docs/2024"), until ctx ends. user may be DOMAIN\name; if it is empty, the
// guest account is used.
func OpenSMB(ctx context.Context, address, name, user, password string) (*Share, error) {
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	login := &smb2.NTLMInitiator{User: cmp.Or(user, "guest"), Password: password}
	if domain, user, ok := strings.Cut(user, `\`); ok {
		login.Domain = domain
		login.User = user
	}
	session, err := (&smb2.Dialer{Initiator: login}).DialConn(ctx, deadlineConn{conn}, address)
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("log in at %s: %w", address, err)
	}
	name, dir, _ := strings.Cut(name, "/")
	share, err := session.WithContext(ctx).Mount(name)
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return &Share{share.WithContext(ctx).DirFS(dir), conn}, nil
}

// deadlineConn extends its deadline on each request, so that a silent server times out.
type deadlineConn struct{ net.Conn }

func (c deadlineConn) Write(p []byte) (int, error) {
	// No request is sent while the caller processes a file. The timeout must be longer than such a pause.
	const idleTimeout = 10 * time.Minute
	if err := c.SetDeadline(time.Now().Add(idleTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// Walk calls handle for each regular file, breadth first. It also calls handle, with an error, for each unreadable
// folder except the top one, whose error it returns. It omits the names for which skip returns true, and stops at the
// first error from handle.
func (s *Share) Walk(skip func(name string) bool, handle func(name string, info fs.FileInfo, err error) error) error {
	entryCount := 0
	for folders := []string{"."}; len(folders) > 0; folders = folders[1:] {
		dir := folders[0]
		list, err := s.listDir(dir, entriesMax-entryCount)
		if err != nil && dir != "." {
			err = handle(dir, nil, err)
		}
		if err != nil {
			return err
		}
		for _, entry := range list {
			switch name := path.Join(dir, entry.Name()); {
			case skip(name):
				continue
			case entry.IsDir():
				folders = append(folders, name)
			case entry.Type().IsRegular():
				info, err := entry.Info()
				if err := handle(name, info, err); err != nil {
					return err
				}
			}
		}
		entryCount += len(list)
		if entryCount > entriesMax {
			return fmt.Errorf("it holds more than %d files: make a source of each of its folders", entriesMax)
		}
	}
	return nil
}

// listDir reads a folder's entries, and stops once it has more than limit.
func (s *Share) listDir(dir string, limit int) (list []fs.DirEntry, err error) {
	if strings.Count(dir, "/") >= depthMax {
		return nil, ErrTooDeep
	}
	f, err := s.Open(dir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // the folder is only read, so a Close error does not matter
	dirFile, isDir := f.(fs.ReadDirFile)
	if !isDir {
		return nil, nil
	}
	const batchSize = 1000
	for len(list) <= limit {
		batch, err := dirFile.ReadDir(batchSize)
		if err != nil && !errors.Is(err, io.EOF) {
			return list, err
		}
		if len(batch) == 0 {
			break
		}
		list = append(list, batch...)
	}
	return list, nil
}
