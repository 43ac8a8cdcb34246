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

// IsConfigured reads the settings again each time, because the operator may change them during a trial. Settings that
// cannot be read excuse nothing.
func (i nodeInspector) IsConfigured(source string) bool {
	cfg := i.readConfig()
	if cfg.Data == "" {
		return true
	}
	labels, err := settings.ListConfigured(cfg)
	return err != nil || slices.Contains(labels, source)
}
