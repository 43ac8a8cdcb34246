package signature

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/flow"
)

// Detector is the engine.Detector for signatures. It combines a set of compiled rules with the state that all workers
// share.
type Detector struct {
	set    *Set
	shared *Shared
	frames map[flow.App][]string
}

// NewDetector combines a rule set with shared, the state that rules keep for each host. When the rules are reloaded,
// pass the same shared to the new detector, so that threshold counts and host bits are preserved.
func NewDetector(set *Set, shared *Shared) *Detector {
	return &Detector{set: set, shared: shared, frames: set.wantedFrames()}
}

// Name implements engine.Detector.
func (d *Detector) Name() string { return alert.Signature }

// Set returns the compiled rules.
func (d *Detector) Set() *Set { return d.set }

// Frames returns the names of the frames of app that rules inspect. A frame is a named part of a protocol's data, such
// as a record or its header.
func (d *Detector) Frames(app flow.App) []string { return d.frames[app] }

// NewInspector implements engine.Detector.
func (d *Detector) NewInspector(emit func(*alert.Alert)) engine.Inspector {
	return NewWorker(d.set, d.shared, emit)
}
