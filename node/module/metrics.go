package module

import "fengsui/node/infra/telemetry"

// Counter publishes a metric that only grows.
func (h *Host) Counter(name, help string, read func() uint64) {
	h.AddFamily(telemetry.Family{
		Name: name,
		Help: help,
		Kind: telemetry.Counter,
		Read: func(emit func(float64, ...string)) { emit(float64(read())) },
	})
}

// Gauge publishes a metric that goes up and down.
func (h *Host) Gauge(name, help string, read func() uint64) {
	h.AddFamily(telemetry.Family{
		Name: name,
		Help: help,
		Kind: telemetry.Gauge,
		Read: func(emit func(float64, ...string)) { emit(float64(read())) },
	})
}

// AddFamily publishes a metric with labels. If the name is already taken, it logs an error and skips the metric.
func (h *Host) AddFamily(f telemetry.Family) {
	if err := h.Metrics.Add(f); err != nil {
		h.Log.Error("a metric cannot be published", "name", f.Name, "error", err)
	}
}

// BoolMetric returns the metric value of b: 1 for true, 0 for false.
func BoolMetric(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
