package program

import (
	"path"
	"strings"
)

// IsSiteScript reports whether a script lies where a site keeps its own: in a protected folder, in the domain's shares
// for scripts, in root's home, or in a local folder that is not among those that the system opens to users.
func IsSiteScript(file string) bool {
	if folder := FolderOf(file); folder != "" && !isRootsHome(file, folder) {
		return folder.IsProtected()
	}
	if onWindows, ok := simplifyWindowsPath(file); ok {
		file = onWindows
	} else if remote, ok := strings.CutPrefix(strings.ToLower(file), `\\`); ok {
		_, share, _ := strings.Cut(remote, `\`)
		return strings.HasPrefix(share, `sysvol\`) || strings.HasPrefix(share, `netlogon\`)
	}
	// A short name such as PROGRA~3, and a link below /proc, may stand for any folder.
	isIndirect := strings.Contains(file, "~") || strings.HasPrefix(file, "/proc/") || strings.HasPrefix(file, "/dev/")
	isHidden := strings.Contains(file, "/.")
	return path.IsAbs(file) && path.Dir(file) != "/" && !isIndirect && !isHidden
}

func isRootsHome(file string, folder Folder) bool {
	return folder == Home && strings.HasPrefix(file, "/root/")
}
