package doctormod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/gmcrypto/crosscheck"
	"fengsui/node/api"
	"fengsui/node/feature/doctor"
	"fengsui/node/feature/remotemgmt/remotemgmtmod"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/storage/format"
)

const reportBytesMax = 16 << 20

func nodeDoctorCommand() command.Command {
	return command.Command{
		Name:    "node doctor",
		Args:    "[--site SITE] [--modules] [--compliance] [--export FILE] [--verify FILE] [--lang zh|en] [--json]",
		Summary: "diagnose a node, or check it for compliance",
		Help: `Checks disk, clock, time service, buffers, privileges, volume encryption, certificates, links and backups, and blind spots in sources, rules, traffic,
mirroring, notification and duty. At a parent it names the sites below that are stuck, blind, cannot block or report nothing. Each problem comes with
a remedy.
If the node is not running, only the machine is checked. The exit code is 1 when something is missing.

--site runs the checks on every node of a site below, if that site allows it (fengsui uplink allow).
--modules sums the node up as seven modules: collection, storage, bus, analysis, display, intelligence and management.
--compliance lists the clauses of 等保 level 3, 密评 and T/DSAG 003 with their live evidence. --export writes them for the assessor,
as FILE.html or FILE.csv with the site's signature; --verify checks such a file, without a node.

    fengsui node doctor --compliance --lang zh` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			compliance := f.Bool("compliance", false, "list the clauses of the standards")
			modules := f.Bool("modules", false, "list the seven modules with their states")
			export := f.String("export", "", "file for the inspector")
			verify := f.String("verify", "", "exported file to check")
			lang := f.String("lang", "", "zh or en")
			site := remotemgmtmod.SiteFlag(f)
			// The command takes no positional arguments.
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			*lang = cmp.Or(*lang, e.Lang())
			if *lang != "zh" && *lang != "en" {
				return command.Usagef("--lang %s: want zh or en", *lang)
			}
			if *site != "" && (*compliance || *export != "" || *verify != "") {
				return command.Usagef("--site does not go with --compliance, --export or --verify")
			}
			run := doctorRun{e, f, *lang}
			if *verify != "" {
				return run.verify(*verify)
			}
			c, err := f.Client()
			switch {
			case err != nil:
				return err
			case *site != "":
				return run.diagnoseSite(ctx, c, *site, *modules)
			case *export != "":
				return run.export(ctx, c, *export)
			case *compliance:
				return run.compliance(ctx, c)
			}
			return run.diagnose(ctx, c, *modules)
		},
	}
}

// doctorRun is one invocation of the doctor command.
type doctorRun struct {
	command.Env
	flags *command.Flags
	lang  string
}

// diagnose prints the results of the node's checks. If modules is set, it instead prints one result for each of the
// seven functional modules of the standard T/DSAG 003, such as collection and storage.
func (r doctorRun) diagnose(ctx context.Context, c *api.Client, modules bool) error {
	d, err := Diagnose.Call(ctx, c, api.NoInput{})
	if err != nil {
		dir, _ := r.flags.DataDir() // a remote node has no local directory
		_, statErr := os.Stat(dir)
		isStoppedLocalNode := statErr == nil && api.CodeOf(err) == api.CodeNotRunning
		if modules || !isStoppedLocalNode {
			return err
		}
		// The node is merely not running, so check the machine without it. err is still returned at the end.
		if err := format.Check(dir); err != nil { // the data directory must not be from a newer release
			return err
		}
		d.Findings = doctor.DiagnoseMachine(dir)
	}
	if modules {
		d.Findings = d.Modules
		if len(d.Modules) == 0 {
			return errors.New("this node's release does not report modules")
		}
	}
	if *r.flags.JSON {
		// Declare that the output is a list, whose rows are in the JSON member "findings".
		r.flags.Rows("findings")
		if err := command.PrintJSON(r.Stdout, d); err != nil {
			return err
		}
	} else {
		for _, f := range d.Findings {
			r.printLine(f.State, f.ID, f.Evidence)
			r.printAdvice(f)
		}
	}
	// api.Missing is the state of a check that has failed.
	if err == nil && slices.ContainsFunc(d.Findings, func(f api.Finding) bool { return f.State == api.Missing }) {
		return command.Exit(1)
	}
	return err
}

// compliance prints each clause of the standards with its state. It exits with 1 if any clause is not met.
func (r doctorRun) compliance(ctx context.Context, c *api.Client) error {
	all, err := Compliance.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	// Declare that the output is a list, in which each printed object is one row.
	r.flags.Rows("")
	var exitErr error
	for _, s := range all.Standards {
		if slices.ContainsFunc(s.Clauses, func(c api.Clause) bool { return c.State == api.Missing }) {
			exitErr = command.Exit(1)
		}
		if *r.flags.JSON {
			if err := command.PrintJSON(r.Stdout, s); err != nil {
				return err
			}
			continue
		}
		fmt.Fprintf(r.Stdout, "%s (%s)\n", s.Title.In(r.lang), s.Number)
		for _, clause := range s.Clauses {
			r.printLine(clause.State, clause.Number, clause.Requirement)
			for _, f := range clause.Findings {
				r.printLine("", "", f.Evidence)
				r.printAdvice(f)
			}
		}
		fmt.Fprintf(r.Stdout, "%s\n\n", doctor.Summarize(s).In(r.lang))
	}
	return exitErr
}

// printLine prints three aligned columns: the verdict for a state, a name, and a text.
func (r doctorRun) printLine(state, name string, w api.Wording) {
	verdictText := doctor.Verdict(state).In(r.lang)
	columnWidth := max(8, terminal.Width(doctor.Verdict(api.Unknown).In(r.lang)))
	verdict := terminal.Pad(verdictText, columnWidth)
	out := r.Stdout
	if state == api.Missing {
		verdict = terminal.NewStyle(out, r.Getenv).Bad(verdict)
		out = terminal.Unwrap(out) // the wrapped writer would escape the colour codes
	}
	fmt.Fprintln(out, verdict, terminal.Pad(terminal.Clean(name), 13), terminal.Clean(w.In(r.lang)))
}

func (r doctorRun) printAdvice(f api.Finding) {
	if f.State != api.Met {
		r.printLine("", "", api.Wording{ZH: "→ " + f.Advice.ZH, EN: "→ " + f.Advice.EN})
	}
}

// export writes the node's signed compliance report to a file. It then verifies the file, which also prints who signed
// it.
func (r doctorRun) export(ctx context.Context, c *api.Client, name string) error {
	format := strings.TrimPrefix(filepath.Ext(name), ".")
	if format != "html" && format != "csv" {
		return command.Usagef("--export %s: want a name that ends in .html or .csv", name)
	}
	file, err := ExportCompliance.Call(ctx, c, api.BodyOf(api.ComplianceRequest{Format: format, Language: r.lang}))
	if err != nil {
		return err
	}
	if err := os.WriteFile(name, []byte(file.Text), 0o600); err != nil {
		return err
	}
	return r.verify(name)
}

// verify checks the signature of an exported report. It prints the signing site, the time, and the root of the site's
// certificate chain.
func (r doctorRun) verify(name string) error {
	file, err := command.ReadInput(r.Env, name, reportBytesMax)
	if err != nil {
		return err
	}
	s, err := doctor.Verify(string(file))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if *r.flags.JSON {
		return command.PrintJSON(r.Stdout, struct {
			doctor.Signature
			CheckedWith string `json:"checked_with"`
		}{s, crosscheck.Libraries})
	}
	r.Printf("%s was signed by %s at %s, under the root %s\n", name, s.Site, command.FormatTime(s.At), s.Root)
	r.Printf("signatures checked with two implementations: %s\n", crosscheck.Libraries)
	return nil
}
