package http

import (
	"bytes"

	"fengsui/capture/budget"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http/coding"
)

// body processes one message body. It decodes the content codings, and passes the result to the stored Body and to the
// files that it carries.
type body struct {
	tx          *Transaction
	dir         flow.Direction
	stored      *Body
	shared      *workerState
	parserCtx   *proto.Context // context of the current call
	decoders    [codingsMax]*coding.Decoder
	numDecoders int
	sinks       [codingsMax]coding.Sink // where the output of each decoder goes
	file        *file.File              // set if the whole body is extracted as a file
	// parser of a multipart request body, which extracts the uploaded files; may be nil
	form        *form
	undecodable bool // the body is encoded and has a gap, so the rest of it is discarded

	account        *budget.Account
	accountedBytes int // decoder memory currently charged to account
}

// workerState is the state shared by the parsers of one worker.
type workerState struct {
	limits Limits
	pool   coding.Pool
}

// start prepares for the body of a message whose headers are read.
func (bo *body) start(t *Transaction, dir flow.Direction, shared *workerState) {
	m := t.Side(dir)
	*bo = body{tx: t, dir: dir, stored: &m.Body, shared: shared}
	remainingCodings := m.Get("content-encoding")
	for len(remainingCodings) > 0 {
		var word []byte
		word, remainingCodings, _ = bytes.Cut(remainingCodings, []byte{','})
		kind, known := coding.Parse(word)
		if !known {
			t.Anomaly("abnormal_ce_header")
		}
		if kind == coding.Identity {
			continue
		}
		if bo.numDecoders == codingsMax {
			t.Anomaly("too_many_encoding_layers")
			break
		}
		if kind == coding.Other { // this coding is not decoded, so expose the body as sent
			bo.release()
			return
		}
		layer := bo.numDecoders
		bo.decoders[layer] = coding.New(kind, shared.limits.DecodedBytesMax, &shared.pool)
		bo.sinks[layer] = bo.sinkForLayer(layer)
		bo.numDecoders++
	}
	if dir == flow.ToServer {
		bo.form = newForm(bo, m.Get("content-type"))
	}
}

// write consumes body bytes whose transfer coding has been removed.
func (bo *body) write(c *proto.Context, b []byte) {
	bo.stored.Wire += uint64(len(b)) // Wire counts the bytes before decoding, and Total those after it
	bo.parserCtx = c
	switch {
	case bo.undecodable: // Discard b, because an encoded body cannot be decoded after a gap.
	case bo.numDecoders == 0:
		bo.writeDecoded(b)
	default:
		bo.decode(b)
	}
}

// decode undoes the codings, the last one first.
func (bo *body) decode(b []byte) {
	bo.handleOutcome(bo.decoders[bo.numDecoders-1].Write(b, bo.sinks[bo.numDecoders-1]))
	bo.updateAccount()
}

// updateAccount charges the flow's account with the memory that the decoders currently hold.
func (bo *body) updateAccount() {
	n := 0
	for i := range bo.numDecoders {
		n += bo.decoders[i].Held()
	}
	bo.account = bo.parserCtx.Account()
	bo.account.Take(budget.Decoders, n-bo.accountedBytes)
	bo.accountedBytes = n
}

// sinkForLayer returns the sink for the output of decoder i. Each decoder feeds the one before it, and decoder 0
// produces the fully decoded bytes.
func (bo *body) sinkForLayer(i int) coding.Sink {
	if i == 0 {
		return bo.decodedSink
	}
	return func(b []byte) bool { return bo.handleOutcome(bo.decoders[i-1].Write(b, bo.sinks[i-1])) }
}

// decodedSink is the sink for fully decoded bytes. It always asks for more.
func (bo *body) decodedSink(b []byte) bool {
	bo.writeDecoded(b)
	return true
}

// handleOutcome records any anomaly in a decoder's outcome, and reports whether decoding continues.
func (bo *body) handleOutcome(o coding.Outcome) bool {
	switch o {
	case coding.Fine:
		return true
	case coding.Bomb:
		bo.tx.Anomaly("compression_bomb")
		bo.stored.Truncated = true
		if bo.file != nil {
			bo.file.Abort()
		}
	case coding.Plain: // The body is not encoded, although its header says so. Some servers send such bodies.
		bo.tx.Anomaly("gzip_decompression_failed")
		return true
	}
	return false
}

// writeDecoded passes decoded bytes to the multipart parser, if there is one, and stores them. A body that is extracted
// as a file is stored in that file. Any other body is stored up to BodyBytesMax.
func (bo *body) writeDecoded(b []byte) {
	bo.stored.Total += uint64(len(b))
	if bo.form != nil {
		bo.form.write(b)
	}
	if bo.file == nil && bo.form == nil && bo.tx.carriesFile(bo.dir) {
		bo.file = bo.tx.openFile(bo.parserCtx, bo.dir)
	}
	if bo.file != nil {
		bo.file.Write(b)
		bo.stored.Data = bo.file.Data // share the file's bytes instead of copying them
		bo.stored.Truncated = bo.stored.Truncated || bo.stored.Total > uint64(len(bo.stored.Data))
		return
	}
	remaining := bo.shared.limits.BodyBytesMax - len(bo.stored.Data)
	if len(b) > remaining {
		bo.stored.Truncated = true
		b = b[:max(remaining, 0)]
	}
	oldCap := cap(bo.stored.Data)
	bo.stored.Data = append(bo.stored.Data, b...)
	// Charge the buffer's growth to the flow's memory account.
	bo.tx.Hold(cap(bo.stored.Data) - oldCap)
}

// gap records that n bytes are missing. An encoded body cannot be decoded after a gap.
func (bo *body) gap(n int64) {
	bo.stored.Truncated = true
	if bo.form != nil {
		bo.form.gap(n)
	}
	if bo.file != nil {
		bo.file.Gap(n)
	}
	if bo.numDecoders > 0 {
		bo.release()
		bo.undecodable = true
	}
}

// finish ends the body. complete is true if all of it has arrived.
func (bo *body) finish(c *proto.Context, complete bool) {
	if bo.stored == nil || bo.stored.Done {
		return
	}
	bo.parserCtx = c
	bo.stored.Done = true
	for i := bo.numDecoders - 1; i >= 0; i-- {
		bo.handleOutcome(bo.decoders[i].Close(bo.sinks[i]))
	}
	bo.release()
	if bo.form != nil {
		bo.form.end(complete)
	}
	if bo.file != nil {
		if complete {
			bo.file.Close()
		} else {
			bo.file.Abort()
		}
	}
	*bo = body{}
}

// release returns the decoders to the pool.
func (bo *body) release() {
	for i := range bo.numDecoders {
		bo.decoders[i].Release(&bo.shared.pool)
		bo.decoders[i] = nil
	}
	bo.numDecoders = 0
	bo.account.Give(budget.Decoders, bo.accountedBytes)
	bo.accountedBytes = 0
}
