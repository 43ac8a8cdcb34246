//go:build !unix

package tail

import "os"

func fileID(path string, _ os.FileInfo) string { return path }
