package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/clockguard"
	"fengsui/node/module"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/nodefiles"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/format"
	"fengsui/node/storage/restores"
	"fengsui/node/storage/schema"
)

// restoringFile marks a data directory into which a backup is being restored: what lies there may be begun anew.
const restoringFile = "restoring"

// RecoveryResult tells what a site that began anew has.
type RecoveryResult struct {
	Site     identity.Site `json:"site"`
	Node     string        `json:"node"`
	Through  time.Time     `json:"through"` // the backup, or the last entry this node has applied
	Index    uint64        `json:"index"`
	Revoked  []string      `json:"revoked"`           // nodes of the old site
	Segments int           `json:"segments"`          // restored
	Damaged  []string      `json:"damaged,omitempty"` // segments that the backup has lost

	// Of a restore alone.
	Parent string `json:"parent,omitempty"` // hands back what it has received since the backup
	*nodefiles.Result
}

// RestoreOptions say what is restored.
type RestoreOptions struct {
	From     string // a directory of backups, or one note in it
	Key      string // the recovery key, as a person copied it
	Logger   *slog.Logger
	Progress func(step string)
}

// Restore makes the first node of a site that begins anew from a backup: cfg.Data must hold no node. Run again after an interruption it begins
// again.
func Restore(ctx context.Context, cfg config.Config, opt RestoreOptions) (*RecoveryResult, error) {
	if err := gmcrypto.SelfTest(); err != nil {
		return nil, fmt.Errorf("check the cryptography: %w", err)
	}
	key, err := enrol.ParseRecovery(opt.Key)
	if err != nil {
		return nil, err
	}
	source, err := backup.Open(opt.From)
	if err != nil {
		return nil, err
	}
	if site := identity.Site(cfg.Site); source.Keys.Site != site {
		return nil, fmt.Errorf("this is a backup of %s, and %s is configured for %s", source.Keys.Site, cfg.Data, site)
	}
	opt.Progress(fmt.Sprintf("checking the backup that %s/%s made at %s", source.Keys.Site, source.Node, beijing.Stamp(source.At)))
	sealer, err := source.Verify(key)
	if err != nil {
		return nil, err
	}
	if err := prepareRestoreDir(cfg.Data); err != nil {
		return nil, err
	}
	f, err := fsm.Open(filepath.Join(cfg.Data, format.StateDir), restoreTables(identity.Site(cfg.Site)))
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // a second Close; the first one's error counts
	snapshot, err := source.OpenState()
	if err != nil {
		return nil, err
	}
	if err := f.Restore(snapshot); err != nil {
		return nil, err
	}
	out := &RecoveryResult{Site: source.Keys.Site, Node: cfg.Node, Through: source.At, Result: &nodefiles.Result{}}
	if err := checkNodeNameUnused(f, out.Site, cfg.Node); err != nil {
		return nil, err
	}
	opt.Progress(fmt.Sprintf("copying %d segments", source.Segments))
	n, damaged, err := source.CopySegments(ctx, filepath.Join(cfg.Data, format.ArchiveDir), sealer)
	if err != nil {
		return nil, err
	}
	for _, d := range damaged {
		out.Damaged = append(out.Damaged, d.String())
	}
	out.Segments = n
	opt.Progress("copying observations, files and the configuration")
	merged, err := nodefiles.Restore(source, sealer, &cfg, out.Result)
	if err != nil {
		return nil, err
	}
	if err := out.noteTreePosition(f, &cfg, source, sealer); err != nil {
		return nil, err
	}
	opt.Progress("beginning the site anew")
	commands, err := restoreCommands(source, key, sealer, cfg.Node)
	if err != nil {
		return nil, err
	}
	if err := reinitializeSite(&cfg, f, opt.Logger, out, "the site was restored from a backup", commands...); err != nil {
		return nil, err
	}
	pass, err := merged.Passphrase()
	if err != nil {
		return nil, err
	}
	if err := enrol.Restore(enrol.Config{Dir: cfg.Data, Site: out.Site, Node: cfg.Node, Passphrase: pass, Logger: opt.Logger, Progress: opt.Progress}, source.NewestKeys(key), key); err != nil {
		return nil, err
	}
	if err := clockguard.SetLastKnownTime(cfg.Data, source.At); err != nil {
		return nil, err
	}
	if err := format.Mark(cfg.Data); err != nil {
		return nil, err
	}
	return out, durable.Remove(filepath.Join(cfg.Data, restoringFile))
}

// RestoreDefaults returns what a backup says of the node to be made, as keys of the configuration, so that nobody has to type it again.
func RestoreDefaults(from, recoveryKey string) (map[string]string, error) {
	key, err := enrol.ParseRecovery(recoveryKey)
	if err != nil {
		return nil, err
	}
	source, err := backup.Open(from)
	if err != nil {
		return nil, err
	}
	_, sealer, err := source.Keys.Open(key)
	if err != nil {
		return nil, err
	}
	known := nodefiles.Addresses(source, sealer)
	known["site"] = source.Keys.Site.String()
	return known, nil
}

// restoreTables are the tables of a state that is being restored.
func restoreTables(site identity.Site) []fsm.Spec {
	specs := Specs()
	for _, s := range specs {
		for i, t := range s.Tables {
			if t.Name == schema.TableUsers {
				s.Tables[i].Table = user.RestoreTable{}
			}
		}
	}
	return module.Tables(site, specs)
}

// restoreCommands record the restore in the site's state, and leave account numbers out.
func restoreCommands(source *backup.Copy, key *gmcrypto.PrivateKey, sealer *gmcrypto.Sealer, node string) ([]ledger.Command, error) {
	record := restores.Record{At: time.Now(), Through: source.At, From: source.Node, Node: node}
	for _, keys := range []*enrol.Recoverable{source.Keys, source.NewestKeys(key)} {
		public, _, err := keys.Open(key)
		if err != nil {
			return nil, err
		}
		record.Keys = append(record.Keys, public.Bytes())
	}
	body, err := restores.Body(record, sealer)
	return []ledger.Command{newCommand(docstore.KindChange, body), newCommand(user.KindRules, user.SkipBody())}, err
}

func newCommand(kind uint16, body []byte) ledger.Command {
	c := ledger.Command{Kind: kind, Version: 1, At: time.Now(), Body: body}
	_, _ = rand.Read(c.ID[:]) // never fails
	return c
}

// prepareRestoreDir makes room for a restored state, and touches nothing that a node or a person may have put there.
func prepareRestoreDir(dir string) error {
	if err := format.Check(dir); err != nil {
		return err
	}
	if _, err := enrol.Load(dir, nil); !errors.Is(err, enrol.ErrNotEnrolled) {
		return fmt.Errorf("%s holds a node already: restore into an empty directory", dir)
	}
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return err
	}
	marker := filepath.Join(dir, restoringFile)
	_, err := os.Stat(marker)
	interrupted := err == nil
	for _, name := range []string{format.StateDir, format.RaftDir} {
		path := filepath.Join(dir, name)
		if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
			continue
		}
		if !interrupted {
			return fmt.Errorf("%s is there already: restore into an empty directory", path)
		}
		if err := os.RemoveAll(path); err != nil {
			return fmt.Errorf("begin the restore again: %w", err)
		}
	}
	return durable.WriteFile(marker, []byte("fengsui node restore has not finished: run it again\n"), 0o600)
}

// RecoverQuorum makes a stopped node the only one of its site, with what it has. It is for a site most of whose nodes are gone for ever: what only
// they had is lost, and none of the old nodes may be started again. Without accept it only tells what there is.
func RecoverQuorum(cfg config.Config, log *slog.Logger, accept bool) (*RecoveryResult, error) {
	if err := lockAndMigrate(&cfg, log); err != nil {
		return nil, err
	}
	pass, err := cfg.Passphrase()
	if err != nil {
		return nil, err
	}
	cred, err := enrol.Load(cfg.Data, pass)
	if err != nil {
		return nil, err
	}
	unlock, err := durable.LockDir(cfg.Data)
	if err != nil {
		return nil, err
	}
	defer func() { _ = unlock() }() // the lock ends with the process at the latest
	f, err := fsm.Open(filepath.Join(cfg.Data, format.StateDir), tables(identity.Site(cfg.Site)))
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // a second Close; the first one's error counts
	out := &RecoveryResult{Site: cred.Member.Site, Node: cfg.Node}
	if info, err := os.Stat(filepath.Join(cfg.Data, format.StateDir, "state.db")); err == nil {
		out.Through = info.ModTime() // of the last commit it has seen
	}
	if !accept {
		out.Index, _ = f.Applied()
		_, err := out.recoveryCommands(&cfg, f, "")
		return out, errors.Join(err, f.Close())
	}
	// The file's time is that of the last commit, and others may have led for a while before it.
	record := restores.Record{At: time.Now(), Through: out.Through.Add(-time.Hour), Keys: [][]byte{cred.SiteKey().Public().Bytes()}, Node: cfg.Node}
	body, err := restores.Body(record, cred.Sealer)
	if err != nil {
		return nil, err
	}
	return out, reinitializeSite(&cfg, f, log, out, "the site lost its quorum", newCommand(docstore.KindChange, body))
}

// reinitializeSite begins the site's new life: this node alone.
func reinitializeSite(cfg *config.Config, f *fsm.FSM, log *slog.Logger, out *RecoveryResult, reason string, more ...ledger.Command) error {
	commands, err := out.recoveryCommands(cfg, f, reason)
	if err != nil {
		return err
	}
	advertise := cfg.Advertise
	if advertise == "" {
		advertise = cfg.Listen // what it is reached at is told again when it starts
	}
	if err := cluster.Refound(cluster.Config{Node: cfg.Node, Dir: filepath.Join(cfg.Data, format.RaftDir), Advertise: advertise, FSM: f, Logger: log}, append(commands, more...)...); err != nil {
		return err
	}
	out.Index, _ = f.Applied()
	return f.Close()
}
