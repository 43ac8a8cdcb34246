package report

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/stats/daily/dailytest"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/eventstore/logsql"
)

// seededUnit describes a unit whose data can be recognised in every source.
type seededUnit struct {
	id, name  string
	site      identity.Site
	marker    string // is in all its texts
	hosts     string // begins its addresses
	attackers string // begins the addresses that attack only this unit
}

var (
	health    = seededUnit{"health", `卫健局 "A&B"`, city, "青龙", "10.1.0.", "198.51.100."}
	education = seededUnit{"education", "教育局", city, "白虎", "10.2.0.", "203.0.113."}
	// namesake is another site's unit with the ID, the name and the private addresses of health.
	namesake = seededUnit{health.id, health.name, county, "朱雀", health.hosts, "192.0.2."}
)

// sharedAttacker attacks all units.
const sharedAttacker = "233.252.0.9"

type seededAlert struct {
	site identity.Site
	at   time.Time
	row  *logsql.Row
}

type seededFinding struct {
	unit  seededUnit
	level int
}

// sources holds everything that a report reads.
type sources struct {
	totals   *dailytest.Site
	alerts   []seededAlert
	groups   []*triage.Group
	orders   []stats.BlockOrder
	cases    []cases.Row
	hosts    []stats.CompromisedHost
	findings []seededFinding
}

// seedUnits gives a site the data of some units for the past 70 days. A unit's data depends only on the seed.
func seedUnits(s *site, seed uint64, units ...seededUnit) *dailytest.Site {
	ctx := s.t.Context()
	contacts := directorytest.Empty(docstoretest.New(s.t), city)
	data := &sources{totals: dailytest.New(s.t, city)}
	data.totals.RecordRunning(time.Now().AddDate(-2, 0, 0), time.Now(), city, county, silent)
	attached := cases.Attachment{Name: cases.Word{ZH: "问题跟踪"}, Columns: []string{"单位", "问题"}}
	for _, u := range units {
		if u.site == city {
			u.id = must(contacts.Units.Save(ctx, directory.Unit{Name: u.name, Networks: []string{u.hosts + "0/24"}})).ID
			must(contacts.Persons.Save(ctx, directory.Person{Name: u.marker + "联络员", Unit: u.name}))
		} else {
			u.id = must(contacts.View()).Unit(u.name).ID
		}
		random := rand.New(rand.NewPCG(seed, uint64([]rune(u.marker)[0])))
		data.addAttacks(u, random)
		data.addWork(u, random)
		attached.Rows = append(attached.Rows, []string{u.name, u.marker + "日志中断"})
		attached.Count++
	}
	all := []cases.Attachment{attached}
	s.Registers = &registers{
		attached: map[string][]cases.Attachment{stats.Daily: all, stats.Week: all, stats.Month: all},
	}
	s.Directory = contacts.View
	s.Query = data.query
	s.Groups = data.listGroups
	s.Totals = data.totals.Service
	s.Presence = data.totals.Presence
	s.IdentifyHosts = func(*triage.Group) (attacker, victim cases.Host, _ error) { return attacker, victim, nil }
	s.FindCompromised = data.findCompromised
	s.BlockOrders = func() ([]stats.BlockOrder, error) { return slices.Clone(data.orders), nil }
	s.Locate = func(address string) string { return "属地" + address[:3] }
	s.Score = func(context.Context, string) (*int, error) { return new(100 - len(data.findings)), nil }
	s.EachOpenVulnerability = func(each func(identity.Site, string, int)) error {
		for _, f := range data.findings {
			each(f.unit.site, f.unit.name, f.level)
		}
		return nil
	}
	s.Cases = func(_ context.Context, _ cases.Caller, f cases.Filter, each func(*cases.Row) bool) error {
		for _, r := range data.cases {
			if !r.Opened.Before(f.From) && r.Opened.Before(f.To) {
				each(&r)
			}
		}
		return nil
	}
	return data.totals
}

const seededDays = 70

func timeOnDay(daysAgo int, random *rand.Rand) time.Time {
	midnight := must(stats.ParsePeriod("day", time.Now())).From.AddDate(0, 0, -daysAgo)
	return midnight.Add(time.Duration(random.IntN(24*60)) * time.Minute)
}

func (s *sources) addAttacks(u seededUnit, random *rand.Rand) {
	for daysAgo := 1; daysAgo <= seededDays; daysAgo++ {
		for i := range 3 + random.IntN(4) {
			at := timeOnDay(daysAgo, random)
			g := &triage.Group{
				Origin: u.site, Level: 1 + random.IntN(4), Count: 1 + random.Uint64N(9), First: at, Last: at,
			}
			g.Victim = fmt.Sprint(u.hosts, 1+random.IntN(6))
			g.Attacker = fmt.Sprint(u.attackers, 1+random.IntN(20))
			switch i {
			case 0:
				s.orders = append(s.orders,
					stats.BlockOrder{Site: u.site, Address: g.Attacker, At: at, Until: at.Add(72 * time.Hour)},
					stats.BlockOrder{Site: u.site, Address: g.Victim, Isolate: true, At: at, Until: at.Add(time.Hour)})
			case 1:
				g.Attacker = sharedAttacker
			case 2:
				// A host of education attacks. It was registered only after the alert, so it is not marked as inside.
				g.Attacker = education.hosts + "66"
				g.AttackerInside = u.marker != health.marker || !s.hasUnit(education)
			}
			g.Rule = fmt.Sprint(u.marker, i)
			g.Category = fmt.Sprint(u.marker, "类", random.IntN(5))
			s.totals.Raise(g, u.name)
			s.groups = append(s.groups, g)
			e := &event.Event{}
			e.Reset("alert", at)
			e.Severity = event.Severity(5 - g.Level)
			e.Str(event.RuleCategory, g.Category)
			e.Strs(e.Name("rule.metadata.fengsui_unit"), []string{u.name})
			row := &logsql.Row{}
			row.Set(e, "n1")
			s.alerts = append(s.alerts, seededAlert{site: u.site, at: at, row: row})
		}
	}
}

func (s *sources) hasUnit(u seededUnit) bool {
	return slices.ContainsFunc(s.findings, func(f seededFinding) bool { return f.unit.marker == u.marker })
}

func (s *sources) addWork(u seededUnit, random *rand.Rand) {
	for daysAgo := 1; daysAgo <= seededDays; daysAgo++ {
		for _, kind := range []cases.Kind{cases.KindIncident, cases.KindTicket} {
			opened := timeOnDay(daysAgo, random)
			s.cases = append(s.cases, cases.Row{
				Number:   fmt.Sprint(u.marker, "-", kind, "-", daysAgo),
				Kind:     kind,
				Site:     u.site,
				Unit:     cases.Unit{ID: u.id, Name: u.name},
				Title:    u.marker + "系统被入侵",
				Source:   "weakness",
				Late:     random.IntN(2),
				Occurred: opened.Add(-time.Duration(random.IntN(90)) * time.Minute),
				Opened:   opened,
				Answered: opened.Add(time.Duration(random.IntN(90)) * time.Minute),
			})
		}
	}
	for i := range 2 + random.IntN(3) {
		s.hosts = append(s.hosts, stats.CompromisedHost{
			Site:      u.site.String(),
			Host:      fmt.Sprint(u.hosts, 1+i),
			Unit:      u.name,
			Certainty: "已失陷",
			Threat:    u.marker + "木马",
			State:     "未处置",
			First:     timeOnDay(1, random),
		})
	}
	for range 3 + random.IntN(9) {
		s.findings = append(s.findings, seededFinding{unit: u, level: 1 + random.IntN(4)})
	}
}

// query evaluates a query with the event store's own filter.
func (s *sources) query(_ context.Context, q *wire.Query) (*query.Answer, error) {
	filter, err := logsql.ParseFilter(logsql.Expand(q.GetExpr()).Text, time.Now())
	if err != nil {
		return nil, err
	}
	answer := &query.Answer{Figures: &wire.Figures{}}
	bySite := map[identity.Site]uint64{}
	byValue := map[string]uint64{}
	byStep := map[int64]uint64{}
	figure := q.GetFigure()
	for _, a := range s.alerts {
		at := a.at.UnixNano()
		inScope := q.GetSubtree() || a.site.String() == q.GetScope()
		if !inScope || at < q.GetSince() || at >= q.GetUntil() || !filter.Match(a.row) {
			continue
		}
		answer.Matched++
		bySite[a.site]++
		if figure.GetStep() > 0 {
			byStep[at-(at-figure.GetOffset())%figure.GetStep()]++
		} else if figure != nil {
			byValue[a.row.Get(figure.GetField())]++
		}
	}
	for site, count := range bySite {
		answer.Sites = append(answer.Sites,
			&wire.SiteAnswer{Site: site.String(), Matched: count, Completeness: wire.Answered})
	}
	for at, count := range byStep {
		answer.Figures.Steps = append(answer.Figures.Steps, &wire.Step{At: at, Count: count})
	}
	values := slices.SortedFunc(maps.Keys(byValue), func(a, b string) int {
		return cmp.Or(cmp.Compare(byValue[b], byValue[a]), cmp.Compare(a, b))
	})
	for _, value := range values[:min(len(values), int(figure.GetTop()))] {
		answer.Figures.Values = append(answer.Figures.Values, &wire.Value{Value: value, Count: byValue[value]})
	}
	return answer, q.Check()
}

func (s *sources) listGroups(
	_ context.Context, scope triage.Scope, from, to time.Time,
) (list []*triage.Group, partial time.Time, _ error) {
	for _, g := range s.groups {
		if scope.Covers(nil, g.Origin) && !g.Last.Before(from) && g.First.Before(to) {
			list = append(list, g)
		}
	}
	return list, partial, nil
}

func (s *sources) findCompromised(
	_ context.Context, _, _ time.Time, owns func(netip.Addr) bool,
) (*stats.CompromisedHosts, error) {
	out := &stats.CompromisedHosts{}
	for _, h := range s.hosts {
		if owns == nil || h.Site == city && owns(netip.MustParseAddr(h.Host)) {
			out.Compromised++
			out.Unhandled++
			out.Hosts = append(out.Hosts, h)
		}
	}
	return out, nil
}
