package victorialogs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// Days detaches, attaches and snapshots the daily partitions of a storage, which is a directory of events. It sends
// requests to the engine, the running VictoriaLogs process that serves this directory, over a Unix socket. Any process
// of the user who owns the storage may use it.
type Days struct {
	dir     string
	http    *http.Client
	dirFile *os.File // keeps the socket's path valid; may be nil (see socketPath)
}

// OpenDays connects to the engine of the storage in dir. It returns nil if no engine is running.
func OpenDays(dir string) (*Days, error) {
	socket, handle, err := socketPath(dir)
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		}
		return nil, err
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "unix", socket)
	}
	d := &Days{
		dir:     dir,
		http:    &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}},
		dirFile: handle,
	}
	c, err := dial(context.Background(), "", "")
	if err == nil {
		return d, c.Close()
	}
	_ = d.Close() // nothing was written
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED) {
		return nil, nil
	}
	return nil, fmt.Errorf("reach the event store's engine: %w", err)
}

// Close releases the directory handle, if OpenDays opened one.
func (d *Days) Close() error {
	if d.dirFile == nil {
		return nil
	}
	return d.dirFile.Close()
}

// call posts a form with one field, name=value, to one of the engine's partition endpoints, and returns the response
// body.
func (d *Days) call(ctx context.Context, path, name, value string) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://engine/internal/partition/"+path,
		strings.NewReader(url.Values{name: {value}}.Encode()))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := d.http.Do(r)
	if err != nil {
		return nil, fmt.Errorf("ask the event store's engine: %w", err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err == nil && resp.StatusCode/100 != 2 {
		err = errors.New(strings.TrimSpace(string(text)))
	}
	return text, err
}

// Detach closes a day's partition. Until Attach, the caller owns its files, and queries do not find its events.
func (d *Days) Detach(ctx context.Context, day string) error {
	_, err := d.call(ctx, "detach", "name", day)
	return err
}

// Attach opens a day's partition that was detached or placed in the storage's directory.
func (d *Days) Attach(ctx context.Context, day string) error {
	_, err := d.call(ctx, "attach", "name", day)
	return err
}

// Snapshot takes a snapshot of a day's partition and returns its path.
func (d *Days) Snapshot(ctx context.Context, day string) (string, error) {
	text, err := d.call(ctx, "snapshot/create", "partition_prefix", day)
	var paths []string
	if err == nil {
		err = json.Unmarshal(text, &paths)
	}
	if err != nil || len(paths) != 1 {
		return "", fmt.Errorf("snapshot %s: %d copies, want one: %w", day, len(paths), err)
	}
	return d.absolute(paths[0]), nil
}

// absolute resolves a path from the engine, which is relative to the storage's directory.
func (d *Days) absolute(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(d.dir, path)
}

// DeleteSnapshot deletes a snapshot that Snapshot made.
func (d *Days) DeleteSnapshot(ctx context.Context, snapshot string) error {
	path, err := filepath.Rel(d.dir, snapshot)
	if err != nil {
		return err
	}
	_, err = d.call(ctx, "snapshot/delete", "path", path)
	return err
}

// socketPath returns a path by which the engine's socket can be dialled. A socket path is limited to 107 bytes, so a
// longer one is replaced by a path through the returned directory handle, which must then stay open.
func socketPath(dir string) (socket string, handle *os.File, err error) {
	socket = filepath.Join(dir, socketName)
	if len(socket) <= 107 {
		return socket, nil, nil
	}
	handle, err = os.Open(dir)
	if err != nil {
		return "", nil, fmt.Errorf("open the store's directory: %w", err)
	}
	return fmt.Sprintf("/proc/self/fd/%d/%s", handle.Fd(), socketName), handle, nil
}
