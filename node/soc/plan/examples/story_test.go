package examples

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// examples returns every story in testdata.
func examples(t *testing.T) []*Scenario {
	t.Helper()
	own, err := filepath.Glob("testdata/*/*.yaml")
	if err != nil || len(own) < 130 {
		t.Fatalf("%d examples: %v", len(own), err)
	}
	var all []*Scenario
	for _, file := range own {
		f, err := os.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		s, err := Read(strings.TrimPrefix(file, "testdata/"), f)
		if e := f.Close(); err != nil || e != nil {
			t.Fatal(err, e)
		}
		// This example holds the table of GB/Z 20986-2007, which only the earlier version of the plan has.
		if filepath.Base(file) == "l-level-system-loss.yaml" {
			s.Plan = "l@2"
		}
		all = append(all, s)
	}
	return all
}

func shipped(t *testing.T) (map[string]*plan.Plan, *plan.Calendar) {
	t.Helper()
	plans := map[string]*plan.Plan{}
	for _, name := range append(plan.Shipped(), "l@2") {
		p, err := plan.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		plans[name] = p
	}
	c, err := plan.Holidays()
	if err != nil {
		t.Fatal(err)
	}
	return plans, c
}

func TestExamples(t *testing.T) {
	plans, calendar := shipped(t)
	for _, s := range examples(t) {
		differs, err := Check(plans[s.PlanID()], calendar, s)
		if err != nil {
			t.Error(err)
		}
		for _, d := range differs {
			t.Errorf("%s: %s", s.File, d)
		}
	}
}

// TestEveryRuleIsGuarded leaves out one rule of the default plan after the other: an example must notice.
func TestEveryRuleIsGuarded(t *testing.T) {
	plans, calendar := shipped(t)
	whole := plans["default"]
	var stories []*Scenario
	for _, s := range examples(t) {
		if s.PlanID() == "default" && strings.HasPrefix(s.File, "default/") {
			stories = append(stories, s)
		}
	}
	rules := 0
	without := func(what string, cut func(p *plan.Plan)) {
		rules++
		p := *whole
		cut(&p)
		if !slices.ContainsFunc(stories, func(s *Scenario) bool {
			differs, err := Check(&p, calendar, s)
			return err != nil || len(differs) > 0
		}) {
			t.Errorf("no example notices when %s is missing", what)
		}
	}
	for i, c := range whole.Clocks {
		without("the clock "+c.ID, func(p *plan.Plan) { p.Clocks = but(p.Clocks, i) })
	}
	for i, r := range whole.Levels.Tables[0] {
		without("the row "+r.Clause, func(p *plan.Plan) { p.Levels.Tables = []plan.Table{but(p.Levels.Tables[0], i)} })
	}
	for i, g := range whole.Gates {
		without("the gate for "+g.For[0].Event+" "+g.Clause, func(p *plan.Plan) { p.Gates = but(p.Gates, i) })
	}
	for i, c := range whole.Chains {
		without("the chain for "+c.Subject.EN+" "+c.Clause, func(p *plan.Plan) { p.Chains = but(p.Chains, i) })
	}
	for i, c := range whole.Warning.Chains {
		without("the chain of warnings "+whole.LevelKey(c.Levels[0]), func(p *plan.Plan) {
			p.Warning.Chains = but(p.Warning.Chains, i)
		})
	}
	for i, task := range whole.Tasks {
		without("the task "+task.Do[0].EN, func(p *plan.Plan) { p.Tasks = but(p.Tasks, i) })
	}
	for i, procedure := range whole.Procedures {
		without("the procedure "+procedure.ID, func(p *plan.Plan) { p.Procedures = but(p.Procedures, i) })
	}
	for i, f := range whole.Forms {
		if len(f.For) > 0 { // no event sends the summary of an exercise, which package cases checks
			without("the form "+f.EN, func(p *plan.Plan) { p.Forms = but(p.Forms, i) })
		}
	}
	for i, s := range whole.Flow {
		without("the state "+s.State.EN, func(p *plan.Plan) { p.Flow = but(p.Flow, i) })
	}
	for i, r := range whole.Registers {
		if r.Each != "" || !r.Every.IsZero() { // the others have no date
			without("the register "+r.ID, func(p *plan.Plan) { p.Registers = but(p.Registers, i) })
		}
	}
	t.Logf("%d rules", rules)
}

func but[T any](all []T, i int) []T { return slices.Delete(slices.Clone(all), i, i+1) }

// TestOrderOfArrivalDoesNotMatter gives the events of every example in other orders, as lines that were cut would: the
// case is the same.
func TestOrderOfArrivalDoesNotMatter(t *testing.T) {
	plans, calendar := shipped(t)
	for _, s := range examples(t) {
		p := plans[s.PlanID()]
		course, err := Play(p, calendar, s)
		if err != nil {
			t.Fatal(err)
		}
		for round := range uint64(10) {
			k := course.Case
			k.Events = slices.Clone(k.Events)
			rand.New(rand.NewPCG(round, 0)).Shuffle(len(k.Events), reflect.Swapper(k.Events))
			if v := eval.Derive(p, calendar, k, course.Now); !reflect.DeepEqual(v, course.View) {
				t.Errorf("%s: another order gives another case", s.File)
				break
			}
		}
	}
}

// TestNothingChangesBeforeTheNextMoment holds the moment at which a case is looked at again to what it promises.
func TestNothingChangesBeforeTheNextMoment(t *testing.T) {
	plans, calendar := shipped(t)
	for _, s := range examples(t) {
		p := plans[s.PlanID()]
		course, err := Play(p, calendar, s)
		if err != nil {
			t.Fatal(err)
		}
		late := func(v *eval.View, k eval.Case) int {
			n := len(v.Escalations)
			for _, c := range v.Clocks {
				if c.Late(k.Events[len(k.Events)-1].At) {
					n++
				}
			}
			return n
		}
		now := course.Now
		for range 20 {
			v := eval.Derive(p, calendar, course.Case, now)
			if v.NextChange.IsZero() || len(course.Case.Events) == 0 {
				break
			}
			if again := eval.Derive(p, calendar, course.Case,
				v.NextChange.Add(-1)); late(again, course.Case) != late(v, course.Case) {
				t.Errorf("%s: something changed between %s and %s", s.File, now, v.NextChange)
			}
			now = v.NextChange.Add(1)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add("title: x\nplan: C\nevents: [{at: \"2026-01-01 10:00\", what: verified, level: II}]\nexpect: {level: {is: II}}")
	f.Add("title: x\nplan: J2\nrows: [{facts: {fault: fire}, steps: [a]}]")
	f.Add("title: x\nplan: C\nfacts: {units: [a], key_period: {from: 1, until: 2}}\nevents: [{step: 99999999999}]\nexpect: {missing: [{what: x, to: y}]}")
	p, err := plan.Load("default")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := Read("fuzz.yaml", strings.NewReader(text))
		if err == nil && len(s.Events) < 50 {
			_, _ = Check(p, nil, s) // any answer will do, as long as there is one
		}
	})
}
