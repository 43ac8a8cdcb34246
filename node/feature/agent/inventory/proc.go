package inventory

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const (
	// deletedSuffix is appended by the kernel to the name of a file that was removed or replaced while in use.
	deletedSuffix      = " (deleted)"
	descriptorsMax     = 1024  // file descriptors read per process; listening sockets are among the first
	firstEphemeralPort = 32768 // a UDP socket on this port or above is assumed to be a client's
)

// processes holds the mapped files and the ports of all processes of one executable.
type processes struct {
	mappedFiles map[string]bool // files mapped as executable; true if since replaced or removed
	ports       map[Port]bool
}

// program summarizes the processes as one Program. owners maps each file to its package. A package is stale if one of
// its mapped files has been replaced, so that the processes still run the old code.
func (p *processes) program(path string, owners map[string]string) Program {
	stale := map[string]bool{}
	for file, replaced := range p.mappedFiles {
		if name := owners[file]; name != "" {
			stale[name] = stale[name] || replaced
		}
	}
	out := Program{Path: path, Packages: slices.Sorted(maps.Keys(stale))}
	out.Stale = slices.DeleteFunc(slices.Clone(out.Packages), func(name string) bool { return !stale[name] })
	out.Ports = slices.SortedFunc(maps.Keys(p.ports), func(a, b Port) int {
		return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(a.Transport, b.Transport))
	})
	return out
}

// scanProcesses walks /proc, and groups the processes by executable. It skips executables outside c.Root, the root of
// the file system being inventoried. Read errors are ignored: such processes have exited, or are kernel threads.
func (c *Collector) scanProcesses() map[string]*processes {
	sockets := c.listeningSockets()
	all := map[string]*processes{}
	root, _ := os.Stat(c.Root)
	dirs, _ := filepath.Glob(filepath.Join(c.Proc, "[0-9]*"))
	for _, dir := range dirs {
		exe, _ := os.Readlink(filepath.Join(dir, "exe"))
		path, _, underRoot := c.pathUnderRoot(exe)
		if !underRoot {
			continue
		}
		if all[path] == nil {
			all[path] = &processes{mappedFiles: map[string]bool{}, ports: map[Port]bool{}}
		}
		p := all[path]
		p.addPorts(filepath.Join(dir, "fd"), sockets)
		procRoot, err := os.Stat(filepath.Join(dir, "root"))
		inContainer := c.Root == "/" && err == nil && !os.SameFile(root, procRoot)
		if inContainer {
			continue // a container's files are not those of the host's packages
		}
		eachLine(filepath.Join(dir, "maps"), func(line []byte) {
			// The permissions "xp" mark a private executable mapping. The file's path begins at the first slash.
			if at := bytes.IndexByte(line, '/'); at > 0 && bytes.Contains(line[:at], []byte("xp ")) {
				if file, replaced, underRoot := c.pathUnderRoot(string(line[at:])); underRoot {
					p.mappedFiles[file] = p.mappedFiles[file] || replaced
				}
			}
		})
	}
	return all
}

func (p *processes) addPorts(dir string, sockets map[string]Port) {
	f, err := os.Open(dir)
	if err != nil {
		return
	}
	defer f.Close()
	names, _ := f.Readdirnames(descriptorsMax)
	for _, name := range names {
		target, _ := os.Readlink(filepath.Join(dir, name))
		if port, ok := sockets[target]; ok {
			p.ports[port] = true
		}
	}
}

// pathUnderRoot converts a file name from /proc to a path relative to Root. It also reports whether the file has been
// replaced, and whether it is under Root at all.
func (c *Collector) pathUnderRoot(name string) (path string, replaced, ok bool) {
	name, replaced = strings.CutSuffix(name, deletedSuffix)
	// older kernels show the temporary name under which the file was unpacked: NAME.dpkg-new (dpkg) or NAME;ID (rpm)
	if replaced {
		name, _, _ = strings.Cut(strings.TrimSuffix(name, ".dpkg-new"), ";")
	}
	path, ok = strings.CutPrefix(name, strings.TrimSuffix(c.Root, "/")+"/")
	return "/" + path, replaced, ok
}

// listeningSockets returns the ports of the sockets that other machines can reach, keyed by their link target in
// /proc/PID/fd.
func (c *Collector) listeningSockets() map[string]Port {
	sockets := map[string]Port{}
	// In /proc/net, state 0A is a listening TCP socket, and 07 is an unconnected UDP socket.
	for table, state := range map[string]string{"tcp": "0A", "tcp6": "0A", "udp": "07", "udp6": "07"} {
		eachLine(filepath.Join(c.Proc, "net", table), func(line []byte) {
			// Field 1 is the local address, field 3 the state and field 9 the inode.
			fields := bytes.Fields(line)
			if len(fields) < 10 || string(fields[3]) != state {
				return
			}
			local := parseSocketAddress(string(fields[1]))
			transport := strings.TrimSuffix(table, "6")
			reachable := local.IsValid() && !local.Addr().IsLoopback()
			isServer := transport == "tcp" || local.Port() < firstEphemeralPort
			if reachable && isServer {
				sockets["socket:["+string(fields[9])+"]"] = Port{Number: local.Port(), Transport: transport}
			}
		})
	}
	return sockets
}

// parseSocketAddress parses an address from /proc/net, such as 0100007F:0016 for 127.0.0.1:22. The IP address is
// printed as 32-bit words in host byte order.
func parseSocketAddress(s string) netip.AddrPort {
	host, port, _ := strings.Cut(s, ":")
	raw, _ := hex.DecodeString(host)
	for i := 0; i+4 <= len(raw); i += 4 {
		binary.NativeEndian.PutUint32(raw[i:], binary.BigEndian.Uint32(raw[i:]))
	}
	addr, _ := netip.AddrFromSlice(raw)
	number, _ := strconv.ParseUint(port, 16, 16)
	return netip.AddrPortFrom(addr.Unmap(), uint16(number))
}

func eachLine(path string, each func([]byte)) {
	f, err := os.Open(path)
	if err != nil {
		return
	}
	defer f.Close()
	for s := bufio.NewScanner(f); s.Scan(); {
		each(s.Bytes())
	}
}
