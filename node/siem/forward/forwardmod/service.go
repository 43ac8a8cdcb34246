package forwardmod

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/privacy"
	"fengsui/node/infra/telemetry"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/forward"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/format"
)

// openTargets creates the configured forwarding targets.
func (m *Module) openTargets() error {
	for _, c := range m.Config.Share {
		t, err := m.newTarget(&c)
		if err != nil {
			return fmt.Errorf("share with %s: %w", c.Name, err)
		}
		m.targets = append(m.targets, t)
	}
	return nil
}

// newTarget creates a forwarding target from its configuration, where forwarding is called sharing.
func (m *Module) newTarget(c *config.Share) (*forward.Target, error) {
	cfg := forward.Config{
		Name:      c.Name,
		Node:      m.Site.String() + "/" + m.Config.Node,
		Formatter: forward.JSON,
		Logger:    m.Log.With("part", "share"),
	}
	var err error
	if c.Filter != "" {
		cfg.Filter, err = logsql.ParseFilter(c.Filter, time.Now())
		if err != nil {
			return nil, err
		}
	}
	// Turn the target's lists of data to hide and to mask into privacy rules, one "NAME ACTION" per line.
	lines := append(ruleLines(c.Hide, " hide"), ruleLines(c.Mask, " mask")...)
	rules, err := privacy.Parse("share", strings.Join(lines, "\n"))
	if err != nil {
		return nil, err
	}
	cfg.Masking = m.masking.TransformsFor(privacy.Sharing, rules...)
	if c.Format == "cef" {
		cfg.Formatter = forward.CEF(m.Version)
	}
	if c.Type == "syslog" {
		cfg.Formatter = forward.Syslog(cfg.Formatter)
	}
	cfg.Open, err = transportFactory(c)
	if err != nil {
		cfg.Open = func() forward.Transport { return &waitingTransport{share: c} }
	}
	classes := map[string]event.Class{
		"third-party": event.ClassAlert,
		"logs":        event.ClassLog,
		"events":      event.ClassTraffic,
	}
	// c.What names the data to forward. The names in classes are read from the event journal. Any other name stands for
	// the site's own alerts, which are read from the ledger (the site's replicated state).
	for _, sourceName := range c.What {
		var s forward.Source
		if class, ok := classes[sourceName]; ok {
			s, err = forward.FromJournal(m.events.Journal, c.Name, class)
		} else {
			// The file stores the position at which forwarding resumes.
			file := filepath.Join(m.Config.Data, format.EventsDir, "share-"+c.Name+".alerts")
			s = forward.FromLedger(m.records.Feed.Follow(nameForwarding(c.Name), alertfeed.Always), file)
		}
		if err != nil {
			return nil, err
		}
		cfg.Sources = append(cfg.Sources, s)
	}
	return forward.New(cfg), nil
}

func ruleLines(names []string, suffix string) (list []string) {
	for _, name := range names {
		list = append(list, name+suffix)
	}
	return list
}

// CheckFiles opens the files that the targets name, and returns why they cannot be used.
func CheckFiles(cfg *config.Config) (errs error) {
	for _, c := range cfg.Share {
		if _, err := transportFactory(&c); err != nil {
			errs = errors.Join(errs, fmt.Errorf("share with %s: %w", c.Name, err))
		}
	}
	return errs
}

// waitingTransport stands for that of a target whose files were broken at the start. Its events wait until they are repaired.
type waitingTransport struct {
	share  *config.Share
	opened forward.Transport
}

// Send implements forward.Transport.
func (t *waitingTransport) Send(ctx context.Context, messages [][]byte) (undelivered [][]byte, _ error) {
	if t.opened == nil {
		open, err := transportFactory(t.share)
		if err != nil {
			return messages, err
		}
		t.opened = open()
	}
	return t.opened.Send(ctx, messages)
}

// Close implements forward.Transport.
func (t *waitingTransport) Close() {
	if t.opened != nil {
		t.opened.Close()
	}
}

// transportFactory reads a target's files, and returns a function that creates its transport.
func transportFactory(c *config.Share) (func() forward.Transport, error) {
	tlsConfig := &tls.Config{MinVersion: tls.VersionTLS12}
	// Authorities is a PEM file of trusted CA certificates. usertext.PlainText converts a file's text encoding to
	// UTF-8.
	if c.Authorities != "" {
		text, err := os.ReadFile(c.Authorities)
		if err != nil {
			return nil, err
		}
		tlsConfig.RootCAs = x509.NewCertPool()
		if !tlsConfig.RootCAs.AppendCertsFromPEM(usertext.PlainText(text)) {
			return nil, fmt.Errorf("%s holds no certificate", c.Authorities)
		}
	}
	if c.Type == "webhook" {
		token := ""
		if c.TokenFile != "" {
			text, err := os.ReadFile(c.TokenFile)
			if err != nil {
				return nil, err
			}
			token = strings.TrimSpace(string(usertext.PlainText(text)))
		}
		return func() forward.Transport { return forward.Webhook(c.To, token, c.Expect, tlsConfig) }, nil
	}
	if !c.TLS {
		tlsConfig = nil
	}
	if c.Type == "kafka" {
		return func() forward.Transport { return forward.Kafka(c.Brokers, c.Topic, tlsConfig) }, nil
	}
	return func() forward.Transport { return forward.SyslogTransport(c.To, tlsConfig) }, nil
}

// runTargets runs all targets until ctx ends.
func (m *Module) runTargets(ctx context.Context) error {
	ctx, all := task.WithContext(ctx)
	defer all.Close()
	for _, t := range m.targets {
		all.Go(func() { _ = t.Run(ctx) }) // Run returns only when ctx ends
	}
	<-ctx.Done()
	return nil
}

// ShareStatus returns the counters and the current error of each forwarding target.
func (m *Module) ShareStatus() []api.ForwardingStatus {
	list := []api.ForwardingStatus{}
	for i, t := range m.targets {
		c, st := &m.Config.Share[i], t.Stats()
		s := api.ForwardingStatus{
			Name:     c.Name,
			Type:     c.Type,
			Sent:     st.Sent,
			Filtered: st.Filtered,
			Refused:  st.Refused,
			Missed:   st.Missed,
		}
		if st.Err != nil {
			s.Error = st.Err.Error()
		}
		list = append(list, s)
	}
	return list
}

// registerMetrics exports three counters for each target: the items that were delivered, those that the target refused
// permanently, and those that were deleted before they could be forwarded.
func (m *Module) registerMetrics() {
	for _, f := range []struct {
		name, help string
		read       func(api.ForwardingStatus) uint64
	}{
		{
			"fengsui_share_sent_total",
			"Alerts and events that a target has.",
			func(s api.ForwardingStatus) uint64 { return s.Sent },
		},
		{
			"fengsui_share_refused_total",
			"Alerts and events that a target refused for good.",
			func(s api.ForwardingStatus) uint64 { return s.Refused },
		},
		{
			"fengsui_share_missed_total",
			"Events that were gone before a target was there to take them.",
			func(s api.ForwardingStatus) uint64 { return s.Missed },
		},
	} {
		m.AddFamily(telemetry.Family{
			Name: f.name, Help: f.help, Kind: telemetry.Counter, Labels: []string{"target"},
			Read: func(emit func(float64, ...string)) {
				for _, s := range m.ShareStatus() {
					emit(float64(f.read(s)), s.Name)
				}
			},
		})
	}
}

// checkHealth reports a degraded state if sending to any target fails.
func (m *Module) checkHealth(context.Context) []telemetry.Problem {
	for _, s := range m.ShareStatus() {
		if s.Error != "" {
			return sitehealth.ShareFailed.Degraded(s.Name, s.Error)
		}
	}
	return nil
}

func nameForwarding(target string) string { return fmt.Sprintf("forwarding to %s", target) }

// watchMissed shows in health what the targets miss from now on.
func (m *Module) watchMissed() {
	atStart := m.ShareStatus() // the journal of events remembers its earlier losses
	m.Limits.WatchFixed(func() (list []limits.Fixed) {
		for i, s := range m.ShareStatus() {
			list = append(list, limits.Fixed{Name: nameForwarding(s.Name), Lost: s.Missed - min(s.Missed, atStart[i].Missed)})
		}
		return list
	})
}
