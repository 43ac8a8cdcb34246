package vulnmgmtmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/analyze/vuln/scan"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/risktext"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/cases"
)

func weaknessImportCommand() command.Command {
	return command.Command{
		Name: "weakness import", Args: "FILE… [--retest] [--tool NAME] [--host HOST…] [--dry-run] [--catalog FILE] [--exposed HOST…] [--important HOST…] [--all] [--json]",
		Summary: "import vulnerability scanner reports, or preview them",
		Help: `Reads reports of Acunetix, masscan, Nessus, Nexpose, Nikto, nmap, nuclei, OpenVAS, Qualys, SSLyze, testssl, Trivy, WPScan and ZAP, recognised by their
content. A file that cannot be read is named, the others are read, and the exit code is 1.

--retest             the scan was as thorough as earlier ones: what the same tool no longer finds on its hosts counts as fixed
--tool, --host       the scanner and the scanned hosts, for an empty report that does not name them

--dry-run needs no node and stores nothing: it merges the reports and ranks what to fix first, using
--catalog FILE       CISA's KEV, FIRST's EPSS, CNNVD or NVD's CVEs (JSON 2.0), with which the versions that scanners saw are matched; may be repeated
--exposed HOST,…     addresses, networks or names that can be reached from outside
--important HOST,…   the most important hosts
--all                every vulnerability, not the first 20, and the name of every field that was not read; --json always has all

    fengsui weakness import --dry-run office.nessus openvas.xml --catalog kev.json --exposed 203.0.113.0/24` + command.NodeFlagsHelp,
		Run: runWeaknessImport,
	}
}

// scanFile is what became of one report.
type scanFile struct {
	File  string `json:"file"`
	Error string `json:"error,omitempty"`
	Count int    `json:"findings"`
	*scan.Report
}

func runWeaknessImport(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	dry, all := f.Bool("dry-run", false, ""), f.Bool("all", false, "")
	retest, tool := f.Bool("retest", false, ""), f.String("tool", "", "")
	var hosts, catalogs, exposed, important command.List
	f.Var(&hosts, "host", "")
	f.Var(&catalogs, "catalog", "")
	f.Var(&exposed, "exposed", "")
	f.Var(&important, "important", "")
	if err := f.ParseArgs(args, 1, -1, "FILE…"); err != nil {
		return err
	}
	if !*dry && len(catalogs)+len(exposed)+len(important) > 0 {
		return command.Usagef("--catalog, --exposed and --important go with --dry-run: a node knows these by itself")
	}
	if !*dry {
		return keepReports(ctx, f, vulnmgmt.Upload{Retest: *retest, Tool: *tool, Hosts: hosts}, *all)
	}
	known, err := policymod.ReadCatalogs(ctx, e, catalogs)
	if err != nil {
		return err
	}
	files, findings := make([]scanFile, len(f.Args)), []vuln.Finding{}
	var unread []error
	for i, name := range f.Args {
		file := &files[i]
		file.File = name
		err := command.WithInput(ctx, e, name, func(r io.Reader) (err error) {
			file.Report, err = scan.Read(r)
			return err
		})
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			file.Error, unread = err.Error(), append(unread, err)
		default:
			file.Count, findings = len(file.Findings), append(findings, file.Findings...)
		}
	}
	matches, err := known.Match(findings)
	if err != nil {
		return err
	}
	findings = append(findings, matches...)
	weaknesses := vuln.Merge(findings)
	isExposed, isImportant := vuln.Among(exposed, findings), vuln.Among(important, findings)
	vuln.Rank(weaknesses, func(w vuln.Weakness) vuln.Circumstances {
		entry := known.Entry(w.ID)
		return vuln.Circumstances{Exploited: entry.Exploited, EPSS: entry.EPSS, Exposed: isExposed[w.Host], Important: isImportant[w.Host]}
	})
	if *f.JSON {
		err = command.PrintJSON(e.Stdout, map[string]any{"files": files, "findings": findings, "weaknesses": weaknesses, "stored": false})
	} else if len(unread) < len(files) {
		err = printWeaknesses(e.Stdout, files, findings, weaknesses, *all)
	}
	return errors.Join(append(unread, err)...)
}

func scanLosses(list []document.Loss, all bool) string {
	var losses document.Losses
	for _, l := range list {
		if l.Why == document.NotRead && !all {
			l.What, l.Example = "values", "--all names their fields"
		}
		losses.Merge([]document.Loss{l})
	}
	return command.LossLines(losses.List())
}

func (f scanFile) lines(all bool) string {
	return fmt.Sprintf("%s: %s %s, %s, hosts: %d, findings: %d\n%s",
		terminal.Clean(f.File), cmp.Or(f.Tool, "empty"), f.Syntax, f.Encoding, len(f.Hosts), f.Count, scanLosses(f.Losses, all))
}

func printWeaknesses(out io.Writer, files []scanFile, findings []vuln.Finding, weaknesses []vuln.Weakness, all bool) error {
	for _, f := range files {
		if f.Report != nil {
			fmt.Fprint(out, f.lines(all))
		}
	}
	statuses, severities := map[string]int{}, map[string]int{}
	for _, f := range findings {
		statuses[string(f.Status)]++
	}
	t := terminal.NewTable("PRIORITY>", "WHERE…", "ID", "TITLE…", "TOOLS", "WHY")
	for i, w := range weaknesses {
		severities[w.Severity.String()]++
		if all || i < 20 {
			t.Row(w.Priority, command.Endpoint(w.Host, w.Port), w.ID, terminal.Cut(terminal.Clean(w.Title), 80), strings.Join(w.Tools, ","), strings.Join(w.Reasons, " "))
		}
	}
	fmt.Fprintf(out, "findings: %s\nweaknesses: %s\n", threatintelmod.CountsByName(statuses), threatintelmod.CountsByName(severities))
	if err := t.Print(out); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "%d of %d shown. Nothing was stored.\n", t.Len(), len(weaknesses))
	return err
}

// keepReports sends each file to the node. One that is refused does not hold back the others.
func keepReports(ctx context.Context, f *command.Flags, u vulnmgmt.Upload, all bool) error {
	c, err := f.Client()
	if err != nil {
		return err
	}
	var faults []error
	for _, name := range f.Args {
		faults = append(faults, command.WithInput(ctx, f.Env, name, func(r io.Reader) error {
			file, err := document.ReadText(r, document.Foreign())
			if err != nil {
				return err
			}
			if u.Content = policymod.Squeezed(file.Text); len(u.Content) > ScanBytesMax {
				return fmt.Errorf("more than %d MiB when compressed: export it in parts", ScanBytesMax>>20)
			}
			done, err := ImportWeaknesses(ctx, c, u)
			if api.CodeOf(err) == api.CodeBadRequest {
				return errors.New(err.Error()) // a Problem would be printed alone, without the name of its file
			}
			done.Losses = append(done.Losses, file.Losses.List()...)
			return command.Present(f, done, err, func(d vulnmgmt.Imported) string {
				return fmt.Sprintf("%s: %s, hosts: %d, findings: %d (%d information, %d older than the last retest, %d dropped)\n%sweaknesses: %d new, %d mended\n",
					terminal.Clean(name), d.Tool, d.Hosts, d.Findings, d.Information, d.Stale, d.Dropped, scanLosses(d.Losses, all), d.New, d.Mended)
			})
		}))
	}
	return errors.Join(faults...)
}

func weaknessListCommand() command.Command {
	return command.ForNode("weakness list", "[WORD…] [--scope SITE] [--host HOST] [--zone ZONE] [--system NAME] [--state STATE] [--only WHICH] [--by WHAT] [--limit N] [--offset N] [--out FILE] [--json]",
		0, -1, "list vulnerabilities, the most urgent first", `--host    an address, a network or a name
--state   open, ticketed, accepted, false, "mended" (fixed) or all; default: open and ticketed
--only    critical, high, medium, low, exploited, exposed, important, "flaw" (in software), configuration or password
--by      count them by asset, zone or system
--out     write all of them into FILE.csv or FILE.xlsx

    fengsui weakness list log4j --only exposed`, func(f *command.Flags) command.Action {
			var q vulnmgmt.Filter
			for name, value := range map[string]*string{"scope": &q.Scope, "host": &q.Host, "zone": &q.Zone, "system": &q.System, "state": &q.State, "only": &q.Only, "by": &q.By} {
				f.StringVar(value, name, "", "")
			}
			f.IntVar(&q.Limit, "limit", 50, "")
			f.IntVar(&q.Offset, "offset", 0, "")
			out := f.String("out", "", "")
			return func(ctx context.Context, c *api.Client) error {
				if q.Text = strings.Join(f.Args, " "); *out != "" {
					return fetchAs(*out, func(format string) ([]byte, error) { return WeaknessTable(ctx, c, q, format) })
				}
				list, err := Weaknesses(ctx, c, q)
				return command.Present(f, list, err, risktext.Weaknesses)
			}
		})
}

func weaknessShowCommand() command.Command {
	return command.ForNode("weakness show", "ID [--json]", 1, 1, "show a vulnerability's urgency, source and remedy",
		`The scanners' output is shown only at the site that has the vulnerability.

    fengsui weakness show kqzmwhtrbdxaplte`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				d, err := Weakness(ctx, c, f.Args[0])
				return command.Present(f, d, err, risktext.Weakness)
			}
		})
}

func weaknessTicketCommand() command.Command {
	return command.ForNode("weakness ticket", "ID… [--unit UNIT] [--json]", 1, -1, "open a ticket for the owner of a host with vulnerabilities",
		`The ticket closes by itself when a retest finds none of them.

    fengsui weakness ticket kqzmwhtrbdxaplte`, func(f *command.Flags) command.Action {
			unit := f.String("unit", "", "")
			return func(ctx context.Context, c *api.Client) error {
				ticket, err := TicketWeaknesses(ctx, c, vulnmgmt.Order{IDs: f.Args, Unit: *unit})
				return command.Present(f, ticket, err, func(t cases.Row) string {
					if t.Sent.IsZero() {
						return fmt.Sprintf("ticket %s is opened; the plan wants more before it is sent\n", t.Number)
					}
					return fmt.Sprintf("ticket %s is sent to %s\n", t.Number, terminal.Clean(t.Unit.Name))
				})
			}
		})
}

func weaknessRetestCommand() command.Command {
	return command.ForNode("weakness retest", "ID [--json]", 1, 1, "rescan the port of a vulnerability",
		`This verifies a finding that was inferred from a service's version, and needs an authorisation on file. For a scanner's findings, use fengsui weakness import --retest.

    fengsui weakness retest kqzmwhtrbdxaplte`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				w, err := RetestWeakness(ctx, c, f.Args[0])
				return command.Present(f, w, err, risktext.State)
			}
		})
}

func weaknessDecideCommand() command.Command {
	return command.ForNode("weakness decide", "ID accepted|false|mended|open [--reason TEXT] [--days N] [--json]", 2, 2, "mark a vulnerability as accepted, false positive or fixed",
		`"accepted" lasts for --days (30), "false" (a false positive) for good, and "mended" (fixed) until the vulnerability is seen again; "open" undoes a decision.

    fengsui weakness decide kqzmwhtrbdxaplte false --reason "Debian has fixed it"`, func(f *command.Flags) command.Action {
			reason, days := f.String("reason", "", ""), f.Int("days", 30, "")
			return func(ctx context.Context, c *api.Client) error {
				v := vulnmgmt.Verdict{State: vulnmgmt.State(f.Args[1]), Reason: *reason}
				if v.State == vulnmgmt.Accepted {
					v.Until = time.Now().AddDate(0, 0, *days)
				}
				w, err := DecideWeakness(ctx, c, f.Args[0], v)
				return command.Present(f, w, err, risktext.State)
			}
		})
}

func weaknessForgetCommand() command.Command {
	return command.ForNode("weakness forget", "HOST [--json]", 1, 1, "remove the vulnerabilities of a decommissioned host",
		`They are removed here and at the sites above. Tickets are not changed.

    fengsui weakness forget 10.1.0.8`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				err := ForgetWeaknesses(ctx, c, f.Args[0])
				return command.Present(f, ForgottenHost{Host: f.Args[0]}, err, func(h ForgottenHost) string { return h.Host + " is forgotten\n" })
			}
		})
}
