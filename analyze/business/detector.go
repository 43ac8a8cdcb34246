package business

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/dataalert"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
)

// alertsMax is how many alerts one check raises for one system in an hour. Each has its own, so that noise in one hides nothing in another.
const alertsMax = 20

// sensitiveGrade is the grade of data from which a table is sensitive, whatever its description says.
const sensitiveGrade = 3

// Site is what a detector asks of the place where it runs. Each may be nil, and must be quick.
type Site struct {
	Worked func(day time.Time) bool    // nil: Monday to Friday
	Mask   func(account string) string // as an alert may name it
	// Table says as which data asset a table is known, and its grade from 1 to 4; "" and 0 if it is not.
	Table func(database, table string) (asset string, grade int, classes []string)
}

func (s *Site) worked(day time.Time) bool {
	if s.Worked != nil {
		return s.Worked(day)
	}
	return day.Weekday() != time.Saturday && day.Weekday() != time.Sunday
}

// Detector watches systems.
type Detector struct {
	servers map[netip.Addr][]*post
	logs    []logIndex
}

// logIndex finds selectors by their first field, so that a line of no system costs a look-up for each such field, however many systems there are.
type logIndex struct {
	field  field
	claims map[string][]claim
}

type claim struct {
	post *post
	rest Selector
}

// post is a system being watched.
type post struct {
	*System
	*record
	site   *Site
	memory *Memory
	room   int // for actors
}

// NewDetector watches systems with what m knows of them. m forgets all others.
func NewDetector(systems []*System, site Site, m *Memory) *Detector {
	m.mu.Lock()
	defer m.mu.Unlock()
	d, records := &Detector{servers: map[netip.Addr][]*post{}}, map[string]*record{}
	for _, s := range systems {
		records[s.Name] = cmp.Or(m.systems[s.Name], newRecord())
		p := &post{s, records[s.Name], &site, m, max(cmp.Or(m.ActorsMax, actorsMax)/max(len(systems), systemShare), 1)}
		for _, server := range s.Servers {
			if a := server.Addr(); !slices.Contains(d.servers[a], p) {
				d.servers[a] = append(d.servers[a], p)
			}
		}
		for _, selector := range s.Logs {
			d.index(selector[0], claim{p, selector[1:]})
		}
	}
	m.systems = records
	return d
}

func (d *Detector) index(first Condition, c claim) {
	i := slices.IndexFunc(d.logs, func(x logIndex) bool { return x.field[0].text == first.Field })
	if i < 0 {
		i, d.logs = len(d.logs), append(d.logs, logIndex{fieldOf(first.Field), map[string][]claim{}})
	}
	for _, value := range first.Values {
		d.logs[i].claims[value] = append(d.logs[i].claims[value], c)
	}
}

// Name implements engine.Detector.
func (d *Detector) Name() string { return Name }

// NewJudge implements engine.EventDetector.
func (d *Detector) NewJudge(emit func(*alert.Alert)) engine.EventJudge {
	return &judge{Detector: d, emit: emit}
}

type judge struct {
	*Detector
	emit  func(*alert.Alert)
	posts []*post
	acts  []Act
}

// Event implements engine.EventJudge.
func (j *judge) Event(e *event.Event) {
	if e.Class == event.ClassAlert {
		return
	}
	j.posts = j.posts[:0]
	j.byServer(e)
	if e.Class == event.ClassLog {
		j.byLog(e)
	}
	for _, p := range j.posts {
		j.acts = p.Acts(j.acts[:0], e)
		for i := range j.acts {
			for _, a := range p.judge(&j.acts[i], e.Class == event.ClassLog) {
				j.raise(a, e, j.acts[i].Address)
			}
		}
	}
}

// byServer finds the systems whose server was spoken to. A port is odd if none of those on the machine has it.
func (j *judge) byServer(e *event.Event) {
	here := j.servers[addressOf(e, event.DestinationIP)]
	if len(here) == 0 {
		return
	}
	server := Server(e)
	for _, p := range here {
		if slices.Contains(p.Servers, server) {
			j.posts = append(j.posts, p)
		}
	}
	if len(j.posts) == 0 && Answered(e) {
		for _, p := range here {
			if a := p.oddPort(server, timeOf(e)); a != nil {
				j.raise(a, e, addressOf(e, event.SourceIP))
			}
		}
	}
}

func (j *judge) byLog(e *event.Event) {
	fails := func(c Condition) bool { return !slices.Contains(c.Values, e.TextOf(c.Field)) }
	for _, index := range j.logs {
		for _, c := range index.claims[index.field.read(e)] {
			if !slices.Contains(j.posts, c.post) && !slices.ContainsFunc(c.rest, fails) {
				j.posts = append(j.posts, c.post)
			}
		}
	}
}

// raise points to the event and does not quote it: the lines of such systems hold citizens' records and session keys.
func (j *judge) raise(a *alert.Alert, e *event.Event, from netip.Addr) {
	if a.Src, a.Dst = netip.AddrPortFrom(from, 0), Server(e); e.Sequence != 0 {
		a.Events = []uint64{e.Sequence}
	}
	j.emit(a)
}

func addressOf(e *event.Event, name event.Name) netip.Addr {
	if f := e.Find(name); f != nil {
		return e.Address(f).Unmap()
	}
	return netip.Addr{}
}

// Server is whom an event's client spoke to.
func Server(e *event.Event) netip.AddrPort {
	port, _ := strconv.ParseUint(e.Text(event.DestinationPort), 10, 16) // none is 0
	return netip.AddrPortFrom(addressOf(e, event.DestinationIP), uint16(port))
}

// Answered tells that a TCP port was open, or that a firewall let somebody through to it. A knock at a closed one is for those who look for scans.
func Answered(e *event.Event) bool {
	return Server(e).Port() != 0 && e.Text(event.NetworkTransport) != "udp" && (strings.Contains(e.Text(event.FlowTCPFlagsServer), "S") ||
		e.Find(event.HTTPResponseStatusCode) != nil || e.Text(event.EventOutcome) == "success" || strings.Contains(e.Text(event.EventType), "allowed"))
}

func (p *post) judge(act *Act, logged bool) (alerts []*alert.Alert) {
	if act.Database && p.site.Table != nil {
		act.asset, act.grade, _ = p.site.Table(act.database, act.table)
		act.Sensitive = act.Sensitive || act.grade >= sensitiveGrade
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if request := !act.Database && act.Method != ""; request && logged {
		p.logged = act.At
	} else if request && act.At.Sub(p.logged).Abs() < time.Hour { // the log tells of it too, and knows who it was
		return nil
	}
	s := scene{act, p.actor(act), p.record, p.site, logged}
	for _, check := range actChecks {
		f := check(&s)
		if f == nil || s.who.quiet(f.check, act.At) || slices.Contains(act.terms.Off, f.check) {
			continue
		}
		if s.who.Told == nil {
			s.who.Told = map[Check]time.Time{}
		}
		s.who.Told[f.check] = act.At
		if a := p.admit(f, act.At); a != nil {
			alerts = append(alerts, p.about(a, act))
		}
	}
	if !act.Refused && act.At.After(s.who.Seen) {
		s.who.Seen = act.At
	}
	p.day(act.At).count(act, len(alerts))
	return alerts
}

func (p *post) actor(act *Act) *actor {
	name := act.Actor()
	who := p.actors[name]
	if who == nil {
		if len(p.actors) >= p.room {
			p.memory.Crowded.Add(p.makeRoom())
		}
		who = &actor{}
		p.actors[name] = who
	}
	who.group = group{cmp.Or(act.Role, who.Role), act.Account != ""}
	return who
}

// about says in an alert who did it, and to what.
func (p *post) about(a *alert.Alert, act *Act) *alert.Alert {
	if a.Rule == string(TooManyAlerts) {
		return a
	}
	if account := act.Account; account != "" {
		if p.site.Mask != nil {
			account = p.site.Mask(account)
		}
		a.Entity = "user:" + account + ", " + a.Entity
	}
	if checks[Check(a.Rule)].data {
		if act.Sensitive {
			a.Grade = max(a.Grade-1, alert.Critical)
		}
		_ = dataalert.Stamp(a, cmp.Or(act.asset, strings.TrimSpace(p.Title+" "+act.label(""))), act.grade) // rule, level and title are never empty
	}
	return a
}

// admit makes the alert of a finding, unless its check has used up its hour.
func (p *post) admit(f *finding, at time.Time) *alert.Alert {
	q := p.raised[f.check]
	if q == nil || at.Sub(q.since).Abs() >= time.Hour {
		q = &quota{since: at}
		p.raised[f.check] = q
	}
	if q.count++; q.count > alertsMax {
		if p.memory.Withheld.Add(1); q.count > alertsMax+1 {
			return nil
		}
		f = found(TooManyAlerts, "%s has raised %d alerts within an hour, and further ones are only counted: see whether the description is right",
			"%s 在 1 小时内已告警 %d 次，其余只计数：核对系统描述是否正确", f.check, alertsMax)
	}
	p.day(at).Alerts++
	return f.alert(p.System, at)
}

func (p *post) day(at time.Time) *Day {
	date := Beijing(at).Format(time.DateOnly)
	if p.days[date] == nil {
		if len(p.days) >= daysMax {
			delete(p.days, slices.Min(slices.Collect(maps.Keys(p.days))))
			p.memory.Crowded.Add(1)
		}
		p.days[date] = &Day{System: p.Name, Title: p.Title, Date: date}
	}
	return p.days[date]
}

func (p *post) oddPort(server netip.AddrPort, at time.Time) *alert.Alert {
	p.mu.Lock()
	defer p.mu.Unlock()
	told := p.ports.touch(server)
	if slices.Contains(p.Off, OddPort) || at.Sub(*told).Abs() < checks[OddPort].quiet {
		return nil
	}
	*told = at
	return p.admit(found(OddPort, "port %d was reached, and is not in the description", "端口 %d 被访问，但不在系统描述中", server.Port()), at)
}
