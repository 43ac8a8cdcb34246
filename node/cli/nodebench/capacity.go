package nodebench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"fengsui/capture/logs/syslog"
	"fengsui/deploy/benchlogs"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/resources"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/siem/eventsmod"
)

// Capacity configures RunCapacity.
type Capacity struct {
	Dir      string   // emptied afterwards by the caller
	Capture  string   // the packet capture to replay
	Rules    []byte   // signatures besides the built-in detection; may be empty
	Lines    int      // number of generated log lines
	Engine   []string // see node.Options.Engine
	Progress func(step string)
}

// CapacityResults holds the measurements of RunCapacity, and the estimates that follow from them. Each estimate
// assumes that the node has no other work.
type CapacityResults struct {
	Cores            float64 `json:"cores"`
	Signatures       int     `json:"signatures"`
	Packets          uint64  `json:"packets"`
	PacketBytes      float64 `json:"bytes_per_packet"`
	PacketMicros     float64 `json:"cpu_microseconds_per_packet"`
	PacketsPerSecond float64 `json:"packets_per_second"`
	MbitsPerSecond   float64 `json:"mbits_per_second"`
	Lines            int     `json:"lines"`
	LineMicros       float64 `json:"cpu_microseconds_per_line"`
	LinesPerSecond   float64 `json:"lines_per_second"`
}

const (
	// usableCoreShare is the share of the cores that a node can keep busy without falling behind.
	usableCoreShare = 0.7
	// kernelPacketMicros is the CPU time in which the kernel receives a live packet and copies it into the capture ring.
	// A replay does not have that cost.
	kernelPacketMicros = 1.5
	// minCapacityPackets is the smallest capture whose cost is not mostly that of starting and stopping the node.
	minCapacityPackets = 100_000
	// capacityPollInterval is long, because polling counts towards the measured CPU time.
	capacityPollInterval = 500 * time.Millisecond
)

// RunCapacity estimates how much traffic and how many logs this machine can carry. It measures the CPU time that a
// real node with built-in detection and its event store needs for each packet and each line.
func RunCapacity(ctx context.Context, b Capacity) (*CapacityResults, error) {
	read := resources.Self()
	machine, err := read()
	if err != nil {
		return nil, err
	}
	r := &CapacityResults{Cores: machine.Processors, Lines: b.Lines}
	usableMicros := 1e6 * usableCoreShare * r.Cores

	b.Progress("inspecting and storing packets")
	cpu, err := b.measureCPU(ctx, "packets", b.Rules, func(n *measuredNode) error { return b.replayCapture(ctx, n, r) })
	if err != nil {
		return nil, err
	}
	r.PacketMicros = float64(cpu.Microseconds()) / float64(r.Packets)
	r.PacketsPerSecond = usableMicros / (r.PacketMicros + kernelPacketMicros)
	r.MbitsPerSecond = r.PacketsPerSecond * r.PacketBytes * 8 / 1e6

	b.Progress("inspecting and storing logs")
	lines := benchlogs.GenerateSyslog(b.Lines, time.Now())
	cpu, err = b.measureCPU(ctx, "logs", nil, func(n *measuredNode) error { return b.sendLines(ctx, n, lines) })
	if err != nil {
		return nil, err
	}
	r.LineMicros = float64(cpu.Microseconds()) / float64(b.Lines)
	r.LinesPerSecond = usableMicros / r.LineMicros
	return r, nil
}

// measureCPU starts a node, calls feed, and returns the CPU time from then until the node has stored everything and
// stopped. The kernel reports the time of the store's engines only after they have exited.
func (b Capacity) measureCPU(
	ctx context.Context, name string, rules []byte, feed func(*measuredNode) error,
) (time.Duration, error) {
	n, err := b.startNode(ctx, name)
	if err != nil {
		return 0, err
	}
	if err := loadBenchRules(ctx, n, rules); err != nil {
		return 0, errors.Join(err, n.Stop())
	}
	before := cpuTimeWithChildren()
	if err := feed(n); err != nil {
		return 0, errors.Join(err, n.Stop())
	}
	events := moduleOf[*eventsmod.Module](n.Node)
	err = pollUntil(ctx, capacityPollInterval, func() (bool, error) { return areEventsStored(events.EventsStatus()) })
	err = errors.Join(err, n.Stop())
	return cpuTimeWithChildren() - before, err
}

// startNode starts a node with built-in detection, an event store, and a syslog input on loopback.
func (b Capacity) startNode(ctx context.Context, name string) (*measuredNode, error) {
	cfg, err := newConfig(filepath.Join(b.Dir, name), "n1")
	if err != nil {
		return nil, err
	}
	listener := &syslog.Config{Listen: "127.0.0.1:0", Protocol: syslog.TCP}
	cfg.Inputs = []config.Input{{Name: "bench", Type: "syslog", Run: listener}}
	if err := node.Init(ctx, cfg, node.InitOptions{}); err != nil {
		return nil, err
	}
	return startNode(cfg, b.Engine)
}

// loadBenchRules waits for the built-in detection, and then adds the rules to it.
func loadBenchRules(ctx context.Context, n *measuredNode, rules []byte) error {
	err := pollUntil(ctx, 50*time.Millisecond, func() (bool, error) {
		status := n.detection.Status()
		return n.Cluster.IsLeader() && status.Scenarios > 0 && status.Signatures > 0, nil
	})
	if err != nil || len(rules) == 0 {
		return err
	}
	return n.loadRules(ctx, rules)
}

func (b Capacity) replayCapture(ctx context.Context, n *measuredNode, r *CapacityResults) error {
	job, err := n.replay(ctx, b.Capture)
	if err != nil {
		return err
	}
	if job.Packets < minCapacityPackets {
		return fmt.Errorf("the capture has %d packets: an estimate needs at least %d", job.Packets, minCapacityPackets)
	}
	r.Signatures = n.detection.Status().Signatures
	r.Packets = job.Packets
	r.PacketBytes = float64(job.Bytes) / float64(job.Packets)
	return nil
}

// sendLines sends the lines to the node's syslog input, and waits until they are in its journal.
func (b Capacity) sendLines(ctx context.Context, n *measuredNode, lines []byte) error {
	var address string
	err := pollUntil(ctx, 50*time.Millisecond, func() (bool, error) {
		inputs := moduleOf[*collectormod.Module](n.Node).InputsStatus()
		if len(inputs) > 0 && len(inputs[0].Listens) > 0 {
			address = inputs[0].Listens[0]
		}
		return address != "", nil
	})
	if err != nil {
		return err
	}
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	stopWatching := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stopWatching()
	_, err = conn.Write(lines)
	if err := errors.Join(err, conn.Close()); err != nil {
		return err
	}
	return pollUntil(ctx, capacityPollInterval, func() (bool, error) {
		status := moduleOf[*eventsmod.Module](n.Node).EventsStatus()
		_, err := areEventsStored(status)
		return status.Taken >= uint64(b.Lines), err
	})
}

// areEventsStored reports whether no event waits for the store. It fails if events cannot be stored, as on a full disk.
func areEventsStored(status api.EventsStatus) (bool, error) {
	if status.Error != "" {
		return false, fmt.Errorf("store events: %s", status.Error)
	}
	return !slices.ContainsFunc(status.Classes, func(c api.EventAccount) bool { return c.Waiting > 0 }), nil
}

// cpuTimeWithChildren returns the CPU time of this process and of its children that have exited.
func cpuTimeWithChildren() (total time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var usage syscall.Rusage
		_ = syscall.Getrusage(who, &usage) // It fails only for invalid arguments.
		total += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	return total
}
