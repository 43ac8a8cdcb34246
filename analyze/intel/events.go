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

// Place describes an event field that is searched for indicators (known malicious values), and the kind of indicator
// that it holds.
type Place struct {
	Field event.Name
	// The kind IP also matches listed networks. For the kind URL, Field holds the host, and the event's url.original
	// holds the rest.
	Kind Kind
	Port bool // the value is looked up together with the event's destination.port
}

// Places returns the fields that are searched for indicators, in incoming logs and in stored events.
func Places() []Place {
	return []Place{
		{Field: event.SourceIP, Kind: IP},
		{Field: event.DestinationIP, Kind: IP, Port: true},
		{Field: event.URLDomain, Kind: URL, Port: true},
		{Field: event.DNSQuestionName, Kind: Domain},
		{Field: event.DestinationDomain, Kind: Domain, Port: true},
		{Field: event.TLSClientServerName, Kind: Domain, Port: true},
		{Field: event.TLSClientJA3, Kind: JA3},
		{Field: event.TLSClientJA4, Kind: JA4},
		{Field: event.SSHClientHASSHHash, Kind: HASSH},
		{Field: event.SSHServerHASSHHash, Kind: HASSH},
		{Field: event.FileHashMD5, Kind: MD5},
		{Field: event.FileHashSHA1, Kind: SHA1},
		{Field: event.FileHashSHA256, Kind: SHA256},
		{Field: event.FileHashSM3, Kind: SM3},
		{Field: event.ProcessHashMD5, Kind: MD5},
		{Field: event.ProcessHashSHA1, Kind: SHA1},
		{Field: event.ProcessHashSHA256, Kind: SHA256},
	}
}

// At looks up the value that the event e has in the field p. It passes each indicator that matches to s.Found. The
// methods Addr, seekHTTP, Name and Text do the lookup for an address, a URL, a host name and any other value.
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
		var method []byte
		if field := e.Find(event.HTTPRequestMethod); field != nil {
			method = e.Raw(field)
		}
		server := endpointOf(e, event.DestinationIP, event.DestinationPort).Addr()
		s.seekHTTP(method, e.Raw(f), e.Raw(uri), netip.AddrPortFrom(server, port))
	case p.Kind == URL, p.Kind == Domain:
		s.Name(e.Raw(f), port)
	default:
		// A mail address may be written in angle brackets.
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
	seeker      Seeker
	places      []Place
	patterns    func() *Patterns
	view        eventView
	pendingHits hits
	emit        func(*alert.Alert)
}

// NewEventEvaluator returns an evaluator that matches events against indicators, and calls emit with an alert for each
// hit. It checks all events against the STIX patterns. It looks up the fields of Places, and the senders and links of
// mails, in all events except this node's own captured traffic, which a Detector (the matcher for packets) has
// already matched.
func NewEventEvaluator(indicators Finder, patterns func() *Patterns, emit func(*alert.Alert)) engine.EventEvaluator {
	ee := &eventEvaluator{places: Places(), patterns: patterns, emit: emit}
	ee.seeker = Seeker{In: indicators, Found: ee.pendingHits.add}
	return ee
}

// Event implements engine.EventEvaluator.
func (ee *eventEvaluator) Event(e *event.Event) {
	// Sender names the system that sent a log. A traffic event without it comes from this node's own capture, and a
	// Detector has already matched it.
	if e.Class != event.ClassTraffic || e.Find(event.Sender) != nil {
		// This comes first, because every hit so far is assigned to a part of the mail.
		ee.seekMailFields(e)
		for _, p := range ee.places {
			ee.seeker.At(p, e)
		}
		ee.seeker.SeekListedDigests(e)
	} else if e.Find(event.SourceNATIP) != nil {
		// The traffic came through a known proxy. The proxy's address was moved to SourceNATIP, and SourceIP holds the
		// client behind it. The Detector has seen only the proxy's address, so look up the client's here.
		ee.seeker.At(Place{Field: event.SourceIP, Kind: IP}, e)
	}
	// Each STIX pattern that the event satisfies is looked up by its text, to find the indicator that it belongs to.
	ee.patterns().evaluate(e, &ee.view, func(text string) { ee.seeker.tryValue(Pattern, []byte(text)) })
	for _, h := range ee.pendingHits {
		// Cut off a URL's query, because it may hold a password, and alerts are forwarded to other sites.
		seen, _, _ := strings.Cut(h.observed, "?")
		a := h.Alert(e.When(), seen)
		a.Src = endpointOf(e, event.SourceIP, event.SourcePort)
		a.Dst = endpointOf(e, event.DestinationIP, event.DestinationPort)
		a.Proto = strings.ToUpper(e.Text(event.NetworkTransport))
		a.AppProto = e.Text(event.NetworkProtocol)
		if host := e.Text(event.HostName); host != "" && !a.Src.IsValid() {
			a.Entity = "host:" + host
		}
		if isMailPattern(h.Indicator) {
			h.mailPart = MailPattern
		}
		if h.mailPart != "" {
			labelMailAlert(a, h.mailPart, recipientOf(e), e.Text(event.EmailMessageID))
		}
		// Sequence is the event's number on this node, or 0 if it has none yet. It links the alert to the event.
		if e.Sequence != 0 {
			a.Events = []uint64{e.Sequence}
		}
		ee.emit(a)
	}
	ee.pendingHits = ee.pendingHits[:0]
}
