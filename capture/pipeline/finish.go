package pipeline

import (
	"fengsui/capture/application"
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/tunnel"
)

// endFlow is the flow table's callback for a flow that ends. It parses and inspects the rest of the flow's streams, and
// then emits its event.
func (pi *Pipeline) endFlow(f *flow.Flow) {
	fs := f.Layer.(*flowState)
	saved := pi.ctx // a flow may end while a packet of another one is being handled
	pi.ctx = proto.NewContext(f, f.Last, &fs.live)
	pi.ctx.Files = pi.cfg.Files
	if f.TCP != nil {
		pi.countSession(f) // updates the statistics on the quality of the traffic mirror, such as one-sided sessions
		// Feed the parser the rest of both TCP streams. Flush releases even the bytes that were never acknowledged. No
		// real packet is left, so a pseudo packet stands in for each direction.
		pi.makePseudo(f, flow.ToServer)
		pi.makePseudo(f, flow.ToClient)
		f.TCP.Flush()
		pi.feedParser(&pi.pseudo[0], f, fs, flow.ToServer)
		pi.feedParser(&pi.pseudo[1], f, fs, flow.ToClient)
	}
	if fs.parser != nil {
		for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
			if !fs.ended[dir] {
				fs.ended[dir] = true
				var rest []byte
				if f.TCP != nil {
					rest = f.TCP.Ready(dir)
				}
				fs.parser.End(&pi.ctx, dir, rest)
			}
		}
		pi.afterParserCall(fs) // collects the parser's requests from pi.ctx, such as to inspect the stream now
	}
	// Run a last inspection of each direction that needs one. A direction needs one in any of these cases:
	//   - A transaction has changed.
	//   - A frame (a protocol record that the parser has marked) is waiting for inspection.
	//   - The inspectors, such as the rule engine, have received stream data, but not the packet that must follow it.
	//   - There are bytes that the inspectors have not received.
	var outstanding [2]bool
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		hasUninspectedBytes := len(pi.inspectors) > 0 && f.TCP != nil && f.TCP.Pending(dir) > 0
		outstanding[dir] = fs.live.Changed[dir] || fs.frames.Waiting(dir) || pi.streamSeenSincePacket[dir] ||
			hasUninspectedBytes
	}
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		if outstanding[dir] {
			pi.makePseudo(f, dir)
			fs.inspectStreamNow[dir] = true
			pi.inspect(&pi.pseudo[dir], f, fs, dir)
		}
	}
	// fs.live holds the flow's unfinished transactions. First finish those that it dropped because there were too many,
	// and then those that it still holds.
	for _, tx := range fs.live.Overflow() {
		pi.stats.TxLost++
		pi.finishTx(f, tx)
	}
	for _, tx := range fs.live.List {
		pi.finishTx(f, tx)
	}
	for _, in := range pi.inspectors {
		in.FlowEnd(f)
	}
	// Count the flow under its application protocol. The mask keeps the index within the 64 counters.
	pi.stats.FlowsByApp[f.App&63]++
	if pi.sink != nil {
		// pi.tunnels detects protocols that are tunnelled through others. Let it evaluate the flow's last exchange.
		pi.tunnels.End(&fs.tunnel, f)
		pi.ev.Reset(event.KindFlow, f.Last)
		f.Record(&pi.ev)
		pi.ev.Str(event.NetworkApplication, fs.application.Name())
		pi.addForwardedFor(f, nil)
		pi.sink.Event(&pi.ev)
	}
	if f.TCP != nil {
		pi.streams.Release(f.TCP)
	}
	pi.releaseFlowState(fs)
	pi.ctx = saved
}

// makePseudo sets pi.pseudo[dir] to a pseudo packet: one that has the flow's addresses but was not seen on the wire.
// Inspectors need a packet when there is none, as at the end of a flow.
func (pi *Pipeline) makePseudo(f *flow.Flow, dir flow.Direction) {
	src, dst := f.Client, f.Server
	if dir == flow.ToClient {
		src, dst = dst, src
	}
	version := uint8(4)
	if src.Addr().Is6() {
		version = 6
	}
	pi.pseudo[dir] = packet.Packet{
		Time: f.Last, Pseudo: true, IPVersion: version, Src: src.Addr(), Dst: dst.Addr(), Proto: f.Proto, Kind: f.Kind,
		SrcPort: src.Port(), DstPort: dst.Port(), VLAN: f.VLAN, VLANs: f.VLANs,
	}
}

func (pi *Pipeline) emitTx(f *flow.Flow, tx proto.Transaction) {
	base := tx.Base()
	pi.ev.Reset(tx.Protocol(), base.Begun)
	f.Header(&pi.ev)
	pi.ev.Uint(event.TXID, base.TxID)
	tx.Event(&pi.ev)
	pi.ev.Str(event.NetworkApplication, application.IdentifyTransaction(tx))
	pi.addForwardedFor(f, tx)
	pi.ev.Strs(event.TXAnomalies, base.Anomalies)
	pi.sink.Event(&pi.ev)
	pi.tunnels.Transaction(&f.Layer.(*flowState).tunnel, f, tx, &pi.ev)
	if c, ok := tx.(proto.FileCarrier); ok {
		pi.emitFiles(f, tx, c)
	}
}

// emitTunnelSign emits an event for an indication that a flow is used as a tunnel.
func (pi *Pipeline) emitTunnelSign(f *flow.Flow, found tunnel.Finding) {
	found.Event(f, &pi.ev)
	pi.sink.Event(&pi.ev)
}

// emitFiles emits an event for each file of a finished transaction.
func (pi *Pipeline) emitFiles(f *flow.Flow, tx proto.Transaction, c proto.FileCarrier) {
	base := tx.Base()
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		for _, file := range c.Files(dir) {
			// TakeLog returns true only on its first call, so each file is logged once.
			if !file.TakeLog() {
				continue
			}
			pi.stats.Files++
			pi.ev.Reset(event.KindFile, base.Begun)
			f.Header(&pi.ev)
			pi.ev.Uint(event.TXID, base.TxID)
			pi.ev.Str(event.FileDirection, [2]string{"to_server", "to_client"}[dir])
			file.Event(&pi.ev)
			pi.cfg.Files.Finish(file, &pi.ev)
			pi.sink.Event(&pi.ev)
		}
	}
}
