package doctor

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// machine holds facts from the operating system. Those that are unavailable stay zero.
type machine struct {
	dataDir      string
	used, free   uint64 // bytes on the volume that holds dataDir
	volume       volumeState
	exposedPath  string // dataDir, or a key file in it, if other users can access it; otherwise ""
	keyEncrypted bool
	programTime  time.Time

	// ntpKnown is set if the kernel reported the clock's state. Only then are clockSynced and clockError valid.
	ntpKnown, clockSynced bool
	clockError            time.Duration // upper bound of the system clock's error, by the kernel's estimate

	// These are the kernel's limits on the size of socket buffers, in bytes.
	receiveBufferMax, sendBufferMax uint64
	runsAsRoot                      bool
	// capabilities is the bit set of the process's effective capabilities.
	capabilities uint64
}

// Bits of capabilities(7).
const (
	capNetAdmin = 1 << 12
	capNetRaw   = 1 << 13
)

func readMachine(dataDir string) machine {
	system := os.DirFS("/")
	m := machine{dataDir: dataDir, runsAsRoot: os.Geteuid() == 0, exposedPath: findExposedPath(dataDir)}
	m.receiveBufferMax = parseUint(readTrimmed(system, "proc/sys/net/core/rmem_max"), 10)
	m.sendBufferMax = parseUint(readTrimmed(system, "proc/sys/net/core/wmem_max"), 10)
	m.capabilities = parseUint(wordAfter(readTrimmed(system, "proc/self/status"), "CapEff:"), 16)
	m.keyEncrypted = strings.Contains(readTrimmed(os.DirFS(dataDir), "node.key"), "ENCRYPTED PRIVATE KEY")
	m.volume = inspectVolumes(dataDir)
	m.programTime = ReadProgramTime()
	m.askKernel()
	return m
}

// isEncryptedDevice reports whether a block device is dm-crypt or is backed only by dm-crypt devices, like a logical
// volume on LUKS.
func isEncryptedDevice(system fs.FS, device string) bool {
	uuid := readTrimmed(system, device+"/dm/uuid")
	if strings.HasPrefix(uuid, "CRYPT-LUKS") || strings.HasPrefix(uuid, "CRYPT-PLAIN") {
		return true
	}
	backingDevices, _ := fs.ReadDir(system, device+"/slaves") // a physical disk has none
	for _, d := range backingDevices {
		if !isEncryptedDevice(system, path.Join(device, "slaves", d.Name())) {
			return false
		}
	}
	return len(backingDevices) > 0
}

// findExposedPath returns the first of dir and its key files that grants any permission to the group or to others. It
// returns "" if there is none.
func findExposedPath(dir string) string {
	// The error is ignored. Without the key files, dir itself is still checked, and its mode matters most.
	keys, _ := filepath.Glob(filepath.Join(dir, "*.key"))
	for _, name := range append([]string{dir}, keys...) {
		if info, err := os.Stat(name); err == nil && info.Mode().Perm()&0o077 != 0 {
			return name
		}
	}
	return ""
}

// processorTicks returns the busy and the total CPU time since boot, from the first line of /proc/stat.
func processorTicks(system fs.FS) (busy, total uint64) {
	// These are column numbers in that line. Column 0 is the label "cpu". The columns after steal are not counted.
	const idle, iowait, steal = 4, 5, 8
	first, _, _ := strings.Cut(readTrimmed(system, "proc/stat"), "\n")
	columns := strings.Fields(first)
	for i := 1; i < min(len(columns), steal+1); i++ {
		total += parseUint(columns[i], 10)
		if i != idle && i != iowait {
			busy += parseUint(columns[i], 10)
		}
	}
	return busy, total
}

// memoryInUse returns the percentage of the machine's memory that is not available.
func memoryInUse(system fs.FS) float64 {
	info := readTrimmed(system, "proc/meminfo")
	total := parseUint(wordAfter(info, "MemTotal:"), 10)
	available := parseUint(wordAfter(info, "MemAvailable:"), 10)
	// Before Linux 3.14 the kernel gives no estimate, so count free memory and caches.
	if !strings.Contains(info, "MemAvailable:") {
		for _, label := range []string{"\nMemFree:", "\nBuffers:", "\nCached:"} {
			available += parseUint(wordAfter(info, label), 10)
		}
	}
	return percent(total-min(total, available), total)
}

// dirSize returns the bytes allocated under dir. It skips files that vanish or cannot be read.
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
	b, _ := fs.ReadFile(system, name) // containers and other systems lack some of these files
	return strings.TrimSpace(string(b))
}

// wordAfter returns the word that follows label in text.
func wordAfter(text, label string) string {
	_, rest, _ := strings.Cut(text, label)
	if words := strings.Fields(rest); len(words) > 0 {
		return words[0]
	}
	return ""
}

func parseUint(text string, base int) uint64 {
	n, _ := strconv.ParseUint(text, base, 64) // 0 means unknown
	return n
}

func percent(part, all uint64) float64 { return 100 * float64(part) / float64(max(all, 1)) }
