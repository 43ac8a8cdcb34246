package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/deploy/faultnet"
	"fengsui/federation/task"
	"fengsui/node/api"
)

// machines are the simulation's tree and a second city, as real processes, each in a network namespace behind the
// switch. They are a faultnet.Environment.
type machines struct {
	*tree
	ctx   context.Context
	net   *faultnet.Switch
	books *reconciler
	began time.Time
}

// built is a lab of the built program, for the make target named.
func built(t testing.TB, target string) *tree {
	binary := os.Getenv("E2E_BINARY")
	if binary == "" {
		t.Skip("takes minutes: make " + target)
	}
	l, err := NewLab(LabConfig{Binary: binary, OneNodePerSite: true})
	if err != nil {
		t.Fatal(err)
	}
	tr := &tree{&scenario{lab: l, out: newPrinter(t.Output(), false, os.Getenv)}, t}
	t.Cleanup(func() {
		if l.keepDir = t.Failed(); l.keepDir {
			t.Logf("data and logs stay in %s", l.Dir)
		}
		tr.must(l.Close())
	})
	tr.must(tr.prepare())
	return tr
}

// TestLab plays a story of the simulation. In its middle, on bad lines, a county is moved; then the whole tree is
// upgraded. At its end, verdicts about compromised hosts are followed up the tree.
func TestLab(t *testing.T) {
	if _, err := os.Stat("/dev/net/tun"); err != nil {
		t.Skip(err)
	}
	seed, _ := strconv.ParseUint(os.Getenv("FENGSUI_SEED"), 10, 64)
	scenes, _ := strconv.Atoi(os.Getenv("FENGSUI_SCENES"))
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute+time.Duration(scenes)*30*time.Second)
	defer cancel()
	m := &machines{tree: built(t, "lab"), ctx: ctx, began: time.Now()}
	m.grow(seed)
	story := faultnet.Scenario{Env: m, Rand: rand.New(rand.NewPCG(seed, 0))}
	story.Play(scenes / 2)
	if !testing.Short() {
		faultnet.Heal(m)
		m.Impair(faultnet.Faults{Delay: 200 * time.Millisecond, Loss: 0.05, Reorder: 0.05})
		m.move()
		m.Impair(faultnet.Faults{}) // the program would take most of an hour over each of those lines
		m.upgrade()
	}
	story.Play(scenes - scenes/2)
	faultnet.Heal(m)

	var b Balance
	m.until(func() (err error) { b, err = m.books.reconcile(ctx); return err })
	m.followVerdicts(cmp.Or(m.books.moved[county], city))
	var packets faultnet.Stats
	for line := range m.net.Lines {
		s := line.Stats()
		packets.Passed, packets.Cut, packets.Lost = packets.Passed+s.Passed, packets.Cut+s.Cut, packets.Lost+s.Lost
	}
	m.tell("the relays passed %d packets, dropped %d at cuts and lost %d", packets.Passed, packets.Cut, packets.Lost)
	m.out.printSummary(b, nil)
}

func (m *machines) tell(format string, args ...any) {
	m.out.write(fmt.Sprintf("%4.0f s  ", time.Since(m.began).Seconds()) + fmt.Sprintf(format, args...))
}

// until tries again whatever went wrong. A process that ends by itself ends the test.
func (m *machines) until(try func() error) {
	m.t.Helper()
	var cause error
	for err := try(); err != nil; err = try() {
		// The attempt that the deadline interrupts says nothing about the cause.
		if cause == nil || m.ctx.Err() == nil {
			cause = err
		}
		select {
		case <-m.lab.Failed():
			m.t.Fatal(m.lab.Failure())
		case <-m.ctx.Done():
			m.t.Fatal(cause)
		case <-time.After(time.Second):
		}
	}
}

// fengsui runs a command, as an operator would.
func (tr *tree) fengsui(ctx context.Context, line string) (string, error) {
	out, err := tr.lab.runBinary(ctx, "", strings.Fields(line)...)
	if p, failed := errors.AsType[*ProcessError](err); failed {
		err = fmt.Errorf("%w: %s", err, p.Log)
	}
	return strings.TrimSpace(string(out)), err
}

func (m *machines) grow(seed uint64) {
	l := m.lab
	ids := []string{
		province + "/n1", province + "/n2", province + "/n3",
		city + "/n1", otherCity + "/n1", county + "/n1", siblingCounty + "/n1",
	}
	m.net, m.books = faultnet.NewSwitch(len(ids), seed), &reconciler{lab: l}
	m.t.Cleanup(func() { m.must(m.net.Close()) })
	key, err := m.fengsui(m.ctx, "bundle key release.key")
	m.must(err)
	trust := "upgrade.keys=" + key
	for i, id := range ids {
		site, name, _ := strings.Cut(id, "/")
		_, err := l.ReserveNodes(site, name)
		m.must(err)
		n := l.Node(id)
		n.spawner = newSpawner()
		m.t.Cleanup(func() { m.must(n.Kill()); n.spawner.close() })
		m.must(n.spawner.do(func() error { ip, err := m.net.Plug(i); n.Addr = ip + ":7400"; return err }))
		token := ""
		if name != "n1" {
			token, err = l.InviteNode(m.ctx, l.Nodes[0], name)
			m.must(err)
		}
		if site == province {
			m.must(l.Init(m.ctx, n, siteName(site), token, trust))
		} else {
			m.must(l.enrol(m.ctx, n, l.Site(parentOf(site))[0], trust))
		}
		m.must(n.Start(m.ctx))
		m.must(l.AwaitHealthy(m.ctx, n))
	}
	_, err = m.issue(m.ctx, kindRules, m.rules, nil, "applied")
	m.must(err)
	m.tell("%s run, each in a network namespace of its own", strings.Join(ids, " "))
}

// move sends the county to the other city when it has just been cut off and killed, and has alerts that nobody has
// seen.
func (m *machines) move() {
	const from, moved = 3, 5
	m.RaiseAlerts(moved, 0)
	m.Cut(from, moved)
	m.RaiseAlerts(moved, 0)
	m.Kill(moved)
	m.Start(moved)
	m.RestoreLinks()
	m.until(func() error {
		_, err := m.fengsui(m.ctx, "topology move "+county+" --to "+otherCity+" --data "+m.lab.Nodes[0].Data)
		return err
	})
	m.books.moved = map[string]string{county: otherCity}
	m.tell("%s is moved from %s to %s", county, city, otherCity)
	m.RaiseAlerts(moved, 0)
}

func (m *machines) upgrade() {
	const version = "9.0.0"
	for _, line := range []string{
		"bundle make --key release.key --version " + version + " --out next.tar.zst",
		"upgrade next.tar.zst --scope subtree --settle 2s --wait --data " + m.lab.Nodes[0].Data,
	} {
		_, err := m.fengsui(m.ctx, line)
		m.must(err)
	}
	for _, n := range m.lab.Nodes {
		m.until(func() error {
			st, err := n.Client().Status(m.ctx)
			if err == nil && st.Version != version {
				err = fmt.Errorf("%s runs version %s", n.ID(), st.Version)
			}
			return err
		})
	}
	m.tell("all nodes are upgraded to %s", version)
}

func (m *machines) Machines() int      { return len(m.lab.Nodes) }
func (m *machines) Running(i int) bool { return m.lab.Nodes[i].PID() != 0 }
func (m *machines) Advance(d time.Duration) {
	if !task.Sleep(m.ctx, d) {
		m.must(context.Cause(m.ctx))
	}
}
func (m *machines) Stop(i int)  { m.must(m.node(i, "is stopped").Stop()) }
func (m *machines) Kill(i int)  { m.must(m.node(i, "is killed").Kill()) }
func (m *machines) Start(i int) { m.must(m.node(i, "is started").Start(m.ctx)) }

func (m *machines) node(i int, fate string) *Node {
	m.tell("%s %s", m.lab.Nodes[i].ID(), fate)
	return m.lab.Nodes[i]
}

// RaiseAlerts lets a county see the whole capture; the tiers above see no traffic.
func (m *machines) RaiseAlerts(i, _ int) {
	if n := m.lab.Nodes[i]; parentOf(n.Site) != province {
		m.must(m.books.replay(m.ctx, n, m.pcap))
	}
}

func (m *machines) Cut(a, b int) {
	m.node(a, "is cut from "+m.lab.Nodes[b].ID())
	m.net.Line(a, b).Cut()
}

func (m *machines) RestoreLinks() {
	m.tell("cut lines are mended")
	for line := range m.net.Lines {
		line.Heal()
	}
}

func (m *machines) Impair(f faultnet.Faults) {
	m.tell("all lines take %v to %v each way and lose %.0f %%", f.Delay, f.Delay+f.Jitter, 100*f.Loss)
	for line := range m.net.Lines {
		m.must(line.Shape(f))
	}
}

func (m *machines) Wipe(i int) {
	state := filepath.Join(m.node(i, "loses its state").Data, "state", "state.db")
	info, err := os.Stat(state)
	m.must(err)
	m.must(errors.Join(os.Truncate(state, 2*4096), os.Truncate(state, info.Size())))
}

// TestWholeCounty measures a county with everything on: a large rule set, evidence, enforcement, console, event store,
// and a parent.
func TestWholeCounty(t *testing.T) {
	tr, ctx := built(t, "bench NAME=county"), t.Context()
	_, err := tr.lab.BuildTree(ctx)
	tr.must(err)
	n := tr.lab.Site(county)[0]
	_, err = tr.fengsui(ctx, "policy issue ruleset large "+os.Getenv("BENCH_RULES")+" --force --data "+n.Data)
	tr.must(err)
	_, err = tr.issue(ctx, kindRules, tr.rules, nil, "applied")
	tr.must(err)
	before, began, most := measureUsage(n), time.Now(), uint64(0)
	var alerts uint64
	const seconds, captureSeconds, lines = 60, 20, 200
	for second := range seconds {
		if second%captureSeconds == 0 {
			_, err := n.Client().StartReplay(ctx, api.ReplayRequest{Path: tr.pcap, Speed: 1, Rebase: true})
			tr.must(err)
		}
		var log []byte
		for i := range lines {
			log = fmt.Appendf(log, "10.6.%d.%d - - [%s] \"GET /news/%d HTTP/1.1\" 200 5120 \"-\" \"Mozilla/5.0\"\n",
				second, i, time.Now().Format("02/Jan/2006:15:04:05 -0700"), rand.Int())
		}
		tr.must(appendTo(tr.lab.accessLog(), log))
		if !task.Sleep(ctx, time.Until(began.Add(time.Duration(second+1)*time.Second))) {
			tr.must(context.Cause(ctx))
		}
		most = max(most, measureUsage(n).resident)
	}
	replays, err := n.Client().Replays(ctx)
	tr.must(err)
	for _, r := range replays {
		alerts += r.Committed
	}
	st, err := n.Client().Status(ctx)
	tr.must(err)
	t.Logf("%d signatures; a second: %d alerts, %d lines, %d events in all; %d MB resident at most, %.2f of a core",
		st.Detection.Signatures, alerts/seconds, lines, st.Events.Taken/seconds, most>>20,
		(measureUsage(n).cpu-before.cpu).Seconds()/seconds)
}
