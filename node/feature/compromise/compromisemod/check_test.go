package compromisemod

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/node/module/command"
)

func TestCheckFoldsFilesThatWereReadWithoutTrouble(t *testing.T) {
	const login = "2026-01-05T10:00:00Z gw sshd[7]: Accepted password for li from 10.0.0.9 port %d ssh2\n"
	files := map[string]string{"notes.txt": "call the duty officer\n"}
	for i := range 30 {
		files[fmt.Sprint("auth.log.", i)] = fmt.Sprintf(login, 4000+i)
	}
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	err := runCheck(t.Context(), command.Env{Stdout: &out, Stderr: &out}, []string{"--lang", "en", dir})
	got := out.String()
	if err == nil || strings.Contains(got, "auth.log.1") || !strings.Contains(got, "notes.txt") ||
		!strings.Contains(got, "without trouble: 30 · events: 30") {
		t.Errorf("got %v and\n%s\nwant an error, the file with a problem, and one line for the others", err, got)
	}
}
