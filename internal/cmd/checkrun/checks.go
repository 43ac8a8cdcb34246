package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// when says in which runs a check takes part. Every check takes part in make check-all.
type when string

const (
	prepare  when = "prepare"  // in every run, also in a continued one; a failure ends the run
	always   when = "always"   // in every run
	affected when = "affected" // if the change can affect one of its subjects
	allOnly  when = "all"      // only in make check-all
)

// check is one line of checksFile. Stages run in order. Within a stage the queues run side by side, and the checks of
// one queue in order.
type check struct {
	stage    int
	queue    string
	target   string // of make
	when     when
	subjects []string // folders or files, each with everything below it
}

func parseChecks(text string) ([]check, error) {
	var checks []check
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		if strings.TrimSpace(line) == "" {
			continue
		}
		c, err := parseCheck(strings.Fields(line))
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", checksFile, i+1, err)
		}
		if slices.ContainsFunc(checks, func(other check) bool { return other.target == c.target }) {
			return nil, fmt.Errorf("%s:%d: %s is listed twice", checksFile, i+1, c.target)
		}
		if len(checks) > 0 && c.stage < checks[len(checks)-1].stage {
			return nil, fmt.Errorf("%s:%d: stage %d follows a later one", checksFile, i+1, c.stage)
		}
		checks = append(checks, c)
	}
	return checks, nil
}

func parseCheck(fields []string) (check, error) {
	if len(fields) < 4 {
		return check{}, fmt.Errorf("got %d columns, want a stage, a queue, a target and when it runs", len(fields))
	}
	stage, err := strconv.Atoi(fields[0])
	if err != nil {
		return check{}, fmt.Errorf("the stage %q is not a number", fields[0])
	}
	c := check{stage: stage, queue: fields[1], target: fields[2], when: when(fields[3]), subjects: fields[4:]}
	if !slices.Contains([]when{prepare, always, affected, allOnly}, c.when) {
		return check{}, fmt.Errorf("got %q, want prepare, always, affected or all", c.when)
	}
	if (c.when == affected) != (len(c.subjects) > 0) {
		return check{}, fmt.Errorf("%s must have subjects if it runs when affected, and none otherwise", c.target)
	}
	return c, nil
}

// selectChecks returns the checks that .ci/run runs for a change.
func selectChecks(checks []check, ch change) []check {
	return slices.DeleteFunc(slices.Clone(checks), func(c check) bool {
		return c.when == allOnly || c.when == affected && !slices.ContainsFunc(c.subjects, ch.affects)
	})
}
