package activity

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs/agent"
	"fengsui/capture/logs/auditcall"
)

// These values select the source of kernel activity.
const (
	Auto  = "auto" // eBPF where the kernel allows, else audit
	Audit = "audit"
	EBPF  = "ebpf"
	Off   = "off"
)

// Activity is a process start, an outgoing connection if To is valid, or a change of a file if File has an action.
type Activity struct {
	PID, Parent, UID uint32
	Name, Executable string
	ParentName       string
	Command          string
	Args             []string
	To               netip.AddrPort
	File             auditcall.FileChange

	// UserName is the name of UID. The sources leave it to the caller; see [AccountNames].
	UserName string
	// Only the audit source knows these values, which its records call auid, ses, euid and tty.
	LoginUID, Session, EffectiveUID, Terminal string
}

// Source is an open source of kernel activity.
type Source interface {
	// Name returns Audit or EBPF.
	Name() string
	// Run calls handle for each Activity until ctx ends, and then releases the source.
	Run(ctx context.Context, handle func(Activity)) error
	// Lost returns how often the kernel's buffer overflowed, plus the changes of files that exceeded the rate limit.
	Lost() uint64
}

// Open opens the named source. For Auto it tries eBPF first, and then audit.
func Open(source string) (Source, error) {
	switch source {
	case Audit:
		return openAudit()
	case EBPF:
		return openEBPF()
	}
	s, ebpfErr := openEBPF()
	if ebpfErr == nil {
		return s, nil
	}
	s, auditErr := openAudit()
	if auditErr != nil {
		return nil, errors.Join(ebpfErr, auditErr)
	}
	return s, nil
}

// Event fills e from the activity, adding any details of the process and its parent that /proc still has.
func (a Activity) Event(e *event.Event, now time.Time) {
	executable := func(pid uint32) string {
		path, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid)) // the process may have exited
		return path
	}
	if !filepath.IsAbs(a.Executable) {
		if path := executable(a.PID); path != "" {
			a.Executable = path
		}
	}
	e.Reset("agent", now)
	e.Class = event.ClassLog
	e.Uint(event.ProcessPid, uint64(a.PID))
	e.Str(event.ProcessName, a.Name)
	e.Str(event.ProcessExecutable, a.Executable)
	e.Str(event.UserID, strconv.FormatUint(uint64(a.UID), 10))
	e.Str(event.UserName, a.UserName)
	if a.To.IsValid() {
		e.Str(event.EventCategory, "network")
		e.Str(event.EventAction, agent.Connected)
		e.Addr(event.DestinationIP, a.To.Addr())
		e.Uint(event.DestinationPort, uint64(a.To.Port()))
		return
	}
	if a.File.Action != "" {
		e.Str(event.EventCategory, "file")
		e.Str(event.EventAction, a.File.Action)
		e.Str(event.FilePath, a.File.Path)
		e.Str(event.FilePreviousPath, a.File.PreviousPath)
	} else {
		e.Str(event.EventCategory, "process")
		e.Str(event.EventAction, agent.Started)
	}
	e.Str(event.ProcessCommandLine, a.Command)
	e.Strs(event.ProcessArgs, a.Args)
	if a.LoginUID == "" {
		a.LoginUID = readProcessFile(a.PID, "loginuid")
		a.Session = readProcessFile(a.PID, "sessionid")
	}
	e.Str(e.Name("auid"), a.LoginUID)
	e.Str(e.Name("ses"), a.Session)
	e.Str(e.Name("euid"), a.EffectiveUID)
	e.Str(e.Name("tty"), a.Terminal)
	// Audit records do not name the parent.
	if a.ParentName == "" && a.Parent != 0 {
		a.ParentName = readProcessFile(a.Parent, "comm")
	}
	e.Str(event.ProcessParentName, a.ParentName)
	if a.Parent != 0 {
		e.Uint(event.ProcessParentPid, uint64(a.Parent))
		e.Str(event.ProcessParentExecutable, executable(a.Parent))
	}
}

// readProcessFile returns the line in one of a process's files in /proc, or "" if the process has exited.
func readProcessFile(pid uint32, name string) string {
	content, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, name))
	return strings.TrimSuffix(string(content), "\n")
}
