package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func mustWrite(t *testing.T, name string, content []byte) {
	t.Helper()
	if err := writeFile(name, content); err != nil {
		t.Fatal(err)
	}
}

// publishFiles makes a local repository that has moved on since the commit of the returned files. The content of each
// file is its name in the set.
func publishFiles(t *testing.T, allowFilter bool) (fetcher, []publicFile) {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_ALLOW_PROTOCOL", "file")
	mirror := t.TempDir()
	dir := filepath.Join(mirror, "owner", "name")
	git := func(args ...string) string {
		t.Helper()
		out, err := repository(dir).runGit(append([]string{"-c", "user.name=t", "-c", "user.email=t@example.org"}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(out))
	}
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	member, _ := archive.Create("in.cap")
	io.WriteString(member, "packed")
	archive.Close()
	mustWrite(t, dir+"/a.zip", packed.Bytes())
	mustWrite(t, dir+"/例题/a b", []byte("plain"))
	mustWrite(t, dir+"/other", []byte("deep/blob"))
	git("init", "-q")
	git("config", "uploadpack.allowFilter", fmt.Sprint(allowFilter))
	git("add", ".")
	git("commit", "-qm", "first")
	files := []publicFile{
		{Name: "plain", Path: "例题/a b"},
		{Name: "packed", Path: "a.zip!in.cap"},
		{Name: "deep/blob", Blob: git("rev-parse", "HEAD:other")},
	}
	for i := range files {
		files[i].origin = origin{Repository: publicHost + "/owner/name", Commit: git("rev-parse", "HEAD")}
		files[i].SHA256 = fmt.Sprintf("%x", sha256.Sum256([]byte(files[i].Name)))
	}
	mustWrite(t, dir+"/例题/a b", []byte("later"))
	git("commit", "-qam", "second")
	return fetcher{from: t.TempDir(), to: t.TempDir(), mirror: "file://" + mirror, out: io.Discard}, files
}

func writeSet(t *testing.T, f fetcher, files ...publicFile) {
	manifest, _ := json.Marshal(map[string]any{"files": files})
	mustWrite(t, f.from+"/set/"+manifestFile, manifest)
	mustWrite(t, f.from+"/set/labels", []byte("labels"))
}

func TestFilesAreFetchedByCommitAndDigest(t *testing.T) {
	for _, allowFilter := range []bool{true, false} {
		f, files := publishFiles(t, allowFilter)
		writeSet(t, f, files...)
		wantWholeSet := func(situation string) {
			t.Helper()
			if err := f.fetchSets(nil); err != nil {
				t.Fatalf("%s: %v", situation, err)
			}
			for _, name := range []string{"plain", "packed", "deep/blob", "labels"} {
				if got, err := os.ReadFile(f.to + "/set/" + name); string(got) != name {
					t.Errorf("%s: got %q and the error %v, want %q", situation, got, err, name)
				}
			}
		}
		wantWholeSet("the first run")
		mustWrite(t, f.to+"/set/plain", []byte("damaged"))
		wantWholeSet("a file is damaged")
		f.mirror += "/gone"
		wantWholeSet("nothing is missing, and the server is gone")
	}
}

func TestFailedSetLeavesNothing(t *testing.T) {
	f, files := publishFiles(t, true)
	for want, damage := range map[string]func(*publicFile){
		"SHA-256":               func(p *publicFile) { p.SHA256 = files[1].SHA256 },
		"commit does not hold":  func(p *publicFile) { p.Path = "missing" },
		"archive does not hold": func(p *publicFile) { p.Path = "a.zip!missing" },
		"git fetch":             func(p *publicFile) { p.Commit = strings.Repeat("1", 40) },
		"a whole commit":        func(p *publicFile) { p.Commit = "HEAD" },
		"within the set":        func(p *publicFile) { p.Name = "../outside" },
	} {
		file := files[0]
		damage(&file)
		writeSet(t, f, files[1], file)
		err := f.fetchSets(nil)
		left, _ := os.ReadDir(f.to)
		if err == nil || !strings.Contains(err.Error(), want) || len(left) > 0 {
			t.Errorf("got the error %v and the files %v, want %q and none", err, left, want)
		}
	}
	if err := f.fetchSets([]string{"unknown"}); err == nil || !strings.Contains(err.Error(), "the sets are set") {
		t.Errorf("got the error %v, want one that lists the sets", err)
	}
}

func TestOwnSetsArePinnedAndUnpack(t *testing.T) {
	f := fetcher{from: "../../../deploy/testdata", to: t.TempDir()}
	sets, err := f.listSets()
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range sets {
		if _, err := readManifest(filepath.Join(f.from, set)); err != nil {
			t.Errorf("%s: %v", set, err)
		}
		if err := copyOwnFiles(filepath.Join(f.from, set), filepath.Join(f.to, set)); err != nil {
			t.Errorf("%s: %v", set, err)
		}
	}
	if _, err := os.Stat(f.to + "/evasion/ack-no-flags/input.pcap"); err != nil {
		t.Error(err)
	}
}
