package appauditmod

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/business"
	"fengsui/analyze/document/uservalue"
	"fengsui/cascade/proof/bag"
	"fengsui/federation/durable"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/node/api"
	"fengsui/node/feature/appaudit"
	"fengsui/node/feature/appaudit/trial"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/module/treeroot"
	"fengsui/node/siem/behavior"
	"fengsui/node/soc/cases/activeplan"
)

func businessLearnCommand() command.Command {
	return command.Command{
		Name:    "business learn",
		Args:    "NAME FILE… [--column HEADING=FIELD]…",
		Summary: "propose the description of a business system from a week of its logs",
		Help: `FILEs are logs, folders of logs or captures of one system, or what 'fengsui query --format jsonl --all' wrote. Correct the proposal, try it with
'business check', and apply it with 'policy issue business'. Audit logs in CSV, XLSX or JSON are read by their headings. --column names one that is not
recognised; FIELD is account, role, session, address, method, path, module, action, status, rows, bytes, date or time.

    fengsui business learn benefits access.log postgresql.log > benefits.yaml
    fengsui business learn benefits audit.xlsx --column 受理人=account > benefits.yaml`,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			var columns trial.Columns
			f.Var(&columns, "column", "")
			// At least two arguments are required; -1 means that there is no maximum.
			if err := f.ParseArgs(args, 2, -1, "a name for the system, and its logs"); err != nil {
				return err
			}
			progress := e.Progress()
			progress.Show("reading %d files or folders …", len(f.Args)-1)
			proposal, err := trial.Learn(ctx, f.Args[0], f.Args[1:], columns)
			progress.Done()
			printReadErrors(e, proposal.Notes)
			if err != nil {
				return err
			}
			for _, p := range proposal.Polls {
				// A poll is a request that clients repeat periodically. Counted means that the proposed description
				// still counts these requests. Acts is their number. In this file, an act is one operation that a
				// person or a program performed in the business system.
				if p.Counted {
					e.Notef("%s is polled every %s but may give out data, so it still counts; if it gives out none, describe it with does: nothing\n",
						terminal.Clean(p.Pattern()), p.Period)
				} else {
					e.Notef("%s is polled every %s by %d clients: the proposal does not count its %d requests\n",
						terminal.Clean(p.Pattern()), p.Period, p.Clients, p.Acts)
				}
			}
			_, err = e.Stdout.Write(proposal.Text)
			return err
		},
	}
}

func printReadErrors(e command.Env, notes []error) {
	for _, note := range notes {
		// Message translates an English message into the user's language.
		e.Notef("%s\n", terminal.Clean(e.Message(note.Error())))
	}
}

func businessCheckCommand() command.Command {
	return command.Command{
		Name:    "business check",
		Args:    "DESCRIPTION [FILE…] [--column HEADING=FIELD]… [--json]",
		Summary: "check descriptions of business systems, and run them over logs and captures",
		Help: `FILEs are read one after the other, so name the oldest first; without any, DESCRIPTION is only checked. It needs no node.
--column is as for 'business learn', and overrides the description's fields.

    fengsui business check benefits.yaml access.log`,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			var columns trial.Columns
			f.Var(&columns, "column", "")
			if err := f.ParseArgs(args, 1, -1, "a file of descriptions"); err != nil {
				return err
			}
			body, err := command.ReadInput(e, f.Args[0], business.FileMax)
			if err != nil {
				return err
			}
			systems, err := business.Read(f.Args[0], body)
			if err != nil || len(systems) == 0 {
				return cmp.Or(err, fmt.Errorf("%s describes no system", f.Args[0]))
			}
			// The empty name opens the built-in emergency response plan, which supplies the calendar of working days.
			builtinPlan, err := activeplan.Open("")
			if err != nil {
				return err
			}
			progress := e.Progress()
			progress.Show("reading %d files or folders …", len(f.Args)-1)
			result, err := trial.Try(ctx, systems, business.Site{Worked: builtinPlan.Calendar().IsWorkday}, f.Args[1:],
				columns)
			progress.Done()
			printReadErrors(e, result.Notes)
			if err != nil {
				return err
			}
			// Rows("") declares that the command's output is a list, for machine-readable formats. PrintAll would
			// declare that too, but it is not called if there are no findings.
			f.Rows("")
			// The totals are printed last, after any table of findings.
			defer f.Notef("%d systems, %d events, %d acts, %d alerts\n", len(systems), result.Events, result.Operations,
				len(result.Findings))
			if len(result.Findings) == 0 {
				return nil
			}
			// A column whose heading ends in "…" may be cut in a narrow terminal. command.Word marks a fixed text,
			// which the table translates.
			return command.PrintAll(f, result.Findings, []string{"time", "check", "source", "about", "why…"},
				func(finding behavior.Finding) []any {
					return []any{
						command.FormatTime(finding.Time), command.Word(finding.Scenario),
						finding.Source, finding.Entity, e.Message(finding.Why),
					}
				})
		},
	}
}

func businessListCommand() command.Command {
	return command.Command{
		Name:    "business list",
		Args:    "[--days 7] [--json]",
		Summary: "list the business systems of this site and those below",
		Help: `A system with no activity has a description, but no event matches it.

    fengsui business list --days 1` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			days := f.Int("days", 7, "")
			f.SetKind(uservalue.Days, "days")
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			list, err := BusinessSystems.Call(ctx, c, BusinessSystemsInput{Days: *days})
			if err != nil {
				return err
			}
			return command.PrintAll(f, list, []string{
				"site", "system", "acts", "rows", "sensitive", "alerts", "last", "title…",
			}, func(s *appaudit.System) []any {
				return []any{s.Site, s.Name, s.Acts, s.Rows, s.Sensitive, s.Alerts, command.FormatTime(s.Last), s.Title}
			})
		},
	}
}

func businessShowCommand() command.Command {
	return command.Command{
		Name:    "business show",
		Args:    "SYSTEM [--site CODE] [--days 7] [--json]",
		Summary: "show who read what in a business system",
		Help: `Sorted by rows read, most first. For a site below, only roles are known, not accounts.

    fengsui business show benefits` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			site := f.String("site", "", "")
			days := f.Int("days", 7, "")
			f.SetKind(uservalue.Days, "days")
			c, err := f.ParseAndDial(args, 1, 1, "a system")
			if err != nil {
				return err
			}
			g, err := BusinessGraph.Call(ctx, c, BusinessGraphInput{
				BusinessSystemsInput: BusinessSystemsInput{Days: *days},
				Name:                 f.Args[0],
				Site:                 *site,
			})
			if err != nil {
				return err
			}
			return command.PrintAll(f, g.Uses,
				[]string{"account", "role", "reads", "rows", "changes", "alerts", "resource…"},
				func(u business.Use) []any {
					return []any{u.Account, u.Role, u.Reads, u.Rows, u.Changes, u.Alerts, u.Resource}
				})
		},
	}
}

func businessTraceCommand() command.Command {
	return command.Command{
		Name: "business trace", Summary: "follow an alert or a leaked value to session, person and machine",
		Args: "ALERT | --system NAME [--account A] [--address IP] [--clue TEXT] [--last 168h]  [--out FILE --reason REASON [--clear]] [--json]",
		Help: `--clue is a value from a leaked record, and finds who requested it. With --out the trace and its events become an evidence package that the site
signs; --clear leaves names and numbers in it unmasked. Traces and packages are audited.

    fengsui business trace --system benefits --account li.na --out case-7.zip --reason 'incident 7'` +
			command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			var request TraceEvidenceRequest
			for name, field := range map[string]*string{
				"system":  &request.System,
				"account": &request.Account,
				"address": &request.Address,
				"clue":    &request.Clue,
				"reason":  &request.Why,
			} {
				f.StringVar(field, name, "", "")
			}
			f.SetKind(uservalue.Address, "address")
			f.BoolVar(&request.Unmasked, "clear", false, "")
			last := f.Duration("last", 7*24*time.Hour, "")
			out := f.String("out", "", "")
			if err := f.ParseArgs(args, 0, 1, ""); err != nil {
				return err
			}
			request.Alert = strings.Join(f.Args, "") // the only argument, or "" if there is none
			request.Since = time.Now().Add(-*last)
			// Exactly one of an alert and --system must be given.
			if (request.Alert == "") == (request.System == "") {
				return command.Usagef("name an alert, or a --system")
			}
			// --out and --reason must be given together, and --clear, which leaves data unmasked, is valid only with
			// them.
			hasOut, hasReason := *out != "", request.Why != ""
			if hasOut != hasReason || (request.Unmasked && !hasOut) {
				return command.Usagef("an evidence package takes both --out and --reason")
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			if *out != "" {
				return saveEvidence(ctx, e, f, c, request, *out)
			}
			t, err := Trace.Call(ctx, c, api.BodyOf(request.Query))
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, t)
			}
			_, err = io.WriteString(e.Stdout, t.Report(e.T)) // e.T translates the report's fixed texts
			return err
		},
	}
}

func saveEvidence(
	ctx context.Context,
	e command.Env,
	f *command.Flags,
	c *api.Client,
	r TraceEvidenceRequest,
	file string,
) error {
	if _, err := os.Lstat(file); err == nil {
		return fmt.Errorf("%s exists, and evidence is not overwritten: choose another name", file)
	}
	var archive bytes.Buffer
	if err := TraceEvidence(ctx, c, r, &archive); err != nil {
		return err
	}
	if err := durable.WriteFile(file, archive.Bytes(), 0o600); err != nil {
		return err
	}
	// The package has come from the node on an authenticated connection.
	report, err := bag.Verify(archive.Bytes(), nil)
	if err != nil {
		return fmt.Errorf("%s failed verification: %w", terminal.Clean(file), err)
	}
	return printEvidence(e, f, report)
}

func businessVerifyCommand() command.Command {
	return command.Command{
		Name:    "business verify",
		Args:    "FILE [--root FINGERPRINT | --data DIR] [--json]",
		Summary: "check an evidence package, without a node and without a network",
		Help: `Checks each file against its digest, the digests against the site's signature, and its certificates against the root of trust.
` + treeroot.Help + `

    fengsui business verify case-7.zip`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			root := treeroot.DeclareFlags(f)
			if err := f.ParseArgs(args, 1, 1, "a file to check"); err != nil {
				return err
			}
			// A bag is an evidence package: a ZIP archive that a site has signed.
			archive, err := command.ReadInput(e, f.Args[0], bag.BytesMax)
			if err != nil {
				return err
			}
			report, err := bag.Verify(archive, root.Given)
			if err != nil {
				return fmt.Errorf("%s failed verification: %w", terminal.Clean(f.Args[0]), err)
			}
			return errors.Join(printEvidence(e, f, report), root.Check(report.Root))
		},
	}
}

func printEvidence(e command.Env, f *command.Flags, report *bag.Report) error {
	if *f.JSON {
		return command.PrintJSON(e.Stdout, struct {
			*bag.Report
			CheckedWith string `json:"checked_with"`
		}{report, crosscheck.Libraries})
	}
	e.Printf("signatures checked with two implementations: %s\n", crosscheck.Libraries)
	return command.PrintPairs(e.Stdout, "intact", strings.Join(slices.Sorted(maps.Keys(report.Files)), ", "),
		"sealed", f.Sprintf("%s at %s", command.FormatTime(report.At), report.Site),
		"by", terminal.Clean(report.By), "why", terminal.Clean(report.Why), "digest", report.Digest,
		"root", report.Root)
}
