package learn

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/business"
)

const (
	windowGaps    = 24 // between the requests that are judged together
	windowsMin    = 3  // regular ones, of all clients of a request
	clientsMax    = 50_000
	parametersMax = 12
)

// tolerances are how far the time to the next request, the second next and so on may differ from its median. With two tabs open, every second request is
// regular. Sums of gaps are more even by chance alone, so they get less.
var tolerances = []float64{0.3, 0.15, 0.1, 0.08}

var (
	cacheBuster          = regexp.MustCompile(`^(_+[a-z]*|t|ts|r|rn|rnd|rand|random|nonce|stamp|timestamp|nocache|cachebust(er)?)$`)
	fraction             = regexp.MustCompile(`^0\.\d{6,}$`)
	wordValue            = regexp.MustCompile(`^[a-z/][a-z_./-]{0,47}$`)
	describableParameter = regexp.MustCompile(`^[a-z0-9_.-]{1,32}=[a-z0-9_./-]{1,48}$`) // that a description can name
)

// Poll is a request that clients repeat by a timer.
type Poll struct {
	Resource  string // a path or an action
	Parameter string // such as op=unread, where the path serves other requests too
	Period    time.Duration
	Clients   int
	Acts      int
	Counted   bool // it may give out data, or cannot be told from other requests: a person has to decide
}

// Pattern is the request as a description names it.
func (p Poll) Pattern() string { return strings.TrimSuffix(p.Resource+"?"+p.Parameter, "?") }

func (p Poll) covers(a *business.Act) bool {
	return !p.Counted && !a.Database && a.Resource == p.Resource && (p.Parameter == "" || strings.Contains("&"+a.Query+"&", "&"+p.Parameter+"&"))
}

// shapeKey is a resource with the names of its parameters, and the values that are words.
type shapeKey struct{ resource, parameters string }

// shape is the requests of one shapeKey.
type shape struct {
	acts     int
	exports  bool
	days     daySet
	constant []string // parameters that all of them have, with their values
	clients  map[string]*client
}

// client is one account at one address.
type client struct {
	times               []time.Time // of the open window
	windows, regular    int
	period              time.Duration
	targets             [2]string // the last two that differ, the latest first
	acts                int
	changes, reversions int // of the target; to the one before
}

// pollDetector finds polling among acts.
type pollDetector struct {
	shapes  map[shapeKey]*shape
	clients int
}

// significantParameters returns those of a query that say what is asked for, sorted.
func significantParameters(a *business.Act) (list []string) {
	for p := range strings.SplitSeq(a.Query, "&") {
		name, value, paired := strings.Cut(p, "=")
		if !paired {
			value = name
		}
		n, _ := strconv.ParseInt(value, 10, 64) // no number is no time
		now := time.Unix(n, 0).Sub(a.At).Abs() < 24*time.Hour || time.UnixMilli(n).Sub(a.At).Abs() < 24*time.Hour
		buster := now || fraction.MatchString(value) || cacheBuster.MatchString(name) && !wordValue.MatchString(value)
		if p != "" && !buster && value != a.Account && len(list) < parametersMax {
			list = append(list, strings.Clone(p[:min(len(p), 100)]))
		}
	}
	slices.Sort(list)
	return list
}

func (d *pollDetector) add(a *business.Act, day string) {
	if a.Database || a.Verb == business.Login || a.Verb == business.Logout {
		return
	}
	list, key := significantParameters(a), shapeKey{resource: a.Resource}
	for _, p := range list {
		if name, value, paired := strings.Cut(p, "="); paired && !wordValue.MatchString(value) {
			p = name + "="
		} else if !paired && !wordValue.MatchString(p) {
			p = "="
		}
		key.parameters += "&" + p
	}
	s := d.shapes[key]
	if s == nil {
		if len(d.shapes) >= keysMax { // polls notices that acts of the resource are missing
			return
		}
		s = &shape{constant: slices.Clone(list), clients: map[string]*client{}}
		d.shapes[key] = s
	}
	s.acts++
	s.days.add(day)
	s.exports = s.exports || a.Verb == business.Export
	s.constant = slices.DeleteFunc(s.constant, func(p string) bool { return !slices.Contains(list, p) })
	who := a.Account + "@" + a.Address.String()
	if s.clients[who] == nil && d.clients < clientsMax {
		s.clients[who] = &client{}
		d.clients++
	}
	if c := s.clients[who]; c != nil {
		target := a.Target + "?" + strings.Join(list, "&")
		c.add(a.At, strings.Clone(target[:min(len(target), 300)]))
	}
}

func (c *client) add(at time.Time, target string) {
	if c.acts++; target != c.targets[0] {
		if target == c.targets[1] {
			c.reversions++
		}
		c.changes++
		c.targets = [2]string{target, c.targets[0]}
	}
	if c.times = append(c.times, at); len(c.times) <= windowGaps {
		return
	}
	c.windows++
	if period := periodOf(c.times); period > 0 {
		c.regular, c.period = c.regular+1, period
	}
	c.times = c.times[:0]
}

// periodOf is 0 unless two thirds of the gaps are about the same.
func periodOf(times []time.Time) time.Duration {
	slices.SortFunc(times, time.Time.Compare)
	for i, tolerance := range tolerances {
		var gaps []int64
		for j := i + 1; j < len(times); j++ {
			gaps = append(gaps, int64(times[j].Sub(times[j-i-1])))
		}
		median, near := time.Duration(business.Median(gaps)), 0
		for _, gap := range gaps {
			if (time.Duration(gap) - median).Abs() <= max(time.Second, time.Duration(tolerance*float64(median))) { // many logs have whole seconds
				near++
			}
		}
		if median > 0 && 3*near >= 2*len(gaps) {
			return median
		}
	}
	return 0
}

// detectPoll judges one shape. Somebody's script is regular too, but it asks for another record each time, and his colleagues' requests are not regular.
func (l *Learner) detectPoll(s *shape) (p Poll, ok bool) {
	var periods []int64
	var evaluated, windows, acts, changes, reversions int
	for _, c := range s.clients {
		if c.windows > 0 {
			evaluated++
		}
		if c.regular > 0 && 2*c.regular >= c.windows {
			periods, windows = append(periods, int64(c.period)), windows+c.regular
			acts, changes, reversions = acts+c.acts, changes+c.changes, reversions+c.reversions
		}
	}
	varied := 2*changes > acts && 2*reversions < changes
	if windows < windowsMin || 2*len(periods) <= evaluated || 4*len(periods) < len(s.clients) || !l.isUsual(s.days) || varied && len(periods) < 3 {
		return p, false
	}
	mixed := reversions >= 3 && 4*reversions < acts // now and then it is asked for something else
	period := time.Duration(business.Median(periods))
	return Poll{Period: max(period.Round(time.Second), time.Second), Clients: len(periods), Acts: s.acts, Counted: s.exports || mixed || varied && !s.variesOnlyInCacheBusters()}, true
}

// variesOnlyInCacheBusters tells that what varies in a regular request is not in its path, and not in a parameter that is named like a record's key.
func (s *shape) variesOnlyInCacheBusters() bool {
	for _, c := range s.clients {
		now, query, _ := strings.Cut(c.targets[0], "?")
		before, earlier, _ := strings.Cut(c.targets[1], "?")
		if c.changes > 1 && now != before {
			return false
		}
		for p := range strings.SplitSeq(query, "&") {
			if c.changes > 1 && recordKey.MatchString(p) && !slices.Contains(strings.Split(earlier, "&"), p) {
				return false
			}
		}
	}
	return true
}

var recordKey = regexp.MustCompile(`^([^=]*(id|no|num|number|code|key|card|page|offset)|sfzh?|q)=`)

// Polls lists the polling found so far, the most frequent first.
func (l *Learner) Polls() []Poll {
	if l.secondPass {
		return l.polls
	}
	byResource := map[string][]shapeKey{}
	for _, key := range slices.SortedFunc(maps.Keys(l.pollDetector.shapes), func(a, b shapeKey) int { return cmp.Compare(a.parameters, b.parameters) }) {
		byResource[key.resource] = append(byResource[key.resource], key)
	}
	var all []Poll
	for name, keys := range byResource {
		if l.resources[resourceKey{name: name}] != nil && isDescribable(name) {
			all = append(all, l.pollsOf(name, keys)...)
		}
	}
	slices.SortFunc(all, func(a, b Poll) int { return cmp.Or(b.Acts-a.Acts, cmp.Compare(a.Pattern(), b.Pattern())) })
	return all[:min(len(all), shownMax)]
}

// pollsOf names the polling of one resource so that no other request to it is covered.
func (l *Learner) pollsOf(name string, keys []shapeKey) (list []Poll) {
	found, others, missing := map[shapeKey]Poll{}, []shapeKey{}, l.resources[resourceKey{name: name}].acts
	for _, key := range keys {
		missing -= l.pollDetector.shapes[key].acts
		p, ok := l.detectPoll(l.pollDetector.shapes[key])
		if ok {
			found[key] = p
		}
		if !ok || p.Counted {
			others = append(others, key)
		}
	}
	others = slices.DeleteFunc(others, func(other shapeKey) bool {
		for key, p := range found {
			if !p.Counted && l.pollDetector.isAccidentalWordVariant(other, key) {
				return true
			}
		}
		return false
	})
	for _, key := range keys {
		p, ok := found[key]
		if !ok {
			continue
		}
		if p.Resource = name; len(others) > 0 || missing > 0 {
			p.Parameter = l.pollDetector.distinguishingParameter(key, others)
			p.Counted = p.Counted || p.Parameter == "" || missing > 0
		}
		p.Counted = p.Counted || sensitiveName.MatchString(path.Base(name)+" "+p.Parameter) || l.matchesOtherResource(name)
		if i := slices.IndexFunc(list, func(o Poll) bool { return o.Parameter == p.Parameter && o.Counted == p.Counted }); i >= 0 {
			list[i].Acts, list[i].Clients = list[i].Acts+p.Acts, max(list[i].Clients, p.Clients)
		} else {
			list = append(list, p)
		}
	}
	return list
}

// isAccidentalWordVariant tells that other is a request of key whose random parameter happened to have no digit.
func (d *pollDetector) isAccidentalWordVariant(other, key shapeKey) bool {
	return d.shapes[other].acts == 1 && slices.EqualFunc(strings.Split(other.parameters, "&"), strings.Split(key.parameters, "&"), func(got, want string) bool {
		constant := slices.ContainsFunc(d.shapes[key].constant, func(p string) bool { return strings.HasPrefix(p, want) })
		return got == want || strings.HasSuffix(want, "=") && strings.HasPrefix(got, want) && !constant
	})
}

// distinguishingParameter returns a parameter that all requests of key have and none of the others can have; "" if there is none.
func (d *pollDetector) distinguishingParameter(key shapeKey, others []shapeKey) string {
	for _, p := range d.shapes[key].constant {
		name, _, _ := strings.Cut(p, "=")
		shared := func(other shapeKey) bool {
			constant := d.shapes[other].constant
			differs := !slices.Contains(constant, p) && slices.ContainsFunc(constant, func(q string) bool { return strings.HasPrefix(q, name+"=") })
			return strings.Contains(other.parameters, "&"+name+"=") && !differs
		}
		if describableParameter.MatchString(p) && !slices.ContainsFunc(others, shared) {
			return p
		}
	}
	return ""
}

// matchesOtherResource tells that a pattern with * also matches another resource.
func (l *Learner) matchesOtherResource(pattern string) bool {
	for key := range l.resources {
		if ok, _ := path.Match(pattern, key.name); ok && key.name != pattern && !key.table {
			return true
		}
	}
	return false
}

// Again tells whether polling was found. Then the learner has forgotten all else, and wants the same events once more: polling makes roles look alike, and a
// browser that is left open makes a clerk look like a program.
func (l *Learner) Again() bool {
	polls := l.Polls()
	polled := 0
	for _, p := range polls {
		if !p.Counted {
			polled += p.Acts
		}
	}
	if l.secondPass || polled == 0 || polled >= l.Acts {
		return false
	}
	reader := l.reader
	*l = *New()
	l.reader, l.polls, l.secondPass = reader, polls, true
	return true
}
