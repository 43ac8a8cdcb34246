package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
)

// chaosBudget bounds everything one of these tests waits for at a time.
const chaosBudget = 2 * time.Minute

// labConfig makes processes of this test binary. Where it has the race detector built in, the program is built without:
// these tests are about hundreds of seconds of crashes, and TestStory runs every part under the detector.
func labConfig(t *testing.T) LabConfig {
	t.Helper()
	c := LabConfig{Environ: []string{"TEST_AS_FENGSUI=1"}, Seed: 1}
	if testenv.RaceDetector {
		c.Binary = filepath.Join(t.TempDir(), "fengsui")
		build := testenv.Go(t, "build", "-ldflags", "-s -w", "-o", c.Binary, "fengsui")
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("build the program: %v: %s", err, out)
		}
	}
	return c
}

// tree is a grown lab with rules in force, traffic at hand, and watched tails.
type tree struct {
	*scenario
	t testing.TB
}

func grow(t *testing.T) *tree {
	t.Helper()
	if testing.Short() {
		t.Skip("starts eight processes")
	}
	testenv.System(t, "namespaces") // the county enforces in one
	l, err := NewLab(labConfig(t))
	if err != nil {
		t.Fatal(err)
	}
	life, cancel := context.WithCancel(context.Background())
	s := &scenario{lab: l, out: newPrinter(t.Output(), true, os.Getenv), watcher: newWatcher(), opts: Options{}}
	t.Cleanup(func() {
		if t.Failed() {
			for _, n := range l.Nodes {
				t.Logf("log of %s:", n.ID())
				for _, line := range n.LogTail() {
					t.Log("  " + line)
				}
			}
		}
		cancel()
		s.wg.Wait()
		noRaces(t, l)
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	tr := &tree{s, t}
	ctx, stop := context.WithTimeout(life, chaosBudget)
	defer stop()
	tr.must(s.prepare())
	tr.must(s.start(ctx))
	tr.must(s.startTails(life, ctx))
	tr.must(s.issueRulesStep(ctx))
	return tr
}

// noRaces looks for what the race detector wrote into the processes' logs.
func noRaces(t *testing.T, l *Lab) {
	t.Helper()
	for _, n := range l.Nodes {
		b, err := os.ReadFile(n.logPath)
		if err != nil {
			t.Errorf("log of %s: %v", n.ID(), err)
		}
		if i := bytes.Index(b, []byte("WARNING: DATA RACE")); i >= 0 {
			t.Errorf("%s: %.4000s", n.ID(), b[i:])
		}
	}
}

func (tr *tree) must(err error) {
	tr.t.Helper()
	if err != nil {
		tr.t.Fatal(err)
	}
}

// TestKillAnyProcessAtAnyMoment kills one process, chosen by chance, at a moment of a burst chosen by chance, twenty
// times.
func TestKillAnyProcessAtAnyMoment(t *testing.T) {
	const kills = 20
	tr := grow(t)
	r := testenv.Random(t)
	for i := range kills {
		victim := tr.lab.Nodes[r.IntN(len(tr.lab.Nodes))]
		if i < len(tr.lab.Nodes) {
			victim = tr.lab.Nodes[i] // each of them at least once
		}
		moment := time.Duration(r.Int64N(int64(400 * time.Millisecond)))
		tr.killDuringBurst(i, victim, moment)
		if t.Failed() {
			return
		}
	}
}

func (tr *tree) killDuringBurst(i int, victim *Node, moment time.Duration) {
	t := tr.t
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), chaosBudget)
	defer cancel()
	before, _ := tr.watcher.count(tierCounty)
	burst := make(chan error, 1)
	go func() { _, err := tr.replay(ctx, 3, 0); burst <- err }()
	select {
	case <-time.After(moment):
	case <-ctx.Done():
	}
	atKill, _ := tr.watcher.count(tierProvince)
	tr.must(victim.Kill())
	tr.must(victim.Start(ctx))
	tr.must(tr.lab.AwaitHealthy(ctx, victim))
	err := <-burst
	sensor := victim.ID() == county+"/n1"
	if err != nil && !sensor {
		t.Fatalf("kill %d of %s after %s: the burst failed: %v", i, victim.ID(), moment, err)
	}
	if sensor { // its replay died with it; what it had committed stays, and it goes on
		if _, err := tr.replay(ctx, 1, 0); err != nil {
			t.Fatalf("kill %d: the restarted sensor does not detect: %v", i, err)
		}
	}
	a := tr.settled(ctx)
	after, _ := tr.watcher.count(tierCounty)
	t.Logf("kill %2d: %s after %3d ms of the burst, %4d of its alerts at the province; %4d alerts, ledgers %d = %d = %d",
		i, victim.ID(), moment.Milliseconds(), atKill-before, after-before, a.county, a.city, a.province)
}

// settled waits until the three ledgers hold the same records and none that was ever seen committed is missing.
func (tr *tree) settled(ctx context.Context) ledgerComparison {
	t := tr.t
	t.Helper()
	var a ledgerComparison
	var own []api.AlertID
	err := poll(ctx, func() (bool, error) {
		var ledgers [numTiers][]api.AlertID
		// The county is read last, because it may raise a lead at any moment.
		for tier, site := range slices.Backward([]string{county, city, province}) {
			var err error
			if ledgers[tier], err = tr.countyAlertIDs(ctx, tr.lab.RunningNode(site)); err != nil {
				return false, err
			}
		}
		own, a = ledgers[tierCounty], compareLedgers(ledgers[tierCounty], ledgers[tierCity], ledgers[tierProvince])
		if a.duplicated > 0 || a.unexpected > 0 {
			return false, fmt.Errorf("%+v", a)
		}
		return a.equal(), nil
	})
	if err != nil {
		t.Fatalf("the ledgers do not become equal: %+v: %v", a, err)
	}
	tr.must(tr.watcher.wait(ctx, tierProvince, len(own)))
	seen := tr.watcher.alertsFrom(0)
	// The tails may have delivered a newer lead by now.
	own, err = tr.countyAlertIDs(ctx, tr.lab.RunningNode(county))
	tr.must(err)
	held := map[string]bool{}
	for _, r := range own {
		held[r.ID] = true
	}
	for _, c := range seen {
		if !held[c.alert.ID] {
			t.Errorf("record %s was committed and is gone", c.alert.ID)
		}
		for tier, n := range c.seenCount {
			if n > 1 {
				t.Errorf("record %s was told %d times at tier %d", c.alert.ID, n, tier)
			}
		}
	}
	return a
}

// TestFrozenChildSlowsNobody stops one county where it stands and measures the other.
func TestFrozenChildSlowsNobody(t *testing.T) {
	tr := grow(t)
	ctx, cancel := context.WithTimeout(t.Context(), chaosBudget)
	defer cancel()
	frozen := tr.lab.Node(siblingCounty + "/n1")
	measure := func() (p50, p99 time.Duration) {
		from := tr.watcher.len()
		_, err := tr.replay(ctx, 1, replaySpeed)
		tr.must(err)
		tr.settled(ctx)
		var all []time.Duration
		for _, c := range tr.watcher.alertsFrom(from) {
			all = append(all, c.latency(tierProvince))
		}
		return quantile(all, 0.5), quantile(all, 0.99)
	}
	quiet50, quiet99 := measure()
	tr.must(frozen.Freeze())
	var thawed sync.Once
	thaw := func() { thawed.Do(func() { tr.must(frozen.Thaw()) }) }
	defer thaw()
	limit, slow := 4*quiet50+50*time.Millisecond, true
	// something else on the machine may slow one measurement, a frozen child slows all
	for attempt := 0; slow && attempt < 3; attempt++ {
		cold50, cold99 := measure()
		t.Logf("alert up p50/p99: %s/%s with all counties, %s/%s with one frozen", quiet50, quiet99, cold50, cold99)
		slow = cold50 > limit
	}
	if slow {
		t.Errorf("one frozen child slows the other: p50 over %s three times, was %s", limit, quiet50)
	}

	// A question is answered by its deadline, without the frozen one.
	const deadline = 1500 * time.Millisecond
	began := time.Now()
	q, err := tr.lab.Node(province+"/n1").Client().Query(ctx, api.QueryRequest{
		Expr:     "*",
		Scope:    "subtree",
		Deadline: deadline,
	})
	tr.must(err)
	if spent := time.Since(began); spent > deadline+time.Second {
		t.Errorf("the question took %s", spent)
	}
	status := map[string]string{}
	for _, a := range q.Sites {
		status[a.Site] = a.Status
	}
	if status[county] != "answered" || status[province] != "answered" ||
		status[siblingCounty] != "late" && status[siblingCounty] != "offline" {
		t.Errorf("%v", status)
	}

	// A document reaches everybody else at once, and the frozen one when it wakes.
	d := tr.issueWhile(ctx, frozen)
	t.Logf("rule set applied by the others after %s", d)
	thaw()
	tr.must(poll(ctx, func() (bool, error) {
		s, err := tr.lab.Node(province+"/n1").Client().PolicyStatus(ctx, "", kindRules, policyName)
		return slices.ContainsFunc(s.Nodes, func(n api.PolicyState) bool {
			return n.Site == siblingCounty && n.Version == s.Policy.Version && n.State == "applied"
		}), err
	}))
}

// issueWhile issues the rules again and waits for everybody but one node.
func (tr *tree) issueWhile(ctx context.Context, not *Node) time.Duration {
	tr.t.Helper()
	client := tr.lab.Node(province + "/n1").Client()
	began := time.Now()
	p, err := client.IssuePolicy(ctx, api.PolicyRequest{
		Kind: kindRules,
		Name: policyName,
		Body: append(sampledata.Rules(), "# again\n"...),
	})
	tr.must(err)
	tr.must(poll(ctx, func() (bool, error) {
		s, err := client.PolicyStatus(ctx, p.Issuer, kindRules, policyName)
		applied := 0
		for _, n := range s.Nodes {
			if n.Version == p.Version && n.State == "applied" && n.Site+"/"+n.Node != not.ID() {
				applied++
			}
		}
		return applied == len(tr.lab.Nodes)-1, err
	}))
	return time.Since(began)
}

// TestLabSurvivesABadStart names the process that does not get ready, and what it said.
func TestLabSurvivesABadStart(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	l, err := NewLab(labConfig(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	nodes, err := l.ReserveNodes(province, "n1")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(nodes[0].Data, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(nodes[0].Data, "fengsui.yaml"), []byte("site: [\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	err = nodes[0].Start(t.Context())
	var p *ProcessError
	if !errors.As(err, &p) || p.Node != province+"/n1" || len(p.Log) == 0 {
		t.Fatalf("%v %+v", err, p)
	}
	dir := l.Dir
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	if err := l.Close(); err != nil {
		t.Errorf("again: %v", err)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the directory is left")
	}
}
