package filecheck

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/webattack"
	"fengsui/capture/event"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/grouping"
)

// The last sixth of each limit is reserved for alerts that conclusively show a compromise, so that a flood of other
// alerts cannot hide them.
const (
	maxRows   = 6000
	maxGroups = 30_000
)

const (
	maxExcerptBytes     = 400
	maxProcessesPerRule = 8
)

// localSite is a placeholder site code. Every alert record must name a site, but a check of files belongs to none.
const localSite = "000000"

// findings collects the alerts that the checked files raise. rows holds the timeline, with one row for each host and
// rule. groups holds the alert groups from which the verdict on each host is computed. The order of the alerts decides
// which processes a group keeps, so the alerts of the workers are added in the order of their jobs.
type findings struct {
	known alertcodec.Known // labels alerts with the attacker, the victim and the asset

	machines     *machines
	showsSecrets bool

	mu sync.Mutex
	// held keeps the alerts until all files have been read, because only then is it known whose they are. After that,
	// it is nil.
	held    map[heldKey]*heldAlert
	rows    map[rowKey]*CheckDetection
	groups  map[groupKey]*triage.Group
	dropped uint64

	groupCounts map[rowKey]int
	groupList   []*triage.Group // the values of groups, in the order in which they were added

	items []evidentItem

	lastJob   uint64                   // the number of the last job whose alerts were added
	earlyJobs map[uint64][]raisedAlert // of jobs that have ended before an earlier one
}

// rowKey has the key of a [hostmap.Host].
type rowKey struct {
	host, detector, rule string
	item                 string // see identifyItem
}

// heldKey is equal for the alerts that will be about the same host, and prove the same.
type heldKey struct {
	groupKey
	source sourceKey
	minute time.Time // an address may pass to another host
}

// raisedAlert is an alert with its group, and with the event that caused it, which may be nil.
type raisedAlert struct {
	group *triage.Group
	alert *alert.Alert
	event *event.Event
}

// heldAlert is the earliest alert with a heldKey. Its group also counts the others.
type heldAlert struct {
	raisedAlert
	position int // of its key among the held ones
}

type groupKey struct {
	rowKey
	attacker, victim string
	vlan             uint16
	proof            evidence.Proof
	outcome          alert.Outcome
	// process tells apart the first few processes that have raised a rule, so that the process tree shows each.
	execution, process string
}

func newFindings(known alertcodec.Known, machines *machines) *findings {
	return &findings{
		known:       known,
		machines:    machines,
		held:        map[heldKey]*heldAlert{},
		rows:        map[rowKey]*CheckDetection{},
		groups:      map[groupKey]*triage.Group{},
		groupCounts: map[rowKey]int{},
		earlyJobs:   map[uint64][]raisedAlert{},
	}
}

// alertOf returns the alert for the match of a Sigma rule. For a script, the excerpt is the command that has matched.
func alertOf(match *sigma.Finding) *alert.Alert {
	a := match.Alert()
	if e := match.Event; match.Command != "" && e.Find(event.PowershellFileScriptBlockText) != nil {
		a.SetLabel(labelExcerpt, strings.TrimSpace(e.TextOf("winlog.event_data.Path")+" "+cutToMatch(match)))
	}
	return a
}

// cutToMatch returns the command that has matched. If that is a whole script, it begins shortly before the match.
func cutToMatch(match *sigma.Finding) string {
	const leadBytes = 80
	start, _ := match.Rule.Condition.Locate("Command", match.Command)
	if start <= leadBytes {
		return match.Command
	}
	return "…" + strings.ToValidUTF8(match.Command[start-leadBytes:], "")
}

// labelExcerpt holds the excerpt of an alert for which the start of its event would not do.
const labelExcerpt = "fengsui_excerpt"

// add records an alert. e is the event that caused it, and may be nil.
func (f *findings) add(a *alert.Alert, e *event.Event) {
	raised := f.prepare(a, e)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.addLocked(raised)
}

// addJob records the alerts of a job as soon as those of all earlier jobs are recorded. Call it for every job.
func (f *findings) addJob(number uint64, alerts []raisedAlert) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.earlyJobs[number] = alerts
	for {
		next, hasEnded := f.earlyJobs[f.lastJob+1]
		if !hasEnded {
			return
		}
		f.lastJob++
		delete(f.earlyJobs, f.lastJob)
		for _, raised := range next {
			f.addLocked(raised)
		}
	}
}

// prepare copies an alert and its event, and gives them their group.
func (f *findings) prepare(a *alert.Alert, e *event.Event) raisedAlert {
	labelled := f.known.Label(a)
	// Some logs, such as an access log, do not name the host that wrote them. Attribute their alerts to a placeholder.
	if e != nil && (hostOf(e) == UnnamedHost || attacksUnnamedServer(a, e)) {
		labelled.SetLabel(alert.LabelHost, UnnamedHost)
		named := e.Clone()
		named.Remove(event.HostName)
		named.Str(event.HostName, UnnamedHost)
		labelled.SetLabel(alert.LabelAccount, hostmap.AccountOf(named))
	}
	kept := *a
	raised := raisedAlert{group: groupOf(labelled), alert: &kept}
	if e != nil {
		raised.event = e.Clone()
		if e.Find(event.WinlogEventID) != nil {
			raised.event.Remove(event.EventOriginal) // as in the events that are sorted
		}
	}
	return raised
}

// attacksUnnamedServer reports whether a device has logged a web attack without the address of the server. The client
// would otherwise be taken for the host.
func attacksUnnamedServer(a *alert.Alert, e *event.Event) bool {
	return a.Detector == webattack.Name && e.Class == event.ClassLog && !a.Dst.IsValid() && hostOf(e) == ""
}

func (f *findings) addLocked(raised raisedAlert) {
	if f.held != nil {
		f.hold(raised)
	} else {
		f.record(raised.group, raised.alert, raised.event)
	}
}

func (f *findings) hold(raised raisedAlert) {
	g, e := raised.group, raised.event
	key := heldKey{groupKey: groupKeyOf(rowKey{detector: g.Detector, rule: g.Rule, item: identifyItem(e)}, g)}
	if e != nil {
		key.source = f.machines.sourceKeyOf(e)
	}
	// In a flood, only the addresses that a row or a verdict needs tell alerts apart.
	isFlood := len(f.held) >= maxGroups/2
	if g.Host == "" {
		key.victim = cmp.Or(g.Victim, g.Source, g.Target)
	}
	switch {
	case !isFlood || g.Proof.Kind != "":
	case g.VictimInside || !g.AttackerInside:
		key.attacker = ""
	default:
		key.victim = ""
	}
	if !isFlood && (g.VictimInside || g.AttackerInside) {
		key.minute = g.Last.Truncate(time.Minute)
	}
	held := f.held[key]
	switch {
	case held == nil && !hasSpace(len(f.held), 2*maxGroups, g):
		f.dropped++
	case held == nil:
		f.held[key] = &heldAlert{raised, len(f.held)}
	case exampleOf(g, raised.alert, e).isBetterThan(exampleOf(held.group, held.alert, held.event)):
		mergeHeld(g, held.group)
		held.raisedAlert = raised
	default:
		mergeHeld(held.group, g)
	}
}

func mergeHeld(into, g *triage.Group) {
	into.Count += g.Count
	into.Level = min(into.Level, g.Level)
	into.Context = compromise.MergeRepeat(into.Context, g.Context)
	widenSpan(&into.First, &into.Last, g)
}

// release records the held alerts, the earliest first. Call it once the machines are known.
func (f *findings) release() {
	all := slices.SortedFunc(maps.Values(f.held), func(a, b *heldAlert) int {
		return cmp.Or(a.group.First.Compare(b.group.First), cmp.Compare(a.group.Rule, b.group.Rule), a.position-b.position)
	})
	f.held = nil
	for _, held := range all {
		f.record(held.group, held.alert, held.event)
	}
}

// setMachine names the machine of a logged event in its group.
func (f *findings) setMachine(g *triage.Group, e *event.Event) {
	source := f.machines.findSource(e)
	if source == nil {
		return
	}
	source.hasEvidence = source.hasEvidence || g.Proof.Strongest() != evidence.None
	m := source.machine
	if owner, name, _ := strings.Cut(g.Account, `\`); owner == g.Host && (owner == UnnamedHost || owner == m.key) {
		g.Account = cmp.Or(m.shortName(), UnnamedHost) + `\` + name
	}
	g.Host = m.key
	g.HostDomain = ""
}

// record adds an alert to the row and the group of its host.
func (f *findings) record(g *triage.Group, a *alert.Alert, e *event.Event) {
	if e != nil {
		f.setMachine(g, e)
	}
	host := compromise.HostOf(g, f.machines.model)
	key := rowKey{host.Key, g.Detector, g.Rule, identifyItem(e)}
	hasRow := f.addToRow(key, g, a, e)
	// A Proof states how strongly an alert shows a compromise, and by which Kind of threat. An alert without one cannot
	// affect a verdict, but one that is severe or in a chain may be a step in a host's story.
	hasGroup := true
	if g.Proof.Kind != "" {
		hasGroup = f.addToGroup(key, g)
		if key.item != "" && len(f.items) < maxListedItems {
			f.items = append(f.items, evidentItem{key, e})
		}
	} else if (g.Level <= int(alert.High) || g.Context != nil && g.Context.Chains != nil) && len(f.groups) < maxGroups/2 {
		f.addToGroup(key, g)
	}
	if hasRow {
		f.rows[key].Host = nameOfHost(host)
	}
	if !hasRow || !hasGroup {
		f.dropped++
	}
}

// groupOf converts an alert to a group of its own, by way of the form in which a running node stores it.
func groupOf(a *alert.Alert) *triage.Group {
	stored := alertcodec.ToWhole(a, localSite, "", a.Time)
	converted := alertcodec.ToAPI(stored, localSite, nil)
	g := grouping.FromAlert(&converted)
	// Verdicts accept no time before 1970, so clamp earlier times. An event without a timestamp also gets that time.
	epoch := time.Unix(0, 0).UTC()
	g.Last = slices.MaxFunc([]time.Time{epoch, a.Time.UTC()}, time.Time.Compare)
	g.First = g.Last
	if a.First.After(epoch) && a.First.Before(g.Last) {
		g.First = a.First.UTC()
	}
	return g
}

// hasSpace reports whether a table with used entries may take one more for g. A Proof has a separate strength for the
// victim and for the attacker, and Strongest returns the highest.
func hasSpace(used, limit int, g *triage.Group) bool {
	if g.Proof.Strongest() == evidence.Conclusive {
		return used < limit
	}
	return used < limit*5/6
}

// addToRow adds an alert to its row of the timeline. It returns false if there is no space for a new row.
func (f *findings) addToRow(key rowKey, g *triage.Group, a *alert.Alert, e *event.Event) bool {
	row := f.rows[key]
	if row == nil {
		if !hasSpace(len(f.rows), maxRows, g) {
			return false
		}
		titleZH, titleEN := g.FormatCreditedTitle()
		row = &CheckDetection{
			Detector: key.detector,
			Rule:     key.rule,
			Title:    Text{ZH: titleZH, EN: titleEN},
			Level:    g.Level,
			First:    g.First,
			commands: compromise.RolloutCommands(g),
		}
		f.rows[key] = row
	}
	// The row quotes the alert with the strongest evidence of a compromise, and among those the earliest.
	example := exampleOf(g, a, e)
	if row.Count == 0 || example.isBetterThan(row.example) {
		row.example = example
		row.Proves = example.proves
		row.Account = shorten(g.Account)
		row.Peer = peerOf(g)
		row.Excerpt = f.quoteEvent(a, e)
	}
	row.commands = triage.MergeCommands(row.commands, compromise.RolloutCommands(g))
	row.Count += g.Count
	row.Level = min(row.Level, g.Level) // a lower level is more severe
	widenSpan(&row.First, &row.Last, g)
	return true
}

// example holds the values by which a row chooses the alert that it quotes.
type example struct {
	proves   evidence.Strength
	at       time.Time
	sequence uint64
}

func exampleOf(g *triage.Group, a *alert.Alert, e *event.Event) example {
	made := example{proves: g.Proof.Strongest(), at: a.Time.UTC()}
	if e != nil {
		made.sequence = e.Sequence
	}
	return made
}

func (e example) isBetterThan(other example) bool {
	if e.proves != other.proves {
		return e.proves.Exceeds(other.proves)
	}
	return cmp.Or(e.at.Compare(other.at), cmp.Compare(e.sequence, other.sequence)) < 0
}

func groupKeyOf(row rowKey, g *triage.Group) groupKey {
	return groupKey{
		rowKey: row, attacker: g.Attacker, victim: g.Victim, vlan: g.VLAN, proof: g.Proof,
		execution: g.Context.ExecutionOrNone(), outcome: g.Outcome,
	}
}

// addToGroup merges g into the group with the same key. It returns false if there is no space for a new group.
func (f *findings) addToGroup(row rowKey, g *triage.Group) bool {
	row.item = "" // for a verdict, several items are one finding
	key := groupKeyOf(row, g)
	if g.Context != nil && f.groupCounts[row] < maxProcessesPerRule && len(f.groups) < maxGroups/2 {
		key.process = strings.Join(g.Context.Lineage, "\n")
		if key.process == "" && g.Attacker == "" { // such as the installation of a service
			key.process = g.First.String()
		}
	}
	if existing := f.groups[key]; existing != nil {
		existing.Level = min(existing.Level, g.Level)
		existing.Context = compromise.MergeRepeat(existing.Context, g.Context)
		widenSpan(&existing.First, &existing.Last, g)
		return true
	}
	if !hasSpace(len(f.groups), maxGroups, g) {
		return false
	}
	f.groups[key] = g
	f.groupList = append(f.groupList, g)
	f.groupCounts[row]++
	return true
}

func widenSpan(first, last *time.Time, g *triage.Group) {
	if g.First.Before(*first) {
		*first = g.First
	}
	if g.Last.After(*last) {
		*last = g.Last
	}
}

// nameOfHost returns the name for a host whose own logs are not among the files.
func nameOfHost(host hostmap.Host) string {
	if host.Address.IsValid() {
		return host.Address.String()
	}
	return host.Name
}

// peerOf returns the address at the other end from the host that [compromise.HostOf] finds.
func peerOf(g *triage.Group) string {
	host := cmp.Or(g.Victim, g.Source, g.Target)
	switch {
	case g.VictimInside:
	case g.Host != "":
		host = cmp.Or(g.HostAddress, g.Host)
	case g.AttackerInside:
		host = g.Attacker
	}
	for _, address := range []string{g.Attacker, g.Victim, g.Source, g.Target} {
		if address != "" && address != host {
			return address
		}
	}
	return ""
}

// tellingFields are the fields of Windows events that describe what happened, the most informative first.
var tellingFields = []string{
	"CommandLine", "ScriptBlockText", "Payload", "ImagePath", "ServiceFileName", "TaskName", "TargetObject", "Details",
	"TargetFilename", "ImageLoaded", "PipeName", "QueryName", "SourceImage", "TargetImage", "GrantedAccess", "ShareName",
	"RelativeTargetName", "ObjectName", "ObjectDN", "MemberName", "TargetUserName", "ServiceName", "Image",
	"ProcessName",
}

// quoteEvent returns the part of an alert's event that shows a person what happened.
func (f *findings) quoteEvent(a *alert.Alert, e *event.Event) Text {
	if why := a.Metadata[scenario.LabelWhy]; len(why) > 0 && a.Detector == scenario.Name {
		whyZH := a.Metadata[scenario.LabelWhyZH]
		return Text{ZH: f.quote(strings.Join(whyZH, "；")), EN: f.quote(strings.Join(why, "; "))}
	}
	if e != nil && isInventory(e) {
		return describeItem(e)
	}
	text := a.Line
	switch {
	// Traffic has no log line to quote, so show its addresses.
	case e == nil && text == "", e != nil && e.Class == event.ClassTraffic:
		text = a.Src.String() + " → " + a.Dst.String()
	case e == nil:
	case isHistory(e):
		text = e.TextOf(fieldHistory) + ": " + cmp.Or(e.Text(event.ProcessCommandLine), e.Text(event.PowershellFileScriptBlockText))
	case a.Metadata[labelExcerpt] != nil:
		text = logNameOf(e) + " " + e.Text(event.WinlogEventID) + ": " + a.Metadata[labelExcerpt][0]
	case e.Find(event.WinlogEventID) != nil:
		text = describeWindowsEvent(e)
	case e.Kind == kindAudit:
		text = cmp.Or(e.Text(event.ProcessCommandLine), text) // auditd spreads a command over several lines
	}
	text = f.quote(text)
	return Text{ZH: text, EN: text}
}

// quote hides secrets before it shortens a text, because one that is cut in two would not be recognised.
func (f *findings) quote(text string) string {
	if !f.showsSecrets {
		text = privacy.HideSecrets(text)
	}
	return shorten(text)
}

func describeWindowsEvent(e *event.Event) string {
	parts := []string{logNameOf(e) + " " + e.Text(event.WinlogEventID) + ":"}
	for _, name := range tellingFields {
		value := e.TextOf("winlog.event_data." + name)
		if alias, ok := event.LookupAlias(name); ok {
			value = cmp.Or(value, e.Text(alias))
		}
		if value != "" && value != "-" {
			parts = append(parts, name+"="+value)
		}
	}
	if len(parts) > 1 {
		return strings.Join(parts, " ")
	}
	fields := e.Fields()
	for i := range fields {
		name := e.NameOf(&fields[i])
		if strings.HasPrefix(name, "winlog.event_data.") || strings.HasPrefix(name, "winlog.user_data.") {
			shortName := name[strings.LastIndexByte(name, '.')+1:]
			parts = append(parts, shortName+"="+string(e.AppendValue(nil, &fields[i])))
		}
	}
	return strings.Join(parts, " ")
}

// shorten returns a copy of a text on one line, within maxExcerptBytes.
func shorten(text string) string {
	suffix := ""
	if len(text) > maxExcerptBytes {
		text = text[:maxExcerptBytes]
		suffix = "…"
	}
	return strings.Clone(strings.Join(strings.Fields(strings.ToValidUTF8(text, "")), " ") + suffix)
}
