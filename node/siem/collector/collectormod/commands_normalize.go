package collectormod

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logread"
	"fengsui/capture/logs"
	"fengsui/capture/logs/logfile"
	"fengsui/capture/normalize"
	"fengsui/capture/normalize/sample"
	"fengsui/node/infra/terminal"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/module/command"
)

// normalizeTestCommand returns the command that traces how log lines are parsed by mapping packs. A mapping pack maps
// one product's log format to event fields.
func normalizeTestCommand() command.Command {
	return command.Command{
		Name:    "normalize test",
		Args:    "PACK|auto [--packs DIR] [--encoding NAME] [--json]",
		Summary: "show step by step how a log line is parsed into an event",
		Help: `Reads lines from standard input and shows for each: the packs that were tried, where each parser stopped and what it expected, the slots that were
filled, the resulting fields, and the unused parts of the line. PACK is the name of one pack; auto chooses as a node does. --packs DIR adds the packs
of a directory, or replaces built-in ones with them. --encoding is as for an input. --json prints the events.

    fengsui normalize test auto < firewall.log
    fengsui normalize test sshd --packs /etc/fengsui/packs < auth.log`,
		Run: runNormalizeTest,
	}
}

func normalizeSamplesCommand() command.Command {
	return command.Command{
		Name:    "normalize samples",
		Args:    "FILE|DIR… [--packs DIR] [--all] [--json]",
		Summary: "test mapping packs against sample lines",
		Help: `Reads sample files: one JSON object per line, {"raw": "the line", "expect": {"source.ip": "…"}, "severity": "高危"}, "raw_b64" for bytes that
are not UTF-8. Prints a row for each file, followed by its mismatches; --all names every line. Exit code 1 when fewer than
nine lines in ten have all their fields and their severity.

    fengsui normalize samples samples/`,
		Run: runNormalizeSamples,
	}
}

func normalizePacksCommand() command.Command {
	return command.Command{
		Name:    "normalize packs",
		Args:    "[--packs DIR] [--json]",
		Summary: "list the mapping packs, and how each is selected",
		Help: `A pack is selected by the program in a line's header, then by a marker in the line. Some packs guess at lines that no other pack reads.
--packs DIR adds those of a directory.

    fengsui normalize packs`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			dir := f.String("packs", "", "")
			// ParseArgs takes the minimum and maximum number of positional arguments, and their description.
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			set, err := compilePacks(*dir)
			if err != nil {
				return err
			}
			return command.PrintAll(f, set.Describe(), []string{"pack", "programs", "markers"},
				func(about normalize.About) []any {
					// A marker is a piece of text whose presence in a line selects the pack.
					markers := joinFirstFew(about.Markers, "  ")
					// A pack with Guesses set is tried when no other pack matches.
					if markers == "" && about.Guesses {
						markers = e.T("(guesses)")
					}
					return []any{about.Name, joinFirstFew(about.Programs, ", "), markers}
				})
		},
	}
}

// joinFirstFew joins the first items of a list; --json shows them all.
func joinFirstFew(list []string, sep string) string {
	const shown = 3
	s := strings.Join(list[:min(len(list), shown)], sep)
	if len(list) > shown {
		s += sep + "…"
	}
	return s
}

// compilePacks compiles the built-in packs, and those in dir unless dir is empty.
func compilePacks(dir string) (*normalize.Set, error) {
	sources := normalize.Builtin()
	if dir != "" {
		more, err := normalize.ReadDirectory(dir)
		if err != nil {
			return nil, err
		}
		sources = append(sources, more...)
	}
	return normalize.Compile(sources)
}

func runNormalizeTest(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	dir := f.String("packs", "", "")
	f.Rows("")               // each printed JSON object is one row
	sender := &logs.Sender{} // stands for the device that sent the lines, and holds its encoding and pack
	f.Func("encoding", "", func(name string) (err error) {
		sender.Encoding, err = logs.ParseEncoding(name)
		return err
	})
	if err := f.ParseArgs(args, 1, 1, "the name of a pack, or auto"); err != nil {
		return err
	}
	set, err := compilePacks(*dir)
	if err != nil {
		return err
	}
	hints := normalize.Hints{Pack: f.Args[0]}
	if hints.Pack == "auto" {
		hints.Pack = ""
	} else if !set.Has(hints.Pack) {
		return command.Usagef("there is no pack %q; there are auto, %s", hints.Pack, strings.Join(set.Names(), ", "))
	}
	sender.Pack = hints.Pack
	// Memory holds the state that the parser learns from a sender's earlier lines, such as their encoding.
	parser := logread.New(normalize.NewPacks(set), &logread.Memory{})
	parser.Explain = true
	var ev event.Event
	var output strings.Builder
	// showEvent writes ev, the event that was parsed last, to output. It is also the callback of Flush, which passes a
	// sender.
	showEvent := func(*logs.Sender) {
		if ev.Time == 0 { // a node would use the time of arrival
			ev.Time = time.Now().UnixNano()
		}
		if *f.JSON {
			output.Write(append(ev.AppendJSON(nil), '\n'))
			return
		}
		trace := parser.Trace()
		// The explanation already shows the original line, so do not repeat it as a field.
		ev.Remove(event.EventOriginal)
		printExplanation(e.TranslatingWriter(&output), trace.Line, &trace.Header, &trace.Packs, &ev)
	}
	in, err := logfile.NewReader(e.Stdin)
	for err == nil && ctx.Err() == nil {
		var line []byte
		cutoff := time.Time{}
		line, err = in.Next()
		if err != nil {
			cutoff = time.Now()
		} else {
			completedEvent := parser.Line(sender, line, time.Now(), &ev).IsEvent()
			// A line that a pack has deliberately dropped is explained too.
			if completedEvent || parser.Trace().Packs.Fate == normalize.Dropped {
				showEvent(sender)
			}
		}
		// A log entry may span several lines. Flush emits the incomplete entries that have been pending since before
		// cutoff. At the end of the input, that is all of them. Until then, the zero cutoff flushes none.
		parser.Flush(cutoff, time.Now(), &ev, showEvent)
		if _, err := fmt.Fprint(e.Stdout, output.String()); err != nil {
			return err
		}
		output.Reset()
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// printExplanation writes the steps by which one line was parsed.
func printExplanation(w io.Writer, line []byte, h *logs.Header, explanation *normalize.Explanation, ev *event.Event) {
	localize.Fprintf(w, "line     %s\n", terminal.Clean(string(line)))
	localize.Fprintf(w, "header   host %s, program %s, pid %s, time %s\n", orDash(h.Host), orDash(h.Program),
		orDash(h.PID), command.FormatTime(h.Time))
	// Each attempt tries one mapping pack. A slot is a named part of the line. Each step applies a reader (a parser) to
	// one slot, and extracts further slots. Fits means that a pack or step matched.
	for _, attempt := range explanation.Tries {
		verdict := "does not read it"
		if attempt.Fits {
			verdict = "reads it"
		}
		localize.Fprintf(w, "pack     %s %s\n", attempt.Pack, localize.T(w, verdict))
		for _, step := range attempt.Steps {
			switch {
			case step.Fits:
				localize.Fprintf(w, "  fits   %s\n",
					terminal.Clean(localize.Sprintf(w, "%s on %s", step.Reader, step.Slot)))
			case step.Want != "":
				localize.Fprintf(w, "  stops  %s\n",
					terminal.Clean(localize.Sprintf(w, "%s at column %d: expected %q", step.Reader, step.At+1,
						step.Want)))
			default:
				localize.Fprintf(w, "  stops  %s\n",
					terminal.Clean(localize.Sprintf(w, "%s on %s: nothing found", step.Reader, step.Slot)))
			}
		}
		if attempt.Fits {
			printSlots(w, "slot", attempt.Slots)
		}
	}
	if explanation.Fate == normalize.Dropped {
		localize.Fprintf(w, "dropped  the pack says that nobody needs this line\n")
	}
	// sample.Grades holds the name of each severity.
	localize.Fprintf(w, "event    %s, severity %s, %s\n", ev.Kind, sample.Grades[ev.Severity],
		command.FormatTime(ev.When()))
	list := ev.Fields()
	// A field with several values occupies consecutive entries. End returns the index after them.
	for i := 0; i < len(list); i = ev.End(i) {
		value := string(ev.AppendValue(nil, &list[i]))
		for j := i + 1; j < ev.End(i); j++ {
			value += ", " + string(ev.AppendValue(nil, &list[j]))
		}
		localize.Fprintf(w, "  %s = %s\n", terminal.Clean(ev.NameOf(&list[i])), terminal.Clean(value))
	}
	// If the last pack matched, list the slots that it did not map to any field.
	if n := len(explanation.Tries); n > 0 && explanation.Tries[n-1].Fits {
		printSlots(w, "unused", explanation.Tries[n-1].Unused)
	}
	fmt.Fprintln(w)
}

func printSlots(w io.Writer, title string, list []normalize.Slot) {
	for _, s := range list {
		localize.Fprintf(w, "  %s %s = %s\n", localize.T(w, title), terminal.Clean(s.Name), terminal.Clean(s.Value))
	}
}

func orDash(b []byte) string {
	if len(b) == 0 {
		return "-"
	}
	return terminal.Clean(string(b))
}

func runNormalizeSamples(_ context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	dir := f.String("packs", "", "")
	all := f.Bool("all", false, "")
	if err := f.ParseArgs(args, 1, 1000, "files or directories of samples"); err != nil {
		return err
	}
	set, err := compilePacks(*dir)
	if err != nil {
		return err
	}
	files, err := sampleFiles(f.Args)
	if err != nil {
		return err
	}
	parser := normalize.NewReader(normalize.NewPacks(set))
	// A heading that ends in ">" is right-aligned. The columns are the file's name and its sampleCount.
	table := terminal.NewTable("file", "lines>", "all fields>", "severity>", "fields>", "expected>")
	var notes strings.Builder
	total := sampleCount{}
	for _, file := range files {
		lines, err := sample.Read(file)
		if err != nil {
			return err
		}
		fileCount := sampleCount{}
		for _, l := range lines {
			res := sample.Check(parser, l, time.Now())
			fileCount.add(&res)
			if *all || !res.FieldsCorrect() || !res.SeverityCorrect() {
				printSampleResult(e.TranslatingWriter(&notes), file, &res)
			}
		}
		table.Row(filepath.Base(file), fileCount.Lines, fileCount.AllFieldsCorrect, fileCount.SeverityCorrect,
			fileCount.CorrectFields,
			fileCount.ExpectedFields)
		total.merge(fileCount)
	}
	if *f.JSON {
		if err := command.PrintJSON(e.Stdout, total); err != nil {
			return err
		}
	} else {
		table.Row(command.Word("all"), total.Lines, total.AllFieldsCorrect, total.SeverityCorrect, total.CorrectFields,
			total.ExpectedFields)
		if err := table.Print(e.Stdout); err != nil {
			return err
		}
		if _, err := fmt.Fprint(e.Stdout, notes.String()); err != nil {
			return err
		}
	}
	// Fail unless at least 90% of the lines have all fields correct, and 90% have the correct severity.
	if 10*total.AllFieldsCorrect < 9*total.Lines || 10*total.SeverityCorrect < 9*total.Lines {
		return command.Exit(command.ExitFailed)
	}
	return nil
}

// sampleCount counts sample lines and their expected fields.
type sampleCount struct {
	Lines            int `json:"lines"`
	AllFieldsCorrect int `json:"whole"`    // lines with all fields correct
	SeverityCorrect  int `json:"graded"`   // lines with the correct severity
	ExpectedFields   int `json:"expected"` // fields for which the samples give an expected value
	CorrectFields    int `json:"right"`
}

func (c *sampleCount) add(r *sample.Result) {
	c.merge(sampleCount{Lines: 1, ExpectedFields: r.Fields, CorrectFields: r.Fields - len(r.Wrong)})
	if r.FieldsCorrect() {
		c.AllFieldsCorrect++
	}
	if r.SeverityCorrect() {
		c.SeverityCorrect++
	}
}

func (c *sampleCount) merge(count sampleCount) {
	c.Lines += count.Lines
	c.AllFieldsCorrect += count.AllFieldsCorrect
	c.SeverityCorrect += count.SeverityCorrect
	c.ExpectedFields += count.ExpectedFields
	c.CorrectFields += count.CorrectFields
}

// printSampleResult writes whether a sample line was parsed as expected, and lists the differences.
func printSampleResult(w io.Writer, file string, r *sample.Result) {
	pack := r.Pack
	if pack == "" {
		pack = localize.T(w, "no pack")
	}
	verdict := "differs"
	if r.FieldsCorrect() && r.SeverityCorrect() {
		verdict = "holds"
	}
	localize.Fprintf(w, "%s:%d: %s, read by %s\n", filepath.Base(file), r.Line.Number, localize.T(w, verdict), pack)
	for _, d := range r.Wrong {
		localize.Fprintf(w, "  %s: expected %s, found %s\n", d.Field, terminal.Clean(d.Want), terminal.Clean(d.Got))
	}
	if !r.SeverityCorrect() {
		localize.Fprintf(w, "  severity: expected %s, found %s\n", r.Line.Severity, r.Severity)
	}
}

// sampleFiles lists the sample files that the arguments name or contain.
func sampleFiles(args []string) ([]string, error) {
	var files []string
	for _, arg := range args {
		err := filepath.WalkDir(arg, func(path string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() && (path == arg || strings.HasSuffix(path, ".jsonl")) {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("read samples: %w", err)
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("read samples: no *.jsonl in %s: %w", strings.Join(args, ", "), os.ErrNotExist)
	}
	return files, nil
}
