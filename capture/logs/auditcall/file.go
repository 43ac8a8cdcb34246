package auditcall

import (
	"path"
	"slices"
	"strconv"
	"strings"
)

// These are the values of event.action for a change of a file.
const (
	FileWritten = "file-written" // created, linked, truncated or opened for writing
	FileRenamed = "file-renamed"
	FileDeleted = "file-deleted"
)

// FileChange describes what a system call did to a file.
//
// The paths are absolute, with one exception. Audit does not name the folder behind a file descriptor, so a name that
// is relative to one stays relative. The working directory would be a wrong guess.
type FileChange struct {
	Action       string
	Path         string
	PreviousPath string // of a renamed file
}

// fileCall describes a system call that changes files. Its other strings name arguments in the SYSCALL record.
type fileCall struct {
	action                 string
	flags                  string // the flags of open
	folder, previousFolder string // the descriptors to which the name and the previous name are relative
}

var fileCalls = map[string]fileCall{
	"open":       {action: FileWritten, flags: "a1"},
	"openat":     {action: FileWritten, flags: "a2", folder: "a0"},
	"openat2":    {action: FileWritten, folder: "a0"},
	"creat":      {action: FileWritten},
	"truncate":   {action: FileWritten},
	"truncate64": {action: FileWritten},
	"link":       {action: FileWritten},
	"linkat":     {action: FileWritten, folder: "a2"},
	"symlink":    {action: FileWritten},
	"symlinkat":  {action: FileWritten, folder: "a1"},
	"rename":     {action: FileRenamed},
	"renameat":   {action: FileRenamed, folder: "a2", previousFolder: "a0"},
	"renameat2":  {action: FileRenamed, folder: "a2", previousFolder: "a0"},
	"unlink":     {action: FileDeleted},
	"unlinkat":   {action: FileDeleted, folder: "a0"},
}

// These tables name the system calls that matter here. ARM64, LoongArch and RISC-V share the generic numbers.
var (
	amd64Calls = map[string]string{
		"2": "open", "59": "execve", "76": "truncate", "82": "rename", "85": "creat", "86": "link", "87": "unlink",
		"88": "symlink", "257": "openat", "263": "unlinkat", "264": "renameat", "265": "linkat", "266": "symlinkat",
		"316": "renameat2", "322": "execveat", "437": "openat2",
	}
	i386Calls = map[string]string{
		"5": "open", "8": "creat", "9": "link", "10": "unlink", "11": "execve", "38": "rename", "83": "symlink",
		"92": "truncate", "193": "truncate64", "295": "openat", "301": "unlinkat", "302": "renameat", "303": "linkat",
		"304": "symlinkat", "353": "renameat2", "358": "execveat", "437": "openat2",
	}
	genericCalls = map[string]string{
		"35": "unlinkat", "36": "symlinkat", "37": "linkat", "38": "renameat", "45": "truncate", "56": "openat",
		"221": "execve", "276": "renameat2", "281": "execveat", "437": "openat2",
	}
)

// Name returns the name of the system call. Of the calls that the record gives only by number, it knows those that
// start programs or change files, and returns "" for the others.
func (c *Call) Name() string {
	call := c.Field("syscall")
	if call != "" && call[0] > '9' {
		return call
	}
	switch c.Field("arch") {
	case "c000003e":
		return amd64Calls[call]
	case "40000003":
		return i386Calls[call]
	case "c00000b7", "c0000102", "c00000f3":
		return genericCalls[call]
	}
	return c.Field("SYSCALL")
}

// FileChange returns the change that the call has made. It returns false if the call has failed or changes no file.
func (c *Call) FileChange() (FileChange, bool) {
	name := c.Name()
	call, changesFiles := fileCalls[name]
	if !changesFiles || c.Field("success") != "yes" {
		return FileChange{}, false
	}
	slices.SortStableFunc(c.paths, func(a, b pathItem) int { return a.index - b.index })
	change := FileChange{Action: call.action}
	created := c.firstName("CREATE")
	switch {
	case call.action == FileDeleted:
		change.Path = c.absolute(c.firstName("DELETE"), call.folder)
	case call.action == FileRenamed:
		// A file that the rename replaces has a DELETE item too, but a later one.
		change.PreviousPath = c.absolute(c.firstName("DELETE"), call.previousFolder)
		change.Path = c.absolute(created, call.folder)
	case created != "":
		change.Path = c.absolute(created, call.folder)
	case c.writesExistingFile(name, call):
		change.Path = c.absolute(c.firstName("NORMAL", ""), call.folder)
	}
	return change, change.Path != ""
}

// Inode returns the inode number of the file that FileChange has reported, which is that of the last PATH item.
func (c *Call) Inode() uint64 {
	if len(c.paths) == 0 {
		return 0
	}
	return c.paths[len(c.paths)-1].inode
}

// writesExistingFile reports whether a call that has created nothing has truncated a file or opened it for writing.
func (c *Call) writesExistingFile(name string, call fileCall) bool {
	switch {
	case name == "openat2":
		return hasWriteFlag(c.openFlags, 8)
	case call.flags != "":
		return hasWriteFlag(c.Field(call.flags), 16)
	}
	return !strings.Contains(name, "link")
}

// hasWriteFlag reports whether the flags of open, as names or as a number in base, let the call change a named file.
func hasWriteFlag(flags string, base int) bool {
	const (
		writeOnly, readWrite, truncate = 0x1, 0x2, 0x200
		unnamed                        = 0x400000 // O_TMPFILE, for which the path is that of a folder
	)
	bits, err := strconv.ParseUint(strings.TrimPrefix(flags, "0x"), base, 64)
	if err == nil {
		return bits&(writeOnly|readWrite|truncate) != 0 && bits&unnamed == 0
	}
	names := strings.Split(flags, "|")
	writes := slices.Contains(names, "O_WRONLY") || slices.Contains(names, "O_RDWR") || slices.Contains(names, "O_TRUNC")
	return writes && !slices.Contains(names, "O_DIRECTORY") // O_TMPFILE includes this flag
}

// firstName returns the name of the first PATH item that has a name and one of the roles.
func (c *Call) firstName(roles ...string) string {
	for _, item := range c.paths {
		if item.name != "" && slices.Contains(roles, item.role) {
			return item.name
		}
	}
	return ""
}

// absolute resolves a name. folderArgument names the argument with the descriptor that it is relative to, if any.
func (c *Call) absolute(name, folderArgument string) string {
	if name == "" {
		return ""
	}
	if path.IsAbs(name) || !c.isWorkingDirectory(folderArgument) {
		return path.Clean(name)
	}
	if c.directory != "" {
		return path.Join(c.directory, name)
	}
	// Many rule sets exclude CWD records. For a name without a folder, the PARENT item is the working directory, unless
	// it is the folder of the call's other name.
	for _, item := range c.paths {
		if item.role == "PARENT" && path.IsAbs(item.name) && !strings.Contains(name, "/") && !c.namesFileIn(item.name) {
			return path.Join(item.name, name)
		}
	}
	return path.Clean(name)
}

// namesFileIn reports whether the call names a file in folder by its absolute path.
func (c *Call) namesFileIn(folder string) bool {
	return slices.ContainsFunc(c.paths, func(item pathItem) bool {
		return item.role != "PARENT" && path.Dir(item.name) == path.Clean(folder)
	})
}

// isWorkingDirectory reports whether an argument is absent or AT_FDCWD, which is -100.
func (c *Call) isWorkingDirectory(argument string) bool {
	if argument == "" {
		return true
	}
	value := c.Field(argument)
	return value == "" || value == "AT_FDCWD" || strings.HasSuffix(value, "ffffff9c")
}
