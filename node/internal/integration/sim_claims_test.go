package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/deploy/faultnet"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
)

const (
	claimTrees  = 2 // in an ordinary run
	claimScenes = 12
	// maxStaleness is how long a statement may rest on a report that was true when it was made.
	maxStaleness = blockstate.MaxReportAge + 15*time.Second
	// callTimeout is how long a person waits for a node.
	callTimeout = 5 * time.Second
)

// TestClaims plays trees in which people handle notices, give orders and revoke a county, amid the faults of TestTrees,
// full disks and a restore. After each step it reads what the product states through its API, and compares that with
// what has really happened. A statement may be unknown, but never false, and it must be known once the tree is whole.
func TestClaims(t *testing.T) {
	playSeeds(t, claimTrees, func(t *testing.T, did *outcome) {
		engine := startSimEngine(t)
		testenv.RunInBubble(t, func(t *testing.T) { playClaims(t, did, engine) })
	})
}

// claimTally counts the statements that were verified, and the steps that led to them.
type claimTally map[string]int

func (t claimTally) add(other claimTally) {
	for name, count := range other {
		t[name] += count
	}
}

func (t claimTally) print(w io.Writer) {
	for _, name := range slices.Sorted(maps.Keys(t)) {
		fmt.Fprintf(w, "%8d %s\n", t[name], name)
	}
}

// claimTopic is a part of the product whose statements are verified.
type claimTopic interface {
	// play takes some steps, and notes what they really do.
	play()
	// verifyStatements fails the test if a node makes a false statement.
	verifyStatements(n *simNode)
	// checkKnown returns an error while a statement of the whole tree is unknown, or lacks something.
	checkKnown() error
}

// claimTree holds what the topics of a tree share.
type claimTree struct {
	*sim
	did    *outcome
	chance *rand.Rand

	province, city *simNode
	counties       []*simNode
	outcast        *simNode // a further county, which is to be revoked
	midnight       time.Time

	contacts  []simContact
	fullSince map[*simNode]time.Time
	lastUp    map[identity.Site]time.Time

	restored       *simNode
	recoveryKey    string
	saved          backupCopy
	savedAt        time.Time
	restoredAt     time.Time
	saveIn, backIn int // scenes
}

func playClaims(t *testing.T, did *outcome, engine *simEngine) {
	// A day ends in Beijing in the middle of the story, so that there is a report of the past.
	midnight := time.Now().Add(16 * time.Hour)
	<-time.After(time.Until(midnight) - 3*time.Minute)
	s := newSim(t, did.Seed)
	began := time.Now()
	defer func() {
		did.Simulated = time.Since(began)
		s.end()
	}()
	c := newClaimTree(s, did, engine)
	c.midnight = midnight
	topics := []claimTopic{newNoticeClaims(c), newOrderClaims(c), newSiteClaims(c), newHostClaims(c)}
	story := faultnet.Scenario{Env: claimStage{simStage{s}, c}, Rand: s.rng}
	faults := newHardwareFaults(s, did)
	for scene := range claimScenes {
		c.playRestore(scene)
		c.playFullDisks()
		for _, topic := range topics {
			topic.play()
			c.verifyStatements(topic)
		}
		faults.play()
		story.Play(1)
		// Some faults must outlast the reports that were made before them.
		if c.chance.IntN(4*claimScenes) == 0 {
			s.pass(maxStaleness)
		}
		c.verifyStatements(topics...)
	}
	did.Tally = story.Tally
	c.heal()
	c.awaitKnown(topics)
	// The second events: new hits, answers and signatures, without faults.
	s.pass(time.Until(midnight))
	for _, topic := range topics {
		topic.play()
	}
	c.awaitKnown(topics)
}

func newClaimTree(s *sim, did *outcome, engine *simEngine) *claimTree {
	did.Claims = claimTally{}
	c := &claimTree{
		sim: s, did: did, chance: rand.New(rand.NewPCG(did.Seed, 13)),
		fullSince: map[*simNode]time.Time{}, lastUp: map[identity.Site]time.Time{},
	}
	s.firewallCapacity = 1000
	c.province, c.recoveryKey = s.root("440000")
	// The province has three nodes in some trees. It is restored in others.
	if did.Seed%8 == 1 {
		c.province.peer("n2")
		c.province.peer("n3")
	}
	c.city = c.province.child("440100")
	c.outcast = c.city.child("440115")
	s.engine = engine
	c.counties = []*simNode{c.city.child("440106"), c.city.child("440111")}
	c.restored = []*simNode{c.province, c.counties[0], c.city, c.counties[1]}[did.Seed%4]
	if c.restored != c.province {
		c.recoveryKey = c.restored.backupNow("").key
	}
	c.saveIn = c.chance.IntN(claimScenes - 3)
	c.backIn = c.saveIn + 1 + c.chance.IntN(3)
	for _, n := range s.nodes {
		if n == s.listNodes(n.site())[0] {
			n.ready()
			sure(n.blocking().Service.Choose(s.t.Context(), blocking.Choice{Method: blocking.Machine}))
		}
	}
	for _, n := range append([]*simNode{c.outcast}, c.counties...) {
		c.province.shows(n.cfg.Site, "online", api.TopologySite.IsReachable)
	}
	return c
}

// claimStage raises no alerts that a restore would lose, and lets some machines lose their kernel's tables.
type claimStage struct {
	simStage
	tree *claimTree
}

func (s claimStage) RaiseAlerts(m, alerts int) {
	if !s.tree.willForget(s.nodes[m]) {
		s.simStage.RaiseAlerts(m, 1+alerts/10)
	}
}

func (s claimStage) Stop(m int) {
	s.simStage.Stop(m)
	s.tree.lastUp[s.nodes[m].site()] = time.Now()
}

func (s claimStage) Kill(m int) {
	s.tree.freeDisk(s.nodes[m]) // the alerts that wait in memory are not the subject here
	s.simStage.Kill(m)
	s.nodes[m].firewall.reboot()
	s.tree.lastUp[s.nodes[m].site()] = time.Now()
}

func (c *claimTree) playFullDisks() {
	for _, n := range c.nodes {
		switch isFull := n.isDiskFull.Load(); {
		case isFull && c.chance.IntN(3) == 0:
			c.freeDisk(n)
		case !isFull && c.chance.IntN(25) == 0:
			c.count("steps: a disk fills")
			c.log.Info("simulated full disk", "node", n.cfg.Site+"/"+n.cfg.Node)
			n.isDiskFull.Store(true)
			c.fullSince[n] = time.Now()
		}
	}
}

func (c *claimTree) freeDisk(n *simNode) {
	n.isDiskFull.Store(false)
	delete(c.fullSince, n)
}

func (c *claimTree) playRestore(scene int) {
	switch n := c.restored; {
	case c.savedAt.IsZero() && scene >= c.saveIn && c.isWorking(n) && n.holds(n.cfg.Site) == nil:
		c.pass(time.Second) // backups are named by the second
		c.savedAt = time.Now()
		c.saved = n.backupNow(c.recoveryKey)
	case c.willForget(n) && scene >= c.backIn:
		c.restore()
	}
}

func (c *claimTree) restore() {
	c.count("steps: a site is restored")
	c.log.Info("simulated restore", "site", c.restored.cfg.Site)
	c.freeDisk(c.restored)
	c.restored.off()
	c.restored.firewall.reboot()
	c.restored.backupRestore(c.saved)
	c.restoredAt = time.Now()
}

// willForget reports whether n is between its backup and its restore.
func (c *claimTree) willForget(n *simNode) bool {
	return n == c.restored && !c.savedAt.IsZero() && c.restoredAt.IsZero()
}

// isWorking reports whether n runs on a disk that takes writes.
func (c *claimTree) isWorking(n *simNode) bool {
	return n.node != nil && n.hardware.isSound() && !n.isDiskFull.Load()
}

func (c *claimTree) heal() {
	for _, n := range c.nodes {
		c.freeDisk(n)
	}
	c.sim.heal()
	if c.willForget(c.restored) {
		c.restore()
	}
}

// verifyStatements reads the statements of all nodes that can answer.
func (c *claimTree) verifyStatements(topics ...claimTopic) {
	for _, n := range c.listRunning() {
		for _, topic := range topics {
			if n.hardware.isSound() {
				topic.verifyStatements(n)
			}
		}
	}
}

// awaitKnown goes on verifying until all statements are known.
func (c *claimTree) awaitKnown(topics []claimTopic) {
	const timeout = 5 * time.Minute
	var errs []error
	for deadline := time.Now().Add(timeout); time.Now().Before(deadline); {
		c.pass(10 * time.Second)
		c.verifyStatements(topics...)
		errs = nil
		for _, topic := range topics {
			errs = append(errs, topic.checkKnown())
		}
		if errors.Join(errs...) == nil {
			return
		}
	}
	c.failf("not known %s after the repair: %v", timeout, errors.Join(errs...))
}

func (c *claimTree) count(name string) { c.did.Claims[name]++ }

// verifyClaim counts a statement of n, and fails the test if it is false.
func (c *claimTree) verifyClaim(n *simNode, claim string, isTrue bool, format string, args ...any) {
	c.t.Helper()
	c.count("statements: " + claim)
	if !isTrue {
		c.failf("false statement %q at %s/%s: %s", claim, n.cfg.Site, n.cfg.Node, fmt.Sprintf(format, args...))
	}
}

func (c *claimTree) failf(format string, args ...any) {
	c.t.Helper()
	c.did.Fault = fmt.Sprintf("%.400s", fmt.Sprintf(format, args...))
	c.t.Fatalf("at %s: "+format, append([]any{time.Now().Format(time.TimeOnly)}, args...)...)
}

// pickNode returns a running node of a site, or nil.
func (c *claimTree) pickNode(site identity.Site) *simNode {
	nodes := c.listNodes(site)
	if len(nodes) == 0 {
		return nil
	}
	return nodes[c.chance.IntN(len(nodes))]
}

// simAct is a person's call that changes something.
type simAct struct {
	began, ended time.Time
	// isCertain means that it was acknowledged, at a site that does not forget it. Any other may or may not count.
	isCertain bool
	isRefused bool // it certainly does not count
}

func (a simAct) String() string {
	return fmt.Sprintf("%s to %s, certain: %t", a.began.Format(time.StampMilli), a.ended.Format(time.StampMilli), a.isCertain)
}

// act makes a call that changes something.
func (c *claimTree) act(n *simNode, name, route string, in, out any) simAct {
	c.pass(time.Millisecond) // no two acts have the same time
	a := simAct{began: time.Now()}
	err := n.callAPI(route, in, out)
	c.log.Info("simulated act", "node", n.cfg.Site+"/"+n.cfg.Node, "route", route, "in", fmt.Sprintf("%+v", in), "error", err)
	if api.CodeOf(err) == api.CodeBadRequest {
		c.failf("%s %+v: %v", route, in, err)
	}
	if err == nil {
		c.count("steps: " + name)
	}
	a.ended = time.Now()
	a.isCertain = err == nil && !c.willForget(n)
	a.isRefused = api.CodeOf(err) == api.CodeRefused || api.CodeOf(err) == api.CodeNotFound
	return a
}

// callAPI calls a route, such as "GET /orders", as the node's operator.
func (n *simNode) callAPI(route string, in, out any) error {
	if n.handler == nil {
		n.handler = n.node.Handler(n.s.log)
	}
	ctx, cancel := context.WithTimeout(n.node.WithOperator(api.WithCaller(n.s.t.Context(), &api.Caller{}), 0), callTimeout)
	defer cancel()
	var body bytes.Buffer
	if in != nil {
		sure(0, json.NewEncoder(&body).Encode(in))
	}
	method, path, _ := strings.Cut(route, " ")
	request := httptest.NewRequestWithContext(ctx, method, api.Prefix+path, &body)
	request.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	n.handler.ServeHTTP(response, request)
	if response.Code >= http.StatusBadRequest {
		problem := new(api.Problem)
		sure(0, json.Unmarshal(response.Body.Bytes(), problem))
		return problem
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(response.Body.Bytes(), out)
}
