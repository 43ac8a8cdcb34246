//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// restart measures for how long a restart leaves the packets of a live link uninspected.
func (b *bench) restart(ctx context.Context) error {
	const mtu = 1500
	contestants := slices.DeleteFunc(b.liveContestants(), func(name string) bool { return name == withDetect })
	var targets []*liveTarget
	// The first start also fills Suricata's cache.
	for _, contestant := range contestants {
		target, err := b.listen(ctx, contestant, mtu)
		if err != nil {
			return err
		}
		defer target.close(ctx)
		targets = append(targets, target)
	}
	seconds := map[string][]float64{}
	for round := range b.rounds {
		for _, target := range targets {
			progress("restart, round %d: %s", round+1, target.name)
			began := time.Now()
			if err := target.restart(); err != nil {
				return err
			}
			seconds[target.name] = append(seconds[target.name], time.Since(began).Seconds())
			if err := target.waitUntilIdle(ctx); err != nil {
				return err
			}
		}
	}
	fmt.Print("\nSeconds from the signal to stop until the restarted program captures with all its rules.\n\n" +
		"| contestant | seconds | Suricata ÷ it |\n|---|---|---|\n")
	for _, contestant := range contestants {
		fmt.Printf("| %s | %s | %s |\n", b.label(contestant), formatSpread("%.1f", seconds[contestant]),
			formatSpread("%.2f", divideRounds(seconds[withSuricata], seconds[contestant])))
	}
	return nil
}

// restart returns once the node captures with as many signatures as before.
func (n *node) restart(ctx context.Context) error {
	before, err := n.status(ctx)
	if err != nil {
		return err
	}
	n.stop()
	if err := n.run(ctx); err != nil {
		return err
	}
	return n.waitUntil(ctx, "it captured again", 200*time.Millisecond, func() bool {
		s, err := n.status(ctx)
		return err == nil && s.Detection.Signatures == before.Detection.Signatures &&
			len(s.Capture) == 1 && s.Capture[0].State == before.Capture[0].State
	})
}

// runsPerRound is how often a short command runs for one measurement.
const runsPerRound = 20

// commands compares the CPU time of two short commands with that of an earlier release. Both call the same node.
func (b *bench) commands(ctx context.Context) error {
	if b.earlier == "" {
		return errors.New("-earlier must name the program of an earlier release")
	}
	n, err := b.startNodeWithoutRules(ctx, true)
	if err != nil {
		return err
	}
	defer n.close()
	fmt.Print("\nMilliseconds of CPU time for one command.\n\n| command | this program | the earlier one | ratio |\n|---|---|---|---|\n")
	for _, line := range []string{"node status", "__complete node s"} {
		own, earlier := make([]float64, b.rounds), make([]float64, b.rounds)
		for run := range b.rounds * runsPerRound {
			ownCPU, ownErr := n.measureCommand(ctx, b.program, line)
			earlierCPU, earlierErr := n.measureCommand(ctx, b.earlier, line)
			if err := errors.Join(ownErr, earlierErr); err != nil {
				return err
			}
			own[run/runsPerRound] += 1000 * ownCPU.Seconds() / runsPerRound
			earlier[run/runsPerRound] += 1000 * earlierCPU.Seconds() / runsPerRound
		}
		fmt.Printf("| `%s` | %s | %s | %s |\n", line, formatSpread("%.0f", own), formatSpread("%.0f", earlier),
			formatSpread("%.2f", divideRounds(own, earlier)))
	}
	return nil
}

func (n *node) measureCommand(ctx context.Context, program, line string) (time.Duration, error) {
	cmd := exec.CommandContext(ctx, program, strings.Fields(line)...)
	cmd.Env = append(os.Environ(), "FENGSUI_DATA="+n.data)
	if _, err := output(cmd); err != nil {
		return 0, err
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}
