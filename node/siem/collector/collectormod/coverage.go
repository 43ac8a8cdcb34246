package collectormod

import (
	"context"
	"errors"
	"time"

	"fengsui/analyze/coverage"
	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/siem/collector"
	"fengsui/node/siem/logcoverage"
)

const routeLogHosts = api.Prefix + "/coverage/hosts"

// LogHosts lists the hosts that send logs. A detection is blind on a host if none of the logs that it needs arrives.
var LogHosts = api.Endpoint[logcoverage.LogHostFilter, logcoverage.LogHostList]{
	Method:  "GET",
	Path:    routeLogHosts,
	ID:      "log-hosts",
	Need:    user.RightViewSite,
	Summary: "The hosts that send logs, and how many detections are blind on each",
}

// LogHost describes the logs of one host.
var LogHost = api.Endpoint[nameInput, logcoverage.LogHostDetail]{
	Method:  "GET",
	Path:    routeLogHosts + "/{name}",
	ID:      "log-host",
	Need:    user.RightViewSite,
	Summary: "Which logs a host sends, which are missing, and which detections are blind",
}

// AttackMatrix returns the site's coverage of ATT&CK.
var AttackMatrix = api.Endpoint[api.NoInput, logcoverage.AttackMatrix]{
	Method:  "GET",
	Path:    api.Prefix + "/coverage/attack",
	ID:      "attack-matrix",
	Need:    user.RightViewSite,
	Summary: "The techniques of ATT&CK that the site can detect with the data that it gets",
}

func (m *Module) openCoverage() (err error) {
	m.coverage, err = logcoverage.New(logcoverage.Config{
		Site:         m.Site,
		Node:         m.Config.Node,
		Observations: m.Observations,
		Clock:        m.Clock,
		Logger:       m.Log.With("part", "log coverage"),
		Packets:      m.countCapturedPackets,
		Detections: func() ([]api.BuiltinDetection, error) {
			list, err := m.detection.Builtin.List(api.BuiltinFilter{Select: "all"})
			return list.Detections, err
		},
	})
	if err != nil {
		return err
	}
	m.Counter("fengsui_log_hosts_dropped_total", "Hosts that found no room in the table of log coverage.",
		m.coverage.Dropped)
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "log coverage",
		Order:  365,
		Budget: time.Second,
		Run:    m.coverage.Run,
		Why:    "it stores which hosts sent the last logs",
	})
	return nil
}

// ListWindowsHosts returns the hosts that have sent Windows events in the last 30 days.
func (m *Module) ListWindowsHosts() []logcoverage.LogHost {
	return m.coverage.ListPlatform(coverage.Windows)
}

// countCapturedPackets returns the number of packets captured on network interfaces. Capture files do not count,
// because they do not show that the network is being monitored.
func (m *Module) countCapturedPackets() (packets uint64) {
	for _, source := range m.sensor.Service.Sources() {
		if source.Kind == "interface" {
			packets += source.Packets
		}
	}
	return packets
}

// observedEvaluator records the host and the kind of each log for the coverage report, and then passes the log on to
// detection.
type observedEvaluator struct {
	observer  *logcoverage.Observer
	evaluator collector.Evaluator
}

func (m *Module) newObservedEvaluator() collector.Evaluator {
	return observedEvaluator{m.coverage.NewObserver(), m.NewLogEvaluator()}
}

func (o observedEvaluator) Event(e *event.Event) {
	o.observer.Event(e)
	o.evaluator.Event(e)
}

func (m *Module) coverageRoutes(r *api.Router) {
	const tag = "node"
	api.Handle(r, tag, LogHosts, func(_ context.Context, in *logcoverage.LogHostFilter) (logcoverage.LogHostList, error) {
		return m.coverage.Hosts(*in)
	})
	api.Handle(r, tag, LogHost, func(_ context.Context, in *nameInput) (logcoverage.LogHostDetail, error) {
		detail, err := m.coverage.Host(in.Name)
		if errors.Is(err, logcoverage.ErrUnknownHost) {
			err = api.Problemf(api.CodeNotFound, "see: fengsui input hosts", "%v", err)
		}
		return detail, err
	})
	api.Handle(r, tag, AttackMatrix, func(context.Context, *api.NoInput) (logcoverage.AttackMatrix, error) {
		return m.coverage.Matrix()
	})
}
