package sensormod

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/forensics/transcript"
)

const maxDissectedBytes = 64 << 20

// captureBuffer holds the first maxDissectedBytes of a download.
type captureBuffer struct{ data []byte }

func (b *captureBuffer) Write(p []byte) (int, error) {
	n := min(len(p), maxDissectedBytes-len(b.data))
	b.data = append(b.data, p[:n]...)
	if n < len(p) {
		return n, fmt.Errorf("only the first %d MiB of the packets are shown; export them all with --out", maxDissectedBytes>>20)
	}
	return n, nil
}

// downloadAndPrintLayers decodes the ordinary download, so the same rights and audit apply. If the download breaks off,
// the packets that arrived are still printed.
func downloadAndPrintLayers(ctx context.Context, f *command.Flags, c *api.Client, request EvidenceRequest) error {
	var capture captureBuffer
	downloadErr := Evidence(ctx, c, request, &capture)
	labels := transcript.Labels()
	f.Rows("")
	printErr := transcript.Dissect(ctx, capture.data, func(p transcript.DissectedPacket) error {
		return command.Present(f, p, nil, func(p transcript.DissectedPacket) string { return formatLayers(f.Env, labels, p) })
	})
	return cmp.Or(downloadErr, printErr)
}

func formatLayers(e command.Env, labels map[string]transcript.Label, p transcript.DissectedPacket) string {
	const labelWidth = 17
	translate := func(name string) string { return api.Wording(labels[name]).In(e.Lang()) }
	lines := []string{e.Sprintf("packet %d at %s: %d bytes, %d captured", p.Number, command.FormatTime(p.Time), p.Bytes, p.Captured)}
	for _, layer := range p.Layers {
		heading := "  " + layer.Protocol
		if layer.Problem != "" {
			heading += "  [" + translate(layer.Problem) + "]"
		}
		lines = append(lines, heading)
		for _, field := range layer.Fields {
			lines = append(lines, "    "+terminal.Pad(translate(field.Name), labelWidth)+" "+field.Value)
		}
	}
	if p.Data != nil {
		lines = append(lines, "  "+e.Sprintf("Data: %d bytes, %d shown", p.Data.Bytes, p.Data.Shown))
		for line := range strings.Lines(formatContent(p.Data)) {
			// The bar keeps a payload from passing for a header.
			lines = append(lines, "    | "+transcript.EscapeLine(strings.TrimSuffix(line, "\n")))
		}
	}
	return strings.Join(lines, "\n") + "\n\n"
}

// formatContent returns text with plain line feeds, and binary data as a hex dump.
func formatContent(content *transcript.Content) string {
	var text strings.Builder
	for _, span := range content.Spans {
		text.WriteString(span.Text)
	}
	if !content.Hex {
		return strings.ReplaceAll(text.String(), "\r\n", "\n")
	}
	data, _ := hex.DecodeString(text.String()) // this process has encoded it
	return hex.Dump(data)
}
