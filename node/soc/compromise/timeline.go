package compromise

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/triage"
)

const (
	maxTimelineGroups = 2000 // alert groups in one timeline
	maxSteps          = 100
	maxStepItems      = 16 // victims, titles or accounts in one step
	maxStepGroups     = 50
	// sameActGap is the longest pause between two alerts of one act, which is one action of an attacker. It allows for
	// devices whose clocks are a little off.
	sameActGap = 5 * time.Minute
)

// Timeline lists the steps of an attack in time order, combining traffic, logs and the alerts of other devices. Its
// subject is the host, account or attacker that it describes. It is built from alert groups, each of which holds the
// repeats of one alert.
//
// If Partial is not zero, alert groups from before that time may be missing.
type Timeline struct {
	Steps    []StoryStep `json:"steps" doc:"at most 100, the oldest first"`
	Accounts []string    `json:"accounts"`
	Groups   int         `json:"groups" doc:"alert groups in the steps"`
	Omitted  int         `json:"omitted,omitempty" doc:"further alert groups: unrelated attempts, and those that found no space"`
	Partial  time.Time   `json:"partial,omitzero" doc:"before this time, only the deciding findings are known"`
	AtLeast  bool        `json:"at_least,omitempty" doc:"alert groups are missing, so the counts of the steps are lower bounds"`
}

// StoryStep is one step of a timeline: one action of an attacker, however many alerts and sources have reported it.
type StoryStep struct {
	First    time.Time         `json:"first"`
	Last     time.Time         `json:"last"`
	Stage    correlate.Stage   `json:"stage,omitempty"`
	Level    int               `json:"level"`
	Title    Text              `json:"title" doc:"that of its most telling alert"`
	Also     []Text            `json:"also,omitempty" doc:"the titles of its other alerts"`
	Proves   evidence.Strength `json:"proves,omitempty" enum:"suspicious,conclusive"`
	Outcome  alert.Outcome     `json:"outcome,omitempty" enum:"attempt,failed,likely_succeeded"`
	Count    uint64            `json:"count,omitempty" doc:"matches; absent if its alert groups are no longer in memory"`
	Attacker *StoryParty       `json:"attacker,omitempty" doc:"who attacks, or the controller that the victim calls"`
	Called   triage.Called     `json:"called,omitempty" enum:"controller,mining_pool,service" doc:"what the victims call"`
	Victims  []StoryParty      `json:"victims" doc:"the first 16"`
	// VictimCount counts all victims, listed or not.
	VictimCount int         `json:"victim_count"`
	Accounts    []string    `json:"accounts,omitempty"`
	Relay       string      `json:"relay,omitempty" doc:"the proxy or load balancer that it went through"`
	Sources     []string    `json:"sources" doc:"traffic, log, windows_log, intel, lead, check, honeypot, platform or a kind of device"`
	Devices     []string    `json:"devices,omitempty" doc:"the security devices that reported it"`
	Groups      []triage.ID `json:"groups" doc:"at most 50 of its alert groups, the most telling first"`
}

// StoryParty is a host in a step. If the host has a verdict, an assessment that it is compromised or suspect, Host is
// the ID of its record. Certainty is set only while that verdict is not closed.
type StoryParty struct {
	Address   string        `json:"address,omitempty"`
	Name      string        `json:"name,omitempty"`
	Site      identity.Site `json:"site,omitempty" doc:"set for a site's own host"`
	OtherSite bool          `json:"other_site,omitempty" doc:"its site is not the one that raised the alerts"`
	SiteName  string        `json:"site_name,omitempty" doc:"of that other site, if it is known"`
	Self      bool          `json:"self,omitempty" doc:"the story is about it"`
	Host      ID            `json:"host,omitempty" doc:"set if it has a verdict"`
	Certainty Certainty     `json:"certainty,omitempty" enum:"compromised,highly_suspect,suspect"`
	Blocked   bool          `json:"blocked,omitempty"`

	Block blockstate.Outcome `json:"block,omitzero" doc:"of an outside address: the state of its block at all sites"`

	id      ID     // of the record that the host has or would have
	hostKey string // finds the host if its findings are in another record
}

// storyGroup is an alert group in a timeline.
type storyGroup struct {
	*triage.Group
	blockedAddress string            // the group's attacker, if its site confirms a block
	source         string            // the kind of data, such as traffic or log; if "", it is derived from the group
	proves         evidence.Strength // how strongly the group indicates that the timeline's subject is compromised
	// These are set if the timeline's subject is the group's victim or attacker.
	victimIsSelf, attackerIsSelf bool
	isLinked                     bool // it shares a process tree or a session with the evidence, or is evidence itself
}

// compareTelling puts the most informative groups first. It orders by strength of evidence and by severity, and then
// prefers a group with a Chinese title, and then the newest.
func compareTelling(a, b storyGroup) int {
	if c := cmp.Or(
		cmp.Compare(strengthRank(a.proves), strengthRank(b.proves)),
		cmp.Compare(a.Level, b.Level),
		compareTrueFirst(a.TitleZH != "", b.TitleZH != ""),
		b.Last.Compare(a.Last),
	); c != 0 {
		return c
	}
	return cmp.Compare(a.ID, b.ID)
}

// sighting is a group with keys for its attacker and victim, by which the parties of different groups are compared. A
// key is "" if the party is unknown.
type sighting struct {
	storyGroup
	attacker, victim string
}

// act collects the sightings of one action of an attacker. Each act becomes one StoryStep.
type act struct {
	sightings   []sighting
	attacker    string
	victims     map[string]bool
	rules       map[string]bool
	sources     []string
	techniques  []string
	cves        []string
	first, last time.Time
}

// buildTimeline merges alert groups into steps, and keeps the maxSteps most informative ones. Groups from before partial
// may be missing.
func (svc *Service) buildTimeline(groups []storyGroup, partial time.Time) (Timeline, error) {
	out := svc.mergeSteps(groups)
	out.Partial = partial
	out.AtLeast = out.AtLeast || !partial.IsZero()
	return out, svc.addVerdicts(out.Steps, nil /* the caller may see all hosts */)
}

// mergeSteps is buildTimeline without the verdicts of the other hosts.
func (svc *Service) mergeSteps(groups []storyGroup) Timeline {
	total := len(groups)
	slices.SortFunc(groups, compareTelling)
	groups = groups[:min(total, maxTimelineGroups)]
	slices.SortStableFunc(groups, func(a, b storyGroup) int { return a.First.Compare(b.First) })
	var all []*act
	for _, g := range groups {
		s := svc.sightingOf(g)
		a := findAct(all, &s)
		if a == nil {
			a = &act{victims: map[string]bool{}, rules: map[string]bool{}}
			all = append(all, a)
		}
		a.add(s)
	}
	for _, a := range all {
		slices.SortFunc(a.sightings, func(x, y sighting) int { return compareTelling(x.storyGroup, y.storyGroup) })
	}
	slices.SortFunc(all, func(a, b *act) int { return compareTelling(a.sightings[0].storyGroup, b.sightings[0].storyGroup) })
	all = all[:min(len(all), maxSteps)]
	slices.SortStableFunc(all, func(a, b *act) int { return a.first.Compare(b.first) })

	out := Timeline{Steps: []StoryStep{}, Accounts: []string{}, AtLeast: total > maxTimelineGroups}
	for _, a := range all {
		step := svc.describeAct(a)
		out.Steps = append(out.Steps, step)
		out.Groups += len(a.sightings)
		for _, account := range step.Accounts {
			out.Accounts = appendNew(out.Accounts, account)
		}
	}
	out.Omitted = total - out.Groups
	return out
}

// sightingOf computes the keys of a group's attacker and victim. The key is "self" for the timeline's subject, a host
// identifier for a site's own host, and the address for any other party.
func (svc *Service) sightingOf(g storyGroup) sighting {
	identityOf := func(p party, isOwnHost, isSelf bool, address string) string {
		if isSelf {
			return "self"
		}
		if !isOwnHost {
			return address
		}
		// g.Origin is the site that raised the alerts. All records of one machine share a host key. A host of another
		// site or behind a relay has none, so the ID of its record is used instead.
		hostKey := svc.identify(g.Origin, p)
		return cmp.Or(hostKey, string(p.id(g.Origin)))
	}
	g.source = cmp.Or(g.source, sourceOf(g.Group))
	attacker, attackerIsOwn := svc.attackerOf(g.Group)
	victim, victimIsOwn := svc.victimOf(g.Group)
	targetSite, targetName := findAttackTarget(g.Group)
	return sighting{
		storyGroup: g,
		attacker:   identityOf(attacker, attackerIsOwn, g.attackerIsSelf, g.Attacker),
		victim:     identityOf(victim, victimIsOwn, g.victimIsSelf, targetSite.String()+cmp.Or(g.Victim, targetName)),
	}
}

func (s *sighting) rule() string { return s.Detector + "/" + cmp.Or(s.Rule, s.Indicator) }

func (a *act) add(s sighting) {
	a.sightings = append(a.sightings, s)
	a.attacker = cmp.Or(a.attacker, s.attacker)
	a.victims[s.victim] = true
	a.rules[s.rule()] = true
	a.sources = appendNew(a.sources, s.source)
	for _, technique := range s.techniques() {
		a.techniques = appendNew(a.techniques, technique)
	}
	for cve := range strings.FieldsSeq(s.CVEs) {
		a.cves = appendNew(a.cves, cve)
	}
	a.first = timeutil.Earlier(a.first, s.First)
	a.last = timeutil.Later(a.last, s.Last)
}

// findAct returns the newest act that a sighting belongs to, or nil. It tries the surest kind of match first.
func findAct(all []*act, s *sighting) *act {
	rule := s.rule()
	techniques := s.techniques()
	cves := strings.Fields(s.CVEs)
	isNearby := func(a *act) bool {
		// A log often does not know the attacker that the traffic shows.
		isSameAttacker := a.attacker == s.attacker || a.attacker == "" || s.attacker == ""
		return isSameAttacker && a.victims[s.victim] && s.First.Sub(a.last) <= sameActGap
	}
	for _, belongs := range []func(*act) bool{
		// The same detection on another day, or against another victim.
		func(a *act) bool { return a.attacker == s.attacker && a.rules[rule] },
		// Nearby alerts share a technique or a vulnerability.
		func(a *act) bool {
			return isNearby(a) && (haveCommon(a.techniques, techniques) || haveCommon(a.cves, cves))
		},
		// One remote command takes several calls, such as creating a service and starting it.
		func(a *act) bool { return isNearby(a) && isRemoteExecution(s) && isRemoteExecution(&a.sightings[0]) },
		func(a *act) bool { return isNearby(a) && a.isOtherViewOf(s, techniques) },
		// Several rules match the same packets.
		func(a *act) bool {
			isSameMoment := a.attacker == s.attacker && a.victims[s.victim] && s.First.Sub(a.first) <= time.Second
			stage := a.sightings[0].Stage.Broad()
			return isSameMoment && s.attacker != "" && (stage == s.Stage.Broad() || stage == "" || s.Stage == "")
		},
	} {
		for _, a := range slices.Backward(all) {
			if belongs(a) {
				return a
			}
		}
	}
	return nil
}

func isRemoteExecution(s *sighting) bool { return s.Proof.Kind == evidence.RemoteExecution }

// relatedTechniques lists the techniques under which different sources report the same act. The traffic shows an
// exploit where the log shows the web server starting a shell, and a remote call where the log shows a new service.
var relatedTechniques = [][]string{
	{"T1190", "T1505", "T1059"},
	{"T1021", "T1047", "T1053", "T1543", "T1569", "T1570"},
}

// isOtherViewOf reports whether a sighting from a source that the act does not have yet describes the same thing.
func (a *act) isOtherViewOf(s *sighting, techniques []string) bool {
	if slices.Contains(a.sources, s.source) {
		return false
	}
	if len(techniques) == 0 || len(a.techniques) == 0 {
		return s.Stage != "" && s.Stage.Broad() == a.sightings[0].Stage.Broad()
	}
	return slices.ContainsFunc(relatedTechniques, func(related []string) bool {
		return haveCommon(related, techniques) && haveCommon(related, a.techniques)
	})
}

func haveCommon(a, b []string) bool {
	return slices.ContainsFunc(a, func(item string) bool { return slices.Contains(b, item) })
}

// mainSighting returns the sighting that gives the step its title. Among the strongest, one that names the malware or
// the tool is preferred. The sightings must be sorted by compareTelling.
func (a *act) mainSighting() sighting {
	for _, s := range a.sightings {
		if s.proves != a.sightings[0].proves || s.proves == evidence.None {
			break
		}
		// NameThreat looks for a known family of malware or tools in the alert's message and declared family.
		if evidence.NameThreat(s.Proof.Kind, s.Msg, s.Family).Family.EN != "" {
			return s
		}
	}
	return a.sightings[0]
}

// describeAct converts an act whose sightings are sorted by compareTelling.
func (svc *Service) describeAct(a *act) StoryStep {
	main := a.mainSighting()
	step := StoryStep{
		First:   a.first,
		Last:    a.last,
		Stage:   main.Stage,
		Level:   main.Level,
		Title:   titleOf(main.Group),
		Proves:  main.proves,
		Called:  main.Called,
		Victims: []StoryParty{},
		Sources: a.sources,
	}
	listed := map[string]bool{"": true} // by victim key; an unknown victim ("") is never listed
	for _, s := range a.sightings {
		step.Level = min(step.Level, s.Level) // a lower level is more severe
		step.Outcome = step.Outcome.Graver(s.Outcome)
		step.Count += s.Count
		step.Relay = cmp.Or(step.Relay, s.Relay)
		step.Accounts = appendLimited(step.Accounts, s.Account, maxStepItems)
		step.Devices = appendLimited(step.Devices, s.ReportedBy, maxStepItems)
		step.Groups = appendLimited(step.Groups, s.ID, maxStepGroups)
		if title := titleOf(s.Group); title != step.Title {
			step.Also = appendLimited(step.Also, title, maxStepItems)
		}
		if step.Attacker == nil && s.attacker != "" {
			attacker := svc.attackerParty(&s)
			step.Attacker = &attacker
		}
		if step.Attacker != nil && s.blockedAddress != "" && s.blockedAddress == step.Attacker.Address {
			step.Attacker.Blocked = true
		}
		if !listed[s.victim] {
			listed[s.victim] = true
			step.VictimCount++
			if len(step.Victims) < maxStepItems {
				step.Victims = append(step.Victims, svc.victimParty(&s))
			}
		}
	}
	return step
}

func appendLimited[T comparable](list []T, item T, limit int) []T {
	if len(list) >= limit {
		return list
	}
	return appendNew(list, item)
}

func (svc *Service) attackerParty(s *sighting) StoryParty {
	out := StoryParty{Address: s.Attacker, Name: s.AttackerAsset, Self: s.attackerIsSelf}
	if p, ok := svc.attackerOf(s.Group); ok {
		svc.setOwnHost(&out, s.Origin, p)
	}
	svc.setOtherSite(&out, svc.findAttackerSite(s.Group))
	return out
}

func (svc *Service) victimParty(s *sighting) StoryParty {
	out := StoryParty{Address: s.Victim, Name: s.VictimAsset, Self: s.victimIsSelf}
	if p, ok := svc.victimOf(s.Group); ok {
		svc.setOwnHost(&out, s.Origin, p)
	}
	site, name := findAttackTarget(s.Group)
	out.Name = cmp.Or(name, out.Name)
	svc.setOtherSite(&out, cmp.Or(site, svc.findVictimSite(s.Group)))
	return out
}

// setOwnHost fills in the details of a party that is a host of the given site. For a host of this site, it takes a
// missing name or address from the table of known hosts. p.subject is the address or name that the alerts give for the
// host.
func (svc *Service) setOwnHost(out *StoryParty, site identity.Site, p party) {
	out.Site = site
	out.id = p.id(site)
	if site != svc.cfg.Site {
		out.Name = cmp.Or(out.Name, p.subject.Name)
		return
	}
	known := svc.cfg.Hosts.Identify(p.subject)
	out.hostKey = svc.identify(site, p)
	// The directory's name for the host is in VictimAsset or AttackerAsset, so the name in the log comes first.
	if logged := hostmap.HostName(p.subject.Name); logged != hostmap.HostName(known.Name) && known.FormerNames == nil {
		out.Name = cmp.Or(out.Name, logged)
	}
	out.Name = cmp.Or(out.Name, known.Name)
	if out.Address == "" && known.Address.IsValid() {
		out.Address = known.Address.String()
	}
}

// findParty returns the host that a party is, or nil if it has no record.
func (ix *index) findParty(p *StoryParty) *host {
	if e := ix.entries[p.id]; e != nil {
		return e.host
	}
	return ix.hosts[hostKey{site: p.Site, key: p.hostKey}]
}

// addVerdicts links each party that has a verdict to its host record. It also removes the names of the hosts that the
// caller may not see.
func (svc *Service) addVerdicts(steps []StoryStep, owns Owns) error {
	return svc.read(func(ix *index) {
		link := func(p *StoryParty) {
			if address, _ := netip.ParseAddr(p.Address); owns != nil && !p.Self && !owns(address, time.Now()) {
				p.Name = ""
				return
			}
			if h := ix.findParty(p); h != nil && h.verdict.certainty != "" {
				p.Host = h.id()
				if !h.verdict.state.IsClosed() {
					p.Certainty = h.verdict.certainty
				}
			}
		}
		for _, step := range steps {
			if step.Attacker != nil {
				link(step.Attacker)
			}
			for i := range step.Victims {
				link(&step.Victims[i])
			}
		}
	})
}
