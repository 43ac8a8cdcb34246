package smb

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"strings"
	"time"

	"github.com/cloudsoda/go-smb2"

	"fengsui/capture/logs/tail"
)

const dialTimeout = 20 * time.Second

// share lists and opens the files of an SMB share. It implements tail.Place, the location from which package tail
// follows log files. paths holds the glob patterns of those files.
type share struct {
	conn  net.Conn
	files *smb2.Share
	paths []string
}

func (c *Config) connect(ctx context.Context) (*share, error) {
	// c.Password is the path of a file that holds the password.
	password, err := os.ReadFile(c.Password)
	if err != nil {
		return nil, fmt.Errorf("read login credentials: %w", err)
	}
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", c.Address)
	if err != nil {
		return nil, fmt.Errorf("reach %s: %w", c.Address, err)
	}
	// Until connect returns, cancelling ctx closes the connection, which interrupts the login.
	stopWatching := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stopWatching()
	files, err := c.mount(ctx, conn, strings.TrimRight(string(password), "\r\n"))
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("log in to %s: %w", c.Address, err)
	}
	return &share{conn: conn, files: files, paths: tail.ExpandFolders(c.Paths)}, nil
}

func (c *Config) mount(ctx context.Context, conn net.Conn, password string) (*smb2.Share, error) {
	if c.NetBIOS != "" {
		_ = conn.SetDeadline(time.Now().Add(dialTimeout))
		if err := openSession(conn, c.NetBIOS); err != nil {
			return nil, err
		}
	}
	login := &smb2.NTLMInitiator{User: c.User, Password: password}
	if domain, user, ok := strings.Cut(c.User, `\`); ok {
		login.Domain = domain
		login.User = user
	}
	dialer := smb2.Dialer{Initiator: login, Negotiator: smb2.Negotiator{RequireMessageSigning: true}}
	// The timeout must outlast the poll interval (c.Every), because the library also reads between polls.
	session, err := dialer.DialConn(ctx, &transport{Conn: conn, timeout: c.Every + time.Minute}, c.Address)
	if err != nil {
		return nil, err
	}
	files, err := session.WithContext(ctx).Mount(c.Share)
	if err != nil {
		return nil, err
	}
	return files.WithContext(ctx), nil
}

// List implements tail.Place. It stats each file, because the size in the directory entry is stale while Windows writes
// the file.
func (s *share) List() (out []tail.Entry, err error) {
	// check the connection first, because Glob treats a broken one as an empty directory
	if _, err := s.files.Stat(""); err != nil {
		return nil, fmt.Errorf("list files: %w", err)
	}
	for _, pattern := range s.paths {
		// The widened pattern also finds rotated and compressed files. tail.Match then filters the results.
		names, err := fs.Glob(globFS{s.files}, tail.WidenGlob(pattern))
		if err != nil {
			return nil, fmt.Errorf("find %s: %w", pattern, err)
		}
		for _, name := range names {
			matches, rotated := tail.Match(pattern, name)
			if !matches {
				continue
			}
			switch info, err := s.files.Stat(name); {
			case errors.Is(err, fs.ErrNotExist):
				continue // deleted since it was listed
			case err != nil:
				out = append(out, tail.Entry{Path: name, Rotated: rotated, Err: err})
			case info.Mode().IsRegular():
				out = append(out, tail.Entry{
					Path:     name,
					ID:       name,
					Size:     info.Size(),
					Modified: info.ModTime(),
					Rotated:  rotated,
				})
			}
		}
	}
	return out, nil
}

// globFS adapts a share for fs.Glob, which matches names as tail.Match does. The library's own Glob leaves matching to
// the server.
type globFS struct{ files *smb2.Share }

// Open implements fs.FS.
func (f globFS) Open(name string) (fs.File, error) { return f.files.DirFS("").Open(name) }

// Open implements tail.Place.
func (s *share) Open(name string) (tail.File, error) { return file{s.files, name}, nil }

// file opens the remote file only for the duration of each read, because Windows cannot rename or delete a file that
// the library holds open. Package tail checks after each read that it is still the same file.
type file struct {
	files *smb2.Share
	name  string
}

// ReadAt implements io.ReaderAt. A deleted file reads as empty.
func (f file) ReadAt(p []byte, at int64) (int, error) {
	remote, err := f.files.Open(f.name)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, io.EOF
	} else if err != nil {
		return 0, err
	}
	defer func() { _ = remote.Close() }() // the file was only read
	n, err := remote.ReadAt(p, at)
	if err == nil && n < len(p) {
		err = io.EOF
	}
	return n, err
}

// Close implements io.Closer.
func (file) Close() error { return nil }
