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

func (i nodeInspector) ReadCoverage(ctx context.Context) (upgrade.Coverage, error) {
	return upgrademod.ReadCoverage(ctx, i.socket)
}

// IsConfigured reports whether a source is in the configuration. It rereads the configuration each time, because the
// operator may change it during an upgrade trial. If the configuration cannot be read, every source counts as
// configured.
func (i nodeInspector) IsConfigured(source string) bool {
	cfg := i.readConfig()
	if cfg.Data == "" {
		return true
	}
	labels, err := settings.ListConfigured(cfg)
	return err != nil || slices.Contains(labels, source)
}
