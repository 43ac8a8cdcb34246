// Package migrate converts a data directory of format 1 to the current format. No other package knows format 1.
//
// The new files are built in migrating/ from copies of the old ones, and checked. Only then do they take the place of the old files, which move
// to format1/. A migration that is killed before the check begins again; one that is killed after it goes on moving files.
//
// Each node migrates by itself; federation/cluster explains how the replicas of a site become equal. Each old record becomes a batch of its own
// whose hash depends on the record alone, so a parent and a child compute the same chain for whatever part of a lane they hold. The old spool is
// handed to the ledger later, when the site has a quorum: see [Spool].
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
	checkedFile = "checked" // in workDir: the new files are complete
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
	work      string
	afterStep func(step string) // tests look at the directory after each step
}

// Run brings a data directory to the current format, and refuses a newer one unchanged. The caller holds the directory's lock.
func Run(cfg Config) error { return run(cfg, func(string) {}) }

func run(cfg Config, done func(string)) error {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	m := &migration{Config: cfg, work: filepath.Join(cfg.Dir, workDir), afterStep: done}
	declared, err := format.Of(cfg.Dir)
	if err != nil {
		return err
	}
	if exists(filepath.Join(m.work, checkedFile)) {
		return m.install()
	}
	if err := os.RemoveAll(m.work); err != nil {
		return fmt.Errorf("remove an unfinished migration: %w", err)
	}
	enrolled := exists(filepath.Join(cfg.Dir, nodeCrtFile))
	if declared == format.Current || !enrolled && !exists(filepath.Join(cfg.Dir, siteKeyFile)) {
		return nil
	}
	keys, err := readKeys(cfg.Dir, cfg.Site, cfg.Passphrase)
	switch {
	case err != nil:
		return err
	case !keys.isFormat1():
		return format.Mark(cfg.Dir)
	case !enrolled: // it has only its keys, with which it may be waiting for approval
		return keys.writeSiteKey(filepath.Join(cfg.Dir, siteKeyFile))
	}
	began := time.Now()
	m.Logger.Info("migrating the data directory", "dir", cfg.Dir, "from", 1, "to", format.Current)
	if err := m.build(keys); err != nil {
		err = errors.Join(err, os.RemoveAll(m.work))
		return fmt.Errorf("migrate %s from format 1 to %d (it is unchanged, and the earlier release still runs on it): %w", cfg.Dir, format.Current, err)
	}
	if err := m.install(); err != nil {
		return fmt.Errorf("migrate %s from format 1 to %d (start again to go on): %w", cfg.Dir, format.Current, err)
	}
	m.Logger.Info("the data directory is migrated; the old files can be deleted", "old", filepath.Join(cfg.Dir, oldFilesDir), "took", time.Since(began).Round(time.Millisecond))
	return nil
}

// Needed tells whether the next start will migrate a data directory, as far as that can be read. It writes nothing.
func Needed(dir string, site identity.Site, passphrase []byte) bool {
	if declared, err := format.Of(dir); err != nil || declared == format.Current {
		return false
	}
	keys, err := readKeys(dir, site, passphrase)
	return err == nil && keys.isFormat1() || exists(filepath.Join(dir, workDir, checkedFile))
}

// build writes and checks the new files.
func (m *migration) build(keys *oldKeys) error {
	if kept := filepath.Join(m.Dir, oldFilesDir); exists(kept) {
		if err := os.Remove(kept); err != nil {
			return fmt.Errorf("%s is in the way, move it elsewhere: %w", kept, err)
		}
	}
	for _, name := range []string{nodeKeyFile, nodeCrtFile, dataKeyFile, trustFile, memberFile} {
		if err := copyTree(filepath.Join(m.Dir, name), filepath.Join(m.work, name)); err != nil {
			return err
		}
	}
	if err := keys.writeSiteKey(filepath.Join(m.work, siteKeyFile)); err != nil {
		return err
	}
	cred, err := enrol.Load(m.work, m.Passphrase)
	if err != nil {
		return err
	}
	m.afterStep("keys")
	history, err := m.convertLedger(cred)
	if err != nil {
		return err
	}
	if err := m.writeMemberFile(cred.Member, history); err != nil {
		return err
	}
	m.afterStep("membership")
	if err := copySpool(filepath.Join(m.Dir, spoolDir), filepath.Join(m.work, oldSpoolDir), history.Term); err != nil {
		return err
	}
	m.afterStep("spool")
	if err := durable.WriteFile(filepath.Join(m.work, checkedFile), nil, 0o600); err != nil {
		return err
	}
	m.afterStep("checked")
	return nil
}

// writeMemberFile writes the membership file. Format 1 did not record the key of a site's first node; until that node has registered itself, the others
// know it by its name and its certificate.
func (m *migration) writeMemberFile(member enrol.Member, h cluster.History) error {
	member.NodeKeys = enrol.NodeKeys{}
	for _, s := range h.Servers {
		member.NodeKeys[s.Node] = gmcrypto.Fingerprint{}
	}
	if len(h.Servers) == 0 && !member.First {
		member.NodeKeys[enrol.AnyNode] = gmcrypto.Fingerprint{}
	}
	b, err := json.MarshalIndent(member, "", "  ")
	if err != nil {
		return fmt.Errorf("encode %s: %w", memberFile, err)
	}
	if err := durable.WriteFile(filepath.Join(m.work, startsFile), []byte("1"), 0o600); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(m.work, memberFile), append(b, '\n'), 0o600)
}

// install puts the checked files in place. The site's key leaves first and arrives last, so that no earlier release starts on a mixture.
func (m *migration) install() error {
	kept := filepath.Join(m.Dir, oldFilesDir)
	if err := durable.EnsureDir(kept, 0o700); err != nil {
		return err
	}
	for _, name := range []string{siteKeyFile, memberFile, startsFile, stateDir, raftDir} {
		if !exists(filepath.Join(m.work, name)) { // the new one is in place already
			continue
		}
		if err := m.move(m.Dir, kept, name); err != nil {
			return err
		}
	}
	if exists(filepath.Join(m.work, siteKeyFile)) {
		if err := m.move(m.Dir, kept, spoolDir); err != nil {
			return err
		}
	}
	for _, name := range []string{oldSpoolDir, raftDir, stateDir, startsFile, memberFile, siteKeyFile} {
		if err := m.move(m.work, m.Dir, name); err != nil {
			return err
		}
	}
	if err := format.Mark(m.Dir); err != nil {
		return err
	}
	m.afterStep("format")
	if err := durable.Remove(filepath.Join(m.work, checkedFile)); err != nil {
		return err
	}
	m.afterStep("installed")
	return os.RemoveAll(m.work)
}

// move moves a file or directory, if it is there.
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

// copyTree copies a file, or a directory with its files; what does not exist is no error.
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
		if e.Name() == "reserve" { // space that is set aside, without content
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
	defer func() { _ = in.Close() }() // only read
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err := copySparse(out, in); err != nil {
		return errors.Join(fmt.Errorf("copy %s: %w", from, err), out.Close())
	}
	return out.Close()
}

// copySparse leaves holes for zeros: log and state are allocated ahead of their content.
func copySparse(out *os.File, in io.Reader) error {
	block, zeros := make([]byte, 64<<10), make([]byte, 64<<10)
	for at := int64(0); ; {
		n, err := io.ReadFull(in, block)
		if !bytes.Equal(block[:n], zeros[:n]) {
			if _, err := out.WriteAt(block[:n], at); err != nil {
				return err
			}
		}
		if at += int64(n); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return out.Truncate(at)
		}
		if err != nil {
			return err
		}
	}
}

// Due tells whether the next start will migrate the data directory. It changes nothing.
func Due(cfg *config.Config) bool {
	pass, err := cfg.Passphrase()
	return err == nil && Needed(cfg.Data, identity.Site(cfg.Site), pass)
}
