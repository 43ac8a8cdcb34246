package program

import "strings"

// IsStrayScript reports whether a script lies where malware is dropped, and where administrators keep no scripts.
func IsStrayScript(path string) bool {
	folder := FolderOf(path)
	if strings.HasPrefix(path, "/") {
		// Installers and the builders of images do run their scripts from /tmp.
		isHidden := strings.Contains(path, "/.") || strings.Contains(path, "/shm/")
		return folder == WebRoot || folder == Shared && isHidden
	}
	return folder == Shared || folder == UserTemp || folder == AppData || folder == Received || folder == WebRoot
}
