package integration

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"fengsui/cascade/ferry/ferrytest"
	"fengsui/deploy/faultnet"
)

// outcome is what happened in one simulated tree.
type outcome struct {
	Seed      uint64        `json:"seed"`
	Fault     string        `json:"fault,omitempty"` // "" when all held that must hold
	Simulated time.Duration `json:"simulated"`
	CPU       time.Duration `json:"cpu"`

	faultnet.Tally
	hardwareTally
	eventTally
	hostTally
	decisionTally
	rollBackTally
	Claims claimTally       `json:"claims,omitempty"`
	Files  ferrytest.Faults `json:"link_of_files"`

	Detected int `json:"detected"`
	Top      int `json:"top"` // alerts at the topmost site in the end
	Lost     int `json:"lost"`
	Doubled  int `json:"doubled"`
}

// count compares what the detectors raised with what the topmost site has.
func (o *outcome) count(s *sim, top *simNode) {
	o.Detected = s.raised
	for origin, raised := range s.expect {
		have, err := top.alerts(origin)
		if err != nil {
			s.t.Error(err)
			return
		}
		o.Top += len(have)
		once := len(slices.Compact(have))
		o.Doubled += len(have) - once
		o.Lost += len(raised) - once
	}
}

// append adds the outcome to a file of such lines; "" is none.
func (o *outcome) append(t *testing.T, file string) {
	if file == "" {
		return
	}
	line, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.Write(append(line, '\n')); err != nil {
		t.Fatal(err)
	}
}

// processorTime is what this process has used, and what it has waited for.
func processorTime(t *testing.T) time.Duration {
	t.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// forest is many trees, played by processes of their own: a bubble that hangs or panics ends its process.
type forest struct {
	t    *testing.T
	test string // that plays a tree
	file string // of outcomes
	disk string
}

// perProcess is how many trees a process plays. What it leaves behind ends with it.
const perProcess = 25

// TestForest plays FENGSUI_SEEDS trees from FENGSUI_SEED on, and says what happened in them. With a file FENGSUI_TREES
// it goes on where it stopped. FENGSUI_STORY is Trees or Claims.
func TestForest(t *testing.T) {
	count, many := number(t, "FENGSUI_SEEDS")
	if !many {
		t.Skip("plays many trees: make simulate")
	}
	first, _ := number(t, "FENGSUI_SEED")
	first = max(first, 1)
	f := &forest{
		t:    t,
		test: "Test" + cmp.Or(os.Getenv("FENGSUI_STORY"), "Trees"),
		file: cmp.Or(os.Getenv("FENGSUI_TREES"), filepath.Join(t.TempDir(), "trees")),
		disk: memoryDisk(t),
	}
	ranges := make(chan [2]uint64)
	var wg sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for r := range ranges {
				f.play(r[0], r[1])
			}
		})
	}
	for seed := first; seed < first+count; seed += perProcess {
		ranges <- [2]uint64{seed, min(seed+perProcess, first+count)}
	}
	close(ranges)
	wg.Wait()
	summarise(t.Output(), f.outcomes(first, first+count))
}

// memoryDisk is a folder that lies in memory where the machine has one: a simulated minute must not wait for a real
// disk.
func memoryDisk(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "fengsui")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// play plays the seeds from next to before end that have no outcome yet.
func (f *forest) play(next, end uint64) {
	for {
		for known := f.outcomes(next, end); next < end && known[next] != nil; {
			next++
		}
		if next == end {
			return
		}
		out, err := f.process(next, end)
		if err == nil {
			continue
		}
		f.t.Errorf("trees %d to %d: %v\n%s%.16384s", next, end-1, err, listClockStoppers(string(out)), out)
		known := f.outcomes(next, end)
		for next < end && known[next] != nil {
			next++
		}
		// A tree that has just failed may have ended the process itself.
		if previous := known[next-1]; next < end && (previous == nil || previous.Fault == "") {
			(&outcome{Seed: next, Fault: describeCrash(string(out))}).append(f.t, f.file)
		}
	}
}

// listClockStoppers returns the goroutines of a dump that keep a bubble's clock from advancing, such as one that waits
// for a mutex. Among thousands of others they would be cut off.
func listClockStoppers(output string) string {
	var stoppers strings.Builder
	for stack := range strings.SplitSeq(output, "\n\n") {
		heading, _, _ := strings.Cut(stack, "\n")
		if strings.Contains(heading, "synctest bubble") && !strings.Contains(heading, "(durable)") {
			stoppers.WriteString(stack + "\n\n")
		}
	}
	return stoppers.String()
}

// describeCrash returns the runtime's message and the first place in our code, from the output of a process.
func describeCrash(output string) string {
	message := regexp.MustCompile(`(?m)^(panic|fatal error): .*`).FindString(output)
	if message == "" {
		return "the process ended"
	}
	_, stack, _ := strings.Cut(output, message)
	return message + " at " + regexp.MustCompile(`fengsui/\S+\.go:\d+`).FindString(stack)
}

func TestDescribeCrashNamesTheCauseAndThePlace(t *testing.T) {
	const output = `an earlier line about fengsui/node/node.go:1
fatal error: concurrent map writes

goroutine 7 [running]:
internal/runtime/maps.fatal()
	runtime/panic.go:1181 +0x18
fengsui/node/site.run()
	fengsui/node/site/run.go:142 +0x30
`
	if got, want := describeCrash(output), "fatal error: concurrent map writes at fengsui/node/site/run.go:142"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// process plays seeds in one process with one thread: goroutines of a bubble run in turns anyway.
func (f *forest) process(first, end uint64) ([]byte, error) {
	cmd := exec.CommandContext(f.t.Context(), os.Args[0], "-test.run", "^"+f.test+"$", "-test.timeout", "30m")
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=400", "TMPDIR="+f.disk, "FENGSUI_TREES="+f.file,
		"FENGSUI_SEED="+strconv.FormatUint(first, 10), "FENGSUI_SEEDS="+strconv.FormatUint(end-first, 10))
	return cmd.CombinedOutput()
}

// outcomes reads the file's lines for the seeds from first to before end.
func (f *forest) outcomes(first, end uint64) map[uint64]*outcome {
	list := map[uint64]*outcome{}
	text, err := os.ReadFile(f.file)
	if err != nil && !os.IsNotExist(err) {
		f.t.Error(err)
	}
	for lines := bufio.NewScanner(bytes.NewReader(text)); lines.Scan(); {
		o := new(outcome)
		if err := json.Unmarshal(lines.Bytes(), o); err != nil {
			f.t.Errorf("%s: %v", f.file, err)
		}
		if o.Seed >= first && o.Seed < end {
			list[o.Seed] = o
		}
	}
	return list
}

// summarise prints what happened in all trees together.
func summarise(w io.Writer, trees map[uint64]*outcome) {
	sum := outcome{Claims: claimTally{}}
	var failed []uint64
	for seed, o := range trees {
		if o.Fault != "" {
			failed = append(failed, seed)
		}
		sum.Simulated += o.Simulated
		sum.CPU += o.CPU
		sum.Cuts += o.Cuts
		sum.Impaired += o.Impaired
		sum.Stops += o.Stops
		sum.Deaths += o.Deaths
		sum.Wiped += o.Wiped
		sum.Shared += o.Shared
		sum.Observed += o.Observed
		sum.Restores += o.Restores
		sum.Joins += o.Joins
		sum.Hosts += o.Hosts
		sum.Decisions += o.Decisions
		sum.Detected += o.Detected
		sum.Top += o.Top
		sum.Lost += o.Lost
		sum.Doubled += o.Doubled
		sum.hardwareTally.add(o.hardwareTally)
		sum.decisionTally.add(o.decisionTally)
		sum.rollBackTally.add(o.rollBackTally)
		sum.Files.Add(o.Files)
		sum.Claims.add(o.Claims)
	}
	slices.Sort(failed)
	fmt.Fprintf(w, "%d trees of sites, %.1f simulated hours, %.2f s of processor time a tree\n", len(trees),
		sum.Simulated.Hours(), sum.CPU.Seconds()/float64(max(len(trees), 1)))
	fmt.Fprintf(w,
		"%d links cut, %d times all links slow, lossy or disordered, %d nodes stopped, %d killed, %d came back with an unreadable state\n",
		sum.Cuts, sum.Impaired, sum.Stops, sum.Deaths, sum.Wiped)
	fmt.Fprintf(w, "%d disks hung, %d slow, %d processes paused, %d links cut in one direction\n",
		sum.HungDisks, sum.SlowDisks, sum.Pauses, sum.OneWayCuts)
	if len(sum.Claims) > 0 {
		sum.Claims.print(w)
	} else {
		printDeliveries(w, &sum)
	}
	fmt.Fprintf(w, "%d trees failed %v\n", len(failed), failed)
	// The causes come last, because a failed check is often shown by the end of its output.
	for _, seed := range failed {
		fmt.Fprintf(w, "tree %d: %s\n", seed, trees[seed].Fault)
	}
}

func printDeliveries(w io.Writer, sum *outcome) {
	fmt.Fprintf(w, "%d indicators shared, %d observations written, %d counties restored, %d joined late\n", sum.Shared,
		sum.Observed, sum.Restores, sum.Joins)
	fmt.Fprintf(w, "%d hosts infected, %d decisions made on them\n", sum.Hosts, sum.Decisions)
	fmt.Fprintf(w, "%d policies issued, %d more versions refused, %d indicators added; %d withdrawn\n",
		sum.Issued, sum.RefusedVersions, sum.Indicators, sum.Withdrawn)
	fmt.Fprintf(w, "%d orders given, %d more refused, %d lifted; %d calls with an unknown outcome\n",
		sum.Orders, sum.RefusedOrders, sum.Lifted, sum.Unanswered)
	fmt.Fprintf(w, "%d histories of triage overflowed, %d firewalls had too little room in the end\n", sum.FullHistories, sum.FullFirewalls)
	fmt.Fprintf(w, "%d provinces, %d cities and %d counties went back in time, %d of them to an old copy: "+
		"they forgot %d decisions, of which %d had never left\n",
		sum.ProvincesBack, sum.CitiesBack, sum.CountiesBack, sum.OldCopies, sum.Forgotten, sum.NeverLeft)
	files := sum.Files
	fmt.Fprintf(w, "%d files: %d lost, %d doubled, %d cut off, %d copied slowly, %d reordered, %d renamed, %d altered; "+
		"%d stray files\n", files.Carried, files.Lost, files.Doubled, files.CutOff, files.Slow, files.Late, files.Renamed,
		files.Altered, files.Strays)
	fmt.Fprintf(w, "%d alerts detected, %d at the topmost site: %d lost, %d doubled\n", sum.Detected, sum.Top,
		sum.Lost, sum.Doubled)
}
