package logcoverage

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/coverage"
	"fengsui/analyze/hostmap"
	"fengsui/capture/windows"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/infra/paging"
)

// The states of a kind of log on a host. A kind is a group of events that one logging setting switches on. Missing
// means that the kind is expected but has never arrived. NotSeen means that it is a rare kind, whose absence may only
// show that nothing has happened. Stopped means that it has arrived before, but not within logWindow (ten days).
const (
	Arriving = "arriving"
	Stopped  = "stopped"
	Missing  = "missing"
	NotSeen  = "not_seen"
)

const otherPlatform = "other"

// ErrUnknownHost means that the site has no record of a host.
var ErrUnknownHost = errors.New("no logs of this host have arrived in the last 30 days")

// LogHostFilter selects hosts.
type LogHostFilter struct {
	Text   string `query:"text" maxLength:"256" doc:"a part of the name"`
	Limit  int    `query:"limit" minimum:"0" maximum:"40000" doc:"0 = 100"`
	Offset int    `query:"offset" minimum:"0"`
}

// LogHostList is a page of the hosts that send logs. The counts by platform ignore the filter.
type LogHostList struct {
	Hosts   []LogHost    `json:"hosts" doc:"those with the most blind detections first"`
	Total   int          `json:"total"`
	Windows LogHostCount `json:"windows"`
	Linux   LogHostCount `json:"linux"`
}

// LogHostCount counts the hosts of a platform.
type LogHostCount struct {
	Sending int `json:"sending" doc:"in the last 10 days"`
	Known   int `json:"known" doc:"in the last 30 days"`
}

// LogHost sums up the logs of a host, and counts the built-in detections for its platform that are on.
type LogHost struct {
	Name        string    `json:"name" doc:"without its domain; the address if its logs give no name"`
	Platform    string    `json:"platform" enum:"windows,linux,other"`
	Last        time.Time `json:"last" doc:"up to 15 minutes before the last arrival"`
	Silent      bool      `json:"silent" doc:"nothing has arrived for 10 days"`
	Working     int       `json:"working" doc:"detections for which a log arrives"`
	Unconfirmed int       `json:"unconfirmed" doc:"detections that need a rare kind of log, which has not been seen"`
	Blind       int       `json:"blind" doc:"detections for which no log arrives, or only with translated values"`
}

// LogHostDetail says which logs a host sends, and what the others would add.
type LogHostDetail struct {
	Host        LogHost             `json:"host"`
	Logs        []HostLog           `json:"logs"`
	Blind       []DetectionCoverage `json:"blind"`
	Unconfirmed []DetectionCoverage `json:"unconfirmed"`
}

// HostLog is the state of one kind of log on a host.
type HostLog struct {
	ID    string      `json:"id"`
	Name  api.Wording `json:"name"`
	State string      `json:"state" enum:"arriving,stopped,missing,not_seen" doc:"not_seen: it is rare, so nothing may have happened"`
	Last  time.Time   `json:"last,omitzero"`
	Fix   api.Wording `json:"fix" doc:"how to make it arrive"`
	Adds  int         `json:"adds" doc:"blind and unconfirmed detections that it would make work"`
	// Translated is set only if a detection is blind for that reason.
	Translated bool `json:"translated,omitempty" doc:"its sender replaces message codes with text that is not known"`
}

// DetectionCoverage names a built-in detection and the logs that serve it.
type DetectionCoverage struct {
	ID    string      `json:"id"`
	Title api.Wording `json:"title"`
	Logs  []string    `json:"logs" doc:"the ids of the kinds"`
}

// detection is a built-in detection that is on.
type detection struct {
	api.BuiltinDetection
	need coverage.Need
}

func (s *Service) listDetections() ([]detection, error) {
	all, err := s.cfg.Detections()
	var list []detection
	for _, d := range all {
		if d.On {
			list = append(list, detection{d, coverage.NeedOf(d.ID)})
		}
	}
	return list, err
}

// supply holds the kinds of log of a host, as bit sets in which bit i stands for coverage.Kinds()[i]. Hosts with the
// same supply have the same coverage.
type supply struct {
	relevant coverage.Set // those of its platform, and of the applications that it is known to run
	arriving coverage.Set
	notSeen  coverage.Set
	// translated holds the values that last arrived as a translation that could not be undone.
	translated windows.CodeSet
}

func (s supply) countDetections(detections []detection) (working, unconfirmed, blind int) {
	for i := range detections {
		switch s.stateOf(detections[i].need) {
		case Arriving:
			working++
		case NotSeen:
			unconfirmed++
		case Missing:
			blind++
		}
	}
	return working, unconfirmed, blind
}

// stateOf returns the state of the logs that a detection needs, or "" if it is not meant for such a host.
func (s supply) stateOf(need coverage.Need) string {
	switch {
	case need.Codes&s.translated != 0 && need.IsMetBy(s.relevant):
		return Missing
	case need.IsMetBy(s.arriving):
		return Arriving
	case need.IsMetBy(s.arriving | s.notSeen):
		return NotSeen
	case need.IsMetBy(s.relevant):
		return Missing
	}
	return ""
}

// selectLacking returns the kinds whose absence or translation makes a detection blind.
func (s supply) selectLacking(need coverage.Need) coverage.Set {
	if lost := need.Codes & s.translated; lost != 0 {
		return coverage.KindsWithCodes(lost)
	}
	return s.relevant
}

// host is the merged record of a host.
type host struct {
	LogHost
	seen   map[string]time.Time // the last arrival of each kind of log, by the kind's ID
	supply supply
}

// mergeHosts merges the stored records of each host for which isWanted returns true. It leaves out hosts whose last log
// is older than retention.
func (s *Service) mergeHosts(isWanted func(name string) bool) []host {
	s.mu.Lock()
	records := slices.Collect(maps.Values(s.records))
	s.mu.Unlock()
	seenByHost := map[string]map[string]time.Time{}
	valuesByHost := map[string]map[string]valueArrival{}
	for _, r := range records {
		if !isWanted(r.Host) {
			continue
		}
		if seenByHost[r.Host] == nil {
			seenByHost[r.Host] = map[string]time.Time{}
			valuesByHost[r.Host] = map[string]valueArrival{}
		}
		for id, value := range r.Values {
			if value.At.After(valuesByHost[r.Host][id].At) {
				valuesByHost[r.Host][id] = value
			}
		}
		for kind, at := range r.Seen {
			seenByHost[r.Host][kind] = timeutil.Later(seenByHost[r.Host][kind], at)
		}
	}
	now := s.now()
	var hosts []host
	for name, seen := range seenByHost {
		if h := newHost(name, seen, now); now.Sub(h.Last) < retention {
			h.supply.translated = selectTranslated(valuesByHost[name])
			hosts = append(hosts, h)
		}
	}
	return hosts
}

func selectTranslated(values map[string]valueArrival) (translated windows.CodeSet) {
	for id, value := range values {
		if value.Translated {
			translated |= windows.LookupCodeSet(id)
		}
	}
	return translated
}

func anyHost(string) bool { return true }

func newHost(name string, seen map[string]time.Time, now time.Time) host {
	h := host{LogHost: LogHost{Name: name, Platform: otherPlatform}, seen: seen}
	var platformSeen time.Time
	for _, k := range coverage.Kinds() {
		at := seen[k.ID]
		h.Last = timeutil.Later(h.Last, at)
		// The newest log decides, because a machine may have been installed anew.
		if k.Platform != "" && at.After(platformSeen) {
			h.Platform, platformSeen = k.Platform, at
		}
	}
	h.Silent = now.Sub(h.Last) >= logWindow
	for i, k := range coverage.Kinds() {
		wasSeen := !seen[k.ID].IsZero()
		if k.Platform != h.Platform && !wasSeen {
			continue
		}
		h.supply.relevant |= 1 << i
		// k.Requires names a frequent kind without which k cannot arrive. A rare kind that has been seen once counts as
		// arriving for as long as it can arrive.
		canArrive := !h.Silent && (k.Requires == "" || now.Sub(seen[k.Requires]) < logWindow)
		switch {
		case now.Sub(seen[k.ID]) < logWindow, k.Rare && canArrive && wasSeen:
			h.supply.arriving |= 1 << i
		case k.Rare && canArrive:
			h.supply.notSeen |= 1 << i
		}
	}
	return h
}

// Hosts lists the hosts that have sent logs.
func (s *Service) Hosts(filter LogHostFilter) (LogHostList, error) {
	detections, err := s.listDetections()
	if err != nil {
		return LogHostList{}, err
	}
	var list LogHostList
	counts := map[string]*LogHostCount{coverage.Windows: &list.Windows, coverage.Linux: &list.Linux, otherPlatform: {}}
	countsBySupply := map[supply][3]int{} // caches the three results of countDetections
	selected := []LogHost{}
	for _, h := range s.mergeHosts(anyHost) {
		counts[h.Platform].Known++
		if !h.Silent {
			counts[h.Platform].Sending++
		}
		if !strings.Contains(h.Name, strings.ToLower(filter.Text)) {
			continue
		}
		n, ok := countsBySupply[h.supply]
		if !ok {
			n[0], n[1], n[2] = h.supply.countDetections(detections)
			countsBySupply[h.supply] = n
		}
		h.Working, h.Unconfirmed, h.Blind = n[0], n[1], n[2]
		selected = append(selected, h.LogHost)
	}
	slices.SortFunc(selected, func(a, b LogHost) int {
		return cmp.Or(cmp.Compare(b.Blind, a.Blind), cmp.Compare(a.Name, b.Name))
	})
	list.Hosts, list.Total = paging.Slice(selected, filter.Offset, cmp.Or(filter.Limit, 100))
	return list, nil
}

// ListPlatform returns the hosts of a platform, without the counts of their detections.
func (s *Service) ListPlatform(platform string) (list []LogHost) {
	for _, h := range s.mergeHosts(anyHost) {
		if h.Platform == platform {
			list = append(list, h.LogHost)
		}
	}
	return list
}

// Host describes the logs of the host with a name.
func (s *Service) Host(name string) (LogHostDetail, error) {
	name = cmp.Or(hostmap.HostName(name), name)
	found := s.mergeHosts(func(other string) bool { return other == name })
	if len(found) == 0 {
		return LogHostDetail{}, ErrUnknownHost
	}
	detections, err := s.listDetections()
	if err != nil {
		return LogHostDetail{}, err
	}
	h := found[0]
	h.Working, h.Unconfirmed, h.Blind = h.supply.countDetections(detections)
	detail := LogHostDetail{Host: h.LogHost, Blind: []DetectionCoverage{}, Unconfirmed: []DetectionCoverage{}}
	for _, d := range detections {
		switch h.supply.stateOf(d.need) {
		case Missing:
			detail.Blind = append(detail.Blind, d.describe(h.supply.selectLacking(d.need)))
		case NotSeen:
			detail.Unconfirmed = append(detail.Unconfirmed, d.describe(h.supply.relevant))
		}
	}
	for i := range coverage.Kinds() {
		if h.supply.relevant.Has(i) {
			detail.Logs = append(detail.Logs, h.describeLog(i, detections))
		}
	}
	return detail, nil
}

// describe returns the detection's ID and title, and those of the given kinds of log that can serve it.
func (d *detection) describe(kinds coverage.Set) DetectionCoverage {
	out := DetectionCoverage{ID: d.ID, Title: api.Wording(d.Title), Logs: []string{}}
	kinds &= d.need.Kinds()
	for i, k := range coverage.Kinds() {
		if kinds.Has(i) {
			out.Logs = append(out.Logs, k.ID)
		}
	}
	return out
}

func (h *host) describeLog(index int, detections []detection) HostLog {
	k := coverage.Kinds()[index]
	out := HostLog{ID: k.ID, Name: api.Wording(k.Name), Fix: api.Wording(k.Fix), Last: h.seen[k.ID]}
	switch {
	case h.supply.arriving.Has(index):
		out.State = Arriving
	case h.supply.notSeen.Has(index):
		out.State = NotSeen
	case out.Last.IsZero():
		out.State = Missing
	default:
		out.State = Stopped
	}
	for i := range detections {
		need := detections[i].need
		switch lost := need.Codes & h.supply.translated; {
		case lost != 0 && coverage.KindsWithCodes(lost).Has(index):
			out.Translated = true
			out.Adds++
		case lost == 0 && !need.IsMetBy(h.supply.arriving) && need.IsMetBy(h.supply.arriving|1<<index):
			out.Adds++
		}
	}
	if out.Translated {
		out.Name = api.Wording{ZH: k.Name.ZH + "（取值被翻译）", EN: k.Name.EN + " (values translated)"}
		out.Fix = api.Wording{
			ZH: "发送端把消息代码换成了无法识别的文本。请在 Winlogbeat 中为安全日志设置 include_xml: true，或改用事件转发。",
			EN: "The sender replaces message codes with text that is not known. " +
				"Set include_xml: true for the Security log in Winlogbeat, or use event forwarding.",
		}
	}
	return out
}
