package cmdline

import (
	"slices"
	"strings"

	"fengsui/internal/strutil"
)

var (
	// fileTools are the programs of Linux whose operands are files. The first operand of modeTools is a mode or an archive.
	fileTools = newSet("cat tac head tail more less nl od xxd hexdump strings base64 base32 rev unshadow rm shred unlink cp mv")
	modeTools = newSet("chmod chattr tar")
)

// resolveSystemFiles gives their whole path to the operands that are files of the system, because rules name them so.
func (c *Call) resolveSystemFiles(folder string) {
	awaitsMode := modeTools[c.Program]
	if !c.isPOSIX || !fileTools[c.Program] && !awaitsMode {
		return
	}
	c.Arguments = slices.Clone(c.Arguments)
	for i, argument := range c.Arguments {
		if strings.HasPrefix(argument, "-") {
			continue
		}
		isNumber := strings.Trim(argument, "+0123456789") == ""
		if awaitsMode || isNumber {
			awaitsMode = false
			continue
		}
		file := strings.TrimPrefix(c.resolvePath(folder, argument), "/proc/self/root")
		if strutil.HasAnyPrefix(file, "/etc/", "/var/log/", "/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/") {
			c.Arguments[i] = file
		}
	}
}
