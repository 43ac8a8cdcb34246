package telemetry

import (
	"fmt"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"fengsui/internal/lazyregexp"
)

// Kind is the type of a metric.
type Kind uint8

// A Counter only increases during the process's lifetime. A Gauge goes up and down.
const (
	Counter Kind = iota + 1
	Gauge
)

// Registry holds the read functions of all metrics that the node publishes. It is safe for concurrent use.
type Registry struct {
	prom *prometheus.Registry
}

// NewRegistry returns a registry that already holds the Go runtime and process metrics.
func NewRegistry() *Registry {
	r := &Registry{prom: prometheus.NewRegistry()}
	r.prom.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return r
}

// Family describes metrics that share a name and differ in their labels.
type Family struct {
	// Name has a form like fengsui_alerts_committed_total. Counters end in _total, times in _seconds, sizes in _bytes.
	Name   string
	Help   string // one sentence
	Kind   Kind
	Labels []string // label names; nil for a single metric
	// Read calls emit once for each combination of label values, in the order of Labels. It runs on the scraping
	// goroutine.
	Read func(emit func(value float64, labels ...string))
}

// metricName is stricter than Prometheus, which accepts any text as a name.
var metricName = lazyregexp.New(`^[a-z][a-z0-9_]*$`)

// Add registers a family. It returns an error when the name is taken or ill formed.
func (r *Registry) Add(f Family) error {
	var kind prometheus.ValueType
	switch f.Kind {
	case Counter:
		kind = prometheus.CounterValue
	case Gauge:
		kind = prometheus.GaugeValue
	default:
		return fmt.Errorf("metric %s: kind %d is neither counter nor gauge", f.Name, f.Kind)
	}
	if !metricName.MatchString(f.Name) {
		return fmt.Errorf("metric %q: names are lower-case words joined by underscores", f.Name)
	}
	if f.Read == nil || f.Help == "" {
		return fmt.Errorf("metric %s: wants a help text and a reader", f.Name)
	}
	c := &collector{desc: prometheus.NewDesc(f.Name, f.Help, f.Labels, nil), kind: kind, read: f.Read}
	if err := r.prom.Register(c); err != nil {
		return fmt.Errorf("metric %s: %w", f.Name, err)
	}
	return nil
}

// Handler serves the metrics page.
func (r *Registry) Handler() http.Handler {
	return promhttp.HandlerFor(r.prom, promhttp.HandlerOpts{
		ErrorHandling:      promhttp.ContinueOnError,
		DisableCompression: true,
	})
}

// collector adapts one family to Prometheus.
type collector struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
	read func(emit func(value float64, labels ...string))
}

func (c *collector) Describe(ch chan<- *prometheus.Desc) { ch <- c.desc }

func (c *collector) Collect(ch chan<- prometheus.Metric) {
	c.read(func(value float64, labels ...string) {
		m, err := prometheus.NewConstMetric(c.desc, c.kind, value, labels...)
		if err != nil {
			m = prometheus.NewInvalidMetric(c.desc, err)
		}
		ch <- m
	})
}
