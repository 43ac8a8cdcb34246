package collect

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"fengsui/node/feature/compromise/evidencefile"
)

// These are the states of a socket in /proc/net/tcp.
const (
	tcpEstablished = 1
	tcpSynSent     = 2
	tcpListening   = 10
)

// openForReading leaves the file's time of access alone where it may, and never waits for a pipe.
func openForReading(path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK|syscall.O_NOATIME, 0)
	if errors.Is(err, syscall.EPERM) { // only the owner and root may use O_NOATIME
		return os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	}
	return file, err
}

func isAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.ESRCH)
}

// inRoot returns the path under which a file of the machine is opened.
func (c *collector) inRoot(name string) string { return filepath.Join(c.root, name) }

// locateProgram returns the path of a file that a command names, or "" if the name is relative.
func (c *collector) locateProgram(name string) string {
	if !filepath.IsAbs(name) {
		return ""
	}
	return c.inRoot(name)
}

var prettyName = regexp.MustCompile(`(?m)^PRETTY_NAME="?([^"\n]*)`)

func (c *collector) describeMachine() evidencefile.Machine {
	machine := evidencefile.Machine{System: evidencefile.Linux, Release: "Linux", IsAdmin: os.Geteuid() == 0}
	host, err := os.Hostname()
	c.noteUnread("hostname", err)
	machine.Host = host
	machine.Account = nameOfUser(c.listUsers(), strconv.Itoa(os.Geteuid()))
	release, _ := os.ReadFile(c.inRoot("/etc/os-release")) // an old system has none
	if match := prettyName.FindSubmatch(release); match != nil {
		machine.Release = cleanText(string(match[1]))
	}
	return machine
}

// addProcesses adds the running processes other than this one, and their TCP sockets.
func (c *collector) addProcesses() {
	proc, err := procfs.NewFS(c.inRoot("/proc"))
	if c.noteUnread("/proc", err) {
		return
	}
	processes, err := proc.AllProcs()
	c.noteUnread("/proc", err)
	kernel, err := proc.Stat()
	c.noteUnread("/proc/stat", err)
	booted := time.Unix(int64(kernel.BootTime), 0)
	users := c.listUsers()
	owners := map[string]evidencefile.Item{} // by the target of a descriptor
	for _, p := range processes {
		item, ok := c.describeProcess(p, booted, users)
		if !ok {
			continue
		}
		c.addItem(item)
		targets, err := p.FileDescriptorTargets()
		c.noteUnread("/proc/*/fd", err)
		for _, target := range targets {
			if strings.HasPrefix(target, "socket:") {
				owners[target] = item
			}
		}
	}
	var sockets []socket
	//nolint:staticcheck // netlink, which is proposed instead, may make the kernel load a module
	for name, read := range map[string]func() (procfs.NetTCP, error){"tcp": proc.NetTCP, "tcp6": proc.NetTCP6} {
		table, err := read()
		c.noteUnread("/proc/net/"+name, err)
		for _, row := range table {
			if row.St == tcpEstablished || row.St == tcpSynSent || row.St == tcpListening {
				sockets = append(sockets, socket{
					local:       joinAddress(row.LocalAddr, row.LocalPort),
					remote:      joinAddress(row.RemAddr, row.RemPort),
					isListening: row.St == tcpListening,
					owner:       owners[fmt.Sprintf("socket:[%d]", row.Inode)],
				})
			}
		}
	}
	c.addSockets(sockets)
}

func joinAddress(ip []byte, port uint64) netip.AddrPort {
	address, _ := netip.AddrFromSlice(ip) // the kernel writes 4 or 16 bytes
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}

// describeProcess returns false for this process, for a thread of the kernel, and for a process that has ended.
func (c *collector) describeProcess(p procfs.Proc, booted time.Time, users []user) (evidencefile.Item, bool) {
	const (
		kernelThreadFlag = 0x00200000
		tick             = 10 * time.Millisecond
	)
	stat, err := p.Stat()
	if c.noteUnread("/proc/*/stat", err) || stat.Flags&kernelThreadFlag != 0 || p.PID == os.Getpid() {
		return evidencefile.Item{}, false
	}
	item := evidencefile.Item{Kind: evidencefile.Process, Name: stat.Comm, PID: uint32(p.PID), ParentPID: uint32(stat.PPID)}
	item.Time = booted.Add(time.Duration(stat.Starttime) * tick)
	arguments, err := p.CmdLine()
	c.noteUnread("/proc/*/cmdline", err)
	item.Command = joinArguments(arguments)
	item.Program, err = p.Executable()
	c.noteUnread("/proc/*/exe", err)
	if status, err := p.NewStatus(); err == nil {
		item.Account = nameOfUser(users, strconv.FormatUint(status.UIDs[1], 10))
	}
	// The link also leads to a program that has been deleted, or that lies in a container.
	if _, isKnown := c.digests[item.Program]; !isKnown && item.Program != "" {
		c.digests[item.Program] = c.digestFile(c.inRoot(fmt.Sprintf("/proc/%d/exe", p.PID)))
	}
	return item, true
}

var plainArgument = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// joinArguments returns a command line that a shell would split into the arguments again.
func joinArguments(arguments []string) string {
	arguments = slices.DeleteFunc(arguments, func(argument string) bool { return argument == "" })
	if len(arguments) == 1 { // a server may have replaced its arguments with a title
		return arguments[0]
	}
	for i, argument := range arguments {
		if !plainArgument.MatchString(argument) {
			arguments[i] = "'" + strings.ReplaceAll(argument, "'", `'\''`) + "'"
		}
	}
	return strings.Join(arguments, " ")
}
