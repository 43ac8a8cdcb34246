package scenario

import (
	"cmp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// Detector runs scenarios.
type Detector struct {
	site  Site
	model *dnswatch.Model
	set   *sigma.Set
	posts []*post // by the number of their rule in set
}

// post is a step at work.
type post struct {
	*table
	scenario *Scenario
	step     *step
	before   *table // of the step before; nil for the first
	keep     time.Duration
	room     int

	crowded, backdated *atomic.Uint64
}

// NewDetector runs scenarios, those that are off too, with the gauges that m has for them. m forgets those of all others.
func NewDetector(scenarios []*Scenario, site Site, model *dnswatch.Model, m *Memory) *Detector {
	m.mu.Lock()
	defer m.mu.Unlock()
	d := &Detector{site: site, model: model}
	tables := map[string]*table{}
	for _, s := range scenarios {
		var before *table
		for i, st := range s.steps {
			t := cmp.Or(m.tables[s.id(i)], newTable(st.gauge))
			d.posts = append(d.posts, &post{table: t, scenario: s, step: st, before: before, keep: st.keep(), crowded: &m.crowded, backdated: &m.backdated})
			tables[s.id(i)], before = t, t
		}
	}
	slices.Reverse(d.posts) // later steps first, so that one event never takes two
	var matches []*rule.Expr
	for _, p := range d.posts {
		p.room, matches = max(cmp.Or(m.KeysMax, keysMax)/max(len(d.posts), stepShare), 1), append(matches, p.step.match)
	}
	m.tables, d.set = tables, sigma.SetOf(matches)
	return d
}

// On returns the scenarios that are not off.
func On(scenarios []*Scenario) []*Scenario {
	return slices.DeleteFunc(slices.Clone(scenarios), func(s *Scenario) bool { return s.Off != "" })
}

// Name implements engine.Detector.
func (d *Detector) Name() string { return Name }

// NewJudge implements engine.EventDetector.
func (d *Detector) NewJudge(emit func(*alert.Alert)) engine.EventEvaluator {
	return &judge{posts: d.posts, matcher: d.set.NewJudge(), emit: emit, now: sighting{site: &d.site, model: d.model}}
}

type judge struct {
	posts   []*post
	matcher *sigma.Judge
	emit    func(*alert.Alert)
	now     sighting
}

// Event implements engine.EventEvaluator.
func (j *judge) Event(e *event.Event) {
	j.now.date(e)
	j.matcher.Judge(e, func(r *sigma.Rule) {
		p := j.posts[r.Number]
		if way := p.take(&j.now); way != nil && p.step.last {
			j.emit(p.alert(&j.now, way))
		}
	})
}

// take gives a matching event to the gauge of its key, and returns the passage if that runs over.
func (p *post) take(s *sighting) *passage {
	key := p.step.key(s)
	if key == "" {
		return nil
	}
	before := &passage{}
	if p.before != nil {
		if before = p.before.passed(key, s.at, p.scenario.within); before == nil {
			return nil
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.find(key, s.at)
	t.count += sigma.Repeats(s.Event)
	if t = p.trackFor(t, s); s.Sequence != 0 {
		t.events = append(newest(t.events, p.step.witnesses()-1), s.Sequence)
	}
	why := t.gauge.add(p.step, s)
	if why == nil || p.step.last && t.passed != nil && t.seen.Sub(t.passed.at).Abs() < p.scenario.quiet {
		return nil
	}
	t.passed = &passage{s.earliest(), t.seen, append(slices.Clone(before.reasons), *why), newest(slices.Concat(before.events, t.events), alert.EventsMax)}
	return t.passed
}

func newest(events []uint64, n int) []uint64 { return slices.Delete(events, 0, max(0, len(events)-n)) }

// witnesses is how many of its last events a step gives to the alert.
func (st *step) witnesses() int {
	if st.gauge == "once" || st.gauge == "habit" {
		return 1
	}
	if st.gauge == "bucket" {
		return min(st.count, alert.EventsMax)
	}
	return alert.EventsMax / 2
}

// key says for whom an event counts; "" for nobody.
func (st *step) key(s *sighting) (key string) {
	if st.direction != "" && st.direction != s.direction() {
		return ""
	}
	for _, f := range st.by {
		value := f.value(s)
		if value == "" {
			return ""
		}
		key += value + "\x00"
	}
	return key
}

func (p *post) alert(s *sighting, way *passage) *alert.Alert {
	sc, a := p.scenario, sigma.Quote(s.Event)
	a.Detector, a.Rule, a.Msg, a.Class, a.Grade, a.Severity = Name, sc.Name, sc.Title, Name, sc.Level, max(int(sc.Level)-1, 1)
	a.Time, a.First, a.Last, a.Entity, a.Events = s.at, s.at, s.at, p.step.entity(s), slices.Clone(way.events)
	a.Metadata, a.Target, a.Outcome = map[string][]string{}, sc.Target, sc.Outcome
	label := func(name, value string) {
		if value != "" {
			a.Metadata[name] = append(a.Metadata[name], value)
		}
	}
	label("title_zh", sc.TitleZH)
	label(correlate.LabelStage, string(sc.Stage))
	for _, technique := range sc.Techniques {
		label(correlate.LabelTechnique, technique)
	}
	for _, r := range way.reasons {
		label(LabelWhy, r.en)
		label(LabelWhyZH, r.zh)
	}
	return a
}

// entity names the host, and what the key says beside the ends of the alert. Values stand as in the event, where masking will look for them.
func (st *step) entity(s *sighting) string {
	var parts []string
	if host := s.host(); host != "" {
		parts = append(parts, "host:"+clip(host))
	}
	for _, f := range st.by {
		if !slices.Contains([]string{"source.ip", "source.port", "destination.ip", "destination.port", "target", "host.name", "dns.id"}, f.name) {
			parts = append(parts, strings.TrimSuffix(f.name, ".name")+":"+clip(f.read(s)))
		}
	}
	return strings.Join(parts, ", ")
}

func clip(text string) string { return strings.ToValidUTF8(text[:min(len(text), textMax)], "?") }
