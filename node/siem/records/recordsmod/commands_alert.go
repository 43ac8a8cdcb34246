package recordsmod

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/document/uservalue"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/module/command"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/storage/eventstore/logsql"
)

func alertListCommand() command.Command {
	return command.Command{
		Name:    "alert list",
		Args:    "[EXPR] [--site SITE] [--since TIME] [--until TIME] [--limit N | --all] [--oldest] [--json]",
		Summary: "list alerts of this site's ledger, own and received",
		Help: `Lists the newest alerts in ledger order, newest last; --oldest starts from the beginning instead. EXPR is a filter, such as
'event.severity:>=高危 source.ip:ipv4_range(198.51.100.0/24)', 'sid=1000001 and dest_port=80', or a word.
Times are 2026-03-12T08:00:00+08:00, or an age such as 15m. --site keeps the alerts raised at that site. --limit is at most 1000; --all prints every alert,
the oldest first, as tables of 1000 rows. The column severity is the rule's priority as in Suricata, 1 the highest. Filters, triage and the console go by
the level ("level" with --json): priority 1 is high, 2 medium and the rest low, unless the rule states a level of its own.

    fengsui alert list --since 15m 'event.severity:>=高危'` + command.NodeFlagsHelp,
		Run: runAlertList,
	}
}

func runAlertList(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	origin := f.String("site", "", "only alerts raised at this site")
	all := f.Bool("all", false, "every alert, the oldest first")
	since := f.Time("since", uservalue.PastTime, "not older than this")
	until := f.Time("until", uservalue.PastTime, "older than this")
	limit := f.Int("limit", 100, "how many at most")
	oldest := f.Bool("oldest", false, "start with the oldest")
	// Accept any number of arguments. Together they form the expression.
	if err := f.ParseArgs(args, 0, -1, ""); err != nil {
		return err
	}
	filter := api.AlertFilter{
		Origin: *origin,
		Expr:   strings.Join(f.Args, " "),
		Limit:  *limit,
		Newest: !*oldest && !*all,
	}
	filter.Since = *since
	filter.Until = *until
	if *limit < 1 || *limit > alertPageMax {
		return command.Usagef("--limit %d: want 1 to 1000", *limit)
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	if *all {
		filter.Limit = alertPageMax
	}
	var shown int
	var unreadable uint64
	// Print one page. With --all, continue for as long as there is a next page.
	for more := true; more; more = *all && filter.After != "" {
		page, err := c.Alerts(ctx, filter)
		if err != nil {
			return err
		}
		// Without --all, a full page may have been cut off by the limit.
		truncated := !*all && len(page.Alerts) == filter.Limit && hasMore(ctx, c, filter, page.Alerts[filter.Limit-1])
		if filter.Newest {
			slices.Reverse(page.Alerts) // print the newest next to the prompt
		}
		if err := command.PrintAll(f, page.Alerts, command.AlertHeader, func(a api.Alert) []any {
			return AlertRow(e, a)
		}); err != nil {
			return err
		}
		if truncated {
			e.Notef("only %d alerts are shown: --all prints the rest too\n", filter.Limit)
		}
		shown = shown + len(page.Alerts)
		// Unreadable counts the records that could not be read because their files are damaged.
		unreadable = unreadable + page.Unreadable
		filter.After = page.Next
	}
	warnings := alertWarnings(ctx, c, filter.Expr)
	if s, err := logsql.Read(logsql.Alerts, filter.Expr); err == nil && shown == 0 {
		warnings = append(warnings, s.ListDoubts(logsql.Alerts)...)
	}
	for _, w := range warnings {
		e.Notef("warning: %s\n", e.Message(w.Text))
	}
	if unreadable > 0 {
		e.Notef("%d records are missing here: their files are damaged (see: fengsui node status)\n", unreadable)
	}
	if shown == 0 && !*f.JSON {
		e.Notef("no alerts\n")
	}
	return nil
}

const alertPageMax = 1000

// hasMore reports whether more alerts follow last, the final alert of a page. It fetches one alert in the opposite
// order, which is the final alert of the whole list, and compares the two. If that fails or takes more than a second,
// it assumes that there are more.
func hasMore(ctx context.Context, c *api.Client, filter api.AlertFilter, last api.Alert) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	filter.Newest = !filter.Newest
	filter.Limit = 1
	farEnd, err := c.Alerts(ctx, filter)
	return err != nil || len(farEnd.Alerts) > 0 && farEnd.Alerts[0].ID != last.ID
}

// AlertRow returns the row of command.AlertRow in the user's language. In Chinese it shows the alert's Chinese title,
// and the alert's level instead of its severity (the rule's priority).
func AlertRow(e command.Env, a api.Alert) []any {
	a.Msg = alertTitle(e, a)
	// a.Roles holds the alert's attacker, victim and outcome. A relay is a proxy or a similar host through which the
	// traffic passed.
	if relay := command.DescribeRelay(e, a.Roles); relay != "" {
		a.Msg = "[" + relay + "] " + a.Msg // in front, because a long title is cut off
	}
	a.Victim = command.DescribeVictim(e, a.Roles, "" /* asset */)
	a.Attacker = command.DescribeParty(e, a.Roles, a.Attacker, "" /* asset */)
	a.Outcome = alert.Outcome(outcomeWord(e, a.Outcome))
	row := command.AlertRow(a)
	if e.Lang() == "zh" {
		// A trailing ">" is part of the column's name in the header.
		row[slices.Index(command.AlertHeader, "severity>")] = levelWord(e, a)
	}
	return row
}

// alertTitle returns the alert's Chinese title if it has one and the output is in Chinese. Otherwise it returns the
// rule's message.
func alertTitle(e command.Env, a api.Alert) string {
	return cmp.Or(api.Wording{ZH: strings.Join(a.Metadata["title_zh"], " ")}.In(e.Lang()), a.Msg)
}

func outcomeWord(e command.Env, o alert.Outcome) string {
	return localize.T(localize.WithContext(e.Stdout, "alert"), string(o))
}

// levelWord returns the localized name of the alert's level, such as "critical". Alert.Level derives the level from the
// detector's own rating (Grade), the rule's metadata, or the rule's priority (Severity).
func levelWord(e command.Env, a api.Alert) string {
	level := (&alert.Alert{Grade: alert.Level(a.Level), Severity: a.Severity, Metadata: a.Metadata}).Level()
	return localize.T(localize.WithContext(e.Stdout, "alert"), level.String())
}

// alertWarnings returns warnings about likely mistakes in expr. A field counts as unknown if a search of at most one
// second shows that no alert has it.
func alertWarnings(ctx context.Context, c *api.Client, expr string) []logsql.Warning {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	// Expand parses and rewrites the expression as a search would. The callback reports whether a field is unknown.
	return logsql.ExpandFor(logsql.Alerts, expr).Warnings(func(name string) bool {
		page, err := c.Alerts(ctx, api.AlertFilter{Expr: logsql.HasField(name), Limit: 1, Newest: true})
		return err == nil && len(page.Alerts) == 0 && page.Unreadable == 0
	})
}

func alertShowCommand() command.Command {
	return command.Command{
		Name: "alert show", Args: "ID [--json]", Summary: "show the details of an alert",
		Help: `ID is the record's, as ` +
			"`alert list --json`" +
			` prints it. Alerts of Sigma rules show their subject, the stored events they are based on (event.sequence at the
sensor) and the content of the last of these.

    fengsui alert show 0199c2f07c3b7a5e9d41f2a86b0c7d15` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "the id of an alert")
			if err != nil {
				return err
			}
			page, err := c.Alerts(ctx, api.AlertFilter{
				Expr:   "event.id:=" + strconv.Quote(strings.ToLower(f.Args[0])),
				Limit:  1,
				Newest: true,
			})
			if err != nil {
				return err
			}
			if len(page.Alerts) == 0 {
				return fmt.Errorf("no alert %s at this site", f.Args[0])
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, page.Alerts[0])
			}
			return showAlert(e, page.Alerts[0])
		},
	}
}

// showAlert prints the non-empty fields of an alert.
func showAlert(e command.Env, a api.Alert) error {
	rule := a.Rule
	if a.SID != 0 {
		rule = fmt.Sprintf("%d:%d:%d", a.GID, a.SID, a.Rev)
	}
	var rows []any
	add := func(name, value string) {
		if value != "" {
			rows = append(rows, name, value)
		}
	}
	add("alert", alertTitle(e, a))
	add("id", a.ID)
	add("detector", e.T(a.Detector))
	add("reported by", a.ReportedBy)
	add("rule", rule)
	add("rule author", alert.ReadAuthor(a.Metadata))
	add("indicator", a.Indicator)
	add("category", a.Category)
	if e.Lang() == "zh" {
		add("level", levelWord(e, a))
		add("rule priority", fmt.Sprint(a.Severity))
	} else {
		add("severity", fmt.Sprint(a.Severity))
	}
	add("sensor", a.Origin+"/"+a.Sensor)
	add("time", command.FormatTime(a.Time))
	add("detected", command.FormatTime(a.Detected))
	if a.Count > 1 {
		add("repeats", e.Sprintf("%d from %s to %s", a.Count, command.FormatTime(a.First), command.FormatTime(a.Last)))
	}
	add("source", netrange.FormatEndpoint(a.SrcIP, a.SrcPort))
	add("destination", netrange.FormatEndpoint(a.DestIP, a.DestPort))
	add("attacker", command.DescribeParty(e, a.Roles, a.Attacker, a.AttackerAsset))
	add("victim", command.DescribeVictim(e, a.Roles, a.VictimAsset))
	add("relay", command.DescribeRelay(e, a.Roles))
	a.Outcome = alert.Outcome(outcomeWord(e, a.Outcome))
	// Outcome is a field of the embedded Roles, so this prints the word that was localized above.
	add("outcome", command.OutcomeText(a.Roles))
	add("about", a.Entity)
	for _, key := range slices.Sorted(maps.Keys(a.Metadata)) {
		// Skip the keys that hold the roles (attacker, victim and outcome) and the author, which are printed above.
		if key != alert.LabelAuthor && !slices.Contains(alertcodec.RoleLabels(), key) {
			add(key, strings.Join(a.Metadata[key], ", "))
		}
	}
	if len(a.Events) > 0 {
		add("events", strings.Trim(fmt.Sprint(a.Events), "[]"))
	}
	add("line", a.Line) // the text of the last of those events
	return command.PrintPairs(e.Stdout, rows...)
}

func alertTailCommand() command.Command {
	return command.Command{
		Name:    "alert tail",
		Args:    "[EXPR] [--site SITE] [--from-start] [--json]",
		Summary: "print alerts as they are committed, until Ctrl-C",
		Help: `Each alert is printed once, when this site's ledger has it. --from-start prints what is already there first.

    fengsui alert tail 'event.severity:>=中危'` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			origin := f.String("site", "", "only alerts raised at this site")
			fromStart := f.Bool("from-start", false, "print what is already there first")
			c, err := f.ParseAndDial(args, 0, -1, "")
			if err != nil {
				return err
			}
			if *origin != "" {
				e.WarnOfArrival(ctx, c, *origin)
			}
			request := api.TailRequest{Origin: *origin, Expr: strings.Join(f.Args, " ")}
			if *fromStart {
				request.After = api.TailStart
			}
			// The nil omits the optional callback for the start of the stream.
			return c.TailAlerts(ctx, request, nil, func(a api.Alert) error {
				if *f.JSON {
					return command.PrintJSON(e.Stdout, a)
				}
				row := AlertRow(e, a)
				// Print the time, sensor, severity, source, destination and message.
				_, err := fmt.Fprintf(e.Stdout, "%s  %s  %v  %s → %s  %s\n", row[0], row[1], row[2], row[3], row[4],
					terminal.Clean(fmt.Sprint(row[len(row)-1])))
				return err
			})
		},
	}
}
