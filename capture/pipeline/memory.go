package pipeline

import (
	"fengsui/capture/budget"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

const (
	// txCopyFactor is the number of copies that a transaction keeps of each byte: raw, parsed, and normalized for
	// rules. It is used to estimate how much of the pipeline's memory budget a transaction takes.
	txCopyFactor = 3
	// maxTxChargeBytes caps the estimate for one transaction. Large bodies are stored as files, which are charged to
	// the budget separately.
	maxTxChargeBytes = 256 << 10
)

// chargeTx charges the newest transaction for the n bytes that its parser has just read. fs.live.List holds the flow's
// unfinished transactions, oldest first. Hold adds to a transaction's charge, and Held returns the charge so far.
func (fs *flowState) chargeTx(n int) {
	if last := len(fs.live.List) - 1; last >= 0 && n > 0 {
		if s := fs.live.List[last].Base(); s.Held() < maxTxChargeBytes {
			s.Hold(min(n*txCopyFactor, maxTxChargeBytes))
		}
	}
}

// releaseTx returns the memory of a transaction and its files to the budget.
func releaseTx(tx proto.Transaction) {
	tx.Base().Free()
	if c, ok := tx.(proto.FileCarrier); ok {
		for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
			for _, file := range c.Files(dir) {
				file.Release()
				file.Recycle()
			}
		}
	}
}

// chargeStream updates the budget with the bytes that the flow's TCP reassembly holds. It charges the difference from
// the previous call, so a negative amount returns memory to the budget.
func (fs *flowState) chargeStream() {
	if fs.flow.TCP == nil {
		return
	}
	if n := fs.flow.TCP.Held(); n != fs.streamBytes {
		fs.live.Account.Take(budget.Streams, n-fs.streamBytes)
		fs.streamBytes = n
	}
}

// defragHolder is the budget.Holder for fragments that await reassembly. The budget calls a holder's GiveWay method to
// make it free memory. This holder then drops the older half of the fragments.
type defragHolder struct{ pipeline *Pipeline }

func (h defragHolder) GiveWay() {
	h.pipeline.defrag.EvictOlderHalf()
	h.updateCharge()
}

func (h defragHolder) updateCharge() {
	if n := h.pipeline.defrag.Held() - int(h.pipeline.defragAccount.Held()); n != 0 {
		h.pipeline.defragAccount.Take(budget.Fragments, n)
	}
}

// GiveWay implements budget.Holder. It frees memory, and is called on the flow that holds the most.
//
// It first inspects, records and ends the unfinished transactions, such as requests that await a response. Later data
// for them starts new transactions. If no transaction can be ended, the flow is shed: it is still counted and recorded,
// but no longer parsed.
func (fs *flowState) GiveWay() {
	pi, f := fs.pipeline, fs.flow
	defer fs.chargeStream()
	// LetGo means that the flow has already been shed.
	if f.LetGo {
		return
	}
	pi.ctx = proto.NewContext(f, f.Last, &fs.live)
	pi.ctx.Files = pi.cfg.Files
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		// Inspect the transactions and frames that have not been inspected yet. Inspectors need a packet, so a pseudo
		// packet with the flow's addresses is made.
		if fs.live.Changed[dir] || fs.frames.Waiting(dir) {
			pi.makePseudo(f, dir)
			pi.inspect(&pi.pseudo[dir], f, fs, dir)
		}
	}
	if fs.evictTxs() == 0 {
		pi.shedFlow(f, fs)
		if fs.parser != nil {
			fs.parser.End(&pi.ctx, flow.ToServer, nil)
			fs.parser.End(&pi.ctx, flow.ToClient, nil)
			pi.afterParserCall(fs)
			fs.parser = nil
			fs.ended = [2]bool{true, true}
		}
		fs.evictTxs()
	}
}

// evictTxs ends transactions early and returns their number. While the flow has a parser, it ends only those that the
// parser agrees to drop (see proto.Forgetter). Without a parser, it ends all of them.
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
		fs.pipeline.finishTx(fs.flow, tx)
	}
	n := len(fs.live.List) - len(kept)
	clear(fs.live.List[len(kept):])
	fs.live.List = kept
	fs.pipeline.stats.TxLost += uint64(n)
	return n
}
