// Command bench runs Fengsui, NATS JetStream and etcd in turn on the same workload (package workload), and prints the
// table of docs/benchmarks.md.
//
// It is a separate module, so that the compared systems never become dependencies of the product. `make bench NAME=peers`
// builds its prerequisites.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"

	"fengsui/deploy/workload"
)

// The systems that are compared. The synced variant of JetStream syncs every write to disk. The tuned variant uses
// mirrors, and acknowledges records before it writes them.
const (
	ours      = "Fengsui"
	jetStream = "JetStream"
	synced    = "JetStream SyncAlways"
	tuned     = "JetStream tuned"
	etcd      = "etcd"
)

// row is a row of the table. It compares Fengsui with one other system, the peer. metric is a key of workload.Results.
type row struct{ title, metric, peer string }

// event is one benchmark: a run configuration and the table rows that report its results.
type event struct {
	title  string
	config workload.RunConfig
	rows   []row
}

// events returns all benchmarks. part is the duration of each measurement, and cut that of the link outage.
func events(part, cut time.Duration) []event {
	hops := []row{
		{"records a second", "rate", jetStream},
		{"records a second", "rate", tuned},
		{"records a second", "rate", synced},
		{"µs of processor time a record", "cpu", jetStream},
		{"µs of processor time a record", "cpu", tuned},
		{"peak memory, MB", "memory", jetStream},
		{"p50 at 10 000/s, ms", "p50", jetStream},
		{"p50 at 10 000/s, ms", "p50", tuned},
		{"p99 at 10 000/s, ms", "p99", jetStream},
		{"p50 at 10 000/s, ms", "p50", synced},
		{"p99 at 10 000/s, ms", "p99", synced},
	}
	return []event{
		{"one hop", workload.RunConfig{Hops: 1, Time: part}, hops},
		{"two hops", workload.RunConfig{Hops: 2, Time: part}, hops},
		{fmt.Sprintf("outage of %v at 20 000/s", cut), workload.RunConfig{Hops: 1, Cut: true, Time: cut}, []row{
			{"seconds to the first record", "first", jetStream},
			{"effective catch-up, records a second", "catch-up", jetStream},
			{"p99 of urgent records meanwhile, ms", "p99", jetStream},
			{"peak memory, MB", "memory", jetStream},
		}},
		// JetStream's reconnect delay grows with the outage, so one outage length alone would be misleading.
		{fmt.Sprintf("outage of %v at 20 000/s", cut/3), workload.RunConfig{Hops: 1, Cut: true, Time: cut / 3}, []row{
			{"seconds to the first record", "first", jetStream},
			{"effective catch-up, records a second", "catch-up", jetStream},
		}},
		// A run without hops measures a three-node cluster.
		{"3 nodes, 512 clients", workload.RunConfig{Time: part}, []row{{"acknowledged writes a second", "rate", etcd}}},
	}
}

// twoHops keeps only the two-hop benchmark, without the slow SyncAlways rows.
func twoHops(all []event) []event {
	e := all[slices.IndexFunc(all, func(e event) bool { return e.config.Hops == 2 })]
	e.rows = slices.DeleteFunc(slices.Clone(e.rows), func(r row) bool { return r.peer == synced })
	return []event{e}
}

func main() {
	nodes := flag.String("nodes", "", "the compiled tests of package node")
	rounds := flag.Int("rounds", 5, "runs of each contestant, of which median and range are printed")
	short := flag.Bool("two-hops", false, "only two hops, against JetStream's default and tuned settings")
	part := flag.Duration("time", 3*time.Second, "of each measurement")
	cut := flag.Duration("cut", 30*time.Second, "how long the link is away")
	flag.Parse()
	var err error
	// compare starts this program again for each run of a peer system, with the run's configuration in the environment.
	if config := os.Getenv(workload.ConfigEnv); config != "" {
		err = contend(flag.Arg(0), config)
	} else {
		list := events(*part, *cut)
		if *short {
			list = twoHops(list)
		}
		err = compare(*nodes, max(1, *rounds), list)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// compare runs every benchmark. The systems take turns, so that other load on the machine affects all of them equally.
// Each table cell is a median with its range. The range of a ratio is taken over the rounds.
func compare(nodes string, rounds int, events []event) error {
	fmt.Println("| | | Fengsui | peer | | Fengsui ÷ peer |\n|---|---|--:|--:|---|--:|")
	for _, e := range events {
		systems := []string{ours}
		for _, r := range e.rows {
			if !slices.Contains(systems, r.peer) {
				systems = append(systems, r.peer)
			}
		}
		results := map[string][]workload.Results{}
		for _, who := range slices.Repeat(systems, rounds) {
			cmd := exec.Command(os.Args[0], who)
			if who == ours {
				// nodes is the path of a test binary, in which TestHeat runs the workload on Fengsui.
				cmd = exec.Command(nodes, "-test.run", "^TestHeat$")
			}
			result, err := start(cmd, e.config)
			if err != nil {
				return fmt.Errorf("%s, %s: %w", e.title, who, err)
			}
			results[who] = append(results[who], result)
		}
		for _, r := range e.rows {
			we, they := values(results[ours], r.metric), values(results[r.peer], r.metric)
			ratios := make([]float64, rounds)
			for i := range ratios {
				ratios[i] = we[i] / they[i]
			}
			fmt.Printf("| %s | %s | %s | %s | %s | %.2f (%.2f–%.2f) |\n", e.title, r.title, cell(we), cell(they),
				r.peer,
				median(we)/median(they), slices.Min(ratios), slices.Max(ratios))
			e.title = "" // only the benchmark's first row shows its title
		}
	}
	return nil
}

// start performs one benchmark run in its own process and temporary directory.
func start(cmd *exec.Cmd, config workload.RunConfig) (result workload.Results, err error) {
	text, err := json.Marshal(config)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "bench")
	if err != nil {
		return nil, err
	}
	cmd.Env, cmd.Stderr = append(os.Environ(), workload.ConfigEnv+"="+string(text), "TMPDIR="+dir), os.Stderr
	out, err := cmd.Output()
	if err = errors.Join(err, os.RemoveAll(dir)); err != nil {
		return nil, fmt.Errorf("%w: %s", err, out)
	}
	err = json.NewDecoder(bytes.NewReader(out)).Decode(&result)
	return result, err
}

// contend runs the workload in this process, on the peer system named by who. text is the workload.RunConfig as JSON.
func contend(who, text string) error {
	var config workload.RunConfig
	err := json.Unmarshal([]byte(text), &config)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	var result workload.Results
	if who == etcd {
		result, err = runEtcd(ctx, config)
	} else {
		result, err = runJetStream(ctx, config, who)
	}
	return errors.Join(err, json.NewEncoder(os.Stdout).Encode(result))
}

func values(all []workload.Results, name string) (list []float64) {
	for _, f := range all {
		list = append(list, f[name])
	}
	return list
}

func median(list []float64) float64 {
	sorted := slices.Sorted(slices.Values(list))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func cell(list []float64) string {
	return fmt.Sprintf("%s (%s–%s)", number(median(list)), number(slices.Min(list)), number(slices.Max(list)))
}

func number(v float64) string {
	if v < 100 {
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
