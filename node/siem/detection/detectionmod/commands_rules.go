package detectionmod

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"

	"fengsui/node/module/command"
	"fengsui/node/siem/offline/detect"
	"fengsui/node/siem/offline/rules"
)

// rulesFlagsHelp ends the help of the commands that read rules.
const rulesFlagsHelp = `

Rules are read as ` +
	"`fengsui detect`" +
	` reads them: --rules FILE, --home-net LIST, --external-net LIST, --var NAME=VALUE, --vars FILE,
--threshold-file FILE, --reputation-categories FILE, --reputation FILE. --json prints JSON.`

// trafficFlagsHelp precedes rulesFlagsHelp for the commands that read captures.
const trafficFlagsHelp = `

--pcap FILE is repeatable and may be a directory; --checksum-validation=false, --midstream and --async-oneside as in ` +
	"`fengsui detect`" + `.`

// runFunc is a command that parses its own flags and prints its own errors.
type runFunc func(ctx context.Context, args []string, stdout, stderr io.Writer) int

// standalone adapts a runFunc to the Run function of a command.
func standalone(run runFunc) func(context.Context, command.Env, []string) error {
	return func(ctx context.Context, e command.Env, args []string) error {
		// CommonFlags consumes the flags that all commands share. Its last argument is false because this command ends
		// by itself, instead of printing an endless stream.
		args, err := command.CommonFlags(e, args, false)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(args, isHelpFlag) {
			return command.HelpRequest{}
		}
		return runStandalone(ctx, e, args, run)
	}
}

// runStandalone runs the command and converts its exit code to an error. With -o json, the last line that the command
// printed on standard error becomes the message of that error. With text output, no line is recorded, and the error
// carries only the exit code.
func runStandalone(ctx context.Context, e command.Env, args []string, run runFunc) error {
	stderr, last := e.Stderr, &lastLine{}
	if e.Format() == command.FormatJSON || e.Format() == command.FormatJSONL {
		stderr = io.MultiWriter(stderr, last)
	}
	switch code := run(ctx, args, e.Stdout, stderr); {
	case code == command.ExitDone:
		return nil
	case code == command.ExitUsage && last.text != "":
		return command.Usagef("%s", last.text)
	case code == command.ExitFailed && last.text != "":
		return errors.New(last.text)
	default:
		return command.Exit(code)
	}
}

// lastLine is a writer that keeps the last line of the latest non-empty Write.
type lastLine struct {
	mu   sync.Mutex
	text string
}

func (l *lastLine) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if text := strings.TrimSpace(string(p)); text != "" {
		l.text = text[strings.LastIndexByte(text, '\n')+1:]
	}
	return len(p), nil
}

func isHelpFlag(a string) bool { return a == "-h" || a == "-help" || a == "--help" }

func rulesCheckCommand() command.Command {
	return command.Command{
		Name:    "rules check",
		Args:    "FILE… [--keywords] [--json]",
		Summary: "check rule files, and list the rejected rules with reasons",
		Help: `Compiles rule files, folders of *.rules and archives of them, and lists what is rejected: file:line:column, sid, keyword, reason; then the
totals by keyword. With --keywords it also counts the rules that use each keyword. Exit code 1 when something is rejected.

    fengsui rules check local.rules
    fengsui rules check etopen.tar.gz --vars site.vars --json` + rulesFlagsHelp,
		Run: standalone(rules.Check),
	}
}

func rulesExplainCommand() command.Command {
	return command.Command{
		Name:    "rules explain",
		Args:    "SID --rules FILE… --pcap FILE… [--attempts N] [--json]",
		Summary: "show step by step where a rule matched a capture, or failed",
		Help: `Runs all the rules over the capture, because one rule may test a flag that another sets, and traces the named rule: each condition in order, its
buffer and offset, and the first failure with its reason and the surrounding bytes. The first line is the verdict. The attempts that got furthest
follow (3, or --attempts N), then why the rule's header did not match other packets.
SID may be GID:SID.

    fengsui rules explain 2028765 --rules etopen.tar.gz --pcap incident.pcap` + trafficFlagsHelp + rulesFlagsHelp,
		Run: standalone(rules.Explain),
	}
}

func rulesProfileCommand() command.Command {
	return command.Command{
		Name:    "rules profile",
		Args:    "--rules FILE… --pcap FILE… [--top N] [--sort time|checks|matches|each] [--json]",
		Summary: "list what each rule costs on a capture",
		Help: `Runs the rules over the capture and lists the most expensive: evaluation time, share of the time of all rules, number of evaluations, number of
matches, and time per evaluation. A rule is evaluated when the prefilter finds its pattern, or when it has none. A rule that is often evaluated and
never matches needs a better pattern. The prefilter's own time is not charged to any rule.

    fengsui rules profile --rules etopen.tar.gz --pcap busy.pcap --top 20` + trafficFlagsHelp + rulesFlagsHelp,
		Run: standalone(rules.Profile),
	}
}

func detectCommand() command.Command {
	return command.Command{
		Name:    "detect",
		Args:    "--rules FILE… (--pcap FILE… | --interface NAME) …",
		Summary: "run rules over captures or an interface, without a node",
		Help: `Prints one line per alert on standard output (with --json as Suricata's EVE), and a summary on standard error. Unsupported rules are listed with file,
line and reason, and are never partly applied. "fengsui detect --help" lists all flags.

    fengsui detect --rules local.rules --pcap incident.pcap --json
    fengsui detect --rules etopen.tar.gz --interface eth1 --eve eve.json`,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			// With --interface, the command prints until it is interrupted.
			isEndlessStream := slices.ContainsFunc(args, func(a string) bool {
				name, _, _ := command.SplitFlag(a)
				return name == "interface"
			})
			args, err := command.CommonFlags(e, args, isEndlessStream)
			if err != nil {
				return err
			}
			if slices.ContainsFunc(args, isHelpFlag) {
				var usage strings.Builder
				detect.Run(ctx, []string{"--help"}, e.TranslatingWriter(&usage), io.Discard)
				return command.HelpRequest{More: usage.String()}
			}
			return runStandalone(ctx, e, args, detect.Run)
		},
	}
}
