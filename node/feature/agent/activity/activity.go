package activity

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs/agent"
)

// Ways to hear the kernel.
const (
	Auto  = "auto" // eBPF where the kernel allows, else audit
	Audit = "audit"
	EBPF  = "ebpf"
	Off   = "off"
)

// Activity is a program that starts or, where To is valid, connects.
type Activity struct {
	PID, Parent, UID uint32
	Name, Executable string
	ParentName       string
	Command          string
	To               netip.AddrPort
}

// Source is one way, opened.
type Source interface {
	// Name is Audit or EBPF.
	Name() string
	// Run tells of acts until ctx ends, and then frees the source.
	Run(ctx context.Context, handle func(Activity)) error
	// Lost counts how often the kernel had no room.
	Lost() uint64
}

// Open begins to listen.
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

// Event writes the act as an event, with what /proc still knows of the process and its parent.
func (a Activity) Event(e *event.Event, now time.Time) {
	executable := func(pid uint32) string {
		path, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid)) // it may have ended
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
	if a.To.IsValid() {
		e.Str(event.EventCategory, "network")
		e.Str(event.EventAction, agent.Connected)
		e.Addr(event.DestinationIP, a.To.Addr())
		e.Uint(event.DestinationPort, uint64(a.To.Port()))
		return
	}
	e.Str(event.EventCategory, "process")
	e.Str(event.EventAction, agent.Started)
	e.Str(event.ProcessCommandLine, a.Command)
	e.Str(event.ProcessParentName, a.ParentName)
	if a.Parent != 0 {
		e.Uint(event.ProcessParentPid, uint64(a.Parent))
		e.Str(event.ProcessParentExecutable, executable(a.Parent))
	}
}
