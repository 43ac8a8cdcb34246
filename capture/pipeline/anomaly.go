package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// recordDetectionAnomalies records the anomalies of a flow whose protocol was just detected from one direction, and
// schedules a check of the other direction.
func (pi *Pipeline) recordDetectionAnomalies(
	f *flow.Flow, fs *flowState, dir flow.Direction, protocol *proto.Protocol,
) {
	// The flow announced TLS, as with STARTTLS, but another protocol followed.
	if fs.wantsTLS && f.App != flow.AppTLS {
		f.AppEvents |= flow.AppEventNoTLS
	}
	fs.wantsTLS = false
	// The remaining checks need the first bytes of a TCP connection. They do not apply to a flow that was picked up in
	// mid-stream, or whose protocol detection was restarted after a change of protocol.
	if f.TCP == nil || f.TCP.Midstream || fs.detectionRestarts > 0 {
		return
	}
	if dir == flow.ToClient && protocol.ClientFirst && f.TCP.Size(flow.ToServer) == 0 {
		f.AppEvents |= flow.AppEventWrongDirection
	}
	// BothSides means that the protocol can be recognised from the first bytes of either direction.
	fs.mustCheckSecondDir = len(pi.inspectors) > 0 && protocol.BothSides
	fs.secondDir = dir.Other()
}

// secondDirectionBytesMin is the number of bytes that the second direction needs before it counts as unrecognised.
const secondDirectionBytesMin = 16

// checkSecondDirection tries to recognise the first bytes of the direction that did not decide the flow's protocol.
func (pi *Pipeline) checkSecondDirection(f *flow.Flow, fs *flowState, b []byte) {
	fs.mustCheckSecondDir = false
	pi.probe = proto.Probe{
		Dir:        fs.secondDir,
		Data:       b[:min(len(b), proto.DetectBytesMax)],
		ServerPort: f.Server.Port(),
		ClientPort: f.Client.Port(),
	}
	// pending means that some protocol needs more bytes to decide.
	found, _, pending := proto.Detect(pi.protocols, &pi.probe)
	switch {
	case found != nil && found.App == f.App:
		// Both directions speak the same protocol, so there is no anomaly.
	case found != nil && found.BothSides:
		f.AppEvents |= flow.AppEventMismatch
	case found == nil && !pending && len(b) >= secondDirectionBytesMin:
		f.AppEvents |= flow.AppEventOneDirection
	}
}
