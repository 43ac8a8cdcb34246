package signature

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/flow"
)

// Detector is a set together with the state that its workers share, ready for an engine.
type Detector struct {
	set    *Set
	shared *Shared
	frames map[flow.App][]string
}

// NewDetector combines a set with per-host state. Pass the same shared to the detector that replaces this one, so that
// thresholds and bits survive.
func NewDetector(set *Set, shared *Shared) *Detector {
	return &Detector{set: set, shared: shared, frames: set.wantedFrames()}
}

// Name implements engine.Detector.
func (d *Detector) Name() string { return alert.Signature }

// Set returns the compiled rules.
func (d *Detector) Set() *Set { return d.set }

// Frames returns the names of the protocol's frames that rules inspect.
func (d *Detector) Frames(app flow.App) []string { return d.frames[app] }

// NewInspector implements engine.Detector.
func (d *Detector) NewInspector(emit func(*alert.Alert)) engine.Inspector {
	return NewWorker(d.set, d.shared, emit)
}
