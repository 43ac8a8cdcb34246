package detect

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"

	"fengsui/analyze/signature"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/node/infra/gctune"
	"fengsui/node/infra/resources"
	"fengsui/node/infra/terminal/localize"
)

// Exit codes.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
)

// gcPace returns the garbage collector's setting: garbage may grow to 60% of the live heap, or to 128 MiB if that is
// more. This kept memory below 400 MB when measured on a large capture with 23 000 rules. Collecting less often would
// be only slightly faster.
func gcPace() gctune.Pace { return gctune.Pace{Percent: 60, Bytes: 128 << 20} }

// chooseGCPace collects less often on a live interface, where the time that a collection takes can cost packets.
func chooseGCPace(s *settings) gctune.Pace {
	pace := gcPace()
	if s.iface != "" {
		pace.Bytes = max(pace.Bytes, resources.GarbageAllowance(resources.MachineMemory()))
	}
	return pace
}

// Run runs the command and returns its exit code. Alerts go to stdout, and everything else to stderr.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	s, err := parse(args, stdout)
	var fileErr *fileError
	switch {
	case errors.Is(err, flag.ErrHelp):
		return exitDone
	case errors.As(err, &fileErr):
		localize.Fprintf(stderr, "fengsui detect: %v\n", err)
		return exitFailed
	case err != nil:
		localize.Fprintf(stderr, "fengsui detect: %v; see `fengsui detect --help`\n", err)
		return exitUsage
	}
	if os.Getenv("GOGC") == "" {
		chooseGCPace(s).Install()
	}
	if err := run(ctx, s, stdout, localize.WithLanguageOf(stderr, &lockedWriter{w: stderr})); err != nil {
		localize.Fprintf(stderr, "fengsui detect: %v\n", err)
		return exitFailed
	}
	return exitDone
}

// run loads the rules, processes the traffic and prints the summary.
func run(ctx context.Context, s *settings, stdout, stderr io.Writer) error {
	if err := checkTraffic(s); err != nil { // report a bad file before minutes of work
		return err
	}
	// names numbers the flowbits and similar names that rules define. The job keeps it, so that the numbers stay valid
	// when the rules are reloaded.
	names := &signature.Names{}
	set, refusals, err := loadNamed(s, names) // refusals lists the rules that could not be loaded
	if err != nil {
		return err
	}
	j, err := newJob(s, set, names, stdout, stderr)
	if err != nil {
		return err
	}
	j.refusedRules = len(refusals)
	printRefusals(stderr, refusals, s.listRefused)
	WarnUnknownClasses(stderr, set)
	err = j.run(ctx)
	if closeErr := j.close(); err == nil {
		err = closeErr
	}
	summary := j.summary()
	summary.print(stderr)
	return err
}

// checkTraffic validates the packet filter, and the interface or capture files. It skips directories and "-", which is
// standard input.
func checkTraffic(s *settings) error {
	if err := checkFilter(s.filter); err != nil {
		return err
	}
	if s.iface != "" {
		return source.CheckInterface(s.iface)
	}
	for _, name := range s.pcaps {
		if name == "-" {
			continue
		}
		info, err := os.Stat(name)
		if err != nil {
			return fmt.Errorf("capture: %w", err)
		}
		if info.IsDir() {
			continue
		}
		if err := source.CheckPcapFile(name); err != nil {
			return err
		}
	}
	return nil
}

func (s *settings) pipeline() pipeline.Config {
	return pipeline.Config{
		IgnoreChecksums: !s.validateChecksums,
		Midstream:       s.midstream,
		AsyncOneside:    s.asyncOneSide,
		Repairs:         s.repairs, // the faults of mirror ports and offloading NICs to compensate for
	}
}
