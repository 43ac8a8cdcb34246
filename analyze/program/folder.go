package program

import (
	"path"
	"strings"
)

// Folder is a class of folders. The values are written in rules: do not change them.
type Folder string

// Only administrators can write to these folders.
const (
	System    Folder = "system"
	Installed Folder = "installed"
)

// Ordinary users can write to these folders.
const (
	Shared      Folder = "shared" // everybody can write there, and no software is installed there
	WindowsTemp Folder = "windows_temp"
	UserTemp    Folder = "user_temp"
	Downloads   Folder = "downloads"
	Desktop     Folder = "desktop"
	Received    Folder = "received" // files from mail and chat programs
	ProgramData Folder = "program_data"
	AppData     Folder = "app_data"
	WebRoot     Folder = "web_root"
	Home        Folder = "home" // the rest of a user's own folders
)

// IsProtected reports whether only administrators can write to the folder.
func (f Folder) IsProtected() bool { return f == System || f == Installed }

// AppendNames appends the names by which rules know the folder: its own, and "protected" or "writable".
func (f Folder) AppendNames(names []string) []string {
	switch {
	case f == "":
		return names
	case f.IsProtected():
		return append(names, string(f), "protected")
	}
	return append(names, string(f), "writable")
}

// folderRule assigns a class to the paths that begin with one of prefixes, or that contain one of parts.
type folderRule struct {
	folder          Folder
	prefixes, parts []string
}

// windowsFolders is searched in order. Paths have no drive, and are in lower case with forward slashes.
var windowsFolders = []folderRule{
	{folder: Shared, prefixes: []string{
		"/users/public/", "/users/default/", "/perflogs/", "/$recycle.bin/", "/recycler", "/windows/tasks/",
		"/windows/tracing/", "/windows/debug/", "/windows/system32/tasks/", "/windows/system32/spool/drivers/color/",
	}},
	{folder: WindowsTemp, prefixes: []string{"/windows/temp/", "/temp/", "/tmp/"}},
	{folder: UserTemp, parts: []string{"/appdata/local/temp/", "/local settings/temp/"}},
	{folder: System, prefixes: []string{"/windows/", "/$windows.~bt/"}},
	{folder: Installed, prefixes: []string{
		"/program files/", "/program files (x86)/", "/progra~1/", "/progra~2/", "/windowsazure/",
		"/programdata/microsoft/windows defender/", "/programdata/package cache/", "/programdata/chocolatey/",
	}},
	{folder: Received, parts: []string{
		"/wechat files/", "/xwechat_files/", "/wxwork/", "/tencent files/", "/inetcache/", "/temporary internet files/",
	}},
	{folder: Downloads, parts: []string{"/downloads/"}},
	{folder: Desktop, parts: []string{"/desktop/"}},
	{folder: ProgramData, prefixes: []string{"/programdata/", "/progra~3/"}},
	{folder: AppData, parts: []string{"/appdata/"}},
	{folder: WebRoot, parts: []string{"/wwwroot/", "/webapps/", "/htdocs/"}},
	{folder: Home, prefixes: []string{"/users/", "/documents and settings/"}},
}

var linuxFolders = []folderRule{
	{folder: Shared, prefixes: []string{
		"/tmp/", "/var/tmp/", "/usr/tmp/", "/dev/shm/", "/run/shm/", "/run/lock/", "/var/lock/", "/dev/mqueue/", "/var/crash/",
		"/var/lib/php/session/", "/var/lib/php/sessions/", "/var/spool/samba/",
	}},
	{
		folder:   WebRoot,
		prefixes: []string{"/var/www/", "/srv/www/", "/usr/share/nginx/html/", "/usr/local/nginx/html/", "/usr/local/openresty/nginx/html/"},
		parts:    []string{"/wwwroot/", "/webapps/", "/htdocs/"},
	},
	{folder: Installed, prefixes: []string{"/opt/", "/usr/local/", "/snap/"}},
	{folder: System, prefixes: []string{"/usr/", "/bin/", "/sbin/", "/lib/", "/lib64/", "/etc/"}},
	{folder: Downloads, parts: []string{"/Downloads/", "/下载/"}},
	{folder: Desktop, parts: []string{"/Desktop/", "/桌面/"}},
	{folder: Home, prefixes: []string{"/home/", "/root/", "~/", "$HOME/"}},
}

// foldersByVariable holds the usual values of Windows's environment variables.
var foldersByVariable = map[string]string{
	"public":            "/users/public",
	"temp":              "/users/x/appdata/local/temp",
	"tmp":               "/users/x/appdata/local/temp",
	"appdata":           "/users/x/appdata/roaming",
	"localappdata":      "/users/x/appdata/local",
	"userprofile":       "/users/x",
	"programdata":       "/programdata",
	"allusersprofile":   "/programdata",
	"programfiles":      "/program files",
	"programfiles(x86)": "/program files",
	"windir":            "/windows",
	"systemroot":        "/windows",
	"systemdrive":       "",
}

// FolderOf returns the class of the folder that holds a file, at any depth. It returns "" for other folders, and for
// relative paths.
func FolderOf(file string) Folder {
	rules := linuxFolders
	if windowsPath, ok := simplifyWindowsPath(file); ok {
		rules = windowsFolders
		file = windowsPath
	}
	if strings.Contains(file, "/.") || strings.Contains(file, "//") {
		file = path.Clean(file)
	}
	for _, rule := range rules {
		for _, prefix := range rule.prefixes {
			if strings.HasPrefix(file, prefix) {
				return rule.folder
			}
		}
		for _, part := range rule.parts {
			if strings.Contains(file, part) {
				return rule.folder
			}
		}
	}
	return ""
}

// simplifyWindowsPath returns a path in the form that windowsFolders expects. It returns false if the path is not an
// absolute one of Windows.
func simplifyWindowsPath(file string) (string, bool) {
	file = strings.TrimPrefix(strings.TrimPrefix(file, `\\?\`), `\??\`)
	hasDrive := len(file) > 2 && file[1] == ':'
	if !hasDrive && !strings.Contains(file, `\`) {
		return "", false
	}
	file = foldWindowsPath(file)
	if hasDrive {
		return file[2:], true
	}
	first, rest, _ := strings.Cut(file, "/")
	if variable := strings.Trim(strings.TrimPrefix(first, "$env:"), "%"); variable != first {
		folder, ok := foldersByVariable[variable]
		return folder + "/" + rest, ok
	}
	// The kernel names a drive by its device.
	if onDevice, ok := strings.CutPrefix(file, "/device/harddiskvolume"); ok {
		return strings.TrimLeft(onDevice, "0123456789"), true
	}
	return file, first == "" && !strings.HasPrefix(rest, "/")
}

// foldWindowsPath returns a path with slashes, and with its ASCII letters in lower case.
func foldWindowsPath(file string) string {
	var buffer [128]byte
	folded := append(buffer[:0], file...)
	for i, c := range folded {
		switch {
		case c == '\\':
			folded[i] = '/'
		case 'A' <= c && c <= 'Z':
			folded[i] = c + 'a' - 'A'
		}
	}
	return string(folded)
}
