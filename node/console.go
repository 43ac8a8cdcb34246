package node

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/gmcrypto/tlcp"
	"fengsui/internal/netrange"
	"fengsui/node/console"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/telemetry"
)

// openConsole opens the web console's listener, if one is configured.
func (n *Node) openConsole() error {
	// In the node's log, "people" labels the messages about the console and its users.
	c, log := n.Config.Console, n.Log.With("part", "people")
	if c.Listen == "" {
		return nil
	}
	cfg := console.Config{
		Listen:           c.Listen,
		Rate:             c.Rate, // limits calls per account and new connections per address, per second
		API:              n.Handler(log),
		Users:            n.Users,
		WithActor:        n.WithUser, // attributes a call's actions to its user in the audit trail
		Console:          console.Pages(),
		Logger:           log,
		PlatformForToken: n.tree.Hooks.Platforms.Owner, // finds the third-party platform that owns a token
	}
	// Plain means HTTP without TLS, which is allowed only on loopback.
	if !c.Plain {
		cfg.TLS = n.CA.LazyTLS()
		cfg.TLCP = n.CA.Identity // TLCP is the Chinese national variant of TLS
	}
	cfg.SkipClientCertificates = c.SkipClientCertificates
	if c.ClientAuthorities != "" {
		text, err := os.ReadFile(c.ClientAuthorities)
		if err == nil {
			cfg.ClientAuthorities, err = tlcp.ParsePEM(usertext.PlainText(text))
		}
		if err == nil {
			err = tlcp.CheckAuthorities(cfg.ClientAuthorities)
		}
		if err != nil {
			return fmt.Errorf("console.tlcp_client_authorities: %w", err)
		}
	}
	for _, text := range c.Clients {
		// The configuration has checked the text, and an invalid network would admit nobody.
		cfg.Clients = append(cfg.Clients, netrange.Parse(text).Masked())
	}
	server := &lifecycle.Reopener{New: func() (lifecycle.Server, error) {
		opened, err := console.Open(cfg)
		if err == nil {
			n.console.Store(opened)
		}
		return opened, err
	}}
	if err := server.Open(); err != nil {
		return err
	}
	n.registerConsoleTelemetry()
	// Services stop in descending Order, and Budget limits the time for stopping. Why gives the reason for this Order:
	// the console stops early, so that its users get an error at once.
	n.Lifecycle.Add(lifecycle.Service{
		Name: "console", Order: 510, Budget: 4 * time.Second, Run: server.Run, Close: server.Close,
		Why: "people are told at once instead of waiting for an answer",
	})
	return nil
}

// registerConsoleTelemetry adds the metric of refused clients, and the health check for the expiry of the console's
// certificates.
func (n *Node) registerConsoleTelemetry() {
	n.Health.Add("console", n.checkConsole)
	n.AddFamily(telemetry.Family{
		Name:   "fengsui_console_refused_total",
		Help:   "Connections and calls that the console turned away.",
		Kind:   telemetry.Counter,
		Labels: []string{"reason"},
		Read: func(emit func(float64, ...string)) {
			for reason, count := range n.console.Load().Refusals() {
				emit(float64(count), reason)
			}
		},
	})
}

// checkConsole reports the console's certificates that have expired, expire soon or cannot be read.
func (n *Node) checkConsole(context.Context) (telemetry.State, string) {
	var texts []string
	for _, notice := range n.CA.Notices(time.Now()) {
		if notice.Expired {
			return telemetry.Failing, notice.Text
		}
		texts = append(texts, notice.Text)
	}
	if len(texts) > 0 {
		return telemetry.Degraded, strings.Join(texts, "; ")
	}
	return telemetry.OK, ""
}
