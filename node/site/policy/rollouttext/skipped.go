package rollouttext

import (
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
)

// Translator translates formats, and the messages of nodes.
type Translator interface {
	Sprintf(format string, args ...any) string
	Message(text string) string
}

// FormatSkipped names the entries that a site or a list does not block, or returns "" if there are none.
func FormatSkipped(tr Translator, heading string, skipped api.SkippedBlocks) string {
	if len(skipped.Entries) == 0 {
		return ""
	}
	text := tr.Sprintf("%s: entries spared: %d; refused: %d\n", terminal.Clean(heading), skipped.Spared, skipped.Refused)
	for _, e := range skipped.Entries {
		text += tr.Sprintf("  line %d: %s\n", e.Line, terminal.Clean(tr.Message(e.Reason)))
	}
	return text
}
