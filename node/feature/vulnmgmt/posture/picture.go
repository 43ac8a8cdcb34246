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
	"fengsui/analyze/risk"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
)

// What marks mean. They are the same in a key period, or scores could not be compared.
const (
	alertsOf      = 7 * day
	surveyedFor   = 30 * day
	untendedAfter = 7 * day
)

const groupsMax = 50_000

// staff reads cases for who may read vulnerabilities.
var staff = cases.Caller{Staff: true}

// standing is one asset with all that is known against it.
type standing struct {
	lookup.Asset
	place
	marks    risk.Marks
	levels   [4]int // of its vulnerabilities, critical first
	worst    vulnmgmt.Ranked
	openings []risk.Opening
	sheets   []*vulnmgmt.Host
	alerts   []*triage.Group
	rating   risk.Rating // zero when nothing is known against it
}

// place is where an asset is listed: at an address, or without one under a name.
type place struct {
	site identity.Site
	addr netip.Addr
	name string
}

func (p place) host() string {
	if p.addr.IsValid() {
		return p.addr.String()
	}
	return p.name
}

type hop struct {
	*standing
	risk.Step
}

type picture struct {
	scope     string
	at, until time.Time
	partial   bool              // alerts are missing
	ranking   *vulnmgmt.Ranking // has met every flaw, and so is only read
	assets    []*standing       // the greatest risk first
	byPlace   map[place]*standing
	paths     [][]hop
	censuses  censuses
}

// A picture of so many assets takes long enough to be shown again for a while.
const (
	large    = 10_000
	largeFor = 30 * time.Second
)

func (d *Service) picture(ctx context.Context, scope string) (*picture, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if p := d.last; p != nil && p.scope == scope && time.Now().Before(p.until) {
		return p, nil
	}
	p, err := d.draw(ctx, scope)
	if err == nil && len(p.assets) >= large {
		p.until, d.last = time.Now().Add(largeFor), p
	}
	return p, err
}

func (d *Service) draw(ctx context.Context, scope string) (*picture, error) {
	tree, errTree := d.cfg.Cases.Tree()
	g, err := d.cfg.Weaknesses.Ranking(scope)
	if err := errors.Join(errTree, err); err != nil {
		return nil, err
	}
	p := &picture{scope: scope, at: time.Now().UTC(), ranking: g, byPlace: make(map[place]*standing, len(g.Hosts)), censuses: censuses{}}
	for _, site := range tree.Sites {
		if d.cfg.Covers(scope, site) {
			for a := range g.Assets.All(site) {
				p.enter(place{site: site, addr: a.Addr}, a)
			}
		}
	}
	for _, h := range g.Hosts {
		if !h.IsBlank() {
			p.addWeaknesses(h)
		}
	}
	if len(p.assets) == 0 {
		return p, nil
	}
	if err := errors.Join(d.addAlerts(ctx, p), d.addTickets(ctx, p)); err != nil {
		return nil, err
	}
	slices.SortFunc(p.assets, func(a, b *standing) int { return a.compare(b.place) })
	for rest := p.assets; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(s *standing) bool { return s.site != rest[0].site })
		if n < 0 {
			n = len(rest)
		}
		p.judge(rest[:n])
		rest = rest[n:]
	}
	slices.SortFunc(p.assets, func(a, b *standing) int {
		if order := cmp.Or(b.rating.Risk.Value-a.rating.Risk.Value, b.worst.Priority-a.worst.Priority); order != 0 {
			return order
		}
		return a.compare(b.place)
	})
	return p, nil
}

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.site, q.site), p.addr.Compare(q.addr), cmp.Compare(p.name, q.name))
}

func (p *picture) enter(at place, a lookup.Asset) *standing {
	if s := p.byPlace[at]; s != nil {
		return s
	}
	s := &standing{Asset: a, place: at}
	s.marks.Set(risk.Important, a.Important())
	s.marks.Set(risk.Exposed, a.Exposed(0))
	s.marks.Set(risk.Unregistered, a.Entry == nil && at.addr.IsValid()) // the directory takes no names
	s.marks.Set(risk.Unowned, a.Entry != nil && a.Entry.Unit == "")
	s.marks.Set(risk.HoldsData, a.Entry != nil && len(a.Entry.Data) > 0)
	p.byPlace[at], p.assets = s, append(p.assets, s)
	return s
}

// find returns the asset at an address or name; nil when there is none.
func (p *picture) find(site identity.Site, host string) *standing {
	if addr, err := netip.ParseAddr(host); err == nil {
		return p.byPlace[place{site: site, addr: p.ranking.Assets.At(site, addr).Addr}]
	}
	return p.byPlace[place{site: site, name: host}]
}

func (p *picture) addWeaknesses(h *vulnmgmt.Host) {
	a := p.ranking.Assets.At(h.Site, h.Addr)
	at := place{site: h.Site, addr: a.Addr}
	if !h.Addr.IsValid() {
		at.name = h.Host
	}
	s := p.enter(at, a)
	s.sheets = append(s.sheets, h)
	s.marks.Set(risk.Surveyed, p.at.Sub(h.Surveyed) < surveyedFor)
	for w := range p.ranking.Of(h, &s.Asset) {
		if !w.State.Exists() {
			continue
		}
		s.levels[vulnmgmt.Level(w.Severity)-1]++
		first, _ := w.Span()
		s.marks.Set(risk.Weak, w.IsSevere())
		s.marks.Set(risk.Exploitable, w.Exploited)
		s.marks.Set(risk.Untended, w.IsSevere() && w.State == vulnmgmt.Open && p.at.Sub(first) > untendedAfter)
		where := len(s.openings)
		if s.worst.EnrichedDefinition == nil || w.Priority > s.worst.Priority {
			s.worst, where = w, 0
		}
		if w.GivesRemoteAccess() {
			s.openings = slices.Insert(s.openings, where, risk.Opening{ID: w.ID(), Port: w.Port, Exposed: w.Exposed})
		}
	}
}

func (d *Service) addAlerts(ctx context.Context, p *picture) error {
	list, err := d.cfg.Alerts(ctx, triage.Filter{
		Scope: triage.Scope(p.scope), From: p.at.Add(-alertsOf), Levels: []string{"1", "2", "3"}, States: []string{"open", "taken", "handed", "done"}, Limit: groupsMax,
	})
	p.partial = list.Next != "" || !list.Partial.IsZero()
	for i := range list.Groups {
		g := &list.Groups[i]
		from, to := g.Parties()
		s, source := p.find(g.Origin, to), p.find(g.Origin, g.Source)
		if attacker := p.find(g.Origin, from); s == nil || attacker != nil && attacker == source && actsItself(g) {
			s = attacker
		}
		if s == nil || g.Stage == "" && !slices.Contains(seeAttacks, g.Detector) {
			continue
		}
		s.alerts, s.marks = append(s.alerts, g), s.marks|risk.Attacked
		s.marks.Set(risk.Unanswered, g.State == triage.StateOpen && g.Level <= 2)
		s.marks.Set(risk.Fallen, breach(g, s == source) && g.State != triage.StateDone)
	}
	return err
}

// seeAttacks are the detectors whose alerts are attacks though they name no stage. Others tell of a new port, or of a site that is down.
var seeAttacks = []string{alert.Signature, alert.Intel, alert.Sigma, alert.YARA}

// actsItself tells that the machine in the attacker's hands is the alert's source.
func actsItself(g *triage.Group) bool {
	return g.Stage == correlate.Control || g.Stage == correlate.Movement || g.Stage == correlate.Exfiltration
}

// breach tells that an alert shows the attacker inside one of its ends. A resolver that is asked for a bad name has not fallen.
func breach(g *triage.Group, source bool) bool {
	return g.Level <= 2 && (g.Stage == correlate.Execution || g.Stage == correlate.Foothold || actsItself(g) && source)
}

func (d *Service) addTickets(ctx context.Context, p *picture) error {
	return d.cfg.Cases.Each(ctx, staff, cases.Filter{Kind: cases.KindTicket, State: "open", Scope: p.scope}, func(r *cases.Row) bool {
		if s := p.find(r.Site, r.Address); s != nil {
			s.marks |= risk.Ticketed
			s.marks.Set(risk.Overdue, r.Urgent != nil && r.Urgent.State == cases.Overdue)
		}
		return true
	})
}

// judge finds the paths among the assets of one site, and then rates and counts them.
func (p *picture) judge(assets []*standing) {
	machines := make([]risk.Machine, len(assets))
	for i, s := range assets {
		machines[i] = risk.Machine{Address: s.addr, Marks: s.marks, Openings: s.openings}
		if s.Machine == nil {
			continue
		}
		for _, open := range s.Machine.Services {
			service := risk.Service{Port: open.Port}
			for _, client := range open.Clients {
				service.Clients = append(service.Clients, p.ranking.Assets.At(s.site, client).Addr)
			}
			machines[i].Services = append(machines[i].Services, service)
		}
	}
	for _, steps := range risk.Paths(machines) {
		path := make([]hop, len(steps))
		for i, step := range steps {
			path[i] = hop{assets[step.Machine], step}
			path[i].marks |= risk.Reachable
		}
		p.paths = append(p.paths, path)
	}
	census := risk.Census{}
	for _, s := range assets {
		census[s.marks]++
		if f := s.factors(); f.Weakness > 0 {
			s.rating = f.Rate()
		}
	}
	p.censuses[assets[0].site] = census
}

// factors grades a vulnerability from 2 (low) to 5 (critical). A machine that has fallen has the worst, known or not; one on a path at least a medium one.
func (s *standing) factors() risk.Factors {
	f := risk.Factors{Threat: s.marks.Threat()}
	f.Confidentiality, f.Integrity, f.Availability = s.Value()
	if level := slices.IndexFunc(s.levels[:], func(n int) bool { return n > 0 }); level >= 0 {
		f.Weakness = 5 - level
	}
	if s.marks.Has(risk.Fallen) {
		f.Weakness = 5
	} else if s.marks.Has(risk.Reachable) {
		f.Weakness = max(f.Weakness, 3)
	}
	return f
}

// weaknesses yields all of an asset's, on whichever of its addresses.
func (p *picture) weaknesses(s *standing) iter.Seq[vulnmgmt.Ranked] {
	return func(yield func(vulnmgmt.Ranked) bool) {
		for _, h := range s.sheets {
			for w := range p.ranking.Of(h, &s.Asset) {
				if !yield(w) {
					return
				}
			}
		}
	}
}
