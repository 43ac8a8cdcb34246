//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/google/pprof/profile"
	"golang.org/x/sync/errgroup"

	"fengsui/federation/task"
)

const (
	// profileLead is how long the profilers get to start before the replay does.
	profileLead = 2 * time.Second
	// listedStages is the number of rows for each kind of stage.
	listedStages = 8
)

// stages profiles a node and its engines during a replay, and prints the CPU time that more cores could not shorten.
func (b *bench) stages(ctx context.Context) error {
	var totals []float64
	seconds := map[stage][]float64{}
	for round := range b.rounds {
		progress("stages, round %d", round+1)
		total, byStage, err := b.profileReplay(ctx)
		if err != nil {
			return err
		}
		totals = append(totals, total)
		for s, spent := range byStage {
			if seconds[s] == nil {
				seconds[s] = make([]float64, b.rounds)
			}
			seconds[s][round] = spent.Seconds()
		}
	}
	fmt.Printf("\nThe node and its engines take %s CPU seconds. The time under a lock is also in that of the goroutines that hold it.\n\n"+
		"| kind | stage | CPU seconds | the node's ÷ it |\n|---|---|--:|--:|\n", formatSpread("%.2f", totals))
	largestFirst := slices.SortedFunc(maps.Keys(seconds), func(x, y stage) int {
		return cmp.Or(cmp.Compare(x.kind, y.kind), cmp.Compare(computeMedian(seconds[y]), computeMedian(seconds[x])))
	})
	listed := map[stageKind]int{}
	for _, s := range largestFirst {
		listed[s.kind]++
		if listed[s.kind] <= listedStages {
			fmt.Printf("| %s | `%s` | %s | %s |\n", s.kind, s.name, formatSpread("%.2f", seconds[s]),
				formatSpread("%.0f", divideRounds(totals, seconds[s])))
		}
	}
	return nil
}

// profileReplay returns the CPU seconds of a new node for the capture, in all and by stage.
func (b *bench) profileReplay(ctx context.Context) (total float64, byStage map[stage]time.Duration, err error) {
	if err := warmPageCache(b.pcap); err != nil {
		return 0, nil, err
	}
	node, err := b.startNode(ctx, true /* builtin */)
	if err != nil {
		return 0, nil, err
	}
	defer node.close()
	dir, err := os.MkdirTemp(cmp.Or(b.profileDir, b.dir), "profiles")
	if err != nil {
		return 0, nil, err
	}
	before := node.totalCPU()
	seconds := strconv.Itoa(int(b.profileLength.Seconds()))
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		return node.call(ctx, nil, "node", "support", "-", "--cpu-profile", filepath.Join(dir, "node"), "--seconds", seconds)
	})
	for _, store := range []string{"events", "alerts"} {
		group.Go(func() error { return node.profileEngine(ctx, store, seconds, filepath.Join(dir, store)) })
	}
	group.Go(func() error { return b.replayWithinProfile(ctx, node) })
	if err := group.Wait(); err != nil {
		return 0, nil, err
	}
	total = node.totalCPU() - before
	byStage, err = readStages(dir)
	return total, byStage, err
}

// replayWithinProfile fails unless all events are searchable before the profiles end.
func (b *bench) replayWithinProfile(ctx context.Context, n *node) error {
	began := time.Now()
	task.Sleep(ctx, profileLead)
	if err := n.call(ctx, nil, "capture", "replay", b.pcap, "--wait"); err != nil {
		return err
	}
	err := n.waitUntil(ctx, "its events were searchable", 2*time.Second, func() bool {
		status, statusErr := n.status(ctx)
		found, searchErr := n.countSearchable(ctx, "events")
		return statusErr == nil && searchErr == nil && found == status.Events.Taken
	})
	if took := time.Since(began); err == nil && took > b.profileLength {
		return fmt.Errorf("the replay took %v, which is longer than -profile", took.Round(time.Second))
	}
	return err
}

// profileEngine writes a CPU profile of the engine of one store to a file.
func (n *node) profileEngine(ctx context.Context, store, seconds, file string) error {
	socket := filepath.Join(n.data, "store", store, "engine.sock")
	_, err := output(exec.CommandContext(ctx, "curl", "--silent", "--show-error", "--fail", "--noproxy", "*",
		"--unix-socket", socket, "--output", file, "http://engine/debug/pprof/profile?seconds="+seconds))
	return err
}

// readStages adds up the profiles in dir, each of which is named after its process.
func readStages(dir string) (map[stage]time.Duration, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	byStage := map[stage]time.Duration{}
	locks := newLockFinder(os.DirFS("."))
	for _, file := range files {
		content, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err != nil {
			return nil, err
		}
		parsed, err := profile.ParseData(content)
		if err != nil {
			return nil, fmt.Errorf("read the profile of %s: %w", file.Name(), err)
		}
		for _, sample := range parsed.Sample {
			stages, err := listStages(listFrames(sample), locks)
			if err != nil {
				return nil, err
			}
			for _, s := range stages {
				s.name = file.Name() + ": " + s.name
				byStage[s] += time.Duration(sample.Value[1]) // the first value is the number of samples
			}
		}
	}
	return byStage, nil
}
