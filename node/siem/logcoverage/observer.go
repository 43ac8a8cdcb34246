package logcoverage

import (
	"hash/maphash"

	"fengsui/analyze/coverage"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/sigma"
	"fengsui/capture/event"
	"fengsui/capture/windows"
)

// maxCached limits each cache of an Observer. A full cache is emptied.
const maxCached = 8192

// Observer reports to the Service which kinds of log arrive from which hosts. A kind is a group of events that a host
// enables together, and a coverage.Set is a bit set of kinds.
//
// The Service periodically flushes the arrivals to its store. Between two flushes, an Observer reports each host and
// kind once, and neither locks nor allocates for a repeat. An Observer belongs to one goroutine.
type Observer struct {
	service     *Service
	kindsByType map[sigma.EventType]coverage.Set
	hash        maphash.Hash
	reported    map[uint64]arrival // what was reported since the last flush, by hashHost
	flushes     uint64             // the service's number of flushes when reported was last emptied
}

// NewObserver returns an observer that reports to s.
func (s *Service) NewObserver() *Observer {
	return &Observer{service: s, kindsByType: map[sigma.EventType]coverage.Set{}, reported: map[uint64]arrival{}}
}

// Event reports the host and the kinds of one log, unless they have already been reported.
func (o *Observer) Event(e *event.Event) {
	kinds := o.classify(e)
	if kinds == 0 {
		return
	}
	if flushes := o.service.flushes.Load(); flushes != o.flushes || len(o.reported) >= maxCached {
		o.flushes = flushes
		clear(o.reported)
	}
	key := o.hashHost(e)
	a := arrival{kinds: kinds}
	a.readable, a.translated = windows.InspectCodes(e)
	reported := o.reported[key]
	if reported.merge(a) == reported {
		return
	}
	if host := hostmap.HostOf(e); host != "" {
		o.reported[key] = reported.merge(a)
		o.service.addArrival(host, a)
	}
}

func (o *Observer) classify(e *event.Event) coverage.Set {
	eventType := sigma.TypeOf(e)
	kinds, ok := o.kindsByType[eventType]
	if !ok {
		if len(o.kindsByType) >= maxCached {
			clear(o.kindsByType)
		}
		kinds = coverage.KindsOf(eventType)
		o.kindsByType[eventType.Clone()] = kinds
	}
	return kinds
}

// hashHost hashes the fields that name the event's host, which identifies the host without allocating.
func (o *Observer) hashHost(e *event.Event) uint64 {
	o.hash.Reset()
	fields := e.Fields()
	for i := range fields {
		switch f := &fields[i]; f.Name() {
		case event.WinlogComputerName, event.HostName, event.HostHostname, event.Sender:
			// Writes to a maphash.Hash never fail.
			_, _ = o.hash.Write(e.Raw(f))
			_ = o.hash.WriteByte(0)
		}
	}
	return o.hash.Sum64()
}
