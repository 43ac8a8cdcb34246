package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"fengsui/capture/packettest/officelink"
	"fengsui/capture/source"
	"fengsui/node/cli/nodebench"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/eventsmod"
)

// Sizes of the work that `bench node` generates.
const (
	benchCaptureBytes = 1e9
	benchLinesMin     = 10_000
	benchLinesMax     = 5_000_000
)

func benchNodeCommand() command.Command {
	return command.Command{
		Name:    "bench node",
		Args:    "[--pcap FILE] [--rules FILE] [--lines 500000] [--dir DIR] [--json]",
		Summary: "estimate how much traffic and how many logs this machine can carry",
		Help: `Starts a node with built-in detection and an event store in a new directory below DIR (default: the system's temporary
directory). It measures the processor time for each packet and each log line, and estimates the rates that this machine can
sustain. Run it while the machine is idle. It takes about a minute, needs 2 GB of disk, and leaves an installed site alone.

The cost of a packet depends greatly on the traffic. By default the command generates that of an ordinary office link, which
is mostly TLS. For a better estimate, record at least 100,000 packets of your own link at its busiest hour, and add the rules
that you use.

    fengsui bench node --pcap busy-hour.pcap --rules etopen.tar.gz`,
		Run: runBenchNode,
	}
}

func runBenchNode(ctx context.Context, e command.Env, args []string) (err error) {
	f := command.NewFlags(e)
	capture := f.String("pcap", "", "capture of your own traffic")
	ruleFile := f.String("rules", "", "signatures besides the built-in detection")
	lines := f.Int("lines", 500_000, "log lines")
	parentDir := f.String("dir", "", "directory for the site's data")
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *lines < benchLinesMin || *lines > benchLinesMax {
		return command.Usagef("--lines %d: want %d to %d", *lines, benchLinesMin, benchLinesMax)
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	b := nodebench.Capacity{
		Lines:    *lines,
		Engine:   []string{self, eventsmod.EngineSubcommand},
		Progress: func(step string) { fmt.Fprintln(e.Stderr, terminal.Clean(e.Message(step))) },
	}
	if *ruleFile != "" {
		b.Rules, err = command.ReadInput(e, *ruleFile, rulesBytesMax)
		if err != nil {
			return err
		}
	}
	b.Dir, err = os.MkdirTemp(*parentDir, "fengsui-bench-")
	if err != nil {
		return fmt.Errorf("make a directory for the site: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(b.Dir)) }()
	b.Capture, err = prepareBenchCapture(*capture, b.Dir)
	if err != nil {
		return err
	}
	r, err := nodebench.RunCapacity(ctx, b)
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, r)
	}
	return command.PrintPairs(e.Stdout,
		"measured with", e.Sprintf("%g cores, %d signatures, %d packets of %.0f bytes on average", r.Cores, r.Signatures,
			r.Packets, r.PacketBytes),
		"processor time", e.Sprintf("%.1f µs a packet, %.1f µs a log line", r.PacketMicros, r.LineMicros),
		"traffic alone", e.Sprintf("about %.0f Mbit/s, or %.0f packets a second", r.MbitsPerSecond, r.PacketsPerSecond),
		"logs alone", e.Sprintf("about %.0f lines a second", r.LinesPerSecond),
		"to plan with", e.Sprintf("a third of these figures, which leaves room for peaks and searches"),
	)
}

// prepareBenchCapture returns the absolute path of the user's capture. If there is none, it generates one in dir.
func prepareBenchCapture(path, dir string) (string, error) {
	if path == "" {
		path = filepath.Join(dir, "office.pcap")
		if err := officelink.WriteFile(path, 1 /* seed */, benchCaptureBytes); err != nil {
			return "", fmt.Errorf("generate traffic: %w", err)
		}
	}
	if err := source.CheckPcapFile(path); err != nil {
		return "", err
	}
	return filepath.Abs(path)
}
