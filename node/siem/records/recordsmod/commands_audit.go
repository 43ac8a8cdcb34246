package recordsmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/module/command"
	"fengsui/node/siem/records"
	"fengsui/node/storage/schema"
)

// defaultAuditLimit is the number of entries that are shown if --limit is absent or 0.
const defaultAuditLimit = 100

func auditListCommand() command.Command {
	return command.Command{
		Name:    "audit list",
		Args:    "[--since TIME] [--until TIME] [--site CODE] [--topic TOPIC] [--actor TEXT] [--text TEXT] [--kind KIND] [--limit N] [--json]",
		Summary: "list the audit log, the newest first",
		Help: `Every user command that reaches the ledger has an entry, also one that is refused there. So has every change to keys, members, policies in force and
retention. The entry is written in the command's own transaction. Entries of the sites below are included, without their users' names.
A kind is a number or words of its name. Topics: login, rights, policy, data, export, refused, notable.

    fengsui audit list --kind decide --since 2027-01-01T00:00:00+08:00` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			filter := api.AuditFilter{}
			addAuditRangeFlags(f, &filter.Since, &filter.Until, &filter.Site)
			f.StringVar(&filter.Topic, "topic", "", "only lines of this topic")
			f.StringVar(&filter.Text, "text",
				"", "only lines with this in a name, an address, the object or what was done")
			f.StringVar(&filter.Actor, "actor", "", "only by these: a kind, a number or a name")
			kind := f.String("kind", "", "only commands of this kind")
			f.IntVar(&filter.Limit, "limit", defaultAuditLimit, "lines at most")
			// The command takes no positional arguments.
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			var err error
			filter.Kind, err = parseKind(*kind)
			if err != nil {
				return err
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			filter.Limit = cmp.Or(filter.Limit, defaultAuditLimit)
			list, err := Audit.Call(ctx, c, filter)
			if err != nil {
				return err
			}
			return command.PrintAll(f, list, []string{
				"at", "site", "actor", "name", "from", "command", "about", "what", "refused",
			}, func(l api.AuditLine) []any {
				commandName := records.KindName(l.Kind)
				if e.Lang() == "zh" {
					l.Name = audit.ChineseName(l.Actor, l.Name)
					l.Object = audit.ChineseObject(l.Object)
					l.Refused = audit.ChineseRefusal(l.Refused)
					if action, detail := audit.ChineseAction(l.Kind, l.Action); action != "" {
						commandName = action
						l.Action = detail
					}
					// An actor is written as its kind and, optionally, a number. Only the kind is translated.
					actorKind, number, _ := strings.Cut(l.Actor, " ")
					l.Actor = strings.TrimSpace(e.T(actorKind) + " " + number)
				}
				return []any{
					command.FormatTime(l.At),
					l.Site,
					l.Actor,
					l.Name,
					l.From,
					commandName,
					strings.TrimSpace(l.Object + " " + l.ObjectName),
					l.Action,
					l.Refused,
				}
			})
		},
	}
}

// parseKind finds a kind of command by its number or by a part of its name. A command here is an audited change to the
// ledger, the site's replicated state. The text must match exactly one kind. An empty text gives 0, which selects all
// kinds.
func parseKind(text string) (uint16, error) {
	var found []string
	var number uint16
	for _, k := range schema.Kinds() {
		if text != "" && (text == fmt.Sprint(k.Number) || strings.Contains(k.Name, text)) {
			found = append(found, k.Name)
			number = k.Number
		}
	}
	if text != "" && len(found) != 1 {
		return 0, command.Usagef("--kind: %q means %d commands: %s", text, len(found), strings.Join(found, ", "))
	}
	return number, nil
}

func auditVerifyCommand() command.Command {
	return command.Command{
		Name:    "audit verify",
		Args:    "[--json]",
		Summary: "check that no entry of this site's audit log was changed or removed",
		Help: `Checks every entry against its hash, every hash against the chain, and the chain against the site's signatures.
It names the proved entries, and fails if an entry is not proved.
To have it checked by others, export it: fengsui audit export --format fsx --reason TEXT.

    fengsui audit verify` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// The command takes no positional arguments.
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			result, err := VerifyAudit.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			if *f.JSON {
				err = command.PrintJSON(e.Stdout, result)
			} else if result.Valid {
				// "hold" means that the entries were verified. "given up" counts the entries that are missing because
				// the log has only a gap record in their place.
				e.Printf("%d lines hold, %d were given up\nroot of trust: %s\n", result.Lines, result.InGaps,
					result.Root)
			}
			if !*f.JSON {
				printAuditRanges(e, result)
			}
			if !*f.JSON && result.Valid && result.CheckedWith != "" {
				e.Printf("signatures checked with two implementations: %s\n", result.CheckedWith)
			}
			if !result.Valid {
				err = errors.Join(err, fmt.Errorf("audit verification failed: %s", result.Mismatch))
			}
			return err
		},
	}
}

func printAuditRanges(e command.Env, result api.AuditProof) {
	for _, r := range result.Proved {
		e.Printf("proved: lines %d to %d (%s)\n", r.First, r.Last, formatEpoch(e, r.Epoch))
	}
	for _, r := range result.Unproved {
		e.Printf("not proved: lines %d to %d (%s)\n", r.First, r.Last, formatEpoch(e, r.Epoch))
	}
}

// addAuditRangeFlags adds the flags that select a part of the audit trail.
func addAuditRangeFlags(f *command.Flags, since, until *time.Time, site *string) {
	f.TimeVar(since, "since", uservalue.PastTime, "only lines from then on")
	f.TimeVar(until, "until", uservalue.PastTime, "only lines before")
	f.StringVar(site, "site", "", "only the lines of this site")
}

func auditExportCommand() command.Command {
	// AtNode builds a command that calls a node. The empty string means that it takes no positional argument.
	return command.AtNode(command.Command{
		Name:    "audit export",
		Args:    "--reason TEXT [--format csv|jsonl|fsx] [--since TIME] [--until TIME] [--site CODE]",
		Summary: "export the audit log to standard output, for an assessor",
		Help: `csv and jsonl are for reading. fsx can be checked with fengsui ledger verify on any machine, and therefore always runs to the newest entry. The export
is itself audited.

    fengsui audit export --reason "annual inspection" > audit.csv`,
	}, "", func(f *command.Flags) command.Action {
		var r AuditExport
		addAuditRangeFlags(f, &r.Since, &r.Until, &r.Site)
		f.StringVar(&r.Format, "format", "csv", "csv, jsonl or fsx")
		f.StringVar(&r.Reason, "reason", "", "written into the audit")
		return func(ctx context.Context, c *api.Client) error {
			if r.Reason == "" {
				return command.Usagef("want --reason")
			}
			return ExportAudit(ctx, c, r, f.Env.Stdout)
		}
	})
}
