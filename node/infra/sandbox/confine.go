// Package sandbox limits children that read what an attacker wrote: a browser, a parser of files, a decoy.
//
// Command puts any program into namespaces of its own: it sees the system's libraries and none of the node's files, no other process, and a network that is
// loopback alone. Self is for a child that is this program: it gives up nearly all system calls, and keeps the descriptors it has. That needs no rights, so
// it works where the service may make no namespaces. One child may have both.
//
// Neither falls back: where the kernel refuses, the child does not run.
package sandbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Limits say what a child may have. Zero is no limit, except for Tasks.
type Limits struct {
	Memory      int64         // bytes of data, in each process
	CPU         time.Duration // of each process
	Tasks       int64         // processes and threads, in a child of Command; zero is tasksMax
	Network     bool          // it shares the node's network
	Read, Write []string      // absolute paths that it sees besides the system's
}

// tasksMax leaves room for several browsers: the kernel counts by user, which for the children of root, and before Linux 5.14, is more than one sandbox.
const tasksMax = 1024

// word, as the first argument, makes this program build the cell and become the child.
const confineArg = "-confine"

// nobodyID is who the children of root are.
const nobodyID = 65534

// Command prepares a child. It goes through this program, whose main must begin with Enter. All its processes end with it, with ctx, and with the node.
func Command(ctx context.Context, l Limits, program string, args ...string) (*exec.Cmd, error) {
	program, err := exec.LookPath(program)
	if err == nil {
		program, err = filepath.Abs(program)
	}
	if err != nil {
		return nil, fmt.Errorf("confine: %w", err)
	}
	limits, err := json.Marshal(l)
	if err != nil {
		return nil, err
	}
	cmd := SelfCommand(ctx, append([]string{confineArg, string(limits), program}, args...)...)
	attr := cmd.SysProcAttr
	attr.Cloneflags = unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWIPC
	if !l.Network {
		attr.Cloneflags |= unix.CLONE_NEWNET
	}
	if os.Geteuid() != 0 {
		attr.Cloneflags |= unix.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: nobodyID, HostID: os.Geteuid(), Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: nobodyID, HostID: os.Getegid(), Size: 1}}
		attr.AmbientCaps = []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN}
	}
	return cmd, nil
}

// SelfCommand prepares this very program as a child that knows nothing of the node's environment. The child calls Self.
func SelfCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "/proc/self/exe", args...)
	cmd.Args[0] = os.Args[0]
	cmd.Env = []string{"PATH=/usr/bin:/bin", "HOME=/tmp", "LANG=C.UTF-8", "MALLOC_ARENA_MAX=1", "GOMAXPROCS=2"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setsid: true}
	cmd.WaitDelay = time.Second
	return cmd
}

// Enter does not return in a process that Command has started. In any other it does nothing.
func Enter() {
	if len(os.Args) < 4 || os.Args[1] != confineArg {
		return
	}
	fmt.Fprintf(os.Stderr, "confine %s: %v\n", os.Args[3], confineAndExec(os.Args[2], os.Args[3:]))
	unix.Exit(1)
}

func confineAndExec(limits string, argv []string) error {
	runtime.LockOSThread() // capabilities belong to a thread
	var l Limits
	if err := json.Unmarshal([]byte(limits), &l); err != nil {
		return err
	}
	if os.Getpid() != 1 {
		return errors.New("this is not the first process of new namespaces")
	}
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0) // when memory runs out the child goes, not the node; where that is refused, the larger
	if err := buildRoot(append(l.Read, argv[0]), l.Write); err != nil {
		return fmt.Errorf("build its root: %w", err)
	}
	if !l.Network {
		if err := raiseLoopback(); err != nil {
			return fmt.Errorf("raise loopback: %w", err)
		}
	}
	if err := errors.Join(dropPrivileges(), installFilter(denyListFilter()), setRlimit(unix.RLIMIT_CPU, ceilSeconds(l.CPU)), setRlimit(unix.RLIMIT_DATA, l.Memory)); err != nil {
		return fmt.Errorf("give up rights: %w", err)
	}
	if err := limitTasks(cmp.Or(l.Tasks, tasksMax)); err != nil {
		return fmt.Errorf("limit its processes: %w", err)
	}
	return unix.Exec(argv[0], argv, os.Environ())
}

func dropPrivileges() error {
	if os.Geteuid() == 0 {
		if err := errors.Join(syscall.Setgroups(nil), syscall.Setgid(nobodyID), syscall.Setuid(nobodyID)); err != nil {
			return err
		}
	}
	return errors.Join(
		unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0),
		unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0),
		unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0), // another user forgets it
	)
}

func ceilSeconds(d time.Duration) int64 { return int64((d + time.Second - 1) / time.Second) }

func setRlimit(resource int, maxValue int64) error {
	if maxValue <= 0 {
		return nil
	}
	return unix.Setrlimit(resource, &unix.Rlimit{Cur: uint64(maxValue), Max: uint64(maxValue)})
}

// limitTasks keeps a lower limit that the node has itself, which it could not raise.
func limitTasks(maxTasks int64) error {
	var current unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NPROC, &current); err != nil {
		return err
	}
	return setRlimit(unix.RLIMIT_NPROC, int64(min(uint64(maxTasks), current.Cur)))
}

func raiseLoopback() error {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	lo, err := unix.NewIfreq("lo")
	if err == nil {
		lo.SetUint16(unix.IFF_UP)
		err = unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, lo)
	}
	return errors.Join(err, unix.Close(fd))
}
