package config

import (
	"slices"
	"strings"
	"time"

	"fengsui/capture/zone"
	"fengsui/node/infra/privacy"
)

// key describes one setting: its path in the file, its documentation, its destination field and its validation. The
// type of the pointer that ptr returns determines the value's format: *string, *bool, *int, *int64 (a size), *float64,
// *time.Duration, *[]string, *map[string]string, autoBool or limitValue.
type key[T any] struct {
	path  string
	doc   string
	ptr   func(*T) any
	check func(text string) string // returns "" or the problem and its fix; called for a string or each item of a list
	file  bool                     // the value names a file: relative names are relative to the configuration file
}

// namedKeys returns the table of settings, in the order in which help lists them. It omits the lists of entries, such
// as inputs, and the keys that limitKeys generates.
func namedKeys() []key[Config] {
	return slices.Concat(nodeKeys(), detectionKeys(), analysisKeys(), storageKeys(), consoleKeys(), operationKeys())
}

func nodeKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "site",
			doc:   "GB/T 2260 code of the site this node serves",
			ptr:   func(c *Config) any { return &c.Site },
			check: checkSite,
		},
		{path: "name", doc: "display name of the site", ptr: func(c *Config) any { return &c.Name }, check: checkName},
		{
			path:  "node",
			doc:   "name of this node inside its site",
			ptr:   func(c *Config) any { return &c.Node },
			check: checkNode,
		},
		{
			path:  "data",
			doc:   "data directory",
			ptr:   func(c *Config) any { return &c.Data },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "listen",
			doc:   "UDP address for everything between nodes",
			ptr:   func(c *Config) any { return &c.Listen },
			check: checkListen,
		},
		{
			path:  "advertise",
			doc:   "UDP address other nodes reach this one at",
			ptr:   func(c *Config) any { return &c.Advertise },
			check: checkReachable,
		},
		{
			path:  "parent.via",
			doc:   "UDP addresses of the parent site to use instead of the announced ones",
			ptr:   func(c *Config) any { return &c.Parent.Via },
			check: checkReachable,
		},
		{
			path:  "parent.others",
			doc:   "the same for a new or backup parent, each as SITE=host:port",
			ptr:   func(c *Config) any { return &c.Parent.Others },
			check: checkSiteAddress,
		},
		{
			// A probe only monitors traffic. Its users and cases are at the parent site.
			path: "probe",
			doc:  "this node only watches; people work at the parent site",
			ptr:  func(c *Config) any { return &c.Probe },
		},
		{
			path: "adopt",
			doc:  "sites of other parents may be moved here, or fall back to this one",
			ptr:  func(c *Config) any { return &c.Adopt },
		},
		{
			path:  "accept_unsigned",
			doc:   "sites that went back to a release that does not sign",
			ptr:   func(c *Config) any { return &c.AcceptUnsigned },
			check: checkSite,
		},
		{
			path:  "passphrase_file",
			doc:   "file with the passphrase of this node's private key",
			ptr:   func(c *Config) any { return &c.PassphraseFile },
			check: checkNotEmpty,
			file:  true,
		},
	}
}

func detectionKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "capture.home_net",
			doc:   "HOME_NET of rules",
			ptr:   func(c *Config) any { return &c.HomeNet },
			check: checkNotEmpty,
		},
		{
			path:  "capture.external_net",
			doc:   "EXTERNAL_NET of rules",
			ptr:   func(c *Config) any { return &c.ExternalNet },
			check: checkNotEmpty,
		},
		{
			path:  "capture.vars",
			doc:   "further variables of rules",
			ptr:   func(c *Config) any { return &c.Vars },
			check: checkNotEmpty,
		},
		{
			path: "capture.checksum_validation",
			doc:  "leave packets with wrong checksums out of streams: true, false or auto",
			ptr:  func(c *Config) any { return autoBool{&c.ChecksumValidation, &c.Mirror.ChecksumAuto} },
		},
		{
			path: "capture.vlan_tracking",
			doc:  "VLAN tags tell flows apart: true, false or auto",
			ptr:  func(c *Config) any { return autoBool{&c.Mirror.VLANTracking, &c.Mirror.VLANAuto} },
		},
		{
			path: "capture.zero_length",
			doc:  "take the frame's length where an IP header says 0",
			ptr:  func(c *Config) any { return &c.Mirror.ZeroLength },
		},
		{
			path: "capture.synack_first",
			doc:  "follow TCP sessions whose SYN/ACK is captured before their SYN",
			ptr:  func(c *Config) any { return &c.Mirror.SynAckFirst },
		},
		{
			path: "capture.async_oneside",
			doc:  "follow TCP sessions of which one direction is captured",
			ptr:  func(c *Config) any { return &c.Mirror.AsyncOneside },
		},
		{
			path: "capture.midstream",
			doc:  "follow TCP sessions whose handshake was not captured",
			ptr:  func(c *Config) any { return &c.Mirror.Midstream },
		},
		{
			path: "capture.fold_window",
			doc:  "repeats of one alert inside this time become a count",
			ptr:  func(c *Config) any { return &c.FoldWindow },
		},
		{
			path:  "zones_file",
			doc:   "file with more zones, a line each",
			ptr:   func(c *Config) any { return &c.ZonesFile },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "packs",
			doc:   "directory with more mapping packs",
			ptr:   func(c *Config) any { return &c.Packs },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "sigma_values_file",
			doc:   "file with what placeholders of Sigma rules mean here",
			ptr:   func(c *Config) any { return &c.SigmaValuesFile },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "places_file",
			doc:   "file with the locations of public addresses",
			ptr:   func(c *Config) any { return &c.Places },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "assets_file",
			doc:   "file with the owners of the site's own addresses",
			ptr:   func(c *Config) any { return &c.Assets },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "plan",
			doc:   "emergency plan while none is issued: default, j1, j2, l, or the absolute path of a file",
			ptr:   func(c *Config) any { return &c.Plan },
			check: checkNotEmpty,
		},
		{
			path:  "masking_file",
			doc:   "file with the masking rules for personal data that leaves the site",
			ptr:   func(c *Config) any { return &c.Masking },
			check: checkNotEmpty,
			file:  true,
		},
	}
}

func analysisKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "files.digests",
			doc:   "computed over files: md5, sha1, sha256, sm3",
			ptr:   func(c *Config) any { return &c.Files.Digests },
			check: oneOf("md5", "sha1", "sha256", "sm3"),
		},
		{
			path: "files.keep",
			doc:  "first bytes of a file that rules look at; 0 = default",
			ptr:  func(c *Config) any { return &c.Files.KeepBytes },
		},
		{
			path:  "files.store",
			doc:   "directory for files that rules ask to keep",
			ptr:   func(c *Config) any { return &c.Files.Store },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path: "files.judge",
			doc:  "keep and analyse programs, documents and archives",
			ptr:  func(c *Config) any { return &c.Files.Judge },
		},
		{
			path: "files.store_bytes",
			doc:  "size of that directory; 0 = default",
			ptr:  func(c *Config) any { return &c.Files.StoreBytes },
		},
		{
			path: "files.store_files",
			doc:  "files in that directory; 0 = default",
			ptr:  func(c *Config) any { return &c.Files.StoreFiles },
		},
		{
			path: "websites.loopback",
			doc:  "websites on this machine may be monitored and analysed; for trials",
			ptr:  func(c *Config) any { return &c.Websites.Loopback },
		},
		{
			path:  "evidence.dir",
			doc:   "directory for the packets of each alert",
			ptr:   func(c *Config) any { return &c.Evidence.Dir },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path: "evidence.bytes",
			doc:  "size of that directory; 0 = default",
			ptr:  func(c *Config) any { return &c.Evidence.Bytes },
		},
		{
			path: "evidence.files",
			doc:  "files in that directory; 0 = default",
			ptr:  func(c *Config) any { return &c.Evidence.Files },
		},
		{
			path: "evidence.ring",
			doc:  "recent packets in memory, for each worker; 0 = default",
			ptr:  func(c *Config) any { return &c.Evidence.RingBytes },
		},
		{
			path: "evidence.before",
			doc:  "time kept before an alert; 0 = default",
			ptr:  func(c *Config) any { return &c.Evidence.Before },
		},
		{
			path: "evidence.after",
			doc:  "time kept after an alert; 0 = default",
			ptr:  func(c *Config) any { return &c.Evidence.After },
		},
		{
			path: "evidence.cut",
			doc:  "size of one alert's packets; 0 = default",
			ptr:  func(c *Config) any { return &c.Evidence.CutBytes },
		},
	}
}

func storageKeys() []key[Config] {
	return []key[Config]{
		{
			path: "governor.cpu",
			doc:  "percent of all processors this process may use; 0 = no limit",
			ptr:  func(c *Config) any { return &c.Governor.CPU },
		},
		{
			path: "governor.memory",
			doc:  "percent of the machine's memory; 0 = no limit",
			ptr:  func(c *Config) any { return &c.Governor.Memory },
		},
		{
			path: "governor.link",
			doc:  "bandwidth of the link upward in Mbit/s; 0 = not known",
			ptr:  func(c *Config) any { return &c.Governor.Link },
		},
		{
			path: "governor.upward",
			doc:  "percent of that link uploads may use; 0 = no limit",
			ptr:  func(c *Config) any { return &c.Governor.Upward },
		},
		{
			path: "history.days",
			doc:  "days that records are kept, at least 184",
			ptr:  func(c *Config) any { return &c.History.Days },
		},
		{
			path: "history.quota",
			doc:  "disk for them; 0 = 70 % of the volume",
			ptr:  func(c *Config) any { return &c.History.QuotaBytes },
		},
		{
			path: "backup.every",
			doc:  "time between planned backups; 0s = none",
			ptr:  func(c *Config) any { return &c.Backup.Every },
		},
		{
			path:  "backup.dir",
			doc:   "directory for them",
			ptr:   func(c *Config) any { return &c.Backup.Dir },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path: "backup.parent",
			doc:  "without a directory, a site of one node hands them to its parent",
			ptr:  func(c *Config) any { return &c.Backup.Parent },
		},
		{
			path: "backup.quota",
			doc:  "disk for the backups of each child; 0 = none are taken",
			ptr:  func(c *Config) any { return &c.Backup.Quota },
		},
		{
			path:  "upgrade.keys",
			doc:   "fingerprints of the keys trusted to sign upgrade bundles",
			ptr:   func(c *Config) any { return &c.UpgradeKeys },
			check: checkFingerprint,
		},
		{
			path: "store.off",
			doc:  "keep no events, only the alerts of the ledger: for a very small machine",
			ptr:  func(c *Config) any { return &c.Store.Off },
		},
		{
			path:  "store.url",
			doc:   "VictoriaLogs cluster that keeps events; empty = this node does",
			ptr:   func(c *Config) any { return &c.Store.URL },
			check: checkStoreURL,
		},
		{
			path:  "store.nodes",
			doc:   "storage nodes that keep events, each as host:port; empty = this node does",
			ptr:   func(c *Config) any { return &c.Store.Nodes },
			check: checkStorageNode,
		},
		{
			path:  "store.mirror_nodes",
			doc:   "other storage nodes, which keep a second copy of all events; empty = one copy",
			ptr:   func(c *Config) any { return &c.Store.MirrorNodes },
			check: checkStorageNode,
		},
		{
			path:  "store.key_file",
			doc:   "file with their key, from `fengsui store key`",
			ptr:   func(c *Config) any { return &c.Store.KeyFile },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path: "store.events",
			doc:  "days that flows, transactions and files are kept, at least 184",
			ptr:  func(c *Config) any { return &c.Store.EventDays },
		},
		{
			path: "store.logs",
			doc:  "days that lines of logs are kept, at least 184",
			ptr:  func(c *Config) any { return &c.Store.LogDays },
		},
		{
			path: "store.alerts",
			doc:  "days that alerts are kept in the store, at least 184",
			ptr:  func(c *Config) any { return &c.Store.AlertDays },
		},
		{
			path: "store.quota",
			doc:  "disk for them on this node; 0 = the volume",
			ptr:  func(c *Config) any { return &c.Store.Quota },
		},
		{
			path: "store.copy_off",
			doc:  "keep no copy of this node's logs on another node of the site",
			ptr:  func(c *Config) any { return &c.Store.CopyOff },
		},
		{
			path: "store.copy_wait",
			doc:  "how long a sender's acknowledgement waits for that copy",
			ptr:  func(c *Config) any { return &c.Store.CopyWait },
		},
		{
			path:  "store.adopt",
			doc:   "removed nodes whose logs this node takes over; set it on one node only",
			ptr:   func(c *Config) any { return &c.Store.Adopt },
			check: checkNode,
		},
		{
			// This lists the kinds of personal data that are encrypted in the event store.
			path:  "store.seal",
			doc:   "what is encrypted there: " + strings.Join(privacy.Kinds(), ", "),
			ptr:   func(c *Config) any { return &c.Store.Seal },
			check: oneOf(privacy.Kinds()...),
		},
	}
}

func consoleKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "enforce.mode",
			doc:   "off or nftables",
			ptr:   func(c *Config) any { return &c.Enforce.Mode },
			check: oneOf(EnforceOff, EnforceNftables),
		},
		{
			path:  "enforce.namespace",
			doc:   "host or private",
			ptr:   func(c *Config) any { return &c.Enforce.Namespace },
			check: oneOf(NamespaceHost, NamespacePrivate),
		},
		{
			path:  "console.listen",
			doc:   "TCP address where people log in",
			ptr:   func(c *Config) any { return &c.Console.Listen },
			check: checkOptionalListen,
		},
		{
			path:  "console.clients",
			doc:   "addresses and networks that may connect",
			ptr:   func(c *Config) any { return &c.Console.Clients },
			check: checkNetwork,
		},
		{
			path:  "console.names",
			doc:   "host names and addresses that certificates are made for",
			ptr:   func(c *Config) any { return &c.Console.Names },
			check: checkNotEmpty,
		},
		{
			path:  "console.certificate",
			doc:   "PEM or PKCS#12 file of the unit's own certificate",
			ptr:   func(c *Config) any { return &c.Console.Certificate },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "console.key",
			doc:   "PEM file of its key",
			ptr:   func(c *Config) any { return &c.Console.Key },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "console.tlcp_signing_certificate",
			doc:   "PEM file of the unit's SM2 certificate for signing",
			ptr:   func(c *Config) any { return &c.Console.TLCP.SigningCertificate },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "console.tlcp_signing_key",
			doc:   "PEM file of its key",
			ptr:   func(c *Config) any { return &c.Console.TLCP.SigningKey },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "console.tlcp_encryption_certificate",
			doc:   "PEM file of the unit's SM2 certificate for encryption",
			ptr:   func(c *Config) any { return &c.Console.TLCP.EncryptionCertificate },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "console.tlcp_encryption_key",
			doc:   "PEM file of its key",
			ptr:   func(c *Config) any { return &c.Console.TLCP.EncryptionKey },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path: "console.tlcp_skip_client_certificates",
			doc:  "ask TLCP clients for no certificate; SM2 keys cannot log in then",
			ptr:  func(c *Config) any { return &c.Console.SkipClientCertificates },
		},
		{
			path:  "console.tlcp_client_authorities",
			doc:   "PEM file of the authorities to name when asking for one; left out: any",
			ptr:   func(c *Config) any { return &c.Console.ClientAuthorities },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path:  "console.passphrase_file",
			doc:   "file with the passphrase of the PKCS#12 file and the SM2 keys",
			ptr:   func(c *Config) any { return &c.Console.PassphraseFile },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path: "console.rate",
			doc:  "calls a second of one account; 0 = default",
			ptr:  func(c *Config) any { return &c.Console.Rate },
		},
		{
			path:  "console.directories",
			doc:   "where the console may write backups and exports and read captures",
			ptr:   func(c *Config) any { return &c.Console.Directories },
			check: checkAbsolute,
		},
		{
			path:  "console.log_directories",
			doc:   "where inputs that are made in the console may read log files",
			ptr:   func(c *Config) any { return &c.Console.LogDirectories },
			check: checkAbsolute,
		},
		{
			path: "console.plain",
			doc:  "without TLS, on loopback alone",
			ptr:  func(c *Config) any { return &c.Console.Plain },
		},
	}
}

func operationKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "metrics.listen",
			doc:   "TCP address for Prometheus metrics and health",
			ptr:   func(c *Config) any { return &c.Metrics.Listen },
			check: checkOptionalListen,
		},
		{
			path:  "log.level",
			doc:   "debug, info, warn or error",
			ptr:   func(c *Config) any { return &c.Log.Level },
			check: oneOf("debug", "info", "warn", "error"),
		},
		{
			path:  "log.format",
			doc:   "text or json",
			ptr:   func(c *Config) any { return &c.Log.Format },
			check: oneOf("text", "json"),
		},
		{
			path: "limits.workers",
			doc:  "goroutines that inspect packets; 0 = by the number of cores",
			ptr:  func(c *Config) any { return &c.Limits.Workers },
		},
		{
			path: "limits.traffic_memory",
			doc:  "memory for the traffic being read, at least 16MiB; 0 = 1/32 of the machine's, from 128MiB to 4GiB",
			ptr:  func(c *Config) any { return &c.Limits.TrafficBytes },
		},
		{
			path: "limits.alert_queue",
			doc:  "alerts waiting to be committed; 0 = default",
			ptr:  func(c *Config) any { return &c.Limits.AlertQueue },
		},
		{
			path: "limits.spool",
			doc:  "disk for alerts that wait for a quorum; 0 = default",
			ptr:  func(c *Config) any { return &c.Limits.SpoolBytes },
		},
		{
			path: "limits.free_disk",
			doc:  "free disk below which the ledger takes nothing new; half as much is held in reserve; 0 = default, 256MiB",
			ptr:  func(c *Config) any { return &c.Limits.FreeBytes },
		},
		{
			path: "limits.raft_log",
			doc:  "disk for the Raft log; 0 = default, 192MiB",
			ptr:  func(c *Config) any { return &c.Limits.RaftLogBytes },
		},
		{
			path: "limits.events",
			doc:  "disk for events on their way to the store, at least 256MiB; 0 = default, 4GiB",
			ptr:  func(c *Config) any { return &c.Limits.EventBytes },
		},
	}
}

// sourcesPath is the key of the list of capture sources.
const sourcesPath = "capture.sources"

func sourceKeys() []key[Capture] {
	return []key[Capture]{
		{
			path:  "name",
			doc:   "what the source is called",
			ptr:   func(capture *Capture) any { return &capture.Name },
			check: checkName,
		},
		{
			path:  "pcap",
			doc:   "capture file to replay",
			ptr:   func(capture *Capture) any { return &capture.Pcap },
			check: checkNotEmpty,
			file:  true,
		},
		{
			path: "speed",
			doc:  "1 = as captured, 0 = as fast as possible",
			ptr:  func(capture *Capture) any { return &capture.Speed },
		},
		{path: "repeat", doc: "passes over the file", ptr: func(capture *Capture) any { return &capture.Repeat }},
		{
			path:  "interface",
			doc:   "network interface to watch",
			ptr:   func(capture *Capture) any { return &capture.Interface },
			check: checkInterface,
		},
		{
			path:  "filter",
			doc:   "tcpdump expression: what it refuses is not looked at",
			ptr:   func(capture *Capture) any { return &capture.Filter },
			check: checkFilter,
		},
		{
			path: "workers",
			doc:  "rings and goroutines that share the interface; 0 = limits.workers",
			ptr:  func(capture *Capture) any { return &capture.Workers },
		},
		{
			path: "snaplen",
			doc:  "bytes kept of a frame; 0 = default",
			ptr:  func(capture *Capture) any { return &capture.SnapLen },
		},
		{
			path: "ring",
			doc:  "memory shared with the kernel, for each worker; 0 = default",
			ptr:  func(capture *Capture) any { return &capture.RingBytes },
		},
		{
			path: "promiscuous",
			doc:  "also what is not addressed to this machine",
			ptr:  func(capture *Capture) any { return &capture.Promiscuous },
		},
	}
}

// zonesPath is the key of the list of zones.
const zonesPath = "zones"

// zoneEntry is a zone as written in the file.
type zoneEntry struct {
	name, kind string
	members    []string
}

func zoneKeys() []key[zoneEntry] {
	return []key[zoneEntry]{
		{
			path:  "name",
			doc:   "what the zone is called in events",
			ptr:   func(z *zoneEntry) any { return &z.name },
			check: zone.CheckName,
		},
		{
			path:  "kind",
			doc:   "boundary, management, in-vpc or inter-vpc",
			ptr:   func(z *zoneEntry) any { return &z.kind },
			check: oneOf("boundary", "management", "in-vpc", "inter-vpc"),
		},
		{
			path:  "members",
			doc:   "networks, vlan:N and vni:N",
			ptr:   func(z *zoneEntry) any { return &z.members },
			check: checkZoneMember,
		},
	}
}

// bound is the allowed range of a numeric setting. Settings that boundsOf does not list may have any value of their
// type.
type bound struct{ min, max float64 }

func boundsOf(path string) (bound, bool) {
	switch path {
	case "speed":
		return bound{0, 1000}, true
	case "repeat":
		return bound{1, 1_000_000}, true
	case "limits.workers", "workers":
		return bound{0, 1024}, true
	case "snaplen":
		return bound{0, 262144}, true
	case "ring":
		return bound{0, 1 << 32}, true
	case "files.keep":
		return bound{0, 64 << 20}, true
	case "files.store_bytes", "evidence.bytes":
		return bound{0, 1 << 50}, true
	case "files.store_files", "evidence.files":
		return bound{0, 10_000_000}, true
	case "evidence.ring", "limits.traffic_memory":
		return bound{0, 1 << 34}, true
	case "evidence.cut":
		return bound{0, 1 << 28}, true
	case "evidence.before", "evidence.after":
		return bound{0, float64(time.Hour)}, true
	case "governor.cpu", "governor.memory", "governor.upward":
		return bound{0, 100}, true
	case "governor.link", "console.rate":
		return bound{0, 1_000_000}, true
	case "limits.alert_queue":
		return bound{0, 10_000_000}, true
	case "history.days", "store.events", "store.logs", "store.alerts":
		return bound{0, 36500}, true
	case "limits.spool", "limits.free_disk", "limits.raft_log", "limits.events", "history.quota", "backup.quota":
		return bound{0, 1 << 50}, true
	case "store.copy_wait":
		return bound{0, float64(time.Minute)}, true
	case "backup.every":
		return bound{0, float64(31 * 24 * time.Hour)}, true
	case "capture.fold_window":
		return bound{0, float64(24 * time.Hour)}, true
	}
	return bound{}, false
}

// secretKeys maps keys under which users try to write secrets to the setting to use instead.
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
	return slices.ContainsFunc(keys(), func(k key[Config]) bool { return k.path == path && k.file })
}

// IsList reports whether the value of a key is a list of texts, which a command line separates by commas.
func IsList(path string) bool {
	return slices.ContainsFunc(keys(), func(k key[Config]) bool {
		_, isList := k.ptr(&Config{}).(*[]string)
		return k.path == path && isList
	})
}

// Keys lists every key a file may hold, in the order of the example.
func Keys() []Key {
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
	for _, k := range append(inputKeys(), failoverKey()) {
		out = append(out, Key{inputsPath + "[]." + k.path, "", k.doc})
	}
	for _, k := range shareKeys() {
		out = append(out, Key{sharePath + "[]." + k.path, "", k.doc})
	}
	for _, t := range transports() {
		for _, s := range t.newInput().Settings() {
			out = append(out, Key{inputsPath + "[" + t.name + "]." + s.Name, "", s.Doc})
		}
	}
	return out
}
