package integration

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"time"

	"fengsui/deploy/faultnet"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/api"
)

// trees is how many seeds an ordinary run plays. FENGSUI_SEED=17 plays one of them again; make simulate plays many: see
// TestForest.
const trees = 5

// TestTrees plays whole trees of sites under cut, slow, lossy and disordered lines, machines that stop, die and come
// back, some without their state, and leaders that change, while counties share indicators, observe, are restored and
// join late, and hosts are infected and decided on: nothing is lost, nothing comes twice. One county may send
// its records in files, through a gateway that loses, repeats, reorders, renames and damages them.
// Disks hang and slow down, processes are paused, and links work only one way.
// All tiers issue, withdraw, order and lift, and one site goes back in time: what was decided stays in force.
func TestTrees(t *testing.T) {
	playSeeds(t, trees, func(t *testing.T, did *outcome) {
		testenv.RunInBubble(t, func(t *testing.T) { playTree(t, did) })
	})
}

// playSeeds plays the trees that the environment asks for, and records what happened in each.
func playSeeds(t *testing.T, defaultCount uint64, play func(*testing.T, *outcome)) {
	if err := gmcrypto.SelfTest(); err != nil { // also makes what the library makes once, outside every bubble
		t.Fatal(err)
	}
	first, one := number(t, "FENGSUI_SEED")
	count, many := number(t, "FENGSUI_SEEDS")
	switch {
	case !one && !many:
		first, count = 1, defaultCount
	case !many:
		count = 1
	}
	for seed := first; seed < first+count; seed++ {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			began := processorTime(t)
			did := outcome{Seed: seed, Fault: "see the output"}
			defer func() {
				did.CPU = processorTime(t) - began
				did.append(t, os.Getenv("FENGSUI_TREES"))
			}()
			play(t, &did)
			did.Fault = "" // a failure in the bubble, or at its end, does not return
		})
	}
}

// number reads an environment variable.
func number(t *testing.T, name string) (n uint64, given bool) {
	t.Helper()
	v := os.Getenv(name)
	n, err := strconv.ParseUint(cmp.Or(v, "0"), 10, 64)
	if err != nil {
		t.Fatalf("%s=%s: %v", name, v, err)
	}
	return n, v != ""
}

func playTree(t *testing.T, did *outcome) {
	s := newSim(t, did.Seed)
	began := time.Now()
	defer func() {
		did.Simulated = time.Since(began)
		s.end()
	}()
	s.firewallCapacity = treeFirewallCapacity
	s.historyBytes = treeHistoryBytes
	province, provinceKey := s.root("440000")
	province.peer("n2")
	province.peer("n3")
	// In two trees of three, one county sends files. In one of those two, it gets none back.
	var city, steady *simNode
	var files *fileLink
	if did.Seed%3 == 0 {
		city = province.child("440100")
		steady = city.child("440106")
	} else {
		city = province.childWithFolders("440100")
		files = city.childByFiles("440106", did.Seed%3 == 2 /* oneWay */, city.joinToken("440106"))
		defer files.stop()
		files.setGateway(false /* halted */, rand.New(rand.NewPCG(did.Seed, 10)))
		steady = files.county
	}
	const scenes = 12
	events := newCountyEvents(s, did, scenes, city, steady, city.child("440111"), s.joinLone("440115"))
	hosts := newOutbreak(s, did.Seed, &did.hostTally)
	officers := newOfficers(s, did)
	// Any 24 seeds in a row put each of these sites back in both ways, with each kind of link.
	target := []*simNode{province, city, steady, events.late}[did.Seed%4]
	var recoveryKey string
	switch {
	case did.Seed/4%2 == 0: // an old copy needs none
	case target == province:
		recoveryKey = provinceKey
	default:
		recoveryKey = target.backupNow("").key
	}
	firstKey := steady.node.Cred.SiteKey().Public().Fingerprint()
	rollBack := newRollBack(officers, events, did, target, recoveryKey)
	story := faultnet.Scenario{Env: treeStage{simStage{s}}, Rand: s.rng}
	faults := newHardwareFaults(s, did)
	for scene := range scenes {
		rollBack.play(scene)
		events.play(scene)
		officers.play()
		hosts.play()
		faults.play()
		story.Play(1)
	}
	did.Tally = story.Tally
	s.heal()
	rollBack.finish()
	if files != nil {
		// A restored county's files are refused while its new certificate is on the way, so the gateway must bring that first.
		if target == steady && recoveryKey != "" && steady.cfg.Folders.FromParent != "" {
			files.setGateway(false /* halted */, nil)
			s.until("the county's new key", func() error {
				return sameText(steady.node.Cred.SiteKey().Public().Fingerprint() != firstKey, "true", nil)
			})
		}
		did.Files = files.setGateway(true /* halted */, nil)
		files.finish()
	}
	defer func() { did.count(s, province) }()
	officers.check(target)
	s.settled()
	events.check()
	hosts.check()
	s.until("books that balance", s.balanced)
}

// balanced compares the accounts of all nodes: nothing is pending, given up or in pieces, what the origins have signed
// for is there, and every site says the same.
func (s *sim) balanced() error {
	books := map[string]api.Balance{}
	for _, n := range s.nodes {
		top := n.cfg.Site == s.nodes[0].cfg.Site
		b, err := n.node.records.Reader.Balance(top)
		if err != nil {
			return err
		}
		produced := map[string]int{}
		for _, l := range b.Streams {
			if l.Class == "audit" { // goes on growing
				continue
			}
			if l.Delivered != l.Produced || l.Shed+l.Pending > 0 || l.Branches != 1 || l.Signed != l.Produced {
				return fmt.Errorf("%s/%s: %+v", n.cfg.Site, n.cfg.Node, l)
			}
			if l.Class != "intel" {
				produced[l.Origin] += int(l.Produced)
			}
			lane := fmt.Sprint(l.Origin, l.Epoch, l.Class)
			if other, seen := books[lane]; seen && other != l {
				return fmt.Errorf("%s/%s says %+v, another %+v", n.cfg.Site, n.cfg.Node, l, other)
			}
			books[lane] = l
		}
		for origin, raised := range s.expect {
			if count := produced[origin]; count != len(raised) && n.node.Site.Contains(identity.Site(origin)) {
				return fmt.Errorf("%s/%s accounts for %d alerts of %s, %d were raised", n.cfg.Site, n.cfg.Node, count,
					origin, len(raised))
			}
		}
	}
	return nil
}

// simStage lets a story play with simulated machines.
type simStage struct{ *sim }

func (s simStage) Machines() int             { return len(s.nodes) }
func (s simStage) Running(m int) bool        { return s.nodes[m].node != nil }
func (s simStage) RaiseAlerts(m, alerts int) { s.nodes[m].detect(alerts) }
func (s simStage) Advance(d time.Duration)   { s.pass(d) }
func (s simStage) Cut(a, b int)              { s.net.SetCut(s.nodes[a].cfg.Listen, s.nodes[b].cfg.Listen, true) }
func (s simStage) RestoreLinks()             { s.lines() }
func (s simStage) Impair(f faultnet.Faults)  { s.net.Impair(f.Loss, f.Delay); s.net.SetJitter(f.Jitter) }
func (s simStage) Stop(m int)                { s.nodes[m].off() }
func (s simStage) Kill(m int)                { s.nodes[m].crash() }
func (s simStage) Wipe(m int)                { s.nodes[m].wipe() }
func (s simStage) Start(m int)               { s.nodes[m].on() }

// lines mends every cut line.
func (s *sim) lines() {
	s.oneWayCuts.Clear()
	for i, a := range s.nodes {
		for _, b := range s.nodes[:i] {
			s.net.SetCut(a.cfg.Listen, b.cfg.Listen, false)
		}
	}
}

// heal mends everything.
func (s *sim) heal() {
	for _, n := range s.listRunning() {
		n.hardware.repair()
	}
	faultnet.Heal(simStage{s})
}
