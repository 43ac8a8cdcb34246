package netflow

import (
	"context"

	"fengsui/capture/logs"
)

// Config configures an input that receives flow records.
type Config struct{ Listen string }

// New returns the default configuration.
func New() *Config { return &Config{Listen: "0.0.0.0:2055"} }

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{{Name: "listen", Doc: "address devices send to", To: &c.Listen, Check: logs.CheckListen}}
}

// Check implements logs.Input.
func (c *Config) Check() string { return "" }

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	return logs.Datagrams(ctx, in, c.Listen, func(out logs.Out) logs.DatagramHandler {
		return (&decoder{out: out, exporters: map[string]*exporterState{}}).handleDatagram
	})
}
