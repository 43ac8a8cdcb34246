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

// maxAlertsPerHour is how many alerts one check may raise for one system in an hour. A system is a business application
// that is monitored, and a check is one kind of misuse to look for. The quota is per check, so that a noisy check
// cannot hide the others.
const maxAlertsPerHour = 20

// sensitiveGrade is the lowest data grade at which a database table counts as sensitive, even if the system's
// description does not mark it so. Grades run from 1 to 4, and 4 is the most sensitive. The description of a system
// (System) is its configuration: its servers, logs, resources and permitted use.
const sensitiveGrade = 3

// Site holds the callbacks through which a detector gets local information. Each may be nil, and must be fast.
type Site struct {
	Worked func(day time.Time) bool    // reports whether day is a working day; nil: Monday to Friday
	Mask   func(account string) string // masks an account for use in an alert
	// Table returns the data asset that a database table belongs to, with the asset's grade from 1 to 4 and its data
	// classes. It returns "" and 0 if the table is unknown.
	Table func(database, table string) (asset string, grade int, classes []string)
}

func (s *Site) isWorkingDay(day time.Time) bool {
	if s.Worked != nil {
		return s.Worked(day)
	}
	return day.Weekday() != time.Saturday && day.Weekday() != time.Sunday
}

// Detector runs the checks on the events of a set of systems. It converts each event to acts: an act is one request,
// application action or database statement by a person or a program.
type Detector struct {
	servers    map[netip.Addr][]*watchedSystem
	logIndexes []logIndex
}

// logIndex finds the systems that a log line may belong to. Each system has selectors, which are lists of conditions
// that identify its log lines. One logIndex holds all selectors whose first condition tests the same field, keyed by
// the values that this condition accepts. An unrelated line thus costs one lookup per indexed field, regardless of the
// number of systems.
type logIndex struct {
	field    field
	matchers map[string][]logMatcher
}

type logMatcher struct {
	system          *watchedSystem
	otherConditions Selector
}

// watchedSystem is the description of a business system (System) together with its runtime state.
type watchedSystem struct {
	*System
	*systemState
	site      *Site
	memory    *Memory
	maxActors int
}

// NewDetector returns a detector for the given systems. m holds the state that earlier detectors have built up. The new
// detector continues from the state of its systems, and removes the state of all other systems from m.
func NewDetector(systems []*System, site Site, m *Memory) *Detector {
	m.mu.Lock()
	defer m.mu.Unlock()
	d := &Detector{servers: map[netip.Addr][]*watchedSystem{}}
	// An actor is an account or address whose activity is tracked. The overall limit on actors is divided into equal
	// shares, one for each system. There are at least systemShare shares, which caps the share of any one system.
	shares := max(len(systems), systemShare)
	actorsPerSystem := max(cmp.Or(m.ActorsMax, actorsMax)/shares, 1)
	states := map[string]*systemState{}
	for _, s := range systems {
		states[s.Name] = cmp.Or(m.systems[s.Name], newSystemState())
		system := &watchedSystem{
			System:      s,
			systemState: states[s.Name],
			site:        &site,
			memory:      m,
			maxActors:   actorsPerSystem,
		}
		for _, server := range s.Servers {
			if a := server.Addr(); !slices.Contains(d.servers[a], system) {
				d.servers[a] = append(d.servers[a], system)
			}
		}
		for _, selector := range s.Logs {
			d.addLogMatcher(selector[0], logMatcher{system: system, otherConditions: selector[1:]})
		}
	}
	m.systems = states
	return d
}

func (d *Detector) addLogMatcher(first Condition, matcher logMatcher) {
	// A field is a list of alternative names. The field of an index has only one name.
	i := slices.IndexFunc(d.logIndexes, func(index logIndex) bool { return index.field[0].text == first.Field })
	if i < 0 {
		i = len(d.logIndexes)
		d.logIndexes = append(d.logIndexes, logIndex{field: fieldOf(first.Field), matchers: map[string][]logMatcher{}})
	}
	for _, value := range first.Values {
		d.logIndexes[i].matchers[value] = append(d.logIndexes[i].matchers[value], matcher)
	}
}

// Name implements engine.Detector.
func (d *Detector) Name() string { return Name }

// NewJudge implements engine.EventDetector. It returns an evaluator, which checks events and passes its alerts to emit.
func (d *Detector) NewJudge(emit func(*alert.Alert)) engine.EventEvaluator {
	return &evaluator{Detector: d, emit: emit}
}

// evaluator checks one event at a time. matched and acts are buffers that it reuses for each event.
type evaluator struct {
	*Detector
	emit    func(*alert.Alert)
	matched []*watchedSystem
	acts    []Act
}

// Event implements engine.EventEvaluator.
func (ev *evaluator) Event(e *event.Event) {
	if e.Class == event.ClassAlert {
		return
	}
	ev.matched = ev.matched[:0]
	ev.matchByServer(e)
	if e.Class == event.ClassLog {
		ev.matchByLog(e)
	}
	for _, system := range ev.matched {
		ev.acts = system.Acts(ev.acts[:0], e)
		for i := range ev.acts {
			for _, a := range system.checkAct(&ev.acts[i], e.Class == event.ClassLog) {
				ev.raise(a, e, ev.acts[i].Address)
			}
		}
	}
}

// matchByServer finds the systems whose server is the event's destination. If the destination machine belongs to some
// systems but none of them lists the port, it runs their OddPort check, which reports unexpected open ports.
func (ev *evaluator) matchByServer(e *event.Event) {
	candidates := ev.servers[e.FindAddress(event.DestinationIP)]
	if len(candidates) == 0 {
		return
	}
	server := ServerOf(e)
	for _, system := range candidates {
		if slices.Contains(system.Servers, server) {
			ev.matched = append(ev.matched, system)
		}
	}
	if len(ev.matched) == 0 && PortAnswered(e) {
		for _, system := range candidates {
			if a := system.checkOddPort(server, timeOf(e)); a != nil {
				ev.raise(a, e, e.FindAddress(event.SourceIP))
			}
		}
	}
}

// matchByLog adds the systems that have a selector whose conditions all hold for the log event.
func (ev *evaluator) matchByLog(e *event.Event) {
	fails := func(cond Condition) bool { return !slices.Contains(cond.Values, e.TextOf(cond.Field)) }
	for _, index := range ev.logIndexes {
		for _, matcher := range index.matchers[index.field.read(e)] {
			if !slices.Contains(ev.matched, matcher.system) && !slices.ContainsFunc(matcher.otherConditions, fails) {
				ev.matched = append(ev.matched, matcher.system)
			}
		}
	}
}

// raise emits an alert that refers to the event without quoting it, because the logs of business systems contain
// citizens' records and session keys.
func (ev *evaluator) raise(a *alert.Alert, e *event.Event, source netip.Addr) {
	a.Src, a.Dst = netip.AddrPortFrom(source, 0), ServerOf(e)
	// Sequence is the number of the stored event on this node, or 0 if it has none yet.
	if e.Sequence != 0 {
		a.Events = []uint64{e.Sequence}
	}
	ev.emit(a)
}

// ServerOf returns the destination address and port of an event.
func ServerOf(e *event.Event) netip.AddrPort {
	port, _ := strconv.ParseUint(e.Text(event.DestinationPort), 10, 16) // 0 if missing
	return netip.AddrPortFrom(e.FindAddress(event.DestinationIP), uint16(port))
}

// PortAnswered reports whether a TCP port was open, or a firewall allowed a connection to it. Attempts on closed ports
// are left to scan detection.
func PortAnswered(e *event.Event) bool {
	if ServerOf(e).Port() == 0 || e.Text(event.NetworkTransport) == "udp" {
		return false
	}
	serverSentSYN := strings.Contains(e.Text(event.FlowTCPFlagsServer), "S")
	if serverSentSYN || e.Find(event.HTTPResponseStatusCode) != nil {
		return true
	}
	return e.Text(event.EventOutcome) == "success" || strings.Contains(e.Text(event.EventType), "allowed")
}

// checkAct runs all checks on an act, counts it in the day's statistics, and returns the alerts. fromLog is true if the
// act comes from a log rather than from traffic.
func (w *watchedSystem) checkAct(act *Act, fromLog bool) (alerts []*alert.Alert) {
	if act.Database && w.site.Table != nil {
		act.asset, act.grade, _ = w.site.Table(act.database, act.table)
		act.Sensitive = act.Sensitive || act.grade >= sensitiveGrade
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	isRequest := !act.Database && act.Method != ""
	if isRequest && fromLog {
		w.lastLoggedRequest = act.At
	} else if isRequest && act.At.Sub(w.lastLoggedRequest).Abs() < time.Hour {
		// The system has logged a request within the last hour, so assume that it logs this one too. The log entry
		// names the account, so skip the copy seen in traffic.
		return nil
	}
	input := checkInput{Act: act, actor: w.actorFor(act), system: w.systemState, site: w.site, fromLog: fromLog}
	for _, check := range actChecks {
		// A finding is dropped while the check is in its cooldown, the quiet time after an alert about the same actor.
		// It is also dropped if the check is turned off in act.terms, the rules of permitted use for this actor.
		f := check(&input)
		if f == nil || input.actor.inCooldown(f.check, act.At) || slices.Contains(act.terms.Off, f.check) {
			continue
		}
		// Record the alert, which starts the check's cooldown. Told maps each check to the time of its last alert about
		// this actor.
		if input.actor.Told == nil {
			input.actor.Told = map[Check]time.Time{}
		}
		input.actor.Told[f.check] = act.At
		if a := w.rateLimitedAlert(f, act.At); a != nil {
			alerts = append(alerts, w.addActDetails(a, act))
		}
	}
	// Seen is the time of the actor's last act that the system did not refuse. It is used to recognize dormant actors.
	if !act.Refused && act.At.After(input.actor.Seen) {
		input.actor.Seen = act.At
	}
	w.dayStats(act.At).count(act, len(alerts))
	return alerts
}

// actorFor returns the state of the act's actor, and creates it if necessary. It also updates the actor's peer group,
// the set of similar actors that it is compared with.
func (w *watchedSystem) actorFor(act *Act) *actor {
	name := act.Actor()
	who := w.actors[name]
	if who == nil {
		if len(w.actors) >= w.maxActors {
			// Evict some actors to make space, and add their number to the counter of evictions.
			w.memory.Crowded.Add(w.evictActors())
		}
		who = &actor{}
		w.actors[name] = who
	}
	who.peerGroup = peerGroup{Role: cmp.Or(act.Role, who.Role), Named: act.Account != ""}
	return who
}

// addActDetails adds the account and the data asset of an act to an alert.
func (w *watchedSystem) addActDetails(a *alert.Alert, act *Act) *alert.Alert {
	if a.Rule == string(TooManyAlerts) {
		return a
	}
	if account := act.Account; account != "" {
		if w.site.Mask != nil {
			account = w.site.Mask(account)
		}
		a.Entity = "user:" + account + ", " + a.Entity
	}
	if checks[Check(a.Rule)].concernsData {
		if act.Sensitive {
			// Raise the alert's severity by one level. a.Grade is that level, on which lower values are more severe. It
			// is unrelated to the data grade in act.grade.
			a.Grade = max(a.Grade-1, alert.Critical)
		}
		// Without a known data asset, name the system and the resource instead. resourceLabel returns its argument,
		// here "", for a path that is not in the description, because such a path may contain a person's name.
		asset := cmp.Or(act.asset, strings.TrimSpace(w.Title+" "+act.resourceLabel("")))
		// Stamp marks the alert as concerning that asset. It cannot fail here, because the alert's rule and level
		// and the system's title are never empty.
		_ = dataalert.Stamp(a, asset, act.grade)
	}
	return a
}

// rateLimitedAlert returns the alert for a finding. When the check exceeds its hourly quota, it returns one
// TooManyAlerts alert and then nil.
func (w *watchedSystem) rateLimitedAlert(f *finding, at time.Time) *alert.Alert {
	q := w.quotas[f.check]
	if q == nil || at.Sub(q.since).Abs() >= time.Hour {
		q = &quota{since: at}
		w.quotas[f.check] = q
	}
	q.count++
	if q.count > maxAlertsPerHour {
		// Withheld counts the alerts that the quota suppresses.
		w.memory.Withheld.Add(1)
		if q.count > maxAlertsPerHour+1 {
			return nil
		}
		f = newFinding(TooManyAlerts,
			"%s has raised %d alerts within an hour, and further ones are only counted: see whether the description is right",
			"%s 在 1 小时内已告警 %d 次，其余只计数：核对系统描述是否正确", f.check, maxAlertsPerHour)
	}
	w.dayStats(at).Alerts++
	return f.alert(w.System, at)
}

// dayStats returns the statistics of the day, in Beijing time, that contains at. If it has to add a day and daysMax are
// already kept, it evicts the oldest.
func (w *watchedSystem) dayStats(at time.Time) *Day {
	date := Beijing(at).Format(time.DateOnly)
	if w.days[date] == nil {
		if len(w.days) >= daysMax {
			delete(w.days, slices.Min(slices.Collect(maps.Keys(w.days))))
			w.memory.Crowded.Add(1) // count the eviction
		}
		w.days[date] = &Day{System: w.Name, Title: w.Title, Date: date}
	}
	return w.days[date]
}

// checkOddPort returns an alert about an open port that the system's description does not list. It returns nil if the
// check is turned off, or is in its cooldown for that port.
func (w *watchedSystem) checkOddPort(server netip.AddrPort, at time.Time) *alert.Alert {
	w.mu.Lock()
	defer w.mu.Unlock()
	lastAlertAt := w.ports.getOrAdd(server)
	if slices.Contains(w.Off, OddPort) || at.Sub(*lastAlertAt).Abs() < checks[OddPort].cooldown {
		return nil
	}
	*lastAlertAt = at
	return w.rateLimitedAlert(newFinding(OddPort, "port %d was reached, and is not in the description",
		"端口 %d 被访问，但不在系统描述中", server.Port()), at)
}
