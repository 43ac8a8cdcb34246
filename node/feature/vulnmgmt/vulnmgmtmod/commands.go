package vulnmgmtmod

import (
	"cmp"
	"context"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/risktext"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
)

// vulnListCommand returns the command "vulnerability list". Here and below, the two numbers passed to ForNode are the
// minimum and the maximum number of positional arguments. A maximum of -1 means no limit.
func vulnListCommand() command.Command {
	return command.ForNode("vulnerability list",
		"[WORD…] [--site SITE] [--host HOST] [--zone ZONE] [--system NAME] [--state STATE] [--only WHICH] [--by WHAT] [--limit N] [--offset N] [--out FILE] [--json]",
		0, -1, "list vulnerabilities, the most urgent first", `--host    an address, a network, or the name of a host or a website
--state   open, ticketed, accepted, false, "mended" (fixed) or all; default: open and ticketed
--only    critical, high, medium, low, exploited, exposed, important, "flaw" (in software), configuration or password
--by      count them by asset, zone or system
--out     write all of them into FILE.csv or FILE.xlsx

    fengsui vulnerability list log4j --only exposed`, func(f *command.Flags) command.Action {
			var q vulnmgmt.Filter
			for name, value := range map[string]*string{
				"site":   &q.Scope,
				"host":   &q.Host,
				"zone":   &q.Zone,
				"system": &q.System,
				"state":  &q.State,
				"only":   &q.Only,
				"by":     &q.By,
			} {
				f.StringVar(value, name, "", "")
			}
			f.SetKind(uservalue.Host, "host")
			f.IntVar(&q.Limit, "limit", 50, "")
			f.IntVar(&q.Offset, "offset", 0, "")
			out := f.String("out", "", "")
			return func(ctx context.Context, c *api.Client) error {
				q.Text = strings.Join(f.Args, " ")
				// With --out, save the list as a file instead of printing it.
				if *out != "" {
					return fetchAs(*out, func(format string) ([]byte, error) {
						return VulnerabilityTable(ctx, c, q, format)
					})
				}
				// Rows names the member of the JSON output that holds the list. With --by, that list is the counts for
				// each asset, zone or system.
				f.Rows("rows")
				if q.By != "" {
					f.Rows("groups")
				}
				list, err := Vulnerabilities.Call(ctx, c, q)
				return command.Present(f, list, err, risktext.For(f).Vulnerabilities)
			}
		})
}

func vulnShowCommand() command.Command {
	return command.ForNode("vulnerability show", "ID [--json]", 1, 1,
		"show a vulnerability's urgency, source and remedy",
		`The scanners' output is shown only at the site that has the vulnerability.

    fengsui vulnerability show kqzmwhtrbdxaplte`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				details, err := Vulnerability.Call(ctx, c, api.PathID{ID: f.Args[0]})
				return command.Present(f, details, err, risktext.For(f).Vulnerability)
			}
		})
}

func vulnTicketCommand() command.Command {
	return command.ForNode("vulnerability ticket", "ID… [--unit UNIT] [--verified] [--json]", 1, -1,
		"open a ticket for the owner of a host with vulnerabilities",
		`The ticket closes by itself when a retest finds none of them.
--verified records that you have verified the vulnerabilities. Under the default plan, the ticket is not sent before that.

    fengsui vulnerability ticket kqzmwhtrbdxaplte --verified`, func(f *command.Flags) command.Action {
			unit := f.String("unit", "", "")
			verified := f.Bool("verified", false, "")
			return func(ctx context.Context, c *api.Client) error {
				ticket, err := TicketVulnerabilities.Call(ctx, c,
					api.BodyOf(vulnmgmt.TicketRequest{IDs: f.Args, Unit: *unit, Verified: *verified}))
				if err == nil && ticket.Sent.IsZero() {
					defer casesmod.NoteNotSent(f.Env, &ticket, *verified)
				}
				return command.Present(f, ticket, err, func(row cases.Row) string {
					// The site's emergency plan may require further steps before a ticket is sent to its unit, the
					// organization that owns the host.
					if row.Sent.IsZero() {
						return f.Sprintf("ticket %s is opened; the plan requires further steps before it is sent\n",
							row.Number)
					}
					return f.Sprintf("ticket %s is sent to %s\n", row.Number, terminal.Clean(row.Unit.Name))
				})
			}
		})
}

func vulnRetestCommand() command.Command {
	return command.ForNode("vulnerability retest", "ID [--json]", 1, 1, "rescan the port of a vulnerability",
		`This verifies a finding that was inferred from a service's version, and needs an authorisation on file. For a scanner's findings, use fengsui vulnerability import --retest.

    fengsui vulnerability retest kqzmwhtrbdxaplte`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				updated, err := RetestVulnerability.Call(ctx, c, api.PathID{ID: f.Args[0]})
				return command.Present(f, updated, err, risktext.For(f).State)
			}
		})
}

func vulnDecideCommand() command.Command {
	return command.ForNode("vulnerability decide",
		"ID accepted|false|mended|open [--reason TEXT] [--duration 720h] [--json]", 2, 2,
		"mark a vulnerability as accepted, false positive or fixed",
		`"accepted" lasts for --duration (30 days), "false" (a false positive) for good, and "mended" (fixed) until the vulnerability is seen again; "open" undoes a decision.

    fengsui vulnerability decide kqzmwhtrbdxaplte false --reason "Debian has fixed it"`,
		func(f *command.Flags) command.Action {
			reason := f.String("reason", "", "")
			duration := f.Duration("duration", 0, "")
			return func(ctx context.Context, c *api.Client) error {
				verdict := vulnmgmt.Verdict{State: vulnmgmt.State(f.Args[1]), Reason: *reason}
				if verdict.State == vulnmgmt.Accepted {
					verdict.Until = time.Now().Add(cmp.Or(*duration, 30*24*time.Hour))
				}
				updated, err := DecideVulnerability.Call(ctx, c, DecideVulnerabilityInput{ID: f.Args[0], Body: verdict})
				return command.Present(f, updated, err, risktext.For(f).State)
			}
		})
}

func vulnForgetCommand() command.Command {
	return command.ForNode("vulnerability forget", "HOST [--yes] [--json]", 1, 1,
		"remove the vulnerabilities of a decommissioned host",
		`They are removed here and at the sites above. Tickets are not changed.

    fengsui vulnerability forget 10.1.0.8`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm("All vulnerabilities of %s will be removed, here and at the sites above.",
					f.Args[0]); err != nil {
					return err
				}
				err := ForgetVulnerabilities.Do(ctx, c, api.BodyOf(ForgottenHost{f.Args[0]}))
				return command.Present(f, ForgottenHost{Host: f.Args[0]}, err, func(h ForgottenHost) string {
					return f.Sprintf("the vulnerabilities of %s are removed\n", h.Host)
				})
			}
		})
}
