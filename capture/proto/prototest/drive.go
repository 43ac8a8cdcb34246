// Package prototest drives a protocol parser in tests as the pipeline does: it resubmits unconsumed bytes, reports gaps
// and the ends of directions, and collects the transactions.
package prototest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Driver feeds one parser. Live collects the parser's transactions. Verdict is the parser's latest result, and the
// parser gets no more data once that is not proto.Continue.
type Driver struct {
	Parser     proto.Parser
	Flow       flow.Flow
	Live       proto.Live
	Verdict    proto.Verdict
	unconsumed [2][]byte
	ctx        proto.Context
}

// New returns a driver of a parser.
func New(p proto.Parser) *Driver {
	d := &Driver{Parser: p}
	d.ctx = proto.NewContext(&d.Flow, time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC), &d.Live)
	return d
}

// Feed passes bytes of one direction to the parser.
func (d *Driver) Feed(dir flow.Direction, b []byte) {
	if d.Verdict != proto.Continue {
		return
	}
	d.unconsumed[dir] = append(d.unconsumed[dir], b...)
	if len(d.unconsumed[dir]) == 0 {
		return
	}
	n, v := d.Parser.Data(&d.ctx, dir, d.unconsumed[dir])
	if n < 0 || n > len(d.unconsumed[dir]) {
		panic(fmt.Sprintf("parser consumed %d of %d bytes", n, len(d.unconsumed[dir])))
	}
	d.unconsumed[dir] = append([]byte(nil), d.unconsumed[dir][n:]...)
	d.Verdict = v
}

// Gap reports n missing bytes of one direction to the parser.
func (d *Driver) Gap(dir flow.Direction, n int64) {
	if d.Verdict == proto.Continue {
		d.Verdict = d.Parser.Gap(&d.ctx, dir, d.unconsumed[dir], n)
		d.unconsumed[dir] = nil
	}
}

// End ends both directions, the client's first.
func (d *Driver) End() {
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		d.Parser.End(&d.ctx, dir, d.unconsumed[dir])
		d.unconsumed[dir] = nil
	}
}

// Rest returns the bytes of one direction that the parser has not consumed.
func (d *Driver) Rest(dir flow.Direction) []byte { return d.unconsumed[dir] }

// JSON returns the events of all transactions, one per line, without time and ID.
func (d *Driver) JSON() string {
	out := ""
	for _, tx := range d.Live.List {
		var e event.Event
		e.Reset(tx.Protocol(), time.Time{})
		tx.Event(&e)
		e.Strs(event.TXAnomalies, tx.Base().Anomalies)
		out += string(e.AppendJSON(nil)) + "\n"
	}
	return out
}

// Script interprets fuzz input as a sequence of Feed and Gap calls, and then calls End. Each step has a two-byte
// header. In the first byte, bit 0 is the direction, bits 1 to 4 select a gap if all are set, and bits 5 and 6 give a
// left shift for the length in the second byte.
func (d *Driver) Script(b []byte) {
	for len(b) > 2 {
		const gapBits = 0x1e
		op := b[0]
		dir := flow.Direction(op & 1)
		shift := (op >> 5) & 3
		n := int(b[1]) << shift
		b = b[2:]
		n = min(n, len(b))
		if op&gapBits == gapBits {
			d.Gap(dir, int64(n)+1) // a gap has at least one byte, and consumes no input
		} else {
			d.Feed(dir, b[:n])
			b = b[n:]
		}
	}
	d.End()
}

// Pack encodes data as Script input that feeds it in the given direction.
func Pack(dir flow.Direction, data string) []byte {
	var out []byte
	for len(data) > 0 {
		n := min(len(data), 255)
		out = append(out, byte(dir), byte(n))
		out = append(out, data[:n]...)
		data = data[n:]
	}
	return out
}

// Check runs a script on a parser and verifies three invariants of all parsers. Its events can be encoded without a
// panic. Every anomaly that it raises is listed in anomalies. All transactions are complete if it parsed to the end.
func Check(t testing.TB, p proto.Parser, script []byte, anomalies []string) {
	t.Helper()
	d := New(p)
	d.Script(script)
	d.JSON()
	for _, tx := range d.Live.List {
		for _, a := range tx.Base().Anomalies {
			if !slices.Contains(anomalies, a) {
				t.Fatalf("anomaly %q is not published", a)
			}
		}
		if d.Verdict == proto.Continue && (!tx.Complete(flow.ToServer) || !tx.Complete(flow.ToClient)) {
			t.Fatal("not complete at the end")
		}
	}
}

// Recognise returns a function that checks a recogniser, which identifies a protocol. The function passes data as the
// first bytes of one direction of a flow to the given port, and expects the result want.
func Recognise(t testing.TB, r proto.Recogniser) func(dir flow.Direction, port uint16, data string, want proto.Match) {
	return func(dir flow.Direction, port uint16, data string, want proto.Match) {
		t.Helper()
		if got := r(&proto.Probe{Dir: dir, ServerPort: port, Data: []byte(data)}); got != want {
			t.Errorf("%q on port %d: %v, want %v", data, port, got, want)
		}
	}
}
