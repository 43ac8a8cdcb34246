package integrity

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"fengsui/node/feature/agent/agenttest"
)

func TestChanges(t *testing.T) {
	root := t.TempDir()
	agenttest.Write(t, root, 0o755, map[string]string{
		"bin/forged": "aaaa",
		"bin/gone":   "",
		"bin/same":   "x",
		"bin/suid":   "",
		"old/x":      "",
		"www/x":      "",
	})
	index, changes, err := Scan(t.Context(), root, []string{"/bin", "/old", "/home/*/keys"}, Index{})
	was, _ := os.Stat(root + "/bin/forged")
	if err != nil || len(changes) > 0 {
		t.Fatal(changes, err)
	}
	agenttest.Write(t, root, 0o755, map[string]string{
		"bin/forged":    "bbbb",
		"bin/same":      "x",
		"home/new/keys": "",
		"bin/\xd6\xd0":  "",
	})
	if err := errors.Join(os.Chtimes(root+"/bin/forged", was.ModTime(), was.ModTime()), os.Remove(root+"/bin/gone"),
		os.Chmod(root+"/bin/suid", 0o755|os.ModeSetuid),
		syscall.Mkfifo(root+"/bin/pipe", 0o600), os.Symlink("/dev/zero", root+"/bin/link")); err != nil {
		t.Fatal(err)
	}
	_, changes, err = Scan(t.Context(), root, []string{"/bin", "/www", "/home/*/keys"}, index)
	want := []string{
		`/bin/\xd6\xd0 added`, "/bin/forged content", "/bin/gone removed",
		"/bin/link added", "/bin/pipe added", "/bin/suid rights", "/home/new/keys added",
	}
	if err != nil || !slices.EqualFunc(changes, want, func(c Change, w string) bool { return c.Path+" "+c.What == w }) {
		t.Errorf("%v, %v\nwant %q", changes, err, want)
	}
}

func TestAFloodInOnePlaceLeavesRoomForTheOthers(t *testing.T) {
	root, old := t.TempDir(), Index{Patterns: []string{"/www", "/etc"}, Files: map[string]File{}}
	for i := range filesMax - 1 {
		old.Files[fmt.Sprint("/www/", i)] = File{}
	}
	agenttest.Write(t, root, 0o644, map[string]string{"www/more": "", "etc/ld.so.preload": ""})
	index, _, err := Scan(t.Context(), root, old.Patterns, old)
	if _, seen := index.Files["/etc/ld.so.preload"]; err != nil || !seen || index.Left != 1 {
		t.Errorf("%+v, %v", index, err)
	}
}

func TestPatternsThatWatchNothingAreNamed(t *testing.T) {
	root := t.TempDir()
	agenttest.Write(t, root, 0o644, map[string]string{"srv/www/index.html": ""})
	if err := errors.Join(os.Mkdir(root+"/empty", 0o755), os.Symlink("srv/www", root+"/www")); err != nil {
		t.Fatal(err)
	}
	good := append(DefaultPatterns(), "/srv/*", "/empty")
	if err := CheckPatternsMatch(root, good); err != nil {
		t.Error(err)
	}
	if err := CheckPatternsMatch(root,
		append(good, "/wwww", "/srv/*.php",
			"/www")); err == nil || !strings.HasSuffix(err.Error(), ": /wwww, /srv/*.php, /www") {
		t.Error(err)
	}
}
