package learn

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/business"
	"fengsui/internal/lazyregexp"
)

const (
	// The requests of one client are evaluated in groups called windows. A window has windowGaps+1 consecutive
	// requests, and so windowGaps gaps between them.
	windowGaps    = 24
	windowsMin    = 3 // regular windows that polling needs, summed over all clients that send the request
	clientsMax    = 50_000
	parametersMax = 12
)

// tolerances[i] is the allowed relative deviation from the median, for the time from a request to the request i+1
// places later. Distances above one are needed because, with two tabs open, only every second request is regular. Sums
// of several gaps vary less even by chance, so their tolerances are tighter.
var tolerances = []float64{0.3, 0.15, 0.1, 0.08}

var (
	// cacheBusterName matches the usual names of a cache buster, a parameter that changes only to bypass caches.
	cacheBusterName = lazyregexp.New(
		`^(_+[a-z]*|t|ts|r|rn|rnd|rand|random|nonce|stamp|timestamp|nocache|cachebust(er)?)$`)
	randomFraction = lazyregexp.New(`^0\.\d{6,}$`)
	wordValue      = lazyregexp.New(`^[a-z/][a-z_./-]{0,47}$`)
	// describableParameter matches a name=value pair that can be written in a description. A description is the
	// document, proposed by this package, that says how a business system is normally used.
	describableParameter = lazyregexp.New(`^[a-z0-9_.-]{1,32}=[a-z0-9_./-]{1,48}$`)
)

// Poll is a request that clients repeat on a timer. Polling is normally left out of the usage statistics, because it is
// not the work of a user. Clients is the number of clients that poll regularly, and Acts the number of requests. An act
// is one request, application action or database statement.
type Poll struct {
	Resource  string // a path or an action
	Parameter string // such as op=unread, where the path serves other requests too
	Period    time.Duration
	Clients   int
	Acts      int
	// Counted marks an exception: the requests stay in the statistics, although they are polling. They may return data
	// or look like other requests, so a person must decide whether to leave them out.
	Counted bool
}

// Pattern returns the request in the syntax of a description.
func (p Poll) Pattern() string { return strings.TrimSuffix(p.Resource+"?"+p.Parameter, "?") }

// covers reports whether the act a is one of the poll's requests, and can be left out of the statistics.
func (p Poll) covers(a *business.Act) bool {
	return !p.Counted && !a.Database && a.Resource == p.Resource &&
		(p.Parameter == "" || strings.Contains("&"+a.Query+"&", "&"+p.Parameter+"&"))
}

// shapeKey identifies a shape, which is a kind of request. It consists of the resource, the parameter names, and those
// parameter values that are words.
type shapeKey struct{ resource, parameters string }

// shape holds the statistics of the requests with one shapeKey. exports is set if any of them exported data.
type shape struct {
	acts             int
	exports          bool
	days             daySet
	commonParameters []string // name=value pairs common to all requests
	clients          map[string]*client
}

// client is one account at one address.
type client struct {
	times                   []time.Time // request times in the current window
	windows, regularWindows int
	period                  time.Duration
	targets                 [2]string // the last two distinct targets (path and query), the latest first
	acts                    int
	// how often the target changed, and how often it changed back to the previous target
	targetChanges, targetReversions int
}

// pollDetector finds polling among acts.
type pollDetector struct {
	shapes      map[shapeKey]*shape
	clientCount int
}

// significantParameters returns the sorted query parameters that select data, without cache busters and the account
// name.
func significantParameters(a *business.Act) (list []string) {
	for p := range strings.SplitSeq(a.Query, "&") {
		name, value, paired := strings.Cut(p, "=")
		if !paired {
			value = name
		}
		n, _ := strconv.ParseInt(value, 10, 64) // a non-number gives 0, which is not a current timestamp
		isCurrentTime := time.Unix(n, 0).Sub(a.At).Abs() < 24*time.Hour ||
			time.UnixMilli(n).Sub(a.At).Abs() < 24*time.Hour
		isCacheBuster := isCurrentTime || randomFraction.MatchString(value) ||
			(cacheBusterName.MatchString(name) && !wordValue.MatchString(value))
		if p != "" && !isCacheBuster && value != a.Account && len(list) < parametersMax {
			list = append(list, strings.Clone(p[:min(len(p), 100)]))
		}
	}
	slices.Sort(list)
	return list
}

// add records an act in the statistics of its shape and of its client.
func (d *pollDetector) add(a *business.Act, day string) {
	if a.Database || a.Verb == business.Login || a.Verb == business.Logout {
		return
	}
	list := significantParameters(a)
	key := shapeKey{resource: a.Resource}
	for _, p := range list {
		// A value is part of the shape only if it is a word. Other values, such as record numbers, are left out, so
		// id=7 becomes "id=". A bare value without a name becomes "=".
		if name, value, paired := strings.Cut(p, "="); paired && !wordValue.MatchString(value) {
			p = name + "="
		} else if !paired && !wordValue.MatchString(p) {
			p = "="
		}
		key.parameters += "&" + p
	}
	s := d.shapes[key]
	if s == nil {
		if len(d.shapes) >= keysMax { // the act is not tracked; pollsOf counts such acts as untrackedActs
			return
		}
		s = &shape{commonParameters: slices.Clone(list), clients: map[string]*client{}}
		d.shapes[key] = s
	}
	s.acts++
	s.days.add(day)
	s.exports = s.exports || a.Verb == business.Export
	s.commonParameters = slices.DeleteFunc(s.commonParameters, func(p string) bool { return !slices.Contains(list, p) })
	who := a.Account + "@" + a.Address.String()
	if s.clients[who] == nil && d.clientCount < clientsMax {
		s.clients[who] = &client{}
		d.clientCount++
	}
	if c := s.clients[who]; c != nil {
		target := a.Target + "?" + strings.Join(list, "&")
		c.add(a.At, strings.Clone(target[:min(len(target), 300)]))
	}
}

// add records a request. When a window of requests is full, it checks the window for a regular period and starts a new
// one.
func (c *client) add(at time.Time, target string) {
	c.acts++
	if target != c.targets[0] {
		if target == c.targets[1] {
			c.targetReversions++
		}
		c.targetChanges++
		c.targets = [2]string{target, c.targets[0]}
	}
	c.times = append(c.times, at)
	if len(c.times) <= windowGaps {
		return
	}
	c.windows++
	if period := periodOf(c.times); period > 0 {
		c.regularWindows = c.regularWindows + 1
		c.period = period
	}
	c.times = c.times[:0]
}

// periodOf returns the period of the requests, or 0 unless two thirds of the gaps are about equal.
func periodOf(times []time.Time) time.Duration {
	slices.SortFunc(times, time.Time.Compare)
	for i, tolerance := range tolerances {
		var gaps []int64
		// Measure the time from each request to the one that comes i+1 requests later.
		for j := i + 1; j < len(times); j++ {
			gaps = append(gaps, int64(times[j].Sub(times[j-i-1])))
		}
		median := time.Duration(business.Median(gaps))
		gapsNearMedian := 0
		for _, gap := range gaps {
			// many logs have a resolution of one second
			if (time.Duration(gap) - median).Abs() <= max(time.Second, time.Duration(tolerance*float64(median))) {
				gapsNearMedian++
			}
		}
		if median > 0 && 3*gapsNearMedian >= 2*len(gaps) {
			return median
		}
	}
	return 0
}

// detectPoll reports whether the requests of a shape are polling. A scraping script is regular too, but it requests a
// different record each time, and the other clients are not regular.
func (l *Learner) detectPoll(s *shape) (p Poll, ok bool) {
	var periods []int64
	var evaluatedClients, regularWindows, acts, changes, reversions int
	for _, c := range s.clients {
		if c.windows > 0 {
			evaluatedClients++
		}
		// A client is regular if at least half of its windows are.
		if c.regularWindows > 0 && 2*c.regularWindows >= c.windows {
			periods = append(periods, int64(c.period))
			regularWindows = regularWindows + c.regularWindows
			acts = acts + c.acts
			changes = changes + c.targetChanges
			reversions = reversions + c.targetReversions
		}
	}
	// The targets are varied if most requests change the target (path and query), and few return to the previous one.
	varied := 2*changes > acts && 2*reversions < changes
	// Polling needs enough regular windows. It must also occur on more than one day, unless the sample has fewer than
	// three days (isUsual). The regular clients must be a majority of the clients that have a full window, and at least
	// a quarter of all clients. If the targets are varied, there must also be at least three regular clients.
	regularClients := len(periods)
	enoughEvidence := regularWindows >= windowsMin && l.isUsual(s.days)
	enoughClients := 2*regularClients > evaluatedClients && 4*regularClients >= len(s.clients)
	if !enoughEvidence || !enoughClients || (varied && regularClients < 3) {
		return p, false
	}
	// If a few requests leave the usual target and then return to it, the request is occasionally used for something
	// other than polling.
	hasOtherUses := reversions >= 3 && 4*reversions < acts
	period := time.Duration(business.Median(periods))
	return Poll{
		Period:  max(period.Round(time.Second), time.Second),
		Clients: len(periods),
		Acts:    s.acts,
		Counted: s.exports || hasOtherUses || (varied && !s.variesOnlyInCacheBusters()),
	}, true
}

// variesOnlyInCacheBusters reports whether the requests vary neither in their path nor in a parameter that is named
// like a record key. Any other varying parameter is assumed to be a cache buster. For each client, the last two
// distinct targets are compared. A client's first request counts as a change, so only a client with more than one
// change has two targets.
func (s *shape) variesOnlyInCacheBusters() bool {
	for _, c := range s.clients {
		lastPath, query, _ := strings.Cut(c.targets[0], "?")
		earlierPath, earlierQuery, _ := strings.Cut(c.targets[1], "?")
		if c.targetChanges > 1 && lastPath != earlierPath {
			return false
		}
		for p := range strings.SplitSeq(query, "&") {
			if c.targetChanges > 1 && recordKey.MatchString(p) &&
				!slices.Contains(strings.Split(earlierQuery, "&"), p) {
				return false
			}
		}
	}
	return true
}

// recordKey matches a query parameter whose name suggests that it selects records, such as userid= or page=. "sfz"
// and "sfzh" are pinyin abbreviations for the resident ID number.
var recordKey = lazyregexp.New(`^([^=]*(id|no|num|number|code|key|card|page|offset)|sfzh?|q)=`)

// Polls lists the polling found so far, the most frequent first.
func (l *Learner) Polls() []Poll {
	// The second pass over the events reuses the polls of the first (see StartSecondPass).
	if l.secondPass {
		return l.polls
	}
	byResource := map[string][]shapeKey{}
	for _, key := range slices.SortedFunc(maps.Keys(l.pollDetector.shapes), func(a, b shapeKey) int {
		return cmp.Compare(a.parameters, b.parameters)
	}) {
		byResource[key.resource] = append(byResource[key.resource], key)
	}
	var all []Poll
	for name, keys := range byResource {
		if l.resources[resourceKey{name: name}] != nil && isDescribable(name) {
			all = append(all, l.pollsOf(name, keys)...)
		}
	}
	slices.SortFunc(all, func(a, b Poll) int { return cmp.Or(b.Acts-a.Acts, cmp.Compare(a.Pattern(), b.Pattern())) })
	return all[:min(len(all), maxListEntries)]
}

// pollsOf returns the polls of one resource, whose shapes are listed in keys. A poll can be left out of the statistics
// only if its pattern matches no other request. Otherwise it is marked Counted, and stays in the statistics.
func (l *Learner) pollsOf(resourceName string, keys []shapeKey) (list []Poll) {
	found := map[shapeKey]Poll{}
	// others are the shapes that stay in the statistics, so a poll's pattern must not match them.
	others := []shapeKey{}
	// After the loop, untrackedActs is the number of the resource's acts that belong to no shape.
	untrackedActs := l.resources[resourceKey{name: resourceName}].acts
	for _, key := range keys {
		untrackedActs -= l.pollDetector.shapes[key].acts
		p, ok := l.detectPoll(l.pollDetector.shapes[key])
		if ok {
			found[key] = p
		}
		if !ok || p.Counted {
			others = append(others, key)
		}
	}
	// Ignore a shape that is really a single request of one of the polls.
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
		p.Resource = resourceName
		// If the resource also gets other requests, the poll can be left out only if a parameter distinguishes it from
		// them.
		if len(others) > 0 || untrackedActs > 0 {
			p.Parameter = l.pollDetector.distinguishingParameter(key, others)
			p.Counted = p.Counted || p.Parameter == "" || untrackedActs > 0
		}
		// Also keep the poll in the statistics if its name suggests sensitive data, or if its pattern matches another
		// resource.
		p.Counted = p.Counted || sensitiveName.MatchString(path.Base(resourceName)+" "+p.Parameter) ||
			l.matchesOtherResource(resourceName)

		// Merge polls that would be described in the same way.
		i := slices.IndexFunc(list, func(poll Poll) bool {
			return poll.Parameter == p.Parameter && poll.Counted == p.Counted
		})
		if i >= 0 {
			list[i].Acts = list[i].Acts + p.Acts
			list[i].Clients = max(list[i].Clients, p.Clients)
		} else {
			list = append(list, p)
		}
	}
	return list
}

// isAccidentalWordVariant reports whether the shape other is really a single request of the shape key. That happens
// when the value of a random parameter has no digit by chance, and so is taken for a word.
func (d *pollDetector) isAccidentalWordVariant(other, key shapeKey) bool {
	if d.shapes[other].acts != 1 {
		return false
	}
	// got is a parameter of the shape other, and want is the corresponding parameter of the shape key.
	matches := func(got, want string) bool {
		if got == want {
			return true
		}
		// In a shape, "name=" stands for any value that is not a word. Let it match a word too, unless the parameter
		// has the same value in all requests.
		sameName := strings.HasSuffix(want, "=") && strings.HasPrefix(got, want)
		constant := slices.ContainsFunc(d.shapes[key].commonParameters, func(p string) bool {
			return strings.HasPrefix(p, want)
		})
		return sameName && !constant
	}
	return slices.EqualFunc(strings.Split(other.parameters, "&"), strings.Split(key.parameters, "&"), matches)
}

// distinguishingParameter returns a name=value pair that all requests of the shape key have, and that no request of the
// other shapes can have. It returns "" if there is none.
func (d *pollDetector) distinguishingParameter(key shapeKey, others []shapeKey) string {
	for _, p := range d.shapes[key].commonParameters {
		name, _, _ := strings.Cut(p, "=")
		// Another shape may have p if it has a parameter of that name, unless its value there is constant and
		// different.
		shared := func(other shapeKey) bool {
			constant := d.shapes[other].commonParameters
			differs := !slices.Contains(constant, p) &&
				slices.ContainsFunc(constant, func(q string) bool { return strings.HasPrefix(q, name+"=") })
			return strings.Contains(other.parameters, "&"+name+"=") && !differs
		}
		if describableParameter.MatchString(p) && !slices.ContainsFunc(others, shared) {
			return p
		}
	}
	return ""
}

// matchesOtherResource reports whether a pattern with * also matches another resource.
func (l *Learner) matchesOtherResource(pattern string) bool {
	for key := range l.resources {
		if ok, _ := path.Match(pattern, key.name); ok && key.name != pattern && !key.isTable {
			return true
		}
	}
	return false
}

// StartSecondPass reports whether a second pass is needed because polling was found. If so, it resets everything but
// the polls, and the caller must feed the same events again. The second pass leaves the polling out, because it
// distorts the result: it makes roles look alike, and a browser that is left open makes a clerk look like a program.
func (l *Learner) StartSecondPass() bool {
	polls := l.Polls()
	excludedActs := 0
	for _, p := range polls {
		if !p.Counted {
			excludedActs += p.Acts
		}
	}
	// A second pass is pointless if it would leave out nothing, or everything.
	if l.secondPass || excludedActs == 0 || excludedActs >= l.Acts {
		return false
	}
	system := l.system
	*l = *New()
	l.system = system
	l.polls = polls
	l.secondPass = true
	return true
}
