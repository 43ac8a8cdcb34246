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
	"fengsui/analyze/exception"
	"fengsui/analyze/relay"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/http2"
	"fengsui/capture/stream"
)

const (
	responseTimeout = 15 * time.Second // how long an alert waits for the response
	waitingMax      = 4096             // default limit of waiting attacks per inspector
	lookAheadMax    = 16               // lookAhead examines only this many of a flow's newest transactions
	// rescanOverlap is how many response bytes are scanned again, to find evidence of success that spans two packets.
	rescanOverlap = 128
)

// exchangeID identifies a request. tx is the transaction ID plus 1, so that the zero value matches no request.
type exchangeID struct{ flow, tx uint64 }

// networkID identifies a virtual network by its VLAN tags and VXLAN identifier. Alerts in different virtual networks
// may be assigned to different zones.
type networkID struct {
	vlan [3]uint16
	vni  uint32
}

// attack is a request in which the scanner found signs of an attack (findings). Its alerts wait for the response, which
// shows whether the attack succeeded. verdicts holds that outcome for each finding.
type attack struct {
	exchangeID
	findings       []finding
	verdicts       []verdict
	request, app   string
	urlPath        string // normalized
	client, server netip.AddrPort
	via            alert.Via // signs of relays, such as X-Forwarded-For addresses
	network        networkID
	at             time.Time
	packet         uint64
	status         int
	latency        time.Duration
	bytesScanned   int // bytes of the response body examined so far
	// delivered is set once the pipeline has passed the request to inspector.Transaction. lookAhead may have found the
	// request before that. alertsEmitted is set once the attack's alerts have been emitted.
	delivered, alertsEmitted bool
}

// inspector scans the requests of one worker.
type inspector struct {
	*scanner
	emit   func(*alert.Alert)
	opaque opaqueFinder // finds encrypted or encoded data in bodies, for web shell detection
	// recentlyScanned is a hash table of the requests that were scanned recently. It prevents a second scan, since
	// HTTP/2 delivers a stream again for every frame.
	recentlyScanned [512]exchangeID
	waiting         map[uint64][]*attack // by flow ID
	waitingCount    int                  // total number of attacks in the map waiting
	maxWaiting      int                  // limit of waitingCount
	waitingGauge    atomic.Int64         // copy of waitingCount for other goroutines
	queue           []*attack            // oldest first; attacks whose alerts were emitted are removed lazily
}

// NewInspector implements engine.TrafficDetector.
func (d *Detector) NewInspector(emit func(*alert.Alert)) engine.Inspector {
	in := &inspector{scanner: newScanner(d), emit: emit, waiting: map[uint64][]*attack{}}
	d.mu.Lock()
	defer d.mu.Unlock()
	in.maxWaiting = cmp.Or(d.waitingMax, waitingMax)
	// The detector lists its inspectors so that Waiting can read their gauges. The pointers are weak, so that the list
	// does not keep an unused inspector alive.
	live := slices.DeleteFunc(d.inspectors, func(p weak.Pointer[inspector]) bool { return p.Value() == nil })
	d.inspectors = append(live, weak.Make(in))
	return in
}

// Stream implements engine.Inspector.
func (*inspector) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk) {}

// Transaction implements engine.Inspector.
func (in *inspector) Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	const ahead = false
	in.inspect(p, f, dir, tx, ahead)
}

// lookAhead inspects the other side's data that this packet acknowledges, without waiting for the pipeline to deliver
// it. The pipeline delivers that data only with the other side's next packet. That packet may come much later, as after
// a request that hangs or a response on a keep-alive connection.
func (in *inspector) lookAhead(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	list := pipeline.Transactions(f)
	if dir == flow.ToServer && len(list) > 0 && len(in.waiting[f.ID]) == 0 {
		return // the packet acknowledges a response, and no attack is waiting for one
	}
	for _, tx := range list[max(0, len(list)-lookAheadMax):] {
		// Inspect the transactions in which the other side has sent new data.
		if tx.Base().Changed(dir.Other()) {
			const ahead = true
			in.inspect(p, f, dir.Other(), tx, ahead)
		}
	}
}

// inspect scans a request once it is complete. If the request is an attack, later calls evaluate its response. ahead is
// true if the call comes from lookAhead, before the pipeline has delivered the data.
func (in *inspector) inspect(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction, ahead bool) {
	var t *http.Transaction
	switch tx := tx.(type) {
	case *http.Transaction:
		t = tx
	case *http2.Transaction:
		t = &tx.Transaction
	}
	if t == nil || !t.RequestSeen || !t.Complete(flow.ToServer) {
		return
	}
	// Web shell detection, if it is on, examines each complete exchange.
	if dir == flow.ToClient && in.detector.shells != nil && t.Complete(flow.ToClient) {
		in.inspectForShell(p, f, t, tx.Protocol())
	}
	if in.detector.enabled == 0 { // no attack class is enabled
		return
	}
	id := exchangeID{flow: f.ID, tx: t.TxID + 1}
	a := in.findWaiting(id)
	recentSlot := &in.recentlyScanned[(id.flow*31+id.tx)%uint64(len(in.recentlyScanned))]
	// Scan each request once. If no more attacks can wait, postpone the scan of a request from lookAhead until the
	// pipeline delivers the request.
	isNewRequest := a == nil && dir == flow.ToServer && *recentSlot != id
	if isNewRequest && (!ahead || in.waitingCount < in.maxWaiting) {
		*recentSlot = id
		if found := in.scanRequest(t); len(found) > 0 {
			a = &attack{
				exchangeID: id,
				findings:   found,
				request:    requestLine(unsafeString(t.Request.Method), unsafeString(t.Request.RawURI)),
				urlPath:    exception.ReadURLPath(unsafeString(t.Request.RawURI)),
				app:        tx.Protocol(),
				client:     f.Client,
				server:     f.Server,
				via:        relay.ViaOf(f, t),
				network:    networkID{vlan: f.VLAN, vni: f.VNI},
				at:         p.Time,
				packet:     p.Number,
			}
			// If the attack cannot wait, raise its alerts at once, with as much of the response as has arrived.
			if !in.enqueue(a) {
				a.observeResponse(t, p.Time)
				in.emitAlerts(a)
				return
			}
		}
	}
	if a == nil {
		return
	}
	if dir == flow.ToServer && !ahead {
		a.delivered = true
		*recentSlot = id
	}
	if !a.alertsEmitted {
		if waitIsOver := a.observeResponse(t, p.Time); !waitIsOver {
			return
		}
	}
	in.finish(a) // emits the alerts only if that has not happened yet
}

func (in *inspector) findWaiting(id exchangeID) *attack {
	if in.waitingCount > 0 {
		for _, a := range in.waiting[id.flow] {
			if a.tx == id.tx {
				return a
			}
		}
	}
	return nil
}

// enqueue adds a to the attacks that wait for a response. It returns false if the limit is reached.
func (in *inspector) enqueue(a *attack) bool {
	a.verdicts = slices.Repeat([]verdict{{outcome: alert.OutcomeAttempt}}, len(a.findings))
	if in.waitingCount >= in.maxWaiting {
		in.detector.reportedEarly.Add(1) // counts the attacks that are reported without waiting for the response
		return false
	}
	if len(in.queue) >= 2*in.maxWaiting {
		in.queue = slices.DeleteFunc(in.queue, func(a *attack) bool { return a.alertsEmitted })
	}
	in.waiting[a.flow] = append(in.waiting[a.flow], a)
	in.queue = append(in.queue, a)
	in.waitingCount++
	in.waitingGauge.Store(int64(in.waitingCount))
	return true
}

// observeResponse evaluates the response received so far, and reports whether the wait is over.
func (a *attack) observeResponse(t *http.Transaction, now time.Time) bool {
	if now.Sub(a.at) > responseTimeout { // a late response is ignored, whether or not Packet has noticed yet
		return true
	}
	r := &t.Response
	// There is no response header yet. Keep waiting, unless the server's side has ended without one.
	if t.Progress(flow.ToClient) < http.InBody || r.Status == 0 {
		return t.Complete(flow.ToClient)
	}
	if a.status == 0 {
		a.status = r.Status
		a.latency = now.Sub(a.at)
	}
	responseComplete := t.Complete(flow.ToClient)
	contentType := r.Get("content-type")
	from := min(max(0, a.bytesScanned-rescanOverlap), len(r.Body.Data))
	// Some checks, such as the one for block pages, need a small body as a whole.
	if responseComplete && len(r.Body.Data) < 8<<10 {
		from = 0
	}
	// body is the part to examine in this call, and complete is set if that part is the entire body. start is the
	// beginning of the body, where a simple web shell prints the output of a command.
	observed := response{
		status:   a.status,
		latency:  a.latency,
		html:     contentType == nil || bytes.Contains(contentType, []byte("html")),
		body:     unsafeString(r.Body.Data[from:]),
		start:    unsafeString(r.Body.Data[:min(len(r.Body.Data), maxOutputOffset)]),
		complete: responseComplete && from == 0,
	}
	if responseComplete {
		observed.whole = unsafeString(r.Body.Data)
		observed.decoded = decodeOutput(observed.whole) // empty unless the body is mostly Base64 or hex
	}
	a.bytesScanned = len(r.Body.Data)
	allSucceeded := true
	for i := range a.findings {
		if a.verdicts[i].outcome != alert.OutcomeSucceeded {
			a.verdicts[i] = a.findings[i].evaluateResponse(&observed)
		}
		allSucceeded = allSucceeded && a.verdicts[i].outcome == alert.OutcomeSucceeded
	}
	return responseComplete || allSucceeded || r.Body.Truncated
}

// Packet implements engine.Inspector. It also emits the alerts of attacks that have waited too long for a response,
// because a silent flow ends only minutes later.
func (in *inspector) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if f != nil && (f.App == flow.AppHTTP || f.App == flow.AppHTTP2) {
		in.lookAhead(p, f, dir)
	}
	for len(in.queue) > 0 {
		a := in.queue[0]
		if !a.alertsEmitted {
			waited := p.Time.Sub(a.at)
			// The sensor gives an alert the VLAN of the flow that it is currently processing. So a timed-out attack is
			// best reported during a packet of its own network. Wait for such a packet for up to one more
			// responseTimeout.
			if waited <= responseTimeout {
				return
			}
			sameNetwork := f != nil && a.network == networkID{vlan: f.VLAN, vni: f.VNI}
			if !sameNetwork && waited <= 2*responseTimeout {
				return
			}
			in.finish(a)
		}
		in.queue[0] = nil
		in.queue = in.queue[1:]
	}
}

// FlowEnd implements engine.Inspector.
func (in *inspector) FlowEnd(f *flow.Flow) {
	// Nothing more will be delivered on this flow. Setting delivered makes finish remove each attack.
	for in.waitingCount > 0 && len(in.waiting[f.ID]) > 0 {
		a := in.waiting[f.ID][0]
		a.delivered = true
		in.finish(a)
	}
}

// Retire emits the alerts of all waiting attacks, because the engine is switching to another rule set.
func (in *inspector) Retire() {
	for _, a := range in.queue {
		if !a.alertsEmitted {
			in.finish(a)
		}
	}
	in.waitingGauge.Store(0)
}

// finish emits the alerts of an attack, unless that has happened already. It removes the attack from in.waiting only
// once the pipeline has delivered the request. Otherwise the delivery would detect the attack again.
func (in *inspector) finish(a *attack) {
	if !a.alertsEmitted {
		in.emitAlerts(a)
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

func (in *inspector) emitAlerts(a *attack) {
	for i := range a.findings {
		if out := a.findings[i].newAlert(a.at, a.request, a.status, a.verdicts[i]); out != nil {
			out.Proto = "TCP"
			out.AppProto = a.app
			out.Src = a.client
			out.Dst = a.server
			out.Via = a.via
			out.FlowID = a.flow
			out.TxID = a.tx - 1
			out.HasTx = true
			out.PacketNumber = a.packet
			a.findings[i].labelDetails(out, a.urlPath)
			in.emit(out)
		}
	}
	a.alertsEmitted = true
	a.findings = nil
	a.verdicts = nil
}
