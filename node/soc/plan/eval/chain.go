package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// signatures are the steps of a chain that people take before what it allows. Being told and being filed with follow from it.
func isSignature(event string) bool { return event != told && event != filed }

// subjectOf names what event i asks for or agrees to: start response.
func (g *game) subjectOf(i int) string {
	e := &g.events[i]
	for _, c := range g.Chains {
		if c.Event == e.What && c.Event != "" {
			return c.Subject.EN
		}
	}
	return g.StoredName("subject", e.Said["subject"])
}

// asked returns the level at which a subject stands at event i. During approval the case may have no level yet: the first signature names it.
func (g *game) asked(subject string, i int) plan.Level {
	for j := i; j >= 0 && g.events[j].What != regraded; j-- {
		if l, ok := g.Level(g.events[j].Said["level"]); ok && g.subjectOf(j) == subject {
			return l
		}
	}
	return g.level(i)
}

// chainFor returns the chain by which event i is signed.
func (g *game) chainFor(subject string, i int) *plan.Chain {
	if subject == "" {
		return nil
	}
	level := g.asked(subject, i)
	for n := range g.Chains {
		c := &g.Chains[n]
		if c.Subject.EN == subject && (len(c.Levels) == 0 || slices.Contains(c.Levels, level)) && g.holds(c.If, i) {
			return c
		}
	}
	return nil
}

// place is a step of a chain, or what the chain allows (past the last step).
type place struct {
	who  string
	step int
}

// placesOf returns where an event may stand in a chain.
func placesOf(c *plan.Chain, event string) []place {
	var all []place
	for n, s := range c.Steps {
		if s.Event.EN == event {
			all = append(all, place{s.Who, n})
		}
	}
	for _, s := range c.Then {
		if s.Event.EN == event {
			all = append(all, place{s.Who, len(c.Steps)})
		}
	}
	return all
}

// signed tells whether a step was taken before event i, for the same level, since what the chain allows last happened. Whatever came before the first
// event of a case was done.
func (g *game) signed(c *plan.Chain, subject string, step, i int) bool {
	s, level := c.Steps[step], g.asked(subject, min(i, g.last()))
	for j := i - 1; j >= 0; j-- {
		e := &g.events[j]
		if g.subjectOf(j) != subject {
			continue
		}
		if then := g.asked(subject, j); then != 0 && then != level {
			return false
		}
		if e.What == s.Event.EN && (e.By == "" || g.is(e.By, s.Who)) {
			return true
		}
		if j == 0 && slices.ContainsFunc(placesOf(c, e.What), func(p place) bool { return p.step > step }) {
			return true
		}
		if slices.ContainsFunc(c.Then, func(t plan.Sign) bool { return t.Event.EN == e.What }) {
			return false
		}
	}
	return false
}

// refuseChain judges whether somebody may take a step of a chain, and whether those before it were taken.
func (g *game) refuseChain(i int) (role, order *Refusal) {
	e := &g.events[i]
	subject := g.subjectOf(i)
	c := g.chainFor(subject, i)
	if c == nil {
		return nil, nil
	}
	places := placesOf(c, e.What)
	if len(places) == 0 {
		return nil, nil
	}
	at := slices.IndexFunc(places, func(p place) bool { return e.By == "" || e.What == told || g.is(e.By, p.who) })
	if at < 0 {
		needs := places[0]
		if needs.step == len(c.Steps) { // say what stands in the way: the last signature
			for n, s := range c.Steps {
				if isSignature(s.Event.EN) && !g.signed(c, subject, n, i) {
					return refuse(WrongRole, c.Clause, g.does(s)), nil
				}
			}
		}
		return refuse(WrongRole, c.Clause, g.does(plan.Sign{Event: plan.Word{EN: e.What}, Who: needs.who})), nil
	}
	for n, s := range c.Steps[:places[at].step] {
		if isSignature(s.Event.EN) && !g.signed(c, subject, n, i) {
			why := WrongOrder
			if places[at].step == len(c.Steps) {
				why = NotApproved
			}
			return nil, refuse(why, c.Clause, g.does(s))
		}
	}
	return nil, nil
}

// does says who does what, as people read it.
func (g *game) does(s plan.Sign) string {
	return g.ChineseName("role", s.Who) + g.ChineseName("event", s.Event.EN) + " | " + s.Who + " " + Verb(s.Event.EN)
}

// Verb is what somebody does in an event: "reviewed" is what happened, "reviews" is what they do.
func Verb(event string) string {
	verbs := map[string]string{
		told: "is told", filed: "is filed with", "proposed": "proposes", "reviewed": "reviews", approved: "approves", warningProposed: "proposes",
		warningIssued: "issues", "response started": "starts", "response ended": "ends",
	}
	if v := verbs[event]; v != "" {
		return v
	}
	return event
}
