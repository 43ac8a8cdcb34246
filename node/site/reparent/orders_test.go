package reparent

import (
	"strings"
	"testing"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
)

func heard(site, parent string) register.Report {
	return register.Report{
		SiteState: &wire.SiteState{Site: site, Parent: parent, Key: []byte(site), Certified: 1},
		Live:      true,
	}
}

func draftOf(held *topology.Document, reports ...register.Report) *draft {
	return newDraft(held, heard("440000", "").SiteState, reports, time.Unix(1, 0))
}

func TestOrdersThatAreRefused(t *testing.T) {
	closed, dark, old, drained := heard("440300", "440000"), heard("440400", "440000"), heard("440500", "440000"),
		heard("440600", "440000")
	closed.Refuses, dark.Live, old.Certified, drained.Backlog = "it is full", false, 0, 7
	for want, o := range map[string]topology.Order{
		"440300 refuses 440106: it is full":    {Verb: topology.Move, Site: "440106", To: "440300", Force: true},
		"440600 refuses 440106: it is drained": {Verb: topology.BackUp, Site: "440106", To: "440600"},
		"cannot be reached":                    {Verb: topology.Move, Site: "440106", To: "440400"},
		"older release":                        {Verb: topology.Drain, Site: "440100", To: "440500"},
		"no site 449900":                       {Verb: topology.Move, Site: "440106", To: "449900"},
		"no site 440199":                       {Verb: topology.Move, Site: "440199", To: "440000"},
		"a loop":                               {Verb: topology.Move, Site: "440100", To: "440106"},
		"not of a higher tier":                 {Verb: topology.Move, Site: "440300", To: "440100"},
		"the topmost site":                     {Verb: topology.Retire, Site: "440000"},
		"say where 440106 is to go":            {Verb: topology.Drain, Site: "440100"},
		"parent of 440106 already":             {Verb: topology.BackUp, Site: "440106", To: "440100"},
		"is the parent of [440106]":            {Verb: topology.Retire, Site: "440100", Force: true},
		"is at work":                           {Verb: topology.Retire, Site: "440106"},
		"7 records wait":                       {Verb: topology.Retire, Site: "440600"},
	} {
		d := draftOf(nil, heard("440100", "440000"), heard("440106", "440100"), closed, dark, old, drained)
		if err := d.applyOrder(topology.Order{Verb: topology.Drain, Site: "440600"}); err != nil {
			t.Fatal(err)
		}
		if err := d.applyOrder(o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", o, err, want)
		}
	}
}

func TestAMoveWaitsForEachWord(t *testing.T) {
	from, to := heard("440100", "440000"), heard("440300", "440000")
	before, after := heard("440106", "440100"), heard("440106", "440300")
	d := draftOf(nil, from, to, before)
	if err := d.applyOrder(topology.Order{Verb: topology.Move, Site: "440106", To: "440300"}); err != nil {
		t.Fatal(err)
	}
	chart := d.finish()
	step := func(why string, goes bool, county ...register.Report) {
		t.Helper()
		d := draftOf(chart, append(county, from, to)...)
		d.advance()
		if next := d.finish(); (next != nil) != goes {
			t.Fatalf("%s: %+v", why, next)
		} else if goes {
			chart = next
		}
	}
	from.Chart, to.Chart = 1, 1
	after.Live, after.Key = false, []byte("made up")
	step("what the next parent says of the key does not count", false, before, after)
	after.Live, after.Key = true, before.Key
	step("it is heard there", true, before, after)
	to.Chart = 2
	step("the old parent does not know", false, after)
	from.Chart, from.Owes = 2, []string{"440106"}
	step("it owes records", false, after)
	from.Owes = nil
	step("it has handed over", true, after)
	if chart.Carries("440100", "440106") || !chart.Contains("440300", "440106") {
		t.Errorf("in the end: %+v", chart)
	}
}
