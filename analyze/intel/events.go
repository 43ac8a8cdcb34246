package intel

import (
	"bytes"
	"net/netip"
	"strconv"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
)

// Place is an event field that holds values of one kind of indicator.
type Place struct {
	Field event.Name
	Kind  Kind // IP includes networks; URL means a URL's host, with the rest in url.original
	Port  bool // destination.port is the value's port
}

// Places returns the fields that are searched for indicators, in incoming logs and in stored events.
func Places() []Place {
	return []Place{
		{event.SourceIP, IP, false},
		{event.DestinationIP, IP, true},
		{event.URLDomain, URL, true},
		{event.DNSQuestionName, Domain, false},
		{event.DestinationDomain, Domain, true},
		{event.TLSClientServerName, Domain, true},
		{event.TLSClientJA3, JA3, false},
		{event.TLSClientJA4, JA4, false},
		{event.SSHClientHASSHHash, HASSH, false},
		{event.SSHServerHASSHHash, HASSH, false},
		{event.FileHashMD5, MD5, false},
		{event.FileHashSHA1, SHA1, false},
		{event.FileHashSHA256, SHA256, false},
		{event.FileHashSM3, SM3, false},
		{event.ProcessHashMD5, MD5, false},
		{event.ProcessHashSHA1, SHA1, false},
		{event.ProcessHashSHA256, SHA256, false},
	}
}

// At looks up the value of one field of an event.
func (s *Seeker) At(p Place, e *event.Event) {
	f := e.Find(p.Field)
	if f == nil {
		return
	}
	var port uint16
	if p.Port {
		port = portOf(e, event.DestinationPort)
	}
	switch uri := e.Find(event.URLOriginal); {
	case p.Kind == IP:
		s.Addr(e.Address(f), port)
	case p.Kind == URL && uri != nil:
		s.Request(e.Raw(f), port, e.Raw(uri))
	case p.Kind == URL, p.Kind == Domain:
		s.Name(e.Raw(f), port)
	default:
		s.Text(p.Kind, bytes.Trim(e.Raw(f), "<>"))
	}
}

func portOf(e *event.Event, name event.Name) uint16 {
	f := e.Find(name)
	if f == nil {
		return 0
	}
	if f.Type() != event.TypeText {
		return uint16(f.Number())
	}
	port, _ := strconv.ParseUint(string(e.Raw(f)), 10, 16) // 0 is "not known"
	return uint16(port)
}

func endpointOf(e *event.Event, address, port event.Name) netip.AddrPort {
	if f := e.Find(address); f != nil {
		return netip.AddrPortFrom(e.Address(f), portOf(e, port))
	}
	return netip.AddrPort{}
}

type eventEvaluator struct {
	seek     Seeker
	places   []Place
	patterns func() *Patterns
	event    eventView
	hits     hits
	emit     func(*alert.Alert)
}

// NewEventEvaluator returns an evaluator that matches indicators against logs from other systems, and patterns and mail
// senders against all events. The node's own traffic has already been matched by a Detector.
func NewEventEvaluator(in Finder, patterns func() *Patterns, emit func(*alert.Alert)) engine.EventEvaluator {
	ee := &eventEvaluator{places: Places(), patterns: patterns, emit: emit}
	ee.seek = Seeker{In: in, Found: ee.hits.add}
	return ee
}

// Event implements engine.EventEvaluator.
func (ee *eventEvaluator) Event(e *event.Event) {
	// Skip the node's own traffic events, which have no Sender. A Detector has already matched them.
	if e.Class != event.ClassTraffic || e.Find(event.Sender) != nil {
		for _, p := range ee.places {
			ee.seek.At(p, e)
		}
	}
	ee.seek.At(Place{Field: event.EmailFromAddress, Kind: Email}, e)
	ee.patterns().evaluate(e, &ee.event, func(text string) { ee.seek.try(Pattern, []byte(text)) })
	for _, h := range ee.hits {
		seen, _, _ := strings.Cut(h.seen, "?") // a query may hold a password, and alerts are sent to the sites above
		a := h.Alert(e.When(), seen)
		a.Src, a.Dst = endpointOf(e, event.SourceIP, event.SourcePort),
			endpointOf(e, event.DestinationIP, event.DestinationPort)
		a.Proto, a.AppProto = strings.ToUpper(e.Text(event.NetworkTransport)), e.Text(event.NetworkProtocol)
		if host := e.Text(event.HostName); host != "" && !a.Src.IsValid() {
			a.Entity = "host:" + host
		}
		if e.Sequence != 0 {
			a.Events = []uint64{e.Sequence}
		}
		ee.emit(a)
	}
	ee.hits = ee.hits[:0]
}
