package cli

import (
	"fmt"
	"io"
	"slices"

	"fengsui/capture/logs/push"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
)

// maxLinesPerInput is how many lines of refused requests or unreadable files the status shows for one input.
const maxLinesPerInput = 10

// printRefused lists the requests that HTTP inputs refused: one line per sender and kind, with an example.
func printRefused(w io.Writer, inputs []api.InputStatus) {
	kinds := []string{push.KindToken, push.KindPath, push.KindRequest, push.KindDeferred}
	for _, in := range inputs {
		lines := 0
		for _, from := range in.Senders {
			for _, m := range from.Malformed {
				if in.Type != "http" || !slices.Contains(kinds, m.Kind) {
					continue
				}
				lines++
				if lines <= maxLinesPerInput {
					fmt.Fprint(w, terminal.PrinterOf(w).Sprintf("input %s refused %d requests of %s, such as %q\n",
						in.Name, m.Count, from.Name, m.Sample))
				}
			}
		}
		if lines > maxLinesPerInput {
			fmt.Fprint(w, terminal.PrinterOf(w).Sprintf("input %s: --json shows %d more kinds of refused requests\n",
				in.Name, lines-maxLinesPerInput))
		}
	}
}

// printUnreadable lists the files that inputs cannot read.
func printUnreadable(w io.Writer, inputs []api.InputStatus) {
	for _, in := range inputs {
		shown := in.UnreadableFiles[:min(len(in.UnreadableFiles), maxLinesPerInput)]
		for _, f := range shown {
			fmt.Fprint(w, terminal.PrinterOf(w).Sprintf("input %s cannot read %q: %q\n", in.Name, f.Path, f.Reason))
		}
		if more := in.UnreadableCount - len(shown); more > 0 {
			fmt.Fprint(w, terminal.PrinterOf(w).Sprintf(
				"input %s cannot read %d more files: --json names the first 100\n", in.Name, more))
		}
	}
}
