package detect

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

// benchModes names the modes in the report. Never written.
var benchModes = map[string]string{"norules": "without rules", "alerts": "rules, alerts only", "eve": "rules, full EVE"}

const benchNotes = `Each run is a process of its own, and loading the rules is not timed. HOME_NET is [192.168.0.0/16,10.0.0.0/8,172.16.0.0/12], EXTERNAL_NET is any, and
checksums are not checked. Suricata has one packet thread and uses Hyperscan. Flows, transactions and alerts allocate; other packets do not.

In unordered runs (` + "`fengsui detect --unordered`" +
	`), workers do not wait for each other where hosts share a threshold. Live capture always works that way.
`

// benchRuns lists the rows that BENCH_ONLY leaves. BENCH_HYPERSCAN names these tests built with the tag hyperscan.
func benchRuns(pcap, dir, only string) (runs []benchRun) {
	hyperscan := os.Getenv("BENCH_HYPERSCAN")
	for _, mode := range [...]string{"norules", "alerts", "eve"} {
		r := benchRun{Mode: mode, Workers: 1, Pcap: pcap}
		if mode == "eve" {
			r.Out = filepath.Join(dir, "eve.json")
		}
		two, unordered, other := r, r, r
		two.Workers, unordered.Workers, unordered.Unordered, other.Program = 2, 2, true, hyperscan
		list := []benchRun{r}
		if mode == "alerts" {
			list = append(list, two, unordered)
		}
		if hyperscan != "" && mode != "norules" {
			list = append(list, other)
		}
		for _, r := range list {
			if strings.HasPrefix(fmt.Sprint(mode, r.Workers), only) {
				runs = append(runs, r)
			}
		}
	}
	return runs
}

// label says what is special about a run.
func (r benchRun) label() string {
	switch {
	case r.Program != "":
		return ", tag hyperscan"
	case r.Unordered:
		return ", unordered"
	}
	return ""
}

// benchRow is a run's results, and Suricata's CPU time on the same work, by round.
type benchRow struct {
	benchRun
	results []benchResult
	peer    []time.Duration
}

// spreadOf gives the median and the range of a figure over the rounds.
func (r *benchRow) spreadOf(verb string, figure func(round int) float64) string {
	var values []float64
	for round := range r.results {
		values = append(values, figure(round))
	}
	slices.Sort(values)
	n := len(values)
	return fmt.Sprintf(verb+" ("+verb+"–"+verb+")", (values[(n-1)/2]+values[n/2])/2, values[0], values[n-1])
}

// benchRounds measures all rows in turn, so that a machine whose speed drifts treats them alike.
func benchRounds(t *testing.T, runs []benchRun, peer *suricata, dir string, rounds int) ([]*benchRow, error) {
	var rows []*benchRow
	for _, r := range runs {
		rows = append(rows, &benchRow{benchRun: r})
	}
	for range rounds {
		for _, r := range rows {
			if peer != nil && r.Workers == 1 && r.Mode != "norules" {
				cpu, err := peer.measure(t.Context(), dir, r.Mode, r.Pcap)
				if err != nil {
					return nil, err
				}
				r.peer = append(r.peer, cpu)
			}
			os.Remove(r.Out) //nolint:errcheck // Suricata appends to what is there
			got, err := r.child(t)
			if err != nil {
				return nil, err
			}
			os.Remove(r.Out) //nolint:errcheck // as above
			r.results = append(r.results, got)
		}
	}
	return rows, nil
}

func writeBenchTables(w io.Writer, rows []*benchRow) {
	fmt.Fprint(w,
		"| run | workers | thousand packets/s | Mbit/s | CPU s | resident MB | rules | alerts | allocations/packet |\n|---|---|---|---|---|---|---|---|---|\n")
	var ratios strings.Builder
	var single *benchRow
	for _, r := range rows {
		byWall := slices.SortedFunc(slices.Values(r.results), func(a, b benchResult) int {
			return cmp.Compare(a.Wall, b.Wall)
		})
		mid := byWall[len(byWall)/2]
		fmt.Fprintf(w, "| %s | %d%s | %s | %.0f | %s | %d | %d | %d | %.2f |\n", benchModes[r.Mode], r.Workers,
			r.label(),
			r.spreadOf("%.0f", func(i int) float64 {
				return float64(r.results[i].Packets) / 1e3 / r.results[i].Wall.Seconds()
			}),
			float64(mid.Bytes)*8/1e6/mid.Wall.Seconds(),
			r.spreadOf("%.2f", func(i int) float64 { return r.results[i].CPU.Seconds() }), mid.RSS/1e6, mid.Rules,
			mid.Alerts, float64(mid.Mallocs)/float64(mid.Packets))
		if r.peer != nil {
			fmt.Fprintf(&ratios, "| CPU time, Suricata ÷ Fengsui: %s%s | %s |\n", benchModes[r.Mode], r.label(),
				r.spreadOf("%.2f", func(i int) float64 { return r.peer[i].Seconds() / r.results[i].CPU.Seconds() }))
		}
		if r.Workers == 1 {
			single = r
		} else if single != nil && single.Mode == r.Mode {
			fmt.Fprintf(&ratios, "| packets/s, two workers ÷ one: %s%s | %s |\n", benchModes[r.Mode], r.label(),
				r.spreadOf("%.2f", func(i int) float64 {
					return single.results[i].Wall.Seconds() / r.results[i].Wall.Seconds()
				}))
		}
	}
	if ratios.Len() > 0 {
		fmt.Fprint(w, "\n| ratio within a round | |\n|---|---|\n", ratios.String())
	}
}

// benchReport measures everything and prints the tables.
func benchReport(t *testing.T, pcap string) error {
	rounds, err := strconv.Atoi(cmp.Or(os.Getenv("ROUNDS"), "5"))
	if err != nil || rounds < 1 {
		return fmt.Errorf("ROUNDS is %q: want a number from 1", os.Getenv("ROUNDS"))
	}
	dir := t.TempDir()
	peer, err := findSuricata(t.Context())
	if err != nil {
		return err
	}
	beside := ""
	if peer != nil {
		if err := peer.prepare(dir, testenv.Data(t, rulesetFile)); err != nil {
			return err
		}
		beside = "\n- peer: Suricata " + peer.version
	}
	var doc strings.Builder
	cpu, _ := exec.CommandContext(t.Context(), "sh", "-c", "grep -m1 'model name' /proc/cpuinfo | cut -d: -f2").Output()
	fmt.Fprintf(&doc,
		"# Packets a second\n\nWritten by `make bench NAME=packets`. "+
			"Figures are the median and the range of %d rounds, in which the runs take turns.\n\n"+
			"- machine:%s, %d cores, %s/%s, %s\n- rules: %s%s\n\n%s", rounds,
		strings.TrimRight(string(cpu), "\n"), runtime.NumCPU(), runtime.GOOS, runtime.GOARCH, runtime.Version(),
		filepath.Base(rulesetFile), beside, benchNotes)
	for _, c := range []struct{ pcap, title, about, only string }{
		{
			pcap,
			"Many attacks and short flows",
			"It repeats the captures of the [test data](README.md#test-data) with rewritten addresses.",
			"",
		},
		{
			os.Getenv("BENCH_MIX"),
			"The mix of an ordinary link",
			"It is generated: mostly long TLS flows, and few attacks.",
			"alerts1",
		},
	} {
		if c.pcap == "" {
			continue
		}
		digest, err := fileDigest(c.pcap)
		if err != nil {
			return err
		}
		rows, err := benchRounds(t, benchRuns(c.pcap, dir, cmp.Or(os.Getenv("BENCH_ONLY"), c.only)), peer, dir, rounds)
		if err != nil {
			return err
		}
		if len(rows) == 0 {
			return fmt.Errorf("BENCH_ONLY=%s leaves no row", os.Getenv("BENCH_ONLY"))
		}
		first := rows[0].results[0]
		fmt.Fprintf(&doc,
			"\n## %s\n\nThe capture has %d packets, %d flows and %d MB; its SHA-256 begins with %.16s.\n%s\n\n",
			c.title, first.Packets, first.Flows, first.Bytes/1e6, digest, c.about)
		writeBenchTables(&doc, rows)
	}
	fmt.Print(doc.String())
	if os.Getenv("BENCH_WRITE") == "" {
		return nil
	}
	return os.WriteFile("../../../../docs/bench-packets.md", []byte(doc.String()), 0o644)
}

func fileDigest(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close() //nolint:errcheck // opened for reading only
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}
