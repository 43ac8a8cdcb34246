//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/federation/task"
)

const (
	// These are the two ends of a veth pair. Packets are sent on soakOut, and the node captures them on soakIn.
	soakOut, soakIn    = "send0", "capture0"
	packetsPerLogLine  = 100
	soakSamples        = 120
	packetCountTimeout = 2 * time.Minute
)

type soakOptions struct {
	length       time.Duration
	rate         float64 // packets a second
	growthFactor int64   // multiplies the tolerated growth of memory and files; above 1 for short runs
}

// soakLimits are the node's settings for the soak test, a long run under constant load. The limits are small, so that
// the node reaches them early. startNode replaces the prefix DATA/ with the node's data directory.
var soakLimits = []string{
	"limits.traffic_memory=16MiB", "limits.events=256MiB", "limits.free_disk=64MiB",
	"limits.raft_log=48MiB", "store.quota=128MiB", "history.quota=6MiB",
	"evidence.dir=DATA/evidence", "evidence.bytes=32MiB", "evidence.files=500", "evidence.ring=8MiB",
	"limits.observations=16MiB",
	"limits.observations_below=16MiB",
	"limits.machines=1000",
	"limits.external_addresses=2000",
	"limits.first_seen=2000",
	"limits.scenario_keys=2000", "limits.sigma_groups=500",
	"limits.rule_counters=2000", "limits.business_actors=1000", "limits.alert_groups=2000",
}

// soakBounds gives the size limit of each file or directory of the node that grows by design. Reaching these limits
// takes about an hour.
var soakBounds = map[string]int64{
	"events":   256 * mib,
	"evidence": 32 * mib,
	// This file stores observations. Its bound is the sum of limits.observations and limits.observations_below.
	"shelves.db": (16 + 16) * mib,
	"archive":    (6 + 6) * mib, // history.quota, plus a new segment until the oldest is deleted
	"store":      128 * mib,
	"state":      96 * mib,               // records that are not yet archived
	"raft":       (48 + 32 + 2*96) * mib, // limits.raft_log, a reserve, and two snapshots of "state"
}

// runSoak sends traffic and logs to a whole node, and evaluates the growth of its memory and files. It then checks the
// packet counts, the evidence of an early alert, and the node's reaction to a link failure.
func (b *bench) runSoak(ctx context.Context) error {
	packetSender, err := soakSender(b.pcap)
	if err != nil {
		return err
	}
	if err := addVeth(ctx, soakOut, soakIn, packetSender.mtu); err != nil {
		return err
	}
	n, err := b.startNode(ctx, true /* built-in detections */, soakLimits...)
	if err != nil {
		return err
	}
	defer n.close()
	if err := errors.Join(
		n.call(ctx, nil, "input", "add", "syslog", "name=hosts", "protocol=udp", "listen="+syslogAddress),
		n.call(ctx, nil, "capture", "add", soakIn, "workers=2"),
	); err != nil {
		return err
	}
	packets := int(b.soak.rate * b.soak.length.Seconds())
	var firstCritical *nodeAlert
	rate, samples, err := b.feed(ctx, n, packetSender, packets, func() {
		if firstCritical == nil { // fetch the alert early, because the small archive quota soon deletes it
			firstCritical = n.firstCritical(ctx)
		}
	})
	if err != nil {
		return n.failure(err)
	}
	// A pass is one replay of the whole capture. Each pass uses different addresses.
	fmt.Printf("%s at %.0f packets/s (%.1f Mbit/s) on %d cores, %d passes with new addresses.\n\n", b.soak.length,
		rate.packets, rate.mbits, runtime.NumCPU(), packetSender.pass)
	table, growthErr := evaluateGrowth(samples, soakBounds, b.soak.growthFactor)
	fmt.Println(table)
	return errors.Join(growthErr, n.checkPacketCounts(ctx, uint64(packets)), n.checkEvidence(ctx, firstCritical),
		n.checkLinkDown(ctx))
}

// soakSender reads one capture, or concatenates all captures in a directory.
func soakSender(path string) (*sender, error) {
	files, _ := filepath.Glob(filepath.Join(path, "*.pcap"))
	if len(files) == 0 {
		return newSender(path)
	}
	all := &sender{}
	unreadable := 0
	for _, file := range files {
		if s, err := newSender(file); err != nil {
			unreadable++
		} else {
			all.frames = append(all.frames, s.frames...)
			all.mtu = max(all.mtu, s.mtu)
		}
	}
	if len(all.frames) == 0 {
		return nil, fmt.Errorf("%s has no little-endian pcap of Ethernet", path)
	}
	progress("soak: %d packets of %d captures; %d more are no whole little-endian pcap of Ethernet, and are left out",
		len(all.frames), len(files)-unreadable, unreadable)
	return all, nil
}

// feed sends packets and logs. Meanwhile it takes samples, and calls afterSample after each.
func (b *bench) feed(
	ctx context.Context, n *node, s *sender, packets int, afterSample func(),
) (rate sendRate, samples []sample, err error) {
	group, ctx := errgroup.WithContext(ctx)
	sending, stopSending := context.WithCancel(ctx)
	defer stopSending()
	group.Go(func() (err error) {
		defer stopSending()
		rate, err = s.send(ctx, soakOut, packets, b.soak.rate)
		return err
	})
	group.Go(func() error {
		// Send one log line in the time that packetsPerLogLine packets take.
		return sendLogs(sending, time.Duration(packetsPerLogLine/b.soak.rate*float64(time.Second)))
	})
	group.Go(func() error {
		began := time.Now()
		for task.Sleep(sending, b.soak.length/soakSamples) {
			select {
			case <-n.ended:
				return errors.New("the node has ended")
			default:
			}
			usage := n.sample()
			afterSample()
			samples = append(samples, usage)
			// Report progress twelve times per run.
			if len(samples)%(soakSamples/12) == 0 {
				progress("soak, %s: node %d MiB, children %d MiB", time.Since(began).Round(time.Second),
					usage[nodeMemory]/mib, usage[childMemory]/mib)
			}
		}
		return nil
	})
	err = group.Wait()
	return rate, samples, err
}

// sendLogs sends SSH and web server log lines, each with a different client address.
func sendLogs(ctx context.Context, every time.Duration) error {
	conn, err := (&net.Dialer{}).DialContext(ctx, "udp", syslogAddress)
	if err != nil {
		return err
	}
	defer conn.Close()
	for i := 0; task.Sleep(ctx, every); i++ {
		now := time.Now()
		// Alternate between private (10.x) and public (36.x) clients after each set of three lines.
		firstOctet := byte(10)
		if (i/3)%2 == 1 {
			firstOctet = 36
		}
		from := netip.AddrFrom4([4]byte{firstOctet, byte(i >> 16), byte(i >> 8), byte(i)})
		line := [...]string{
			fmt.Sprintf("sshd 812 - - Failed password for invalid user u%d from %s port 40022 ssh2", i, from),
			fmt.Sprintf("sshd 812 - - Accepted password for clerk%d from %s port 40022 ssh2", i%500, from),
			fmt.Sprintf(`nginx - - - %s - - [%s] "GET /notice/%d HTTP/1.1" 200 512 "-" "Mozilla/5.0"`, from,
				now.Format("02/Jan/2006:15:04:05 -0700"), i),
		}[i%3]
		if _, err := fmt.Fprintf(conn, "<38>1 %s host%d %s", now.Format(time.RFC3339), i%20, line); err != nil {
			return fmt.Errorf("send a line of logs: %w", err)
		}
	}
	return nil
}

// checkPacketCounts checks that every sent packet was read or dropped, and that the node read at least half of them and
// some log lines.
func (n *node) checkPacketCounts(ctx context.Context, packets uint64) error {
	var s nodeStatus
	var err error
	began := time.Now()
	waitErr := n.waitUntil(ctx, "it had counted the packets", time.Second, func() bool {
		s, err = n.status(ctx)
		allCounted := err == nil && len(s.Capture) == 1 && s.Capture[0].Packets+s.Capture[0].Dropped >= packets
		return allCounted || time.Since(began) > packetCountTimeout
	})
	if err := cmp.Or(waitErr, err); err != nil {
		return err
	}
	if len(s.Capture) != 1 || len(s.Inputs) != 1 {
		return fmt.Errorf("the node has %d sources and %d inputs, not one of each", len(s.Capture), len(s.Inputs))
	}
	read := s.Capture[0].Packets
	dropped := s.Capture[0].Dropped
	lines := s.Inputs[0].Lines
	fmt.Printf("Packets: %d sent, %d read, %d dropped. Lines of logs: %d. Alerts: %d. Events: %d. Alerts and events shed: %d.\n",
		packets, read, dropped, lines, s.Pipeline.Alerts, s.Events.Taken, s.shed())
	switch {
	case read+dropped != packets:
		return fmt.Errorf("%d packets were sent, but %d read or dropped", packets, read+dropped)
	case read < dropped || lines == 0:
		return errors.New("the node has read less than half of the packets, or no logs: lower the rate")
	}
	return nil
}

// firstCritical returns the first critical alert that belongs to a flow. It returns nil if there is none yet or the
// query fails.
func (n *node) firstCritical(ctx context.Context) *nodeAlert {
	alerts, _ := n.alerts(ctx, "event.severity:>=critical") // the caller retries
	for _, a := range alerts {
		if a.FlowID != 0 { // skip alerts from logs and about the node itself
			return &a
		}
	}
	return nil
}

// checkEvidence checks that the packets of a, the first critical alert, can still be exported.
func (n *node) checkEvidence(ctx context.Context, a *nodeAlert) error {
	switch {
	case a == nil:
		return errors.New("the node has listed no critical alert of the traffic")
	case len(a.Metadata.Evidence) == 0:
		return fmt.Errorf("the first critical alert, %s, never had packets", a.ID)
	}
	file := filepath.Join(filepath.Dir(n.logPath), "first.pcapng")
	if err := n.call(ctx, nil, "alert", "packets", a.Metadata.Evidence[0], "--reason", "soak",
		"--out", file); err != nil {
		return fmt.Errorf("the first critical alert, %s, has lost its packets: %w", a.ID, err)
	}
	data, err := os.ReadFile(file)
	count := pcapngPackets(data)
	if err != nil || count == 0 {
		return errors.Join(fmt.Errorf("the export of the first critical alert, %s, has no packets", a.ID), err)
	}
	fmt.Printf("The first critical alert (%s, %s ago) has its %d packets.\n", a.Msg,
		time.Since(a.Detected).Round(time.Second), count)
	return nil
}

// pcapngPackets counts the enhanced packet blocks of a little-endian file.
func pcapngPackets(data []byte) (n int) {
	const (
		blockBytesMin       = 12 // the type, the length and a copy of the length
		enhancedPacketBlock = 6
	)
	le := binary.LittleEndian
	for len(data) >= blockBytesMin {
		size := int64(le.Uint32(data[4:]))
		if size < blockBytesMin || size > int64(len(data)) {
			break
		}
		if le.Uint32(data) == enhancedPacketBlock {
			n++
		}
		data = data[size:]
	}
	return n
}
