package backup

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/storage/format"
)

const (
	manifestFormat   = 1
	manifestSuffix   = ".backup"
	stateSuffix      = ".state"
	segmentsDir      = "segments"
	maxManifestBytes = 1 << 20
	nameLayout       = "20060102T150405Z"
	// maxRetainedBackups is how many backups a directory holds. The oldest is deleted first. Each backup has its own
	// manifest and state file, but all share the segments.
	maxRetainedBackups = 7

	manifestLabel gmcrypto.Label = "fengsui backup v1"
)

// Manifest describes one backup. The "state" is a snapshot of the site's replicated ledger. Segments are the archive
// files that the state refers to. Chunks hold the data that a node keeps outside the ledger.
//
// Digest is the SM3 hash of the state's file. Keys holds the site's certificates, and its secrets encrypted to the
// recovery key.
type Manifest struct {
	Format        int                `json:"format"`
	Data          int                `json:"data_format,omitempty"` // format of the state and segments; 2 if absent
	At            time.Time          `json:"at"`
	Node          string             `json:"node"` // the node that made the backup
	Version       string             `json:"version"`
	Index         uint64             `json:"index"` // index of the last entry in the state
	State         string             `json:"state"` // name of the state's file
	Bytes         int64              `json:"bytes"` // size of the state
	Digest        []byte             `json:"digest"`
	Segments      int                `json:"segments"`
	ContentsChunk string             `json:"contents,omitempty"` // the chunk that lists the data outside the ledger
	Keys          *enrol.Recoverable `json:"keys"`
}

// Copy is one backup in a directory. It consists of a signed manifest, the state, and the segments and chunks that
// those refer to. raw holds the manifest's JSON as it was signed.
type Copy struct {
	Manifest
	dir       string
	raw       []byte
	signature []byte
}

// Dir returns the directory of backups in which c lies.
func (c *Copy) Dir() string { return c.dir }

// Open reads a backup's manifest. path is a manifest file, or a directory whose newest backup is used.
func Open(path string) (*Copy, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("open the backup: %w", err)
	}
	if info.IsDir() {
		names, err := listManifests(path)
		if err != nil {
			return nil, err
		}
		if len(names) == 0 {
			return nil, fmt.Errorf("%s holds no backup: no file there ends in %s", path, manifestSuffix)
		}
		path = filepath.Join(path, slices.MaxFunc(names, func(a, b string) int {
			return cmp.Or(strings.Compare(readNameTime(path, a), readNameTime(path, b)), strings.Compare(b, a))
		}))
	}
	c, err := readManifest(path)
	if newer, ok := errors.AsType[*format.NewerError](err); ok {
		newer.What = "the backup " + path
		return nil, newer
	}
	if err != nil {
		return nil, fmt.Errorf("the backup %s is damaged: %w", path, err)
	}
	return c, nil
}

// readNameTime returns the time by which a backup is ordered. Its manifest still has that after the file was renamed.
func readNameTime(dir, name string) string {
	if c, err := readManifest(filepath.Join(dir, name)); err == nil {
		return strings.TrimSuffix(c.State, stateSuffix)
	}
	if datedName.MatchString(name) { // damage to the newest backup must be reported
		return strings.TrimSuffix(name, manifestSuffix)
	}
	return ""
}

// listManifests lists the manifests in a directory, oldest first.
func listManifests(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("look for backups: %w", err)
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), manifestSuffix) {
			names = append(names, e.Name())
		}
	}
	slices.Sort(names)
	return names, nil
}

func readManifest(path string) (*Copy, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // read-only
	b, err := io.ReadAll(io.LimitReader(f, maxManifestBytes))
	if err != nil {
		return nil, err
	}
	return parseManifest(b, filepath.Dir(path))
}

// parseManifest parses a manifest file, which is one line of JSON followed by its signature in base64. It does not
// verify the signature.
func parseManifest(b []byte, dir string) (*Copy, error) {
	raw, tail, ok := bytes.Cut(b, []byte("\n"))
	if !ok {
		return nil, errors.New("its manifest is truncated")
	}
	// decode the versions first, because a newer manifest may give its other fields different types
	var declared struct {
		Format int `json:"format"`
		Data   int `json:"data_format"`
	}
	if err := json.Unmarshal(raw, &declared); err != nil {
		return nil, fmt.Errorf("its manifest: %w", err)
	}
	if declared.Data > format.Current {
		return nil, &format.NewerError{What: "the backup", Found: declared.Data, MaxSupported: format.Current}
	}
	if declared.Format > manifestFormat {
		return nil, &format.NewerError{What: "the backup", Found: declared.Format, MaxSupported: manifestFormat}
	}
	c := &Copy{dir: dir, raw: raw}
	if err := json.Unmarshal(raw, &c.Manifest); err != nil {
		return nil, fmt.Errorf("its manifest: %w", err)
	}
	if c.Format != manifestFormat {
		return nil, fmt.Errorf("its manifest has format %d, this version reads %d", c.Format, manifestFormat)
	}
	var err error
	c.signature, err = base64.StdEncoding.DecodeString(strings.TrimSpace(string(tail)))
	if err != nil {
		return nil, fmt.Errorf("its signature: %w", err)
	}
	stateIsPlainFileName := c.State == filepath.Base(c.State) && strings.HasSuffix(c.State, stateSuffix)
	if c.Keys == nil || !stateIsPlainFileName {
		return nil, errors.New("its manifest lacks keys or state")
	}
	if _, err := identity.ParseSite(c.Keys.Site.String()); err != nil {
		return nil, fmt.Errorf("its manifest: %w", err)
	}
	return c, nil
}

// Verify opens the backup with the recovery key, and checks that the manifest and the state are as the site wrote them.
// It returns the sealer that decrypts the site's records.
func (c *Copy) Verify(key *gmcrypto.PrivateKey) (*gmcrypto.Sealer, error) {
	siteKey, sealer, err := c.Keys.Open(key)
	if err != nil {
		return nil, err
	}
	return sealer, c.verify(siteKey)
}

func (c *Copy) verify(siteKey *gmcrypto.PublicKey) error {
	err := crosscheck.Verify(siteKey, manifestLabel, c.raw, c.signature)
	if errors.Is(err, crosscheck.ErrDisagreement) {
		return err
	}
	if err != nil {
		return fmt.Errorf("the manifest of this backup was changed after %s had signed it: %w", c.Keys.Site, err)
	}
	f, err := os.Open(filepath.Join(c.dir, c.State))
	if err != nil {
		return fmt.Errorf("open the backup's state: %w", err)
	}
	defer func() { _ = f.Close() }() // read-only
	h := gmcrypto.NewSM3()
	n, err := io.Copy(h, f)
	if err != nil {
		return fmt.Errorf("read the backup's state: %w", err)
	}
	if n != c.Bytes || !bytes.Equal(h.Sum(nil), c.Digest) {
		return fmt.Errorf("%s is damaged: it does not match the state in its manifest; the same directory may hold an older backup",
			f.Name())
	}
	return nil
}

// OpenState opens the snapshot of the state. Call Verify first.
func (c *Copy) OpenState() (io.ReadCloser, error) { return os.Open(filepath.Join(c.dir, c.State)) }
