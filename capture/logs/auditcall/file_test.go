package auditcall

import (
	"strings"
	"testing"
)

// parse reads records of the form "TYPE pairs", which are separated by semicolons.
func parse(records string) *Call {
	var c Call
	for record := range strings.SplitSeq(records, ";") {
		kind, pairs, _ := strings.Cut(record, " ")
		c.Add(kind, pairs)
	}
	return &c
}

func TestFileChange(t *testing.T) {
	const (
		amd64    = "SYSCALL success=yes arch=c000003e syscall="
		arm64    = "SYSCALL success=yes arch=c00000b7 syscall="
		existing = `;CWD cwd="/srv";PATH item=0 name="a" nametype=NORMAL`
		created  = `;PATH item=0 name="/srv" nametype=PARENT;PATH item=1 name="a" nametype=CREATE`
		deleted  = `;CWD cwd="/srv";PATH item=0 name="/srv" nametype=PARENT;PATH item=1 name="a" objtype=DELETE`
		moved    = `;PATH item=0 name="/etc/" nametype=PARENT;PATH item=1 name="/srv" nametype=PARENT` +
			`;PATH item=2 name="a" nametype=DELETE;PATH item=3 name="/etc/b" nametype=CREATE`
	)
	written := FileChange{Action: FileWritten, Path: "/srv/a"}
	for name, c := range map[string]struct {
		records string
		want    FileChange
	}{
		"open to write":       {amd64 + "2 a1=401" + existing, written},
		"open to read":        {amd64 + "2 a1=80000" + existing, FileChange{}},
		"openat to update":    {arm64 + "56 a0=ffffffffffffff9c a2=2" + existing, written},
		"unnamed file":        {amd64 + "257 a0=ffffff9c a2=410002" + existing, FileChange{}},
		"openat2 to write":    {amd64 + "437 a0=ffffff9c a2=7ffd1;OPENAT2 oflag=0100001" + existing, written},
		"openat2 to read":     {amd64 + "437 a0=ffffff9c a2=7ffd1;OPENAT2 oflag=0100000" + existing, FileChange{}},
		"creat without CWD":   {amd64 + "85" + created, written},
		"truncate":            {arm64 + "45" + existing, written},
		"32-bit open":         {"SYSCALL success=yes arch=40000003 syscall=5 a1=1" + existing, written},
		"name from ENRICHED":  {"SYSCALL success=yes arch=80000016 syscall=8\x1dSYSCALL=creat" + created, written},
		"link":                {amd64 + `86;PATH item=0 name="/bin/sh" nametype=NORMAL` + created, written},
		"symlinkat":           {arm64 + `36 a0=55 a1=ffffff9c;PATH item=0 name="x" nametype=UNKNOWN` + created, written},
		"unlink":              {amd64 + "87" + deleted, FileChange{Action: FileDeleted, Path: "/srv/a"}},
		"in an unknown place": {amd64 + "263 a0=4" + deleted, FileChange{Action: FileDeleted, Path: "a"}},
		"move without CWD":    {arm64 + "276 a0=ffffff9c a2=ffffff9c" + moved, FileChange{FileRenamed, "/etc/b", "/srv/a"}},
		"failed":              {"SYSCALL success=no arch=c000003e syscall=87" + deleted, FileChange{}},
		"mkdir":               {amd64 + "83" + created, FileChange{}},
	} {
		got, ok := parse(c.records).FileChange()
		if ok != (c.want != FileChange{}) || ok && got != c.want {
			t.Errorf("%s: FileChange() = %+v, %v, want %+v", name, got, ok, c.want)
		}
	}
}

func FuzzCall(f *testing.F) {
	f.Add(`SYSCALL success=yes syscall=rename;PATH item=1 name=a inode=1 nametype=CREATE;CWD cwd=2F`, true)
	f.Fuzz(func(t *testing.T, records string, interpreted bool) {
		c := Call{Interpreted: interpreted}
		for record := range strings.SplitSeq(records, ";") {
			kind, pairs, _ := strings.Cut(record, " ")
			c.Add(kind, pairs)
		}
		if change, ok := c.FileChange(); ok && (change.Action == "" || change.Path == "") {
			t.Errorf("FileChange() = %+v, want an action and a path", change)
		}
	})
}
