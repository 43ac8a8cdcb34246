// Package webattack detects attacks on any web application in HTTP requests, both in traffic (HTTP/1 and HTTP/2) and in
// access logs.
//
// A request is split into values (request.go, body.go), each value is decoded layer by layer (value.go, decode.go), and
// package syntax checks every layer. A request raises at most one alert for each class of attack. In traffic, the alert
// waits for the response, which shows the outcome of the attack (outcome.go).
//
// Web shells that encrypt their traffic are found by behaviour instead. An exchange is opaque if its request and its
// response both look encrypted or encoded (opaque.go). Such exchanges are accumulated for each path of a server
// (shell_sessions.go), and the result is checked for the signs of a web shell (shell_signs.go).
//
// # Limits
//
// Only the part of a request that the HTTP parser keeps is scanned: by default 100 KiB of the body and of each uploaded
// file. Decoding stops at 6 layers of encoding, 128 KiB of decompressed data, and 2 MiB of text for all layers
// together; a request that needs more is counted. An alert waits 15 s for its response, and each worker has up to 4096
// requests waiting at once. The search for web shells reads 8 KiB of each body, and remembers 4096 paths. It also
// remembers 8192 ordinary pages that servers have delivered, in order to recognize a made-up Referer header.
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

// Detector detects attacks in HTTP requests. Each packet worker has its own inspector, which holds the attacks that
// wait for a response. It does not use Ext, the field in which a detector may keep state on a flow or transaction.
type Detector struct {
	enabled                      syntax.Set // the classes of attack to detect
	partlyScanned, reportedEarly atomic.Uint64
	shells                       *shellTracker // nil if the detection of web shell traffic is off

	mu         sync.Mutex
	waitingMax int
	inspectors []weak.Pointer[inspector] // weak, because workers do not unregister when they end
}

var (
	_ engine.TrafficDetector = (*Detector)(nil)
	_ engine.EventDetector   = (*Detector)(nil)
)

// New returns a detector without the detections for whose ID isDisabled returns true. isDisabled may be nil, and is not
// retained.
func New(isDisabled func(id string) bool) *Detector {
	d := &Detector{}
	for class := range syntax.Classes {
		if isDisabled == nil || !isDisabled(detections[class].id) {
			d.enabled |= class.Set()
		}
	}
	if isDisabled == nil || !isDisabled(shellTraffic.id) {
		d.shells = newShellTracker()
	}
	return d
}

// Name implements engine.Detector.
func (*Detector) Name() string { return Name }

// Limit sets how many attacks may wait for their response in each inspector created afterwards. Zero selects the
// default.
func (d *Detector) Limit(attacks int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.waitingMax = attacks
}

// Waiting returns the largest number of attacks that any one inspector has waiting for a response.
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

// Stats counts how often a limit was reached.
type Stats struct {
	Partly  uint64 // requests that were only partly scanned
	Hurried uint64 // attacks that were reported without waiting for the response
}

// Stats returns the counts of all workers.
func (d *Detector) Stats() Stats {
	return Stats{Partly: d.partlyScanned.Load(), Hurried: d.reportedEarly.Load()}
}
