package sensormod

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

func alertPacketsCommand() command.Command {
	return command.Command{
		Name:    "alert packets",
		Args:    "NAME --reason TEXT [--out FILE | --layers [--json]]",
		Summary: "export an alert's packets to a capture file, or show their layers",
		Help: `NAME is the evidence name in the alert's metadata, or the alert's id. The packets are stored encrypted on the node that raised the alert. They are
written as pcapng to FILE ("-": standard output; default: NAME in the current directory). The audit log records who exported them, and why.
--layers prints each packet's headers and payload instead: up to 64 layers and 4 KiB of binary data a packet, and 64 MiB of packets.
A damaged packet is shown as far as it can be read. Unknown protocols and link types are shown as data.

    fengsui alert packets 01a2012bf3757537817dd8084d2bcef1 --reason "incident 2026-17"` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			return writeEvidence(ctx, e, args, "the name of the evidence, or the alert's id", ".pcapng")
		},
	}
}

func alertFileCommand() command.Command {
	return command.Command{
		Name:    "alert file",
		Args:    "SHA256 --reason TEXT [--out FILE]",
		Summary: "export a file that was extracted from traffic",
		Help: `When files.store is set, files are stored encrypted on the node that saw them. The file may be malware: it is written unchanged to FILE ("-": standard
output; default: SHA256.kept in the current directory). The audit log records who exported it, and why.

    fengsui alert file 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08 --reason "sample for the laboratory"` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			return writeEvidence(ctx, e, args, "the file's SHA-256", "")
		},
	}
}

// writeEvidence downloads the evidence that args name, and writes it to a file or, with "--out -", to standard output.
// argDescription describes the argument in a usage error. extension is added to a name that has none. It is ".pcapng"
// for packets, and empty for a file that was extracted from traffic.
func writeEvidence(ctx context.Context, e command.Env, args []string, argDescription, extension string) error {
	f := command.NewFlags(e).ForNode()
	var request EvidenceRequest
	f.StringVar(&request.Why, "reason", "", "the reason, for the audit")
	outPath := f.String("out", "", "file to write")
	showLayers := false
	if extension != "" {
		f.BoolVar(&showLayers, "layers", false, "show the packets layer by layer")
	}
	if err := f.ParseArgs(args, 1, 1, argDescription); err != nil {
		return err
	}
	if showLayers && *outPath != "" {
		return command.Usagef("give --layers or --out, not both")
	}
	request.Name = f.Args[0]
	if !strings.Contains(request.Name, ".") {
		request.Name += extension
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	if showLayers {
		return downloadAndPrintLayers(ctx, f, c, request)
	}
	if *outPath == "-" {
		return Evidence(ctx, c, request, e.Stdout)
	}
	if *outPath == "" {
		*outPath = request.Name
		if extension == "" {
			// An extracted file gets an extension that no program opens by default.
			*outPath += ".kept"
		}
	}
	// A LazyFile is created only at the first write, so out.File stays nil if nothing was downloaded.
	out := &command.LazyFile{Path: *outPath}
	err = errors.Join(Evidence(ctx, c, request, out), out.Close())
	if out.File != nil {
		e.Notef("%d bytes in %s\n", out.Size, terminal.Clean(*outPath))
	}
	return err
}

func captureReplayCommand() command.Command {
	return command.Command{
		Name:    "capture replay",
		Args:    "FILE [--speed N] [--repeat N] [--own-time] [--wait] [--json]",
		Summary: "run a capture file through a running node's detection",
		Help: `The alerts are real: they are committed and forwarded to the parent. --speed 1 replays as captured, 0 as fast as possible. Each pass counts
afresh. The file is read by the node, on the node's machine. --wait returns when all alerts are in the ledger; it shows the
counts meanwhile, and says why when alerts cannot be committed.
Alerts and events get the time of the replay; --own-time keeps the capture's own timestamps.

    fengsui capture replay incident.pcap.gz --speed 10 --wait` + command.NodeFlagsHelp,
		Run: runCaptureReplay,
	}
}

func runCaptureReplay(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	speed := f.Float64("speed", 0, "1 = as captured, 0 = as fast as possible")
	repeat := f.Int("repeat", 1, "passes over the file")
	ownTime := f.Bool("own-time", false, "keep the capture's own time")
	wait := f.Bool("wait", false, "return when all alerts are in the ledger")
	if err := f.ParseArgs(args, 1, 1, "one capture file"); err != nil {
		return err
	}
	// The negated comparison also rejects NaN.
	if *repeat < 1 || !(*speed >= 0) {
		return command.Usagef("--repeat wants at least 1 and --speed at least 0")
	}
	path, err := filepath.Abs(f.Args[0])
	if err != nil {
		return fmt.Errorf("find %s: %w", f.Args[0], err)
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	replay, err := c.StartReplay(ctx, api.ReplayRequest{Path: path, Speed: *speed, Repeat: *repeat, OwnTime: *ownTime})
	if err == nil && *wait {
		replay, err = awaitReplay(ctx, e, c, replay.ID)
	}
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, replay)
	}
	if !*wait {
		e.Printf("replay %s runs\n", replay.ID)
		return nil
	}
	e.Printf("replay %s %s: %d packets, %d flows, %d alerts, %d committed, %s\n",
		replay.ID, command.Word(replay.State), replay.Packets, replay.Flows, replay.Alerts, replay.Committed,
		replay.Ended.Sub(replay.Started).Round(time.Millisecond))
	if !replay.First.IsZero() {
		e.Notef("captured from %s to %s; alerts and events are listed under the time of this replay\n",
			command.FormatTime(replay.First), command.FormatTime(replay.Last))
	}
	// Hints lists the blind spots: conditions that may have hidden attacks from detection.
	command.PrintBlindSpots(e.Stderr, replay.Hints, e.Lang())
	if replay.Truncated {
		e.Notef("%s ends inside a packet: the file is cut off; everything before was read\n",
			terminal.Clean(replay.Path))
	}
	if replay.State != "done" {
		return fmt.Errorf("replay %s: %s", replay.State, replay.Error)
	}
	return nil
}
