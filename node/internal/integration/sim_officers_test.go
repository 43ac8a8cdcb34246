package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/cascade/acts"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore"
)

const (
	// The caps of a tree are small, so that a few decisions reach them.
	treeFirewallCapacity = 4
	treeHistoryBytes     = 8 << 10

	// refusedInARow is the number of versions in a policy's history.
	refusedInARow = 8
	// decisionTimeout outlasts the wait of a restored site for its neighbours.
	decisionTimeout = 20 * time.Second
)

// decisionTally counts the standing decisions of a tree.
type decisionTally struct {
	Issued          int `json:"issued"`
	RefusedVersions int `json:"refused_versions"`
	Indicators      int `json:"indicators"`
	Withdrawn       int `json:"withdrawn"`
	Orders          int `json:"orders"`
	RefusedOrders   int `json:"refused_orders"`
	Lifted          int `json:"lifted"`
	Unanswered      int `json:"unanswered"`
	FullHistories   int `json:"full_histories"`
	FullFirewalls   int `json:"full_firewalls"`
}

func (t *decisionTally) add(other decisionTally) {
	t.Issued += other.Issued
	t.RefusedVersions += other.RefusedVersions
	t.Indicators += other.Indicators
	t.Withdrawn += other.Withdrawn
	t.Orders += other.Orders
	t.RefusedOrders += other.RefusedOrders
	t.Lifted += other.Lifted
	t.Unanswered += other.Unanswered
	t.FullHistories += other.FullHistories
	t.FullFirewalls += other.FullFirewalls
}

// officers issue, withdraw, order and lift at all tiers, amid the faults of a story, and tell the model.
type officers struct {
	model
	*decisionTally
	chance *rand.Rand
}

func newOfficers(s *sim, did *outcome) *officers {
	for _, n := range s.nodes {
		if n == s.listNodes(n.site())[0] {
			n.ready()
			sure(n.blocking().Service.Choose(s.t.Context(), blocking.Choice{Method: blocking.Machine}))
			// A blocked attacker would be shared, and countyEvents knows exactly what is.
			rules := sure(n.intel().Sharing.Rules())
			rules.Withhold = []string{sharing.BasisAlert}
			sure(0, n.intel().Sharing.SetRules(s.t.Context(), rules))
		}
	}
	return &officers{
		model:         model{sim: s, blocked: map[subjectAtNode]bool{}},
		decisionTally: &did.decisionTally,
		chance:        rand.New(rand.NewPCG(did.Seed, 11)),
	}
}

// play lets some of the running nodes make a decision.
func (o *officers) play() {
	o.observe()
	for _, n := range o.listRunning() {
		if o.chance.IntN(3) == 0 {
			o.decideAnything(n)
		} else if o.chance.IntN(20) == 0 {
			o.fillHistory(n)
		}
	}
}

func (o *officers) decideAnything(n *simNode) {
	steps := []func(*simNode){
		o.giveOrder, o.giveOrder, o.blockFromAlert, o.issueBlockList, o.addIndicator,
		o.issueRules, o.issueRules, o.endSomething, o.endSomething, o.endSomething,
	}
	steps[o.chance.IntN(len(steps))](n)
}

func (o *officers) addSubject(n *simNode, kind string) *subject {
	s := &subject{kind: kind, name: fmt.Sprint("91.200.13.", len(o.subjects)+1), issuer: n.site(), scope: n.site()}
	o.subjects = append(o.subjects, s)
	return s
}

// decide makes a call at n, and counts it if it succeeds. A call that fails may have been committed all the same.
func (o *officers) decide(n *simNode, s *subject, d *decision, count *int, call func(context.Context) error) error {
	timeout := decisionTimeout
	if _, hasLeader := n.leads(); !hasLeader {
		timeout = time.Second
	}
	ctx, cancel := context.WithTimeout(o.t.Context(), timeout)
	defer cancel()
	o.pass(time.Millisecond) // no two decisions have the same time
	began := time.Now()
	err := call(ctx)
	o.log.Info("simulated decision", "node", n.cfg.Site+"/"+n.cfg.Node, "on", s.String(), "value", d.value, "error", err)
	if s.kind == kindOrder && d.value == valueActive && api.CodeOf(err) == api.CodeRefused {
		o.RefusedOrders++
		return err
	}
	s.decisions = append(s.decisions, d)
	if err != nil {
		o.Unanswered++
		return err
	}
	*count++
	d.isCertain = true
	o.trackUnsaved(n, unsavedDecision{
		isHeldBy: func(other *simNode) bool { return other.holdsDecision(s, d, began) },
		markLost: func() { d.isCertain = false },
	})
	return nil
}

// giveOrder blocks an address at n's site or at one below it. The order is refused if it fits nowhere.
func (o *officers) giveOrder(n *simNode) {
	s := o.addSubject(n, kindOrder)
	if other := o.nodes[o.chance.IntN(len(o.nodes))].site(); n.site().Contains(other) {
		s.scope = other
	}
	scope := s.scope.String()
	if o.chance.IntN(3) == 0 {
		s.isAlone = true
		scope += "!"
	}
	o.decide(n, s, &decision{value: valueActive}, &o.Orders, func(ctx context.Context) error {
		_, err := n.blocking().Service.Give(ctx, blockstate.Person{Name: "chen"}, blocking.OrderRequest{
			Action: blockstate.Block, Target: s.name, Sites: []string{scope}, Duration: 90 * 24 * time.Hour, Reason: "notice",
		})
		return err
	})
}

// blockFromAlert raises an alert and blocks its source. Such an order begins as an act in the history of triage.
func (o *officers) blockFromAlert(n *simNode) {
	if o.isGoingBack(n) {
		o.giveOrder(n)
		return
	}
	s := o.addSubject(n, kindOrder)
	s.isAlone = true
	a := newAttempt(100, o.chance)
	a.Time = time.Now()
	a.Src = netip.AddrPortFrom(netip.MustParseAddr(s.name), 50000)
	n.raiseAlert(a)
	o.pass(time.Second)
	service := n.node.triage().Service
	officer := triage.Person{Site: n.site(), Name: "chen"}
	for _, g := range sure(service.List(o.t.Context(), officer, triage.Filter{Text: s.name, Limit: 100})).Groups {
		if g.Source == s.name {
			o.decide(n, s, &decision{value: valueActive}, &o.Orders, func(ctx context.Context) error {
				result, err := service.Decide(ctx, officer, triage.Decision{Verb: triage.Block, Groups: []triage.ID{g.ID}, Hours: 90 * 24})
				if err == nil && len(result.Refused) > 0 {
					return api.Problemf(api.CodeRefused, "", "%v", result.Refused)
				}
				return err
			})
		}
	}
}

func (o *officers) addIndicator(n *simNode) {
	s := o.addSubject(n, kindIndicator)
	o.decide(n, s, &decision{value: valueActive}, &o.Indicators, func(ctx context.Context) error {
		_, err := n.intel().Service.Decide(ctx, threatintel.Decision{Act: threatintel.Add, Claim: claim.Claim{Value: s.name}})
		return err
	})
}

// issueBlockList issues a list with one entry that can be blocked, and one that is spared.
func (o *officers) issueBlockList(n *simNode) {
	s := o.addSubject(n, policy.KindBlocklist)
	o.issueVersion(n, s, &decision{value: s.name + "\n10.106.0.0/16\n"}, &o.Issued)
}

// issueRules issues a version of the site's rule set. Once in a tree, refused versions fill the whole history instead.
func (o *officers) issueRules(n *simNode) {
	i := slices.IndexFunc(o.subjects, func(s *subject) bool { return s.kind == policy.KindRuleset && s.issuer == n.site() })
	if i < 0 {
		i = len(o.subjects)
		o.addSubject(n, policy.KindRuleset).name = "base"
	}
	s := o.subjects[i]
	formatRule := func(source string) string {
		return fmt.Sprintf("alert tcp %s any -> any any (msg:\"x\"; content:\"abcd\"; sid:%d;)\n", source, 1000*(1000+i)+len(s.decisions))
	}
	if n.readRunning(s) == valueNone || o.RefusedVersions >= refusedInARow {
		o.issueVersion(n, s, &decision{value: formatRule("any")}, &o.Issued)
		return
	}
	for range refusedInARow {
		if o.issueVersion(n, s, &decision{value: formatRule("$UNDEFINED"), isRefused: true}, &o.RefusedVersions) != nil {
			return
		}
		o.pass(100 * time.Millisecond)
	}
}

func (o *officers) issueVersion(n *simNode, s *subject, d *decision, count *int) error {
	return o.decide(n, s, d, count, func(ctx context.Context) error {
		_, err := n.node.policy.Issue(ctx, api.PolicyRequest{Kind: s.kind, Name: s.name, Body: []byte(d.value), Force: true, Shrink: true})
		return err
	})
}

// endSomething withdraws a policy or an indicator of n's site, or lifts an order that was given there or below.
func (o *officers) endSomething(n *simNode) {
	candidates := slices.DeleteFunc(slices.Clone(o.subjects), func(s *subject) bool {
		mayEnd := s.issuer == n.site() || s.kind == kindOrder && n.site().Contains(s.issuer)
		return !mayEnd || n.readValue(s) == valueNone
	})
	if len(candidates) == 0 {
		return
	}
	s := candidates[o.chance.IntN(len(candidates))]
	count := &o.Withdrawn
	if s.kind == kindOrder {
		count = &o.Lifted
	}
	o.decide(n, s, &decision{value: valueNone}, count, func(ctx context.Context) (err error) {
		switch s.kind {
		case kindOrder:
			_, err = n.blocking().Service.Lift(ctx, blockstate.Person{Name: "chen"}, blocking.ChangeRequest{Target: s.name, Site: s.scope})
		case kindIndicator:
			_, err = n.intel().Service.Decide(ctx, threatintel.Decision{Act: threatintel.Withdraw, Claim: claim.Claim{Value: s.name}})
		default:
			_, err = n.node.policy.Rollouts().Act(ctx, "withdraw", s.kind, s.name, api.PolicyAction{})
		}
		return err
	})
}

// fillHistory stands for weeks of routine triage: it evicts all earlier acts of n's site, there and above.
func (o *officers) fillHistory(n *simNode) {
	const count = 8
	var drafts []acts.Draft
	for range count {
		drafts = append(drafts, acts.Draft{
			Case:    acts.Case{Topic: "triage", Home: n.site(), Key: fmt.Sprint(o.chance.Uint64())},
			Body:    make([]byte, treeHistoryBytes/count),
			Expires: time.Now().AddDate(0, 0, 400),
		})
	}
	ctx, cancel := context.WithTimeout(o.t.Context(), time.Second)
	defer cancel()
	// No single action fills a real history.
	for batch := range slices.Chunk(drafts, count/2) {
		if _, err := n.node.triage().Decisions.Append(ctx, "close", batch...); err != nil {
			return
		}
	}
	o.FullHistories++
}

// check compares the healed tree with the model. It does so again after further routine work, which must undo nothing.
func (o *officers) check(wentBack *simNode) {
	o.t.Helper()
	o.awaitAgreement()
	o.addIndicator(wentBack)
	for _, n := range o.nodes {
		if n == o.listNodes(n.site())[0] {
			o.fillHistory(n)
		}
		if len(o.listWanted(n)) > o.firewallCapacity {
			o.FullFirewalls++
		}
	}
	// A node remembers evicted acts for as long as it runs.
	o.pass(time.Second)
	restarted := o.nodes[o.chance.IntN(len(o.nodes))]
	restarted.off()
	restarted.on()
	o.awaitAgreement()
}

// holdsDecision reports whether a decision that another site made at a time has reached n.
func (n *simNode) holdsDecision(s *subject, d *decision, at time.Time) bool {
	switch s.kind {
	case kindOrder:
		return slices.ContainsFunc(n.listOrders(s.name), func(o *orders.Order) bool {
			isThisLift := func(c orders.Change) bool { return c.Verb == orders.Lift && !c.At.Before(at) }
			return d.value == valueActive || slices.ContainsFunc(o.History, isThisLift)
		})
	case kindIndicator:
		key := issue.Key{Issuer: s.issuer, Kind: threatintel.DocumentKind, Name: threatintel.DocumentName}
		isDecision := func(c claim.Claim) bool { return c.Value == s.name && c.Revoked == (d.value == valueNone) }
		for _, text := range n.listHeldTexts(key, at) {
			var sources []struct{ Notes []claim.Claim }
			sure(0, json.Unmarshal([]byte(text), &sources))
			if len(sources) > 0 && slices.ContainsFunc(sources[0].Notes, isDecision) {
				return true
			}
		}
		return false
	}
	return slices.Contains(n.listHeldTexts(s.policyKey(), at), d.value)
}

// listHeldTexts returns the versions of another site's policy that n holds, of those that were signed since a time.
func (n *simNode) listHeldTexts(key issue.Key, since time.Time) (texts []string) {
	reader := n
	// A site above holds only encrypted copies, so the texts are read at their issuer.
	if issuers := n.s.listNodes(key.Issuer); n.site().Contains(key.Issuer) && len(issuers) > 0 {
		reader = issuers[0]
	}
	store := reader.node.PolicyStore()
	for _, stored := range sure(store.DocumentInfo(key)).Versions {
		if header := stored.GetHeader(); header.GetCreated() >= since.UnixNano() && (reader == n || n.holdsCopy(header)) {
			texts = append(texts, sure(policy.Text(sure(store.Body(stored)))))
		}
	}
	return texts
}

func (n *simNode) holdsCopy(d *wire.Document) bool {
	copies := lwwstore.NewCollection[[]byte](n.node.Observations, lwwstore.Options{Name: "policy-copies", ReplicateUp: true})
	key := issue.KeyOf(d)
	_, isHeld, err := copies.Get(key.Issuer, fmt.Sprintf("%s/%020d/%d", key, d.GetVersion(), d.GetCreated()))
	return sure(isHeld, err)
}
