package config

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"time"
)

// reloadableKeys lists the keys that take effect without a restart.
var reloadableKeys = []string{
	"parent.via", "parent.others", "governor.link", "governor.upward", "backup.every",
	"backup.dir", "backup.parent", "backup.quota", "backup.events", "backup.shared_disk",
	"upgrade.keys", "log.level",
	"capture.home_net", "console.log_directories", "store.nodes", "store.mirror_nodes",
	ListenTCPKey, "link_proxy", "link_proxy_credentials_file",
}

func isReloadable(path string) bool { return slices.Contains(reloadableKeys, path) }

// changesCopyLayout reports whether next keeps a different number of copies of the events on storage nodes, or moves a
// storage node from one copy to the other. Nodes hold the first copy, and MirrorNodes the second.
func (s Store) changesCopyLayout(next Store) bool {
	firstCopyToggled := (len(s.Nodes) == 0) != (len(next.Nodes) == 0)
	secondCopyToggled := (len(s.MirrorNodes) == 0) != (len(next.MirrorNodes) == 0)
	if firstCopyToggled || secondCopyToggled {
		return true
	}
	return sharesAddress(s.Nodes, next.MirrorNodes) || sharesAddress(s.MirrorNodes, next.Nodes)
}

func sharesAddress(a, b []string) bool {
	return slices.ContainsFunc(a, func(address string) bool { return slices.Contains(b, address) })
}

// Reloaded lists the changed keys by the outcome of a reload.
type Reloaded struct {
	Applied []string `json:"applied"`
	Restart []string `json:"restart" doc:"in force only after a restart"`
	Failed  []string `json:"failed,omitempty" doc:"sources and inputs that could not be opened, with the cause; they are tried again"`
}

// Reload returns c with the reloadable settings of next applied. started is when the node began to run with c. A key
// also counts as changed if the file that it names was modified since then.
func (c *Config) Reload(next *Config, started time.Time) (*Config, Reloaded) {
	merged := *c
	r := Reloaded{Applied: []string{}, Restart: []string{}}
	// keys returns every setting except the lists, which are compared below. k.field(c) refers to its field in c.
	for _, k := range keys() {
		same := dumpValue(k.field(c)) == dumpValue(k.field(next))
		listsStorageNodes := k.path == "store.nodes" || k.path == "store.mirror_nodes"
		switch {
		case !same && listsStorageNodes && c.Store.changesCopyLayout(next.Store):
			r.Restart = append(r.Restart, k.path)
		// The port's exemption from the block lists is written into the firewall at the start.
		case !same && k.path == ListenTCPKey && c.Enforce.Mode != EnforceOff:
			r.Restart = append(r.Restart, k.path)
		case same && k.path == "link_proxy_credentials_file": // every reload reads the file again
		case !same && isReloadable(k.path):
			// Copy the setting's field from next to merged.
			reflect.ValueOf(k.field(&merged)).Elem().Set(reflect.ValueOf(k.field(next)).Elem())
			r.Applied = append(r.Applied, k.path)
		case !same, k.isFilePath && writtenSince(k.field(c), started):
			r.Restart = append(r.Restart, k.path)
		}
	}
	listsStart := len(r.Applied) // the index in r.Applied at which the changed lists begin
	// Compare the lists by their dumped text. Changes to capture sources and log inputs apply at once; the others need
	// a restart.
	for path, dump := range map[string]func(*Config, *strings.Builder){
		sourcesPath: (*Config).dumpSources,
		zonesPath:   (*Config).dumpZones,
		inputsPath:  (*Config).dumpInputs,
		sharePath:   (*Config).dumpShares,
	} {
		var oldText, newText strings.Builder
		dump(c, &oldText)
		dump(next, &newText)
		switch {
		case oldText.String() == newText.String():
		case path == sourcesPath || path == inputsPath:
			r.Applied = append(r.Applied, path)
		default:
			r.Restart = append(r.Restart, path)
		}
	}
	merged.Capture = next.Capture // only the list capture.sources, not the other capture keys
	merged.Inputs = next.Inputs
	// Whether a key was set explicitly comes from next for reloadable keys, and from c for the others.
	fromCurrent := slices.DeleteFunc(slices.Clone(c.explicitKeys), isReloadable)
	fromNext := slices.DeleteFunc(slices.Clone(next.explicitKeys), func(k string) bool { return !isReloadable(k) })
	merged.explicitKeys = slices.Concat(fromCurrent, fromNext)
	slices.Sort(r.Applied[listsStart:]) // the lists were added in map order
	slices.Sort(r.Restart)
	return &merged, r
}

// writtenSince reports whether value is a *string that names a file which was modified after since.
func writtenSince(value any, since time.Time) bool {
	name, ok := value.(*string)
	if !ok {
		return false
	}
	info, err := os.Stat(*name)
	return err == nil && !info.IsDir() && info.ModTime().After(since)
}

// MissingFiles reports missing files that the node would read at startup. It skips the directories that the node writes
// to, which the node creates itself.
func (c *Config) MissingFiles() (out Problems) {
	check := func(key, name string) {
		if _, err := os.Stat(name); name != "" && err != nil {
			out = append(out, Problem{
				File: c.Path,
				Key:  key,
				Text: err.Error(),
				Hint: "put it there, or remove the key",
			})
		}
	}
	createdByNode := []string{"data", "files.store", "evidence.dir", "backup.dir"}
	for _, k := range keys() {
		if name, ok := k.field(c).(*string); ok && k.isFilePath && !slices.Contains(createdByNode, k.path) {
			check(k.path, *name)
		}
	}
	for _, s := range c.Capture {
		check(sourcesPath, s.Pcap)
	}
	return out
}
