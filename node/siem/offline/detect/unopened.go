package detect

import (
	"io"

	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/infra/unopened"
)

// writeUnopened prints one line for each kind of traffic whose encapsulation could not be decoded, so that its content
// was not inspected. Count is the number of such packets, and Of is the number of all packets.
func writeUnopened(w io.Writer, faults []pipeline.Fault) {
	for _, f := range faults {
		if f.Unopened == packet.UnopenedNone || f.Count == 0 {
			continue
		}
		text := unopened.Describe(f.Unopened, f.UnopenedType, f.Count, f.Of)
		line := text.EN
		if terminal.PrinterOf(w).Language == i18n.Chinese {
			line = text.ZH
		}
		localize.Fprintf(w, "%s\n", line)
	}
}
