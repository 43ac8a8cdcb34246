package field

import (
	"fengsui/capture/flow"
	ircproto "fengsui/capture/proto/irc"
)

// irc returns the table of IRC. Suricata does not know the protocol, so there are no keywords, and each message is a
// frame.
func irc() Protocol {
	return Protocol{
		App:    flow.AppIRC,
		Frames: ircproto.Frames,
		Events: ircproto.Anomalies,
	}
}
