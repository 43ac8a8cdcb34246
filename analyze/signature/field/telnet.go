package field

import (
	"fengsui/capture/flow"
	telnetproto "fengsui/capture/proto/telnet"
)

// telnet describes Telnet for signature rules. As in Suricata, it has no keywords of its own. Rules match the raw
// stream, its frames (named parts of the stream), or the parser's anomalies.
func telnet() Protocol {
	return Protocol{
		App:    flow.AppTelnet,
		Frames: telnetproto.Frames,
		Events: telnetproto.Anomalies,
	}
}
