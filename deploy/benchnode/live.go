//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"
)

const (
	ringBytes = 32 << 20 // Fengsui's default; Suricata gets the same
	rateStep  = 1.1
	rateMin   = 1000.0
	// countTimeout is how long a contestant may take to account for a trial's packets. Suricata's counters are up to 4
	// seconds old.
	countTimeout = 20 * time.Second
)

// counters holds a contestant's counters since its start.
type counters struct {
	read, dropped uint64 // packets
	shed          uint64 // events and alerts that were dropped under load
}

// liveTarget is a contestant (a program under test) that captures on its own link. It keeps running through all rounds.
type liveTarget struct {
	*process
	name, sendLink string
	count          func() (counters, error)
	check          func() error // called after the last round; may be nil

	startRate float64 // where the next search starts; 0 at first, for full speed
	// packetRates and mbitRates hold the highest rate without loss of each round, per second.
	packetRates, mbitRates []float64
	senderLimited          bool // the sender was the bottleneck in some round
}

// live finds the highest rate at which each contestant loses nothing.
func (b *bench) live(ctx context.Context) error {
	s, err := newSender(b.pcap, b.livePackets)
	if err != nil {
		return err
	}
	var targets []*liveTarget
	// The contestants are a Fengsui node without and with built-in detection, `fengsui detect`, and Suricata.
	for i, contestant := range []string{withNode, withBuiltin, withDetect, withSuricata} {
		notInstalled := contestant == withSuricata && b.suricata == nil
		// To save time, only one node runs: the one with built-in detection, if it was selected.
		superseded := contestant == withNode && b.isSelected(withBuiltin)
		if !b.isSelected(contestant) || notInstalled || superseded {
			continue
		}
		progress("live: starting %s", contestant)
		target, err := b.listen(ctx, contestant, strconv.Itoa(i), s.mtu)
		if err != nil {
			return err
		}
		defer target.stop()
		targets = append(targets, target)
	}
	for round := range b.rounds {
		for _, target := range targets {
			best, limited, err := highestRate(target.startRate, func(rate float64) (sendRate, float64, error) {
				return target.trial(ctx, s, b.livePackets, rate)
			})
			if err != nil {
				return fmt.Errorf("%s: %w", target.name, err)
			}
			progress("live, round %d: %s: %.0f packets/s", round+1, target.name, best.packets)
			target.startRate = best.packets
			target.packetRates = append(target.packetRates, best.packets)
			target.mbitRates = append(target.mbitRates, best.mbits)
			target.senderLimited = target.senderLimited || limited
		}
	}
	for _, target := range targets {
		if target.check != nil {
			if err := target.check(); err != nil {
				return err
			}
		}
	}
	fmt.Printf("\nThe highest rate, in steps of %.0f %%, at which the first %d packets cross a veth pair without a lost packet, event or alert. "+
		"The sender shares the cores. A ring of %d MiB and a node's journal absorb part of so short a burst, so a sustained rate is lower.\n\n"+
		"| contestant | packets/s | Mbit/s |\n|---|---|---|\n", 100*(rateStep-1), b.livePackets, ringBytes>>20)
	for _, target := range targets {
		note := ""
		if target.senderLimited {
			note = "; the sender was the limit"
		}
		fmt.Printf("| %s | %s%s | %s |\n", b.label(target.name), formatSpread("%.0f", target.packetRates), note,
			formatSpread("%.0f", target.mbitRates))
	}
	return nil
}

// highestRate finds the highest packet rate without loss. Starting at rate, it raises the rate in steps until a trial
// loses packets, or lowers it until a trial does not. If rate is 0, the first trial runs at the sender's full speed,
// and the rate that was captured then becomes the starting point.
//
// trial sends at the given rate, and returns the rate achieved and the fraction of packets captured. limited reports
// whether the sender could go no faster.
func highestRate(
	rate float64, trial func(rate float64) (sendRate, float64, error),
) (best sendRate, limited bool, err error) {
	lowering := false // set once a trial at a requested rate has lost packets
	for {
		achieved, captured, err := trial(rate)
		lostPackets := captured < 1
		hadLosslessTrial := best.packets > 0
		atFullSpeed := rate == 0
		switch {
		case err != nil:
			return sendRate{}, false, err
		// The first loss while raising the rate ends the search.
		case lostPackets && hadLosslessTrial:
			return best, false, nil
		// Start the search one step below the rate that was captured.
		case lostPackets && atFullSpeed:
			rate = max(achieved.packets*captured/rateStep, rateMin)
		case lostPackets:
			lowering = true
			rate = achieved.packets / rateStep
			if rate < rateMin {
				return sendRate{}, false, fmt.Errorf("it loses packets even at %.0f a second", achieved.packets)
			}
		// The first trial without loss while lowering the rate ends the search.
		case lowering:
			return achieved, false, nil
		// Nothing was lost, but the sender ran at full speed or missed the requested rate.
		case atFullSpeed || achieved.packets < 0.95*rate:
			return slices.MaxFunc([]sendRate{best, achieved}, func(a, b sendRate) int {
				return int(a.packets - b.packets)
			}), true, nil
		default:
			best = achieved
			rate *= rateStep
		}
	}
}

// trial sends the packets once and returns the fraction that was captured. The fraction is also below 1 if the
// contestant dropped events or alerts under load.
func (l *liveTarget) trial(
	ctx context.Context, s *sender, packets int, rate float64,
) (got sendRate, captured float64, err error) {
	before, err := l.count()
	if err != nil {
		return got, 0, err
	}
	got, err = s.send(ctx, l.sendLink, packets, rate)
	if err != nil {
		return got, 0, err
	}
	if err := l.waitUntilIdle(ctx); err != nil {
		return got, 0, err
	}
	after := before
	waitStart := time.Now()
	if waitErr := l.waitUntil(ctx, "it had counted the packets", 200*time.Millisecond, func() bool {
		after, err = l.count()
		allCounted := after.read+after.dropped >= before.read+before.dropped+uint64(packets)
		return err != nil || allCounted || time.Since(waitStart) > countTimeout
	}); waitErr != nil {
		return got, 0, waitErr
	}
	captured = float64(after.read-before.read) / float64(packets)
	if after.dropped > before.dropped || after.shed > before.shed {
		captured = min(captured, 0.999) // any value below 1 marks the trial as lossy
	}
	return got, captured, err
}

// listen creates a veth pair and starts a contestant on one end. suffix makes the names of the two ends unique.
func (b *bench) listen(ctx context.Context, contestant, suffix string, mtu int) (*liveTarget, error) {
	l := &liveTarget{name: contestant, sendLink: "send" + suffix}
	captureLink := "capture" + suffix
	if err := addVeth(ctx, l.sendLink, captureLink, mtu); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(b.dir, contestant)
	if err != nil {
		return nil, err
	}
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
	if err != nil && l.process != nil {
		l.stop()
	}
	return l, err
}

func addVeth(ctx context.Context, out, in string, mtu int) error {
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
	cmd, eve, err := b.detectCommand(ctx, dir, "--interface", in, "--stats", "1")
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
		return counters{read: lastNumber(logText, ", packets"), dropped: lastNumber(logText, "dropped by kernel")}, nil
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
		"interface=" + in, "threads=1", "tpacket-v3=yes", "defrag=no", "block-size=" + strconv.Itoa(blockBytes),
		"ring-size=" + strconv.Itoa(ringFrames),
	} {
		args = append(args, "--set", "af-packet.0."+setting)
	}
	l.count = func() (counters, error) {
		// kernel_packets includes the dropped packets.
		all := suricataCounter(dir, "capture.kernel_packets")
		dropped := min(all, suricataCounter(dir, "capture.kernel_drops"))
		return counters{read: all - dropped, dropped: dropped}, nil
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
	l.count = func() (counters, error) {
		s, err := n.status(ctx)
		c := counters{shed: s.shed()}
		for _, source := range s.Capture {
			c.read += source.Packets
			c.dropped += source.Dropped
		}
		return c, err
	}
	// Check that the node's events can be found by a query. The query may find more than were counted, because flows
	// keep timing out and produce further events.
	l.check = func() error {
		s, err := n.status(ctx)
		if err != nil {
			return err
		}
		return n.waitUntil(ctx, fmt.Sprintf("a search found its %d events", s.Events.Taken), time.Second, func() bool {
			found, err := n.countSearchable(ctx)
			return err == nil && found >= s.Events.Taken
		})
	}
	return n.call(ctx, nil, "capture", "add", in, "workers=1")
}
