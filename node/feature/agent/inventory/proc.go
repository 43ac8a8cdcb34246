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
	deletedSuffix  = " (deleted)"
	descriptorsMax = 1024  // of one process; listening sockets are among the first
	ephemeralFirst = 32768 // UDP sockets from here on are clients'
)

// processes is what those of one executable hold.
type processes struct {
	code  map[string]bool // files mapped to be run; true: replaced or removed since
	ports map[Port]bool
}

func (p *processes) program(path string, owners map[string]string) Program {
	stale := map[string]bool{}
	for file, replaced := range p.code {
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

// scanProcesses walks /proc. What cannot be read has ended meanwhile, or is a thread of the kernel.
func (c *Collector) scanProcesses() map[string]*processes {
	sockets, all := c.listeningSockets(), map[string]*processes{}
	root, _ := os.Stat(c.Root)
	dirs, _ := filepath.Glob(filepath.Join(c.Proc, "[0-9]*"))
	for _, dir := range dirs {
		exe, _ := os.Readlink(filepath.Join(dir, "exe"))
		path, _, underRoot := c.pathUnderRoot(exe)
		if !underRoot {
			continue
		}
		if all[path] == nil {
			all[path] = &processes{code: map[string]bool{}, ports: map[Port]bool{}}
		}
		p := all[path]
		p.addPorts(filepath.Join(dir, "fd"), sockets)
		if procRoot, err := os.Stat(filepath.Join(dir, "root")); c.Root == "/" && err == nil && !os.SameFile(root, procRoot) {
			continue // a container's files are not those of the host's packages
		}
		eachLine(filepath.Join(dir, "maps"), func(line []byte) {
			if at := bytes.IndexByte(line, '/'); at > 0 && bytes.Contains(line[:at], []byte("xp ")) {
				if file, replaced, underRoot := c.pathUnderRoot(string(line[at:])); underRoot {
					p.code[file] = p.code[file] || replaced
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

// pathUnderRoot turns the kernel's name of a file into the system's own.
func (c *Collector) pathUnderRoot(name string) (path string, replaced, ok bool) {
	name, replaced = strings.CutSuffix(name, deletedSuffix)
	if replaced { // older kernels show the name under which the new file was unpacked
		name, _, _ = strings.Cut(strings.TrimSuffix(name, ".dpkg-new"), ";")
	}
	path, ok = strings.CutPrefix(name, strings.TrimSuffix(c.Root, "/")+"/")
	return "/" + path, replaced, ok
}

// listeningSockets maps what a descriptor links to onto its port, for sockets that other machines can reach.
func (c *Collector) listeningSockets() map[string]Port {
	sockets := map[string]Port{}
	for table, state := range map[string]string{"tcp": "0A", "tcp6": "0A", "udp": "07", "udp6": "07"} {
		eachLine(filepath.Join(c.Proc, "net", table), func(line []byte) {
			f := bytes.Fields(line)
			if len(f) < 10 || string(f[3]) != state {
				return
			}
			at, transport := socketAddress(string(f[1])), table[:3]
			if at.IsValid() && !at.Addr().IsLoopback() && (transport == "tcp" || at.Port() < ephemeralFirst) {
				sockets["socket:["+string(f[9])+"]"] = Port{at.Port(), transport}
			}
		})
	}
	return sockets
}

// socketAddress reads 0100007F:0016, whose address is words in the order of the processor.
func socketAddress(s string) netip.AddrPort {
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
