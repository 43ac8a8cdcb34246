package api

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/node/auth/user"
)

func TestKeptAnswersAreBounded(t *testing.T) {
	kept, now := attemptCache{byKey: map[string]*attempt{}}, time.Now()
	large := newRecording()
	large.Grow(cachedResponseBytesMax / 4)
	for i := range 10 {
		a, _ := kept.begin(strconv.Itoa(i), [32]byte{}, now)
		kept.end(a, large)
	}
	if len(kept.byKey) > 4 {
		t.Errorf("%d are kept", len(kept.byKey))
	}
	if _, first := kept.begin("9", [32]byte{}, now.Add(2*cachedResponseTTL)); !first || kept.retainedBytes != 0 {
		t.Errorf("%d bytes outlive their time", kept.retainedBytes)
	}
}

func FuzzCheckJSON(f *testing.F) {
	f.Add(strings.Repeat(`{"]\"":[`, 17) + strings.Repeat("]}", 17))
	f.Add(`{"a":["\\","[["],"b":{"a":1}}`)
	f.Fuzz(func(t *testing.T, text string) {
		if checkJSON([]byte(text)) == nil &&
			json.NewDecoder(strings.NewReader(text)).Decode(new(json.RawMessage)) != nil {
			t.Error("what a decoder cannot read was let through")
		}
	})
}

func TestPathsFromTheNetworkStayInTheirDirectories(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink(t.TempDir(), filepath.Join(dir, "out")); err != nil {
		t.Fatal(err)
	}
	s := &Router{Core: Core{Directories: []string{dir}}}
	for path, want := range map[string]bool{
		dir:                 true,
		dir + "/new/export": true,
		"/etc/cron.d/x":     false,
		dir + "x/y":         false,
		dir + "/../x":       false,
		dir + "/out/x":      false,
		dir + "/out/../x":   false,
		dir + "/\x00":       false,
		"export":            false,
	} {
		if err := s.CheckPath(WithCaller(t.Context(), &Caller{Session: &user.Session{}}), path); (err == nil) != want {
			t.Errorf("%q: %v", path, err)
		}
	}
	if err := s.CheckPath(WithCaller(t.Context(), &Caller{}), "/mnt/backup"); err != nil {
		t.Errorf("the operator: %v", err)
	}
}
