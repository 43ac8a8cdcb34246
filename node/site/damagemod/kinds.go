package damagemod

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/asset"
	"fengsui/federation/cluster"
	"fengsui/node/config"
	"fengsui/node/infra/clockguard"
	"fengsui/node/site/mesh"
	"fengsui/node/storage/datadir"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// These are the names of the kinds of file whose loss or damage is reported. lossTexts describes the consequences of
// losing each kind. The less obvious kinds are:
//
// The ledger is the site's replicated database, and the spool holds alerts that wait to enter it. The journal holds
// events that wait for the event store, and a manifest is the signature that proves events unchanged. A position
// records how far a log input or a forwarder has read. Observations are discovered assets, vulnerabilities, and the
// states of hosts and websites. Evidence is the packets kept for an alert. The archive holds old ledger records, and a
// baseline is the normal behaviour that detection has learnt.
const (
	kindKeys          = "keys"
	kindSettings      = "settings"
	kindLedger        = mesh.KindLedger
	kindSpool         = "spool"
	kindArchive       = "archive"
	kindObservations  = "observations"
	kindIntel         = "intelligence"
	kindJournal       = "journal"
	kindManifest      = "manifest"
	kindStore         = "store"
	kindGaps          = "gaps"
	kindPosition      = "position"
	kindBaseline      = "baseline"
	kindEvidence      = "evidence"
	kindEvidenceIndex = "evidence index"
	kindBackups       = "backups"
	kindRelease       = "release"
	kindCache         = "cache"
)

const (
	stateFile    = format.StateDir + "/state.db"
	releasesFile = "releases/state.json"
)

func configKind() datadir.Kind {
	return datadir.Kind{Name: kindSettings, Patterns: []string{config.FileName}, Form: datadir.Copied, UserEdited: true}
}

// kinds lists every file that a node writes into its data directory. A new file needs an entry here, or the test that
// damages each file fails.
//
// In each entry, Form says how the files change in normal use; for example, a Copied file is replaced as a whole and
// has a spare copy. Permanent files are not expected to disappear, and RemovedInOrder files go in name order.
// Essential files are needed to start, and Harmless ones can be lost without losing data. CheckedRarely files are
// checked only once a minute. WrittenUnlocked files are also written while the node is stopped.
//
// Valid checks a file's content. DetectsDamage means that Valid notices every truncation. For a database, it instead
// means that the code that opens the file moves it aside if it is unreadable.
//
// A damaged file is normally moved aside at once. An InUse file is moved only at the next start. A KeepInPlace file is
// not moved, so that its package can salvage it. MoveAside replaces the default way of moving a file.
func kinds(cfg *config.Config) []datadir.Kind {
	raft := filepath.Join(cfg.Data, format.RaftDir)
	dropLog := func(string) (string, error) { return cluster.DropLog(raft) }
	dropSnapshot := func(name string) (string, error) { return cluster.DropSnapshot(raft, path.Base(path.Dir(name))) }
	const copied, immutable, database = datadir.Copied, datadir.Immutable, datadir.Database
	return slices.Concat([]datadir.Kind{
		configKind(),
		{
			Name:          kindKeys,
			Patterns:      globs("node.key", "node.crt", "trust.pem"),
			Form:          copied,
			Permanent:     true,
			Essential:     true,
			Valid:         isCompletePEM,
			DetectsDamage: true,
		},
		{
			Name:      kindKeys,
			Patterns:  globs("data.key", "site.key.sealed"),
			Form:      copied,
			Permanent: true,
			Essential: true,
		},
		{
			Name:          kindKeys,
			Patterns:      globs("member.json"),
			Form:          copied,
			Permanent:     true,
			Essential:     true,
			Valid:         json.Valid,
			DetectsDamage: true,
		},
		{Name: kindKeys, Patterns: globs("recovery.pub"), Form: copied, Permanent: true},
		{
			Name:      kindCache,
			Patterns:  globs(format.File, mesh.StartsFile),
			Form:      copied,
			Permanent: true,
			Valid:     isNumber,
		},
		{
			Name:          kindCache,
			Patterns:      globs(mesh.NodesFile),
			Form:          copied,
			Permanent:     true,
			Valid:         json.Valid,
			DetectsDamage: true,
		},
		{
			Name:          kindSettings,
			Patterns:      globs("settings.json"),
			Form:          copied,
			Permanent:     true,
			Valid:         json.Valid,
			DetectsDamage: true,
		},
		{Name: kindSettings, Patterns: globs("settings.d/*"), Form: copied, Valid: isText},
		// This marker exists from `node init` until the site's own detection policy is in the ledger.
		{Name: kindSettings, Patterns: globs("new-site"), KeepInPlace: true},

		{
			Name:          kindLedger,
			Patterns:      globs(stateFile),
			Form:          database,
			Permanent:     true,
			InUse:         true,
			DetectsDamage: true,
		},
		{
			Name:      kindLedger,
			Patterns:  globs("raft/log/wal-meta.db"),
			Form:      database,
			Permanent: true,
			InUse:     true,
			MoveAside: dropLog,
		},
		{
			Name:           kindLedger,
			Patterns:       globs("raft/log/*.wal"),
			RemovedInOrder: true,
			Replaces:       replacesSegment,
			InUse:          true,
			MoveAside:      dropLog,
		},
		{
			Name:          kindLedger,
			Patterns:      globs("raft/snapshots/*/*"),
			Form:          immutable,
			CheckedRarely: true,
			InUse:         true,
			MoveAside:     dropSnapshot,
		},
		{Name: kindSpool, Patterns: globs("spool/*.seg"), Form: datadir.Appended, KeepInPlace: true},
		{Name: kindSpool, Patterns: globs("spool-format1/*"), KeepInPlace: true, CheckedRarely: true},
		{Name: kindArchive, Patterns: globs("archive/??/*"), Form: immutable, CheckedRarely: true, KeepInPlace: true},

		{Name: kindObservations, Patterns: globs("shelves.db"), Form: database, Permanent: true, InUse: true},
		{Name: kindIntel, Patterns: globs("intel/*"), Form: immutable, CheckedRarely: true},
		{
			Name:      kindBaseline,
			Patterns:  globs("addresses"), // the time at which each address was first seen
			Permanent: true,
			Valid:     func(b []byte) bool { _, err := asset.DecodeSeen(b); return err == nil },
		},
		// The file "business" belongs to the audit of business applications.
		{Name: kindBaseline, Patterns: globs("baselines", "business"), Permanent: true},
	}, eventKinds(cfg), cacheKinds())
}

// eventKinds lists the files of events, evidence, backups and releases.
func eventKinds(cfg *config.Config) []datadir.Kind {
	return []datadir.Kind{
		{
			Name:           kindJournal,
			Patterns:       globs("events/*.events"),
			RemovedInOrder: true,
			CheckedRarely:  true,
			KeepInPlace:    true,
		},
		{
			Name:          kindManifest,
			Patterns:      globs("events/*.manifest", "store/*/manifests/*"),
			CheckedRarely: true,
			KeepInPlace:   true,
		},
		{
			Name:          kindPosition,
			Patterns:      globs("events/*.position"),
			Form:          datadir.Copied,
			Permanent:     true,
			CheckedRarely: true,
			Valid:         json.Valid,
			DetectsDamage: true,
		},
		{
			Name:          kindPosition,
			Patterns:      globs("events/*.alerts"),
			Form:          datadir.Copied,
			Permanent:     true,
			CheckedRarely: true,
			Valid:         isTextLine,
			DetectsDamage: true,
		},
		{
			Name:          kindPosition,
			Patterns:      globs("positions/*"),
			Permanent:     true,
			CheckedRarely: true,
			Valid:         isValidPosition,
		},
		{
			Name:          kindStore,
			Patterns:      globs("store/*/data/partitions/????????"),
			Form:          datadir.Folder,
			CheckedRarely: true,
			Expired:       func(name string) bool { return dayExpired(cfg, name) },
		},
		{Name: kindGaps, Patterns: globs("gaps/periods"), CheckedRarely: true, KeepInPlace: true},

		{
			Name:          kindEvidence,
			Patterns:      globs("evidence/*.pcapng", "evidence/*.sealed"),
			Form:          datadir.Immutable,
			MaxFiles:      10000, // only this many files are watched, the last by name
			CheckedRarely: true,
			KeepInPlace:   true,
		},
		{Name: kindEvidenceIndex, Patterns: globs("evidence/index"), CheckedRarely: true, KeepInPlace: true},
		{
			Name:          kindBackups,
			Patterns:      globs("backups/*/*.backup", "backups/*/*.state", "backups/*/segments/??/*"),
			Form:          datadir.Immutable,
			CheckedRarely: true,
		},
		{Name: kindRelease, Patterns: globs(releasesFile), WrittenUnlocked: true, Valid: json.Valid},
		{
			Name:            kindCache,
			Patterns:        globs("releases/installation.json"),
			Harmless:        true,
			WrittenUnlocked: true,
			Valid:           json.Valid,
		},
		{
			Name:          kindRelease,
			Patterns:      globs("releases/fengsui-*"),
			Form:          datadir.Immutable,
			CheckedRarely: true,
			InUse:         true,
		},
	}
}

// cacheKinds lists the files that can be lost without losing any data.
func cacheKinds() []datadir.Kind {
	return []datadir.Kind{
		{Name: kindCache, Patterns: globs("cases.db"), Form: datadir.Database, Harmless: true, InUse: true},
		{Name: kindCache, Patterns: globs("blobs/*"), Form: datadir.Immutable, CheckedRarely: true, Harmless: true},
		// These are compressed copies of the logs of the site's nodes. The nodes compare these files with each other,
		// so they need no check here.
		{Name: kindCache, Patterns: globs("copies/*/*"), CheckedRarely: true, Harmless: true, KeepInPlace: true},
		// The same holds for the copies of packets and files.
		{
			Name: kindCache, Patterns: globs(format.KeptCopiesDir+"/*/*/*", "evidence/"+format.CopyMarkerFile),
			CheckedRarely: true, Harmless: true, KeepInPlace: true,
		},
		// This file lists the addresses from which nodes connected recently.
		{
			Name: kindCache, Patterns: globs("known-addresses", mesh.LevelFile),
			Harmless: true, Valid: isText,
		},
		{Name: kindCache, Patterns: globs("backups.json", clockguard.FileName), Harmless: true, Valid: json.Valid},
		{Name: kindCache, Patterns: globs("store/*/counts/*.json", "gaps/*/counts/*.json"), Harmless: true, Valid: json.Valid},
		// This file counts the records that are only in memory, because the disk is too full to spool them.
		{Name: kindCache, Patterns: globs("spool/exposed"), Harmless: true},
	}
}

func isText(b []byte) bool { return bytes.IndexByte(b, 0) < 0 }

func isTextLine(b []byte) bool { return isText(b) && bytes.HasSuffix(b, []byte("\n")) }

func isNumber(b []byte) bool {
	// A byte order mark and white space around the number are tolerated.
	_, err := strconv.ParseUint(strings.TrimSpace(strings.TrimPrefix(string(b), "\ufeff")), 10, 64)
	return err == nil
}

// isValidPosition accepts any read position that a log input may have written. Most inputs write JSON.
func isValidPosition(b []byte) bool {
	if bytes.HasPrefix(b, []byte(`{"`)) {
		return json.Valid(b)
	}
	// Other formats cannot be validated, so only a file that has been overwritten with zeros is rejected. Up to eight
	// zero bytes are accepted as a position.
	return len(b) <= 8 || bytes.Count(b, []byte{0}) < len(b)
}

// isCompletePEM reports whether b is text with at least one PEM block, and every block that begins can be decoded.
func isCompletePEM(b []byte) bool {
	blocks, rest := 0, b
	for {
		var block *pem.Block
		block, rest = pem.Decode(rest)
		if block == nil {
			return isText(b) && blocks > 0 && blocks == bytes.Count(b, []byte("-----BEGIN"))
		}
		blocks++
	}
}

// dayExpired reports whether a day of the event store, store/CLASS/data/partitions/DAY, may legitimately be missing,
// because of its age or because an operator has moved it.
func dayExpired(cfg *config.Config, name string) bool {
	parts := strings.Split(name, "/")
	class, day := parts[1], parts[len(parts)-1]
	began, err := time.Parse("20060102", day)
	_, quarantineErr := os.Stat(filepath.Join(cfg.Data, format.StoreDir, class, "quarantine", day))
	const legalDays = 184 // the legally required retention, which applies regardless of the configuration
	days := max(legalDays,
		map[string]int{"events": cfg.Store.EventDays, "logs": cfg.Store.LogDays, "alerts": cfg.Store.AlertDays}[class])
	notADate := err != nil
	quarantined := quarantineErr == nil
	noLocalStore := cfg.Store.Off || cfg.Store.IsExternal()
	// The site's retention may be shorter than that of cfg.
	wasDeleted := victorialogs.HasExpired(filepath.Join(cfg.Data, format.StoreDir, class), day)
	if notADate || quarantined || noLocalStore || wasDeleted {
		return true
	}
	// The day may be removed once it is within a day of the end of its retention.
	return time.Since(began) > time.Duration(days-1)*24*time.Hour
}

// globs lists the patterns of a kind.
func globs(patterns ...string) []string { return patterns }

// replacesSegment recognises a Raft log whose last entries a new leader has overwritten. The log then deletes their
// segments, and begins a newer one at the same index or before it. Both numbers in a name have a fixed width.
func replacesSegment(present, missing string) bool {
	presentIndex, presentID, _ := strings.Cut(present, "-")
	missingIndex, missingID, _ := strings.Cut(missing, "-")
	return path.Ext(present) == ".wal" && presentID > missingID && presentIndex <= missingIndex
}
