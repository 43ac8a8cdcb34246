package config

import (
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/infra/privacy"
)

// storageKeys returns the settings for resource limits (the governor), the history of the ledger (the site's replicated
// database), backups, upgrades and the event store.
//
// Each doc is a help text for users. The minimum of 184 days in those texts is HistoryDaysMin, the legally required
// retention. isFilePath marks a value that is a path, which may be relative to the configuration file.
func storageKeys() []key[Config] {
	return append([]key[Config]{
		{
			path:  "governor.cpu",
			doc:   "percent of all processors this process may use; 0 = no limit",
			field: func(c *Config) any { return &c.Governor.CPU },
		},
		{
			path:  "governor.memory",
			doc:   "percent of the machine's memory; 0 = no limit",
			field: func(c *Config) any { return &c.Governor.Memory },
		},
		{
			// This is the bandwidth of the link to the parent site.
			path:  "governor.link",
			doc:   "bandwidth of the link upward in Mbit/s; 0 = not known",
			field: func(c *Config) any { return &c.Governor.Link },
		},
		{
			path:  "governor.upward",
			doc:   "percent of that link uploads may use; 0 = no limit",
			field: func(c *Config) any { return &c.Governor.Upward },
		},
		{
			path:  "history.days",
			doc:   "days that records are kept, at least 184",
			field: func(c *Config) any { return &c.History.Days },
			kind:  uservalue.Days,
		},
		{
			// This limits the disk space for the ledger's history.
			path:  "history.quota",
			doc:   "disk for them; 0 = 70 % of the volume",
			field: func(c *Config) any { return &c.History.QuotaBytes },
		},
		{
			path:  "backup.every",
			doc:   "time between planned backups; 0s = none",
			field: func(c *Config) any { return &c.Backup.Every },
		},
		{
			// This is the directory to which backups are written.
			path:       "backup.dir",
			doc:        "directory for them",
			field:      func(c *Config) any { return &c.Backup.Dir },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:  "backup.parent",
			doc:   "without a directory, the site hands them to its parent; otherwise they stay on this machine",
			field: func(c *Config) any { return &c.Backup.Parent },
		},
		{
			// This limits the disk space for the backups that each child site sends here. 0 accepts none.
			path:  "backup.quota",
			doc:   "disk for the backups of each child; 0 = none are taken; if it is not set, at least their share of half the disk",
			field: func(c *Config) any { return &c.Backup.Quota },
		},
		{
			path:  "backup.events",
			doc:   "events in planned backups: all (logs, traffic, kept packets and files), logs or none",
			field: func(c *Config) any { return &c.Backup.Events },
			check: oneOf(BackupAllEvents, BackupLogsOnly, BackupNoEvents),
		},
		{
			path:  "backup.shared_disk",
			doc:   "copy events also if backup.dir is on the volume of the data or of the system",
			field: func(c *Config) any { return &c.Backup.SharedDisk },
		},
		{
			path:  "upgrade.keys",
			doc:   "fingerprints of the keys trusted to sign upgrade bundles",
			field: func(c *Config) any { return &c.UpgradeKeys },
			check: checkFingerprint,
		},
	}, eventStoreKeys()...)
}

func eventStoreKeys() []key[Config] {
	return []key[Config]{
		{
			path:  "store.off",
			doc:   "keep no events, only the alerts of the ledger: for a very small machine",
			field: func(c *Config) any { return &c.Store.Off },
		},
		{
			path:  "store.url",
			doc:   "VictoriaLogs cluster that keeps events; empty = this node does",
			field: func(c *Config) any { return &c.Store.URL },
			check: checkStoreURL,
		},
		{
			path:  "store.nodes",
			doc:   "storage nodes that keep events, each as host:port; empty = this node does",
			field: func(c *Config) any { return &c.Store.Nodes },
			check: checkStorageNode,
		},
		{
			path:  "store.mirror_nodes",
			doc:   "other storage nodes, which keep a second copy of all events; empty = one copy",
			field: func(c *Config) any { return &c.Store.MirrorNodes },
			check: checkStorageNode,
		},
		{
			// This names the file that holds the key for the storage nodes.
			path:       "store.key_file",
			doc:        "file with their key, from `fengsui store key`",
			field:      func(c *Config) any { return &c.Store.KeyFile },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:  "store.events",
			doc:   "days that flows, transactions and files are kept, at least 184",
			field: func(c *Config) any { return &c.Store.EventDays },
			kind:  uservalue.Days,
		},
		{
			path:  "store.logs",
			doc:   "days that lines of logs are kept, at least 184",
			field: func(c *Config) any { return &c.Store.LogDays },
			kind:  uservalue.Days,
		},
		{
			path:  "store.alerts",
			doc:   "days that alerts are kept in the store, at least 184",
			field: func(c *Config) any { return &c.Store.AlertDays },
			kind:  uservalue.Days,
		},
		{
			// This limits the disk space of this node's own event store. 0 allows the whole volume.
			path:  "store.quota",
			doc:   "disk for them on this node; 0 = the volume",
			field: func(c *Config) any { return &c.Store.Quota },
		},
		{
			path:  "store.copy_off",
			doc:   "keep no copy of this node's logs, packets and files on another node of the site",
			field: func(c *Config) any { return &c.Store.CopyOff },
		},
		{
			// This is how long the acknowledgement of received logs waits for their copy on another node.
			path:  "store.copy_wait",
			doc:   "how long a sender's acknowledgement waits for that copy",
			field: func(c *Config) any { return &c.Store.CopyWait },
		},
		{
			path:  "store.adopt",
			doc:   "removed nodes whose logs, packets and files this node takes over; set it on one node only",
			field: func(c *Config) any { return &c.Store.Adopt },
			check: checkNode,
		},
		{
			// This lists the kinds of personal data that are encrypted in the event store.
			path:  "store.seal",
			doc:   "what is encrypted there: " + strings.Join(privacy.Kinds(), ", "),
			field: func(c *Config) any { return &c.Store.Seal },
			check: oneOf(privacy.Kinds()...),
		},
	}
}
