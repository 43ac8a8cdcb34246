// Package trace reads the facts and the process tree of an intrusion from the events of one host.
//
// It starts from triggers, which are the events behind the evidence. A process is the intruder's if it is a trigger, if
// such a process has started or written it, or if it is the shell or the stray program that has started a trigger. The
// rest of the logon session is the user's own work, and gives no facts. Traffic counts only with the peer of a trigger.
//
// A node and a check of files pass their events to the same [Collector].
package trace

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/soc/compromise/fact"
)

// These limit a Trace. Sites refuse a larger one, so they cannot be raised.
const (
	maxFacts        = fact.MaxPerHost
	maxProcesses    = 48
	maxActions      = 8 // files, or connections, of one process
	maxValueBytes   = 400
	maxCommandBytes = 2000
	maxScriptBytes  = 8000
	maxTreeBytes    = 32 << 10 // of all texts of the processes
)

const maxFactsPerKind = fact.MaxPerKind

// Trace is what a host's events show about an intrusion. It is stored and sent as JSON, so fields may only be added.
type Trace struct {
	Facts     []fact.Fact `json:"facts,omitempty"`     // the earliest first
	Processes []Process   `json:"processes,omitempty"` // each parent before its children
	IsPartial bool        `json:"partial,omitempty"`   // a limit was reached
}

// ProcessID identifies a process on its host. Started is zero if its start was not logged.
type ProcessID struct {
	PID     uint64    `json:"pid"`
	Name    string    `json:"name"`
	Started time.Time `json:"started,omitzero"`
}

// Matches reports whether two IDs may mean the same process.
func (id ProcessID) Matches(other ProcessID) bool {
	mayBeSameStart := id.Started.IsZero() || other.Started.IsZero() || id.Started.Sub(other.Started).Abs() <= maxSkew
	return id.PID == other.PID && id.Name == other.Name && mayBeSameStart
}

// Process is a process of the intruder, or one of its ancestors.
type Process struct {
	ProcessID
	Parent      ProcessID `json:"parent,omitzero"`
	Command     string    `json:"command,omitempty"`
	Decoded     string    `json:"decoded,omitempty"`
	Account     string    `json:"account,omitempty"`
	Files       []Action  `json:"files,omitempty"`
	Connections []Action  `json:"connections,omitempty"`
	Group       string    `json:"group"` // of the evidence that led to it
}

// Action is a file that a process has written, or a server that it has contacted.
type Action struct {
	Target string    `json:"target" doc:"a path, or an address with its port"`
	Time   time.Time `json:"time" doc:"of the first such event"`
}

func (p *Process) size() int {
	size := len(p.Name) + len(p.Parent.Name) + len(p.Command) + len(p.Decoded) + len(p.Account) + len(p.Group)
	for _, action := range slices.Concat(p.Files, p.Connections) {
		size += len(action.Target)
	}
	return size
}

// Select returns the part of a trace to which some alert groups have led. t may be nil.
func (t *Trace) Select(hasGroup func(string) bool) Trace {
	if t == nil {
		return Trace{}
	}
	return Trace{
		Facts:     slices.DeleteFunc(slices.Clone(t.Facts), func(f fact.Fact) bool { return !hasGroup(f.Group) }),
		Processes: slices.DeleteFunc(slices.Clone(t.Processes), func(p Process) bool { return !hasGroup(p.Group) }),
		IsPartial: t.IsPartial,
	}
}

// CutAfter returns the part of a trace that had happened by a time. It is nil if t is.
func (t *Trace) CutAfter(at time.Time) *Trace {
	if t == nil {
		return nil
	}
	return &Trace{
		Facts:     slices.DeleteFunc(slices.Clone(t.Facts), func(f fact.Fact) bool { return f.Time.After(at) }),
		Processes: slices.DeleteFunc(slices.Clone(t.Processes), func(p Process) bool { return p.Started.After(at) }),
		IsPartial: t.IsPartial,
	}
}

// Merge returns the union of traces within the limits. The earlier arguments take precedence.
func Merge(traces ...Trace) Trace {
	var merged Trace
	var facts factList
	for _, t := range traces {
		merged.IsPartial = merged.IsPartial || t.IsPartial
		for _, f := range t.Facts {
			facts.add(f)
		}
		for _, p := range t.Processes {
			merged.addProcess(p)
		}
	}
	merged.Facts = facts.list
	merged.IsPartial = merged.IsPartial || facts.hasOverflowed
	slices.SortStableFunc(merged.Facts, func(a, b fact.Fact) int { return a.Time.Compare(b.Time) })
	return merged
}

func (t *Trace) addProcess(p Process) {
	i := slices.IndexFunc(t.Processes, func(other Process) bool { return other.Matches(p.ProcessID) })
	freeBytes := maxTreeBytes - t.treeSize()
	if i >= 0 {
		old := t.Processes[i]
		p.Started = cmp.Or(old.Started, p.Started)
		p.Parent = cmp.Or(p.Parent, old.Parent)
		p.Command = cmp.Or(old.Command, p.Command)
		p.Decoded = cmp.Or(old.Decoded, p.Decoded)
		p.Group = old.Group
		p.Account = cmp.Or(old.Account, p.Account)
		p.Files = t.addActions(old.Files, p.Files...)
		p.Connections = t.addActions(old.Connections, p.Connections...)
		freeBytes += old.size()
	}
	switch {
	case p.size() > freeBytes, i < 0 && len(t.Processes) == maxProcesses:
		t.IsPartial = true
	case i < 0:
		t.Processes = append(t.Processes, p)
	default:
		t.Processes[i] = p
	}
}

func (t *Trace) addActions(list []Action, added ...Action) []Action {
	for _, action := range added {
		switch {
		case slices.ContainsFunc(list, func(other Action) bool { return other.Target == action.Target }):
		case len(list) == maxActions:
			t.IsPartial = true
		default:
			list = append(slices.Clip(list), action)
		}
	}
	return list
}

func (t *Trace) treeSize() (size int) {
	for i := range t.Processes {
		size += t.Processes[i].size()
	}
	return size
}

// factList holds each fact once, within the limits.
type factList struct {
	list          []fact.Fact
	positions     map[fact.Key]int
	counts        map[fact.Kind]int
	hasOverflowed bool
}

// rolesByWeight orders the roles that one fact may get from several events, the most informative last.
var rolesByWeight = []fact.Role{
	"", fact.Written, fact.Started, fact.Download, fact.Attacker, fact.Controller, fact.MiningPool, fact.WebShell, fact.Created,
}

func (l *factList) add(f fact.Fact) {
	if l.positions == nil {
		l.positions = map[fact.Key]int{}
		l.counts = map[fact.Kind]int{}
	}
	key := f.Fold()
	i, isKnown := l.positions[key]
	switch {
	case f.Value == "" || f.Label().EN == "":
	case isKnown:
		l.list[i] = mergeFacts(l.list[i], f)
	case len(l.list) == maxFacts || l.counts[f.Kind] == maxFactsPerKind:
		l.hasOverflowed = true
	default:
		l.positions[key] = len(l.list)
		l.counts[f.Kind]++
		l.list = append(l.list, f)
	}
}

func mergeFacts(kept, added fact.Fact) fact.Fact {
	if added.Event.Log != "" && (kept.Event.Log == "" || added.Time.Before(kept.Time)) {
		kept.Time = added.Time
		kept.Event = added.Event
	}
	if slices.Index(rolesByWeight, added.Role) > slices.Index(rolesByWeight, kept.Role) {
		kept.Role = added.Role
		kept.Detail = cmp.Or(added.Detail, kept.Detail)
	}
	kept.Detail = cmp.Or(kept.Detail, added.Detail)
	kept.IsPublic = kept.IsPublic || added.IsPublic
	if kept.IsCommon || added.IsCommon {
		markCommon(&kept)
	}
	return kept
}

// markCommon also takes back a role that a rule has only assumed from the program that made the connection.
func markCommon(f *fact.Fact) {
	f.IsCommon = true
	f.Role = ""
}

// UpdateCommon takes from a complete and newer reading which servers are common. Their other clients may have got a
// verdict since.
func (t *Trace) UpdateCommon(newer Trace) {
	for i, f := range t.Facts {
		j := slices.IndexFunc(newer.Facts, func(other fact.Fact) bool { return other.Key == f.Key })
		if f.IsCommon && j >= 0 && newer.Facts[j].Event.Log != "" {
			t.Facts[i] = newer.Facts[j]
		}
	}
}

// IsValid reports whether a trace, which may be nil or come from another site, stays within the limits.
func (t *Trace) IsValid() bool {
	if t == nil {
		return true
	}
	for _, f := range t.Facts {
		texts := []string{string(f.Kind), f.Value, string(f.Role), f.Detail, f.Group, f.Event.Log, f.Event.Store, f.Event.Sequence}
		if !areShort(texts...) || !isPlausible(f.Time) || !isPlausible(f.Event.StoredAt) || !isWellFormed(f.Key) {
			return false
		}
	}
	for _, p := range t.Processes {
		actions := slices.Concat(p.Files, p.Connections)
		hasBadAction := slices.ContainsFunc(actions, func(a Action) bool { return !isPlausible(a.Time) })
		if max(len(p.Files), len(p.Connections)) > maxActions || hasBadAction || !isPlausible(p.Started) {
			return false
		}
	}
	return len(t.Facts) <= maxFacts && len(t.Processes) <= maxProcesses && t.treeSize() <= maxTreeBytes
}

// isWellFormed checks the values that orders and commands are made from.
func isWellFormed(key fact.Key) bool {
	switch key.Kind {
	case fact.Address:
		return parseAddress(key.Value).IsGlobalUnicast()
	case fact.Domain:
		return domainPattern.MatchString(key.Value)
	case fact.Digest:
		return digestPattern.MatchString(key.Value)
	}
	return true
}

func areShort(texts ...string) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return len(text) > maxValueBytes+len("…") })
}

// isPlausible rejects times that can be decoded from JSON but not encoded again.
func isPlausible(t time.Time) bool {
	_, offset := t.Zone()
	return offset == 0 && t.Year() >= 1 && t.Year() <= 9000
}
