package detectionmod

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/builtin/logrules"
	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/logs"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/behavior"
	"fengsui/node/siem/offline/logreader"
	"fengsui/node/siem/offline/sigma"
)

// repeatListFlags makes shell globs work after --rules and --logs, which take one path each. It repeats the flag before
// every further path, so that "--logs a b" becomes "--logs a --logs b".
func repeatListFlags(args []string) []string {
	var out []string
	listFlag := ""
	for i, a := range args {
		switch {
		case a == "--rules" || a == "--logs":
			listFlag = a
		case strings.HasPrefix(a, "-"):
			listFlag = ""
		// Insert the flag before a further path of the list. The first path directly follows the flag, so it needs
		// none. After --rules, only rule files and directories belong to the list.
		case listFlag == "--logs" && args[i-1] != listFlag,
			listFlag == "--rules" && args[i-1] != listFlag && (sigma.IsRule(a) || command.IsDir(a)):
			out = append(out, listFlag)
		}
		out = append(out, a)
	}
	return out
}

func sigmaCommand() command.Command {
	return command.Command{
		Name:    "sigma",
		Args:    "[--builtin] [--rules DIR…] [--logs FILE… | --in logs,events] [--coverage] [--profile] [--events] [--json]",
		Summary: "run Sigma rules over log files, or over what a node has stored",
		Help: `Reads Sigma rules in SigmaHQ's format (files, or folders with all their *.yml) and lists the rejected ones: file:line:column, reason. Without
--logs that is all, and the exit code is 1 when something is rejected.

--logs are files or folders: JSON objects (one per line, multi-line or in a list), Windows events in any usual format, EVTX, or text lines; also compressed.
The exit code is 1 when a file cannot be read.
Each rule that matched is one line: level, events, files, id, title.

--in logs,events searches a node's stored data instead: only events that a rule could match are fetched, and evaluated like live ones. --since 24h and
--until bound the time, --scope subtree also queries all sites below, and --deadline is the timeout of one query (30s).
For single rules on a node, see also: fengsui sigma from-search, fengsui sigma hunt, fengsui sigma list.

--builtin                                  run the built-in rules, alone or together with --rules
--logsource product=linux,service=auditd   the events' log source, if they do not state it (Windows events do)
--encoding NAME                            utf-8, gb18030, gbk, big5, latin1 or utf-16; default: detected from the text
--values FILE                              values of placeholders (expand), one per line: Administrators = root, admin*
--events                                   show each event that matched, as it is found
--coverage                                 ATT&CK techniques: rules for each, those whose log source is there, those that matched
--profile                                  what each rule cost, the most expensive first

    fengsui sigma --builtin --logs Security.evtx
    fengsui sigma --rules sigma/rules --logs Security.evtx sysmon.json.gz --coverage
    fengsui sigma --rules hunt.yml --in logs --since 168h --scope subtree` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			cfg := sigma.Config{Stdout: e.Stdout, Stderr: e.Stderr}
			// Rows declares that the command's output is a list. The empty argument means that each printed JSON object
			// is one row of that list.
			f.Rows("")
			var rules, files, stores command.List
			f.Var(&stores, "in", "")
			since := f.Time("since", uservalue.PastTime, "")
			until := f.Time("until", uservalue.PastTime, "")
			scope := f.String("scope", "site", "")
			deadline := f.Duration("deadline", 30*time.Second, "")
			f.Var(&rules, "rules", "")
			builtin := f.Bool("builtin", false, "")
			f.Var(&files, "logs", "")
			f.StringVar(&cfg.LogSource, "logsource", "", "")
			// --values names the file that defines the placeholders in the rules.
			f.StringVar(&cfg.Values, "values", "", "")
			f.Func("encoding", "", func(name string) (err error) {
				cfg.Encoding, err = logs.ParseEncoding(name)
				return err
			})
			f.BoolVar(&cfg.ShowEvents, "events", false, "")
			f.BoolVar(&cfg.Coverage, "coverage", false, "")
			f.BoolVar(&cfg.Profile, "profile", false, "")
			// The bounds 0 and -1 allow any number of positional arguments.
			if err := f.ParseArgs(repeatListFlags(args), 0, -1, ""); err != nil {
				return err
			}
			cfg.Rules, cfg.Logs, cfg.JSON = rules, files, *f.JSON
			cfg.Lang = e.Lang()
			// A shell glob yields many paths. Each is a rule or a log, depending on its name.
			for _, path := range f.Args {
				if sigma.IsRule(path) {
					cfg.Rules = append(cfg.Rules, path)
				} else {
					cfg.Logs = append(cfg.Logs, path)
				}
			}
			if *builtin {
				cfg.Builtin = logrules.Files(nil) // nil means that no rule is switched off
			} else if len(cfg.Rules) == 0 {
				return command.Usagef("want --rules DIR or --builtin")
			}
			// With --in, the rules run over the data that a node has stored, instead of over files.
			if len(stores) > 0 {
				stored := &sigma.Stored{Stores: stores, Scope: *scope, Deadline: *deadline, Since: *since, Until: *until}
				hasUnknownStore := slices.ContainsFunc(stores, func(s string) bool {
					return s != "logs" && s != "events"
				})
				if hasUnknownStore || len(cfg.Logs) > 0 {
					return command.Usagef("--in wants logs, events or both, and no --logs")
				}
				var err error
				stored.Querier, err = f.Client()
				if err != nil {
					return err
				}
				cfg.Stored = stored
			}
			err := sigma.Run(ctx, cfg)
			// ErrRefused means that some rules are invalid. It becomes a failing exit status.
			if errors.Is(err, sigma.ErrRefused) {
				return command.Exit(command.ExitFailed)
			}
			return err
		},
	}
}

// scenarioShippedCommand returns the command that prints the built-in scenarios. A scenario detects behaviour over
// time, as a sequence of steps in logs and traffic events.
func scenarioShippedCommand() command.Command {
	return command.Command{
		Name: "scenario shipped", Args: "[--all]", Summary: "print the built-in scenarios, to edit and issue them",
		Help: `They run as part of built-in detection. One that is issued replaces the built-in one of its name.
--all adds those for web scans and exploits, control channels and tunnels, mail and lateral movement.

    fengsui scenario shipped > scenarios.yaml
    fengsui policy issue scenario base scenarios.yaml`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			all := f.Bool("all", false, "")
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			text := scenario.Shipped
			if *all {
				text = scenario.AllShipped
			}
			_, err := io.WriteString(e.Stdout, text)
			return err
		},
	}
}

func scenarioTryCommand() command.Command {
	return command.Command{
		Name:    "scenario try",
		Args:    "[FILE…] [--scenarios FILE|DIR] [--home NETWORKS] [--values FILE] [--json]",
		Summary: "check scenarios, and run them over captures and logs",
		Help: `FILEs are captures, logs or folders of logs, read one after the other; without any, the scenarios are only checked. Without --scenarios the shipped ones run.
--home sets the internal networks, as capture.home_net does; --values gives the values of placeholders.

    fengsui scenario try /var/log/auth.log monday.pcap`,
		Run: func(ctx context.Context, e command.Env, args []string) (err error) {
			f := command.NewFlags(e)
			f.Rows("")
			var paths command.List
			f.Var(&paths, "scenarios", "")
			home := f.String("home", "[10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,fc00::/7,fe80::/10]", "")
			f.SetKind(uservalue.RuleNetworks, "home")
			values := f.String("values", "", "")
			if err := f.ParseArgs(args, 0, -1, ""); err != nil {
				return err
			}
			// Without files to run over, the scenarios are only checked.
			options := rule.Options{Check: len(f.Args) == 0}
			if *values != "" {
				options.Values, err = sigma.ReadValues(*values)
				if err != nil {
					return err
				}
			}
			scenarios, err := behavior.Load(paths, options)
			if err != nil {
				return err
			}
			for _, s := range scenarios {
				// Off is the reason why the scenario is disabled.
				if s.Off != "" {
					fmt.Fprintln(e.Stderr, terminal.Clean(e.Sprintf("%s is off: %s", s.Name, e.Message(s.Off))))
				}
			}
			// events is the number of events that were read from the files.
			findings, events, readErr := behavior.Try(ctx, scenario.Enabled(scenarios), *home, f.Args)
			// Damaged records fail the command only after the findings in the other records are printed.
			if readErr != nil && !logreader.IsDamage(readErr) {
				return readErr
			}
			defer e.Notef("%d scenarios, %d events, %d alerts\n", len(scenario.Enabled(scenarios)), events,
				len(findings))
			if len(findings) == 0 {
				return readErr
			}
			// A heading that ends in "…" marks a column that may be shortened.
			err = command.PrintAll(f, findings, []string{"time", "scenario", "source", "about", "why…"},
				func(finding behavior.Finding) []any {
					return []any{
						command.FormatTime(finding.Time),
						finding.Scenario,
						finding.Source,
						cmp.Or(finding.Entity, finding.Target),
						finding.Why,
					}
				})
			return cmp.Or(err, readErr)
		},
	}
}

// maxNamesFileBytes limits a file of domain names, to about three million names.
const maxNamesFileBytes = 64 << 20

func dnsNamesCommand() command.Command {
	return command.Command{
		Name:    "dns names",
		Args:    "FILE [--batches] [--model FILE] [--json]",
		Summary: "check a file of domain names for generated (DGA) names",
		Help: `FILE has a name in the first column of each line; - is standard input. Prints name, verdict, score (log odds) and reasons, separated by tabs.
--batches evaluates each 20 consecutive names together, as one host's lookups. Fewer than 1 in 200 ordinary names, or batches, are flagged as generated.

    fengsui dns names asked.txt`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			f.Rows("")
			batches := f.Bool("batches", false, "")
			path := f.String("model", "", "")
			if err := f.ParseArgs(args, 1, 1, "a file of names"); err != nil {
				return err
			}
			model, err := behavior.LoadModel(*path)
			if err != nil {
				return err
			}
			names, err := command.ReadText(e, f.Args[0], maxNamesFileBytes)
			if err != nil {
				return err
			}
			out := bufio.NewWriter(e.Stdout)
			countByGenerated := map[bool]int{}
			// With --batches, leftOver is the number of names at the end that are too few to form a batch.
			leftOver, err := behavior.ScoreNames(model, names, *batches, func(v behavior.Verdict) error {
				countByGenerated[v.Generated]++
				if *f.JSON {
					return command.PrintJSON(out, v)
				}
				verdict := map[bool]string{true: "generated", false: "ordinary"}[v.Generated]
				_, err := fmt.Fprintf(out, "%s\t%s\t%.2f\t%s\n", terminal.Clean(v.Name), e.T(verdict), v.Score,
					strings.Join(v.Reasons, ", "))
				return err
			})
			if err := errors.Join(err, out.Flush()); err != nil {
				return err
			}
			e.Notef("%d of %d look generated\n", countByGenerated[true], countByGenerated[true]+countByGenerated[false])
			if leftOver > 0 {
				e.Notef("the last %d names are too few for a batch\n", leftOver)
			}
			return nil
		},
	}
}
