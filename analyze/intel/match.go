package intel

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/proto/dns"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/ssh"
	"fengsui/capture/proto/tls"
	"fengsui/capture/stream"
)

// Detector looks for indicators in traffic.
type Detector struct{ finder Finder }

// NewDetector makes a detector for an engine.
func NewDetector(finder Finder) *Detector { return &Detector{finder: finder} }

// Name implements engine.Detector.
func (d *Detector) Name() string { return alert.Intel }

// NewInspector implements engine.Detector.
func (d *Detector) NewInspector(emit func(*alert.Alert)) engine.Inspector {
	in := &inspector{emit: emit}
	// A Finder looks up exact keys in a set of indicators. The Seeker derives those keys from an observed value, such
	// as an address, a name or a URL. It passes every match to in.hits.
	in.seeker = Seeker{In: d.finder, Found: in.hits.add, scratch: make([]byte, 0, 4096)}
	return in
}

type inspector struct {
	seeker Seeker
	hits   hits
	emit   func(*alert.Alert)
	// lastMailAlert maps a flow to its last transaction with an alert about a mail.
	lastMailAlert map[uint64]uint64
}

// hit is an indicator that matched, together with the observed value that matched it.
type hit struct {
	*Indicator
	observed string
	mailPart string // where in a mail it was found, or ""
}

// hits holds the matches of one packet, transaction or event, with each indicator at most once.
type hits []hit

func (h *hits) add(indicator *Indicator, observed string) {
	if !slices.ContainsFunc(*h, func(other hit) bool {
		return other.Kind == indicator.Kind && other.Value == indicator.Value
	}) {
		*h = append(*h, hit{Indicator: indicator, observed: observed})
	}
}

// Packet matches the addresses of a flow on its first packet, and of packets without a flow.
func (in *inspector) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	// Skip non-IP and synthetic packets, and every packet of a flow but the client's first.
	if p.IPVersion == 0 || p.Pseudo {
		return
	}
	if f != nil {
		isFirst := dir == flow.ToServer && f.Count[flow.ToServer].Packets == 1 && f.Count[flow.ToClient].Packets == 0
		if !isFirst {
			return
		}
	}
	if f == nil && (p.Fragment || p.Invalid != packet.EventNone) {
		return // the reassembled packet will come with a flow; an invalid one cannot be trusted
	}
	// A port of 0 means that only the address or name is looked up, without a port.
	in.seeker.Addr(p.Src, 0)
	in.seeker.Addr(p.Dst, p.DstPort)
	in.report(p, f, nil)
}

// Stream implements engine.Inspector: raw bytes are not looked at.
func (in *inspector) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk) {}

// FlowEnd implements engine.Inspector.
func (in *inspector) FlowEnd(f *flow.Flow) { delete(in.lastMailAlert, f.ID) }

// Transaction matches the names, URLs, fingerprints and files of a transaction. Most are matched when their side of the
// transaction is complete, which happens only once.
func (in *inspector) Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	// A pseudo packet marks the end of the flow, after which no more data can arrive.
	complete := tx.Complete(dir) || p.Pseudo
	if complete {
		if transfer, ok := mailTransferOf(tx, dir); ok {
			in.inspectMails(p, f, dir, tx, transfer)
			return
		}
	}
	switch t := tx.(type) {
	case *dns.Transaction:
		if t.Response {
			return // the query has already been matched
		}
		for i := range t.Questions {
			in.seeker.Name(t.Questions[i].Name, 0)
		}
	case *tls.Transaction:
		if dir == flow.ToServer && complete && t.Client.Seen {
			in.seeker.Name(t.Client.SNI, f.Server.Port())
			in.seeker.Text(JA3, []byte(t.Client.JA3Hash))
			in.seeker.Text(JA4, []byte(t.Client.JA4))
		}
	case *http.Transaction:
		if dir == flow.ToServer && complete && t.RequestSeen {
			in.seeker.seekHTTP(t.Request.Method, t.Request.Host, t.Request.RawURI, f.Server)
		}
	case *ssh.Transaction:
		if complete {
			// Offer holds the algorithms that each side has offered, and HASSH is their fingerprint.
			in.seeker.Text(HASSH, t.Offer[dir].HASSH)
		}
	}
	if c, ok := tx.(proto.FileCarrier); ok && complete {
		in.seekFiles(c.Files(dir))
	}
	in.report(p, f, tx)
}

func (in *inspector) report(p *packet.Packet, f *flow.Flow, tx proto.Transaction) {
	for _, h := range in.hits {
		in.emit(h.trafficAlert(p, f, tx))
	}
	in.hits = in.hits[:0]
}

// trafficAlert returns the alert for a hit in a packet. f and tx may be nil.
func (h hit) trafficAlert(p *packet.Packet, f *flow.Flow, tx proto.Transaction) *alert.Alert {
	a := h.Alert(p.Time, h.evidence())
	a.Proto = p.ProtoName()
	a.Src = netip.AddrPortFrom(p.Src, p.SrcPort)
	a.Dst = netip.AddrPortFrom(p.Dst, p.DstPort)
	a.PacketNumber = p.Number
	if f != nil {
		a.FlowID = f.ID
		if f.App != flow.AppUnknown {
			a.AppProto = f.App.String()
		}
	}
	if tx != nil {
		a.TxID = tx.ID()
		a.HasTx = true
	}
	return a
}

// evidence returns the observed value. A link in a mail loses its query, which often names the recipient.
func (h hit) evidence() string {
	if h.mailPart != MailLink {
		return h.observed
	}
	withoutQuery, _, _ := strings.Cut(h.observed, "?")
	return withoutQuery
}

// Alert returns the alert for a match of the indicator on an observed value. The caller fills in the endpoints.
func (i *Indicator) Alert(at time.Time, observed string) *alert.Alert {
	a := &alert.Alert{
		ID:       alert.NewID(at),
		Time:     at,
		Detector: alert.Intel,
		// GID is the generator ID in Suricata's alert format. 1 is the default, as for signatures.
		GID:       1,
		Msg:       cmp.Or(i.Name, "Indicator "+i.Kind.String()+" "+i.Value),
		Class:     "Threat Intelligence Match",
		Severity:  i.Severity,
		Action:    "allowed",
		Indicator: i.Kind.String() + ":" + i.Value,
		Count:     1,
		First:     at,
		Last:      at,
		Metadata:  map[string][]string{},
	}
	for name, text := range map[string]string{"seen": observed, "source": i.Source, "confidence": i.Confidence} {
		if text != "" {
			a.Metadata[name] = []string{text}
		}
	}
	return a
}
