//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/deploy/benchlogs"
	"fengsui/federation/task"
)

// These are the memory and the load of a small county.
const (
	countyMemoryBytes = 1_000_000_000
	countyPacketRate  = 20_000
	countyLineRate    = 2_000
)

// county runs a node under a limit on memory, and fails if it loses anything.
func (b *bench) county(ctx context.Context) error {
	packetSender, err := newSender(b.pcap)
	if err != nil {
		return err
	}
	b.cgroup, err = newCgroup(countyMemoryBytes)
	if err != nil {
		return err
	}
	defer func() {
		_ = b.cgroup.remove() // an empty cgroup does no harm
		b.cgroup = nil
	}()
	if err := addVeth(ctx, soakOut, soakIn, packetSender.mtu); err != nil {
		return err
	}
	n, err := b.startNode(ctx, true /* built-in detections */)
	if err != nil {
		return err
	}
	defer n.close()
	if err := errors.Join(
		n.call(ctx, nil, "input", "add", "syslog", "name=hosts", "protocol=tcp", "listen="+syslogAddress),
		n.call(ctx, nil, "capture", "add", soakIn),
		n.waitUntilIdle(ctx),
	); err != nil {
		return err
	}
	seconds := int(b.countyLength.Seconds())
	group, sending := errgroup.WithContext(ctx)
	group.Go(func() error {
		_, err := packetSender.send(sending, soakOut, seconds*countyPacketRate, countyPacketRate)
		return err
	})
	group.Go(func() error { return sendLinesEverySecond(sending, seconds) })
	group.Go(func() error { return n.watchMemory(sending, seconds) })
	if err := group.Wait(); err != nil {
		return err
	}
	if err := n.checkPacketCounts(ctx, uint64(seconds*countyPacketRate)); err != nil {
		return err
	}
	return n.checkNothingLost(ctx, uint64(seconds*countyLineRate))
}

func sendLinesEverySecond(ctx context.Context, seconds int) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", syslogAddress)
	if err != nil {
		return err
	}
	defer conn.Close()
	began := time.Now()
	for second := range seconds {
		task.Sleep(ctx, time.Until(began.Add(time.Duration(second)*time.Second)))
		if _, err := conn.Write(benchlogs.GenerateSyslog(countyLineRate, time.Now())); err != nil || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
	}
	return nil
}

// watchMemory prints the peak of the memory that the kernel cannot take back. It fails if the node ends.
func (n *node) watchMemory(ctx context.Context, seconds int) error {
	var peak int64
	for second := 1; second <= seconds && task.Sleep(ctx, time.Second); second++ {
		select {
		case <-n.ended:
			return n.failure(fmt.Errorf("the node has ended after %d s", second))
		default:
		}
		own, children := processMemory(strconv.Itoa(n.cmd.Process.Pid))
		peak = max(peak, own+children)
		if second%60 == 0 {
			progress("county, %d min: node %d MiB, children %d MiB", second/60, own/mib, children/mib)
		}
	}
	fmt.Printf("\nA limit of %d MB, %d packets and %d lines a second for %d s. Private memory peaks at %d MB.\n",
		countyMemoryBytes/1_000_000, countyPacketRate, countyLineRate, seconds, peak/1_000_000)
	return nil
}

// checkNothingLost checks that the node has inspected every packet, and that a search finds every event and line.
func (n *node) checkNothingLost(ctx context.Context, sentLines uint64) error {
	task.Sleep(ctx, storeFlushWait)
	status, statusErr := n.status(ctx)
	events, eventsErr := n.countSearchable(ctx, "events")
	lines, linesErr := n.countSearchable(ctx, "logs")
	if err := errors.Join(statusErr, eventsErr, linesErr); err != nil {
		return err
	}
	fmt.Printf("A search finds %d events and %d of %d lines. Flows lost data for lack of memory %d times.\n",
		events, lines, sentLines, status.Load.Evictions)
	switch {
	case status.Capture[0].Dropped > 0 || status.shed() > 0 || status.Load.Evictions > 0:
		return errors.New("the node has dropped packets or shed work")
	case lines != sentLines || events+lines < status.Events.Taken:
		return errors.New("events or lines are missing")
	}
	return nil
}
