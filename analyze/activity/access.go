package activity

import (
	"cmp"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
)

// Access rights, as in winnt.h.
const (
	processCreateThread = 0x2
	processVMRead       = 0x10
	processVMWrite      = 0x20
	processDupHandle    = 0x40
	processAllAccess    = 0x1f0fff // before Vista; later versions add bits

	genericAll   = 0x10000000
	genericWrite = 0x40000000
	genericRead  = 0x80000000
	fileRead     = 0x1 | genericRead | genericAll
	fileWrite    = 0x2 | 0x4 | genericWrite | genericAll // write or append
	fileDelete   = 0x10000 | genericAll
)

// right names an access that any of the bits of mask grants.
type right struct {
	name string
	mask uint64
}

var (
	processRights = []right{
		{"read", processVMRead},
		{"write", processVMWrite},
		{"thread", processCreateThread},
		{"duplicate", processDupHandle},
	}
	fileRights = []right{{"read", fileRead}, {"write", fileWrite}, {"delete", fileDelete}}
)

func nameRights(rights []right, mask uint64) []string {
	var names []string
	for _, r := range rights {
		if mask&r.mask != 0 {
			names = append(names, r.name)
		}
	}
	return names
}

// accessMask parses the named field of the Windows event as an access mask. An unreadable mask grants nothing.
func (d *deriver) accessMask(key string) uint64 {
	mask, ok := cmdline.ParseNumber(strings.TrimSpace(d.eventData(key)))
	if !ok {
		return 0
	}
	return mask
}

// addProcessOpen records that the program at the path source opened a process of the program at the path target. The
// actor of an activity is the program that performs it.
func (d *deriver) addProcessOpen(source, target string, mask uint64) {
	access := nameRights(processRights, mask)
	if mask&processAllAccess == processAllAccess {
		access = append(access, "all")
	}
	d.setActor(source)
	d.add(Activity{Category: ProcessOpen, TargetProgram: program.Name(target), Access: access})
}

func (d *deriver) readSysmonProcessAccess() {
	d.addProcessOpen(d.eventData("SourceImage"), d.eventData("TargetImage"), d.accessMask("GrantedAccess"))
}

// readProcessHandle reads a security event about a handle (4656 or 4663), if the handle refers to a process.
func (d *deriver) readProcessHandle() {
	if strings.EqualFold(d.eventData("ObjectType"), "Process") {
		d.addProcessOpen(d.eventData("ProcessName"), d.eventData("ObjectName"), d.accessMask("AccessMask"))
	}
}

// addFileWrite records that the actor has written a file on Windows.
func (d *deriver) addFileWrite(path string) {
	d.add(Activity{Category: FileWrite, Path: cmdline.NormalizeWindowsPath(path)})
}

func (d *deriver) readObjectAccess() {
	if !strings.EqualFold(d.eventData("ObjectType"), "File") {
		d.readProcessHandle()
		return
	}
	if d.accessMask("AccessMask")&fileWrite != 0 {
		d.setActor(d.eventData("ProcessName"))
		d.addFileWrite(d.eventData("ObjectName"))
	}
}

func (d *deriver) readSysmonFile() {
	d.setActor(d.eventData("Image"))
	d.addFileWrite(d.eventData("TargetFilename"))
}

func (d *deriver) readBITSTransfer() {
	d.addFileWrite(d.eventData("LocalName"))
}

func (d *deriver) readShareAccess() {
	share := fileName(d.eventData("ShareName"))
	path := strings.TrimLeft(strings.ToLower(d.eventData("RelativeTargetName")), `\`)
	mask := d.accessMask("AccessMask")
	d.add(Activity{Category: ShareAccess, Share: share, Path: path, Access: nameRights(fileRights, mask)})

	// IPC$ holds pipes, not files.
	if mask&fileWrite == 0 || path == "" || share == "ipc$" {
		return
	}
	folder := strings.TrimPrefix(strings.ToLower(d.eventData("ShareLocalPath")), `\??\`)
	folder = strings.TrimSuffix(cmp.Or(folder, defaultShareFolder(share)), `\`)
	// The writer is on another host. Rules match such a write by the placeholder program name "share".
	d.actor.program = "share"
	d.addFileWrite(folder + `\` + path)
}

// defaultShareFolder returns the folder of a share for an event that does not give it.
func defaultShareFolder(share string) string {
	switch {
	case share == "admin$":
		return `c:\windows`
	case len(share) == 2 && share[1] == '$':
		return share[:1] + ":"
	}
	return `\\*\` + share
}
