package sftp

import (
	"context"
	"fmt"
	"net"
	"path"
	"time"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"fengsui/capture/logs/sshclient"
	"fengsui/capture/logs/tail"
)

const dialTimeout = 20 * time.Second

// remoteFiles gives access to the files of another machine over SFTP.
type remoteFiles struct {
	conn   *ssh.Client
	client *sftp.Client
	paths  []string
}

func (c *Config) connect(ctx context.Context) (*remoteFiles, error) {
	settings, err := c.clientConfig()
	if err != nil {
		return nil, err
	}
	raw, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", c.Address)
	if err != nil {
		return nil, fmt.Errorf("reach %s: %w", c.Address, err)
	}
	_ = raw.SetDeadline(time.Now().Add(dialTimeout))
	algorithms := sshclient.Options{AllowLegacy: c.LegacyAlgorithms, LegacySetting: "legacy_algorithms: true"}
	conn, err := sshclient.Handshake(raw, c.Address, *settings, algorithms)
	if err != nil {
		return nil, fmt.Errorf("log in to %s: %w", c.Address, err)
	}
	_ = raw.SetDeadline(time.Time{})
	s := &remoteFiles{conn: conn, paths: tail.ExpandFolders(c.Paths)}
	s.client, err = sftp.NewClient(s.conn)
	if err != nil {
		_ = s.conn.Close()
		return nil, fmt.Errorf("begin SFTP with %s: %w", c.Address, err)
	}
	return s, nil
}

// close closes the connection, which aborts all operations in progress. It is idempotent.
func (f *remoteFiles) close() { _ = f.conn.Close() }

// List implements tail.Place. SFTP has no file identity other than the path, so renamed files are recognized by their
// first bytes.
func (f *remoteFiles) List() (out []tail.Entry, err error) {
	if _, err := f.client.Getwd(); err != nil { // Glob treats a broken connection as an empty directory
		return nil, fmt.Errorf("list files: %w", err)
	}
	for _, pattern := range f.paths {
		// The wider pattern also finds rotated and compressed files. tail.Match below drops the unrelated ones.
		names, err := f.client.Glob(tail.WidenGlob(pattern))
		if err != nil {
			return nil, fmt.Errorf("find %s: %w", pattern, err)
		}
		if len(names) == 0 { // listing the directory may be forbidden
			names = []string{path.Clean(pattern)}
		}
		for _, name := range names {
			matches, rotated := tail.Match(pattern, name)
			if !matches {
				continue
			}
			if info, err := f.client.Stat(name); err == nil && info.Mode().IsRegular() {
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

// Open implements tail.Place.
func (f *remoteFiles) Open(name string) (tail.File, error) { return f.client.Open(name) }
