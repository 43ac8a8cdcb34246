package evidence

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/sealfile"
)

// Packets behind an alert lie on the disk sealed; a write that was interrupted leaves what it had.
func TestEvidenceIsSealed(t *testing.T) {
	key, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	w := newWorld(t, StoreConfig{Dir: dir, Vault: sealfile.Vault{Sealer: key}})
	secret := "attack with the password of the treasurer"
	w.ip(datagram(client, server, secret+strings.Repeat(" and more", 100)))
	for range 250 {
		w.ip(datagram(client, server, strings.Repeat("a long answer ", 95)))
	}
	w.end()
	name := Name([16]byte{1, 15: 1})
	path := filepath.Join(dir, name+".sealed")
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(file, []byte("treasurer")) || bytes.Contains(file, []byte("a long answer")) {
		t.Error("packets lie on the disk in clear")
	}
	read := func(s *Store) ([]byte, error) {
		r, err := s.Open(name)
		if err != nil {
			return nil, err
		}
		defer r.Close()
		return io.ReadAll(r)
	}
	whole, err := read(w.store)
	if err != nil || !bytes.HasPrefix(whole, []byte{0x0a, 0x0d, 0x0d, 0x0a}) || !bytes.Contains(whole, []byte(secret)) {
		t.Errorf("%d bytes, %v", len(whole), err)
	}
	for _, bad := range []string{"../" + name, "notes.txt", Name([16]byte{7})} {
		if _, err := w.store.Open(bad); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: %v", bad, err)
		}
	}

	// The power goes while the last chunk is written: the file has no name yet.
	if err := errors.Join(os.Remove(path),
		os.WriteFile(filepath.Join(dir, "."+name+".77"), file[:len(file)-10], 0o600),
		os.WriteFile(filepath.Join(dir, "."+Name([16]byte{8})+".78"), file[:30], 0o600)); err != nil {
		t.Fatal(err)
	}
	w = newWorld(t, StoreConfig{Dir: dir, Vault: sealfile.Vault{Sealer: key}})
	w.end()
	part, err := read(w.store)
	if !errors.Is(err, sealfile.ErrCut) || len(part) < len(whole)/3 || !bytes.HasPrefix(whole, part) {
		t.Errorf("after the cut %d of %d bytes can be read, %v", len(part), len(whole), err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 2 || left[1].Name() != IndexFile ||
		w.store.Stats().Files != 1 {
		t.Errorf("the directory holds %v, %v", left, err)
	}
}
