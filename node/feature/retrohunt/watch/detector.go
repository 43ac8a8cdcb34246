package watch

import (
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/intel"
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/proto/dns"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/smtp"
	"fengsui/capture/proto/tls"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

// recheckInterval is the number of packets after which a flow's server is looked up again. A connection may be older
// than the list, and is stored only when it ends.
const recheckInterval = 16

// Hit says that a host has met a fact. It has a Client or a Host or both.
type Hit struct {
	Fact   fact.Key
	Client netip.Addr
	Host   string
	// Server was asked for the fact. It may be a resolver or a proxy.
	Server netip.Addr
	// These say how the host has reached an address.
	Port uint16
	Name string
	Via  past.Via
}

// compiledList is immutable.
type compiledList struct {
	*intel.Set
	items       map[fact.Key]*Item
	byIndicator map[string][]*Item // by the indicator of the matcher's alerts
}

// Detector finds the facts of a list with the matcher of indicators. It stays in the engine when the list is replaced.
type Detector struct {
	engine.EvaluatorFactory
	isInside func(netip.Addr) bool
	report   func(Hit, time.Time)
	list     atomic.Pointer[compiledList]
}

// NewDetector returns a detector with an empty list. Both functions are called concurrently, and must not block.
func NewDetector(isInside func(netip.Addr) bool, report func(Hit, time.Time)) *Detector {
	d := &Detector{isInside: isInside, report: report}
	d.EvaluatorFactory = d.newEvaluator
	d.SetItems(nil)
	return d
}

// SetItems replaces the list. Of items with the same key, the first is kept.
func (d *Detector) SetItems(items []Item) {
	list := &compiledList{items: map[fact.Key]*Item{}, byIndicator: map[string][]*Item{}}
	var indicators []*intel.Indicator
	for _, item := range items {
		if kept := list.items[item.Key]; kept != nil {
			kept.HasSubdomains = kept.HasSubdomains || item.HasSubdomains
			continue
		}
		list.items[item.Key] = &item
		for _, indicator := range toIndicators(item.Key) {
			indicators = append(indicators, indicator)
			name := indicator.Kind.String() + ":" + indicator.Value
			list.byIndicator[name] = append(list.byIndicator[name], &item)
		}
	}
	list.Set = intel.NewSet(indicators)
	d.list.Store(list)
}

// FindItem returns the item of a fact, or nil. The caller must not modify it.
func (d *Detector) FindItem(key fact.Key) *Item { return d.list.Load().items[key] }

// Name implements [engine.Detector].
func (*Detector) Name() string { return alert.Lead }

// Count implements [intel.Finder].
func (d *Detector) Count(kind intel.Kind) int { return d.list.Load().Count(kind) }

// Find implements [intel.Finder].
func (d *Detector) Find(kind intel.Kind, value []byte) *intel.Indicator {
	return d.list.Load().Find(kind, value)
}

// FindAddr implements [intel.Finder].
func (d *Detector) FindAddr(address netip.Addr) *intel.Indicator {
	return d.list.Load().FindAddr(address)
}

// reportMatch reports a match of the matcher. hit has the host and the server.
func (d *Detector) reportMatch(a *alert.Alert, hit Hit) {
	// A link in a mail has not been followed, and its sender is no server.
	if part := a.Metadata[alert.LabelMail]; len(part) > 0 && part[0] != intel.MailAttachment {
		return
	}
	seen := past.NormalizeName(strings.Join(a.Metadata["seen"], ""))
	for _, item := range d.list.Load().byIndicator[a.Indicator] {
		hit.Fact = item.Key
		switch item.Kind {
		case fact.Address: // the host has asked a proxy for it
			request := Hit{Fact: item.Key, Client: hit.Client, Host: hit.Host, Server: hit.Server, Name: item.Value, Via: past.ViaRequest}
			d.reportHit(request, a.Time)
		case fact.Domain:
			if item.HasSubdomains || seen == item.Value {
				d.reportHit(hit, a.Time)
			}
		default:
			d.reportHit(hit, a.Time)
		}
	}
}

// reportHit leaves out what outsiders ask of the site's servers.
func (d *Detector) reportHit(hit Hit, at time.Time) {
	isOwn := func(address netip.Addr) bool { return address.IsPrivate() || d.isInside(address) }
	isInbound := hit.Client.IsValid() && hit.Server.IsValid() && !isOwn(hit.Client) && isOwn(hit.Server)
	if !isInbound && (hit.Client.IsValid() || hit.Host != "") {
		d.report(hit, at)
	}
}

// reportAddress reports a contact with an address of the list, or its lookup.
func (d *Detector) reportAddress(indicator *intel.Indicator, hit Hit, at time.Time) {
	hit.Fact = fact.Key{Kind: fact.Address, Value: indicator.Value}
	hit.Name = past.NormalizeName(hit.Name)
	if hit.Name == "" {
		hit.Via = past.Unnamed
	}
	d.reportHit(hit, at)
}

// NewInspector implements [engine.TrafficDetector].
func (d *Detector) NewInspector(func(*alert.Alert)) engine.Inspector {
	in := &inspector{detector: d}
	in.Inspector = intel.NewDetector(d).NewInspector(in.reportMatch)
	return in
}

// inspector looks up servers itself, because only a host's own connections count, and the names matter too.
type inspector struct {
	engine.Inspector
	detector *Detector
	// These describe the transaction that is being matched.
	flow      *flow.Flow
	direction flow.Direction
}

// Packet implements [engine.Inspector].
func (in *inspector) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if f != nil && dir == flow.ToServer && f.Count[flow.ToServer].Packets%recheckInterval == 1 {
		in.checkServer(f, nil, past.Unnamed, p.Time)
	}
}

// FlowEnd implements [engine.Inspector].
func (in *inspector) FlowEnd(f *flow.Flow) {
	in.checkServer(f, nil, past.Unnamed, f.Last)
	in.Inspector.FlowEnd(f)
}

func (in *inspector) checkServer(f *flow.Flow, name []byte, via past.Via, at time.Time) {
	indicator := in.detector.FindAddr(f.Server.Addr())
	// The name of a flow that is older than the list may have passed unseen.
	if indicator == nil || via == past.Unnamed && (f.App == flow.AppHTTP || f.App == flow.AppTLS) {
		return
	}
	hit := Hit{Client: f.Client.Addr().Unmap(), Port: f.Server.Port(), Name: string(name), Via: via}
	in.detector.reportAddress(indicator, hit, at)
}

// Transaction implements [engine.Inspector].
func (in *inspector) Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	switch t := tx.(type) {
	case *http.Transaction:
		if dir == flow.ToServer && t.RequestSeen && len(t.Request.Host) > 0 {
			in.checkServer(f, t.Request.Host, past.ViaRequest, p.Time)
		}
	case *tls.Transaction:
		if dir == flow.ToServer && t.Client.Seen {
			in.checkServer(f, t.Client.SNI, past.ViaHandshake, p.Time)
		}
	case *dns.Transaction:
		in.checkAnswers(f, t, p.Time)
	case *smtp.Transaction: // a mail server only passes a file on
		return
	}
	in.flow, in.direction = f, dir
	in.Inspector.Transaction(p, f, dir, tx)
}

func (in *inspector) checkAnswers(f *flow.Flow, t *dns.Transaction, at time.Time) {
	for i := range t.Answers {
		answer := &t.Answers[i]
		address, isAddress := netip.AddrFromSlice(answer.Raw)
		if !isAddress || answer.Type != dns.TypeA && answer.Type != dns.TypeAAAA || len(t.Questions) == 0 {
			continue
		}
		if indicator := in.detector.FindAddr(address); indicator != nil {
			hit := Hit{Client: f.Client.Addr().Unmap(), Name: string(t.Questions[0].Name), Via: past.ViaLookup}
			in.detector.reportAddress(indicator, hit, at)
		}
	}
}

func (in *inspector) reportMatch(a *alert.Alert) {
	hit := Hit{Client: in.flow.Client.Addr().Unmap(), Server: in.flow.Server.Addr().Unmap()}
	if isDigest(a) { // the receiver has the file
		if in.direction == flow.ToServer {
			hit.Client = hit.Server
		}
		hit.Server = netip.Addr{}
		if !hit.Client.IsPrivate() && !in.detector.isInside(hit.Client) {
			return
		}
	}
	in.detector.reportMatch(a, hit)
}

func isDigest(a *alert.Alert) bool {
	name, _, _ := strings.Cut(a.Indicator, ":")
	kind, _ := intel.KindOf(name)
	return kind >= intel.MD5 && kind <= intel.SM3
}

// newEvaluator returns the evaluator of logs, which raises no alerts.
func (d *Detector) newEvaluator(func(*alert.Alert)) engine.EventEvaluator {
	ev := &evaluator{detector: d}
	ev.matcher = intel.NewEventEvaluator(withoutAddresses{d}, func() *intel.Patterns { return nil }, ev.reportMatch)
	return ev
}

// withoutAddresses keeps the matcher from finding the source of an event.
type withoutAddresses struct{ *Detector }

// FindAddr implements [intel.Finder].
func (withoutAddresses) FindAddr(netip.Addr) *intel.Indicator { return nil }

type evaluator struct {
	detector *Detector
	matcher  engine.EventEvaluator
	event    *event.Event // that is being matched
}

// Event implements [engine.EventEvaluator].
func (ev *evaluator) Event(e *event.Event) {
	if e.Class == event.ClassTraffic && e.Find(event.Sender) == nil { // the inspector has seen its packets
		return
	}
	ev.event = e
	ev.checkServer(e)
	if e.Find(event.DNSQuestionName) != nil {
		ev.checkAnswers(e)
	}
	ev.matcher.Event(e)
	ev.event = nil
}

func (ev *evaluator) newHit() (hit Hit) {
	hit.Client, hit.Host = past.FindClient(ev.event)
	return hit
}

func (ev *evaluator) checkServer(e *event.Event) {
	indicator := ev.detector.FindAddr(e.FindAddress(event.DestinationIP))
	if indicator == nil {
		return
	}
	hit := ev.newHit()
	hit.Port = past.ParsePort(e.Text(event.DestinationPort))
	hit.Name, hit.Via = past.ChooseName(e.Text(event.URLDomain), e.Text(event.TLSClientServerName))
	ev.detector.reportAddress(indicator, hit, e.When())
}

func (ev *evaluator) checkAnswers(e *event.Event) {
	for _, field := range past.AnswerFields {
		for address := range past.EachResolved(e.TextOf(field)) {
			if indicator := ev.detector.FindAddr(address); indicator != nil {
				hit := ev.newHit()
				hit.Name, hit.Via = e.Text(event.DNSQuestionName), past.ViaLookup
				ev.detector.reportAddress(indicator, hit, e.When())
			}
		}
	}
}

func (ev *evaluator) reportMatch(a *alert.Alert) {
	hit := ev.newHit()
	if !isDigest(a) {
		hit.Server = a.Dst.Addr().Unmap()
	}
	ev.detector.reportMatch(a, hit)
}
