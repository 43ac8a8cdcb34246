package tree

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/federation/topology"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/reparent"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/schema"
)

// openTopologyControl creates the planner and the parent selector. Sites form a tree, and the topology document says
// where each site belongs in it. The planner changes that document. The selector follows the document to choose the
// target of the uplink, which is this site's connection upward.
func (t *Tree) openTopologyControl() {
	log := t.Log.With("part", "topology")
	// Register is the service that enrols child sites and tracks their state. Top is the site at the root of the tree.
	// Trust.Present gives the current root certificates, without the former ones. ChildrenReported reports whether the
	// children have had time to report their state since this node started.
	t.Planner = &reparent.Planner{
		Site:             t.Site,
		Top:              t.Cred.Root().Site(),
		Ledger:           t.Table(schema.TableRegister),
		Register:         t.Register,
		Signer:           t.Signer(),
		Roots:            t.Cred.Trust.Present(),
		Self:             t.ownState,
		View:             t.View,
		DirectRoutes:     t.Config.DirectRoutes,
		Jobs:             t.Jobs,
		ChildrenReported: t.childrenReported,
		WaitApplied:      t.WaitApplied,
		Logger:           log,
	}
	t.selector = &reparent.ParentSelector{
		Site: t.Site, Tree: &t.Lineage, Probe: t.testUplink, Logger: log,
		EnrolledParent: func() identity.Site { return identity.Site(t.Enrolment().GetSite()) },
		LastHeartbeat:  t.lastHeartbeat,
	}
	t.routeTester = &reparent.RouteTester{Site: t.Site, Tree: &t.Lineage, Probe: t.probeDirectRoute}
	t.Serve(link.KindTopology, t.Register.ServeTopology)
	t.Health.Add("topology", t.checkTopology)
	t.Health.AddProblems(sitehealth.DirectRoute, t.checkDirectRoute)
	t.Gauge("fengsui_clocks_off", "Links below this site whose two clocks are too far apart.", func() uint64 {
		_, count := t.skewedClocks()
		return uint64(count)
	})
}

// lastHeartbeat returns the time from which the parent counts as silent. On a slow path that is some round trips after
// its last answer, because the repair of a lost packet takes that long.
func (t *Tree) lastHeartbeat() time.Time {
	const roundTrips, maxAllowance = 4, 15 * time.Second
	state := t.Up.heartbeat()
	return state.Last.Add(min(roundTrips*state.RoundTrip, maxAllowance))
}

// testUplink checks whether the uplink could go to the given site.
func (t *Tree) testUplink(ctx context.Context, site identity.Site) error {
	s, err := uplink.Call(ctx, t.mesh.Link, t.locateAncestor(site), link.KindTopology)
	if err != nil {
		return err
	}
	return t.Register.CheckUplink(ctx, s)
}

// OpenRenewalStream opens a certificate renewal stream to the parent, from any node of the site.
func (t *Tree) OpenRenewalStream(ctx context.Context) (net.Conn, error) {
	if t.SendsFiles() {
		return nil, errNoConnection
	}
	s, err := uplink.Call(ctx, t.mesh.Link, t.locateAncestor(identity.Site(t.Parent().GetSite())), link.KindRenew)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// locateAncestor returns the addresses of a site above this one. Addresses in the configuration take precedence. Only
// if there are none does it use the recorded addresses, without duplicates.
func (t *Tree) locateAncestor(site identity.Site) uplink.Parent {
	addrs := t.Live.Load().Parent.AddressesOf(site.String())
	// Lineage holds the topology document. Station returns the document's record of a site's addresses and key.
	recordedAddrs := t.Lineage.Document().Station(site).Addrs
	// The parent at which this site enrolled has further addresses. Those in Via are configured, and those from the
	// enrolment are recorded.
	if enrolledParent := t.Enrolment(); enrolledParent.GetSite() == site.String() {
		addrs = slices.Concat(t.Live.Load().Parent.Via, addrs)
		recordedAddrs = append(nodeAddressesOf(enrolledParent), recordedAddrs...)
		// Joined is set if this site existed before it joined its parent. A ledger (the site's replicated state) that
		// was restored from a backup may then hold only outdated addresses. Add those in the node's credentials.
		if m := t.Cred.Member; m.Joined != nil {
			recordedAddrs = append(recordedAddrs, m.Parent.Addrs...)
		}
	}
	if len(addrs) == 0 {
		for _, addr := range slices.Concat(t.extraAddresses(site), recordedAddrs) {
			if !slices.Contains(addrs, addr) {
				addrs = append(addrs, addr)
			}
		}
	}
	return uplink.Parent{Site: site, Addrs: addrs}
}

// restartOnTopologyChange returns a function that calls run, and restarts it whenever the topology document changes.
// This is needed because each session that run opens decides only once which policies apply to its peer.
func (t *Tree) restartOnTopologyChange(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		for ctx.Err() == nil && err == nil {
			// Lineage holds the topology document. Bind returns a context that is cancelled when the document is
			// replaced.
			runCtx, cancel := t.Lineage.Bind(ctx)
			err = run(runCtx)
			cancel()
		}
		return err
	}
}

// adoptionRefusal returns the reason why this site cannot adopt children, or "" if it can. To adopt is to accept a
// child that the top site moves here from another parent. A probe is a site of one node that can have no children.
func (t *Tree) adoptionRefusal() string {
	switch {
	case t.Config.Probe:
		return "it is a probe"
	case !t.Config.Adopt:
		return "its configuration says adopt: false"
	}
	return ""
}

// addRecordCounts adds record counts to the state that this site reports. Each stream holds the records of one class
// that come from one site, its origin.
//
// Backlog counts the records that the parent has not received yet. Counts has this site's own produced, delivered and
// discarded (Shed) records, by class. Owes lists the former children whose records this site has yet to forward.
func (t *Tree) addRecordCounts(state *wire.SiteState, topo *topology.Document, streams []*journal.StreamState) {
	// A former child has been moved to another parent. Its entry in the document names this site as its previous parent
	// (Former).
	formerChildren := slices.DeleteFunc(topo.Sites(), func(site identity.Site) bool {
		return topo.Place(site).Former != t.Site
	})
	for _, stream := range streams {
		if state.Parent != "" && stream.Pending() > 0 {
			state.Backlog += stream.Pending()
			for _, site := range formerChildren {
				// Carries reports whether the stream's records may have come through the former child.
				if topo.Carries(site, stream.Origin) && !slices.Contains(state.Owes, site.String()) {
					state.Owes = append(state.Owes, site.String())
				}
			}
		}
		if stream.Origin != t.Site {
			continue
		}
		// Consecutive streams of the same class share one entry.
		if len(state.Counts) == 0 || state.Counts[len(state.Counts)-1].Class != stream.Class {
			state.Counts = append(state.Counts, &wire.ClassCount{Class: stream.Class})
		}
		c := state.Counts[len(state.Counts)-1]
		c.Produced += stream.Produced()
		c.Delivered += stream.Delivered()
		c.Shed += stream.Shed
	}
}

// Topology returns this site and all sites below it.
func (t *Tree) Topology(context.Context) (api.TopologySite, error) { return t.View() }

// View returns this site and all sites below it as a tree.
func (t *Tree) View() (api.TopologySite, error) {
	summary, err := t.Subtree()
	view := reparent.View(t.Site.String(), summary.GetSites(), t.Lineage.Document())
	t.addFileLinks(&view)
	if t.isLedgerStuck() {
		t.doubtUnseenLinks(&view)
	}
	return view, err
}

// doubtUnseenLinks makes unknown what only the ledger calls online. Another node may hold the session, or none.
func (t *Tree) doubtUnseenLinks(view *api.TopologySite) {
	var doubt func(site *api.TopologySite)
	doubt = func(site *api.TopologySite) {
		if site.IsReachable() {
			site.Link = "unknown"
		}
		for i := range site.Children {
			doubt(&site.Children[i])
		}
	}
	for i := range view.Children {
		child := &view.Children[i]
		if !child.ThirdParty && !t.Register.HasSession(identity.Site(child.Site)) {
			doubt(child)
		}
	}
}

// FindSiteCodes returns the codes of the sites in the view that have a name, in any case.
func (t *Tree) FindSiteCodes(name string) (codes []string) {
	view, _ := t.View() // an unreadable ledger is reported elsewhere
	for site := range view.All() {
		if strings.EqualFold(site.Name, name) {
			codes = append(codes, site.Site)
		}
	}
	return codes
}

// ViewProblems is like View, but adds the problems that the sites do not report themselves.
func (t *Tree) ViewProblems(ctx context.Context) (api.TopologySite, error) {
	root, err := t.View()
	if err != nil {
		return root, err
	}
	differences, err := t.Hooks.PolicyDifferences(ctx)
	return sitehealth.AddProblems(t.AddRouteProblems(root), differences), err
}

// skewedClocks finds the sites below whose clock differs too much from their parent's. It returns a description of the
// first few, and the number of all of them.
func (t *Tree) skewedClocks() (string, int) {
	view, _ := t.View() // an unreadable ledger is reported elsewhere
	return reparent.ClocksOff(view)
}

func (t *Tree) checkTopology(context.Context) (telemetry.State, string) {
	if err := t.Planner.Check(); err != nil {
		return telemetry.Degraded, err.Error()
	}
	// Current returns the uplink's current route. The roles Backup and Direct mean that the regular parent is
	// unreachable, and that the uplink has failed over to a backup parent or to the top site. The message calls the
	// uplink "the line".
	if route := t.selector.Current(); t.Cluster.IsLeader() &&
		(route.Role == topology.Backup || route.Role == topology.Direct) {
		return telemetry.Degraded, fmt.Sprintf("%s does not answer: the line is held at %s (%s)", t.Parent().GetSite(),
			route.Site, route.Role)
	}
	if err := t.CheckReleasesBelow(); err != nil {
		return telemetry.Degraded, err.Error()
	}
	if siteNames, count := t.skewedClocks(); count > 0 {
		return telemetry.Degraded, fmt.Sprintf("clocks that are off: %d (%s): is NTP running there?", count, siteNames)
	}
	return telemetry.OK, ""
}

// Steering lets the API change the shape of the tree. It wraps the planner, and converts the planner's errors to API
// errors.
type Steering struct{ *reparent.Planner }

// IssueOrder commits an operator's request (an Order) to change the tree, such as to move a site below another parent.
// It returns the resulting topology document.
func (s Steering) IssueOrder(ctx context.Context, o topology.Order) (topology.Document, error) {
	document, err := s.Planner.ApplyOrder(ctx, o)
	return document, api.LedgerProblem(err)
}

// Export returns the signed topology document.
func (s Steering) Export() (api.SignedTopology, error) {
	text, err := s.Planner.Export()
	return api.SignedTopology{PEM: text}, api.LedgerProblem(err)
}

// Import commits a signed topology document.
func (s Steering) Import(ctx context.Context, signed api.SignedTopology) (topology.Document, error) {
	document, err := s.Planner.Import(ctx, signed.PEM)
	return document, api.LedgerProblem(err)
}

// Steering returns the planner, with its errors converted for the API.
func (t *Tree) Steering() Steering { return Steering{t.Planner} }
