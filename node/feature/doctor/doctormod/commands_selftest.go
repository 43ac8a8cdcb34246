package doctormod

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

func selfTestCommand() command.Command {
	return command.Command{
		Name:    "selftest",
		Args:    "[--strict] [--timeout 20s] [--lang zh|en] [--json]",
		Summary: "test the alert pipeline with a harmless event",
		Help: `Sends a test event through detection, the ledger, notification and the parent site. Each stage is reported as passed, not set up, or failed with a
remedy. Everyone who would be notified of an alert gets a message marked as a test. The event is in no list or count of alerts.

The exit code is 1 when a stage failed. With --strict it is also 1 while the node is blind: no source, no traffic, nobody to notify.

    fengsui selftest --lang zh` + command.NodeFlagsHelp,
		Run: runSelfTest,
	}
}

func runSelfTest(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	strict := f.Bool("strict", false, "also fail while the node is blind")
	timeout := f.Duration("timeout", 20*time.Second, "for the whole test, at most 1m")
	lang := f.String("lang", "", "zh or en")
	// The command takes no positional arguments.
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	*lang = cmp.Or(*lang, e.Lang())
	if *lang != "zh" && *lang != "en" {
		return command.Usagef("--lang %s: want zh or en", *lang)
	}
	if *timeout <= 0 || *timeout > time.Minute {
		return command.Usagef("--timeout %s: want more than 0 and at most 1m", *timeout)
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	progress := e.Progress()
	progress.Show("following the test event …")
	r, err := SelfTest.Call(ctx, c, api.BodyOf(api.SelfTestRequest{Timeout: *timeout}))
	progress.Done()
	if err != nil {
		return err
	}
	if *f.JSON {
		// Declare that the output is a list, whose rows are in the JSON member "stages".
		f.Rows("stages")
		err = command.PrintJSON(e.Stdout, r)
	} else {
		printSelfTest(e, r, *lang)
	}
	if err != nil {
		return err
	}
	// A blind spot is a gap in the node's monitoring. SeverityBlind is the highest severity.
	isBlind := func(s api.BlindSpot) bool { return s.Severity == api.SeverityBlind }
	if !r.Passed || (*strict && slices.ContainsFunc(r.BlindSpots, isBlind)) {
		return command.Exit(1)
	}
	return nil
}

func printSelfTest(e command.Env, test api.SelfTest, lang string) {
	states := map[string]api.Wording{
		api.StagePassed: {ZH: "通过", EN: "passed"}, api.StageNotSetUp: {ZH: "未设置", EN: "not set up"},
		api.StageFailed: {ZH: "失败", EN: "FAILED"}, api.StageSkipped: {ZH: "未测", EN: "skipped"},
	}
	for _, s := range test.Stages {
		state := terminal.Pad(states[s.State].In(lang), 11)
		out := e.Stdout
		if s.State == api.StageFailed {
			state = terminal.NewStyle(out, e.Getenv).Bad(state)
			// e.Stdout would escape the colour codes, so write this line to the writer underneath it.
			out = terminal.Unwrap(out)
		}
		fmt.Fprintln(out, state, terminal.Pad(s.Title.In(lang), 13), terminal.Clean(s.Detail.In(lang)))
		if advice := s.Advice.In(lang); advice != "" {
			fmt.Fprintln(e.Stdout, terminal.Pad("", 25), "→", terminal.Clean(advice))
		}
	}
	// List the gaps in the node's monitoring. Leave out mere notes, because they mean that no attack is missed.
	command.PrintBlindSpots(e.Stdout,
		slices.DeleteFunc(test.BlindSpots, func(s api.BlindSpot) bool { return s.Severity == api.SeverityNote }), lang)
}
