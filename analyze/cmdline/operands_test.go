package cmdline

import (
	"strings"
	"testing"
)

func TestOperandsThatAreSystemFilesGetTheirPath(t *testing.T) {
	for _, c := range []struct{ folder, command, want string }{
		{"/etc", "head -n 3 shadow", "-n 3 /etc/shadow"},
		{"/root", "cat ../etc/shadow notes", "/etc/shadow notes"},
		{"/usr/bin", "chmod u+s bash", "u+s /usr/bin/bash"},
		{"/etc", "man shadow", "shadow"},
		{"", "cat shadow", "shadow"},
	} {
		words := strings.Fields(c.command)
		script := Script{Calls: []Call{{Program: words[0], Arguments: words[1:], isPOSIX: true}}}
		script.ResolvePaths(c.folder)
		if got := strings.Join(script.Calls[0].Arguments, " "); got != c.want {
			t.Errorf("%s in %q: got %q, want %q", c.command, c.folder, got, c.want)
		}
	}
}
