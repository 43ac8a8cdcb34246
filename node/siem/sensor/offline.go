package sensor

import (
	"context"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/cascade/journal"
)

// FaultSink is a sink of events that also receives the faults of a capture, which may have hidden attacks.
type FaultSink interface {
	pipeline.Sink
	// Faults is called once, after the last event.
	Faults([]pipeline.Fault)
}

// InspectCapture runs a capture through an engine without a node. As in a Sensor, an alert about an HTTP request gets
// the outcome that the response shows. events may be a FaultSink.
func InspectCapture(
	ctx context.Context, src source.Source, eng *engine.Engine, events pipeline.Sink, emit func(*alert.Alert),
) error {
	// The annotator wraps the engine's worker. An alert passes through attribute, which identifies the client behind a
	// proxy, then through admit, and finally through raise. No alert is suppressed or stored here, so admit lets all
	// of them pass, and their IDs stay zero.
	an := &annotator{
		newID: func() journal.ID { return journal.ID{} },
		raise: func(a raisedAlert) { emit(a.Alert) },
	}
	an.admit = an.onAlert
	an.detector = eng.NewWorker(an.attribute)
	// A capture taken on an endpoint shows the effects of NIC offloading, such as wrong checksums, so tolerate them.
	cfg := pipeline.Config{IgnoreChecksums: true, Repairs: pipeline.AllRepairs(), Frames: eng.Frames}
	pipe := pipeline.New(cfg, []pipeline.Inspector{an}, events)
	defer pipe.Close()
	err := src.Run(ctx, func(f *source.Frame) error {
		pipe.Frame(f)
		an.expire(f.Time) // emit the alerts that have waited too long for a response
		return nil
	})
	pipe.Flush()
	an.release(func(*alert.Alert) bool { return true }) // emit all alerts that are still waiting
	if sink, ok := events.(FaultSink); ok {
		stats := pipe.Stats()
		sink.Faults(cfg.Faults(&stats))
	}
	return err
}
