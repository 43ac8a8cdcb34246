package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// when says in which runs of .ci/run a part is run. make check-all runs every part.
type when string

const (
	prepare     when = "prepare" // in every run, also in a continued one; a failure ends the run
	always      when = "always"  // in every run
	whenChanged when = "changed" // for those of its packages that have changed, and whole in its turn
	inTurn      when = "turn"    // in its turn
	withData    when = "data"    // in its turn, on a machine that has all test data
)

// part is a group of checks that passes or fails as one. Its queues run side by side, and the checks of one queue in
// order.
type part struct {
	name   string
	when   when
	checks []check
}

func (p part) isFixed() bool { return p.when == prepare || p.when == always }

// check is one line of checksFile, and one call of make.
type check struct {
	queue     string
	target    string
	variables []string
	patterns  []string
	packages  []string // set by assignPackages
}

// ruleName returns the rule of the Makefile that a check runs: e2e-logs for make e2e NAME=logs.
func (c check) ruleName() string {
	for _, variable := range c.variables {
		if name, ok := strings.CutPrefix(variable, "NAME="); ok {
			return c.target + "-" + name
		}
	}
	return c.target
}

func parseParts(text string) ([]part, error) {
	var parts []part
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		if strings.TrimSpace(line) == "" {
			continue
		}
		p, err := parseLine(strings.Fields(line))
		if err == nil {
			parts, err = mergePart(parts, p)
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", checksFile, i+1, err)
		}
	}
	return parts, nil
}

// parseLine returns a part with one check.
func parseLine(fields []string) (part, error) {
	if len(fields) < 4 {
		return part{}, fmt.Errorf("got %d columns, want a part, when it runs, a queue and a target", len(fields))
	}
	c := check{queue: fields[2], target: fields[3]}
	for _, arg := range fields[4:] {
		switch {
		case strings.HasPrefix(arg, "./"):
			c.patterns = append(c.patterns, arg)
		case strings.Contains(arg, "="):
			c.variables = append(c.variables, arg)
		default:
			return part{}, fmt.Errorf("got %q, want VARIABLE=VALUE or ./PACKAGE", arg)
		}
	}
	// Without a name these two only print a list, so the check would always pass.
	if rule := c.ruleName(); rule == "bench" || rule == "e2e" || strings.HasSuffix(rule, "-") {
		return part{}, fmt.Errorf("%s needs a NAME", c.target)
	}
	p := part{name: fields[0], when: when(fields[1]), checks: []check{c}}
	if !slices.Contains([]when{prepare, always, whenChanged, inTurn, withData}, p.when) {
		return part{}, fmt.Errorf("got %q, want prepare, always, changed, turn or data", p.when)
	}
	if p.when == whenChanged && len(c.patterns) == 0 {
		return part{}, errors.New("a part for changed packages must name its packages")
	}
	return p, nil
}

// mergePart adds the check of a line to its part.
func mergePart(parts []part, line part) ([]part, error) {
	at := slices.IndexFunc(parts, func(p part) bool { return p.name == line.name })
	switch {
	case at < 0:
		return append(parts, line), nil
	case parts[at].when != line.when:
		return nil, fmt.Errorf("%s is %q here, and %q above", line.name, line.when, parts[at].when)
	case line.when == whenChanged:
		return nil, errors.New("a part for changed packages has only one check")
	case slices.ContainsFunc(parts[at].checks, func(c check) bool { return c.ruleName() == line.checks[0].ruleName() }):
		return nil, fmt.Errorf("%s is listed twice", line.checks[0].ruleName())
	}
	parts[at].checks = append(parts[at].checks, line.checks...)
	return parts, nil
}

// assignPackages gives each package to the first check of a target that matches it, so that a last check of "./..."
// takes all that are left. Checks with equal patterns are shards, and share their packages.
func assignPackages(parts []part, packages []string) error {
	type assignment struct{ target, pkg string }
	takenBy := map[assignment][]string{}
	for _, p := range parts {
		for i := range p.checks {
			c := &p.checks[i]
			for _, pkg := range packages {
				patterns, isTaken := takenBy[assignment{c.target, pkg}]
				if c.matchesPackage(pkg) && (!isTaken || slices.Equal(patterns, c.patterns)) {
					takenBy[assignment{c.target, pkg}] = c.patterns
					c.packages = append(c.packages, pkg)
				}
			}
			if len(c.patterns) > 0 && len(c.packages) == 0 {
				return fmt.Errorf("%s: no package with tests is left for %s", checksFile, p.name)
			}
		}
	}
	return nil
}

func (c check) matchesPackage(pkg string) bool {
	return slices.ContainsFunc(c.patterns, func(pattern string) bool {
		folder, isTree := strings.CutSuffix(pattern, "/...")
		return pkg == folder || isTree && strings.HasPrefix(pkg, folder+"/")
	})
}
