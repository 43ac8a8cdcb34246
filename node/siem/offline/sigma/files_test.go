package sigma

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ulikunitz/xz"
	"golang.org/x/text/encoding/unicode"
)

const failureRules = `title: failure
name: failure
logsource: {product: %s}
detection:
  s: {user.name: bo, event.category: authentication}
  condition: s
---
title: guessing
correlation: {type: event_count, rules: [failure], group-by: [user.name], timespan: 1m, condition: {gte: 3}, generate: true}
`

func TestFilesAsSystemsWriteThem(t *testing.T) {
	const (
		head = "Dec  3 15:04:05 jump sshd[9]: "
		text = "Failed password for bo from 192.0.2.7 port 4 ssh2"
		line = head + text + "\n"
		xml  = "<Event xmlns='x'>\n<System><EventID>4625</EventID><Channel>Security</Channel></System><EventData><Data Name='TargetUserName'>bo</Data></EventData></Event>"
	)
	nxlog := func(times ...string) (lines string) {
		for _, at := range times {
			lines += `{"EventTime":"` + at + `","EventID":4625,"Channel":"Security","TargetUserName":"bo"}` + "\n"
		}
		return lines
	}
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(line + line)
	var packed bytes.Buffer
	w, _ := xz.WriterConfig{DictCap: 4096}.NewWriter(&packed)
	if _, err := w.Write([]byte(line + line + line)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		product, file string
		failures      int
		guessing      bool
	}{
		"byte order mark": {"linux", "\ufeff" + line + line, 2, false},
		"hole":            {"linux", line + strings.Repeat("\x00", 70000) + line, 2, false},
		"UTF-16":          {"linux", wide, 2, false},
		"xz":              {"linux", packed.String(), 3, true},
		"repeated":        {"linux", head + "message repeated 3 times: [ " + text + "]\n", 1, true},
		"XML, no times":   {"windows", "<Events>" + xml + xml + xml + "</Events>", 3, false},
		"days apart": {
			"windows",
			nxlog("2026-12-01 09:00:00", "2026-12-02 09:00:00", "2026-12-03 09:00:00"),
			3,
			false,
		},
		"seconds apart": {
			"windows", nxlog("2026-12-01 09:00:00", "2026-12-01 09:00:01", "2026-12-01 09:00:02"), 3, true,
		},
		"7z": {"linux", "7z\xbc\xaf\x27\x1c" + line, 0, false},
	} {
		dir := t.TempDir()
		rules, log := filepath.Join(dir, "a.yml"), filepath.Join(dir, "a.log")
		if os.WriteFile(rules, fmt.Appendf(nil, failureRules, c.product), 0o600) != nil ||
			os.WriteFile(log, []byte(c.file), 0o600) != nil {
			t.Fatal("the files were not written")
		}
		var out, summary strings.Builder
		err := Run(t.Context(), Config{Rules: []string{rules}, Logs: []string{log}, Stdout: &out, Stderr: &summary})
		failures := 0
		for row := range strings.Lines(out.String()) {
			if words := strings.Fields(row); strings.HasSuffix(row, "failure\n") {
				_, _ = fmt.Sscan(words[1], &failures)
			}
		}
		if failures != c.failures || strings.Contains(out.String(), "guessing") != c.guessing ||
			(err != nil) != (name == "7z") {
			t.Errorf("%s: %v\n%s%s", name, err, &out, &summary)
		}
	}
}
