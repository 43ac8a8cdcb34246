//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/deploy/benchlogs"
	"fengsui/deploy/budgets"
)

// Each load allocates many times as much as the nodes' idle work meanwhile.
const (
	budgetLogLines      = 600_000
	budgetCapturePasses = 4
)

// Alerts come in bursts, each of which is as large as the portion that the daily totals wait for. In a single flood the
// speed of the machine would decide how often they are stored, and how many alerts are left uncounted at its end.
const (
	budgetBursts      = 4
	budgetBurstAlerts = 5000
)

// budgetConfig makes the sizes of a node's tables independent of the machine. Its forwarding target reads all
// alerts but gets few, because formatting all would hide smaller costs.
const budgetConfig = `
limits:
  workers: 1
  memory: 2GiB
share:
  - type: syslog
    to: %s
    tls: false
    filter: destination.ip:10.6.8.1
`

// budgetRun measures the counts of package budgets on a county and its parent.
type budgetRun struct {
	tree           *tree
	parent, county *node
	meter          allocationMeter
	pcap           string
	forwardedBytes atomic.Int64
	violations     []error
}

// checkBudgets fails if a count of whole nodes does not fit its budget.
func checkBudgets(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("budgets", flag.ExitOnError)
	program := flags.String("program", "bin/fengsui", "the built program")
	pcap := flags.String("pcap", "", "the absolute path of a capture of ordinary traffic")
	_ = flags.Parse(args) // it exits on an error

	// The nodes inherit these. What pools keep depends on the number of processors and of collections.
	if err := errors.Join(os.Setenv("GOMAXPROCS", "2"), os.Setenv("GOGC", "100")); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "budgets")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	target, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	r := &budgetRun{
		tree: &tree{program: *program, dir: dir, extraConfig: fmt.Sprintf(budgetConfig, target.Addr())},
		pcap: *pcap,
	}
	var receiver sync.WaitGroup
	receiver.Go(func() { r.receiveForwarded(target) })
	err = r.measureAll(ctx)
	r.tree.close()
	_ = target.Close()
	receiver.Wait()
	if err == nil && r.forwardedBytes.Load() == 0 {
		err = errors.New("the nodes have forwarded no alerts, so the counts lack that work")
	}
	return errors.Join(append(r.violations, err)...)
}

// receiveForwarded discards what the nodes forward, until the listener and its connections are closed.
func (r *budgetRun) receiveForwarded(listener net.Listener) {
	var readers sync.WaitGroup
	defer readers.Wait()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		readers.Go(func() {
			received, _ := io.Copy(io.Discard, conn) // a node that stops may reset the connection
			r.forwardedBytes.Add(received)
			_ = conn.Close()
		})
	}
}

func (r *budgetRun) measureAll(ctx context.Context) error {
	if err := r.measureProgram(); err != nil {
		return err
	}
	if err := r.tree.start(ctx, cityCode, countyCode); err != nil {
		return err
	}
	r.parent, r.county = r.tree.nodes[0], r.tree.nodes[1]
	r.meter = allocationMeter{r.parent: {}, r.county: {}}
	// The alerts come last, because the nodes' recurring work grows with the alerts that they hold.
	steps := []func(context.Context) error{r.measureIdleHeap, r.measurePackets, r.measureLogLines, r.measureAlerts}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *budgetRun) checkCount(name string, count float64) {
	fmt.Printf("%-28s %14.2f\n", name, count)
	r.violations = append(r.violations, budgets.Check(name, count))
}

func (r *budgetRun) measureProgram() error {
	if runtime.GOARCH != "amd64" {
		progress("The program's size has a budget only on amd64.")
		return nil
	}
	info, err := os.Stat(r.tree.program)
	if err != nil {
		return err
	}
	r.checkCount("program-bytes", float64(info.Size()))
	return nil
}

func (r *budgetRun) measureIdleHeap(ctx context.Context) error {
	if err := r.meter.begin(ctx); err != nil {
		return err
	}
	// One more poll lets the work that follows a start end.
	if err := r.meter.waitUntilQuiet(ctx, finalQuietPolls+1, func() bool { return true }); err != nil {
		return err
	}
	heap, err := r.county.measureLiveHeap(ctx)
	if err != nil {
		return err
	}
	r.checkCount("idle-heap-bytes", heap)
	return nil
}

func (r *budgetRun) measureAlerts(ctx context.Context) error {
	if err := r.meter.begin(ctx); err != nil {
		return err
	}
	sent := 0
	for burst := range budgetBursts {
		if err := r.tree.replayProbes(ctx, sent, budgetBurstAlerts); err != nil {
			return err
		}
		sent += budgetBurstAlerts
		quietPolls := 1
		if burst == budgetBursts-1 {
			quietPolls = finalQuietPolls
		}
		haveArrived := func() bool {
			return r.meter[r.parent].computeGrowth("fengsui_upload_received_total") >= float64(sent)
		}
		if err := r.meter.waitUntilQuiet(ctx, quietPolls, haveArrived); err != nil {
			return err
		}
	}
	r.checkCount("alert-bytes-at-county", r.meter[r.county].computeWorkBytes()/float64(sent))
	r.checkCount("alert-bytes-at-parent", r.meter[r.parent].computeWorkBytes()/float64(sent))
	const decodings = "fengsui_alerts_decoded_total"
	r.checkCount("alert-decodings-at-county", r.meter[r.county].computeGrowth(decodings)/float64(sent))
	r.checkCount("alert-decodings-at-parent", r.meter[r.parent].computeGrowth(decodings)/float64(sent))
	return nil
}

func (r *budgetRun) measurePackets(ctx context.Context) error {
	capture, err := newSender(r.pcap)
	if err != nil {
		return err
	}
	packets := budgetCapturePasses * len(capture.frames)
	// No metric counts replayed packets, and --wait would make the node allocate for its answers.
	countEndedReplays := func() int { return strings.Count(r.county.readLog(), "replay has ended") }
	endedBefore := countEndedReplays()
	if err := r.meter.begin(ctx); err != nil {
		return err
	}
	err = r.county.call(ctx, nil, "capture", "replay", r.pcap, "--repeat", strconv.Itoa(budgetCapturePasses))
	if err != nil {
		return err
	}
	hasEnded := func() bool { return countEndedReplays() > endedBefore }
	if err := r.meter.waitUntilQuiet(ctx, finalQuietPolls, hasEnded); err != nil {
		return err
	}
	r.checkCount("packet-bytes", r.meter[r.county].computeWorkBytes()/float64(packets))
	return nil
}

func (r *budgetRun) measureLogLines(ctx context.Context) error {
	address, err := findFreeAddress(ctx)
	if err != nil {
		return err
	}
	err = r.county.call(ctx, nil, "input", "add", "syslog", "name=hosts", "protocol=tcp", "listen="+address)
	if err != nil {
		return err
	}
	lines := benchlogs.GenerateSyslog(budgetLogLines, time.Now())
	if err := r.meter.begin(ctx); err != nil {
		return err
	}
	haveArrived := func() bool { return r.meter[r.county].computeGrowth("fengsui_log_lines_total") >= budgetLogLines }
	// Sending takes as long as the node needs for the lines, and the polls must count that time.
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return sendSyslog(groupCtx, address, lines) })
	group.Go(func() error { return r.meter.waitUntilQuiet(groupCtx, finalQuietPolls, haveArrived) })
	if err := group.Wait(); err != nil {
		return err
	}
	r.checkCount("log-line-bytes", r.meter[r.county].computeWorkBytes()/budgetLogLines)
	return nil
}
