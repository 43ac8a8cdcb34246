package collectormod

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
	"fengsui/capture/normalize/sample"
	"fengsui/internal/chinatime"
	"fengsui/node/infra/privacy"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

func maskingTestCommand() command.Command {
	return command.Command{
		Name:    "masking test",
		Args:    "[RULES] [--on answers|sharing|exports] [--json]",
		Summary: "show how log lines are masked when they leave the site",
		Help: `Reads lines from standard input, parses them as a node does, and prints the line and the fields that masking changes in answers to sites above, in
sharing with other systems, or in exports. RULES is a file of masking rules, which override the built-in ones; without it only those are tested. Apply
it with masking_file in the configuration, or for sites below: fengsui policy issue masking NAME RULES

    fengsui masking test masking.txt --on sharing < app.log`,
		Run: runMaskingTest,
	}
}

func runMaskingTest(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	// --on selects the way in which the data leaves the site. Each way has its own masking.
	destinationName := f.String("on", "answers", "which way out")
	// Declare that the output is a list, in which each printed JSON object is one row.
	f.Rows("")
	if err := f.ParseArgs(args, 0, 1, "at most one file of rules"); err != nil {
		return err
	}
	destination, ok := privacy.ParseDestination(*destinationName)
	if !ok {
		return command.Usagef("--on %s: want answers, sharing or exports", *destinationName)
	}
	rules, err := privacy.Parse("built in", privacy.Builtin)
	if err != nil {
		return err
	}
	if len(f.Args) > 0 {
		content, err := os.ReadFile(f.Args[0])
		if err != nil {
			return fmt.Errorf("read rules: %w", err)
		}
		fileRules, err := privacy.Parse(f.Args[0], string(usertext.PlainText(content)))
		if err != nil {
			return command.Usagef("%v", err)
		}
		rules = append(rules, fileRules...)
	}
	// A pack holds the rules that parse the logs of one kind of device. With no directory given, only the built-in
	// packs are compiled.
	packs, err := compilePacks("")
	if err != nil {
		return err
	}
	reader := normalize.NewReader(normalize.NewPacks(packs))
	// This command passes no encryption keys (nil), so values that a node would encrypt are hidden instead.
	masker := privacy.NewMasker(rules.Transforms(destination, nil))
	in := bufio.NewScanner(e.Stdin)
	in.Buffer(nil, logs.FrameMax)
	for in.Scan() && ctx.Err() == nil {
		line := sample.Text(in.Bytes()) // converts the line from GB 18030 if it is not valid UTF-8
		if len(line) == 0 {
			continue
		}
		var header logs.Header
		// A timestamp without a time zone is taken to be in China Standard Time.
		header.Read(line, time.Now(), chinatime.Zone())
		var ev event.Event
		ev.Reset("", time.Now()) // the event's kind is not known yet
		ev.Bytes(event.EventOriginal, line)
		reader.Line(line, &header, normalize.Hints{Received: time.Now()}, &ev)
		masked := ev.Clone()
		masker.Event(masked)
		if *f.JSON {
			_, err = fmt.Fprintf(e.Stdout, "%s\n", masked.AppendJSON(nil))
		} else {
			err = showMasked(e, &ev, masked)
		}
		if err != nil {
			return err
		}
	}
	return in.Err()
}

// showMasked prints the masked line, and the fields that masking has changed.
func showMasked(e command.Env, original, maskedEvent *event.Event) error {
	rows := []any{"line", terminal.Clean(maskedEvent.Text(event.EventOriginal))}
	fields := original.Fields()
	// A list occupies several entries of fields. End returns the index after the whole value.
	for i := 0; i < len(fields); i = original.End(i) {
		name := original.NameOf(&fields[i])
		if masked := maskedEvent.TextOf(name); fields[i].Name() != event.EventOriginal &&
			masked != original.TextOf(name) {
			if masked == "" {
				masked = e.T("(left out)")
			}
			rows = append(rows, name, terminal.Clean(masked))
		}
	}
	return command.PrintPairs(e.Stdout, rows...)
}
