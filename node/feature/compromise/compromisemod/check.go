package compromisemod

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/feature/machinecheck/filecheck"
	"fengsui/node/infra/gctune"
	"fengsui/node/module/command"
	"fengsui/node/siem/sensor"
	"fengsui/node/soc/compromise"
)

func checkCommand() command.Command {
	return command.Command{
		Name:    "compromised check",
		Args:    "PATH… [--report FILE] [--host NAME] [--home NETWORKS] [--year YEAR] [--zone ZONE] [--rules FILE] [--clear] [--json]",
		Summary: "check the logs and captures of a suspect machine, without a node",
		Help: `Runs all built-in detection over EVTX files, text logs, captures and the evidence files of fengsui-check,
also in folders and archives (zip, 7z, RAR, tar.gz).
Prints a verdict for each host, the important logs that are missing, a timeline, and the files that it read.
The exit code is 1 if something could not be read or understood. It does not depend on the verdicts.

--report FILE     also write the result as one HTML file
--host NAME       the name or address for logs that name no host; default: that of the other logs in their folder
--home NETWORKS   your own addresses, as in capture.home_net; default: the private networks
--year YEAR       the year of the last line of each log that names none; default: guessed from the files
--zone ZONE       the zone of times that name none, such as +08:00 or UTC; default: guessed from the files
--rules FILE      also apply a site's indicators and rules: fengsui-rules.json, from "compromised program"
--clear           show passwords in the excerpts

    fengsui compromised check pc-17-logs.zip --report pc-17.html`,
		Run: runCheck,
	}
}

func runCheck(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	reportPath := f.String("report", "", "")
	host := f.String("host", "", "")
	f.SetKind(uservalue.Host, "host")
	home := f.String("home", "", "")
	f.SetKind(uservalue.RuleNetworks, "home")
	year := f.Int("year", 0, "")
	zone := f.String("zone", "", "")
	rulesPath := f.String("rules", "", "")
	showsSecrets := f.Bool("clear", false, "")
	// At least one path is required, and -1 means that there is no maximum.
	if err := f.ParseArgs(args, 1, -1, "files or folders"); err != nil {
		return err
	}
	hostName, err := filecheck.ParseHost(*host)
	if err != nil {
		return command.Usagef("--host: %v", err)
	}
	if err := checkReportPath(*reportPath); err != nil {
		return err
	}
	cfg := filecheck.Config{HomeNet: *home, Host: hostName, Year: *year, Zone: *zone, InspectCapture: sensor.InspectCapture}
	cfg.ShowsSecrets = *showsSecrets
	if err := cfg.CheckClock(); err != nil {
		return command.Usagef("%v", err)
	}
	if *rulesPath != "" {
		cfg.Rules, err = filecheck.ReadRules(*rulesPath)
		if err != nil {
			return err
		}
	}
	progress := e.Progress()
	cfg.Progress = func(done, total int64) { progress.Count("reading (KiB)", done>>10, total>>10) }
	if os.Getenv("GOGC") == "" {
		// The heap is small at first, and would be collected many times a second.
		gctune.Pace{Percent: 100, Bytes: 64 << 20}.Install()
	}
	result, err := filecheck.CheckPaths(ctx, cfg, f.Args)
	progress.Done()
	if err := command.Present(f, result, err, newPrinter(f).checkResult); err != nil {
		return err
	}
	if *reportPath != "" {
		var page strings.Builder
		if err := result.WriteReport(&page, e.Lang(), e.Version, time.Now()); err != nil {
			return err
		}
		if err := writeReportFile(*reportPath, page.String()); err != nil {
			return err
		}
	}
	return result.ExplainIncomplete()
}

// checkReportPath requires the suffix .html, which prevents a mistake such as "--report *.evtx" from overwriting a log.
func checkReportPath(path string) error {
	if path != "" && !strings.HasSuffix(strings.ToLower(path), ".html") {
		return command.Usagef("the name of the report must end in .html")
	}
	return nil
}

func writeReportFile(path, page string) error {
	// Only the owner may read the file, because the log excerpts in it may contain passwords.
	if err := os.WriteFile(path, []byte(page), 0o600); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}

// checkResult formats the result for a terminal. p.text and p.Sprintf produce text in the user's language.
func (p printer) checkResult(r filecheck.CheckResult) string {
	var b strings.Builder
	// Basis states which input was read, and how far the result can be trusted.
	fmt.Fprintf(&b, "%s\n%s\n", p.text(r.Summary), p.text(r.Basis))
	for _, h := range r.Hosts {
		b.WriteString(p.checkedHost(&h))
	}
	if len(r.Timeline) > 0 {
		b.WriteString(p.Sprintf("\nTimeline (Beijing time)\n"))
	}
	for _, d := range r.Timeline {
		facts := []string{p.text(filecheck.HostLabel(d.Host)), p.text(d.LevelName()), p.text(d.Title)}
		facts = append(facts, fmt.Sprintf("×%d", d.Count))
		for _, party := range []string{d.Account, d.Peer} {
			if party != "" {
				facts = append(facts, party)
			}
		}
		fmt.Fprintf(&b, "  %s  %s\n      %s\n", filecheck.FormatTime(d.First), strings.Join(facts, " · "), p.text(d.Excerpt))
	}
	for _, machine := range r.Machines {
		b.WriteString(p.checkedMachine(&machine))
	}
	b.WriteString(p.Sprintf("\nFiles\n"))
	b.WriteString(p.checkedFiles(r.Files))
	for _, problem := range r.Problems {
		fmt.Fprintf(&b, "  ! %s\n", p.text(problem))
	}
	return b.String()
}

func (p printer) checkedMachine(m *filecheck.CheckedMachine) string {
	var counts []string
	for _, group := range m.Inventory {
		counts = append(counts, fmt.Sprintf("%s %d", p.text(group.Title), group.Count))
	}
	heading := p.Sprintf("State of %s on %s; --report and --json list it", cmp.Or(m.Host, m.File), filecheck.FormatTime(m.Collected))
	return fmt.Sprintf("\n%s\n  %s\n  %s · %s\n", heading, strings.Join(counts, " · "), m.File, p.text(m.Integrity))
}

// maxUnfoldedFiles is the number of files up to which the terminal lists those without problems too.
const maxUnfoldedFiles = 20

// checkedFiles lists the files. If there are many, one line stands for those that were read without errors.
func (p printer) checkedFiles(files []filecheck.CheckedFile) string {
	var b strings.Builder
	var foldedFiles, foldedEvents uint64
	foldedGuesses := map[string]int{}
	for _, file := range files {
		if len(files) > maxUnfoldedFiles && len(file.Problems) == 0 {
			foldedFiles++
			foldedEvents += file.Events
			for _, guess := range file.Guesses {
				foldedGuesses[p.text(guess)]++
			}
			continue
		}
		fmt.Fprintf(&b, "  %s · %s · %s\n", file.Name, p.text(file.KindName()), p.Sprintf("events: %d", file.Events))
		for _, problem := range file.Problems {
			fmt.Fprintf(&b, "      ! %s\n", p.text(problem))
		}
		for _, guess := range file.Guesses {
			fmt.Fprintf(&b, "      ? %s\n", p.text(guess))
		}
		if file.Copies > 0 {
			fmt.Fprintf(&b, "      %s\n", p.Sprintf("copies left out: %d", file.Copies))
		}
	}
	if foldedFiles > 0 {
		b.WriteString(p.Sprintf("  files read without trouble: %d · events: %d · --report and --json list them\n",
			foldedFiles, foldedEvents))
	}
	for _, guess := range slices.Sorted(maps.Keys(foldedGuesses)) {
		fmt.Fprintf(&b, "      ? %s ×%d\n", guess, foldedGuesses[guess])
	}
	return b.String()
}

func (p printer) checkedHost(h *filecheck.CheckedHost) string {
	var b strings.Builder
	headline := []string{p.text(h.Label), p.text(h.Verdict())}
	if h.Role != "" {
		headline = append(headline, p.text(compromise.RoleName(h.Role)))
	}
	for _, threat := range h.Threats {
		headline = append(headline, p.text(threat))
	}
	fmt.Fprintf(&b, "\n%s\n", strings.Join(headline, " · "))
	for _, remark := range h.Remarks {
		fmt.Fprintf(&b, "  %s\n", p.text(remark))
	}
	b.WriteString(p.answers(h.Answers))
	for _, reason := range h.Reasons {
		fmt.Fprintf(&b, "  %s  %s\n", p.text(reason.StrengthName()), p.text(reason.Text))
	}
	if len(h.Logs) > 0 {
		fmt.Fprintf(&b, "  %s  %s · %s – %s · %s\n", p.text(compromise.Text{ZH: "已读", EN: "read"}),
			p.Sprintf("events: %d", h.Events), filecheck.FormatTime(h.First), filecheck.FormatTime(h.Last),
			strings.Join(h.Logs, ", "))
	}
	for _, missing := range h.Missing {
		fmt.Fprintf(&b, "  %s  %s\n", p.text(compromise.Text{ZH: "缺少", EN: "missing"}), p.text(missing))
	}
	for _, line := range h.FormatCoverage(p.text) {
		fmt.Fprintf(&b, "  %s\n", line)
	}
	b.WriteString(p.facts(h.Facts, nil /* searched */, h.FactsPartial))
	b.WriteString(p.processTree(h.Processes))
	b.WriteString(p.nextSteps(h.Next, "" /* site */))
	return b.String()
}
