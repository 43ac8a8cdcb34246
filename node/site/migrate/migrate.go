// Package migrate converts a data directory of format 1 to the current format. No other package knows format 1.
//
// The new files are built in migrating/ from copies of the old ones, and checked. Only then do they replace the old
// files, which move to format1/. If a migration is killed before the check, the next run starts over. If it is killed
// after the check, the next run continues moving the files.
//
// Each node migrates independently; federation/cluster explains how the replicas of a site become equal.
//
// The ledger, a site's replicated store, keeps records in hash chains of batches. Each old record becomes its own
// batch, whose hash depends only on the record. A parent site and a child site therefore compute the same hashes for
// the records that both hold.
//
// The old spool holds the records that format 1 could not confirm as committed. They are delivered to the ledger later,
// when the site has a quorum; see [Spool].
package migrate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/config"
	"fengsui/node/storage/format"
)

// Names inside the data directory.
const (
	workDir     = "migrating"
	oldFilesDir = "format1"
	checkedFile = "checked" // in workDir; marks the new files as complete
	copiesDir   = "old"     // in workDir

	stateDir    = "state"
	stateFile   = "state.db"
	raftDir     = "raft"
	spoolDir    = "spool"
	oldSpoolDir = "spool-format1"

	nodeKeyFile = "node.key"
	nodeCrtFile = "node.crt"
	dataKeyFile = "data.key"
	siteKeyFile = "site.key.sealed"
	trustFile   = "trust.pem"
	memberFile  = "member.json"
	startsFile  = "starts"
)

// Config names the directory to migrate.
type Config struct {
	Dir        string
	Site       identity.Site // needed only for a directory whose enrolment was not completed
	Passphrase []byte
	Tables     func(identity.Site) []fsm.Spec // of the current format
	Logger     *slog.Logger                   // nil discards
}

type migration struct {
	Config
	workPath  string
	afterStep func(step string) // lets tests inspect the directory after each step
}

// Run brings a data directory to the current format. It refuses a newer format without changing anything. The caller
// must hold the directory's lock.
func Run(cfg Config) error { return run(cfg, func(string) {}) }

func run(cfg Config, afterStep func(string)) error {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	m := &migration{Config: cfg, workPath: filepath.Join(cfg.Dir, workDir), afterStep: afterStep}
	dirFormat, err := format.Of(cfg.Dir)
	if err != nil {
		return err
	}
	// An earlier run was interrupted after the check, so only the installation remains.
	if exists(filepath.Join(m.workPath, checkedFile)) {
		return m.install()
	}
	if err := os.RemoveAll(m.workPath); err != nil {
		return fmt.Errorf("remove an unfinished migration: %w", err)
	}
	enrolled := exists(filepath.Join(cfg.Dir, nodeCrtFile))
	// There is nothing to migrate if the format is current, or if the directory has neither a certificate nor a site
	// key.
	if dirFormat == format.Current || (!enrolled && !exists(filepath.Join(cfg.Dir, siteKeyFile))) {
		return nil
	}
	keys, err := readKeys(cfg.Dir, cfg.Site, cfg.Passphrase)
	switch {
	case err != nil:
		return err
	case !keys.isFormat1():
		// The files are in the current format already. Only record that in the directory.
		return format.Mark(cfg.Dir)
	case !enrolled: // the directory holds only keys, and the node may be waiting for approval
		return keys.writeSiteKey(filepath.Join(cfg.Dir, siteKeyFile))
	}
	began := time.Now()
	m.Logger.Info("migrating the data directory", "dir", cfg.Dir, "from", 1, "to", format.Current)
	if err := m.build(keys); err != nil {
		err = errors.Join(err, os.RemoveAll(m.workPath))
		return fmt.Errorf(
			"migrate %s from format 1 to %d (it is unchanged, and the earlier release still runs on it): %w", cfg.Dir,
			format.Current, err)
	}
	if err := m.install(); err != nil {
		return fmt.Errorf("migrate %s from format 1 to %d (start again to go on): %w", cfg.Dir, format.Current, err)
	}
	m.Logger.Info("the data directory is migrated; the old files can be deleted",
		"old", filepath.Join(cfg.Dir, oldFilesDir), "took", time.Since(began).Round(time.Millisecond))
	return nil
}

// Needed reports whether the next start will migrate a data directory, as far as the directory can be read. It writes
// nothing.
func Needed(dir string, site identity.Site, passphrase []byte) bool {
	if dirFormat, err := format.Of(dir); err != nil || dirFormat == format.Current {
		return false
	}
	keys, err := readKeys(dir, site, passphrase)
	if err == nil && keys.isFormat1() {
		return true
	}
	// An interrupted installation is continued.
	return exists(filepath.Join(dir, workDir, checkedFile))
}

// build writes and checks the new files.
func (m *migration) build(keys *oldKeys) error {
	// install needs this directory for the old files. os.Remove deletes it only if it is empty, so no earlier backup is
	// lost.
	if oldDir := filepath.Join(m.Dir, oldFilesDir); exists(oldDir) {
		if err := os.Remove(oldDir); err != nil {
			return fmt.Errorf("%s is in the way, move it elsewhere: %w", oldDir, err)
		}
	}
	for _, name := range []string{nodeKeyFile, nodeCrtFile, dataKeyFile, trustFile, memberFile} {
		if err := copyTree(filepath.Join(m.Dir, name), filepath.Join(m.workPath, name)); err != nil {
			return err
		}
	}
	if err := keys.writeSiteKey(filepath.Join(m.workPath, siteKeyFile)); err != nil {
		return err
	}
	cred, err := enrol.Load(m.workPath, m.Passphrase)
	if err != nil {
		return err
	}
	m.afterStep("keys")
	// history describes the end of the old Raft log: its last term and its servers.
	history, err := m.convertLedger(cred)
	if err != nil {
		return err
	}
	if err := m.writeMemberFile(cred.Member, history); err != nil {
		return err
	}
	m.afterStep("membership")
	// The term is saved with the spool. Delivery waits for a later term, when this node has the site's agreed state.
	if err := copySpool(filepath.Join(m.Dir, spoolDir), filepath.Join(m.workPath, oldSpoolDir),
		history.Term); err != nil {
		return err
	}
	m.afterStep("spool")
	if err := durable.WriteFile(filepath.Join(m.workPath, checkedFile), nil, 0o600); err != nil {
		return err
	}
	m.afterStep("checked")
	return nil
}

// writeMemberFile writes the membership file and the start count. Format 1 did not record the key of a site's first
// node, so every node is listed with a zero fingerprint, which means "key not recorded". Until such a node has
// registered its key, the other nodes identify it by its name and certificate.
func (m *migration) writeMemberFile(member enrol.Member, history cluster.History) error {
	member.NodeKeys = enrol.NodeKeys{}
	for _, s := range history.Servers {
		member.NodeKeys[s.Node] = gmcrypto.Fingerprint{}
	}
	// This node joined an existing site, but does not know the names of the other nodes yet. AnyNode is a wildcard for
	// them.
	if len(history.Servers) == 0 && !member.First {
		member.NodeKeys[enrol.AnyNode] = gmcrypto.Fingerprint{}
	}
	b, err := json.MarshalIndent(member, "", "  ")
	if err != nil {
		return fmt.Errorf("encode %s: %w", memberFile, err)
	}
	// The starts file counts how often the node has started. The converted register, which is the site's table of
	// members, records one start for each node, so the file must hold 1 too.
	if err := durable.WriteFile(filepath.Join(m.workPath, startsFile), []byte("1"), 0o600); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(m.workPath, memberFile), append(b, '\n'), 0o600)
}

// install moves the checked files into place. The site's key is removed first and installed last, so that no earlier
// release can start on a mixture of files.
func (m *migration) install() error {
	oldDir := filepath.Join(m.Dir, oldFilesDir)
	if err := durable.EnsureDir(oldDir, 0o700); err != nil {
		return err
	}
	// Move the old files out of the way.
	for _, name := range []string{siteKeyFile, memberFile, startsFile, stateDir, raftDir} {
		if !exists(filepath.Join(m.workPath, name)) { // the new one is in place already
			continue
		}
		if err := m.move(m.Dir, oldDir, name); err != nil {
			return err
		}
	}
	// While the new site key is not installed, the spool directory is still the old one.
	if exists(filepath.Join(m.workPath, siteKeyFile)) {
		if err := m.move(m.Dir, oldDir, spoolDir); err != nil {
			return err
		}
	}
	// Move the new files in.
	for _, name := range []string{oldSpoolDir, raftDir, stateDir, startsFile, memberFile, siteKeyFile} {
		if err := m.move(m.workPath, m.Dir, name); err != nil {
			return err
		}
	}
	if err := format.Mark(m.Dir); err != nil {
		return err
	}
	m.afterStep("format")
	if err := durable.Remove(filepath.Join(m.workPath, checkedFile)); err != nil {
		return err
	}
	m.afterStep("installed")
	return os.RemoveAll(m.workPath)
}

// move moves a file or directory, if it exists.
func (m *migration) move(from, to, name string) error {
	if !exists(filepath.Join(from, name)) {
		return nil
	}
	if err := durable.Move(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
		return err
	}
	if to == m.Dir {
		m.afterStep("new " + name)
	} else {
		m.afterStep("old " + name)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// copyTree copies a file, or a directory with its files. A missing source is not an error.
func copyTree(from, to string) error {
	info, err := os.Stat(from)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.Mode().IsRegular():
		return copyFile(from, to)
	case !info.IsDir():
		return nil
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Name() == "reserve" { // reserved disk space, without content
			continue
		}
		if err := copyTree(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

func copyFile(from, to string) (err error) {
	if err := durable.EnsureDir(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // opened read-only
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err := copySparse(out, in); err != nil {
		return errors.Join(fmt.Errorf("copy %s: %w", from, err), out.Close())
	}
	return out.Close()
}

// copySparse copies a file, leaving holes for zeros, because the log and the state are preallocated.
func copySparse(out *os.File, in io.Reader) error {
	block := make([]byte, 64<<10)
	zeros := make([]byte, 64<<10)
	var at int64
	for {
		n, err := io.ReadFull(in, block)
		if !bytes.Equal(block[:n], zeros[:n]) {
			if _, err := out.WriteAt(block[:n], at); err != nil {
				return err
			}
		}
		at += int64(n)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return out.Truncate(at)
		}
		if err != nil {
			return err
		}
	}
}

// NeededFor is like Needed, for the data directory of a configuration.
func NeededFor(cfg *config.Config) bool {
	pass, err := cfg.Passphrase()
	return err == nil && Needed(cfg.Data, identity.Site(cfg.Site), pass)
}
