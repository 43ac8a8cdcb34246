//go:build unix

package tail

import (
	"fmt"
	"os"
	"syscall"
)

func fileID(path string, info os.FileInfo) string {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return fmt.Sprintf("%d:%d", st.Dev, st.Ino)
	}
	return path
}
