//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"time"
)

// ringBytes is the size of every contestant's capture ring. It holds about 4 % of the packets of a trial.
const ringBytes = 64 << 20

// counters holds a contestant's counters since its start.
type counters struct {
	read, dropped uint64 // packets
	shed          uint64 // events, alerts or data of flows that were left out under load
	alerts        uint64
	overloaded    bool // it is shedding load now; that lasts at least ten seconds
}

// lostSince reports whether anything was dropped or shed after the earlier reading.
func (c counters) lostSince(earlier counters) bool {
	return c.dropped > earlier.dropped || c.shed > earlier.shed || c.overloaded
}

// liveTarget is a contestant (a program under test) that captures on its own link.
type liveTarget struct {
	*process
	name, sendLink, dir string
	count               func() (counters, error)
	// isStoreCurrent reports whether the events so far become searchable within storeLagMax. It is nil for a contestant
	// that writes its events itself, before it reads the next packet.
	isStoreCurrent func() (bool, error)
	// restart returns when the contestant inspects packets again. It is nil for `fengsui detect`.
	restart func() error
}

// close stops the contestant, and removes its files and its link.
func (l *liveTarget) close(ctx context.Context) {
	if l.process != nil {
		l.stop()
	}
	// What cannot be removed now goes with the benchmark's directory and namespace.
	_ = os.RemoveAll(l.dir)
	_ = runIPCommand(ctx, "link", "delete", l.sendLink)
}

// liveContestants returns the selected contestants that can capture. To save time, a node without built-in detection
// runs only if the one with it is not selected.
func (b *bench) liveContestants() (contestants []string) {
	for _, contestant := range []string{withNode, withBuiltin, withDetect, withSuricata} {
		notInstalled := contestant == withSuricata && b.suricata == nil
		superseded := contestant == withNode && b.isSelected(withBuiltin)
		if b.isSelected(contestant) && !notInstalled && !superseded {
			contestants = append(contestants, contestant)
		}
	}
	return contestants
}

// listen creates a veth pair and starts a contestant on one end.
func (b *bench) listen(ctx context.Context, contestant string, mtu int) (*liveTarget, error) {
	l := &liveTarget{name: contestant, sendLink: "to-" + contestant}
	captureLink := "at-" + contestant
	if err := addVeth(ctx, l.sendLink, captureLink, mtu); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(b.dir, contestant)
	if err != nil {
		return nil, err
	}
	l.dir = dir
	switch contestant {
	case withDetect:
		err = b.listenDetect(ctx, l, dir, captureLink)
	case withSuricata:
		err = b.listenSuricata(ctx, l, dir, captureLink, mtu)
	default:
		err = b.listenNode(ctx, l, captureLink)
	}
	if err == nil {
		err = l.waitUntilIdle(ctx)
	}
	if err != nil {
		l.close(ctx)
		return nil, err
	}
	return l, nil
}

func addVeth(ctx context.Context, out, in string, mtu int) error {
	// Disable IPv6. Otherwise the kernel answers router advertisements in the capture, and its packets distort the
	// counts. The error is ignored, because the file is absent on a system without IPv6.
	_ = os.WriteFile("/proc/sys/net/ipv6/conf/default/disable_ipv6", []byte("1"), 0o600)
	if err := runIPCommand(ctx, "link", "add", out, "type", "veth", "peer", "name", in); err != nil {
		return err
	}
	for _, end := range []string{out, in} { // without an address, the interface sends no packets of its own
		if err := runIPCommand(ctx, "link", "set", end, "mtu", strconv.Itoa(mtu), "addrgenmode", "none"); err != nil {
			return err
		}
		if err := runIPCommand(ctx, "link", "set", end, "up"); err != nil {
			return err
		}
	}
	return nil
}

func (b *bench) listenDetect(ctx context.Context, l *liveTarget, dir, in string) error {
	// The command logs its statistics every second, and l.count reads them from that log. eve is its alert output.
	cmd, eve, err := b.detectCommand(ctx, dir, "--interface", in, "--stats", "1",
		"--workers", strconv.Itoa(b.workers), "--ring", strconv.Itoa(ringBytes))
	if err != nil {
		return err
	}
	defer eve.Close()
	l.process, err = start(cmd, dir)
	if err != nil {
		return err
	}
	l.count = func() (counters, error) {
		logText := l.readLog()
		return counters{
			read:    lastNumber(logText, ", packets"),
			dropped: lastNumber(logText, "dropped by kernel"),
			alerts:  lastNumber(logText, ", alerts"),
		}, nil
	}
	return l.waitForLog(ctx, "stats: ", nil)
}

func (b *bench) listenSuricata(ctx context.Context, l *liveTarget, dir, in string, mtu int) (err error) {
	// Give Suricata a ring of ringBytes. It sizes its ring in frames of the largest size, each with a header.
	const blockBytes, headerBytes = 1 << 20, 128
	const vlanTagsBytes = 8
	frame := mtu + ethernetBytes + vlanTagsBytes
	framesPerBlock := blockBytes / (frame + headerBytes)
	const blocks = ringBytes / blockBytes
	ringFrames := framesPerBlock*blocks - 1
	args := []string{"--af-packet=" + in, "--runmode", "workers", "--set", "default-packet-size=" + strconv.Itoa(frame)}
	for _, setting := range []string{
		"interface=" + in, "threads=" + strconv.Itoa(b.workers), "tpacket-v3=yes", "defrag=no", "block-size=" + strconv.Itoa(blockBytes),
		"ring-size=" + strconv.Itoa(ringFrames),
	} {
		args = append(args, "--set", "af-packet.0."+setting)
	}
	l.count = func() (counters, error) {
		// kernel_packets includes the dropped packets.
		all := suricataCounter(dir, "capture.kernel_packets")
		dropped := min(all, suricataCounter(dir, "capture.kernel_drops"))
		c := counters{read: all - dropped, dropped: dropped, alerts: suricataCounter(dir, "detect.alert")}
		for _, name := range []string{"tcp.segment_memcap_drop", "tcp.ssn_memcap_drop", "flow.memcap"} {
			c.shed += suricataCounter(dir, name)
		}
		return c, nil
	}
	l.restart = func() (err error) {
		l.stop()
		l.process, err = b.suricata.start(ctx, dir, args...)
		return err
	}
	l.process, err = b.suricata.start(ctx, dir, args...)
	return err
}

func (b *bench) listenNode(ctx context.Context, l *liveTarget, in string) error {
	n, err := b.startNode(ctx, l.name == withBuiltin)
	if err != nil {
		return err
	}
	l.process = n.process
	l.dir = n.data
	l.count = func() (counters, error) {
		s, err := n.status(ctx)
		c := counters{shed: s.shed() + s.Load.Evictions, alerts: s.Pipeline.Alerts, overloaded: s.Load.Level > 0}
		for _, source := range s.Capture {
			c.read += source.Packets
			c.dropped += source.Dropped
		}
		return c, err
	}
	l.restart = func() error {
		err := n.restart(ctx)
		l.process = n.process
		return err
	}
	l.isStoreCurrent = func() (bool, error) { return n.isStoreCurrent(ctx) }
	return n.call(ctx, nil, "capture", "add", in, fmt.Sprint("workers=", b.workers), fmt.Sprint("ring=", ringBytes))
}

// storeLagMax is how far a node's event store may be behind at the end of a trial. The store hides the rows of the last
// second from searches in any case.
const storeLagMax = 3 * time.Second

// isStoreCurrent reports whether a search finds all events so far within storeLagMax. Otherwise the node has kept up
// only by leaving them in its journal, which it could not do for ever.
func (n *node) isStoreCurrent(ctx context.Context) (bool, error) {
	deadline := time.Now().Add(storeLagMax)
	status, err := n.status(ctx)
	if err != nil {
		return false, err
	}
	current := false
	err = n.waitUntil(ctx, "its events were searchable", 500*time.Millisecond, func() bool {
		late := time.Now().After(deadline)
		found, err := n.countSearchable(ctx, "events")
		current = !late && err == nil && found >= status.Events.Taken
		return current || late
	})
	return current, err
}
