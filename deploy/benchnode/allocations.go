//go:build linux

package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"fengsui/federation/task"
)

const (
	allocatedBytesMetric   = "go_memstats_alloc_bytes_total"
	allocationPollInterval = 2 * time.Second
	// maxIdleBytes is about three times what a node allocates between two polls, for its idle work and for the answer.
	maxIdleBytes = 4e6
	// finalQuietPolls end a measurement. They outlast the pauses of the jobs that follow new records.
	finalQuietPolls = 2
)

// nodeMetrics holds the value of each metric, summed over its labels.
type nodeMetrics map[string]float64

func parseMetrics(text string) nodeMetrics {
	metrics := nodeMetrics{}
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		if len(fields) < 2 || fields[0] == "#" {
			continue
		}
		name, _, _ := strings.Cut(fields[0], "{")
		if value, err := strconv.ParseFloat(fields[len(fields)-1], 64); err == nil {
			metrics[name] += value
		}
	}
	return metrics
}

func (n *node) readMetrics(ctx context.Context) (nodeMetrics, error) {
	text, err := n.sendRequest(ctx, "/metrics")
	return parseMetrics(text), err
}

// sendRequest calls the API on the node's local socket. It passes args to curl.
func (n *node) sendRequest(ctx context.Context, path string, args ...string) (string, error) {
	socket := filepath.Join(n.data, "fengsui.sock")
	args = append(args, "--silent", "--show-error", "--fail", "--noproxy", "*", "--unix-socket", socket)
	answer, err := output(exec.CommandContext(ctx, "curl", append(args, "http://node/api/v1"+path)...))
	return string(answer), err
}

// measureLiveHeap returns the bytes that survive a garbage collection. The node publishes only the heap size at which
// it will collect next, so the result includes a share of its stacks and global variables.
func (n *node) measureLiveHeap(ctx context.Context) (float64, error) {
	// A heap profile begins with a collection, and it takes two to empty a sync.Pool.
	for range 2 {
		_, err := n.sendRequest(ctx, "/doctor/profile",
			"--header", "Content-Type: application/json", "--data", `{"kind":"heap"}`)
		if err != nil {
			return 0, err
		}
	}
	metrics, err := n.readMetrics(ctx)
	return metrics["go_memstats_next_gc_bytes"] / (1 + metrics["go_gc_gogc_percent"]/100), err
}

// allocationAccount holds what the polls have shown about one node.
type allocationAccount struct {
	first, last nodeMetrics // of the present measurement
	polls       int         // after the first
	recentBytes float64     // allocated between the last two polls
	// These are the sums over the quiet polls of all measurements.
	idleBytes float64
	idlePolls int
}

// computeGrowth returns by how much a metric has grown during the measurement.
func (a *allocationAccount) computeGrowth(name string) float64 { return a.last[name] - a.first[name] }

// computeWorkBytes returns the allocated bytes without those of idle work, which would grow on a slower machine.
func (a *allocationAccount) computeWorkBytes() float64 {
	return a.computeGrowth(allocatedBytesMetric) - a.idleBytes/float64(a.idlePolls)*float64(a.polls)
}

// allocationMeter measures what some work makes each node allocate.
type allocationMeter map[*node]*allocationAccount

// begin starts a measurement.
func (m allocationMeter) begin(ctx context.Context) error {
	for n, account := range m {
		metrics, err := n.readMetrics(ctx)
		if err != nil {
			return n.failure(err)
		}
		account.first = metrics
		account.last = metrics
		account.polls = 0
	}
	return nil
}

// poll reports whether all nodes have been idle since the last poll. It uses allocations, because a process
// that waits for a busy processor uses little CPU time too.
func (m allocationMeter) poll(ctx context.Context) (bool, error) {
	areIdle := true
	for n, account := range m {
		metrics, err := n.readMetrics(ctx)
		if err != nil {
			return false, n.failure(err)
		}
		account.recentBytes = metrics[allocatedBytesMetric] - account.last[allocatedBytesMetric]
		account.last = metrics
		account.polls++
		areIdle = areIdle && account.recentBytes <= maxIdleBytes
	}
	return areIdle, nil
}

// waitUntilQuiet polls until hasArrived holds, and all nodes have then been idle for quietPolls in a row.
func (m allocationMeter) waitUntilQuiet(ctx context.Context, quietPolls int, hasArrived func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	for quiet := 0; quiet < quietPolls; {
		hadArrived := hasArrived()
		if !task.Sleep(ctx, allocationPollInterval) {
			return fmt.Errorf("wait until the work has arrived and the nodes are quiet: %w", context.Cause(ctx))
		}
		areIdle, err := m.poll(ctx)
		if err != nil {
			return err
		}
		if !hadArrived || !areIdle {
			quiet = 0
			continue
		}
		quiet++
		for _, account := range m {
			account.idleBytes += account.recentBytes
			account.idlePolls++
		}
	}
	return nil
}
