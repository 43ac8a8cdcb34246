package posture

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/analyze/risk"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
)

// These time windows are used to set the risk marks, which are flags on an asset such as Attacked or Scanned. The
// windows stay the same even in times of heightened protection, so that risk scores remain comparable.
const (
	alertWindow     = 7 * day
	scanValidity    = 30 * day
	unticketedAfter = 7 * day
)

const maxAlertGroups = 50_000

// staffCaller is the identity under which this package reads tickets. As a member of the site's staff, it sees the
// tickets of all units (the monitored organizations). The results are for any user who may read vulnerabilities.
var staffCaller = cases.Caller{Staff: true}

// assetState is one asset with its vulnerabilities, alerts and risk. Its marks only accumulate: marks.Set adds a mark
// if the condition is true, and never clears it.
//
// The embedded Asset has two parts, either of which may be nil. Entry is the record in the site's directory of
// registered assets, and Machine is the machine as asset discovery has seen it.
type assetState struct {
	lookup.Asset
	assetKey
	marks      risk.Marks
	levels     [4]int // vulnerability counts by level, critical first
	mostUrgent vulnmgmt.Ranked
	// remoteAccessVulns lists the vulnerabilities that give remote access. Package risk calls each of them an opening.
	remoteAccessVulns []risk.Opening
	hosts             []*vulnmgmt.Host
	alerts            []*triage.Group
	rating            risk.Rating // zero if no risk is known
}

// assetKey identifies an asset by its address, or by its name if it has no address.
type assetKey struct {
	site identity.Site
	addr netip.Addr
	name string
}

func (k assetKey) host() string {
	if k.addr.IsValid() {
		return k.addr.String()
	}
	return k.name
}

// hop is one asset on an attack path, with the step by which an attacker reaches it.
type hop struct {
	*assetState
	risk.Step
}

// snapshot holds the risk of all assets in a scope at one time. A scope is a site, with or without the sites below it.
type snapshot struct {
	scope   string
	at      time.Time
	partial bool // the list of alerts is incomplete
	// ranking holds the vulnerabilities and the assets of the scope. Its cache already holds every vulnerability
	// definition, so reading from it modifies nothing.
	ranking *vulnmgmt.Ranking
	assets  []*assetState // highest risk first
	byKey   map[assetKey]*assetState
	paths   [][]hop
	// censuses holds, for each site, the number of assets with each combination of marks.
	censuses censuses
}

func (svc *Service) buildSnapshot(ctx context.Context, scope string) (*snapshot, error) {
	tree, errTree := svc.cfg.Cases.Tree()
	ranking, err := svc.cfg.Vulnerabilities.Ranking(scope)
	if err := errors.Join(errTree, err); err != nil {
		return nil, err
	}
	snap := &snapshot{
		scope:    scope,
		at:       time.Now().UTC(),
		ranking:  ranking,
		byKey:    make(map[assetKey]*assetState, len(ranking.Hosts)),
		censuses: censuses{},
	}
	for _, site := range tree.Sites {
		if svc.cfg.Covers(scope, site) {
			for a := range ranking.Assets.All(site) {
				snap.addAsset(assetKey{site: site, addr: a.Addr}, a)
			}
		}
	}
	for _, h := range ranking.Hosts {
		// A blank host has no vulnerabilities and has never been scanned.
		if !h.IsBlank() {
			snap.addVulnerabilities(h)
		}
	}
	if err := svc.cfg.EachCompromised(scope, snap.addCompromised); err != nil {
		return nil, err
	}
	if len(snap.assets) == 0 {
		return snap, nil
	}
	if err := errors.Join(svc.addAlerts(ctx, snap), svc.addTickets(ctx, snap)); err != nil {
		return nil, err
	}
	if err := svc.markUnwatched(snap); err != nil {
		return nil, err
	}
	slices.SortFunc(snap.assets, func(a, b *assetState) int { return a.compare(b.assetKey) })
	// The assets are now sorted by site. Evaluate the consecutive assets of each site together.
	for rest := snap.assets; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(s *assetState) bool { return s.site != rest[0].site })
		if n < 0 {
			n = len(rest)
		}
		snap.evaluateSite(rest[:n])
		rest = rest[n:]
	}
	slices.SortFunc(snap.assets, func(a, b *assetState) int {
		if order := cmp.Or(b.rating.Risk.Value-a.rating.Risk.Value,
			b.mostUrgent.Priority-a.mostUrgent.Priority); order != 0 {
			return order
		}
		return a.compare(b.assetKey)
	})
	return snap, nil
}

func (k assetKey) compare(key assetKey) int {
	return cmp.Or(cmp.Compare(k.site, key.site), k.addr.Compare(key.addr), cmp.Compare(k.name, key.name))
}

func (sn *snapshot) addAsset(key assetKey, a lookup.Asset) *assetState {
	if s := sn.byKey[key]; s != nil {
		return s
	}
	s := &assetState{Asset: a, assetKey: key}
	s.marks.Set(risk.Important, a.Important())
	s.marks.Set(risk.Exposed, a.Exposed(0 /* any port */))
	// The directory lists only addresses, so an asset that is known by name never counts as unregistered.
	s.marks.Set(risk.Unregistered, a.Entry == nil && key.addr.IsValid())
	s.marks.Set(risk.Unowned, a.Entry != nil && a.Entry.Unit == "")
	s.marks.Set(risk.HoldsData, a.Entry != nil && len(a.Entry.Data) > 0)
	sn.byKey[key] = s
	sn.assets = append(sn.assets, s)
	return s
}

// find returns the asset at an address or name, or nil if there is none. A machine with several addresses is listed
// under one of them, which Assets.At returns for any of them.
func (sn *snapshot) find(site identity.Site, host string) *assetState {
	if addr, err := netip.ParseAddr(host); err == nil {
		return sn.byKey[assetKey{site: site, addr: sn.ranking.Assets.At(site, addr).Addr}]
	}
	return sn.byKey[assetKey{site: site, name: host}]
}

func (sn *snapshot) addVulnerabilities(h *vulnmgmt.Host) {
	a := sn.ranking.Assets.At(h.Site, h.Addr)
	key := assetKey{site: h.Site, addr: a.Addr}
	if !h.Addr.IsValid() {
		key.name = h.Host
	}
	s := sn.addAsset(key, a)
	s.hosts = append(s.hosts, h)
	s.marks.Set(risk.Scanned, sn.at.Sub(h.LastScanned) < scanValidity)
	for vulnerability := range sn.ranking.VulnerabilitiesOf(h, &s.Asset) {
		// Skip fixed vulnerabilities and false positives.
		if !vulnerability.State.Exists() {
			continue
		}
		s.levels[vulnmgmt.Level(vulnerability.Severity)-1]++
		// risk.Vulnerable marks an asset with at least one severe vulnerability.
		s.marks.Set(risk.Vulnerable, vulnerability.IsSevere())
		s.marks.Set(risk.Exploitable, vulnerability.Exploited)
		isNeglected := vulnerability.State == vulnmgmt.Open && sn.at.Sub(vulnerability.KnownSince()) > unticketedAfter
		s.marks.Set(risk.VulnUnticketed, vulnerability.IsSevere() && isNeglected)
		// If this is the most urgent vulnerability so far, it goes to the front of remoteAccessVulns.
		insertAt := len(s.remoteAccessVulns)
		isFirst := s.mostUrgent.EnrichedDefinition == nil
		if isFirst || vulnerability.Priority > s.mostUrgent.Priority {
			s.mostUrgent = vulnerability
			insertAt = 0
		}
		if vulnerability.GivesRemoteAccess() {
			s.remoteAccessVulns = slices.Insert(s.remoteAccessVulns, insertAt, risk.Opening{
				ID:      vulnerability.ID(),
				Port:    vulnerability.Port,
				Exposed: vulnerability.Exposed,
			})
		}
	}
}

// addCompromised marks a compromised host. It adds the host if necessary, because a workstation is not normally listed
// as an asset.
func (sn *snapshot) addCompromised(site identity.Site, addr netip.Addr, name string) {
	a := sn.ranking.Assets.At(site, addr)
	key := assetKey{site: site, addr: a.Addr}
	if !addr.IsValid() {
		key.name = name
	}
	sn.addAsset(key, a).marks |= risk.Attacked | risk.Compromised
}

func (svc *Service) addAlerts(ctx context.Context, snap *snapshot) error {
	list, err := svc.cfg.Alerts(ctx, triage.Filter{
		Scope:  triage.Scope(snap.scope),
		From:   snap.at.Add(-alertWindow),
		Levels: []string{"1", "2", "3"},
		// The levels above are critical to medium. These states select the groups that are open, being handled or
		// resolved.
		States: []string{"open", "taken", "handed", "done"},
		Limit:  maxAlertGroups,

		OnlyInMemory: true,
	})
	// The list is incomplete if it has a further page, or if the search marked it as partial.
	snap.partial = list.Next != "" || !list.Partial.IsZero()
	for i := range list.Groups {
		g := &list.Groups[i]
		// Parties returns g.Attacker and g.Victim, or the source and target of the traffic if neither is known. The
		// source need not be the attacker. g.Origin is the site that raised the alerts.
		attackerHost, victimHost := g.Parties()
		affected := snap.find(g.Origin, victimHost)
		source := snap.find(g.Origin, g.Source)
		// The alert belongs to its victim. It belongs to the attacker if the victim is not a known asset, or if the
		// alert shows that the attacking asset is itself compromised.
		attacker := snap.find(g.Origin, attackerHost)
		attackerIsCompromised := attacker != nil && attacker == source && sourceIsCompromised(g)
		if affected == nil || attackerIsCompromised {
			affected = attacker
		}
		// Skip alerts about no known asset, and those that do not describe an attack.
		isAttack := g.Stage != "" || slices.Contains(attackDetectors, g.Detector)
		if affected == nil || !isAttack {
			continue
		}
		affected.alerts = append(affected.alerts, g)
		affected.marks |= risk.Attacked
		// Levels 1 and 2 are critical and high.
		affected.marks.Set(risk.AlertUnclaimed, g.State == triage.StateOpen && g.Level <= 2)
	}
	return err
}

// attackDetectors are the detectors whose alerts count as attacks even without an attack stage. Other detectors report
// things such as a new port or a site that is down.
var attackDetectors = []string{alert.Signature, alert.Intel, alert.Sigma, alert.YARA, alert.Device}

// sourceIsCompromised reports whether the alert's stage implies that the attacker controls its source machine.
func sourceIsCompromised(g *triage.Group) bool {
	return g.Stage == correlate.Control || g.Stage.Broad() == correlate.Movement || g.Stage == correlate.Exfiltration
}

// provesCompromise reports whether an alert group is conclusive evidence that an asset is compromised. g.Proof grades
// that evidence separately for the victim and for the attacker.
func (sn *snapshot) provesCompromise(g *triage.Group, s *assetState) bool {
	return g.Proof.Victim == evidence.Conclusive && sn.find(g.Origin, g.Victim) == s ||
		g.Proof.Attacker == evidence.Conclusive && sn.find(g.Origin, g.Attacker) == s
}

func (svc *Service) addTickets(ctx context.Context, snap *snapshot) error {
	return svc.cfg.Cases.Each(ctx, staffCaller, cases.Filter{Kind: cases.KindTicket, State: "open", Scope: snap.scope},
		func(r *cases.Row) bool {
			if s := snap.find(r.Site, r.Address); s != nil {
				s.marks |= risk.Ticketed
				s.marks.Set(risk.Overdue, r.NextDeadline != nil && r.NextDeadline.State == cases.Overdue)
			}
			return true
		})
}

// markUnwatched marks the assets of the sites that have no source, unless alerts show that something has watched them.
func (svc *Service) markUnwatched(snap *snapshot) error {
	if svc.cfg.ListUnwatched == nil {
		return nil
	}
	sites, err := svc.cfg.ListUnwatched()
	isUnwatched := map[identity.Site]bool{}
	for _, site := range sites {
		isUnwatched[site] = true
	}
	for _, s := range snap.assets {
		if s.marks&(risk.Attacked|risk.Compromised) != 0 {
			delete(isUnwatched, s.site)
		}
	}
	for _, s := range snap.assets {
		s.marks.Set(risk.Unwatched, isUnwatched[s.site])
	}
	return err
}

// evaluateSite finds the attack paths among the assets of one site, and then rates and counts the assets.
func (sn *snapshot) evaluateSite(assets []*assetState) {
	machines := make([]risk.Machine, len(assets))
	for i, s := range assets {
		machines[i] = risk.Machine{Address: s.addr, Marks: s.marks, Openings: s.remoteAccessVulns}
		// Only a discovered machine has known services and clients.
		if s.Machine == nil {
			continue
		}
		for _, openPort := range s.Machine.Services {
			service := risk.Service{Port: openPort.Port}
			for _, client := range openPort.Clients {
				service.Clients = append(service.Clients, sn.ranking.Assets.At(s.site, client).Addr)
			}
			machines[i].Services = append(machines[i].Services, service)
		}
	}
	for _, steps := range risk.Paths(machines) {
		path := make([]hop, len(steps))
		for i, step := range steps {
			path[i] = hop{assetState: assets[step.Machine], Step: step}
			path[i].marks |= risk.Reachable
		}
		sn.paths = append(sn.paths, path)
	}
	// A census counts the site's assets by their combination of marks.
	census := risk.Census{}
	for _, s := range assets {
		census[s.marks]++
		// Weakness is the grade of the asset's vulnerability, and 0 if none is known.
		if f := s.factors(); f.Weakness > 0 {
			s.rating = f.Rate()
		}
	}
	sn.censuses[assets[0].site] = census
}

// factors returns an asset's risk factors, grading its vulnerability from 2 (low) to 5 (critical). A compromised
// machine gets 5 even without a known vulnerability, and one on an attack path at least 3.
func (s *assetState) factors() risk.Factors {
	f := risk.Factors{Threat: s.marks.ThreatGrade()}
	// Value grades the asset's worth in each of these three respects, from 1 to 5.
	f.Confidentiality, f.Integrity, f.Availability = s.Value()
	if level := slices.IndexFunc(s.levels[:], func(n int) bool { return n > 0 }); level >= 0 {
		f.Weakness = 5 - level
	}
	if s.marks.Has(risk.Compromised) {
		f.Weakness = 5
	} else if s.marks.Has(risk.Reachable) {
		f.Weakness = max(f.Weakness, 3)
	}
	return f
}

// vulnerabilities yields the vulnerabilities on all of an asset's addresses.
func (sn *snapshot) vulnerabilities(s *assetState) iter.Seq[vulnmgmt.Ranked] {
	return func(yield func(vulnmgmt.Ranked) bool) {
		for _, h := range s.hosts {
			for vulnerability := range sn.ranking.VulnerabilitiesOf(h, &s.Asset) {
				if !yield(vulnerability) {
					return
				}
			}
		}
	}
}
