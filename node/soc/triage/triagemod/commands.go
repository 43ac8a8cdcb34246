package triagemod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/exception"
	"fengsui/analyze/scenario"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/triage"
)

// exampleGroup is the ID of an alert group for the examples in help texts. A group holds the alerts of one rule between
// one source and one target.
const exampleGroup = "440106-20261225-9f2c41d07be3a6558c10"

func triageListCommand() command.Command {
	return command.Command{
		Name: "triage list",
		Args: "[WORD…] [--site SITE] [--attack ID] [--state STATE,…] [--level 1,…] [--threat KIND,…] [--outcome " +
			"OUTCOME,…] [--detector NAME,…] [--source NET] [--target NET] [--host HOST] [--system NAME] " +
			"[--min-count N] [--since TIME] [--until TIME] [--sort ORDER] [--limit N] [--json]",
		Summary: "list alert groups and their assignees",
		Help: `A group is the alerts of one rule between one source and one target, at one site on one day. WORDs must occur in message, rule or addresses.
States are open, taken, handed, false and done; levels go from 1 (critical) to 4 (low). A level is not the rule's priority, which
"alert list" prints as severity. Without --since, the last 24 hours. The date in a group's id is Beijing's; times are this machine's.
Threats are malware, attack, data, violation and other. Outcomes are attempt, failed and likely_succeeded.
NET is an address or a network. --system takes a business system of the directory, or - for none.
The newest come first. --sort urgency puts open groups first, then goes by level, likely success and time. The other orders are
level, count, outcome, title, rule, attacker, victim, asset, site and state.
--host lists the groups of one host, under every name and address that it had.
--detector device lists the alerts of other security devices.

    fengsui triage list --state open --level 1,2` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) (err error) {
			f := command.NewFlags(e).ForNode()
			scope := f.String("site", "", "this site and all below it")
			states := f.String("state", "", "only these")
			levels := f.String("level", "", "only these")
			from := f.Time("since", uservalue.PastTime, "not older than this")
			to := f.Time("until", uservalue.PastTime, "older than this")
			limit := f.Int("limit", 100, "how many at most")
			attack := f.String("attack", "", "only the groups of this attack")
			threats := f.String("threat", "", "only these")
			outcomes := f.String("outcome", "", "only these")
			detectors := f.String("detector", "", "only these")
			minCount := f.Uint64("min-count", 0, "only groups of at least so many matches")
			source := f.String("source", "", "address or network")
			target := f.String("target", "", "address or network")
			f.SetKind(uservalue.AddressRange, "source", "target")
			host := f.String("host", "", "a host's ID, name or address")
			f.SetKind(uservalue.Host, "host")
			system := f.String("system", "", "business system")
			sortBy := f.String("sort", "", "urgency, or a column; the default is time")
			// The numbers are the minimum and maximum count of positional arguments, and -1 means no maximum.
			if err := f.ParseArgs(args, 0, -1, ""); err != nil {
				return err
			}
			split := func(s string) []string { return strings.Fields(strings.ReplaceAll(s, ",", " ")) }
			filter := triage.Filter{
				Scope:     triage.Scope(*scope),
				Text:      strings.Join(f.Args, " "),
				States:    split(*states),
				Levels:    split(*levels),
				Limit:     *limit,
				Detectors: split(*detectors),
			}
			filter.Attack, filter.Threats, filter.Outcomes = triage.ID(*attack), split(*threats), split(*outcomes)
			filter.MinCount, filter.Source, filter.Target, filter.System = *minCount, *source, *target, *system
			filter.Host = *host
			filter.From = *from
			filter.To = *to
			c, err := f.Client()
			if err != nil {
				return err
			}
			list, err := AlertGroups.Call(ctx, c, triage.Query{Filter: filter, Sort: triage.SortBy(*sortBy)})
			if err != nil {
				return err
			}
			defer e.Notef("%d of %d groups\n", len(list.Groups), list.Total)
			notePartial(f, list.Partial)
			if !list.Partial.IsZero() {
				e.Notef("to list the older groups, add --until %q\n", command.FormatTime(list.Partial))
			}
			// A heading that ends in "…" marks a column that may be shortened to fit. A command.Word is translated.
			// g.Roles holds the attacker, the victim and the outcome. The attacker need not be the traffic's source.
			return command.PrintAll(f, list.Groups, []string{
				"group", "last", "level", "count", "source", "attacker", "victim", "outcome", "state", "alert…",
			}, func(g triage.Group) []any {
				return []any{
					string(g.ID),
					command.FormatTime(g.Last),
					command.Word(alert.Level(g.Level).String()),
					g.Count,
					g.Source,
					command.DescribeParty(e, g.Roles, g.Attacker, "" /* asset */),
					command.DescribeVictim(e, g.Roles, "" /* asset */),
					command.Word(g.Outcome),
					formatStatus(e, g.Status),
					groupTitle(e, &g),
				}
			})
		},
	}
}

func triageAttacksCommand() command.Command {
	return command.Command{
		Name:    "triage attacks",
		Args:    "[--site SITE] [--since TIME] [--json]",
		Summary: "show alert groups correlated into attacks, in order",
		Help: `Groups are one attack when the same attacker, or a machine that it has reached, goes through several stages or hits several sites.
Breaches come first.

    fengsui triage attacks --since 72h` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			scope := f.String("site", "", "this site and all below it")
			since := f.Time("since", uservalue.PastTime, "not older than this")
			// The rows of the JSON output are in its member "attacks".
			f.Rows("attacks")
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			const maxAttacks = 100
			all, err := Attacks.Call(ctx, c, triage.Filter{Scope: triage.Scope(*scope), From: *since, Limit: maxAttacks})
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, all)
			}
			for _, a := range all.Attacks {
				err = errors.Join(err, printAttack(f, &a))
			}
			e.Printf("%d alerts in %d groups: %d attacks, and %d groups beside them (%.1f : 1)\n",
				all.Alerts, all.Groups, all.Total, all.Uncorrelated,
				float64(all.Alerts)/float64(max(all.Total+all.Uncorrelated, 1)))
			return err
		},
	}
}

func printAttack(f *command.Flags, a *triage.Attack) error {
	defer fmt.Fprintln(f.Env.Stdout)
	var sites []string
	for _, site := range a.Sites {
		sites = append(sites, site.String())
	}
	return errors.Join(
		command.PrintPairs(f.Env.Stdout,
			"attack", f.Sprintf("%s: %s, %d alerts in %d groups", a.ID, command.Word(alert.Level(a.Level).String()),
				a.Alerts, a.Groups),
			"attackers", strings.Join(a.Attackers, " "), "victims", strings.Join(a.Victims, " "),
			"sites", strings.Join(sites, " "),
			"outcome", command.Word(a.Outcome),
			"techniques", strings.Join(a.Techniques, " ")),
		command.PrintAll(f, a.Steps, []string{"first", "stage", "source", "target", "count", "outcome", "alert…"},
			func(g triage.Group) []any {
				// Entity is the host or user that the alerts concern, when it is not identified by an address.
				return []any{
					command.FormatTime(g.First), command.Word(g.Stage), g.Source,
					cmp.Or(g.Target, g.Entity), g.Count, command.Word(g.Outcome), groupTitle(f.Env, &g),
				}
			}))
}

// groupTitle returns a group's title in the user's language. If another security device reported the alerts, its name
// follows in brackets.
func groupTitle(e command.Env, g *triage.Group) string {
	zh, en := g.FormatCreditedTitle()
	return command.WithDevice(api.Wording{ZH: zh, EN: en}.In(e.Lang()), g.ReportedBy)
}

func formatStatus(e command.Env, s triage.Status) string {
	// Holder is the analyst to whom the group is assigned.
	if s.Holder == nil {
		return e.T(string(s.State))
	}
	return e.Sprintf("%s: %s", command.Word(s.State), s.Holder)
}

func triageShowCommand() command.Command {
	return command.Command{
		Name: "triage show", Args: "ID [--json]", Summary: "show a group, and who did what about it at any tier",
		Help: "ID is a group's, or that of one of its alerts.\n\n    fengsui triage show " + exampleGroup +
			command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "the id of a group")
			if err != nil {
				return err
			}
			found, err := GetAlertGroup.Call(ctx, c, IDInput{ID: f.Args[0]})
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, found)
			}
			g := found.Group
			if err := printGroup(e, g, found.Alert); err != nil {
				return err
			}
			// For a built-in detection, print its meaning and advice. The Chinese text is printed in every language.
			if d := found.Builtin; d != nil && e.Lang() == "zh" {
				fmt.Fprintf(e.Stdout, "\n%s\n%s\n", d.Meaning.ZH, d.Advice.ZH)
			} else if d != nil {
				fmt.Fprintf(e.Stdout, "\n%s\n%s\n\n%s\n%s\n", d.Meaning.ZH, d.Advice.ZH, d.Meaning.EN, d.Advice.EN)
			}
			if found.Notice != "" {
				fmt.Fprintf(e.Stdout, "\n%s\n", terminal.Clean(e.Message(found.Notice)))
			}
			fmt.Fprintln(e.Stdout)
			return command.PrintAll(f, found.Acts, []string{"act", "at", "by", "what…"}, func(a triage.Act) []any {
				return []any{
					a.ID,
					command.FormatTime(a.At),
					a.By.String(),
					describeAction(e, &a) + blockRefusalNote(ctx, e, c, &a),
				}
			})
		},
	}
}

// printGroup prints a group with the reasons that its newest alert gives. newest may be nil.
func printGroup(e command.Env, g triage.Group, newest *api.PlacedAlert) error {
	pairs := []any{
		"group", string(g.ID), "alert", groupTitle(e, &g),
		"source", g.Source, "target", cmp.Or(g.Target, g.Entity),
		"attacker", cmp.Or(command.DescribeParty(e, g.Roles, g.Attacker, g.AttackerAsset), e.T("unknown")),
		"victim", cmp.Or(command.DescribeVictim(e, g.Roles, g.VictimAsset), e.T("unknown")),
	}
	// Without a target, the entity has been printed in its place.
	if g.Target != "" && g.Entity != "" {
		pairs = append(pairs, "about", g.Entity)
	}
	if g.Account != "" {
		pairs = append(pairs, "account", g.Account)
	}
	if g.Sender != "" {
		pairs = append(pairs, "sender", describeSender(e, &g))
	}
	if g.Input != "" {
		pairs = append(pairs, "input", g.Input)
	}
	if relay := command.DescribeRelay(e, g.Roles); relay != "" {
		pairs = append(pairs, "relay", relay)
	}
	// SourcePurpose is set if the attacker's address is declared as a scanner or a jump host, whose regular work looks
	// like an attack.
	if g.SourcePurpose != "" {
		pairs = append(pairs, "declared as", command.Word(g.SourcePurpose))
	}
	pairs = append(pairs,
		"outcome", cmp.Or(describeAttackOutcome(e, g), e.T("unknown")),
		"matches", e.Sprintf("%d from %s to %s", g.Count, command.FormatTime(g.First), command.FormatTime(g.Last)),
		"state", formatStatus(e, g.Status))
	for _, reason := range listReasons(e, newest) {
		pairs = append(pairs, "why", reason)
	}
	if newest != nil {
		if flags := formatFlags(exception.ReadLabels(newest.Metadata)); flags != "" {
			pairs = append(pairs, "exception by", flags)
		}
		for _, title := range newest.Metadata[alert.LabelAlsoMatched] {
			pairs = append(pairs, "also matched", title)
		}
	}
	return command.PrintPairs(e.Stdout, pairs...)
}

// describeSender names who delivered the logs behind a group.
func describeSender(e command.Env, g *triage.Group) string {
	text := g.Sender
	if g.SenderTrust == alert.TrustRelay {
		text = e.Sprintf("%s (a declared relay)", text)
	}
	if g.OtherSenders {
		text = e.Sprintf("%s, among other senders", text)
	}
	return text
}

// listReasons returns the reasons that the detector gave for an alert, in the user's language. a may be nil.
func listReasons(e command.Env, a *api.PlacedAlert) []string {
	if a == nil {
		return nil
	}
	chinese := a.Metadata[scenario.LabelWhyZH]
	if e.Lang() == "zh" && len(chinese) > 0 {
		return chinese
	}
	return a.Metadata[scenario.LabelWhy]
}

// describeAction formats an analyst's action (an Act) as one line. The action's Order, if set, is the block, isolation
// or suppression that it caused.
func describeAction(e command.Env, a *triage.Act) string {
	// Undoes is empty, except for an undo, where it is the ID of the reverted action.
	s := strings.TrimSpace(e.T(string(a.Verb)) + " " + a.Undoes)
	switch {
	case a.To != nil:
		s += e.Sprintf(" to %s", a.To)
	case a.Order != nil && a.Verb != triage.Block:
		s += e.Sprintf(", suppressed until %s", command.FormatTime(a.Order.Until))
	case a.Order != nil && a.Isolate:
		s = e.Sprintf("isolate %s until %s", a.Order.Source, command.FormatTime(a.Order.Until))
	case a.Order != nil:
		s += e.Sprintf(" %s until %s", a.Order.Source, command.FormatTime(a.Order.Until))
	}
	s += describeException(e, a)
	switch {
	case a.Undone:
		s += e.T(" (undone)")
	// The analyst tried to claim a group that another analyst had claimed first.
	case a.Preempted:
		s += e.T(" (somebody else was first)")
	}
	if a.Text != "" {
		s += ": " + a.Text
	}
	return s
}

// blockRefusalNote returns a note if the block of an action is refused, cannot reach its site or is slow to, as far as
// this site knows. Otherwise it returns "".
func blockRefusalNote(ctx context.Context, e command.Env, c *api.Client, a *triage.Act) string {
	if a.Verb != triage.Block || a.Undone {
		return ""
	}
	list, _ := blockingmod.ListOrders.Call(ctx, c, blocking.OrderFilter{Target: a.ID}) // this is only a note
	for _, order := range list.Orders {
		for _, effect := range order.Effects {
			switch effect.State {
			case blockstate.Failed, blockstate.Unused:
				return e.Sprintf(" (NOT IN FORCE: %s)", e.Message(effect.Explain()))
			case blockstate.Pending, blockstate.Unconfirmed:
				return e.Sprintf(" (not confirmed: %s)", e.Message(effect.Explain()))
			}
		}
	}
	return ""
}

func triageActCommand() command.Command {
	return command.Command{
		Name: "triage act",
		Args: "VERB GROUP… [--reason TEXT | --text TEXT] [--to NAME|SITE] [--suppress pair|source|target] " +
			"[--duration 48h] [--address IP] [--confirm IP,…] [--over] [--yes] [--json]",
		Summary: "claim groups, mark false positives, block the attacker, isolate the victim, or hand groups over",
		Help: `VERB is take, false, block, isolate, hand, note, close or reopen. false needs --reason, note needs --text, hand needs --to. With false, --suppress also silences
the rule at the group's site, for 720 hours. block makes that site drop the attacker's traffic for 24 hours, isolate the victim's; --duration changes the
time, in whole hours, and --address names another address. A relay or one of the site's own addresses is blocked only when
--confirm repeats it. Groups assigned to somebody else are skipped without --over.
On a terminal, a block, an isolation and a suppression are described and must be confirmed.

    fengsui triage act false ` + exampleGroup + ` --reason "our own scanner" --suppress source` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			var d triage.Decision
			f.StringVar(&d.Text, "text", "", "the reason, or the note")
			f.StringVar(&d.Suppress, "suppress", "", "silence the rule for the pair, the source or the target")
			declareDurationFlag(f, &d.Hours)
			f.StringVar(&d.Text, "reason", "", "why it is done")
			// --over acts on a group even if it is assigned to another analyst or has already been closed.
			f.BoolVar(&d.Override, "over", false, "also what somebody else has")
			f.StringVar(&d.Address, "address", "", "the end to block or isolate, instead of the attacker or the victim")
			f.SetKind(uservalue.Address, "address")
			confirm := f.String("confirm", "", "addresses of the site's own that may be dropped")
			f.SetKind(uservalue.Networks, "confirm")
			to := f.String("to", "", "an account of this site, or the code of a site")
			if err := f.ParseArgs(args, 2, -1, "a verb and the id of a group"); err != nil {
				return err
			}
			d.Verb = triage.Verb(f.Args[0])
			// --confirm lists the site's own addresses that the user agrees to block. Chinese commas separate them too.
			isSeparator := func(r rune) bool { return strings.ContainsRune(",，、 ", r) }
			d.Confirm = strings.FieldsFunc(*confirm, isSeparator)
			for _, id := range f.Args[1:] {
				d.Groups = append(d.Groups, triage.ID(id))
			}
			// The value of --to is a site code or, failing that, an account name.
			if site, err := identity.ParseSite(*to); err == nil {
				d.To = &triage.Person{Site: site}
			} else if *to != "" {
				d.To = &triage.Person{Name: *to}
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			if err := confirmDecision(ctx, f, c, &d); err != nil {
				return err
			}
			out, err := Decide(ctx, c, d)
			if err != nil {
				return err
			}
			switch addresses := terminal.Clean(addressesOf(out.Done)); {
			case addresses == "":
			case len(out.Notices) > 0: // they say more exactly what becomes of the order
				e.Notef("the order ends at %s\n", command.FormatTime(out.Done[0].Until))
			case d.Verb == triage.Isolate:
				e.Notef("the isolation of %s is ordered until %s; `fengsui enforce list` shows whether it is in force\n",
					addresses, command.FormatTime(out.Done[0].Until))
			default:
				e.Notef("the block is ordered for %s until %s; `fengsui enforce list` shows whether it is in force\n",
					addresses, command.FormatTime(out.Done[0].Until))
			}
			return printDecisionResult(e, f, out)
		},
	}
}

func triageUndoCommand() command.Command {
	return command.Command{
		Name: "triage undo", Args: "GROUP ACT [--json]", Summary: "undo a triage action, with its block or suppression",
		Help: "ACT is as `triage act` and `triage show` print it. A site undoes what was done there or below.\n\n    fengsui triage undo " +
			exampleGroup +
			" 5d1c09e2b7a84f36c0d9e1f2a3b4c5d6" + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 2, 2, "the ids of a group and of an act")
			if err != nil {
				return err
			}
			out, err := UndoTriage.Call(ctx, c,
				api.BodyOf(UndoRequest{Acts: []triage.Receipt{{Group: triage.ID(f.Args[0]), Act: f.Args[1]}}}))
			if err != nil {
				return err
			}
			return printDecisionResult(e, f, out)
		},
	}
}

// printDecisionResult prints the actions that were recorded and the groups for which the action was refused. It returns
// an error if there was a refusal.
func printDecisionResult(e command.Env, f *command.Flags, out triage.Outcome) error {
	for _, notice := range out.Notices {
		e.Notef("warning: %s\n", terminal.Clean(e.Message(notice)))
	}
	noteSideEffects(f, &out)
	for _, r := range out.Refused {
		r.Text = e.Message(r.Text)
		// Blocking one of the site's own addresses needs confirmation, so show the flag that gives it.
		if r.Code == "confirm" {
			r.Text += " (--confirm " + r.Address + ")"
		}
		fmt.Fprintln(e.Stderr, terminal.Clean(string(r.Group)+": "+r.Text))
	}
	err := command.PrintAll(f, out.Done, []string{"group", "act"}, func(r triage.Receipt) []any {
		return []any{string(r.Group), r.Act}
	})
	switch {
	case len(out.Refused) > 0:
		return errors.Join(err, fmt.Errorf("%d done, %d refused", len(out.Done), len(out.Refused)))
	case len(out.Done) == 0:
		e.Notef("nothing to do: it is so already\n")
	}
	return err
}

func triageEvidenceCommand() command.Command {
	return command.Command{
		Name:    "triage evidence",
		Args:    "ID --reason TEXT [--out FILE] [--json]",
		Summary: "fetch an alert's evidence from the site that raised it",
		Help: `Prints the rule, the bytes it matched and the log lines it is based on; --out writes the packets as pcapng. ID is an alert's, or a group's for its newest.
The audit logs of both sites record who asked, and why.

    fengsui triage evidence ` + exampleGroup + ` --reason "incident 2026-17" --out attack.pcapng` +
			command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			reason := f.String("reason", "", "the reason, for the audit")
			outPath := f.String("out", "", "file for the packets")
			if err := f.ParseArgs(args, 1, 1, "the id of an alert or a group"); err != nil {
				return err
			}
			if *reason == "" {
				return command.Usagef("say why with --reason: it is written into the audit")
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			evidence, err := FetchEvidence.Call(ctx, c, EvidenceInput{
				ID:   f.Args[0],
				Body: EvidenceRequest{Why: *reason},
			})
			if err == nil && *outPath != "" && evidence.Capture != nil {
				out := &command.LazyFile{Path: *outPath}
				_, err = out.Write(evidence.Capture)
				err = errors.Join(err, out.Close())
			}
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, evidence)
			}
			for line := range strings.Lines(evidence.Rule) {
				fmt.Fprintln(e.Stdout, terminal.Clean(strings.TrimRight(line, "\r\n")))
			}
			// Packets holds two counts: packets from the client, and packets from the server.
			rows := []any{"packets", fmt.Sprint(evidence.Packets[0] + evidence.Packets[1])}
			// A hit's Data is an excerpt that begins at Offset in the buffer, and the match begins at From in Data.
			for _, h := range evidence.Hits {
				rows = append(rows,
					"matched", e.Sprintf("%s at byte %d of %s: %q", h.Option, h.Offset+h.From, h.Buffer, h.Data))
			}
			for _, event := range evidence.Events {
				rows = append(rows,
					"event",
					event["@timestamp"]+" "+cmp.Or(event["event.original"], event["message"], event["event.id"]))
			}
			return command.PrintPairs(e.Stdout, rows...)
		},
	}
}

// describeAttackOutcome describes whether the attack succeeded. If the success was inferred from a later alert group
// (OutcomeFrom), the text names that group.
func describeAttackOutcome(e command.Env, g triage.Group) string {
	// Translate the outcome in this copy of the group. It is a field of the embedded g.Roles, so OutcomeText below
	// prints the translation too.
	g.Outcome = alert.Outcome(e.T(string(g.Outcome)))
	if g.OutcomeFrom != "" {
		return e.Sprintf("%s (followed by %s)", g.Outcome, g.OutcomeFrom)
	}
	return command.OutcomeText(g.Roles)
}

// addressesOf lists the addresses that the actions blocked or isolated.
func addressesOf(done []triage.Receipt) string {
	var list []string
	for _, r := range done {
		if r.Address != "" && !slices.Contains(list, r.Address) {
			list = append(list, r.Address)
		}
	}
	return strings.Join(list, ", ")
}
