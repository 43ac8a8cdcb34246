package program

import (
	"path"
	"slices"
	"strings"
)

// IsSiteScript reports whether a script lies where a site keeps its own: in a protected folder, in the domain's shares
// for scripts, in root's home, or in a Linux folder that is not among those that the system opens to users.
func IsSiteScript(file string) bool {
	if folder := FolderOf(file); folder != "" && !isRootsHome(file, folder) {
		return folder.IsProtected()
	}
	// Every user may create a folder such as D:\Scripts.
	if _, isOnWindows := simplifyWindowsPath(file); isOnWindows {
		return false
	}
	if remote, ok := strings.CutPrefix(strings.ToLower(file), `\\`); ok {
		server, share, _ := strings.Cut(remote, `\`)
		// A domain's shares are reached by name, and not over WebDAV.
		if strings.Trim(server, "0123456789.") == "" || strings.Contains(server, "@") {
			return false
		}
		return strings.HasPrefix(share, `sysvol\`) || strings.HasPrefix(share, `netlogon\`)
	}
	// A tilde, and a link below /proc, may stand for any folder.
	isIndirect := strings.Contains(file, "~") || strings.HasPrefix(file, "/proc/") || strings.HasPrefix(file, "/dev/")
	isHidden := strings.Contains(file, "/.")
	return path.IsAbs(file) && path.Dir(file) != "/" && !isIndirect && !isHidden && !isInDataFolder(file)
}

// dataFolders are the folders of Linux in which users and the accounts of services keep files. The list is read-only.
var dataFolders = strings.Fields(`/run/ /media/ /var/run/ /var/cache/ /var/spool/ /var/mail/ /var/log/ /var/ftp/ /srv/ftp/
	/var/lib/mysql /var/lib/pgsql/ /var/lib/postgresql/ /var/lib/redis/ /var/lib/nginx/ /var/lib/php/ /var/lib/tomcat`)

func isInDataFolder(file string) bool {
	file = path.Clean(file)
	return slices.ContainsFunc(dataFolders, func(folder string) bool { return strings.HasPrefix(file, folder) })
}

func isRootsHome(file string, folder Folder) bool {
	return folder == Home && strings.HasPrefix(file, "/root/")
}
