package eventsmod

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/event"
	"fengsui/deploy/systemd"
	"fengsui/federation/durable"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/clockguard"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module/command"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/cluster"
)

// RouteStorageNodes lists the storage nodes.
const RouteStorageNodes = api.Prefix + "/storage-nodes"

// StorageNode is a machine that stores a share of the site's events. Size is the size of its disk volume when it last
// answered.
type StorageNode struct {
	Address string `json:"address"`
	Up      bool   `json:"up"`
	Error   string `json:"error,omitempty"`
	Size    uint64 `json:"size_bytes" doc:"of its volume, when it last answered"`
	Free    uint64 `json:"free_bytes"`

	// Copy is 1 if the node is listed in store.nodes, and 2 if it is listed in store.mirror_nodes. The nodes of each
	// list together hold one complete copy of the events.
	Copy int `json:"copy" doc:"1 for store.nodes, 2 for store.mirror_nodes"`
	// Complete reports whether the node's copy of the events can answer queries in full.
	Complete bool `json:"complete" doc:"its copy gives complete answers"`
}

func (m *Module) storageNodes() []StorageNode {
	list := []StorageNode{}
	// The site has no remote storage nodes.
	if m.nodes == nil {
		return list
	}
	for _, n := range m.Store.Nodes() {
		node := StorageNode{Address: n.Address, Up: n.Err == nil, Size: n.Size, Free: n.Free, Copy: 1}
		// Second means that the node is one of the mirror nodes.
		if n.Second {
			node.Copy = 2
		}
		node.Complete = m.isCopyComplete(node.Copy - 1)
		if !node.Up {
			node.Error = n.Err.Error()
		}
		list = append(list, node)
	}
	return list
}

// isCopyComplete reports whether one copy of the events can answer every query in full. For every event class, all of
// the copy's storage nodes must be reachable, and the copy must not be known to lack events, unless an operator
// has accepted their loss. copyIndex is 0 for store.nodes and 1 for store.mirror_nodes.
func (m *Module) isCopyComplete(copyIndex int) bool {
	for class := event.ClassTraffic; class <= event.ClassAlert; class++ {
		_, loss := m.lostEvents(class)
		if loss != "" || m.nodes.Pool(copyIndex, class).Unreachable() != nil || m.nodes.Router(class).Lacking(copyIndex) != nil {
			return false
		}
	}
	return true
}

func (n StorageNode) usedFraction() float64 { return float64(n.Size-n.Free) / float64(max(n.Size, 1)) }

func (m *Module) checkStorageNodes(context.Context) (telemetry.State, string) {
	var problems []string
	for _, n := range m.storageNodes() {
		if !n.Up {
			problems = append(problems, fmt.Sprintf("storage node %s is down: %s", n.Address, n.Error))
		} else if n.usedFraction() >= victorialogs.DiskAlarm {
			problems = append(problems,
				fmt.Sprintf("storage node %s is %.0f %% full: add another", n.Address, 100*n.usedFraction()))
		}
	}
	problems = append(problems, m.copyProblems()...)
	problems = append(problems, m.listClockProblems()...)
	for _, check := range m.storageChecks() {
		// A storage check counts the stored events of one class, to detect lost ones. Report a failed count only if
		// there is no other problem. A storage node that is down also makes the count fail, and is already listed.
		if check.Error != "" && len(problems) == 0 {
			problems = append(problems, fmt.Sprintf("the stored %s could not be counted: %v", check.Class, check.Error))
		}
	}
	if len(problems) > 0 {
		return telemetry.Degraded, strings.Join(problems, "; ")
	}
	return telemetry.OK, ""
}

// listClockProblems lists the storage nodes whose clocks disagree with this node's. It returns none while this node's
// own clock is untrusted, because either could be wrong.
func (m *Module) listClockProblems() (problems []string) {
	if !m.Clock.Trusted() {
		return nil
	}
	for _, n := range m.Store.Nodes() {
		// UntrustedTime is the time that the storage node's clock shows. It is set only while that clock is not
		// trusted.
		if n.Err == nil && !n.UntrustedTime.IsZero() {
			shown := beijing.Format(n.UntrustedTime, time.DateTime)
			problems = append(problems, fmt.Sprintf(
				"storage node %s has paused deletion by age, because its clock says %s: correct that clock", n.Address,
				shown))
		}
	}
	return problems
}

func (m *Module) clusterRoutes(r *api.Router) {
	api.Handle(r, "node", ListStorageNodes,
		func(context.Context, *api.NoInput) ([]StorageNode, error) { return m.storageNodes(), nil })
	m.storageCheckRoutes(r)
}

func clusterCommands() []command.Command {
	// 391 is the position of these commands in the help listing.
	return command.WithOrder(391, storeNodesCommand(), storeKeyCommand(), storeServeCommand())
}

func storeNodesCommand() command.Command {
	// The command takes no arguments: its argument usage is empty, and the minimum and maximum counts are 0.
	return command.ForNode("store nodes", "", 0, 0, "list the storage nodes",
		`Shows each address of store.nodes (copy 1) and store.mirror_nodes (copy 2) as this node sees it. A copy is complete when all its storage nodes are up
and it has no events to catch up on.

    fengsui store nodes`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				all, err := ListStorageNodes.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				return command.PrintAll(f, all, []string{
					"address", "answers", "disk used", "copy", "complete", "error…",
				},
					func(n StorageNode) []any {
						return []any{
							n.Address,
							command.YesNo(n.Up),
							fmt.Sprintf("%.0f %%", 100*n.usedFraction()),
							n.Copy,
							command.YesNo(n.Complete),
							f.Env.Message(n.Error),
						}
					})
			}
		})
}

func storeKeyCommand() command.Command {
	return command.Command{
		Name: "store key", Args: "FILE [--json]", Summary: "create the key of a site's storage nodes",
		Help: `Every storage node and every node of the site gets a copy of FILE. Whoever has it can read and write all events.

    fengsui store key store.key`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 1, 1, "FILE"); err != nil {
				return err
			}
			if _, err := os.Lstat(f.Args[0]); err == nil {
				return fmt.Errorf("%s exists: storage nodes may be using it", f.Args[0])
			}
			key, err := cluster.NewKey()
			if err == nil {
				err = durable.WriteFile(f.Args[0], key, 0o600)
			}
			return command.Present(f, map[string]string{"file": f.Args[0]}, err, func(map[string]string) string {
				return f.Sprintf("the key of the storage nodes is in %s", f.Args[0]) + "\n"
			})
		},
	}
}

func storeServeCommand() command.Command {
	return command.Command{
		Name: "store serve",
		Args: "--dir DIR [--listen ADDRESS:PORT] [--key FILE] [--events DAYS] [--logs DAYS] [--alerts DAYS] " +
			"[--backup-to DIR] [--backup-every 24h] [--json]",
		Summary: "run a storage node",
		Help: `Keeps a share of a site's events in DIR, for the nodes that list it in store.nodes. It listens at TCP port 7410, and the key is DIR/store.key.
Events and logs are kept for 184 days and alerts for 366; the site's own settings may not ask for more.
With --backup-to, it copies its new events to that directory on a schedule, as store backup does.

    fengsui store serve --dir /var/lib/fengsui-store`,
		Run: runStoreServe,
	}
}

func runStoreServe(ctx context.Context, e command.Env, args []string) (err error) {
	f := command.NewFlags(e)
	dir := f.String("dir", "", "where events are kept")
	listen := f.String("listen", ":7410", "TCP address")
	keyFile := f.String("key", "", "file from fengsui store key")
	backupRoot := f.String("backup-to", "", "directory of the backup")
	backupInterval := f.Duration("backup-every", 24*time.Hour, "time between two backups")
	// These are the retention periods, indexed by event class.
	retentionDays := []*int{f.Int("events", 184, "days"), f.Int("logs", 184, "days"), f.Int("alerts", 366, "days")}
	f.SetKind(uservalue.Days, "events", "logs", "alerts")
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *dir == "" {
		return command.Usagef("want --dir")
	}
	if *backupInterval < time.Second {
		return command.Usagef("--backup-every must be at least 1s")
	}
	if *keyFile == "" {
		*keyFile = filepath.Join(*dir, "store.key")
	}
	cfg := victorialogs.Config{Node: "storage"}
	for i, n := range retentionDays {
		const maxRetentionDays = 36500 // 100 years
		cfg.Retention[i] = time.Duration(min(max(*n, 1), maxRetentionDays)) * 24 * time.Hour
	}
	executable, selfErr := os.Executable()
	// key is a TLS configuration that trusts only peers with the same key file.
	key, keyErr := cluster.LoadKey(*keyFile)
	cfg.Logger, err = telemetry.NewLogger(e.Stderr, "info", "text")
	if err := errors.Join(err, selfErr, keyErr); err != nil {
		return err
	}
	cfg.Dir = *dir
	// The store starts this same program with EngineSubcommand to run its storage engine.
	cfg.Command = []string{executable, EngineSubcommand}
	// The guard detects an untrustworthy system clock, in which case deletion by age is paused.
	cfg.Clock = clockguard.Open(clockguard.Config{
		Dir: *dir,
		// If the guard has no saved time, it takes the last known time from the newest of these files.
		DataFiles: []string{"*/data/partitions/*/datadb"},
		Logger:    cfg.Logger,
	})
	store, err := victorialogs.New(cfg)
	if err == nil {
		err = durable.EnsureDir(*dir, 0o700)
	}
	if err != nil {
		return err
	}
	unlock, err := durable.LockDir(*dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	listener, err := net.Listen("tcp", *listen)
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }() // the server may have closed it
	address := listener.Addr().String()
	// Notify systemd that the node is ready, and then print the address.
	notifyErr := systemd.Ready(e.Getenv("NOTIFY_SOCKET"), address)
	err = command.Present(f, map[string]string{"listen": address}, notifyErr,
		func(map[string]string) string {
			return f.Sprintf("the storage node listens at %s", address) + "\n"
		})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	watching := task.Group{Stop: cancel}
	var dirErr error
	// Stop if the stored files are deleted or replaced. The engines would otherwise keep serving from deleted files.
	watching.Go(func() {
		defer cancel()
		dirErr = watchStorageDirectory(ctx, *dir)
	})
	watching.Go(func() { _ = cfg.Clock.Run(ctx) }) // it ends only with ctx
	watching.Go(func() {
		for task.Sleep(ctx, attestInterval) {
			if err := signStorageNode(ctx, *dir, key, cfg.Clock.Now()); err != nil && ctx.Err() == nil {
				cfg.Logger.Error("events could not be signed", "error", err)
			}
		}
	})
	if *backupRoot != "" {
		watching.Go(func() {
			runStorageBackups(ctx, *backupInterval, cfg.Logger, func() error { return backUpStorageNode(ctx, *dir, *backupRoot, key) })
		})
	}
	err = store.Serve(ctx, listener, key)
	cancel()
	watching.Wait()
	return errors.Join(err, dirErr)
}

// FullVolumes returns the used fraction of each volume that is above the alarm threshold, keyed by this node's name or
// a storage node's address.
func (m *Module) FullVolumes() map[string]float64 {
	full := map[string]float64{}
	if m.Store == nil {
		return full
	}
	for _, s := range m.Store.States() {
		if s.Alarm {
			full[m.Config.Node] = s.UsedFraction
		}
	}
	for _, n := range m.storageNodes() {
		if n.usedFraction() >= victorialogs.DiskAlarm {
			full[n.Address] = n.usedFraction()
		}
	}
	return full
}
