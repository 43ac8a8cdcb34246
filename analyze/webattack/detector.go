// Package webattack finds attacks on web applications in HTTP requests, whatever the application: in traffic (HTTP/1 and HTTP/2) and in access logs.
//
// A request is taken apart into values (request.go, body.go), each value is decoded layer by layer (value.go, decode.go), and package syntax judges every
// layer. A request gives at most one alert for each class of attack. In traffic the alert waits for the response, which says how the attack ended
// (outcome.go).
//
// # Limits
//
// Of a request, what the HTTP parser keeps: by default 100 KiB of a body and of each uploaded file. 6 layers of encoding, 128 KiB of what is unpacked, and
// 2 MiB of text for all layers together; a request that needs more is counted. An alert waits 15 s for its response, and 4096 requests of a worker wait at once.
package webattack

import (
	"sync"
	"sync/atomic"
	"weak"

	"fengsui/analyze/engine"
	"fengsui/analyze/webattack/syntax"
)

// Name is the detector's name in alerts.
const Name = "web"

// Detector judges requests. It does not use the Ext slots of flows and transactions.
type Detector struct {
	enabled                      syntax.Set
	partlyScanned, reportedEarly atomic.Uint64

	mu         sync.Mutex
	waitingMax int
	inspectors []weak.Pointer[inspector] // a worker that ends does not say so
}

var (
	_ engine.TrafficDetector = (*Detector)(nil)
	_ engine.EventDetector   = (*Detector)(nil)
)

// New makes a detector without the detections for whose ID off returns true. off may be nil, and is not kept.
func New(isDisabled func(id string) bool) *Detector {
	d := &Detector{}
	for class := range syntax.Classes {
		if isDisabled == nil || !isDisabled(detections[class].id) {
			d.enabled |= class.Set()
		}
	}
	return d
}

// Name implements engine.Detector.
func (*Detector) Name() string { return Name }

// Limit sets how many attacks may wait for their response in each inspector made from now on; 0 is the default.
func (d *Detector) Limit(attacks int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.waitingMax = attacks
}

// Waiting is how many attacks wait in the fullest inspector.
func (d *Detector) Waiting() (highest int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, p := range d.inspectors {
		if in := p.Value(); in != nil {
			highest = max(highest, int(in.waitingGauge.Load()))
		}
	}
	return highest
}

// Stats counts where a limit was reached.
type Stats struct {
	Partly  uint64 // requests that were judged in part only
	Hurried uint64 // attacks that were reported without waiting for the response
}

// Stats returns the counts of all workers.
func (d *Detector) Stats() Stats {
	return Stats{Partly: d.partlyScanned.Load(), Hurried: d.reportedEarly.Load()}
}
