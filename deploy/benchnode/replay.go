//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/federation/task"
)

// storeFlushWait is the minimum time to wait after a replay before a node's events count as stored.
const storeFlushWait = 15 * time.Second

// cost holds the measurements of one replay.
type cost struct {
	// cpu is the CPU seconds of all processes. storeCPU is the part of it that was used by the child processes that run
	// a node's event store, which the output calls its engines. Suricata's storeCPU is that of VictoriaLogs, and is
	// not in its cpu.
	cpu, storeCPU  float64
	alerts, events uint64
}

// replay measures the CPU time that each contestant (program under test) needs for the capture file, and prints a
// table. Every contestant is restarted for each round.
//
// The contestants are a whole node (withNode), a node with the built-in detection enabled (withBuiltin), the standalone
// command `fengsui detect` (withDetect), that command with SM3 file hashing (withSM3), and Suricata.
func (b *bench) replay(ctx context.Context) error {
	contestants := slices.DeleteFunc([]string{withNode, withBuiltin, withDetect, withSM3, withSuricata},
		func(contestant string) bool {
			notInstalled := contestant == withSuricata && b.suricata == nil
			return !b.isSelected(contestant) || notInstalled
		})
	costs := map[string][]cost{}
	for _, contestant := range contestants {
		costs[contestant] = make([]cost, b.rounds)
	}
	if err := b.runReplayRounds(ctx, contestants, costs); err != nil {
		return err
	}
	fmt.Print("\nCPU seconds for the replayed capture, without start-up and the loading of rules. A node's are those of all its processes until every event is stored.\n\n" +
		"| contestant | CPU seconds | in the store's engines | ÷ `detect` | Suricata ÷ it | with VictoriaLogs ÷ it | alerts | events stored |\n" +
		"|---|---|---|---|---|---|---|---|\n")
	var peerCPU, stackCPU []float64
	for _, roundCost := range costs[withSuricata] {
		peerCPU = append(peerCPU, roundCost.cpu)
		if b.victoriaLogs != "" {
			stackCPU = append(stackCPU, roundCost.cpu+roundCost.storeCPU)
		}
	}
	for _, contestant := range contestants {
		var cpu, storeCPU, ratio, alerts, events []float64
		for round, roundCost := range costs[contestant] {
			cpu = append(cpu, roundCost.cpu)
			alerts = append(alerts, float64(roundCost.alerts))
			if roundCost.events > 0 {
				storeCPU = append(storeCPU, roundCost.storeCPU)
				events = append(events, float64(roundCost.events))
			}
			if b.isSelected(withDetect) {
				ratio = append(ratio, roundCost.cpu/costs[withDetect][round].cpu)
			}
		}
		fmt.Printf("| %s | %s | %s | %s | %s | %s | %s | %s |\n", b.label(contestant), formatSpread("%.2f", cpu),
			formatSpread("%.2f", storeCPU), formatSpread("%.2f", ratio),
			formatSpread("%.2f", divideRounds(peerCPU, cpu)), formatSpread("%.2f", divideRounds(stackCPU, cpu)),
			formatSpread("%.0f", alerts), formatSpread("%.0f", events))
	}
	// A node does at least the work of detect with SM3 file hashing, and also stores events. The sum of these two costs
	// is therefore a lower bound for the node's cost.
	if b.isSelected(withNode) && b.isSelected(withDetect) && b.isSelected(withSM3) {
		var lowerBound []float64
		for round, roundCost := range costs[withNode] {
			lowerBound = append(lowerBound, (costs[withSM3][round].cpu+roundCost.storeCPU)/costs[withDetect][round].cpu)
		}
		fmt.Printf("\nFloor for the node, (`detect` with SM3 + the store's engines) ÷ `detect`: %s\n",
			formatSpread("%.2f", lowerBound))
	}
	return nil
}

// runReplayRounds runs every contestant once per round, and fills costs. After its replay, a node is nearly idle while
// it waits for its event store to flush, so the next contestant starts during that wait.
func (b *bench) runReplayRounds(ctx context.Context, contestants []string, costs map[string][]cost) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var storing sync.WaitGroup
	for round := range b.rounds {
		for _, contestant := range contestants {
			if ctx.Err() != nil {
				break
			}
			progress("replay, round %d: %s", round+1, contestant)
			result := &costs[contestant][round]
			err := warmPageCache(b.pcap)
			if err != nil {
				fail(err)
				continue
			}
			switch contestant {
			case withDetect, withSM3:
				*result, err = b.replayDetect(ctx, b.pcap, contestant == withSM3)
			case withSuricata:
				*result, err = b.replaySuricata(ctx)
			default:
				var finish func() (cost, error)
				finish, err = b.replayNode(ctx, contestant == withBuiltin)
				if err == nil {
					storing.Go(func() {
						var err error
						*result, err = finish()
						if err != nil {
							fail(err)
						}
					})
				}
			}
			if err != nil {
				fail(err)
			}
		}
	}
	storing.Wait()
	return context.Cause(ctx)
}

// warmPageCache reads a file into the page cache, so that the first contestant does not pay for the disk reads.
func warmPageCache(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(io.Discard, f)
	return err
}

// replayNode replays the capture in a new node. finish waits until the events are stored, and stops the node.
func (b *bench) replayNode(ctx context.Context, builtin bool) (finish func() (cost, error), err error) {
	node, err := b.startNode(ctx, builtin)
	if err != nil {
		return nil, err
	}
	// cpu returns the CPU seconds of the node's own process, and those of the child processes that run its event store.
	ownBefore, storeBefore := node.cpu()
	var job struct {
		State  string
		Raised uint64
	}
	if err = node.call(ctx, &job, "capture", "replay", b.pcap, "--wait"); err == nil && job.State != "done" {
		err = fmt.Errorf("the replay is %s", job.State)
	}
	ended := time.Now()
	if err == nil {
		err = node.waitUntilIdle(ctx)
	}
	if err != nil {
		node.close()
		return nil, err
	}
	return func() (cost, error) {
		defer node.close()
		task.Sleep(ctx, storeFlushWait-time.Since(ended))
		// The store keeps separate counters for each class of events. The benchmark uses those of the first class.
		var status nodeStatus
		if err := node.waitUntil(ctx, "its events were stored", time.Second, func() bool {
			var err error
			status, err = node.status(ctx)
			return err == nil && status.Events.Classes[0].Waiting == 0
		}); err != nil {
			return cost{}, err
		}
		ownNow, storeNow := node.cpu()
		searchable, err := node.countSearchable(ctx, "events")
		stored := status.Events.Classes[0].Stored
		// The measurement is valid only if every event that the node accepted (Taken) is stored and searchable, and
		// nothing was dropped under load.
		complete := searchable == status.Events.Taken && stored == searchable && status.shed() == 0
		if err == nil && !complete {
			err = fmt.Errorf("the node took %d events, stored %d and finds %d; it shed %d events and alerts",
				status.Events.Taken, stored, searchable, status.shed())
		}
		return cost{
			cpu:      ownNow - ownBefore + storeNow - storeBefore,
			storeCPU: storeNow - storeBefore,
			alerts:   job.Raised,
			events:   searchable,
		}, err
	}, nil
}

// detectCommand prepares `fengsui detect` with the settings that a node uses. The command's EVE output goes to a file
// in dir. The caller must close the returned file.
func (b *bench) detectCommand(ctx context.Context, dir string, args ...string) (*exec.Cmd, *os.File, error) {
	eve, err := os.Create(filepath.Join(dir, "eve.json"))
	cmd := exec.CommandContext(ctx, b.program, append([]string{
		"detect",
		"--rules",
		b.rules,
		"--external-net",
		"any",
		"--checksum-validation=false",
		"--repair",
		"zero_length,vlan_mismatch,synack_first,one_direction,midstream",
		"--eve",
		"-",
	}, args...)...)
	cmd.Stdout = eve
	return cmd, eve, err
}

// replayDetect measures `fengsui detect`, without the time that it takes to load its rules. To find that time, it first
// passes an empty capture on a pipe. detect reads the pipe only after its rules are loaded, and goes on to the real
// capture when the pipe is closed.
func (b *bench) replayDetect(ctx context.Context, capture string, sm3 bool) (cost, error) {
	dir, err := os.MkdirTemp(b.dir, withDetect)
	if err != nil {
		return cost{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	args := []string{"--pcap", "-", "--pcap", capture}
	if sm3 { // detect computes SM3 only if an indicator needs it, so give it an arbitrary SM3 indicator
		list := filepath.Join(dir, "indicators")
		if err := os.WriteFile(list, []byte("sm3 "+strings.Repeat("5a", 32)+"\n"), 0o600); err != nil {
			return cost{}, err
		}
		args = append(args, "--indicators", list)
	}
	cmd, eve, err := b.detectCommand(ctx, dir, args...)
	if err != nil {
		return cost{}, err
	}
	defer eve.Close()
	pipeReader, pipeWriter, err := os.Pipe()
	if err != nil {
		return cost{}, err
	}
	defer pipeReader.Close()
	defer pipeWriter.Close()
	if err := copyHeader(pipeWriter, capture); err != nil {
		return cost{}, err
	}
	cmd.Stdin = pipeReader
	p, err := start(cmd, dir)
	if err != nil {
		return cost{}, err
	}
	err = p.waitUntil(ctx, "its rules were loaded", 20*time.Millisecond, func() bool {
		// TIOCINQ returns the number of bytes that are still in the pipe.
		unread, err := unix.IoctlGetInt(int(pipeReader.Fd()), unix.TIOCINQ)
		return err == nil && unread == 0
	})
	if err == nil {
		err = p.waitUntilIdle(ctx)
	}
	loadingCPU, _ := p.cpu()
	err = errors.Join(err, pipeWriter.Close())
	totalCPU, waitErr := p.wait()
	return cost{cpu: totalCPU - loadingCPU, alerts: lastNumber(p.readLog(), ", alerts")}, errors.Join(err, waitErr)
}

// copyHeader writes only the file header of pcap, which makes a capture without packets.
func copyHeader(to io.Writer, pcap string) error {
	f, err := os.Open(pcap)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.CopyN(to, f, pcapHeaderBytes)
	return err
}

// replaySuricata measures until Suricata logs that it has read the capture, because freeing its rules afterwards is not
// packet processing.
func (b *bench) replaySuricata(ctx context.Context) (cost, error) {
	dir, err := os.MkdirTemp(b.dir, withSuricata)
	if err != nil {
		return cost{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	p, err := b.suricata.start(ctx, dir, "--runmode", "single", "-r", b.pcap)
	if err != nil {
		return cost{}, err
	}
	loadingCPU, _ := p.cpu()
	totalCPU := loadingCPU
	err = p.waitForLog(ctx, "pcap: read ", func() {
		own, _ := p.cpu()
		totalCPU = max(totalCPU, own) // own is 0 after the process exits
	})
	_, waitErr := p.wait()
	result := cost{cpu: totalCPU - loadingCPU, alerts: suricataCounter(dir, "detect.alert")}
	if err := errors.Join(err, waitErr); err != nil || b.victoriaLogs == "" {
		return result, err
	}
	result.storeCPU, result.events, err = b.storeEVE(ctx, dir)
	return result, err
}
