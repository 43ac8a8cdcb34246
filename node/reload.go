package node

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"

	"fengsui/federation/durable"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/footprint"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/resources"
	"fengsui/node/infra/telemetry"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/siem/enrich"
	"fengsui/node/siem/forward/forwardmod"
	"fengsui/node/siem/masking"
	"fengsui/node/siem/offline/sigma"
	"fengsui/node/storage/format"
)

// Process holds the hooks of a node that runs in its own process. Only such a node reloads its configuration, makes
// scheduled backups and can be upgraded. To switch to a new program version, the node's Run returns upgrade.ErrSwitch.
type Process struct {
	Load   func() (*config.Config, error) // reads the configuration again
	Level  *slog.LevelVar                 // the logger's level, which a reload updates
	Hangup <-chan os.Signal
	Log    *telemetry.LogQueue // what the logger writes to; may be nil
}

// CheckConfig reads the files that a configuration names, as a start would, and changes nothing.
func CheckConfig(cfg *config.Config) error {
	// Refuse a data directory that a newer release has written.
	if err := format.Check(cfg.Data); err != nil {
		return err
	}
	if missing := cfg.MissingFiles(); len(missing) > 0 {
		return missing
	}
	_, zonesErr := enrich.OpenZones(cfg)
	_, passphraseErr := cfg.Passphrase()
	_, proxyErr := cfg.LinkTCP()
	_, maskingErr := masking.ReadMasking(cfg.Masking)
	var sigmaErr error
	if cfg.SigmaValuesFile != "" {
		_, sigmaErr = sigma.ReadValues(cfg.SigmaValuesFile)
	}
	_, enrichErr := enrich.Open(cfg, slog.New(slog.DiscardHandler))
	_, packsErr := collectormod.OpenPacks(cfg)
	certificateErr := ownCertificates(cfg.Console).Check()
	shareErr := forwardmod.CheckFiles(cfg)
	return errors.Join(zonesErr, passphraseErr, proxyErr, maskingErr, sigmaErr, enrichErr, packsErr, certificateErr, shareErr)
}

// reload rereads the configuration and applies the changes that need no restart. An invalid configuration changes
// nothing.
func (n *Node) reload() (config.Reloaded, error) {
	if n.opt.Process == nil {
		return config.Reloaded{}, api.Problemf(api.CodeRefused,
			"", "this node was not started from a configuration file")
	}
	n.reloading.Lock()
	defer n.reloading.Unlock()
	next, err := n.opt.Process.Load()
	if err == nil {
		next.DefaultListenTCP(n.Cred.Member.ListenTCP)
		err = CheckConfig(next)
	}
	previous := n.Live.Load()
	var updated *config.Config
	var result config.Reloaded
	if err == nil {
		// updated is the configuration that will be in force. result lists the changes that are applied now, and those
		// that need a restart. A setting also counts as changed if a file that it names was modified after the node
		// started.
		updated, result = previous.Reload(next, n.Started)
		// Apply the configuration. A traffic source or log input that cannot be opened does not fail the reload, and is
		// listed in result.Failed.
		result.Failed, err = n.settings.Manager.Reload(context.Background(), updated)
	}
	if err != nil {
		n.Log.Error("the configuration was rejected: the node keeps its previous configuration", "error", err)
		return config.Reloaded{}, api.Problemf(api.CodeRefused, "the node keeps its previous configuration", "%v", err)
	}
	n.Live.Store(updated)
	if err := n.mesh.ReloadTCP(updated); err != nil {
		result.Failed = append(result.Failed, config.ListenTCPKey+": "+err.Error())
	}
	n.Log.Info("the configuration was read again", "applied", strings.Join(result.Applied, ","),
		"needs_restart", strings.Join(result.Restart, ","))
	// A limit that was set with `uplink limit` survives a reload that does not change these settings.
	if updated.Governor != previous.Governor {
		n.tree.Bandwidth.Set(updated.Governor.UploadRate())
	}
	return result, n.opt.Process.Level.UnmarshalText([]byte(updated.Log.Level))
}

func (n *Node) reloadOnHangup(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-n.opt.Process.Hangup:
			_, _ = n.reload() // reload has logged the error
		}
	}
}

func (n *Node) registerMachineMetrics() {
	n.AddFamily(telemetry.Family{
		Name:   "fengsui_node_info",
		Help:   "Which node this is, and the version it runs.",
		Kind:   telemetry.Gauge,
		Labels: []string{"site", "node", "version"},
		Read:   func(emit func(float64, ...string)) { emit(1, n.Config.Site, n.Config.Node, n.Version) },
	})
	n.AddFamily(telemetry.Family{
		Name:   "fengsui_health",
		Help:   "State of a health check: 0 ok, 1 degraded, 2 failing.",
		Kind:   telemetry.Gauge,
		Labels: []string{"check"},
		Read: func(emit func(float64, ...string)) {
			for _, f := range n.Health.Report(context.Background()).Findings {
				emit(float64(f.State), f.Name)
			}
		},
	})
	n.Gauge("fengsui_disk_free_bytes", "Free on the disk of the data directory.", func() uint64 {
		free, _ := durable.FreeSpace(n.Config.Data) // the health check reports the error
		return free
	})
}

// initLimits computes the capacity limits, whose defaults depend on this machine's memory and disk size. It registers
// metrics that show how much of each limit is used.
func (n *Node) initLimits() error {
	volume, _ := durable.VolumeSize(n.Config.Data)
	n.Limits = limits.NewSet(n.Config.Limits.Settable, limits.Machine{
		Memory: n.measureMemory(), // unreadable values are 0, which gives the largest defaults
		Volume: int64(volume),
		Cap:    n.Config.ComputeProbeCap(int64(resources.MachineMemory())),
	})
	if n.Standalone {
		footprint.SetLimit(n.Limits.Machine().Cap)
	}
	publish := func(f telemetry.Family, value func(limits.Use) float64) {
		f.Read = func(emit func(float64, ...string)) {
			for _, u := range n.Limits.Uses() {
				emit(value(u), u.Name())
			}
		}
		n.AddFamily(f)
	}
	publish(telemetry.Family{
		Name:   "fengsui_limit_used",
		Help:   "Items or bytes that count toward a key of limits.",
		Kind:   telemetry.Gauge,
		Labels: []string{"limit"},
	},
		func(u limits.Use) float64 { return float64(u.Used) })
	publish(telemetry.Family{
		Name:   "fengsui_limit_max",
		Help:   "The value of that key in force.",
		Kind:   telemetry.Gauge,
		Labels: []string{"limit"},
	},
		func(u limits.Use) float64 { return float64(u.Effective) })
	publish(telemetry.Family{
		Name:   "fengsui_limit_lost_total",
		Help:   "Items that were dropped or refused at that limit.",
		Kind:   telemetry.Counter,
		Labels: []string{"limit"},
	},
		func(u limits.Use) float64 { return float64(u.LostItems) })
	return nil
}

func (n *Node) limitsStatus() (list []api.LimitStatus) {
	for _, u := range n.Limits.Uses() {
		list = append(list, api.LimitStatus{
			Key:         u.Key,
			Bytes:       u.Bytes,
			Used:        u.Used,
			Max:         u.Effective,
			Lost:        u.LostItems,
			MemoryBytes: u.Effective * u.ItemBytes,
		})
	}
	return list
}
