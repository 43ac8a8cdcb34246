package rules

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"

	"fengsui/analyze/signature"
	"fengsui/capture/flow"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/node/infra/terminal/localize"
)

// Explain implements `fengsui rules explain`. It runs the rules over captures and shows where one of them matched or
// failed.
func Explain(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	f := newFlags().withTraffic()
	attempts := f.Int("attempts", 3, "") // how many attempts to match the rule are shown
	if err := f.parse(args); err != nil {
		return exitCode("explain", stderr, usageError{err})
	}
	err := explain(ctx, f, *attempts, stdout)
	return exitCode("explain", stderr, err)
}

func explain(ctx context.Context, f *flags, attempts int, stdout io.Writer) error {
	switch {
	case len(f.args) != 1:
		return usagef("want one SID, such as 2028765 (or GID:SID)")
	case len(f.rules) == 0:
		return usagef("no rules: give --rules FILE")
	case len(f.pcaps) == 0:
		return usagef("no traffic: give --pcap FILE")
	case attempts < 1:
		return usagef("--attempts %d: want 1 or more", attempts)
	}
	gid, sid, err := parseRuleID(f.args[0])
	if err != nil {
		return err
	}
	files, err := f.files(f.rules)
	if err != nil {
		return err
	}
	sources, opt, err := files.Read(nil) // there is no earlier rule set whose flowbit numbers must be kept
	if err != nil {
		return err
	}
	explainer, err := signature.NewExplainer(sources, opt, gid, sid)
	if err != nil {
		return err
	}
	stats, err := f.run(ctx, explainer)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(stdout)
	explanation := explainer.Explain()
	if f.json {
		enc := json.NewEncoder(out)
		enc.SetEscapeHTML(false)
		err = enc.Encode(explanation)
	} else {
		p := &printer{w: localize.WithLanguageOf(stdout, out)}
		p.explanation(explanation, attempts)
		if stats.BadChecksum > 0 {
			p.line("\n%d TCP segments with a wrong checksum were not used; if the capture was taken on the sending host, give --checksum-validation=false",
				stats.BadChecksum)
		}
	}
	if err != nil {
		return fmt.Errorf("writing: %w", err)
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("writing: %w", err)
	}
	return nil
}

// ruleInspector is an inspector that also lists the protocol frames that its rules inspect. Such a frame is a named
// range of a stream, such as a message header.
type ruleInspector interface {
	pipeline.Inspector
	Frames(flow.App) []string
}

// run runs the captures through an inspector.
func (f *flags) run(ctx context.Context, insp ruleInspector) (pipeline.Stats, error) {
	cfg := pipeline.Config{
		IgnoreChecksums: !f.checksums,
		Midstream:       f.midstream, // follow TCP sessions whose handshake was not seen
		AsyncOneside:    f.async,     // follow TCP sessions of which only one direction is seen
		Frames:          insp.Frames,
	}
	w := pipeline.New(cfg, []pipeline.Inspector{insp}, nil)
	if err := w.Run(ctx, source.PcapFiles(f.pcaps, source.FileOptions{})); err != nil {
		return pipeline.Stats{}, err
	}
	return w.Stats(), ctx.Err()
}

// parseRuleID parses SID or GID:SID.
func parseRuleID(text string) (gid, sid uint32, err error) {
	gidText, sidText, both := strings.Cut(text, ":")
	if !both {
		gidText, sidText = "1", text
	}
	parsedGID, err1 := strconv.ParseUint(gidText, 10, 32)
	parsedSID, err2 := strconv.ParseUint(sidText, 10, 32)
	if err1 != nil || err2 != nil || parsedSID == 0 {
		return 0, 0, usagef("%q is no rule: want its SID, such as 2028765, or GID:SID", text)
	}
	return uint32(parsedGID), uint32(parsedSID), nil
}
