package activity

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/capture/logs/auditcall"
)

// Rules returns the audit rules that produce the records that this package needs, as the content of a file for
// /etc/audit/rules.d. arch is a value of runtime.GOARCH.
func Rules(arch string) string { return processRules(arch) + fileRules(arch) }

// fileRules returns the rules for writes to the places of persistence, and for renames.
func fileRules(arch string) string {
	// auditctl refuses to watch a path in a missing folder. -i makes it go on to the later rules, also the host's own.
	rules := []string{"-i"}
	for _, place := range persistencePlaces {
		rules = append(rules, "-w "+place+" -p w -k "+fileKey)
	}
	// Each call has its own rule, because newer processors lack the first two, and an old auditctl the last.
	addRename := func(bits, call string) {
		rules = append(rules, "-a always,exit -F arch="+bits+" -S "+call+" -F success=1 -k fengsui-rename")
	}
	switch arch {
	case "amd64":
		for _, call := range []string{"rename", "renameat", "renameat2"} {
			addRename("b64", call)
			addRename("b32", call)
		}
	case "arm64":
		addRename("b64", "renameat")
		addRename("b64", "renameat2")
	default:
		addRename("b64", "renameat2")
	}
	return strings.Join(rules, "\n") + "\n"
}

func processRules(arch string) string {
	rules := "-a always,exit -F arch=b64 -S execve,execveat -k fengsui-exec\n" +
		"-a always,exit -F arch=b64 -S connect -k " + connectKey + "\n"
	// On other processors auditctl may refuse b32, and would then skip all later rules of the host.
	if arch != "amd64" {
		return rules
	}
	// Most 32-bit programs connect through socketcall, in which 3 is SYS_CONNECT.
	return rules + "-a always,exit -F arch=b32 -S execve,execveat -k fengsui-exec\n" +
		"-a always,exit -F arch=b32 -S socketcall -F a0=3 -k " + connectKey + "\n" +
		"-a always,exit -F arch=b32 -S connect -k " + connectKey + "\n"
}

const (
	// connectKey is the key of our audit rules for the connect system call. Other calls carry addresses too.
	connectKey      = "fengsui-connect"
	fileKey         = "fengsui-file" // of the rules for the places of persistence
	pendingMax      = 256            // system calls whose last record has not arrived
	maxCommandBytes = 4096
)

// auditSource reads the kernel's multicast copy of the audit log.
type auditSource struct {
	socket *os.File
	lost   atomic.Uint64
}

func openAudit() (Source, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_AUDIT)
	if err != nil {
		return nil, fmt.Errorf("listen to the audit subsystem: %w", err)
	}
	socket := os.NewFile(uintptr(fd), "audit")
	// The error is ignored. With the smaller default buffer, more overflows occur, and they are counted in lost.
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, 1<<20)
	if err := unix.Bind(fd, &unix.SockaddrNetlink{
		Family: unix.AF_NETLINK,
		Groups: unix.AUDIT_NLGRP_READLOG,
	}); err != nil {
		return nil, errors.Join(fmt.Errorf("listen to the audit subsystem, which requires CAP_AUDIT_READ: %w", err),
			socket.Close())
	}
	return &auditSource{socket: socket}, nil
}

func (*auditSource) Name() string   { return Audit }
func (s *auditSource) Lost() uint64 { return s.lost.Load() }

func (s *auditSource) Run(ctx context.Context, handle func(Activity)) error {
	defer s.socket.Close()
	defer context.AfterFunc(ctx, func() { _ = s.socket.Close() })()
	message := make([]byte, 16<<10)
	pending := pendingCalls{}
	limits := newFileLimits()
	for {
		n, err := s.socket.Read(message)
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, unix.ENOBUFS):
			// The socket's buffer has overflowed, and the kernel has dropped records.
			s.lost.Add(1)
		case err != nil:
			return fmt.Errorf("read from the audit subsystem: %w", err)
		case n > unix.NLMSG_HDRLEN:
			// The record type is at offset 4 of the netlink header.
			kind := binary.NativeEndian.Uint16(message[4:])
			record := string(message[unix.NLMSG_HDRLEN:n])
			act, complete := pending.add(kind, record)
			if complete && s.admit(act, limits, time.Now()) {
				handle(act)
			}
		}
	}
}

// admit reports whether an activity is passed on, and counts those that exceed the limits.
func (s *auditSource) admit(a Activity, limits fileLimits, now time.Time) bool {
	switch {
	case a.File.Action == "":
		return true
	case int(a.PID) == os.Getpid() && !isPersistencePlace(a.File.Path):
		return false // storing an event may itself rename a file
	case !limits.allow(a.File, now):
		s.lost.Add(1)
		return false
	}
	return true
}

// pendingCalls assembles the records of each system call, keyed by their audit stamp. Records from different CPUs
// arrive interleaved.
type pendingCalls map[string]*pendingCall

type pendingCall struct {
	Activity
	records                   auditcall.Call
	hasConnectKey, hasFileKey bool
	commandBytes              int // the length of Args when joined by spaces

	// These are the call's architecture, number and first argument, as the record has them.
	arch, number, firstArgument string
}

// callsConnect reports whether the call is connect. The key does not always tell, because a record has the key of the
// first rule that matches, which may be one of the host's own.
func (c *pendingCall) callsConnect() bool {
	switch c.arch {
	case "c000003e": // x86-64
		return c.number == "42"
	case "40000003": // 32-bit x86, which also connects through socketcall
		return c.number == "362" || c.number == "102" && c.firstArgument == "3"
	case "c00000b7", "c0000102", "c00000f3": // ARM64, LoongArch and RISC-V
		return c.number == "203"
	}
	return false
}

// add processes a record of the form "audit(TIME:SERIAL): pairs". The part before the pairs is the stamp, which all
// records of one system call share. If the record completes an Activity, add returns it.
func (pending pendingCalls) add(kind uint16, record string) (Activity, bool) {
	stamp, pairs, _ := strings.Cut(strings.TrimRight(record, "\x00\n"), "):")
	if kind == unix.AUDIT_SYSCALL {
		if len(pending) >= pendingMax {
			clear(pending) // the final records of these calls were lost in overflows that have already been counted
		}
		pending[stamp] = &pendingCall{}
	}
	call := pending[stamp]
	if call == nil {
		return Activity{}, false
	}
	call.records.Add(fileRecordTypes[kind], pairs)
	for pair := range strings.FieldsSeq(pairs) {
		switch key, value, _ := strings.Cut(pair, "="); {
		case kind == unix.AUDIT_SYSCALL:
			call.setProcessField(key, value)
		// Arguments arrive as a0, a1 and so on. A long one is split into a1[0], a1[1] and so on, after an a1_len.
		case kind == unix.AUDIT_EXECVE && key != "argc" && !strings.HasSuffix(key, "_len"):
			call.addArgument(key, auditcall.Decode(value))
		case kind == unix.AUDIT_PROCTITLE && key == "proctitle":
			call.Command = strings.TrimSpace(strings.ReplaceAll(auditcall.Decode(value), "\x00", " "))
			call.Command = call.Command[:min(len(call.Command), maxCommandBytes)]
		case kind == unix.AUDIT_SOCKADDR && key == "saddr" && (call.hasConnectKey || call.callsConnect()):
			call.To = socketAddress([]byte(auditcall.Decode(value)))
		}
	}
	// AUDIT_EOE is the last record of a system call, and AUDIT_PROCTITLE comes just before it. Either ends the call,
	// because common rule sets exclude one of them.
	if kind != unix.AUDIT_EOE && kind != unix.AUDIT_PROCTITLE {
		return Activity{}, false
	}
	delete(pending, stamp)
	return call.finish()
}

// fileRecordTypes names the records that tell which file a call has changed.
var fileRecordTypes = map[uint16]string{
	unix.AUDIT_SYSCALL: "SYSCALL", unix.AUDIT_CWD: "CWD", unix.AUDIT_PATH: "PATH", unix.AUDIT_OPENAT2: "OPENAT2",
}

// addArgument adds an argument or a further piece of one, as far as it fits in maxCommandBytes.
func (c *pendingCall) addArgument(key, value string) {
	if c.commandBytes >= maxCommandBytes {
		return
	}
	isContinuation := strings.HasSuffix(key, "]") && !strings.HasSuffix(key, "[0]")
	switch {
	case c.Args == nil:
		c.Args = []string{""}
	case !isContinuation:
		c.Args = append(c.Args, "")
		c.commandBytes++
	}
	value = value[:min(len(value), maxCommandBytes-c.commandBytes)]
	c.Args[len(c.Args)-1] += value
	c.commandBytes += len(value)
}

// finish returns the call's activity, and whether it is of a kind that is reported.
func (c *pendingCall) finish() (Activity, bool) {
	if c.Args != nil {
		c.Command = strings.Join(c.Args, " ")
		return c.Activity, true
	}
	if c.To.IsValid() {
		c.Command = ""
		return c.Activity, true
	}
	change, changesFile := c.records.FileChange()
	if !changesFile {
		return Activity{}, false
	}
	if c.hasFileKey && !path.IsAbs(change.Path) {
		change.Path = findInPlaces(persistencePlaces, change.Path, c.records.Inode())
	}
	c.File = change
	// The key also shows a write that reaches a place of persistence by another name, such as a symbolic link.
	isWatchedWrite := c.hasFileKey && change.Action != auditcall.FileRenamed
	return c.Activity, isWatchedWrite || isPersistencePlace(change.Path) || changesOnlyEnding(change)
}

func (c *pendingCall) setProcessField(key, value string) {
	number := func() uint32 {
		n, _ := strconv.ParseUint(value, 10, 32)
		return uint32(n)
	}
	switch key {
	case "arch":
		c.arch = value
	case "syscall":
		c.number = value
	case "a0":
		c.firstArgument = value
	case "pid":
		c.PID = number()
	case "ppid":
		c.Parent = number()
	case "uid":
		c.UID = number()
	case "auid":
		c.LoginUID = value
	case "ses":
		c.Session = value
	case "euid":
		c.EffectiveUID = value
	case "tty":
		c.Terminal = value
	case "comm":
		c.Name = auditcall.Decode(value)
	case "exe":
		c.Executable = auditcall.Decode(value)
	case "key":
		c.hasConnectKey = strings.Contains(auditcall.Decode(value), connectKey)
		c.hasFileKey = strings.Contains(auditcall.Decode(value), fileKey)
	}
}

// socketAddress reads a sockaddr_in or sockaddr_in6. Both have the address family at offset 0 and the port at offset 2.
// An IPv4 address is at offset 4, and an IPv6 address at offset 8.
func socketAddress(b []byte) netip.AddrPort {
	switch {
	case len(b) >= 8 && binary.NativeEndian.Uint16(b) == unix.AF_INET:
		return netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:])), binary.BigEndian.Uint16(b[2:]))
	case len(b) >= 24 && binary.NativeEndian.Uint16(b) == unix.AF_INET6:
		return netip.AddrPortFrom(netip.AddrFrom16([16]byte(b[8:])).Unmap(), binary.BigEndian.Uint16(b[2:]))
	}
	return netip.AddrPort{}
}
