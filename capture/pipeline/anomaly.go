package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// recordDetectionAnomalies records the anomalies of a flow whose protocol was just detected from one direction, and
// schedules a check of the other direction.
func (pi *Pipeline) recordDetectionAnomalies(f *flow.Flow, l *flowState, dir flow.Direction, q *proto.Protocol) {
	if l.wantsTLS && f.App != flow.AppTLS {
		f.AppEvents |= flow.AppEventNoTLS
	}
	l.wantsTLS = false
	if f.TCP == nil || f.TCP.Midstream || l.restarts > 0 {
		return
	}
	if dir == flow.ToClient && q.ClientFirst && f.TCP.Size(flow.ToServer) == 0 {
		f.AppEvents |= flow.AppEventWrongDirection
	}
	l.checkSecond = len(pi.inspectors) > 0 && q.BothSides
	l.secondDir = dir.Other()
}

// secondBytesMin is the number of bytes that the second direction needs before it counts as unrecognised.
const secondBytesMin = 16

// checkSecondDirection tries to recognise the first bytes of the direction that did not decide the flow's protocol.
func (pi *Pipeline) checkSecondDirection(f *flow.Flow, l *flowState, b []byte) {
	l.checkSecond = false
	pi.probe = proto.Probe{
		Dir:        l.secondDir,
		Data:       b[:min(len(b), proto.DetectBytesMax)],
		ServerPort: f.Server.Port(),
		ClientPort: f.Client.Port(),
	}
	found, _, pending := proto.Detect(pi.protocols, &pi.probe)
	switch {
	case found != nil && found.App == f.App:
	case found != nil && found.BothSides:
		f.AppEvents |= flow.AppEventMismatch
	case found == nil && !pending && len(b) >= secondBytesMin:
		f.AppEvents |= flow.AppEventOneDirection
	}
}
