package field

import (
	"fengsui/capture/flow"
	ircproto "fengsui/capture/proto/irc"
)

// irc returns the table of the IRC features that rules can match. Suricata does not know the protocol, so IRC has no
// keywords of its own. A rule can match a whole message with the keyword frame, and a parser anomaly with
// app-layer-event.
func irc() Protocol {
	return Protocol{
		App:    flow.AppIRC,
		Frames: ircproto.Frames,
		Events: ircproto.Anomalies,
	}
}
