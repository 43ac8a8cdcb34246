// Package fileshare walks the files of an OpenSMB share or of a mounted folder, within bounds. It follows no link and opens nothing but regular files.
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

// ErrTooDeep is said of a folder that is not entered. A server that resolves links itself shows a loop as folders without end.
var ErrTooDeep = fmt.Errorf("it lies more than %d folders deep", depthMax)

// Share is an open one.
type Share struct {
	fs.FS
	io.Closer
}

// OpenFolder opens dir, which is relative to mount and cannot lead out of it.
func OpenFolder(mount, dir string) (*Share, error) {
	outer, err := os.OpenRoot(mount)
	if err != nil {
		return nil, err
	}
	defer func() { _ = outer.Close() }() // only read
	root, err := outer.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &Share{folder{root}, root}, nil
}

// folder differs from Root.FS in that it opens names in GB 18030, and does not wait at a pipe that has taken a file's place.
type folder struct{ root *os.Root }

func (f folder) Open(name string) (fs.File, error) {
	return f.root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
}

// OpenSMB opens a share, or a folder in it ("docs/2024"), for as long as ctx lasts. The user may be DOMAIN\name; none is a guest.
func OpenSMB(ctx context.Context, address, name, user, password string) (*Share, error) {
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	login := &smb2.NTLMInitiator{User: cmp.Or(user, "guest"), Password: password}
	if domain, user, ok := strings.Cut(user, `\`); ok {
		login.Domain, login.User = domain, user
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

// deadlineConn gives up on a server that has been silent for longer after a request than the reading of any one file keeps us from sending the next.
type deadlineConn struct{ net.Conn }

func (c deadlineConn) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(10 * dialTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// Walk calls visit for each file, and with an error for each folder that cannot be read, unless skip says so. It ends at the first error of visit.
func (s *Share) Walk(skip func(name string) bool, visit func(name string, info fs.FileInfo, err error) error) error {
	entries := 0
	for folders := []string{"."}; len(folders) > 0; folders = folders[1:] {
		dir := folders[0]
		list, err := s.list(dir, entriesMax-entries)
		if err != nil && dir != "." {
			err = visit(dir, nil, err)
		}
		if err != nil {
			return err
		}
		for _, entry := range list {
			switch name := path.Join(dir, entry.Name()); {
			case skip(name):
			case entry.IsDir():
				folders = append(folders, name)
			case entry.Type().IsRegular():
				info, err := entry.Info()
				if err := visit(name, info, err); err != nil {
					return err
				}
			}
		}
		if entries += len(list); entries > entriesMax {
			return fmt.Errorf("it holds more than %d files: make a source of each of its folders", entriesMax)
		}
	}
	return nil
}

// list reads a folder until it has more than so many entries.
func (s *Share) list(dir string, limit int) (list []fs.DirEntry, err error) {
	if strings.Count(dir, "/") >= depthMax {
		return nil, ErrTooDeep
	}
	f, err := s.Open(dir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // only read
	entries, ok := f.(fs.ReadDirFile)
	for ok && len(list) <= limit {
		more, err := entries.ReadDir(1000)
		if err != nil && !errors.Is(err, io.EOF) {
			return list, err
		}
		list, ok = append(list, more...), len(more) > 0
	}
	return list, nil
}
