package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"fengsui/node/cli/demo"
	"fengsui/node/console"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

func demoCommand() command.Command {
	return command.Command{
		Name:    "demo",
		Args:    "[--once | --small] [--bare] [--cities N | --shape 1,21,122 [--stores]] [--pcap FILE] [--rules FILE…] [--keep] [--json]",
		Summary: "run a three-tier demo on this machine, with real traffic",
		Help: `Starts eight processes of this program in a temporary directory: a province of three nodes, a city of three, and two counties. In the scripted tour
they enrol, the province issues rules, attacks in a county's traffic reach the province, block lists are enforced, a link fails and is restored, and a
leader is killed during a burst. Last, an intrusion in the county becomes one compromised host at the province, which finds the same
intruder in two more counties and blocks the control server for all.
Every figure is measured. A failed check ends the demo with exit code 1 and shows the step, the process and the end of its log.

On a terminal it then runs until Ctrl-C and suggests what to try; --once exits after the tour. The sites then get everyday traffic, more cities join
(--cities, up to 21), and you can type "cut SITE" (take its link down), "mend SITE" (restore it) and "attack SITE".
--small shortens the tour to the rules, the block list and the first county's intrusion, gives every site one node,
and keeps running without a terminal.

A demo that keeps running prints links to the province's console: one for each role, and one to the compromised host. They need no
password, and open on this machine only. It fills the pages with sample data in the background. Its websites, honeypots, firewall and
host agents are the demo's own, on loopback. --bare leaves out the samples and the accounts for the roles.

--shape starts a whole province instead, with that many cities and counties, each a process with its own ledger. All get rules and a block list, every
county is attacked, some are killed, and the ledgers are reconciled record by record. The counties accept settings from above.
They take logs only with --stores, which gives each an event store and needs more memory.

--pcap and --rules use other traffic and rules. --keep keeps the directory. Nothing else on the machine is changed. Root is not needed, but without it
(or user namespaces) the county cannot enforce its block list and says so.

    fengsui demo --once --json`,
		Run: runDemo,
	}
}

func runDemo(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	o := demo.Options{Stdin: e.Stdin, Stdout: e.Stdout, Stderr: e.Stderr, Getenv: e.Getenv, Program: os.Args[0]}
	var rules command.List
	// In these help texts, "the story" is the demo's scripted tour. "The relay" is the simulated network link between
	// two sites.
	f.BoolVar(&o.Once, "once", false, "end after the story")
	f.BoolVar(&o.Small, "small", false, "one node a site, and a short tour")
	f.BoolVar(&o.Bare, "bare", false, "no sample data but traffic and cases, and one account")
	f.IntVar(&o.Cities, "cities", 6, "cities of the province after the story")
	f.Var(&o.Shape, "shape", "a province of so many cities and counties")
	f.BoolVar(&o.Stores, "stores", false, "with --shape, give every county an event store")
	f.BoolVar(&o.Keep, "keep", false, "leave the directory")
	f.StringVar(&o.Pcap, "pcap", "", "capture file to replay")
	f.Var(&rules, "rules", "rule file")
	f.Uint64Var(&o.Seed, "seed", 1, "of the relay's decisions by chance")
	// The command takes no positional arguments.
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if o.Stores && o.Shape == (demo.Shape{}) {
		return command.Usagef("want %s", "--shape")
	}
	// Warn if this binary was built without the web console.
	if !console.Built() {
		o.Warning = console.NotBuilt
	}
	o.JSON = *f.JSON
	o.Rules = rules
	o.Language = e.Printer().Language
	if !signal.Ignored(syscall.SIGHUP) { // a closed terminal ends the demo; nohup keeps it
		var stop context.CancelFunc
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stop()
	}
	err := demo.Run(ctx, o)
	if err == nil {
		return nil
	}
	var step *demo.StepError
	var process *demo.ProcessError
	if *f.JSON {
		out := map[string]any{"error": err.Error()}
		if errors.As(err, &step) {
			out["step"] = step.Step
		}
		if err := command.PrintJSON(e.Stdout, out); err != nil {
			return err
		}
	}
	// after an interrupt, the logs of the stopped processes are of no interest
	if errors.As(err, &process) && ctx.Err() == nil {
		e.Notef("last lines of %s:\n", process.Node)
		for _, line := range process.Log {
			fmt.Fprintf(e.Stderr, "  %s\n", terminal.Clean(line))
		}
	}
	return err
}
