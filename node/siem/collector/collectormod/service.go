package collectormod

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/netip"
	"path/filepath"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/process"
	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/agent"
	"fengsui/federation/link"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/telemetry"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/siem/collector"
	"fengsui/node/storage/ingest"
)

const (
	positionsDir     = "positions"
	maxStatusListLen = 100   // entries in each list of an input's status
	positionDaysMax  = 36500 // limit on the retention of read positions; more would overflow a duration
)

// inputZone parses the time zone of an input. It returns nil if none is set.
func inputZone(s string) (*time.Location, error) {
	if s == "" {
		return nil, nil
	}
	return timeutil.ParseZone(s)
}

// openCollector creates the log collector. It connects the inputs to the mapping packs, which parse log lines into
// fields, and to the event journal, which stores the events. It also accepts connections from agents.
//
// The collector passes each log to an observed evaluator, which records it for the log coverage report and then runs
// detection on it.
func (m *Module) openCollector() error {
	processes := &process.Tracker{MaxProcesses: m.Limits.Value(limits.Processes)}
	m.Limits.Watch(limits.Processes, processes.Usage)
	cfg := collector.Config{
		Clock:        m.Clock,
		Journal:      m.events.Logs(),
		Packs:        m.Packs.Packs,
		Dir:          filepath.Join(m.Config.Data, positionsDir),
		Retention:    time.Duration(m.ConfigInForce().History.Days) * 24 * time.Hour,
		OnSilence:    m.senderSilent,
		OnLoss:       m.events.RecordLostDatagrams,
		AddContext:   processes.Observe,
		NewEvaluator: m.newObservedEvaluator,
		Logger:       m.Log.With("part", "logs"),
		SendersMax:   m.Limits.Value(limits.InputSenders),
		MultilineMax: m.Limits.Value(limits.MultilineLogs),
		// Keep the file read positions of a removed input for the longer of the two configured retention periods.
		PositionRetention: time.Duration(min(max(m.ConfigInForce().History.Days, m.ConfigInForce().Store.LogDays),
			positionDaysMax)) * 24 * time.Hour,
		// Configured reports whether an input still exists. RemoveFile deletes an expired position file through the
		// inventory of the data directory, so that the deletion is not reported as damage.
		Configured: m.settings.Manager.HasInput,
		RemoveFile: m.Inventory.Remove,
	}
	// The collector reads the journal back after a crash, so that it does not collect the last lines of files twice.
	cfg.History = m.events.Journal
	cfg.ListLastTags = m.listLastTags
	// The TLS configuration is fetched only when an input needs it. It depends on the ledger, the site's replicated
	// state, which has no leader yet at this point.
	cfg.TLS = func() (*tls.Config, error) { return m.CA.TLS() }
	// Address is called for each event. It tags the event with the network zones, locations, assets and threat
	// indicators of its addresses.
	cfg.Address = func(e *event.Event) {
		m.enrich.Zones.Tag(e)
		m.enrich.Places.Tag(e)
		m.enrich.Tag(e)
		m.detection.Rules.MarkIndicator(e)
	}
	m.mesh.Link.Handle(link.KindAgent, func(ctx context.Context, s *link.Stream) {
		if err := m.agents.serve(ctx, s); err != nil && ctx.Err() == nil {
			m.Log.Info("an agent session ended with an error", "error", err)
		}
	})
	m.svc = collector.New(cfg)
	// Watch registers the function that reports how much of a limit is in use.
	m.Limits.Watch(limits.InputSenders, m.svc.Senders)
	m.Limits.Watch(limits.MultilineLogs, m.svc.Multiline)
	return nil
}

// checkInput validates the settings of an input that the configuration package cannot check by itself.
func (m *Module) checkInput(in config.Input) error {
	if in.Pack != "" && !m.Packs.Packs.Has(in.Pack) {
		return fmt.Errorf("there is no mapping pack %q; `fengsui normalize packs` lists them", in.Pack)
	}
	_, err := inputZone(in.Zone)
	return err
}

func (m *Module) addInput(ctx context.Context, in config.Input) error {
	// in.Run is the implementation of the input. An agent input gets its connections from this module.
	if a, ok := in.Run.(*agent.Config); ok && a.Streams == nil {
		a.Streams = m.agents.run
	}
	// An input with failover runs only on the node that currently owns it. Share wraps it accordingly.
	if in.Failover {
		in.Run = m.failover.Share(in.Name, in.Run)
	}
	// The result is not needed. The call compiles the built-in packs now, so that the first lines do not wait for that.
	m.Packs.Packs.Has(in.Pack)
	zone, _ := inputZone(in.Zone)                  // validated by checkInput
	encoding, _ := logs.ParseEncoding(in.Encoding) // validated with the configuration
	return m.svc.Add(ctx, collector.Input{
		Name:     in.Name,
		Kind:     in.Type,
		Unit:     in.Unit,
		Pack:     in.Pack,
		Zone:     zone,
		Encoding: encoding,
		Run:      in.Run,
		Allow:    in.AllowedNetworks(),
	})
}

// NewLogEvaluator returns an evaluator for collected events. It uses the same rules and the same alert path as traffic
// does.
func (m *Module) NewLogEvaluator() collector.Evaluator { return m.alerting.NewLogEvaluator() }

// senderSilent raises an alert, because a device that has stopped logging is either broken or has been silenced by an
// attacker.
func (m *Module) senderSilent(s collector.Silence) {
	now := time.Now()
	sender := s.From
	since := s.Since
	senderNames := sender.Name
	// Others counts further senders of the input that went silent and get no alert of their own.
	if s.Others > 0 {
		senderNames = fmt.Sprintf("%s and %d others", senderNames, s.Others)
	}
	a := &alert.Alert{
		ID:       m.Intake.NewID(),
		Time:     now,
		Detector: alert.Collection,
		Msg: fmt.Sprintf("no logs from %s (%s) since %s", senderNames, sender.Input,
			beijing.Format(since, time.DateTime)),
		Class: "Log source silent",
		// Severities run from 1 (critical) to 4 (low). The action "allowed" means that no traffic was blocked.
		Severity: 2,
		Action:   "allowed",
		Src:      netip.AddrPortFrom(sender.Addr, 0),
		Count:    1,
		First:    since,
		Last:     now,
	}
	// Encode the alert as a record, and queue it in the intake, which commits records to the ledger.
	class, r, err := alertrecord.Encode(a, m.Site, m.Config.Node, now)
	if err != nil || !m.Intake.Offer(ingest.Record{Class: class, Record: r}) {
		m.Log.Error("the silence of a sender could not be reported", "input", sender.Input, "error", err)
	}
}

// InputsStatus returns the state and counters of every input, in the API's form.
func (m *Module) InputsStatus() []api.InputStatus {
	out := []api.InputStatus{}
	for _, in := range m.svc.Status() {
		s := api.InputStatus{
			Name:        in.Name,
			Type:        in.Kind,
			State:       in.State,
			Listens:     in.ListenAddrs,
			SenderCount: len(in.Senders),
			Senders:     []api.SenderStatus{},
			Refused:     in.Refused,
		}
		if in.LastRefused.IsValid() {
			s.LastRefused = in.LastRefused.String()
		}
		if in.Err != nil {
			s.Error = in.Err.Error()
		}
		s.UnreadableCount = len(in.Unreadable)
		for _, f := range in.Unreadable[:min(len(in.Unreadable), maxStatusListLen)] {
			s.UnreadableFiles = append(s.UnreadableFiles, api.UnreadableFile(f))
		}
		for _, sender := range in.Silent {
			s.Silent = append(s.Silent, api.SenderStatus{
				Name:     sender.Name,
				Lines:    sender.Lines,
				Shed:     sender.Shed,
				Unparsed: sender.Unread,
				Last:     sender.Last,
			})
		}
		for _, sender := range in.Senders {
			s.Lines = s.Lines + sender.Lines
			s.Bytes = s.Bytes + sender.Bytes
			// Shed counts the lines dropped for lack of capacity, and Cut those that were too long. A sender's Unread
			// counts the lines that no mapping pack could parse.
			s.Shed = s.Shed + sender.Shed
			s.Cut = s.Cut + sender.Cut
			s.Unparsed = s.Unparsed + sender.Unread
			senderStatus := api.SenderStatus{
				Name:     sender.Name,
				Lines:    sender.Lines,
				Shed:     sender.Shed,
				Unparsed: sender.Unread,
				Last:     sender.Last,
			}
			// List the senders whose timestamps are off by whole hours.
			if sender.Clock.Hours != 0 && len(s.ClockOffsets) < maxStatusListLen {
				s.ClockOffsets = append(s.ClockOffsets, api.SenderClockOffset{
					Sender:   sender.Name,
					Hours:    sender.Clock.Hours,
					TimeZone: sender.Clock.Zone,
				})
			}
			// Faults counts, by kind, the received data that was not a valid log.
			for _, f := range sender.Faults {
				s.Malformed += f.Count
				senderStatus.Malformed = append(senderStatus.Malformed, api.Malformed{
					Kind:   f.Kind,
					Count:  f.Count,
					Sample: f.Sample,
					At:     f.At,
				})
			}
			if len(s.Senders) < maxStatusListLen {
				s.Senders = append(s.Senders, senderStatus)
			}
		}
		out = append(out, s)
	}
	return out
}

// registerInputMetrics registers the metrics of the logs that each input has accepted and dropped.
func (m *Module) registerInputMetrics() {
	m.Gauge("fengsui_input_positions", "Files with read positions, also of removed inputs.", m.svc.Positions)
	for _, counter := range []struct {
		name, help string
		read       func(api.InputStatus) uint64
	}{
		{"fengsui_log_lines_total", "Logs taken by an input.", func(s api.InputStatus) uint64 { return s.Lines }},
		{"fengsui_log_bytes_total", "Their size.", func(s api.InputStatus) uint64 { return s.Bytes }},
		{
			"fengsui_log_shed_total",
			"Logs of an input that found no room.",
			func(s api.InputStatus) uint64 { return s.Shed },
		},
		{
			"fengsui_log_malformed_total",
			"What came to an input and was no log.",
			func(s api.InputStatus) uint64 { return s.Malformed },
		},
		{
			"fengsui_log_refused_total",
			"Connections and datagrams from outside an input's allowed networks.",
			func(s api.InputStatus) uint64 { return s.Refused },
		},
		{
			"fengsui_log_unread_total",
			"Logs of an input that no mapping pack knew.",
			func(s api.InputStatus) uint64 { return s.Unparsed },
		},
	} {
		m.AddFamily(telemetry.Family{
			Name:   counter.name,
			Help:   counter.help,
			Kind:   telemetry.Counter,
			Labels: []string{"input"},
			Read: func(emit func(float64, ...string)) {
				for _, s := range m.InputsStatus() {
					emit(float64(counter.read(s)), s.Name)
				}
			},
		})
	}
}
