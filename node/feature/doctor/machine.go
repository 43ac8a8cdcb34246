package doctor

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// machine is what the operating system tells. What it does not stays zero.
type machine struct {
	dir          string
	used, free   uint64 // of the volume of dir
	volume       string // its block device; "": none is to be seen
	encrypted    bool
	exposedPath  string // what of dir others may read
	keyEncrypted bool

	ntpKnown, synced bool
	clockError       time.Duration // at most, by the kernel's estimate

	rmem, wmem   uint64
	root         bool
	capabilities uint64
}

// Bits of capabilities(7).
const (
	capNetAdmin = 1 << 12
	capNetRaw   = 1 << 13
)

func readMachine(dir string) machine {
	system := os.DirFS("/")
	m := machine{dir: dir, root: os.Geteuid() == 0, exposedPath: exposed(dir)}
	m.rmem, m.wmem = parseUint(readTrimmed(system, "proc/sys/net/core/rmem_max"), 10), parseUint(readTrimmed(system, "proc/sys/net/core/wmem_max"), 10)
	m.capabilities = parseUint(wordAfter(readTrimmed(system, "proc/self/status"), "CapEff:"), 16)
	m.keyEncrypted = strings.Contains(readTrimmed(os.DirFS(dir), "node.key"), "ENCRYPTED PRIVATE KEY")
	if device := m.askKernel(); device != "" {
		m.volume = wordAfter(readTrimmed(system, device+"/uevent"), "DEVNAME=")
		m.encrypted = encrypted(system, device)
	}
	return m
}

// encrypted tells whether a block device is dm-crypt, or lies on nothing else, as a logical volume on LUKS does.
func encrypted(system fs.FS, device string) bool {
	if uuid := readTrimmed(system, device+"/dm/uuid"); strings.HasPrefix(uuid, "CRYPT-LUKS") || strings.HasPrefix(uuid, "CRYPT-PLAIN") {
		return true
	}
	below, _ := fs.ReadDir(system, device+"/slaves") // a disk has none
	return len(below) > 0 && !slices.ContainsFunc(below, func(d fs.DirEntry) bool { return !encrypted(system, path.Join(device, "slaves", d.Name())) })
}

func exposed(dir string) string {
	keys, _ := filepath.Glob(filepath.Join(dir, "*.key")) // the directory's own mode is the one that counts
	for _, name := range append([]string{dir}, keys...) {
		if info, err := os.Stat(name); err == nil && info.Mode().Perm()&0o077 != 0 {
			return name
		}
	}
	return ""
}

// processorTicks reads the first line of /proc/stat.
func processorTicks(system fs.FS) (busy, all uint64) {
	const idle, iowait, steal = 4, 5, 8
	first, _, _ := strings.Cut(readTrimmed(system, "proc/stat"), "\n")
	columns := strings.Fields(first)
	for i := 1; i < min(len(columns), steal+1); i++ {
		if all += parseUint(columns[i], 10); i != idle && i != iowait {
			busy += parseUint(columns[i], 10)
		}
	}
	return busy, all
}

func memoryInUse(system fs.FS) float64 {
	info := readTrimmed(system, "proc/meminfo")
	total := parseUint(wordAfter(info, "MemTotal:"), 10)
	return percent(total-min(total, parseUint(wordAfter(info, "MemAvailable:"), 10)), total)
}

// dirSize passes over what vanishes or cannot be read meanwhile.
func dirSize(dir string) (size uint64) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			size += dirSize(filepath.Join(dir, e.Name()))
		} else if info, err := e.Info(); err == nil {
			size += allocated(info)
		}
	}
	return size
}

func readTrimmed(system fs.FS, name string) string {
	b, _ := fs.ReadFile(system, name) // containers and other systems lack some
	return strings.TrimSpace(string(b))
}

// wordAfter is the word behind a label.
func wordAfter(text, label string) string {
	_, rest, _ := strings.Cut(text, label)
	if words := strings.Fields(rest); len(words) > 0 {
		return words[0]
	}
	return ""
}

func parseUint(text string, base int) uint64 {
	n, _ := strconv.ParseUint(text, base, 64) // 0 says "not known"
	return n
}

func percent(part, all uint64) float64 { return 100 * float64(part) / float64(max(all, 1)) }
