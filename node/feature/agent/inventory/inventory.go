package inventory

import (
	"cmp"
	"context"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"fengsui/node/feature/agent/software"
)

// Inventory describes a host and its software.
type Inventory struct {
	System    string             `json:"system" doc:"ID and VERSION_ID of os-release: debian 12"`
	OS        string             `json:"os"`
	Kernel    string             `json:"kernel"`
	Arch      string             `json:"arch"`
	Cores     int                `json:"cores"`
	Addresses []string           `json:"addresses,omitempty" maxItems:"32"`
	Format    software.Format    `json:"format,omitempty"`
	Packages  []software.Package `json:"packages,omitempty" maxItems:"10000"`
	Programs  []Program          `json:"programs,omitempty" maxItems:"500"`
}

// Program represents all processes of one executable. Ports lists its externally reachable listening ports, and
// Packages the packages whose code it has loaded. Stale lists those of the packages that were replaced on disk after it
// started.
type Program struct {
	Path     string   `json:"path"`
	Ports    []Port   `json:"ports,omitempty" doc:"where others can reach it"`
	Packages []string `json:"packages,omitempty" doc:"whose code it has in memory"`
	Stale    []string `json:"stale,omitempty" doc:"of those, the ones replaced on disk since it started"`
}

// Port is a listening socket.
type Port struct {
	Number    uint16 `json:"number"`
	Transport string `json:"transport"`
}

// Collector collects the inventories of one system. It caches the results of the package manager.
type Collector struct {
	Root string // root of the file system
	Proc string // mount point of procfs

	dbModTime time.Time
	packages  []software.Package
	// owners maps a file to the package that owns it.
	owners map[string]string
}

// Collect returns the host's current inventory.
func (c *Collector) Collect(ctx context.Context) (Inventory, error) {
	manager := software.Find(c.Root)
	if changed := manager.DatabaseModTime(); c.owners == nil || !changed.Equal(c.dbModTime) {
		packages, err := manager.Installed(ctx)
		if err != nil {
			return Inventory{}, err
		}
		c.dbModTime = changed
		c.packages = packages
		c.owners = map[string]string{}
	}
	running := c.scanProcesses()
	if err := c.cacheOwners(ctx, manager, running); err != nil {
		return Inventory{}, err
	}
	release := map[string]string{}
	for line := range strings.Lines(readTextFile(c.Root, "etc/os-release")) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		release[key] = strings.Trim(value, `"'`)
	}
	inv := Inventory{
		System:    strings.ToLower(strings.TrimSpace(release["ID"] + " " + release["VERSION_ID"])),
		OS:        cmp.Or(release["PRETTY_NAME"], "Linux"),
		Kernel:    readTextFile(c.Proc, "sys/kernel/osrelease"),
		Arch:      runtime.GOARCH,
		Cores:     runtime.NumCPU(),
		Addresses: addresses(),
		Format:    manager.Format,
		Packages:  c.packages,
	}
	for _, path := range slices.Sorted(maps.Keys(running)) {
		inv.Programs = append(inv.Programs, running[path].program(path, c.owners))
	}
	return inv, nil
}

// InvalidateCache makes the next Collect query the package manager, regardless of its database's modification time.
func (c *Collector) InvalidateCache() { c.owners = nil }

func (c *Collector) cacheOwners(ctx context.Context, manager software.Manager, running map[string]*processes) error {
	const maxCachedOwners = 10_000
	if len(c.owners) > maxCachedOwners {
		clear(c.owners)
	}
	var unknown []string
	for _, p := range running {
		for file := range p.mappedFiles {
			if _, known := c.owners[file]; !known {
				unknown = append(unknown, file)
			}
		}
	}
	owners, err := manager.Owners(ctx, unknown)
	if err == nil {
		maps.Copy(c.owners, owners)
	}
	return err
}

// readTextFile returns the trimmed content of a small file, or "" if it cannot be read.
func readTextFile(path ...string) string {
	b, _ := os.ReadFile(filepath.Join(path...))
	return strings.TrimSpace(string(b))
}

func addresses() (list []string) {
	all, _ := net.InterfaceAddrs() // on failure, the site still sees the host's source address
	for _, a := range all {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().IsGlobalUnicast() {
			list = append(list, p.Addr().String())
		}
	}
	return list
}
