//go:build linux

// Command benchnode compares a whole node with `fengsui detect` and Suricata. The programs that it compares are called
// contestants. It runs the built programs as subprocesses and prints Markdown. `make bench NAME=node` runs it.
//
// The flag -parts selects the measurements. The part "replay" measures the CPU time for a replayed capture. The part
// "live" finds the highest rate of live traffic without loss, and "cpu" measures the CPU time at a fixed rate. The part
// "logs" measures the way of syslog lines into the event store. The part "restart" measures the gap in inspection, and
// "commands" the CPU time of short commands. The part "county" runs a node under a limit on memory. The part
// "stages" profiles a replay for serial work, and must run in the checkout from which the program was built.
//
// The part "soak" (`make soak-node`) runs a node alone for a long time, and fails unless its memory and files stop
// growing.
//
// Six subcommands have flags of their own. "tree" (`make bench NAME=tree`) measures what an alert costs in a tree of
// sites, beside an earlier release. "orders" (`make bench NAME=orders`) measures what an order costs when many stand.
// "budgets" (`make budgets`) holds the counts of whole nodes against their budgets. "collection"
// (`make bench NAME=collection`) holds the memory of a probe and of an agent against their share of a host. "flood"
// (`make bench NAME=flood`) times the verdicts of a small site after a flood of alerts. "firewall"
// (`make bench NAME=firewall`) measures what another program's change to nftables costs, beside release 0.7.0.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// The contestants, by their names in -contestants. withNode is a node with its event store, and withBuiltin is such a
// node with its built-in detection also enabled.
const (
	withDetect   = "detect"
	withSM3      = "sm3" // `fengsui detect` that also hashes files with SM3, as a node does; replay only
	withNode     = "node"
	withBuiltin  = "builtin"
	withSuricata = "suricata"
)

// inNamespaceEnv is the environment variable that marks the copy of this program that runs in its own network
// namespace.
const inNamespaceEnv = "BENCHNODE_IN_NAMESPACE"

// bench holds the options and state that all measurements share.
type bench struct {
	program, pcap, rules string
	rounds, lines        int
	workers              int           // packet threads of each contestant on a live link
	hold                 time.Duration // length of a live trial
	startRate            float64       // packets a second at which the part "live" begins its search
	liveRate             float64       // packets a second in the part "cpu"
	parts, contestants   []string
	suricata             *suricata // nil if Suricata is not measured
	victoriaLogs         string    // the program that stores Suricata's output, or ""
	crowdsecRoot         string    // Debian's unpacked package, or ""
	earlier              string    // the program of an earlier release, or ""
	countyLength         time.Duration
	profileLength        time.Duration
	profileDir           string  // where profiles are kept, or ""
	cgroup               *cgroup // for the nodes that are started; nil for no limit
	dir                  string
	soak                 soakOptions
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "benchnode:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	subcommands := map[string]func(context.Context, []string) error{
		"tree": compareTrees, "orders": compareOrders, "budgets": checkBudgets, "collection": checkCollection,
		"flood": checkFlood, "firewall": compareFirewallChanges,
	}
	if len(os.Args) > 1 && subcommands[os.Args[1]] != nil {
		return subcommands[os.Args[1]](ctx, os.Args[2:])
	}
	b, err := readFlags()
	if err != nil {
		return err
	}
	sendsPackets := slices.ContainsFunc(b.parts, func(part string) bool { return part != "replay" && part != "stages" })
	if sendsPackets && os.Getenv(inNamespaceEnv) == "" {
		return runInNamespace(ctx)
	}
	b.dir, err = os.MkdirTemp("", "benchnode")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(b.dir) }()
	if os.Getenv(inNamespaceEnv) != "" {
		if err := runIPCommand(ctx, "link", "set", "lo", "up"); err != nil {
			return err
		}
	}
	if slices.Contains(b.parts, "soak") {
		return b.runSoak(ctx)
	}
	if b.isSelected(withSuricata) {
		b.suricata, err = findSuricata(ctx, b)
		if err != nil {
			return err
		}
	}
	cpuinfo, _ := os.ReadFile("/proc/cpuinfo") // only for the heading
	_, model, _ := strings.Cut(string(cpuinfo), "model name\t: ")
	model, _, _ = strings.Cut(model, "\n")
	fmt.Printf("%s, %d cores; %s with %s; %d packet thread each. Median (range) of %d rounds, in which the contestants alternate.\n",
		model, runtime.NumCPU(), filepath.Base(b.pcap), filepath.Base(b.rules), b.workers, b.rounds)
	measurements := map[string]func(context.Context) error{
		"replay": b.replay, "live": b.live, "cpu": b.fixedRate, "logs": b.logs,
		"restart": b.restart, "commands": b.commands, "county": b.county, "stages": b.stages,
	}
	for _, part := range b.parts {
		if err := measurements[part](ctx); err != nil {
			return fmt.Errorf("%s: %w", part, err)
		}
	}
	return nil
}

func readFlags() (*bench, error) {
	b := &bench{}
	all := []string{withNode, withBuiltin, withDetect, withSM3, withSuricata}
	flag.StringVar(&b.program, "program", "bin/fengsui", "the built program")
	flag.StringVar(&b.pcap, "pcap", "", "the capture: classic pcap, Ethernet; for soak also a directory of them")
	flag.StringVar(&b.rules, "rules", "", "a rule file, or a .tar.gz of them")
	flag.StringVar(&b.victoriaLogs, "victorialogs", "", "the program victoria-logs, which stores Suricata's output in the part replay")
	flag.StringVar(&b.crowdsecRoot, "crowdsec", "", "Debian's unpacked package of CrowdSec, for the part logs")
	flag.StringVar(&b.earlier, "earlier", "", "the program of an earlier release, for the part commands")
	flag.DurationVar(&b.countyLength, "county", time.Hour, "length of the part county")
	flag.DurationVar(&b.profileLength, "profile", 30*time.Second, "length of the profiles in the part stages, up to 1m")
	flag.StringVar(&b.profileDir, "profiles", "", "a directory in which the part stages keeps its profiles")
	flag.IntVar(&b.rounds, "rounds", 5, "how often each contestant is measured")
	flag.IntVar(&b.workers, "workers", 1, "packet threads of each contestant on a live link")
	flag.DurationVar(&b.hold, "hold", 20*time.Second, "how long each live rate is held")
	flag.Float64Var(&b.liveRate, "live-rate", 50_000, "packets a second in the part cpu")
	flag.Float64Var(&b.startRate, "start-rate", 0, "packets a second at which the part live begins; default: full speed")
	flag.IntVar(&b.lines, "lines", 1_000_000, "log lines in the part logs")
	flag.DurationVar(&b.soak.length, "soak", 2*time.Hour, "length of the soak")
	flag.Float64Var(&b.soak.rate, "rate", 4000, "packets a second in the soak")
	// The soak tolerates a small growth of memory and files. -slack multiplies that tolerance.
	flag.Int64Var(&b.soak.growthFactor, "slack", 1,
		"multiplies the growth that counts as flat, for a soak too short to fill the node's tables")
	parts := flag.String("parts", "replay,live,cpu,logs", "what is measured; or soak alone")
	contestants := flag.String("contestants", strings.Join(all, ","),
		"who is measured; Suricata only if SURICATA names it or it is on PATH")
	flag.Parse()
	if b.pcap == "" || b.rules == "" {
		return nil, errors.New("-pcap and -rules are required")
	}
	if min(b.rounds, b.workers, b.lines) < 1 || b.hold < time.Second || b.liveRate < rateMin {
		return nil, errors.New("-rounds, -workers and -lines are at least 1, -hold 1s and -live-rate 1000")
	}
	soakTooSmall := b.soak.length < 20*time.Second || b.soak.rate < 100 || b.soak.growthFactor < 1
	soakNotAlone := *parts != "soak" && strings.Contains(*parts, "soak")
	if soakTooSmall || soakNotAlone {
		return nil, errors.New("-soak is at least 20s, -rate 100 and -slack 1, and the part soak runs alone")
	}
	var errs [2]error
	allParts := []string{"replay", "stages", "live", "cpu", "logs", "restart", "commands", "county", "soak"}
	b.parts, errs[0] = parseChoices("parts", *parts, allParts)
	b.contestants, errs[1] = parseChoices("contestants", *contestants, all)
	err := errors.Join(errs[:]...)
	// Make each path absolute and check that it exists. The first error ends the checks.
	for _, path := range []*string{&b.program, &b.pcap, &b.rules, &b.victoriaLogs, &b.crowdsecRoot, &b.earlier} {
		if *path == "" {
			continue
		}
		if err == nil {
			*path, err = filepath.Abs(*path)
		}
		if err == nil {
			_, err = os.Stat(*path)
		}
	}
	return b, err
}

func parseChoices(name, list string, known []string) ([]string, error) {
	words := strings.Split(list, ",")
	for _, word := range words {
		if !slices.Contains(known, word) {
			return nil, fmt.Errorf("-%s: %q is not one of %s", name, word, strings.Join(known, ", "))
		}
	}
	return words, nil
}

func (b *bench) isSelected(contestant string) bool { return slices.Contains(b.contestants, contestant) }

// label returns a contestant's name in the tables. EVE is Suricata's JSON log format.
func (b *bench) label(contestant string) string {
	switch contestant {
	case withDetect:
		return "`fengsui detect`, full EVE"
	case withSM3:
		return "`fengsui detect`, full EVE and SM3 of files"
	case withNode:
		return "node with its event store"
	case withBuiltin:
		return "node with its event store and built-in detection"
	}
	return "Suricata " + b.suricata.version + ", full EVE"
}

// runInNamespace runs this program again in a new network namespace, where no packet can reach a real interface. The
// namespace and its links are removed when the process exits.
func runInNamespace(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, self, os.Args[1:]...)
	cmd.Env = append(os.Environ(), inNamespaceEnv+"=1")
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("make a network namespace, which takes root (the part replay needs none): %w", err)
	}
	return cmd.Wait()
}

// formatSpread formats the median and the range of values, using format for each number.
func formatSpread(format string, values []float64) string {
	if len(values) == 0 {
		return ""
	}
	lowest, highest := slices.Min(values), slices.Max(values)
	if lowest == highest {
		return fmt.Sprintf(format, lowest)
	}
	return fmt.Sprintf(format+" ("+format+"–"+format+")", computeMedian(values), lowest, highest)
}

func computeMedian(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[len(sorted)/2] + sorted[(len(sorted)-1)/2]) / 2
}

// divideRounds divides two series round by round. It returns nil if either was not measured.
func divideRounds(dividends, divisors []float64) (ratios []float64) {
	for round := range min(len(dividends), len(divisors)) {
		ratios = append(ratios, dividends[round]/divisors[round])
	}
	return ratios
}

func progress(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }
