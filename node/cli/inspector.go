package cli

import (
	"context"
	"slices"

	"fengsui/deploy/upgrade"
	"fengsui/node/config"
	"fengsui/node/siem/settings"
	"fengsui/node/site/rollingupgrade/upgrademod"
)

// nodeInspector implements upgrade.Inspector for the node that this process supervises.
type nodeInspector struct {
	socket     string
	readConfig func() *config.Config
}

// ReadCoverage asks the running node which sources it monitors and which rules it applies.
func (i nodeInspector) ReadCoverage(ctx context.Context) (upgrade.Coverage, error) {
	return upgrademod.ReadCoverage(ctx, i.socket)
}

// IsConfigured reports whether a capture source or log input, given as "source NAME" or "input NAME", is in the
// configuration. It rereads the configuration each time, because the operator may change it while a new release runs on
// trial. If the configuration cannot be read, every source counts as configured.
func (i nodeInspector) IsConfigured(source string) bool {
	cfg := i.readConfig()
	if cfg.Data == "" { // the data directory, which holds the stored settings, is unknown
		return true
	}
	labels, err := settings.ListConfigured(cfg)
	return err != nil || slices.Contains(labels, source)
}
