//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"time"
)

// treeStatistics names the results of [measureTree], in their order.
var treeStatistics = []string{
	"an idle county, MB",
	"until all have arrived, s",
	"CPU for an alert at the county, µs",
	"at the city, µs",
	"at the province, µs",
	"the county's peak, MB",
	"the province's peak, MB",
}

// compareTrees prints what it costs two programs to carry an alert from a county to its province.
func compareTrees(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("tree", flag.ExitOnError)
	program := flags.String("program", "bin/fengsui", "the built program")
	earlier := flags.String("earlier", "", "the program of an earlier release")
	alerts := flags.Int("alerts", 100_000, "different alerts that the county raises")
	rounds := flags.Int("rounds", 5, "how often each program is measured")
	_ = flags.Parse(args) // it exits on an error
	if *earlier == "" || min(*alerts, *rounds) < 1 {
		return errors.New("-earlier is required, and -alerts and -rounds are at least 1")
	}
	current, released := map[string][]float64{}, map[string][]float64{}
	contestants := []struct {
		program string
		results map[string][]float64
	}{{*program, current}, {*earlier, released}}
	for round := range *rounds {
		for _, contestant := range contestants {
			progress("round %d: %s", round+1, contestant.program)
			values, err := measureTree(ctx, contestant.program, *alerts)
			if err != nil {
				return err
			}
			for i, name := range treeStatistics {
				contestant.results[name] = append(contestant.results[name], values[i])
			}
		}
	}
	fmt.Printf("%d alerts on %d cores, until the tree is quiet again. A node's figures include its child processes. "+
		"Median (range) of %d alternating rounds.\n\n", *alerts, runtime.NumCPU(), *rounds)
	fmt.Print("| | this program | the earlier release | share |\n|---|--:|--:|--:|\n")
	for _, name := range treeStatistics {
		share := computeMedian(current[name]) / computeMedian(released[name])
		fmt.Printf("| %s | %s | %s | %.2f |\n",
			name, formatSpread("%.1f", current[name]), formatSpread("%.1f", released[name]), share)
	}
	return nil
}

// measureTree floods a new tree of three sites with default settings, and returns the values of [treeStatistics].
func measureTree(ctx context.Context, program string, alerts int) ([]float64, error) {
	dir, err := os.MkdirTemp("", "tree")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	t := &tree{program: program, dir: dir}
	defer t.close()
	if err := t.start(ctx, provinceCode, cityCode, countyCode); err != nil {
		return nil, err
	}
	province, city, county := t.nodes[0], t.nodes[1], t.nodes[2]
	meter := treeMeter{tree: t, peakMegabytes: map[*node]float64{}}
	// A node gives back the memory of its start only after some seconds.
	if err := meter.waitUntilQuiet(ctx, 13*time.Second); err != nil {
		return nil, err
	}
	idleMegabytes := county.measureMegabytes()
	deliveredBefore, err := city.countDelivered(ctx, countyCode)
	if err != nil {
		return nil, err
	}

	cpuBefore := map[*node]float64{province: province.totalCPU(), city: city.totalCPU(), county: county.totalCPU()}
	began := time.Now()
	if err := t.replayProbes(ctx, 0, alerts); err != nil {
		return nil, err
	}
	err = city.waitUntil(ctx, "the alerts had reached the province", 500*time.Millisecond, func() bool {
		meter.recordPeaks()
		delivered, err := city.countDelivered(ctx, countyCode)
		return err == nil && delivered-deliveredBefore >= alerts
	})
	if err != nil {
		return nil, err
	}
	seconds := time.Since(began).Seconds()
	if err := meter.waitUntilQuiet(ctx, 0); err != nil {
		return nil, err
	}
	values := []float64{idleMegabytes, seconds}
	for _, n := range []*node{county, city, province} {
		values = append(values, (n.totalCPU()-cpuBefore[n])*1e6/float64(alerts))
	}
	return append(values, meter.peakMegabytes[county], meter.peakMegabytes[province]), nil
}

// treeMeter watches the processes of a tree.
type treeMeter struct {
	tree          *tree
	peakMegabytes map[*node]float64
}

func (m treeMeter) recordPeaks() {
	for _, n := range m.tree.nodes {
		m.peakMegabytes[n] = max(m.peakMegabytes[n], n.measureMegabytes())
	}
}

// waitUntilQuiet waits at least minWait, and until all nodes together have used little CPU time for five seconds.
func (m treeMeter) waitUntilQuiet(ctx context.Context, minWait time.Duration) error {
	const (
		interval      = 250 * time.Millisecond
		quietSamples  = 20
		maxCPUSeconds = 0.5
	)
	earliest := time.Now().Add(minWait)
	var totals []float64
	return m.tree.bottom().waitUntil(ctx, "the tree was quiet", interval, func() bool {
		m.recordPeaks()
		var total float64
		for _, n := range m.tree.nodes {
			total += n.totalCPU()
		}
		totals = append(totals, total)
		first := len(totals) - 1 - quietSamples
		return first >= 0 && total-totals[first] < maxCPUSeconds && time.Now().After(earliest)
	})
}

// measureMegabytes returns the private memory of the node and its child processes.
func (n *node) measureMegabytes() float64 {
	own, children := processMemory(strconv.Itoa(n.cmd.Process.Pid))
	return float64(own+children) / 1e6
}

// countDelivered returns how many records of a site the node has delivered to its parent.
func (n *node) countDelivered(ctx context.Context, origin string) (int, error) {
	var balance struct {
		Streams []struct {
			Origin    string
			Delivered int
		} `json:"lanes"`
	}
	err := n.call(ctx, &balance, "ledger", "reconcile")
	delivered := 0
	for _, stream := range balance.Streams {
		if stream.Origin == origin {
			delivered += stream.Delivered
		}
	}
	return delivered, err
}
