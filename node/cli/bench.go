package cli

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"fengsui/node/cli/nodebench"
	"fengsui/node/infra/sampledata"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/storage/eventstore/benchmark"
)

// rulesBytesMax bounds the rules that a benchmark reads.
const rulesBytesMax = 64 << 20

func benchLedgerCommand() command.Command {
	return command.Command{
		Name:    "bench ledger",
		Args:    "[--records 1000000] [--dir DIR] [--pcap FILE --rules FILE] [--json]",
		Summary: "fill a site's ledger with alerts and measure it",
		Help: `Starts a one-node site in a new directory below DIR (default: the system's temporary directory), generates alerts from a capture (default: the
demo's), and commits distinct variations of them as in production: encrypted, through Raft, flushed. It then measures size, snapshot, memory, restart,
commits while a segment is being written, and how soon a second node votes and has all data. Needs about 300 bytes of disk per record.
The method is described in docs/benchmarks.md.

    fengsui bench ledger --records 100000`,
		Run: runBenchLedger,
	}
}

// runBenchLedger measures the ledger, the site's replicated state. Records are first committed to the state database,
// state.db, and are later archived in files called segments.
func runBenchLedger(ctx context.Context, e command.Env, args []string) (err error) {
	f := command.NewFlags(e)
	records := f.Int("records", 1_000_000, "alerts")
	parentDir := f.String("dir", "", "directory for the site's data")
	capture := f.String("pcap", "", "capture whose alerts are varied")
	ruleFile := f.String("rules", "", "rules that raise them")
	// The command takes no positional arguments.
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	onlyOneFileGiven := (*capture == "") != (*ruleFile == "")
	if *records < 1 || onlyOneFileGiven {
		return command.Usagef("want at least one record, and --pcap and --rules together or not at all")
	}
	dir, err := os.MkdirTemp(*parentDir, "fengsui-bench-")
	if err != nil {
		return fmt.Errorf("make a directory for the site: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	b := nodebench.Ledger{
		Records: *records,
		Dir:     dir,
		// The demo's rules and capture are used unless --rules and --pcap are given.
		Rules:    sampledata.Rules(),
		Progress: func(step string) { fmt.Fprintln(e.Stderr, terminal.Clean(e.Message(step))) },
	}
	if *capture != "" {
		b.Rules, err = command.ReadInput(e, *ruleFile, rulesBytesMax)
		if err != nil {
			return err
		}
		b.Capture, err = filepath.Abs(*capture)
		if err != nil {
			return fmt.Errorf("find %s: %w", *capture, err)
		}
	} else if b.Capture, err = unpackSample(dir); err != nil {
		return err
	}
	r, err := nodebench.RunLedger(ctx, b)
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, r)
	}
	ms := func(v float64) string { return fmt.Sprintf("%.2f ms", v) }
	seconds := func(v float64) string { return fmt.Sprintf("%.2f s", v) }
	mb := func(v int64) string { return fmt.Sprintf("%.1f MB", float64(v)/1e6) }
	return command.PrintPairs(e.Stdout,
		"records", e.Sprintf("%d, variations of %d alerts", r.Records, r.Templates),
		"committed", e.Sprintf("%.0f a second", r.AppendPerSecond),
		"state.db", mb(r.StateBytes),
		"segments", e.Sprintf("%d, %s, %.1f bytes a record", r.Segments, mb(int64(r.SegmentBytes)), r.BytesPerRecord),
		"snapshot", fmt.Sprintf("%s, %s", seconds(r.SnapshotSeconds), mb(r.SnapshotBytes)),
		"restart to serving", seconds(r.RestartSeconds),
		"resident", e.Sprintf("%s, at most %s while records pour in", mb(r.ResidentBytes), mb(r.ResidentPeak)),
		"commit, p99", e.Sprintf("%s quiet, %s while a segment is written (%.1f ×)", ms(r.IdleP99), ms(r.ArchivingP99),
			r.ArchivingP99/r.IdleP99),
		"new node",
		e.Sprintf("votes after %s, holds all segments after %s", seconds(r.SecondsUntilNewNodeVotes),
			seconds(r.SecondsUntilNewNodeHasAllSegments)),
	)
}

// unpackSample writes the demo's capture as a file that the sensor can read.
func unpackSample(dir string) (string, error) {
	z, err := gzip.NewReader(bytes.NewReader(sampledata.Capture()))
	if err != nil {
		return "", fmt.Errorf("unpack the demo's capture: %w", err)
	}
	b, err := io.ReadAll(z)
	if err != nil {
		return "", fmt.Errorf("unpack the demo's capture: %w", err)
	}
	path := filepath.Join(dir, "sample.pcap")
	return path, os.WriteFile(path, b, 0o600)
}

func benchStoreCommand() command.Command {
	return command.Command{
		Name:    "bench store",
		Args:    "[--rows 1000000] [--dir DIR] [--no-community-id] [--json]",
		Summary: "fill an event store and measure it",
		Help: `Starts the event store's engine in a new directory below DIR (default: the system's temporary directory), fills it with flows, DNS and HTTP typical of
a county, and runs typical analyst queries. Each result is shown beside that of the bare engine in the same run. Needs about 150 bytes of disk per row
during merges. Results from other machines: docs/bench-store.md.

    fengsui bench store --rows 1000000`,
		Run: runBenchStore,
	}
}

// runBenchStore measures the event store. Each ratio is the cost of an operation through the store's client, divided by
// its cost on the bare engine, which receives requests that are already encoded and whose responses are discarded.
func runBenchStore(ctx context.Context, e command.Env, args []string) (err error) {
	f := command.NewFlags(e)
	rows := f.Int("rows", 1_000_000, "events")
	parentDir := f.String("dir", "", "directory for the store")
	noCommunityID := f.Bool("no-community-id", false, "flows without their Community ID")
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *rows < 1 {
		return command.Usagef("--rows %d: want at least one", *rows)
	}
	dir, err := os.MkdirTemp(*parentDir, "fengsui-bench-")
	if err != nil {
		return fmt.Errorf("make a directory for the store: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	// The store's engine is this same program, started with a subcommand.
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	r, err := benchmark.Run(ctx, benchmark.Config{
		Rows: *rows, Dir: dir, Command: []string{self, eventsmod.EngineSubcommand}, CommunityID: !*noCommunityID,
		Progress: func(step string) { fmt.Fprintln(e.Stderr, terminal.Clean(e.Message(step))) },
	})
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, r)
	}
	if err := command.PrintPairs(e.Stdout,
		"inserted", e.Sprintf("%.0f a second, %.2f × the bare engine", r.RowsPerSecond, r.InsertRatio),
		"processor time a row", e.Sprintf("%.1f µs here, %.1f µs in the engine", r.SenderMicros, r.EngineMicros),
		"on disk", e.Sprintf("%.1f bytes a row", r.BytesPerRow),
		"resident", fmt.Sprintf("%.0f MB", r.EngineResidentBytes/1e6),
	); err != nil {
		return err
	}
	// A heading that ends in ">" aligns its column to the right.
	t := terminal.NewTable("query", "seconds>", "processor>", "× the bare engine>", "found>")
	for _, q := range r.Queries {
		t.Row(command.Word(q.Name), fmt.Sprintf("%.3f", q.Seconds), fmt.Sprintf("%.3f", q.CPU),
			fmt.Sprintf("%.2f", q.Ratio), q.Found)
	}
	return t.Print(e.Stdout)
}
