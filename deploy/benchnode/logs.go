//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"time"

	"fengsui/deploy/benchlogs"
)

// syslogAddress is free, because the network namespace is private.
const syslogAddress = "127.0.0.1:5514"

// crowdsecShare divides the lines that CrowdSec reads, because all would take it minutes.
const crowdsecShare = 50

// logCost holds the measurements of one run of log lines.
type logCost struct {
	cost
	// busyCores is the CPU time divided by the elapsed time, and seconds that time, until every line is searchable.
	busyCores, seconds float64
}

// logs measures the way of syslog lines into a node's event store.
func (b *bench) logs(ctx context.Context) error {
	costs := map[string][]logCost{}
	var peer *crowdsec
	var peerCPU []float64
	if b.crowdsecRoot != "" {
		var err error
		peer, err = setUpCrowdSec(ctx, b.crowdsecRoot, filepath.Join(b.dir, "crowdsec"))
		if err != nil {
			return err
		}
	}
	for round := range b.rounds {
		lines := benchlogs.GenerateSyslog(b.lines, time.Now())
		for _, contestant := range []string{withNode, withBuiltin} {
			if !b.isSelected(contestant) {
				continue
			}
			progress("logs, round %d: %s", round+1, contestant)
			result, err := b.storeLogs(ctx, contestant == withBuiltin, lines)
			if err != nil {
				return err
			}
			costs[contestant] = append(costs[contestant], result)
		}
		if peer != nil {
			progress("logs, round %d: crowdsec", round+1)
			cpu, err := peer.measure(ctx, benchlogs.GenerateSyslog(b.lines/crowdsecShare, time.Now()))
			if err != nil {
				return err
			}
			peerCPU = append(peerCPU, cpu*crowdsecShare)
		}
	}
	fmt.Printf("\n%d lines of sshd and nginx by syslog over one TCP connection. CPU seconds count until all are stored. "+
		"Lines a second and busy cores count until a search finds all.\n\n"+
		"| contestant | lines/s | busy cores | CPU seconds | in the store's engines | whole ÷ engines | CrowdSec ÷ it |\n"+
		"|---|---|---|---|---|---|---|\n", b.lines)
	for _, contestant := range []string{withNode, withBuiltin} {
		var rate, busy, cpu, storeCPU []float64
		for _, c := range costs[contestant] {
			rate = append(rate, float64(b.lines)/c.seconds)
			busy = append(busy, c.busyCores)
			cpu = append(cpu, c.cpu)
			storeCPU = append(storeCPU, c.storeCPU)
		}
		if len(rate) > 0 {
			fmt.Printf("| %s | %s | %s | %s | %s | %s | %s |\n", b.label(contestant), formatSpread("%.0f", rate),
				formatSpread("%.2f", busy), formatSpread("%.2f", cpu), formatSpread("%.2f", storeCPU),
				formatSpread("%.2f", divideRounds(cpu, storeCPU)), formatSpread("%.1f", divideRounds(peerCPU, cpu)))
		}
	}
	if peer != nil {
		fmt.Printf("\nCrowdSec, detecting only: %s CPU seconds, which is %d times those for %d lines from a file.\n",
			formatSpread("%.0f", peerCPU), crowdsecShare, b.lines/crowdsecShare)
	}
	return nil
}

// storeLogs sends the lines to a new node, and waits until they are stored.
func (b *bench) storeLogs(ctx context.Context, builtin bool, lines []byte) (result logCost, err error) {
	n, err := b.startNodeWithoutRules(ctx, builtin)
	if err != nil {
		return result, err
	}
	defer n.close()
	if err := n.call(ctx, nil, "input", "add", "syslog", "name=hosts", "protocol=tcp", "listen="+syslogAddress); err != nil {
		return result, err
	}
	if err := n.waitUntilIdle(ctx); err != nil {
		return result, err
	}
	ownBefore, storeBefore := n.cpu()
	began := time.Now()
	if err := sendSyslog(ctx, syslogAddress, lines); err != nil {
		return result, err
	}
	// Each search costs the engine some CPU time, so searching begins when the node has little left to do.
	if err := n.waitUntilIdle(ctx); err != nil {
		return result, err
	}
	err = n.waitUntil(ctx, "its logs were searchable", 200*time.Millisecond, func() bool {
		found, err := n.countSearchable(ctx, "logs")
		return err == nil && found >= uint64(b.lines)
	})
	if err != nil {
		return result, err
	}
	result.seconds = time.Since(began).Seconds()
	result.busyCores = (n.totalCPU() - ownBefore - storeBefore) / result.seconds
	// The journal keeps the lines until the engine has surely written them to disk.
	const logClass = 1
	err = n.waitUntil(ctx, "its logs were stored", 2*time.Second, func() bool {
		status, err := n.status(ctx)
		return err == nil && status.Events.Classes[logClass].Waiting == 0
	})
	own, store := n.cpu()
	result.storeCPU = store - storeBefore
	result.cpu = own - ownBefore + result.storeCPU
	return result, err
}

func sendSyslog(ctx context.Context, address string, lines []byte) error {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	_, err = conn.Write(lines)
	return errors.Join(err, conn.Close())
}
