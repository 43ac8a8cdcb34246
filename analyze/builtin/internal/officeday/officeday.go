// Package officeday generates the logs of an ordinary working day in the Windows domain of a government agency, for
// tests of false alarms. The day consists of activities, which are routine tasks with templates for their log lines.
// The activities and their rates are a model's estimates, not measurements of a real agency.
//
// data/README.md describes the files that define the day. These files represent normal behaviour, so never change them
// to suit a rule.
package officeday

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/chinatime"
)

// Line is a line of a log: a Windows event in JSON, or a line of syslog or auditd.
type Line struct {
	Activity string
	Time     time.Time
	Text     []byte
}

// Office is a domain with its hosts and activities. Its methods draw from one seeded source of random numbers.
type Office struct {
	Activities  []*Activity
	hostsByRole map[string][]host
	random      *rand.Rand
}

// host is a simulated machine with its user. rid is the relative ID, the last part of the user's Windows SID.
type host struct{ name, address, user, rid string }

// New returns an office with the given number of hosts, which is raised to the minimum that fills every role.
func New(seed uint64, hosts int) (*Office, error) {
	activities, err := readActivities()
	if err != nil {
		return nil, err
	}
	o := &Office{Activities: activities, hostsByRole: map[string][]host{}, random: rand.New(rand.NewPCG(seed, 0))}
	total := 0
	addHosts := func(role string, count int) {
		for i := range max(count, 1) {
			h := host{
				name:    fmt.Sprintf("%s%02d", strings.ToUpper(role), i+1),
				address: fmt.Sprintf("10.20.%d.%d", total/240, total%240+10),
				user:    fmt.Sprintf("%s%d", []string{"wang", "li", "zhang", "liu", "chen"}[total%5], total),
				rid:     strconv.Itoa(2000 + total),
			}
			o.hostsByRole[role] = append(o.hostsByRole[role], h)
			if role != "linux" {
				o.hostsByRole["windows"] = append(o.hostsByRole["windows"], h)
			}
			total++
		}
	}
	addHosts("dc", 2)
	addHosts("file", 2)
	addHosts("print", 1)
	addHosts("web", 3)
	addHosts("sql", 2)
	addHosts("mgmt", 1)
	addHosts("linux", 6)
	addHosts("helpdesk", hosts/200)
	addHosts("dev", hosts/100)
	addHosts("pc", hosts-total)
	for _, a := range activities {
		if o.hostsByRole[a.role] == nil {
			return nil, fmt.Errorf("activity %s: unknown role %q", a.Name, a.role)
		}
	}
	return o, nil
}

// DailyRate returns how often the activity happens on an average day in the whole office.
func (o *Office) DailyRate(a *Activity) float64 {
	if a.isPerHost {
		return a.rate * float64(len(o.hostsByRole[a.role]))
	}
	return a.rate
}

// Day returns the lines of a working day, in the order of their times.
func (o *Office) Day() iter.Seq[Line] {
	var runs []*run
	for _, a := range o.Activities {
		hosts := o.hostsByRole[a.role]
		first := o.random.IntN(len(hosts))
		// The fractional part of the rate is the probability of one more run.
		for i := range int(o.DailyRate(a) + o.random.Float64()) {
			h := o.pickHost(a.role)
			// An activity that every host performs daily takes the hosts in turn, so that none is left out.
			if a.isPerHost && a.rate >= 1 {
				h = hosts[(first+i)%len(hosts)]
			}
			runs = append(runs, o.planRun(a, h))
		}
	}
	return o.playRuns(runs)
}

// ShortDay returns the lines of a day on which every activity happens exactly once.
func (o *Office) ShortDay() iter.Seq[Line] {
	var runs []*run
	for _, a := range o.Activities {
		runs = append(runs, o.planRun(a, o.pickHost(a.role)))
	}
	return o.playRuns(runs)
}

// run is one occurrence of an activity.
type run struct {
	activity *Activity
	start    time.Time
	host     host
	helpdesk host
	dc       host
	number   uint32 // a random value from which the IDs in the run's lines are derived
}

func (o *Office) pickHost(role string) host {
	hosts := o.hostsByRole[role]
	return hosts[o.random.IntN(len(hosts))]
}

func (o *Office) planRun(a *Activity, h host) *run {
	midnight := time.Date(2026, time.March, 11, 0, 0, 0, 0, chinatime.Zone())
	offset := a.hours.from + time.Duration(o.random.Int64N(int64(a.hours.to-a.hours.from)))
	return &run{
		activity: a,
		start:    midnight.Add(offset),
		host:     h,
		helpdesk: o.pickHost("helpdesk"),
		dc:       o.pickHost("dc"),
		number:   o.random.Uint32(),
	}
}

func (o *Office) playRuns(runs []*run) iter.Seq[Line] {
	type plannedLine struct {
		run      *run
		template *lineTemplate
		unixNano int64
	}
	var plan []plannedLine
	for _, r := range runs {
		for i := range r.activity.lines {
			t := &r.activity.lines[i]
			// Adding i nanoseconds keeps lines with the same delay in order.
			plan = append(plan, plannedLine{r, t, r.start.Add(t.delay).UnixNano() + int64(i)})
		}
	}
	slices.SortFunc(plan, func(a, b plannedLine) int { return cmp.Compare(a.unixNano, b.unixNano) })
	return func(yield func(Line) bool) {
		for _, p := range plan {
			at := time.Unix(0, p.unixNano)
			line := Line{Activity: p.run.activity.Name, Time: at}
			s := scope{run: p.run, time: at, other: o.pickHost("pc")}
			// The parts alternate between literal text and the names of variables.
			for i, part := range p.template.parts {
				if i%2 == 1 {
					part = variables[part](s)
				}
				line.Text = append(line.Text, part...)
			}
			if !yield(line) {
				return
			}
		}
	}
}

// scope holds the values of the variables in one line.
type scope struct {
	*run
	time  time.Time
	other host
}

// variables are the names that get their values when a line is written. No value needs escaping in JSON.
var variables = map[string]func(scope) string{
	"host":      func(s scope) string { return s.host.name },
	"ip":        func(s scope) string { return s.host.address },
	"user":      func(s scope) string { return s.host.user },
	"rid":       func(s scope) string { return s.host.rid },
	"desk":      func(s scope) string { return s.helpdesk.name },
	"deskip":    func(s scope) string { return s.helpdesk.address },
	"deskuser":  func(s scope) string { return s.helpdesk.user },
	"deskrid":   func(s scope) string { return s.helpdesk.rid },
	"dc":        func(s scope) string { return s.dc.name },
	"dcip":      func(s scope) string { return s.dc.address },
	"other":     func(s scope) string { return s.other.name },
	"otherip":   func(s scope) string { return s.other.address },
	"otheruser": func(s scope) string { return s.other.user },
	"n":         func(s scope) string { return strconv.Itoa(int(s.number%9000 + 1000)) },
	"hex":       func(s scope) string { return fmt.Sprintf("%08x", s.number) },
	"guid":      func(s scope) string { return fmt.Sprintf("%08X-41C7-4B6E-9D20-7A3F%08X", s.number, ^s.number) },
	"time":      func(s scope) string { return s.time.UTC().Format(time.RFC3339Nano) },
	"auditid": func(s scope) string {
		return fmt.Sprintf("%d.%03d:%d", s.time.Unix(), s.time.UnixMilli()%1000, s.number%1_000_000)
	},
}
