package webattack

import (
	"bytes"
	"cmp"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"
	"weak"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/http2"
	"fengsui/capture/stream"
)

const (
	responseTimeout = 15 * time.Second // for a response
	waitingMax      = 4096             // by default
	lookAheadMax    = 16               // transactions of a flow that are read ahead
	rescanOverlap   = 128              // bytes of a response that are read again, for a proof that two packets share
)

type exchangeID struct{ flow, tx uint64 }

// network tells flows apart whose alerts may get different zones.
type network struct {
	vlan [3]uint16
	vni  uint32
}

// attack is a request with findings, whose alerts wait for the response.
type attack struct {
	exchangeID
	findings            []finding
	verdicts            []verdict
	request, app        string
	client, server      netip.AddrPort
	network             network
	at                  time.Time
	packet              uint64
	status              int
	latency             time.Duration
	bytesScanned        int // bytes of the response's body that were looked at
	delivered, reported bool
}

// inspector judges the requests of one worker.
type inspector struct {
	*scanner
	emit         func(*alert.Alert)
	scanned      [512]exchangeID      // lately: an HTTP/2 stream is shown again for every frame
	waiting      map[uint64][]*attack // by flow
	waitingCount int                  // of those in waiting
	maxWaiting   int                  // of count
	waitingGauge atomic.Int64         // count, for other goroutines
	queue        []*attack            // oldest first; reported ones leave it late
}

// NewInspector implements engine.TrafficDetector.
func (d *Detector) NewInspector(emit func(*alert.Alert)) engine.Inspector {
	in := &inspector{scanner: newScanner(d), emit: emit, waiting: map[uint64][]*attack{}}
	d.mu.Lock()
	defer d.mu.Unlock()
	in.maxWaiting = cmp.Or(d.waitingMax, waitingMax)
	d.inspectors = append(slices.DeleteFunc(d.inspectors, func(p weak.Pointer[inspector]) bool { return p.Value() == nil }), weak.Make(in))
	return in
}

// Stream implements engine.Inspector.
func (*inspector) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk) {}

// Transaction implements engine.Inspector.
func (in *inspector) Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	in.inspect(p, f, dir, tx, false)
}

// lookAhead reads what this packet has acknowledged. The pipeline shows that only with the other side's next packet, and behind a request that hangs, or a
// response on a connection that is kept open, there is none for a long time.
func (in *inspector) lookAhead(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	list := pipeline.Transactions(f)
	if dir == flow.ToServer && len(list) > 0 && len(in.waiting[f.ID]) == 0 {
		return // a response that nobody waits for
	}
	for _, tx := range list[max(0, len(list)-lookAheadMax):] {
		if tx.Base().Changed(dir.Other()) {
			in.inspect(p, f, dir.Other(), tx, true)
		}
	}
}

// inspect judges a request once it is complete, and follows the response to an attack. ahead says that the pipeline will still show this change.
func (in *inspector) inspect(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction, ahead bool) {
	var t *http.Transaction
	switch tx := tx.(type) {
	case *http.Transaction:
		t = tx
	case *http2.Transaction:
		t = &tx.Transaction
	}
	if t == nil || !t.RequestSeen || !t.Complete(flow.ToServer) || in.detector.enabled == 0 {
		return
	}
	id := exchangeID{f.ID, t.TxID + 1}
	a, slot := in.find(id), &in.scanned[(id.flow*31+id.tx)%uint64(len(in.scanned))]
	if a == nil && dir == flow.ToServer && *slot != id && (!ahead || in.waitingCount < in.maxWaiting) {
		*slot = id
		if found := in.scanRequest(t); len(found) > 0 {
			a = &attack{
				exchangeID: id, findings: found, request: requestLine(unsafeString(t.Request.Method), unsafeString(t.Request.RawURI)), app: tx.Protocol(),
				client: f.Client, server: f.Server, network: network{f.VLAN, f.VNI}, at: p.Time, packet: p.Number,
			}
			if !in.enqueue(a) {
				a.observeResponse(t, p.Time)
				in.raise(a)
				return
			}
		}
	}
	if a == nil {
		return
	}
	if dir == flow.ToServer && !ahead {
		a.delivered, *slot = true, id
	}
	if a.reported || a.observeResponse(t, p.Time) {
		in.report(a)
	}
}

func (in *inspector) find(id exchangeID) *attack {
	if in.waitingCount > 0 {
		for _, a := range in.waiting[id.flow] {
			if a.tx == id.tx {
				return a
			}
		}
	}
	return nil
}

// enqueue tells whether there is room for one more attack.
func (in *inspector) enqueue(a *attack) bool {
	a.verdicts = slices.Repeat([]verdict{{outcome: alert.OutcomeAttempt}}, len(a.findings))
	if in.waitingCount >= in.maxWaiting {
		in.detector.reportedEarly.Add(1)
		return false
	}
	if len(in.queue) >= 2*in.maxWaiting {
		in.queue = slices.DeleteFunc(in.queue, func(a *attack) bool { return a.reported })
	}
	in.waiting[a.flow], in.queue = append(in.waiting[a.flow], a), append(in.queue, a)
	in.waitingCount++
	in.waitingGauge.Store(int64(in.waitingCount))
	return true
}

// observeResponse looks at what has come of the response, and tells whether there is nothing more to wait for.
func (a *attack) observeResponse(t *http.Transaction, now time.Time) bool {
	if now.Sub(a.at) > responseTimeout { // the same result whether or not another flow's packet came first
		return true
	}
	r := &t.Response
	if t.Progress(flow.ToClient) < http.InBody || r.Status == 0 {
		return t.Complete(flow.ToClient)
	}
	if a.status == 0 {
		a.status, a.latency = r.Status, now.Sub(a.at)
	}
	done, contentType := t.Complete(flow.ToClient), r.Get("content-type")
	from := min(max(0, a.bytesScanned-rescanOverlap), len(r.Body.Data))
	if done && len(r.Body.Data) < 8<<10 {
		from = 0
	}
	seen := response{status: a.status, latency: a.latency, html: contentType == nil || bytes.Contains(contentType, []byte("html")), body: unsafeString(r.Body.Data[from:]), complete: done && from == 0}
	a.bytesScanned = len(r.Body.Data)
	proved := true
	for i := range a.findings {
		if a.verdicts[i].outcome != alert.OutcomeSucceeded {
			a.verdicts[i] = a.findings[i].evaluateResponse(&seen)
		}
		proved = proved && a.verdicts[i].outcome == alert.OutcomeSucceeded
	}
	return done || proved || r.Body.Truncated
}

// Packet implements engine.Inspector. It reports attacks that have waited long enough, since a silent flow ends only minutes later.
func (in *inspector) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if f != nil && (f.App == flow.AppHTTP || f.App == flow.AppHTTP2) {
		in.lookAhead(p, f, dir)
	}
	for len(in.queue) > 0 {
		a := in.queue[0]
		if !a.reported {
			waited := p.Time.Sub(a.at)
			// The sensor takes an alert's VLAN from the flow at hand, so one of the same network is waited for.
			if waited <= responseTimeout || waited <= 2*responseTimeout && (f == nil || a.network != network{f.VLAN, f.VNI}) {
				return
			}
			in.report(a)
		}
		in.queue[0], in.queue = nil, in.queue[1:]
	}
}

// FlowEnd implements engine.Inspector.
func (in *inspector) FlowEnd(f *flow.Flow) {
	for in.waitingCount > 0 && len(in.waiting[f.ID]) > 0 {
		a := in.waiting[f.ID][0]
		a.delivered = true
		in.report(a)
	}
}

// Retire reports what still waits: the engine goes on with another ruleset.
func (in *inspector) Retire() {
	for _, a := range in.queue {
		if !a.reported {
			in.report(a)
		}
	}
	in.waitingGauge.Store(0)
}

// report raises an attack's alerts, once. It is remembered until the pipeline has shown its request, so as not to be found again.
func (in *inspector) report(a *attack) {
	if !a.reported {
		in.raise(a)
	}
	if !a.delivered {
		return
	}
	if rest := slices.DeleteFunc(in.waiting[a.flow], func(b *attack) bool { return a == b }); len(rest) > 0 {
		in.waiting[a.flow] = rest
	} else {
		delete(in.waiting, a.flow)
	}
	in.waitingCount--
	in.waitingGauge.Store(int64(in.waitingCount))
}

func (in *inspector) raise(a *attack) {
	for i := range a.findings {
		if out := a.findings[i].newAlert(a.at, a.request, a.status, a.verdicts[i]); out != nil {
			out.Proto, out.AppProto, out.Src, out.Dst = "TCP", a.app, a.client, a.server
			out.FlowID, out.TxID, out.HasTx, out.PacketNumber = a.flow, a.tx-1, true, a.packet
			in.emit(out)
		}
	}
	a.reported, a.findings, a.verdicts = true, nil, nil
}
