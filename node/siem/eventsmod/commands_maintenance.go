package eventsmod

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/auth/enrol"
	"fengsui/node/config"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/migrate"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// storeClasses returns the directory name of each event class's storage in the event store.
func storeClasses() map[event.Class]string {
	return map[event.Class]string{event.ClassTraffic: "events", event.ClassLog: "logs", event.ClassAlert: "alerts"}
}

// classStorage is the storage of one event class. Its engine is the VictoriaLogs process that serves the directory.
// engine is nil if that process is not running.
type classStorage struct {
	class, dir string
	engine     maintenance.Engine
}

// eachStorage calls f for the storage of each event class of a node.
func eachStorage(dataDir string, f func(s classStorage) error) error {
	return eachStorageIn(filepath.Join(dataDir, format.StoreDir), f)
}

// eachStorageIn is like eachStorage, for a node's store directory or the directory of a storage node.
func eachStorageIn(storeDir string, f func(s classStorage) error) error {
	for class := event.ClassTraffic; class <= event.ClassAlert; class++ {
		s := classStorage{class: storeClasses()[class]}
		s.dir = filepath.Join(storeDir, s.class)
		// OpenDays returns nil if the storage's engine is not running. A nil pointer must not be stored in the
		// interface s.engine.
		engine, err := victorialogs.OpenDays(s.dir)
		if err != nil {
			return err
		}
		if engine != nil {
			s.engine = engine
		}
		err = f(s)
		if engine != nil {
			err = errors.Join(err, engine.Close())
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.class, err)
		}
	}
	return nil
}

// loadNodeIdentity loads a node's configuration and credentials from its data directory.
func loadNodeIdentity(f *command.Flags) (dir string, cfg *config.Config, cred *enrol.Credentials, err error) {
	dir, err = f.DataDir()
	if err != nil {
		return dir, nil, nil, err
	}
	if err := format.Check(dir); err != nil {
		return dir, nil, nil, err
	}
	cfg, err = config.Load(filepath.Join(dir, config.FileName), config.Overrides{}, f.Env.Transports)
	if err != nil {
		return dir, nil, nil, err
	}
	if migrate.NeededFor(cfg) {
		return dir, nil, nil, fmt.Errorf("%s has format 1: start the node once, which migrates it", dir)
	}
	pass, err := cfg.Passphrase()
	if err == nil {
		cred, err = enrol.Load(dir, pass)
	}
	return dir, cfg, cred, err
}

// verifyStore checks the storages against the node's signed manifests. The engine stores each day's events as immutable
// directories, called parts, and a manifest holds the digests of one day's parts. If repair is set, damaged parts are
// quarantined. lines holds alternating labels and values for display.
func verifyStore(
	ctx context.Context, e command.Env, storeDir string, verify maintenance.VerifyFunc, repair bool,
) (all map[string]maintenance.Findings, lines []any, err error) {
	all = map[string]maintenance.Findings{}
	err = eachStorageIn(storeDir, func(s classStorage) error {
		found, err := maintenance.Verify(ctx, s.dir, verify)
		if err != nil {
			return err
		}
		all[s.class] = found
		lines = append(lines, s.class,
			e.Sprintf("%d days, %d MB; %d parts are as they were signed, %d are not signed yet", found.Days,
				found.Bytes>>20, found.Parts, found.Unsigned))
		lines = append(lines, describeStoreProof(e, found)...)
		for _, day := range found.BadManifests {
			lines = append(lines, "changed", e.Sprintf("what was signed of %s is not the node's", day))
		}
		for _, d := range found.Damaged {
			description := fmt.Sprintf("%s %s: %s", d.Day, d.Part, e.Message(d.Why))
			if d.Rows > 0 {
				description = e.Sprintf("%d events between %s and %s: %s of %s: %s", d.Rows,
					command.FormatTime(d.From), command.FormatTime(d.To), d.Part, d.Day, e.Message(d.Why))
			}
			lines = append(lines, "damaged", description)
			if repair {
				where, err := maintenance.Quarantine(ctx, s.dir, s.engine, d)
				if err != nil {
					return err
				}
				lines = append(lines, "put aside", where)
			}
		}
		return nil
	})
	return all, lines, err
}

func storeBackupCommand() command.Command {
	return command.Command{
		Name:    "store backup",
		Args:    "--to DIR [--dir DIR [--key FILE]] [--json]",
		Summary: "back up this node's events to a directory, encrypted",
		Help: `Copies flows, transactions, files, logs and alerts, day by day, whether or not the node runs. A second backup into the same directory copies only what is new.
It is encrypted with the site's data key, which is in the site's own backup: take that too (fengsui node backup). DIR should be on another machine's disk.
Events on storage nodes or at store.url are not copied: the exit code is then 1.
On a storage node, --dir names its directory, and its key encrypts.

    fengsui store backup --to /mnt/backup/440106-n1` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			return copyStore(ctx, e, args,
				"to", func(s classStorage, backupDir string, vault sealfile.Vault) (maintenance.CopySummary, error) {
					return maintenance.Backup(ctx, s.dir, backupDir, s.class, s.engine, vault)
				})
		},
	}
}

func storeRestoreCommand() command.Command {
	return command.Command{
		Name: "store restore", Args: "--from DIR [--dir DIR [--key FILE]] [--json]",
		Summary: "restore events from a backup",
		Help: `While the node runs, days that its store lacks are restored and searchable at once; the other days are listed. While it is stopped, those are filled
in too, without duplicates. The node must belong to the site that made the backup, or have been restored from that site's backup
(fengsui node restore). On a storage node, --dir names its directory.

    fengsui store restore --from /mnt/backup/440106-n1` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			return copyStore(ctx, e, args,
				"from", func(s classStorage, backupDir string, vault sealfile.Vault) (maintenance.CopySummary, error) {
					if _, err := os.Stat(backupDir); errors.Is(err, os.ErrNotExist) {
						return maintenance.CopySummary{}, nil
					}
					self, err := os.Executable()
					if err != nil {
						return maintenance.CopySummary{}, fmt.Errorf("find this program: %w", err)
					}
					engineCommand := []string{self, EngineSubcommand}
					return maintenance.Restore(ctx, backupDir, s.dir, s.class, s.engine, engineCommand, vault)
				})
		},
	}
}

// copyStore implements both store backup (flagName "to") and store restore (flagName "from"). It calls copyClass for
// each event class and prints the results.
func copyStore(
	_ context.Context,
	e command.Env,
	args []string,
	flagName string,
	copyClass func(s classStorage, backupDir string, vault sealfile.Vault) (maintenance.CopySummary, error),
) error {
	flags := command.NewFlags(e).ForNode()
	backupRoot := flags.String(flagName, "", "directory of the backup")
	storageNode := declareStorageNodeFlags(flags)
	// The command takes no positional arguments.
	if err := flags.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *backupRoot == "" {
		return command.Usagef("want --%s DIR", flagName)
	}
	if flagName == "to" {
		if err := storageNode.checkHasStore(); err != nil {
			return err
		}
		_ = os.Mkdir(*backupRoot, 0o700) // a failure is reported by the Stat below
	}
	if _, err := os.Stat(*backupRoot); err != nil {
		return fmt.Errorf("find the backup: %w", err)
	}
	storeDir, settings, sealer, err := storageNode.findStore(flags)
	if err != nil {
		return err
	}
	all := map[string]maintenance.CopySummary{}
	var damage error
	progress := e.Progress()
	// A trailing ">" aligns a column to the right.
	t := terminal.NewTable("class", "days>", "parts copied>", "there already>", "MB>", "left as they are…")
	err = eachStorageIn(storeDir, func(s classStorage) error {
		progress.Show("copying %s (%d of %d) …", e.T(s.class), len(all)+1, len(storeClasses()))
		copied, err := copyClass(s, filepath.Join(*backupRoot, s.class), sealfile.Vault{Sealer: sealer})
		progress.Done()
		all[s.class] = copied
		t.Row(command.Word(s.class), copied.Days, copied.Parts, copied.AlreadyPresent, copied.Bytes>>20,
			strings.Join(copied.Skipped, " "))
		for _, what := range copied.Damaged {
			damage = errors.Join(damage, fmt.Errorf("%s: the backup has lost %s", s.class, what))
		}
		// If the earlier backup of a day may hold events that the store no longer has, that backup is kept. Archived
		// lists these backups.
		for _, day := range copied.Archived {
			e.Notef("%s: the earlier copy %s holds what the store has no more, and is kept: fengsui store restore brings it back\n",
				command.Word(s.class), day)
		}
		// Skipped lists the days that were not fully restored, because the store may already have their events.
		if len(copied.Skipped) > 0 && s.engine != nil {
			e.Notef("%s: days that the store has begun stay as they are while the node runs; to fill them, stop it and restore again\n",
				command.Word(s.class))
		}
		return err
	})
	if err != nil {
		return err
	}
	if flagName == "to" {
		damage = errors.Join(damage, checkBackupCoverage(settings))
	} else if settings.IsExternal() {
		e.Notef("the restored events are in this node's own directory, which is not searched: run fengsui store move\n")
	}
	if *flags.JSON {
		return errors.Join(command.PrintJSON(e.Stdout, all), damage)
	}
	return errors.Join(t.Print(e.Stdout), damage)
}

func storeMoveCommand() command.Command {
	return command.Command{
		Name: "store move", Args: "[--json]", Summary: "migrate this node's stored events to an external cluster",
		Help: `First set the cluster's address in the configuration (store.nodes or store.url) and restart the node, so that new events go there. This command then moves the
earlier days, the oldest first. It resumes after any interruption, also a power cut. The local copy stays until you remove the directory that is named
at the end.

    fengsui store move` + command.NodeFlagsHelp,
		Run: runStoreMove,
	}
}

func runStoreMove(ctx context.Context, e command.Env, args []string) (err error) {
	f := command.NewFlags(e).ForNode()
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	dir, cfg, _, err := loadNodeIdentity(f)
	if err != nil {
		return err
	}
	if !cfg.Store.IsExternal() {
		return command.Usagef("store.url in the configuration names no cluster")
	}
	if err := eachStorage(dir, func(s classStorage) error {
		if s.engine != nil {
			return errors.New("the node still keeps its events here: start it again, so that it takes up store.url")
		}
		return nil
	}); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	days := func(d int) time.Duration { return time.Duration(d) * 24 * time.Hour }
	localConfig := victorialogs.Config{
		Node:    cfg.Site + "/" + cfg.Node,
		Dir:     filepath.Join(dir, format.StoreDir),
		Command: []string{self, EngineSubcommand},
		Retention: victorialogs.RetentionPeriods{
			days(cfg.Store.EventDays), days(cfg.Store.LogDays), days(cfg.Store.AlertDays),
		},
		Logger: slog.New(slog.DiscardHandler),
	}
	clusterConfig := localConfig
	if cfg.Store.URL != "" {
		clusterConfig.Dir = ""
		clusterConfig.Command = nil
		clusterConfig.URL = cfg.Store.URL
	} else {
		// The cluster consists of storage nodes (store.nodes). This command writes to them while the running node does
		// too, so it needs its own directory for its engines and outboxes (the queues of events for each storage node).
		// SenderSuffix lets the storage nodes distinguish the two senders.
		clusterConfig.Dir = filepath.Join(localConfig.Dir, "move")
		clusterConfig.SenderSuffix = " move"
		clusterConfig.KeyFile = cfg.Store.KeyFile
		clusterConfig.Nodes = func() []string { return cfg.Store.Nodes }
	}
	localStore, err := victorialogs.New(localConfig)
	if err != nil {
		return err
	}
	clusterStore, err := victorialogs.New(clusterConfig)
	if err != nil {
		return err
	}
	// Run both stores in the background until this function returns.
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan error, 2)
	go func() { ended <- localStore.Run(running) }()
	go func() { ended <- clusterStore.Run(running) }()
	defer func() {
		stop()
		err = errors.Join(err, <-ended, <-ended)
	}()
	if err := errors.Join(clusterStore.CheckCluster(ctx), localStore.Ready(ctx), clusterStore.Ready(ctx)); err != nil {
		return err
	}
	// Mirror nodes keep a second copy of all events, but the move writes only to the primary copy. Mark the mirror as
	// possibly incomplete, before and after the move, so that the node fills it from the primary copy.
	if len(cfg.Store.MirrorNodes) > 0 {
		if err := victorialogs.MarkMirrorSuspect(localConfig.Dir); err != nil {
			return err
		}
		defer func(dir string) { err = errors.Join(err, victorialogs.MarkMirrorSuspect(dir)) }(localConfig.Dir)
	}
	m := maintenance.Move{
		Dir:  localConfig.Dir,
		Node: localConfig.Node,
		From: localStore,
		To:   clusterStore,
		OnDayDone: func(class string, day time.Time, rows uint64) {
			e.Notef("%s  %s  %d\n", day.Format(time.DateOnly), command.Word(class), rows)
		},
	}
	rows, err := m.Run(ctx, storeClasses(), func(class string) ([]string, error) {
		return maintenance.Days(filepath.Join(localConfig.Dir, class))
	})
	if err == nil {
		err = clusterStore.Drain(ctx)
	}
	if err != nil {
		return err
	}
	// With storage nodes, the user must remove only the subdirectories, because the store directory also holds the
	// node's outboxes.
	pathToRemove := localConfig.Dir
	if cfg.Store.URL == "" {
		pathToRemove = filepath.Join(localConfig.Dir, "{events,logs,alerts,move}")
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, map[string]any{"moved": rows, "left": pathToRemove})
	}
	e.Printf("%d events have moved; when you have seen them there, remove %s\n", rows, pathToRemove)
	return nil
}
