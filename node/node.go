// Package node assembles the modules into one node of a site, and starts and stops it.
//
// modules.go lists the modules, and start.go opens them. The other files handle the node as a whole: status, reload,
// accounts, the console's listener, and setting up and restoring a data directory.
//
// Concurrency: Run owns all goroutines of a node, and returns when they have all ended.
package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/deploy/upgrade"
	"fengsui/federation/cluster"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/console"
	"fengsui/node/feature/doctor/doctormod"
	"fengsui/node/module"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/siem/detection/alerting/alertingmod"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/forward/forwardmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/backup/backupmod"
	"fengsui/node/site/damagemod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/storagemod"
	"fengsui/node/site/thirdparty/thirdpartymod"
	"fengsui/node/site/tree"
)

// Options holds a node's settings that do not come from the configuration file.
type Options struct {
	// Firewall takes the place of the machine's firewall in simulations.
	Firewall blocking.Firewall

	Logger  *slog.Logger // nil = discard
	Version string       // of the program
	// command line that starts this program as the event store's engine; nil = this node stores no events
	Engine []string
	Ready  func() // called once everything has started; may be nil
	// Process holds the hooks that a node in its own process needs, for example to reload its configuration. It is nil
	// if the node is embedded in another program.
	Process *Process

	// The remaining options are for tests. A zero value selects the default.

	Raft            func(*cluster.Config) // changes Raft's settings, for shorter elections and smaller files
	LedgerRetry     time.Duration         // first delay before a failed ledger is opened again
	PasswordHashKiB uint32                // memory for hashing a password
	HistoryBytes    uint64                // quota of the expiring log of acts; the same on all nodes of a site
	// a simulated network in place of the UDP socket; the node then has no local API
	Socket net.PacketConn
}

// Node is one process of one site. Every node of a site runs all modules; only the uplink to the parent runs on the
// leader alone.
type Node struct {
	*module.Host
	opt       Options
	modules   []module.Module
	reloading sync.Mutex
	console   atomic.Pointer[console.Server] // nil when not configured

	installGCPace sync.Once

	// The modules that status and reload use.
	mesh      *mesh.Mesh // joins the nodes of the site
	storage   *storagemod.Module
	damage    *damagemod.Module     // watches the data directory for lost and damaged files
	tree      *tree.Tree            // links the site to its parent and its children
	platforms *thirdpartymod.Module // lets other vendors' platforms join as child sites
	policy    *policymod.Module
	backups   *backupmod.Module
	records   *recordsmod.Module // reads alerts and the audit trail from the ledger
	settings  *settingsmod.Module
	events    *eventsmod.Module
	detection *detectionmod.Module
	alerting  *alertingmod.Module
	sensor    *sensormod.Module
	collector *collectormod.Module
	forward   *forwardmod.Module
	doctor    *doctormod.Module
}

// Run runs the node in cfg.Data until ctx ends, then shuts it down in order and returns any error from the shutdown. If
// it returns earlier, the error says why the node could not start or continue; no accepted data is lost in that case.
func Run(ctx context.Context, cfg config.Config, opt Options) error {
	n, err := openDensely(&cfg, opt)
	if err != nil {
		return explainError(&cfg, errors.Join(err, n.Stop()))
	}
	n.Start()
	n.Log.Info("the node has started", "node", cfg.Site+"/"+cfg.Node, "version", opt.Version, "pid", os.Getpid())
	defer n.Log.Info("the node has stopped", "node", cfg.Site+"/"+cfg.Node, "version", opt.Version)
	if opt.Ready != nil {
		opt.Ready()
	}
	select {
	case <-ctx.Done():
		err = nil
	case err = <-n.Lifecycle.Failed:
		// ErrSwitch is not a failure. It means that another version of the program takes over.
		if !errors.Is(err, upgrade.ErrSwitch) {
			n.Log.Error("a part of the node cannot go on: stopping", "error", err)
		}
	}
	return explainError(&cfg, errors.Join(err, n.Stop()))
}

// Modules returns the node's modules, in the order in which they were opened.
func (n *Node) Modules() []module.Module { return n.modules }

// StatusSource returns the source of the node's status and health, as the API sees it.
func (n *Node) StatusSource() api.Node { return nodeStatusAPI{n} }
