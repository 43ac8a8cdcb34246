package filescanmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"fengsui/analyze/specimen"
	"fengsui/node/api"
	"fengsui/node/feature/filescan"
	"fengsui/node/module/command"
)

func fileAnalyzeCommand() command.Command {
	return command.Command{
		Name:    "file analyse",
		Args:    "FILE… [--traits FILE | --submit] [--json]",
		Summary: "analyse files for malware, and explain the verdict",
		Help: `Each file is parsed in a sandbox that can open nothing, and is never run. No node is needed; --traits adds your own traits to the built-in ones. With
--submit the node analyses the files with the policies in force, and keeps the report. The exit code is 1 unless all are clean.

    fengsui file analyse notice.docm` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// The --traits file holds detection rules, called traits, and definitions of malware families.
			traitsFile := f.String("traits", "", "a file of traits and families")
			submit := f.Bool("submit", false, "analyse on the node")
			const minArgs, noMaxArgs = 1, -1
			if err := f.ParseArgs(args, minArgs, noMaxArgs, "files"); err != nil {
				return err
			}
			analyze, err := newFileAnalyzer(ctx, e, f, *traitsFile, *submit)
			if err != nil {
				return err
			}
			var exitStatus, fileErrors error
			// Declare that the output is a list. The argument "" means that each printed report is itself one row.
			f.Rows("")
			progress := e.Progress()
			for i, name := range f.Args {
				var r specimen.Report
				data, err := command.ReadInput(e, name, filescan.BytesMax)
				if err == nil {
					progress.Show("analysing %s (%d of %d) …", name, i+1, len(f.Args))
					r, err = analyze(filepath.Base(name), data)
					progress.Done()
				}
				// The command fails if any file is not clean, or could not be analysed.
				if r.Verdict != specimen.Clean {
					exitStatus = command.Exit(command.ExitFailed)
				}
				// Print the report or the error. After this switch, err is set only if the command must stop.
				switch {
				case ctx.Err() != nil:
					// The command was interrupted, so print nothing and keep err.
				case err != nil && (e.Format() == command.FormatJSON || e.Format() == command.FormatJSONL):
					// These formats end with a single error object, so collect the errors until the end.
					fileErrors = errors.Join(fileErrors, fmt.Errorf("%s: %s", name, command.ErrorText(err)))
					err = nil
				case err != nil:
					_, err = fmt.Fprintf(e.Stderr, "fengsui: file analyse: %s: %s\n", name,
						command.OneLine(e.Message(command.ErrorText(err))))
				case *f.JSON:
					err = command.PrintJSON(e.Stdout, r)
				default:
					err = printReport(e, &r)
				}
				if err != nil {
					return err
				}
			}
			return cmp.Or(fileErrors, exitStatus)
		},
	}
}

// newFileAnalyzer returns a function that analyses a file, on the node if submit is set, and otherwise in a local child
// process.
func newFileAnalyzer(
	ctx context.Context, e command.Env, f *command.Flags, traitsFile string, submit bool,
) (analyze func(string, []byte) (specimen.Report, error), err error) {
	var traitsText []byte
	switch {
	case submit && traitsFile != "":
		return nil, command.Usagef("the node uses the policies in force: issue yours as a policy of the kind traits")
	case submit:
		c, err := f.Client()
		return func(name string, data []byte) (specimen.Report, error) {
			file, err := AnalyzeSample.Call(ctx, c, api.BodyOf(SampleUpload{Name: name, Content: data}))
			return file.Report, err
		}, err
	case traitsFile != "":
		traitsText, err = command.ReadText(e, traitsFile, filescan.BytesMax)
		if err != nil {
			return nil, err
		}
		if _, err := specimen.CompileTraits(string(traitsText)); err != nil {
			return nil, fmt.Errorf("%s: %w", traitsFile, err)
		}
	}
	return func(name string, data []byte) (specimen.Report, error) {
		return filescan.AnalyzeInSandbox(ctx, name, data, []string{string(traitsText)})
	}, nil
}

// printReport prints the verdict and then the report's parts: the file itself, followed by the files nested in it.
func printReport(e command.Env, r *specimen.Report) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s (%d)  %s\n", e.T(r.Verdict), r.Score, r.Parts[0].SHA256)
	for _, p := range r.Parts {
		indent := strings.Repeat("  ", p.Depth+1)
		b.WriteString(e.Sprintf("%s%s: %.60s, %d bytes\n", indent, p.Name, p.Type, p.Size))
		// Unread is the reason why the part could not be read completely.
		if p.Unread != "" {
			b.WriteString(e.Sprintf("%s  not read to its end: %s\n", indent, e.Message(p.Unread)))
		}
		for _, reason := range p.Reasons {
			description := api.Wording{ZH: cmp.Or(reason.ZH, reason.EN), EN: reason.EN}.In(e.Lang())
			// Words are the strings of the detection rule that were found in the part.
			details := strings.Join(append([]string{description}, reason.Words...), " · ")
			fmt.Fprintf(&b, "%s  +%d %s\n", indent, reason.Weight, details)
		}
		// TLSH is a similarity hash. Show it for the file itself, and for each part that added to the score.
		if p.TLSH != "" && (p.Depth == 0 || len(p.Reasons) > 0) {
			fmt.Fprintf(&b, "%s  %s\n", indent, p.TLSH)
		}
	}
	// Count includes the parts that the report does not list.
	if more := r.Count - len(r.Parts); more > 0 {
		b.WriteString(e.Sprintf("  and %d more\n", more))
	}
	_, err := io.WriteString(e.Stdout, b.String())
	return err
}

func fileListCommand() command.Command {
	return command.Command{
		Name:    "file list",
		Args:    "[TEXT] [--verdict malicious|suspicious|unknown|clean] [--limit N] [--json]",
		Summary: "list the files that this site has analysed",
		Help: `TEXT is part of a name, a family, a digest or an address.

    fengsui file list --verdict malicious` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			verdict := f.String("verdict", "", "only these")
			limit := f.Int("limit", 100, "at most so many")
			const minArgs, maxArgs = 0, 1
			c, err := f.ParseAndDial(args, minArgs, maxArgs, "")
			if err != nil {
				return err
			}
			page, err := ListSamples.Call(ctx, c, filescan.Filter{
				Verdict: *verdict,
				Text:    strings.Join(f.Args, ""),
				Limit:   *limit,
			})
			if err != nil {
				return err
			}
			// A heading that ends in "…" marks the column that may be shortened to fit. A command.Word is translated.
			return command.PrintAll(f, page.Files,
				[]string{"sha256", "verdict", "last", "from", "seen", "name", "why…"}, func(s filescan.Summary) []any {
					return []any{
						s.SHA256[:12],
						command.Word(s.Verdict),
						command.FormatTime(s.Last.At),
						command.Word(s.Last.Origin),
						s.TimesSeen,
						s.Last.Name,
						api.Wording{ZH: cmp.Or(s.MainReason.ZH, s.MainReason.EN), EN: s.MainReason.EN}.In(e.Lang()),
					}
				})
		},
	}
}

func fileShowCommand() command.Command {
	return command.Command{
		Name:    "file show",
		Args:    "SHA256 [--json]",
		Summary: "show the reasons for a file's verdict, where it was seen, and similar files",
		Help: `The beginning of the digest is enough.

    fengsui file show 275a021bbfb6` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			const minArgs, maxArgs = 1, 1
			c, err := f.ParseAndDial(args, minArgs, maxArgs, "a digest")
			if err != nil {
				return err
			}
			file, err := GetSample.Call(ctx, c, GetSampleInput{Digest: f.Args[0]})
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, file)
			}
			var lines []any
			// Origin is how the file reached the site, such as by mail. Where adds details, such as the addresses.
			for _, s := range file.Sightings {
				lines = append(lines,
					"seen", strings.Join([]string{command.FormatTime(s.At), e.T(s.Origin), s.Where, s.Name}, " "))
			}
			for _, s := range file.Similar {
				lines = append(lines, "akin", strings.Join([]string{s.SHA256[:12], e.T(s.Verdict), s.Last.Name}, " "))
			}
			if err := printReport(e, &file.Report); err != nil {
				return err
			}
			return command.PrintPairs(e.Stdout, lines...)
		},
	}
}
