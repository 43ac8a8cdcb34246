package sensormod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// LoadStatus returns the process's resource usage, and the traffic that was shed (not inspected) because of load.
func (m *Module) LoadStatus() api.LoadStatus {
	usage, shed := m.Service.Load()
	return api.LoadStatus{
		Level:            usage.Level,
		CPU:              usage.CPU,
		CPULimit:         usage.CPULimit,
		Memory:           usage.Memory,
		MemoryLimit:      usage.MemLimit,
		ShedPayloadBytes: shed.CutBytes, // payload that was not matched against the rules
		ShedFlows:        shed.Flows,
		ShedFlowBytes:    shed.FlowBytes,
		// shed.Budget has the statistics of the memory for buffered traffic. Total is the memory in use, and Most is
		// its limit. Times counts how often a flow had to release memory, and Bytes is the total that was released.
		TrafficMemory:    shed.Budget.Total(),
		TrafficMemoryMax: shed.Budget.Most,
		Evictions:        shed.Budget.Times,
		EvictedBytes:     shed.Budget.Bytes,
	}
}

// registerLoadMetrics registers the metrics of load and load shedding. At load level 0 all traffic is inspected, and
// higher levels shed some of it. In the help texts, a flow that is "let go" is no longer inspected.
func (m *Module) registerLoadMetrics() {
	addMetric := func(kind telemetry.Kind, name, help string, read func(api.LoadStatus) float64) {
		m.AddFamily(telemetry.Family{
			Name: name,
			Help: help,
			Kind: kind,
			Read: func(emit func(float64, ...string)) { emit(read(m.LoadStatus())) },
		})
	}
	addMetric(telemetry.Gauge, "fengsui_load_level", "Load level of packet inspection, 0 is all.",
		func(l api.LoadStatus) float64 { return float64(l.Level) })
	addMetric(telemetry.Gauge, "fengsui_cpu_percent", "Share of the processors this process used in the last second.",
		func(l api.LoadStatus) float64 { return l.CPU })
	addMetric(telemetry.Gauge, "fengsui_memory_percent", "Share of the machine's memory this process holds.",
		func(l api.LoadStatus) float64 { return l.Memory })
	addMetric(telemetry.Counter, "fengsui_shed_payload_bytes_total", "Payload not inspected because of load.",
		func(l api.LoadStatus) float64 { return float64(l.ShedPayloadBytes) })
	addMetric(telemetry.Counter, "fengsui_shed_flows_total", "Flows let go because of load.",
		func(l api.LoadStatus) float64 { return float64(l.ShedFlows) })
	addMetric(telemetry.Counter, "fengsui_shed_flow_bytes_total", "Payload of flows let go because of load.",
		func(l api.LoadStatus) float64 { return float64(l.ShedFlowBytes) })
	addMetric(telemetry.Gauge, "fengsui_traffic_memory_bytes", "Bytes held for the traffic being read.",
		func(l api.LoadStatus) float64 { return float64(l.TrafficMemory) })
	addMetric(telemetry.Gauge, "fengsui_traffic_memory_limit_bytes",
		"Bytes that may be held for it (limits.traffic_memory).", func(api.LoadStatus) float64 {
			// This is the budget itself, not its statistics, so Total is the configured limit for all workers together.
			return float64(m.Service.Pipeline().Budget.Total())
		})
	addMetric(telemetry.Counter, "fengsui_traffic_memory_given_way_total",
		"Times a flow had to let go of what it held because that memory was full.", func(l api.LoadStatus) float64 {
			return float64(l.Evictions)
		})
}

// checkCapture is the health check of the packet sources.
func (m *Module) checkCapture(context.Context) []telemetry.Problem {
	sources := m.Service.Sources()
	for _, s := range sources {
		if s.State == "failed" || s.State == "retrying" {
			return sitehealth.CaptureFailed.Failing(s.Name, s.Error)
		}
	}
	// A source is waiting, as after a pulled cable. Report Degraded, not Failing: the rest of the node works, and a
	// load balancer must not remove it for that reason.
	for _, s := range sources {
		if s.State == "waiting" {
			return sitehealth.CaptureWaiting.Degraded(s.Name, s.Error)
		}
	}
	if blindSpots := m.Hooks.CaptureBlindSpots(); len(blindSpots) > 0 {
		return sitehealth.CaptureImpaired.Degraded(blindSpots[0].Title.EN)
	}
	return nil
}

func (m *Module) registerCaptureMetrics() {
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_capture_packets_total",
		Help:   "Packets read from a configured source.",
		Kind:   telemetry.Counter,
		Labels: []string{"source"},
		Read: func(emit func(float64, ...string)) {
			for _, s := range m.Service.Sources() {
				emit(float64(s.Packets), s.Name)
			}
		},
	})
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_capture_dropped_total",
		Help:   "Packets of a configured source that were lost.",
		Kind:   telemetry.Counter,
		Labels: []string{"source"},
		Read: func(emit func(float64, ...string)) {
			for _, s := range m.Service.Sources() {
				emit(float64(s.Dropped), s.Name)
			}
		},
	})
}
