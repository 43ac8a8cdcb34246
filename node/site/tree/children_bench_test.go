//go:build linux

package tree_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"fengsui/federation/task"
)

const (
	childrenMax    = 4000 // a node holds 4 096 connections
	idleFor        = 10 * time.Second
	blockListLimit = 5 * time.Second

	childrenGCPercent = 200 // of the children's process alone
)

// sizesOf reads a rising list such as "100,400". One number stands for a quarter of it and itself, unless a comma
// follows.
func sizesOf(text string) (sizes []int, _ error) {
	last := 0
	for i, word := range strings.Split(strings.TrimSuffix(text, ","), ",") {
		n, err := strconv.Atoi(strings.TrimSpace(word))
		if err != nil || n <= last || n > childrenMax {
			return nil, fmt.Errorf("CHILDREN: size %d is %q, want a number from %d to %d", i+1, word, last+1,
				childrenMax)
		}
		sizes, last = append(sizes, n), n
	}
	if !strings.Contains(text, ",") && last >= 4 {
		return []int{last / 4, last}, nil
	}
	return sizes, nil
}

// results is a table with a column for each size.
type results struct {
	names []string
	cells map[string][]string
}

func (r *results) add(name, format string, args ...any) {
	if r.cells[name] == nil {
		r.names = append(r.names, name)
	}
	r.cells[name] = append(r.cells[name], fmt.Sprintf(format, args...))
}

func (r *results) print() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	for _, name := range r.names {
		fmt.Fprintf(w, "%s\t%s\n", name, strings.Join(r.cells[name], "\t"))
	}
	w.Flush()
}

// measure returns how long f took, and what the parent used meanwhile and holds after it. With PROFILES, the parent
// writes its profiles to that directory.
func (p *province) measure(name string, f func()) (time.Duration, usage) {
	profile := os.Getenv("PROFILES")
	if profile != "" {
		profile = must(filepath.Abs(filepath.Join(profile, name)))(p.t)
	}
	before, began := p.usage(profile), time.Now()
	f()
	took, u := time.Since(began), p.usage("")
	u.CPU, u.Allocations = u.CPU-before.CPU, u.Allocations-before.Allocations
	return took.Round(time.Millisecond), u
}

func TestBenchChildren(t *testing.T) {
	if os.Getenv("CHILDREN") == "" {
		t.Skip("a benchmark: make bench NAME=children")
	}
	sizes := must(sizesOf(os.Getenv("CHILDREN")))(t)
	p, r := newProvince(t), &results{cells: map[string][]string{}}
	defer r.print()
	defer debug.SetGCPercent(debug.SetGCPercent(childrenGCPercent))
	for _, size := range sizes {
		step := func(name, what string, children int, f func()) (time.Duration, usage) {
			before := must(ownUsage())(t)
			took, u := p.measure(fmt.Sprint(name, "-", size), f)
			simulation := must(ownUsage())(t).CPU - before.CPU
			t.Logf("%d children: %s: %v", size, name, took)
			r.add(what, "%v", took)
			r.add("  "+name+": cores used by the parent, and by the children", "%.2f, %.2f",
				u.CPU.Seconds()/took.Seconds(), simulation.Seconds()/took.Seconds())
			r.add("  "+name+": the parent's CPU and allocations for each child", "%v, %d",
				(u.CPU / time.Duration(children)).Round(time.Microsecond), u.Allocations/uint64(children))
			return took, u
		}
		r.add("children", "%d", size)
		step("enrol", "the new ones enrol and connect", size-len(p.children), func() { p.grow(size) })
		p.awaitLinks("online")
		runtime.GC() // real children do not all collect their garbage at once, in the middle of a step

		_, u := step("idle", "heartbeats alone, for", size, func() { task.Sleep(t.Context(), idleFor) })
		r.add("  the parent's memory and goroutines", "%d MB, %d", u.Resident>>20, u.Goroutines)

		for _, count := range []int{blockedCount / 10, blockedCount} {
			var apply func()
			reached, _ := step(fmt.Sprint("policy", count),
				fmt.Sprintf("a block list of %d addresses reaches all", count), size, func() { apply = p.block(count) })
			step(fmt.Sprint("reports", count), fmt.Sprintf("all report the %d as applied", count), size, func() {
				apply()
				p.until("reports", p.pollEvery(), p.applied)
			})
			if reached >= blockListLimit {
				t.Errorf("%d children: %d addresses took %v, want less than %v", size, count, reached, blockListLimit)
			}
			task.Sleep(t.Context(), idleFor/2) // links that fell silent are dialled again
		}

		step("query", "a query is answered by all", size, func() { check(t, p.ask()) })

		_, u = step("reconnect",
			fmt.Sprintf("all reconnect at once, and deliver %d alerts each", backlogBatches*batchAlerts), size, p.cut())
		r.add("  the parent's memory", "%d MB", u.Resident>>20)
		r.add("  alerts at the parent: none lost, none twice", "%d", p.reconcile())
	}
}
