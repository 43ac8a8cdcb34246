package console_test

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"fengsui/node/console"
)

// logLines hands a log's lines to a test.
type logLines chan string

func (l logLines) Write(p []byte) (int, error) {
	if strings.Contains(string(p), "refused a client") {
		l <- string(p)
	}
	return len(p), nil
}

func TestTheLogNamesTheSettingsForAClientThatWillNotBeAsked(t *testing.T) {
	const unsupportedCertificate, unknownAuthority, internalError = 43, 48, 80
	hello := slices.Concat([]byte{22, 1, 1, 0, 45, 1, 0, 0, 41, 1, 1}, make([]byte, 32),
		[]byte{0, 0, 2, 0xe0, 0x53, 1, 0})
	for alert, hinted := range map[byte]bool{
		internalError:          true,
		unsupportedCertificate: true,
		unknownAuthority:       false,
	} {
		log := make(logLines, 1)
		d := open(t, func(c *console.Config) { c.Logger = slog.New(slog.NewTextHandler(log, nil)) })
		d.say(slices.Concat(hello, []byte{21, 1, 1, 0, 2, 2, alert}))
		line := <-log
		if strings.Contains(line,
			"console.tlcp_client_authorities, or set console.tlcp_skip_client_certificates") != hinted ||
			!strings.Contains(line, "gave up with alert") {
			t.Errorf("alert %d: %s", alert, line)
		}
	}
}
