package process

import (
	"strings"
	"testing"
)

var scriptsByLine = map[string]string{
	`/bin/sh -eu ./install.sh --prefix /opt`:                       "./install.sh",
	`/bin/sh /etc/cron.daily/logrotate`:                            "/etc/cron.daily/logrotate",
	`sh -c /usr/bin/id`:                                            "",
	`sh -c a.sh; rm /var/log/wtmp`:                                 "",
	`bash /dev/fd/63`:                                              "",
	`bash -i`:                                                      "",
	`C:\Windows\system32\cmd.exe /c ""D:\IT tools\a.bat" "`:        `D:\IT tools\a.bat`,
	`cmd /c a.bat & net user x /add`:                               "",
	`cmd /c type a.bat`:                                            "",
	`powershell -NoProfile -ExecutionPolicy Bypass -File D:\a.ps1`: `D:\a.ps1`,
	`powershell -enc SQBFAFgA`:                                     "",
}

func TestFindScript(t *testing.T) {
	for line, want := range scriptsByLine {
		isWindows := strings.Contains(line, "cmd") || strings.HasPrefix(line, "powershell")
		if got := findScript(line, isWindows); got != want {
			t.Errorf("findScript(%q): got %q, want %q", line, got, want)
		}
	}
}

func FuzzFindScript(f *testing.F) {
	for line := range scriptsByLine {
		f.Add(line, false)
	}
	f.Fuzz(func(t *testing.T, line string, isWindows bool) {
		if got := findScript(line, isWindows); !strings.Contains(line, got) {
			t.Errorf("got %q, want a part of %q", got, line)
		}
	})
}
