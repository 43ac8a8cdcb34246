package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/node/feature/machinecheck/collect"
	"fengsui/node/feature/machinecheck/evidencefile/encrypted"
	"fengsui/node/feature/machinecheck/filecheck"
)

// maxPrintedProblems limits the lines about what could not be read. The report has all.
const maxPrintedProblems = 10

// checkMachines checks the paths, or else this machine, and writes the report.
func (p *program) checkMachines(ctx context.Context) error {
	if err := p.loadRules(); err != nil {
		return err
	}
	out, err := filepath.Abs(p.out)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(out, 0o700); err != nil {
		return fmt.Errorf("the output folder cannot be written to; choose another with --out: %w", err)
	}
	started := time.Now()
	stem := filepath.Join(out, p.nameOutput(started))
	// The report is created first, so that a folder that cannot take it costs no time.
	report, stem, err := createReport(stem)
	if err != nil {
		return fmt.Errorf("the output folder cannot be written to; choose another with --out: %w", err)
	}
	result, err := p.collectAndCheck(ctx, stem)
	if err == nil {
		err = result.WriteReport(report, string(p.Language), version, started)
	}
	if err := errors.Join(err, report.Close()); err != nil {
		_ = os.Remove(report.Name()) // the first error matters
		return err
	}
	p.reportPath = report.Name()
	if p.isJSON {
		err = json.NewEncoder(p.stdout).Encode(result)
	} else {
		p.printResult(&result)
	}
	return errors.Join(err, result.ExplainIncomplete())
}

// loadRules reads the site's rules. The file beside the program may be absent.
func (p *program) loadRules() (err error) {
	if p.rules != "" {
		p.check.Rules, err = filecheck.ReadRules(p.rules)
		return err
	}
	p.check.Rules, err = filecheck.ReadRules(filepath.Join(p.home, filecheck.RulesFileName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

var unsafeInName = regexp.MustCompile(`[^\pL\pN_-]+`)

// nameOutput returns what the names of the output files begin with.
func (p *program) nameOutput(at time.Time) string {
	name := "check"
	if host, err := os.Hostname(); err == nil && len(p.paths) == 0 {
		name = unsafeInName.ReplaceAllString(host, "_")
	}
	return name + at.Format("-20060102-150405")
}

// createReport returns the file, and the stem that it has got. It replaces no file.
func createReport(stem string) (*os.File, string, error) {
	unique := stem
	for number := 2; ; number++ {
		file, err := createPrivateFile(unique + ".html")
		if !errors.Is(err, fs.ErrExist) {
			return file, unique, err
		}
		unique = fmt.Sprintf("%s-%d", stem, number)
	}
}

// createPrivateFile lets only the owner read the file, because logs may hold passwords.
func createPrivateFile(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
}

func (p *program) collectAndCheck(ctx context.Context, stem string) (filecheck.CheckResult, error) {
	p.check.ScratchDir = filepath.Dir(stem)
	paths := p.paths
	if len(paths) == 0 {
		path := stem + ".evidence.zip"
		if p.findRecipient() != nil {
			path = stem + ".evidence" + encrypted.Suffix
		}
		if err := p.writeEvidence(ctx, path); err != nil {
			return filecheck.CheckResult{}, err
		}
		paths = []string{path}
	}
	p.printMessage(p.Sprintf("Applying the detections…"))
	shown := time.Now()
	p.check.Progress = func(done, total int64) {
		if time.Since(shown) > 5*time.Second {
			shown = time.Now()
			p.printMessage(p.Sprintf("  read: %d%%", 100*done/total))
		}
	}
	return filecheck.CheckPaths(ctx, p.check, paths)
}

// findRecipient returns nil if no site's rules say for whom the evidence is.
func (p *program) findRecipient() *encrypted.Recipient {
	if p.check.Rules == nil {
		return nil
	}
	return p.check.Rules.Recipient
}

func (p *program) writeEvidence(ctx context.Context, path string) error {
	file, err := createPrivateFile(path)
	if err != nil {
		return err
	}
	buffered := bufio.NewWriterSize(file, 1<<20) // a USB stick is slow with small writes
	cfg := collect.Config{Version: version, WebRoots: p.webRoots, ScratchDir: filepath.Dir(path), OnStep: p.announceStep}
	collectTo := func(w io.Writer) error { return collect.Collect(ctx, cfg, w) }
	if recipient := p.findRecipient(); recipient != nil {
		// The key stays in memory, for the check that follows.
		p.check.EvidenceKey, err = recipient.Encrypt(buffered, collectTo)
	} else {
		err = collectTo(buffered)
	}
	if err := errors.Join(err, buffered.Flush(), file.Close()); err != nil {
		_ = os.Remove(path) // the first error matters
		return fmt.Errorf("write the evidence file: %w", err)
	}
	return nil
}

func (p *program) announceStep(step collect.Step) {
	switch step {
	case collect.Processes:
		p.printMessage(p.Sprintf("Listing processes and connections…"))
	case collect.Autostart:
		p.printMessage(p.Sprintf("Listing what starts by itself…"))
	case collect.Accounts:
		p.printMessage(p.Sprintf("Listing accounts…"))
	case collect.Scripts:
		p.printMessage(p.Sprintf("Examining the scripts of websites…"))
	case collect.Logs:
		p.printMessage(p.Sprintf("Copying logs…"))
	}
}

func (p *program) printResult(r *filecheck.CheckResult) {
	printLine := func(line string) { _, _ = io.WriteString(p.stdout, usertext.EscapeControls(line)+"\n") }
	printLine("")
	printLine(p.choose(r.Summary))
	printLine(p.choose(r.Basis))
	for _, h := range r.Hosts {
		printLine("")
		printLine(p.choose(h.Label) + " · " + p.choose(h.Verdict()))
		for _, reason := range h.Reasons {
			printLine("  " + p.choose(reason.StrengthName()) + "  " + p.choose(reason.Text))
		}
		for _, line := range h.FormatCoverage(p.choose) {
			printLine("  " + line)
		}
	}
	printLine("")
	problems := p.listProblems(r)
	for _, problem := range problems[:min(len(problems), maxPrintedProblems)] {
		printLine("! " + problem)
	}
	if len(problems) > maxPrintedProblems {
		printLine(p.Sprintf("! further problems, which the report lists: %d", len(problems)-maxPrintedProblems))
	}
	if len(p.paths) == 0 && len(r.Machines) > 0 {
		machine := r.Machines[0]
		if !machine.IsAdmin {
			printLine(p.Sprintf("! Run it again as an administrator, so that it can read everything."))
		}
		printLine(p.Sprintf("Evidence file: %s", filepath.FromSlash(machine.File)))
		printLine("  SM3 " + machine.SM3)
		if recipient := p.findRecipient(); recipient != nil {
			printLine(p.Sprintf("  It is encrypted for site %s. The SM3 is that of its content.", recipient.Site))
		} else {
			printLine(p.Sprintf("  It is not encrypted, because no site's rules were found. Its logs may hold passwords."))
		}
	}
	printLine(p.Sprintf("Report: %s", p.reportPath))
}

func (p *program) listProblems(r *filecheck.CheckResult) (problems []string) {
	for _, problem := range r.Problems {
		problems = append(problems, p.choose(problem))
	}
	for _, file := range r.Files {
		for _, problem := range file.Problems {
			problems = append(problems, file.Name+": "+p.choose(problem))
		}
	}
	return problems
}
