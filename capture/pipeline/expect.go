package pipeline

import (
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
)

const (
	maxExpectedFlows = 1024             // beyond this the oldest is dropped
	expectedFlowTTL  = 30 * time.Second // in packet time
)

// expectedFlow is a future connection that a parser has announced, such as an FTP data connection.
type expectedFlow struct {
	proto.Expectation
	until time.Time
}

// addExpectedFlows records the flows that a parser call has announced.
func (pi *Pipeline) addExpectedFlows() {
	for _, e := range pi.ctx.Expected {
		if len(pi.expected) >= maxExpectedFlows {
			pi.expected = append(pi.expected[:0], pi.expected[1:]...)
		}
		pi.expected = append(pi.expected, expectedFlow{e, pi.ctx.Now.Add(expectedFlowTTL)})
	}
	pi.ctx.Expected = nil
}

// matchExpectedFlow gives a new TCP flow the protocol that another flow has announced for it. It removes the matching
// announcement, and all that have expired.
func (pi *Pipeline) matchExpectedFlow(p *packet.Packet, f *flow.Flow, fs *flowState) {
	kept := pi.expected[:0]
	found := false
	for _, e := range pi.expected {
		switch {
		case p.Time.After(e.until):
			continue
		case !found && f.Kind == packet.KindTCP && e.Server == f.Server &&
			(!e.Client.IsValid() || e.Client == f.Client.Addr()):
			found = true
			pi.assignProtocol(f, fs, e.App, e.Data)
			continue
		}
		kept = append(kept, e)
	}
	clear(pi.expected[len(kept):])
	pi.expected = kept
}

// assignProtocol sets a flow's protocol and parser, bypassing protocol detection. data comes from the announcing
// parser, and is passed to the new one.
func (pi *Pipeline) assignProtocol(f *flow.Flow, fs *flowState, app flow.App, data any) {
	for i := range pi.protocols {
		protocol := &pi.protocols[i]
		if protocol.App != app {
			continue
		}
		f.App = app
		f.AppDir = [2]flow.App{app, app}
		f.AppDone = [2]bool{true, true}
		// Remove the reassembly depth limit if the protocol carries entire files.
		removeDepthLimit(f, protocol)
		// A framer splits the stream into the protocol's raw records, if any rule inspects them.
		pi.attachFramer(f, fs)
		switch {
		case protocol.NewExpected != nil:
			fs.parser = protocol.NewExpected(data)
		case protocol.New != nil:
			isDatagram := f.TCP == nil
			fs.parser = protocol.New(isDatagram)
		default:
			pi.stopParsing(f, fs)
		}
		return
	}
}
