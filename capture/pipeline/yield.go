package pipeline

import (
	"fengsui/capture/budget"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

const (
	// txCopyFactor is how often a transaction keeps a byte it has read: as sent, taken apart, and as rules want it.
	txCopyFactor = 3
	// maxTxChargeBytes bounds what is noted so: bodies are files and note themselves.
	maxTxChargeBytes = 256 << 10
)

// chargeTx books what the newest transaction keeps of the n bytes its parser has just read.
func (fs *flowState) chargeTx(n int) {
	if last := len(fs.live.List) - 1; last >= 0 && n > 0 {
		if s := fs.live.List[last].Base(); s.Held() < maxTxChargeBytes {
			s.Hold(min(n*txCopyFactor, maxTxChargeBytes))
		}
	}
}

// releaseTx takes what a transaction keeps out of the books.
func releaseTx(tx proto.Transaction) {
	tx.Base().Free()
	if c, ok := tx.(proto.FileCarrier); ok {
		for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
			for _, file := range c.Files(dir) {
				file.Release()
			}
		}
	}
}

// chargeStream books what the flow's stream holds.
func (fs *flowState) chargeStream() {
	if fs.f.TCP == nil {
		return
	}
	if n := fs.f.TCP.Held(); n != fs.streamBytes {
		fs.live.Account.Take(budget.Streams, n-fs.streamBytes)
		fs.streamBytes = n
	}
}

// defragHolder is the holder of what waits to be put together. Its oldest half gives way.
type defragHolder struct{ w *Pipeline }

func (h defragHolder) GiveWay() {
	h.w.defrag.GiveUp()
	h.updateCharge()
}

func (h defragHolder) updateCharge() {
	if n := h.w.defrag.Held() - int(h.w.defragAccount.Held()); n != 0 {
		h.w.defragAccount.Take(budget.Fragments, n)
	}
}

// GiveWay implements budget.Holder: the flow that holds the most must hold less. First its transactions end that wait for
// their other half, judged and recorded as far as they have come; what still arrives for them makes new ones. Where that is
// not possible or not enough, the flow is let go: it is counted and recorded, but no longer read.
func (fs *flowState) GiveWay() {
	w, f := fs.w, fs.f
	defer fs.chargeStream()
	if f.LetGo {
		return
	}
	w.ctx = proto.NewContext(f, f.Last, &fs.live)
	w.ctx.Files = w.cfg.Files
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		if fs.live.Changed[dir] || fs.frames.Waiting(dir) {
			w.makePseudo(f, dir)
			w.inspect(&w.pseudo[dir], f, fs, dir)
		}
	}
	if fs.evictTxs() == 0 {
		w.shedFlow(f, fs)
		if fs.parser != nil {
			fs.parser.End(&w.ctx, flow.ToServer, nil)
			fs.parser.End(&w.ctx, flow.ToClient, nil)
			w.afterParserCall(fs)
			fs.parser, fs.ended = nil, [2]bool{true, true}
		}
		fs.evictTxs()
	}
}

// evictTxs ends the transactions that the parser can do without; where there is no parser any more, all.
func (fs *flowState) evictTxs() int {
	p, canForget := fs.parser.(proto.Forgetter)
	if !canForget && fs.parser != nil {
		return 0
	}
	kept := fs.live.List[:0]
	for _, tx := range fs.live.List {
		if canForget && !p.Forget(tx) {
			kept = append(kept, tx)
			continue
		}
		fs.w.finishTx(fs.f, tx)
	}
	n := len(fs.live.List) - len(kept)
	clear(fs.live.List[len(kept):])
	fs.live.List = kept
	fs.w.stats.TxLost += uint64(n)
	return n
}
