package node

import (
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/federation/topology"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/monitor"
	"fengsui/node/soc/triage"
	"fengsui/node/steer"
)

// openSteering makes what changes the tree's shape, and what follows it.
func (t *tree) openSteering() {
	n := t.n
	log := n.log.With("part", "topology")
	t.helm = &steer.Helm{
		Site: n.site, Top: n.cred.Root().Site(), Ledger: n.table(tableRegister), Register: t.register, Signer: signer{n.cred}, Roots: n.cred.Trust,
		Self: t.self, Leads: n.mesh.cluster.IsLeader, Heard: t.toldBelow, Settle: n.settle, Logger: log,
	}
	t.pilot = &steer.Pilot{
		Site: n.site, Tree: &n.lineage, Knock: t.knock, Logger: log,
		Home:  func() identity.Site { return identity.Site(n.home().GetSite()) },
		Heard: func() time.Time { return t.up.heartbeat().Last },
	}
	t.serve(link.KindChart, t.register.ServeChart)
	n.health.Add("topology", t.check)
	n.addNumber(monitor.Gauge, "fengsui_clocks_off", "Links below this site whose two clocks are too far apart.", func() uint64 {
		_, count := t.clocksOff()
		return uint64(count)
	})
}

func (t *tree) knock(ctx context.Context, at identity.Site) error {
	s, err := uplink.Call(ctx, t.n.mesh.link, t.n.find(at), link.KindChart)
	if err != nil {
		return err
	}
	return t.register.Knock(ctx, s)
}

// askAbove opens a stream for a certificate to the parent, from any node of the site.
func (t *tree) askAbove(ctx context.Context) (net.Conn, error) {
	s, err := uplink.Call(ctx, t.n.mesh.link, t.n.find(identity.Site(t.n.parent().GetSite())), link.KindRenew)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// find says where a site above is: as the configuration insists, else as the ledger remembers.
func (n *Node) find(site identity.Site) uplink.Parent {
	given, known := n.live.Load().Parent.Of(site.String()), n.lineage.Chart().Station(site).Addrs
	if home := n.home(); home.GetSite() == site.String() {
		given, known = slices.Concat(n.live.Load().Parent.Via, given), append(addresses(home), known...)
	}
	if len(given) == 0 {
		for _, addr := range known {
			if !slices.Contains(given, addr) {
				given = append(given, addr)
			}
		}
	}
	return uplink.Parent{Site: site, Addrs: given}
}

// parent is the site that commands this one; nil at the root.
func (n *Node) parent() *wire.Parent {
	home := n.home()
	if moved := n.lineage.Chart().Place(n.site).Parent.String(); moved != "" && moved != home.GetSite() {
		return &wire.Parent{Site: moved}
	}
	return home
}

// withEachChart begins a loop anew with each chart: its sessions decide once what concerns the peer.
func (t *tree) withEachChart(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		for ctx.Err() == nil && err == nil {
			era, cancel := t.n.lineage.Bind(ctx)
			err = run(era)
			cancel()
		}
		return err
	}
}

// refusal says why this site takes none that the topmost would send it.
func (n *Node) refusal() string {
	switch {
	case n.cfg.Probe:
		return "it is a probe"
	case !n.cfg.Adopt:
		return "its configuration says adopt: false"
	}
	return ""
}

// count adds the site's books to what it says of itself.
func (n *Node) count(s *wire.SiteState, chart *topology.Chart, lanes []*journal.LaneState) {
	leaving := slices.DeleteFunc(chart.Sites(), func(site identity.Site) bool { return chart.Place(site).Former != n.site })
	for _, l := range lanes {
		if s.Parent != "" && l.Pending() > 0 {
			s.Backlog += l.Pending()
			for _, site := range leaving {
				if chart.Carries(site, l.Origin) && !slices.Contains(s.Owes, site.String()) {
					s.Owes = append(s.Owes, site.String())
				}
			}
		}
		if l.Origin != n.site {
			continue
		}
		if len(s.Counts) == 0 || s.Counts[len(s.Counts)-1].Class != l.Class {
			s.Counts = append(s.Counts, &wire.ClassCount{Class: l.Class})
		}
		c := s.Counts[len(s.Counts)-1]
		c.Produced += l.Produced()
		c.Delivered += l.Delivered()
		c.Shed += l.Shed
	}
}

// Topology is the own site and everything below it.
func (p nodePort) Topology(context.Context) (api.TopologySite, error) { return p.n.tree.view() }

func (t *tree) view() (api.TopologySite, error) {
	sum, err := t.subtree()
	return steer.View(t.n.site.String(), sum.GetSites(), t.n.lineage.Chart()), err
}

func (t *tree) clocksOff() (string, int) {
	view, _ := t.view() // a ledger that cannot be read is told of elsewhere
	return steer.ClocksOff(view)
}

func (n *Node) clocks() triage.Clocks {
	view, _ := n.tree.view() // as above
	return steer.Ahead(view)
}

func (t *tree) check(context.Context) (monitor.State, string) {
	if err := t.helm.Fault(); err != nil {
		return monitor.Degraded, err.Error()
	}
	if way := t.pilot.Way(); t.n.mesh.cluster.IsLeader() && (way.Role == topology.Backup || way.Role == topology.Direct) {
		return monitor.Degraded, fmt.Sprintf("%s does not answer: the line is held at %s (%s)", t.n.parent().GetSite(), way.Site, way.Role)
	}
	view, _ := t.view() // a ledger that cannot be read is told of elsewhere
	for s := range view.All() {
		if s.TooOld {
			return monitor.Degraded, fmt.Sprintf("%s runs release %s, which is too old to deliver its alerts: upgrade it", s.Site, register.FirstRelease)
		}
	}
	if named, count := steer.ClocksOff(view); count > 0 {
		return monitor.Degraded, fmt.Sprintf("clocks that are off: %d (%s): is NTP running there?", count, named)
	}
	return monitor.OK, ""
}

type treePort struct{ *steer.Helm }

// Steer commits an order.
func (p treePort) Steer(ctx context.Context, o topology.Order) (topology.Chart, error) {
	c, err := p.Helm.Steer(ctx, o)
	return c, problem(err)
}

// Export returns the signed chart.
func (p treePort) Export() (api.SignedChart, error) {
	text, err := p.Helm.Export()
	return api.SignedChart{PEM: text}, problem(err)
}

// Import takes one.
func (p treePort) Import(ctx context.Context, signed api.SignedChart) (topology.Chart, error) {
	c, err := p.Helm.Import(ctx, signed.PEM)
	return c, problem(err)
}

// self is what this site says of itself.
func (t *tree) self() *wire.SiteState {
	n := t.n
	chart, certificate := n.lineage.Chart(), n.cred.SiteCertificate()
	key := certificate.PublicKey().Fingerprint()
	s := &wire.SiteState{
		Site: n.site.String(), Name: n.siteName(), Version: n.opt.Version, Since: n.started.UnixNano(), Key: key[:], Certified: certificate.NotBefore().Unix(),
		Chart: chart.Number(), Probe: n.cfg.Probe, Refuses: n.refusal(), Trouble: t.pilot.Trouble(),
	}
	leader, _ := n.mesh.cluster.Leader()
	for _, srv := range n.mesh.cluster.Servers() {
		addr, err := n.mesh.addrOf(srv.Node)
		if err != nil {
			addr = srv.Address
		}
		node := &wire.NodeState{Node: srv.Node, Address: addr, Alive: n.mesh.alive(srv.Node), Leader: srv.Node == leader}
		if v := n.metaOf(srv.Node).Version; v != s.Version {
			node.Version = v
		}
		s.Nodes = append(s.Nodes, node)
	}
	if s.Parent = t.pilot.Way().Site.String(); s.Parent != "" {
		st := t.up.state()
		s.Online, s.Since = st.Connected, st.Since.UnixNano()
	}
	if offset, known := t.up.offset(); known {
		s.Offset = new(-offset.Nanoseconds())
	}
	_ = n.table(tableJournal).View(func(b *bbolt.Bucket) error {
		lanes, err := journal.Lanes(b, 0)
		n.count(s, chart, lanes)
		return err
	})
	return s
}

// home is the site's record of the parent at which it enrolled; nil at the root. Before the ledger holds it, the enrolment does.
func (n *Node) home() *wire.Parent {
	var p *wire.Parent
	_ = n.table(tableRegister).View(func(b *bbolt.Bucket) (err error) {
		p, err = register.ParentOf(b)
		return err
	})
	if p != nil {
		return p
	}
	first := n.cred.Member.Parent
	if first == nil {
		return nil
	}
	p = &wire.Parent{Site: first.Site.String(), Since: time.Now().UnixNano()}
	for i, a := range first.Addrs {
		p.Nodes = append(p.Nodes, &wire.NodeAddress{Node: fmt.Sprintf("address-%d", i+1), Address: a})
	}
	if f, err := gmcrypto.ParseFingerprint(first.RootFingerprint); err == nil {
		p.RootFingerprint = f[:]
	}
	return p
}
