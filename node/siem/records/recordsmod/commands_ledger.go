package recordsmod

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/cascade/proof"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/module/treeroot"
)

// ledgerBalanceCommand returns the command that accounts for the records of each stream in the ledger, the site's
// replicated state. A stream is the sequence of records of one class that one site, the origin, produced in one epoch.
// A new epoch begins, for example, when a site starts with an empty ledger.
//
// Each record is either delivered to the parent site, shed (dropped because of the quota), or still pending.
func ledgerBalanceCommand() command.Command {
	return command.Command{
		Name:    "ledger reconcile",
		Args:    "[--json]",
		Summary: "reconcile records: produced = delivered + shed + pending, for every epoch of every origin",
		Help: `Prints one row for each origin, class and epoch (the column "life"). An epoch begins when a site starts with an empty ledger, or finds that another
runs under its name; it is named by its first second. Signed is how far the origin has signed its records, produced what this site holds, delivered
what its parent holds, shed what was dropped, and pending the rest. More than one branch (the column "strands") means that records are still missing
between others, or that two epochs share a stream. Alerts of the two highest levels are of the class alarm; the total of both classes is printed on
standard error, and is "alerts" with --json.

    fengsui ledger reconcile` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// The two numbers are the minimum and the maximum count of positional arguments.
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			// In the JSON output, the list of streams is the member "lanes".
			f.Rows("lanes")
			b, err := c.Balance(ctx)
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, b)
			}
			if b.Root {
				e.Notef("%s is the top of the tree: it delivers to nobody\n", b.Site)
			}
			total := b.Alerts
			// The class alarm holds the alerts of the two highest levels, and the class alert holds the others.
			sentHeading := "delivered>"
			if b.OneWay {
				sentHeading = "written>"
				e.Notef("total of alerts (classes alert and alarm): %d produced, %d written, %d shed, %d pending\n",
					total.Produced, total.Written, total.Shed, total.Pending)
				e.Notef("a one-way link confirms nothing: run fengsui folder status at the parent\n")
			} else {
				e.Notef("total of alerts (classes alert and alarm): %d produced, %d delivered, %d shed, %d pending\n",
					total.Produced, total.Delivered, total.Shed, total.Pending)
			}
			for _, stream := range b.Streams {
				// The records of a stream form a hash chain, and the "head" in the message is the chain's hash at a
				// record. A stream is halted if its origin has signed another hash than the one stored here. Disputed
				// is the number of that record.
				if stream.Halted {
					e.Notef("%s/%d/%s is halted: its origin signed another head at record %d than the one here (see: fengsui help ledger resume)\n",
						stream.Origin, stream.Epoch, stream.Class, stream.Disputed)
				}
			}
			// The column "life" is the epoch. "signed" is the last record that the origin has signed. "strands" counts
			// the unbroken parts of the stream that this site holds. A trailing ">" aligns a column to the right.
			return command.PrintAll(f, b.Streams, []string{
				"origin", "class", "life", "signed>", "produced>", sentHeading, "shed>", "pending>", "strands>",
			}, func(stream api.Balance) []any {
				return []any{
					stream.Origin, command.Word(stream.Class), formatEpoch(e, stream.Epoch), stream.Signed,
					stream.Produced, stream.Delivered + stream.Written, stream.Shed, stream.Pending, stream.Branches,
				}
			})
		},
	}
}

// formatEpoch formats an epoch for display. An epoch's number is the Unix time at which it began.
func formatEpoch(e command.Env, epoch uint32) string {
	if epoch < 1<<16 { // too small for a time: storage format 1 numbered epochs consecutively
		return e.Sprintf("epoch %d", epoch)
	}
	return beijing.Format(time.Unix(int64(epoch), 0), time.DateTime)
}

func ledgerResumeCommand() command.Command {
	return command.Command{
		Name:    "ledger resume",
		Args:    "LANE --reason TEXT [--yes] [--json]",
		Summary: "resume a record stream that was halted because it was altered in transit",
		Help: `LANE names the stream. Origins sign what they send. When a site above finds that a stream's records differ from the signed ones, they were altered in
between: it accepts no more of the stream, and every site on the path reports that. Compare the sites' exports (fengsui ledger export, ledger verify),
investigate the site that altered them, and resume the stream. The altered records stay marked in the reconciliation.

    fengsui ledger resume 440106/1797498479/alert --reason "the disk of 440100 was broken"` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			reason := f.String("reason", "", "the reason, for the audit")
			c, err := f.ParseAndDial(args, 1, 1, "a record stream")
			if err != nil {
				return err
			}
			if err := f.Confirm("The stream %s will be accepted again, although records of it were altered in transit. Those stay marked.",
				f.Args[0]); err != nil {
				return err
			}
			stream, err := Resume.Call(ctx, c, api.BodyOf(ResumeRequest{Stream: f.Args[0], Reason: *reason}))
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, stream)
			}
			e.Printf("%s resumes after record %d\n", terminal.Clean(f.Args[0]), stream.Produced)
			return nil
		},
	}
}

func ledgerReceiptsCommand() command.Command {
	return command.Command{
		Name: "ledger receipts", Args: "[--json]", Summary: "show the signed receipts from the sites above",
		Help: `A receipt covers a stream up to its record. The site above signs one when a stream goes idle, and every ten seconds while it is active. The newest
sixteen of each stream are kept.

    fengsui ledger receipts` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			list, err := c.Receipts(ctx)
			if err != nil {
				return err
			}
			// "through" is the last record that a receipt covers, and "by" is the site that signed the receipt. "head"
			// shows the first 16 characters of the chain's hash at that record.
			return command.PrintAll(f, list, []string{"origin", "class", "life", "through>", "by", "at", "head"},
				func(r api.Receipt) []any {
					return []any{
						r.Origin, command.Word(r.Class), formatEpoch(e, r.Epoch),
						r.Through, r.By, command.FormatTime(r.At), r.Head[:min(len(r.Head), 16)],
					}
				})
		},
	}
}

func ledgerExportCommand() command.Command {
	return command.Command{
		Name:    "ledger export",
		Args:    "FILE --reason TEXT [--site SITE] [--class CLASS] [--since TIME] [--withhold who] [--json]",
		Summary: "export records with their proofs to a file",
		Help: `The file holds the records, the hashes that chain them, and the signatures of origins and sites above. Anyone can check it without this site:
fengsui ledger verify FILE. With --withhold who, addresses, accounts and excerpts are replaced by their hashes, so the rest can still be verified. The
audit log records who exported what, and why.

    fengsui ledger export january.fsx --reason "asked for by the inspection" --site 440106 --since 2027-01-01T00:00:00+08:00` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			var r api.ExportRequest
			f.StringVar(&r.Origin, "site", "", "only records of this site")
			f.StringVar(&r.Class, "class", "", "only records of this class")
			f.StringVar(&r.Reason, "reason", "", "the reason, for the audit")
			since := f.Time("since", uservalue.PastTime, "only what was received here since then")
			// "--withhold who" omits identifying data from the export: addresses, accounts and excerpts.
			withhold := f.String("withhold", "", "who: keep back whom it happened to")
			if err := f.ParseArgs(args, 1, 1, "a file to write"); err != nil {
				return err
			}
			var err error
			r.To, err = filepath.Abs(f.Args[0])
			if err != nil {
				return err
			}
			r.Since = *since
			r.Withhold = *withhold == "who"
			if *withhold != "" && !r.Withhold {
				return command.Usagef("--withhold: %q can not be kept back, only: who", *withhold)
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			progress := e.Progress()
			progress.Show("exporting …")
			out, err := c.Export(ctx, r)
			progress.Done()
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, out)
			}
			e.Printf("%d records of %d streams in %s, %d bytes\n", out.Records, out.Streams, terminal.Clean(out.File),
				out.Bytes)
			return nil
		},
	}
}

func ledgerVerifyCommand() command.Command {
	return command.Command{
		Name:    "ledger verify",
		Args:    "FILE [--root FINGERPRINT | --data DIR] [--strict] [--json]",
		Summary: "check an export, without a node and without a network",
		Help: `Checks every record against its hash, every hash against the chain of its stream, the chain against the signatures of its origin and the sites above,
and their certificates against the root of trust. The first record that fails is named.
` + treeroot.Help + `
A record is proved if an unbroken run of batches leads from it to a signature of its origin, or of the site that wrote
the file. The proved and the unproved ranges are listed, and the exit code is 1 if a record is not proved.
With --strict, every record needs its origin's signature, and the file needs a signature over all of it, which releases
up to 0.4.0 do not write.

    fengsui ledger verify january.fsx`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			root := treeroot.DeclareFlags(f)
			strict := f.Bool("strict", false, "also fail if the file is not signed as a whole, or a record not by its origin")
			if err := f.ParseArgs(args, 1, 1, "a file to check"); err != nil {
				return err
			}
			in, err := os.Open(f.Args[0])
			if err != nil {
				return err
			}
			report, err := proof.Verify(in, root.Given)
			if err == nil {
				err = root.Check(report.Root)
			}
			if err == nil && *strict {
				err = checkStrictly(report)
			}
			if err = errors.Join(err, in.Close()); err != nil {
				err = fmt.Errorf("%s failed verification: %w", terminal.Clean(f.Args[0]), err)
			}
			if report == nil {
				return err
			}
			return errors.Join(err, printExportReport(e, f, report))
		},
	}
}

// checkStrictly fails unless the file is sealed and every record is signed by its origin.
func checkStrictly(report *proof.Report) error {
	if !report.Sealed {
		return errors.New("the file is not signed as a whole")
	}
	if report.ExporterSigned > 0 {
		return fmt.Errorf("%d records are not signed by their origin", report.ExporterSigned)
	}
	return nil
}

func printExportReport(e command.Env, f *command.Flags, r *proof.Report) error {
	if *f.JSON {
		return command.PrintJSON(e.Stdout, struct {
			*proof.Report
			CheckedWith string `json:"checked_with"`
		}{r, crosscheck.Libraries})
	}
	// The column "life" is the epoch, and "given up" counts the discarded records.
	if err := command.PrintAll(f, r.Lanes, []string{
		"origin", "class", "life", "from>", "to>", "records>", "given up>", "signed to>", "receipts", "proved",
		"not proved",
	}, func(stream *proof.StreamReport) []any {
		return []any{
			stream.Origin, command.Word(stream.Class.Word()), formatEpoch(e, stream.Epoch), stream.First,
			stream.Last, stream.Records, stream.GivenUp, stream.Signed, formatLastReceipt(e, stream),
			formatRanges(e, stream, stream.Proved), formatRanges(e, stream, stream.Unproved),
		}
	}); err != nil {
		return err
	}
	// If no record is proved, there may be no signature at all, and so no root of trust to name.
	if r.Proved == 0 && r.Records > 0 {
		return nil
	}
	e.Printf("signatures checked with two implementations: %s\n", crosscheck.Libraries)
	e.Printf("%d records hold; written by %s at %s\nroot of trust: %s\n", r.Proved, terminal.Clean(r.Site.String()),
		command.FormatTime(r.At), r.Root)
	if r.ExporterSigned > 0 {
		e.Printf("%d of them are signed only by %s, which received them, and not by their origin\n", r.ExporterSigned, r.Site)
	}
	if !r.Sealed {
		e.Printf("the file is not signed as a whole, so it is not proved who wrote it, when, or that nothing was taken out\n")
	}
	return nil
}

// formatRanges lists ranges of a stream's records, each with its signer unless that is the origin.
func formatRanges(e command.Env, stream *proof.StreamReport, ranges []proof.Range) string {
	if len(ranges) == 0 {
		return "-"
	}
	texts := make([]string, len(ranges))
	for i, r := range ranges {
		texts[i] = fmt.Sprintf("%d-%d", r.First, r.Last)
		if r.By != "" && r.By != stream.Origin {
			texts[i] = e.Sprintf("%s (by %s)", texts[i], r.By)
		}
	}
	return strings.Join(texts, ", ")
}

func formatLastReceipt(e command.Env, stream *proof.StreamReport) string {
	if len(stream.Receipts) == 0 {
		return "-"
	}
	last := stream.Receipts[len(stream.Receipts)-1]
	return e.Sprintf("%s to %d, %s", last.By, last.Seq, command.FormatTime(last.At))
}
