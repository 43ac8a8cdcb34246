package config

import (
	"slices"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/logs"
	"fengsui/node/infra/limits"
)

// key describes one setting: its path in the file, its documentation, its destination field and its validation. field
// returns a pointer to the destination. The pointer's type determines the value's format: *string, *bool, *int, *int64
// (a size), *float64, *time.Duration, *[]string, *map[string]string, autoBool (true, false or auto) or limitValue (a
// configurable resource limit).
type key[T any] struct {
	path       string
	doc        string
	field      func(*T) any
	check      func(text string) string // validates a string or each list item; returns "" or the problem and its fix
	kind       uservalue.Kind           // of a value whose Go type does not tell it, such as networks or a number of days
	isFilePath bool                     // the value names a file: relative names are relative to the configuration file
}

// namedKeys returns the table of settings, in the order in which help lists them. It omits the keys inside list
// entries, such as those of an input. It also omits the keys that limitKeys generates, one for each configurable limit.
// The function keys returns namedKeys and limitKeys together.
func namedKeys() []key[Config] {
	return slices.Concat(nodeKeys(), linkKeys(), folderKeys(), detectionKeys(), analysisKeys(), storageKeys(),
		consoleKeys(), operationKeys())
}

func nodeKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "site",
			doc:   "GB/T 2260 code of the site this node serves",
			field: func(c *Config) any { return &c.Site },
			check: checkSite,
		},
		{
			path:  "name",
			doc:   "display name of the site",
			field: func(c *Config) any { return &c.Name },
			check: checkName,
		},
		{
			path:  "node",
			doc:   "name of this node inside its site",
			field: func(c *Config) any { return &c.Node },
			check: checkNode,
		},
		{
			path:       "data",
			doc:        "data directory",
			field:      func(c *Config) any { return &c.Data },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:  "listen",
			doc:   "UDP address for everything between nodes",
			field: func(c *Config) any { return &c.Listen },
			check: checkListen,
		},
		{
			path:  "advertise",
			doc:   "UDP address other nodes reach this one at",
			field: func(c *Config) any { return &c.Advertise },
			check: checkReachable,
		},
		{
			path:  "parent.via",
			doc:   "UDP addresses of the parent site to use instead of the announced ones",
			field: func(c *Config) any { return &c.Parent.Via },
			check: checkReachable,
		},
		{
			// Like parent.via, but for parents other than the one at which this site enrolled.
			path:  "parent.others",
			doc:   "the same for a new or backup parent, each as SITE=host:port",
			field: func(c *Config) any { return &c.Parent.Others },
			check: checkSiteAddress,
		},
		{
			// A probe only monitors traffic. Its users and cases are at the parent site.
			path:  "probe",
			doc:   "this node only watches; people work at the parent site",
			field: func(c *Config) any { return &c.Probe },
		},
		{
			// The top site may move other sites under this site, or make this site their backup parent.
			path:  "adopt",
			doc:   "sites of other parents may be moved here, or fall back to this one",
			field: func(c *Config) any { return &c.Adopt },
		},
		{
			path:  "direct_routes",
			doc:   "at a province: each county may report here while its city is down",
			field: func(c *Config) any { return &c.DirectRoutes },
		},
		{
			path:       "passphrase_file",
			doc:        "file with the passphrase of this node's private key",
			field:      func(c *Config) any { return &c.PassphraseFile },
			check:      checkNotEmpty,
			isFilePath: true,
		},
	}
}

func operationKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "metrics.listen",
			doc:   "TCP address for Prometheus metrics and health",
			field: func(c *Config) any { return &c.Metrics.Listen },
			check: checkOptionalListen,
		},
		{
			path:  "metrics.tls",
			doc:   "serve metrics and health by HTTPS, with the console's certificate",
			field: func(c *Config) any { return &c.Metrics.TLS },
		},
		{
			path:  "log.level",
			doc:   "debug, info, warn or error",
			field: func(c *Config) any { return &c.Log.Level },
			check: oneOf("debug", "info", "warn", "error"),
		},
		{
			path:  "log.format",
			doc:   "text or json",
			field: func(c *Config) any { return &c.Log.Format },
			check: oneOf("text", "json"),
		},
		{
			path:  "limits.workers",
			doc:   "goroutines that inspect packets; 0 = by the number of cores",
			field: func(c *Config) any { return &c.Limits.Workers },
		},
		{
			path: "limits.memory",
			doc:  "memory that the node plans with, at least 512MiB; 0 = that of the machine or cgroup",
			field: func(c *Config) any {
				return limitValue{limits.Limit{Bytes: true, Min: limits.MinProbeMemory, Max: 1 << 40}, &c.Limits.MemoryBytes}
			},
		},
		{
			path:  "limits.traffic_memory",
			doc:   "memory for the traffic being read, at least 16MiB; 0 = by the machine",
			field: func(c *Config) any { return &c.Limits.TrafficBytes },
		},
		{
			path:  "limits.alert_queue",
			doc:   "alerts waiting to be committed; 0 = default",
			field: func(c *Config) any { return &c.Limits.AlertQueue },
		},
		{
			path:  "limits.spool",
			doc:   "disk for alerts that wait for a quorum; 0 = default",
			field: func(c *Config) any { return &c.Limits.SpoolBytes },
		},
		{
			path:  "limits.free_disk",
			doc:   "free disk below which the ledger takes nothing new; half as much is held in reserve; 0 = default, 256MiB",
			field: func(c *Config) any { return &c.Limits.FreeBytes },
		},
		{
			path:  "limits.raft_log",
			doc:   "disk for the Raft log; 0 = default, 192MiB",
			field: func(c *Config) any { return &c.Limits.RaftLogBytes },
		},
		{
			path:  "limits.events",
			doc:   "disk for events on their way to the store, at least 256MiB; 0 = default, 4GiB",
			field: func(c *Config) any { return &c.Limits.EventBytes },
		},
	}
}

// numericRange is the allowed range of a numeric setting. Sizes are in bytes, and durations in nanoseconds.
type numericRange struct{ min, max float64 }

// rangeOf returns the allowed range of a setting. It returns false if the setting may have any value of its type. The
// path of a key inside a list entry, such as "speed" in a capture source, is relative to that entry.
func rangeOf(path string) (numericRange, bool) {
	switch path {
	case "speed":
		return numericRange{0, 1000}, true
	case "repeat":
		return numericRange{1, 1_000_000}, true
	case "limits.workers", "workers":
		return numericRange{0, 1024}, true
	case "snaplen":
		return numericRange{0, 262144}, true
	// The memory that each capture worker shares with the kernel.
	case "ring":
		return numericRange{0, 1 << 32}, true
	// The number of leading bytes of a transferred file that rules inspect.
	case "files.keep":
		return numericRange{0, 64 << 20}, true
	case "files.store_bytes", "evidence.bytes":
		return numericRange{0, 1 << 50}, true
	case "files.store_days", "evidence.days":
		return numericRange{0, PeriodDaysMax}, true
	case "assets.days", "vulnerabilities.days":
		return numericRange{observationDaysMin, PeriodDaysMax}, true
	case "files.store_files", "evidence.files":
		return numericRange{0, 10_000_000}, true
	case "evidence.ring", "limits.traffic_memory":
		return numericRange{0, 1 << 34}, true
	// The size of the packets that are saved for one alert.
	case "evidence.cut":
		return numericRange{0, 1 << 28}, true
	case "evidence.before", "evidence.after":
		return numericRange{0, float64(time.Hour)}, true
	// The governor limits the node's use of resources. These are percentages of the processors, the memory and the link
	// to the parent site.
	case "governor.cpu", "governor.memory", "governor.upward":
		return numericRange{0, 100}, true
	// governor.link is the bandwidth of the link to the parent site, in Mbit/s.
	case "governor.link", "console.rate":
		return numericRange{0, 1_000_000}, true
	case "limits.alert_queue":
		return numericRange{0, 10_000_000}, true
	case "history.days", "store.events", "store.logs", "store.alerts":
		return numericRange{0, 36500}, true
	case "limits.spool", "limits.free_disk", "limits.raft_log", "limits.events", "history.quota", "backup.quota":
		return numericRange{0, 1 << 50}, true
	case "store.copy_wait":
		return numericRange{0, float64(time.Minute)}, true
	case "folders.every":
		return numericRange{float64(100 * time.Millisecond), float64(time.Hour)}, true
	case "folders.silence", "folders.keep":
		return numericRange{0, float64(366 * 24 * time.Hour)}, true
	case "folders.max_bytes":
		return numericRange{1 << 20, 1 << 50}, true
	case "backup.every":
		return numericRange{0, float64(31 * 24 * time.Hour)}, true
	// The time within which repeats of an alert are only counted.
	case "capture.fold_window":
		return numericRange{0, float64(24 * time.Hour)}, true
	}
	return numericRange{}, false
}

// secretKeys lists the keys under which users might try to put a secret into the configuration file. It maps each to
// the setting or command to use instead.
var secretKeys = map[string]string{
	"passphrase": "passphrase_file",
	"password":   "passphrase_file",
	"secret":     "passphrase_file",
	"key":        "passphrase_file",
	"token":      "fengsui node init --invite FILE",
}

// Key names one setting for documentation and for command-line flags.
type Key struct {
	Path string // such as log.level
	Env  string // such as FENGSUI_LOG_LEVEL; "" for settings only a file can hold
	Doc  string
}

// NamesFile reports whether the value of a key is the name of a file or directory.
func NamesFile(path string) bool {
	return slices.ContainsFunc(keys(), func(k key[Config]) bool { return k.path == path && k.isFilePath })
}

// IsList reports whether the value of a key is a list of texts, which a command line separates by commas.
func IsList(path string) bool {
	return slices.ContainsFunc(keys(), func(k key[Config]) bool {
		_, isList := k.field(&Config{}).(*[]string)
		return k.path == path && isList
	})
}

// Keys lists every key that a configuration file may hold, in the order of the example configuration. In a path, "[]"
// stands for any entry of a list, and "[name]" for an input of the named transport.
func Keys(transports []logs.Transport) []Key {
	var out []Key
	for _, k := range keys() {
		out = append(out, Key{k.path, envName(k.path), k.doc})
	}
	for _, k := range sourceKeys() {
		out = append(out, Key{sourcesPath + "[]." + k.path, "", k.doc})
	}
	for _, k := range zoneKeys() {
		out = append(out, Key{zonesPath + "[]." + k.path, "", k.doc})
	}
	for _, k := range append(inputKeys(transports), failoverKey(), allowKey()) {
		out = append(out, Key{inputsPath + "[]." + k.path, "", k.doc})
	}
	// A share is an external system to which alerts and events are forwarded.
	for _, k := range shareKeys() {
		out = append(out, Key{sharePath + "[]." + k.path, "", k.doc})
	}
	for _, t := range transports {
		for _, s := range t.New().Settings() {
			out = append(out, Key{inputsPath + "[" + t.Name + "]." + s.Name, "", s.Doc})
		}
	}
	return out
}
