package honeypotmod

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/feature/honeypot"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases/casesmod"
)

// honeypotSetCommand returns the command that adds or changes a honeypot. Here and below, the two numbers passed to
// ForNode are the minimum and maximum number of arguments.
func honeypotSetCommand() command.Command {
	return command.ForNode("honeypot set",
		"NAME [--service ssh|web|smb|redis|mysql] [--listen ADDRESS:PORT] [--on NODE] [--host NAME] [--ignore LIST] [--off]",
		1, 1,
		"add or change a honeypot",
		`Omitted settings are kept. --host is the host name it presents, and --ignore lists your own scanners. --off closes its port, --off=false opens it again.

    fengsui honeypot set cache --service redis --listen 10.0.0.99:6379`, func(f *command.Flags) command.Action {
			for _, name := range []string{"service", "listen", "on", "host", "ignore"} {
				f.String(name, "", "of the honeypot")
			}
			f.SetKind(uservalue.Networks, "ignore")
			f.Bool("off", false, "close its port")
			return func(ctx context.Context, c *api.Client) error {
				hp, err := findHoneypot(ctx, c, f.Args[0])
				if err != nil {
					return err
				}
				// Overwrite only the settings whose flags were given.
				command.ApplyGivenFlags(f, map[string]any{
					"service": &hp.Service,
					"listen":  &hp.Listen,
					"on":      &hp.Node,
					"host":    &hp.Host,
					"ignore":  &hp.Ignore,
					"off":     &hp.Off,
				})
				hp.ID = f.Args[0]
				// Clear the old state, so that the loop below waits for a new one.
				hp.State = (honeypot.State{})
				if hp.Service == "" || hp.Listen == "" {
					return command.Usagef("a new honeypot requires --service and --listen")
				}
				err = SetHoneypot.Do(ctx, c, api.BodyOf(hp))
				// Wait up to 30 seconds for the honeypot's node to report its state. ConfigChanged is zero until then.
				deadline := time.Now().Add(30 * time.Second)
				awaitingState := func() bool { return !hp.Off && hp.State.ConfigChanged.IsZero() }
				for err == nil && awaitingState() && time.Now().Before(deadline) {
					<-time.After(100 * time.Millisecond)
					hp, err = findHoneypot(ctx, c, f.Args[0])
				}
				// The address is empty if the honeypot is not listening.
				if err == nil && !hp.Off && hp.State.Address == "" {
					err = fmt.Errorf("%s is set, but %s", hp.ID, describeState(f, hp))
				}
				return command.Present(f, hp, err, func(hp honeypot.Honeypot) string {
					return hp.ID + " " + describeState(f, hp) + "\n"
				})
			}
		})
}

// findHoneypot returns the honeypot with the given name, or the zero value if there is none.
func findHoneypot(ctx context.Context, c *api.Client, name string) (hp honeypot.Honeypot, err error) {
	all, err := Honeypots.Call(ctx, c, api.NoInput{})
	if i := slices.IndexFunc(all, func(hp honeypot.Honeypot) bool { return hp.ID == name }); i >= 0 {
		hp = all[i]
	}
	return hp, err
}

func describeState(f *command.Flags, hp honeypot.Honeypot) string {
	switch s := hp.State; {
	case hp.Off:
		return f.T("is off")
	case s.Address == "":
		return f.Sprintf("does not listen: %s",
			cmp.Or(f.Env.Message(s.Problem), f.Sprintf("no word from the node %s", hp.Node)))
	case s.Namespaces:
		return f.Sprintf("listens at %s, confined by namespaces and seccomp", s.Address)
	}
	return f.Sprintf("listens at %s, confined by seccomp", hp.State.Address)
}

// honeypotNames returns the honeypots' names for shell completion.
func honeypotNames(ctx context.Context, c *api.Client, _ []string) (names []string, err error) {
	all, err := Honeypots.Call(ctx, c, api.NoInput{})
	for _, hp := range all {
		names = append(names, hp.ID)
	}
	return names, err
}

// honeypotListCommand returns the command that lists the honeypots. In the output of this and the following commands,
// "decoy" means a honeypot, "touch" a connection, "deed" the client's action, and "gist" its summary.
func honeypotListCommand() command.Command {
	return command.ForNode("honeypot list", "", 0, 0, "list the site's honeypots",
		`A site has no honeypots until you add one.

    fengsui honeypot list`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				all, err := Honeypots.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				return command.PrintAll(f, all, []string{"decoy", "service", "node", "state…"},
					func(hp honeypot.Honeypot) []any { return []any{hp.ID, hp.Service, hp.Node, describeState(f, hp)} })
			}
		})
}

func honeypotRemoveCommand() command.Command {
	return command.ForNode("honeypot remove", "NAME [--yes]", 1, 1,
		"remove a honeypot", `Its recorded connections are kept.

    fengsui honeypot remove cache`, func(f *command.Flags) command.Action {
			f.Complete("NAME", honeypotNames)
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm(
					"The honeypot %s will close its port and be removed. Its recorded connections are kept.",
					f.Args[0]); err != nil {
					return err
				}
				return RemoveHoneypot.Do(ctx, c, api.PathName{ID: f.Args[0]})
			}
		})
}

func honeypotConnectionsCommand() command.Command {
	return command.ForNode("honeypot connections", "[WORD] [--limit N]", 0, 1, "list connections to honeypots",
		`The word is searched for in source, honeypot, service, action and summary.

    fengsui honeypot connections exploit`, func(f *command.Flags) command.Action {
			limit := f.Int("limit", 50, "how many")
			return func(ctx context.Context, c *api.Client) error {
				word := cmp.Or(f.Args...) // the optional argument, or ""
				all, err := HoneypotConnections.Call(ctx, c, honeypot.Filter{Text: word, Limit: *limit})
				if err != nil {
					return err
				}
				return command.PrintAll(f, all, []string{"touch", "began", "source", "decoy", "deed", "gist…"},
					func(conn honeypot.Connection) []any {
						return []any{
							conn.ID, command.FormatTime(conn.Began), conn.Source,
							conn.Honeypot, command.Word(conn.Action), conn.Summary,
						}
					})
			}
		})
}

func honeypotShowCommand() command.Command {
	return command.ForNode("honeypot show", "TOUCH", 1, 1, "show the transcript of a honeypot connection",
		`An alert's metadata names its connection.

    fengsui honeypot show 670b5d2c9e41a7ffk3f7`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				conn, err := HoneypotConnection.Call(ctx, c, api.PathName{ID: f.Args[0]})
				return command.Present(f, conn, err, func(conn honeypot.Connection) string {
					s := f.Sprintf("%s at %s (%s), %s\n", conn.Source, conn.Honeypot, conn.Service,
						command.FormatTime(conn.Began))
					for _, l := range conn.Lines {
						s += command.Labelled(f.T(string(l.Action)), l.Text) + command.Labelled("  ←", l.Answer)
					}
					if conn.OmittedLines > 0 {
						s += f.Sprintf("and %d lines that were not kept\n", conn.OmittedLines)
					}
					return s
				})
			}
		})
}

// honeypotReportCommand returns the command that lists the seven-day reports, shows one, or writes one to a file. In a
// report, "inside" refers to source addresses that belong to the site itself.
func honeypotReportCommand() command.Command {
	return command.ForNode("honeypot report", "[current|FIRST-DAY] [--out FILE]", 0, 1,
		"show or print the seven-day honeypot reports",
		`Without an argument it lists the finished reports; current is the running seven-day period. FILE ends in .pdf or .docx.

    fengsui honeypot report current --out honeypots.pdf`, func(f *command.Flags) command.Action {
			out := f.String("out", "", "a file to print into")
			return func(ctx context.Context, c *api.Client) error {
				// The argument is optional, so id may be empty.
				id := cmp.Or(f.Args...)
				if *out != "" {
					// The extension of the output file selects the format.
					file, err := PrintHoneypotReport(ctx, c, cmp.Or(id, honeypot.Current),
						strings.TrimPrefix(filepath.Ext(*out), "."))
					if err != nil {
						return err
					}
					casesmod.WarnOfMissingCharacters(f, file)
					return os.WriteFile(*out, file, 0o600)
				}
				if id == "" {
					all, err := HoneypotReports.Call(ctx, c, api.NoInput{})
					if err != nil {
						return err
					}
					return command.PrintAll(f, all, []string{"first day", "touches", "addresses", "inside"},
						func(r honeypot.Report) []any { return []any{r.ID, r.Connections, r.Addresses, r.Inside} })
				}
				r, err := HoneypotReport.Call(ctx, c, api.PathName{ID: id})
				if err = command.Present(f, r, err, func(r *honeypot.Report) string {
					return f.Sprintf("seven days from %s: touches %d, addresses %d, inside %d\n",
						beijing.Format(r.From, time.DateOnly), r.Connections, r.Addresses, r.Inside)
				}); err != nil || *f.JSON {
					return err
				}
				if r.Unlisted > 0 {
					f.Env.Printf("touches from further addresses, which were not recorded: %d\n", r.Unlisted)
				}
				// JSON output already includes the sources. Text output gets them as a table.
				return command.PrintAll(f, r.Sources, []string{"source", "inside", "touches", "last", "deed", "gist…"},
					func(s honeypot.Source) []any {
						return []any{
							s.Address, s.Inside, s.Connections,
							command.FormatTime(s.Last), command.Word(s.Action), s.Summary,
						}
					})
			}
		})
}
