package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/auth/enrol"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/clockguard"
	"fengsui/node/module"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/eventbackup"
	"fengsui/node/site/backup/nodefiles"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/format"
	"fengsui/node/storage/restores"
	"fengsui/node/storage/schema"
)

// restoringFile marks a data directory into which a backup is being restored. If a restore finds this file, an earlier
// restore was interrupted, and its partial state may be deleted.
const restoringFile = "restoring"

// RecoveryResult describes a site after Restore or RecoverQuorum. Index is the index of the last Raft entry applied to
// its state.
type RecoveryResult struct {
	Site     identity.Site `json:"site"`
	Node     string        `json:"node"`
	DataAsOf time.Time     `json:"through"` // time of the backup, or of the last entry that this node applied
	Index    uint64        `json:"index"`
	Revoked  []string      `json:"revoked"`           // nodes of the old site, whose membership is revoked
	Segments int           `json:"segments"`          // number of segments (files of archived history) restored
	Damaged  []string      `json:"damaged,omitempty"` // segments that are damaged in the backup

	// The remaining fields are set only by Restore. Parent is the parent site, which sends back the data that it has
	// received since the backup.
	Parent string `json:"parent,omitempty"`
	// EventDays is the number of restored days of each class of events.
	EventDays map[string]int `json:"event_days,omitempty"`
	// Kept is the number of restored files of the classes "packets" and "files".
	Kept map[string]int `json:"kept,omitempty"`
	*nodefiles.Result
}

// RestoreOptions configures Restore.
type RestoreOptions struct {
	From      string // a directory of backups, or the manifest file of one backup in it
	Key       string // the recovery key, as the operator entered it
	Logger    *slog.Logger
	Progress  func(step string)
	ListenTCP bool     // as in InitOptions
	Engine    []string // as in Options
}

// Restore rebuilds a site from a backup, with this node as its first node. cfg.Data must not hold a node. If it is run
// again after an interruption, it starts over.
func Restore(ctx context.Context, cfg config.Config, opt RestoreOptions) (*RecoveryResult, error) {
	if err := gmcrypto.SelfTest(); err != nil {
		return nil, fmt.Errorf("check the cryptography: %w", err)
	}
	recoveryKey, err := enrol.ParseRecovery(opt.Key)
	if err != nil {
		return nil, err
	}
	backupCopy, err := backup.Open(opt.From)
	if err != nil {
		return nil, err
	}
	if site := identity.Site(cfg.Site); backupCopy.Keys.Site != site {
		return nil, fmt.Errorf("this is a backup of %s, and %s is configured for %s", backupCopy.Keys.Site, cfg.Data,
			site)
	}
	opt.Progress(fmt.Sprintf("checking the backup that %s/%s made at %s", backupCopy.Keys.Site, backupCopy.Node,
		beijing.Stamp(backupCopy.At)))
	// Verify checks the backup, and returns the sealer that decrypts the site's records.
	sealer, err := backupCopy.Verify(recoveryKey)
	if err != nil {
		return nil, err
	}
	if err := prepareRestoreDir(cfg.Data); err != nil {
		return nil, err
	}
	state, err := fsm.Open(filepath.Join(cfg.Data, format.StateDir), restoreTables(identity.Site(cfg.Site)))
	if err != nil {
		return nil, err
	}
	// This Close is for the error paths. On success, reinitializeSite closes the state and reports the error.
	defer func() { _ = state.Close() }()
	snapshot, err := backupCopy.OpenState()
	if err != nil {
		return nil, err
	}
	if err := state.Restore(snapshot); err != nil {
		return nil, err
	}
	out := &RecoveryResult{
		Site:     backupCopy.Keys.Site,
		Node:     cfg.Node,
		DataAsOf: backupCopy.At,
		Result:   &nodefiles.Result{},
	}
	if err := checkNodeNameUnused(state, out.Site, cfg.Node); err != nil {
		return nil, err
	}
	opt.Progress(fmt.Sprintf("copying %d segments", backupCopy.Segments))
	segmentCount, damaged, err := backupCopy.CopySegments(ctx, filepath.Join(cfg.Data, format.ArchiveDir), sealer)
	if err != nil {
		return nil, err
	}
	for _, d := range damaged {
		out.Damaged = append(out.Damaged, d.String())
	}
	out.Segments = segmentCount
	opt.Progress("copying observations, files and the configuration")
	restoredConfig, err := nodefiles.Restore(backupCopy, sealer, &cfg, out.Result)
	if err != nil {
		return nil, err
	}
	// Add the site's parent to the result, and the consequences of the restore for the parent, the children and the
	// site's other nodes.
	if err := out.noteTreePosition(state, &cfg, backupCopy, sealer); err != nil {
		return nil, err
	}
	opt.Progress("beginning the site anew")
	commands, err := restoreCommands(backupCopy, recoveryKey, sealer, cfg.Node)
	if err != nil {
		return nil, err
	}
	if err := reinitializeSite(&cfg, state, opt.Logger, out, "the site was restored from a backup",
		commands...); err != nil {
		return nil, err
	}
	passphrase, err := restoredConfig.Passphrase()
	if err != nil {
		return nil, err
	}
	// Restore the credentials from the newest backup, even if the data comes from an older one. The site may have
	// changed its key in between, and other sites accept only the latest key.
	if err := enrol.Restore(enrol.Config{
		Dir:        cfg.Data,
		Site:       out.Site,
		Node:       cfg.Node,
		Passphrase: passphrase,
		Logger:     opt.Logger,
		Progress:   opt.Progress,
		ListenTCP:  opt.ListenTCP,
	}, backupCopy.NewestKeys(recoveryKey), recoveryKey); err != nil {
		return nil, err
	}
	// The clock guard detects jumps of the system clock. It starts from the time of the backup, because this machine's
	// clock has not been checked.
	if err := clockguard.SetLastKnownTime(cfg.Data, backupCopy.At); err != nil {
		return nil, err
	}
	// Record that the data directory has the current format.
	if err := format.Mark(cfg.Data); err != nil {
		return nil, err
	}
	if err := durable.Remove(filepath.Join(cfg.Data, restoringFile)); err != nil {
		return nil, err
	}
	// Events, packets and files come last, so that the site is whole even if they cannot be restored. The restored credentials
	// have the newest data keys, which those that are younger than the state may need.
	cred, err := enrol.Load(cfg.Data, passphrase)
	if err != nil {
		out.AddMissing("events", "%v", err)
		return out, nil
	}
	vault := sealfile.Vault{Sealer: cred.Sealer}
	if stores := eventbackup.ListStores(backupCopy.Dir()); len(stores) > 0 {
		opt.Progress("copying logs and traffic events")
		out.restoreEvents(ctx, stores, cfg.Data, opt.Engine, vault)
	}
	out.restoreKept(ctx, backupCopy.Dir(), restoredConfig, vault)
	return out, nil
}

// restoreEvents restores the backed-up event stores, and notes in r what could not be restored.
func (r *RecoveryResult) restoreEvents(
	ctx context.Context, stores []string, data string, engine []string, vault sealfile.Vault,
) {
	r.Missing = slices.DeleteFunc(r.Missing, func(n nodefiles.Note) bool { return n.Topic == "events" })
	var problems []error
	r.EventDays, problems = eventbackup.Restore(ctx, stores, data, engine, vault)
	for _, problem := range problems {
		r.AddMissing("events", "%v", problem)
	}
}

// restoreKept restores the kept packets and the extracted files, and notes in r what the backup lacks.
func (r *RecoveryResult) restoreKept(ctx context.Context, backupDir string, cfg *config.Config, vault sealfile.Vault) {
	restore := func(class, topic, dir string) int {
		count, problems := eventbackup.RestoreKept(ctx, backupDir, class, dir, vault)
		for _, problem := range problems {
			r.AddMissing(topic, "%v", problem)
		}
		return count
	}
	packets := restore(config.ClassPackets, "evidence", cmp.Or(cfg.Evidence.Dir, filepath.Join(cfg.Data, format.EvidenceDir)))
	files := restore(config.ClassFiles, "files.store", cfg.Files.Store)
	if packets+files > 0 {
		r.Kept = map[string]int{config.ClassPackets: packets, config.ClassFiles: files}
	}
	if packets < r.PacketsBefore {
		r.AddMissing("evidence", "%d files with the packets behind alerts", r.PacketsBefore-packets)
	}
	if files < r.FilesBefore {
		r.AddMissing("files.store", "%d files kept from the traffic; the reports about them are back", r.FilesBefore-files)
	}
}

// RestoreDefaults returns configuration keys for the restored node, taken from the backup, so that the operator need
// not enter them again.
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
	defaults := nodefiles.Addresses(source, sealer)
	defaults["site"] = source.Keys.Site.String()
	return defaults, nil
}

// restoreTables returns the table definitions for the state machine during a restore.
func restoreTables(site identity.Site) []fsm.Spec {
	specs := Specs()
	for _, s := range specs {
		for i, t := range s.Tables {
			if t.Name == schema.TableUsers {
				// This variant of the users table applies the command that skips account numbers; see restoreCommands.
				s.Tables[i].Table = user.RestoreTable{}
			}
		}
	}
	return module.Tables(site, specs)
}

// restoreCommands returns two ledger commands. The first records the restore, with the site's public keys from this
// backup and from the newest backup.
//
// The second command skips a range of account numbers. Accounts that were created after the backup are lost, but the
// audit trails of the sites above still refer to their numbers. Reusing such a number would attribute those entries to
// a different user.
func restoreCommands(
	source *backup.Copy, key *gmcrypto.PrivateKey, sealer *gmcrypto.Sealer, node string,
) ([]ledger.Command, error) {
	record := restores.Record{At: time.Now(), CompleteThrough: source.At, LostNode: source.Node, Node: node}
	for _, keys := range []*enrol.Recoverable{source.Keys, source.NewestKeys(key)} {
		publicKey, _, err := keys.Open(key)
		if err != nil {
			return nil, err
		}
		record.Keys = append(record.Keys, publicKey.Bytes())
	}
	body, err := restores.EncodeCommand(record, sealer)
	return []ledger.Command{
		newCommand(docstore.KindChange, body), newCommand(user.KindRules, user.SkipNumbersCommand()),
	}, err
}

func newCommand(kind uint16, body []byte) ledger.Command {
	c := ledger.Command{Kind: kind, Version: 1, At: time.Now(), Body: body}
	_, _ = rand.Read(c.ID[:]) // never fails
	return c
}

// prepareRestoreDir prepares dir for a restored state. It deletes only the leftovers of an interrupted restore, never
// the data of a node or an operator.
func prepareRestoreDir(dir string) error {
	// Refuse a directory of a newer release.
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

// RecoverQuorum makes a stopped node the only node of its site, with the data that it has. It is for a site that has
// permanently lost most of its nodes. Data that only those nodes had is lost, and none of them may be started again.
// Unless confirmed is set, it changes nothing and only reports the node's state.
func RecoverQuorum(cfg config.Config, log *slog.Logger, confirmed bool) (*RecoveryResult, error) {
	// lockAndMigrate holds the directory's lock only while it migrates the data, so the lock is taken again below.
	if err := lockAndMigrate(&cfg, log); err != nil {
		return nil, err
	}
	passphrase, err := cfg.Passphrase()
	if err != nil {
		return nil, err
	}
	cred, err := enrol.Load(cfg.Data, passphrase)
	if err != nil {
		return nil, err
	}
	unlock, err := durable.LockDir(cfg.Data)
	if err != nil {
		return nil, err
	}
	defer func() { _ = unlock() }() // the lock is released when the process exits anyway
	state, err := fsm.Open(filepath.Join(cfg.Data, format.StateDir), tables(identity.Site(cfg.Site)))
	if err != nil {
		return nil, err
	}
	// This Close is for the error paths. The other paths close the state themselves and report the error.
	defer func() { _ = state.Close() }()
	out := &RecoveryResult{Site: cred.Member.Site, Node: cfg.Node}
	if info, err := os.Stat(filepath.Join(cfg.Data, format.StateDir, "state.db")); err == nil {
		out.DataAsOf = info.ModTime() // time of the last commit that it has seen
	}
	if !confirmed {
		out.Index, _ = state.Applied()
		// The commands are discarded. The call only fills in out.Revoked.
		_, err := out.recoveryCommands(&cfg, state, "")
		return out, errors.Join(err, state.Close())
	}
	// CompleteThrough is the time up to which the state is known to be complete. DataAsOf is only the time of this
	// node's last commit, and the node may have been behind the leader by then. So subtract an hour as a safety margin.
	record := restores.Record{
		At:              time.Now(),
		CompleteThrough: out.DataAsOf.Add(-time.Hour),
		Keys:            [][]byte{cred.SiteKey().Public().Bytes()},
		Node:            cfg.Node,
	}
	body, err := restores.EncodeCommand(record, cred.Sealer)
	if err != nil {
		return nil, err
	}
	return out, reinitializeSite(&cfg, state, log, out, "the site lost its quorum",
		newCommand(docstore.KindChange, body))
}

// reinitializeSite makes this node the only member of the site's Raft group, and closes the state machine. It also
// starts a new epoch, a new series of the site's record numbers.
func reinitializeSite(
	cfg *config.Config,
	state *fsm.FSM,
	log *slog.Logger,
	out *RecoveryResult,
	reason string,
	extraCommands ...ledger.Command,
) error {
	commands, err := out.recoveryCommands(cfg, state, reason)
	if err != nil {
		return err
	}
	advertise := cfg.Advertise
	if advertise == "" {
		advertise = cfg.Listen // the node announces its real address when it starts
	}
	// Refound replaces the Raft group with one that has only this node, and applies the commands.
	if err := cluster.Refound(cluster.Config{
		Node:      cfg.Node,
		Dir:       filepath.Join(cfg.Data, format.RaftDir),
		Advertise: advertise,
		FSM:       state,
		Logger:    log,
	}, append(commands, extraCommands...)...); err != nil {
		return err
	}
	out.Index, _ = state.Applied()
	return state.Close()
}
