package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"slices"
	"strconv"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/federation/ledger"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/monitor"
	"fengsui/node/once"
	"fengsui/node/soc/situation"
)

// settleBudget is how long a call that wrote waits for this node's own state to hold it.
const settleBudget = 5 * time.Second

// ports joins the local API with the parts it shows and moves.
func (n *Node) ports() api.Ports {
	return api.Ports{
		Tree:      treePort{n.tree.helm},
		SelfTest:  n.selfTester().Run,
		Upload:    n.sensor.Upload,
		Triage:    n.triage,
		Cases:     api.CasesPort{Engine: n.cases, Caller: n.caseCaller},
		Linkage:   n.hands.linkage,
		Decoys:    n.hands.decoys,
		Risk:      n.risk,
		Papers:    papersPort{n},
		Reports:   n.reports,
		Specimens: n.specimens,
		Data:      n.data,
		Situation: situation.New(n.records.Sweep().Next),
		Node:      nodePort{n}, Sites: sitesPort{n}, Policies: policiesPort{n}, Alerts: n.records, Query: queryPort{n}, Replays: n.sensor, Books: booksPort{n}, Backups: backupPort{n},
		Business: businessPort{n}, Websites: n.websites,
		Evidence: evidencePort{n}, People: n.people, Saved: savedPort{n}, Intel: n.intel, Site: n.siteName(), Root: n.proofs.Root, Metrics: n.metrics.Handler(),
		Audit: booksPort{n}, Recorder: n.recorder, Requests: n.requests(), Rescued: n.rescued,
		SM2: n.proofs, Directories: n.cfg.Console.Directories, Reload: n.reload, Releases: n.releases,
		Settings: settingsPort{n.settings, n},
		Hosts:    n.hosts,
		Office:   n.office,
		Assets:   n.assets, Clouds: n.clouds,
		Updates:  n.updates,
		Rollouts: n.rollouts(), Questions: queryPort{n},
		Builtin: n.detect.builtin, Editing: n.editor(), Trials: n.detect.bench, Doctor: n.doctor, Feeds: n.feeds.Feeds, Platforms: n.foreign,
	}
}

// problem turns what the rooms below say into what a caller of the API can act on.
func problem(err error) error {
	var readOnly *ledger.ReadOnly
	if errors.As(err, &readOnly) {
		return api.Problemf(api.CodeNoQuorum, "wait, or look at: fengsui node status", "%v", readOnly)
	}
	var code *wire.Error
	if !errors.As(err, &code) || errors.Is(err, once.ErrDone) || errors.Is(err, once.ErrUnsure) { // the API has words for these
		return err
	}
	if errors.Is(err, cluster.ErrLowSpace) {
		return api.Problemf(api.CodeUnavailable, "make room on the disk of the site's leader; nothing accepted is lost", "%v", err)
	}
	switch code.Code {
	case wire.CodeUnavailable, wire.CodeBusy:
		return api.Problemf(api.CodeNoQuorum, "the site has no leader or no majority now: wait, or look at: fengsui node status", "%v", err)
	case wire.CodeNotFound:
		return api.Problemf(api.CodeNotFound, "", "%v", err)
	case wire.CodeMalformed, wire.CodeQuery, wire.CodeTooLarge:
		return api.Problemf(api.CodeBadRequest, "", "%v", err)
	case wire.CodeConflict, wire.CodeNameTaken, wire.CodeStaleVersion:
		return api.Problemf(api.CodeConflict, "", "%v", err)
	case wire.CodeOutOfScope, wire.CodeForbidden, wire.CodeRevoked, wire.CodeRejected, wire.CodeIssuer:
		return api.Problemf(api.CodeRefused, "", "%v", err)
	case wire.CodeDeadline:
		return api.Problemf(api.CodeTimeout, "", "%v", err)
	}
	return err
}

type nodePort struct{ n *Node }

// Status says what the node says about itself.
func (p nodePort) Status(ctx context.Context) (api.Status, error) {
	n := p.n
	c := n.cred.Certificate()
	in := n.intake.Stats()
	out := api.Status{
		Version: n.opt.Version, Site: n.site.String(), SiteName: n.siteName(), Node: n.cfg.Node, State: "running", Started: n.started, PID: os.Getpid(),
		Listen: n.mesh.link.Addr().String(), Advertise: n.mesh.link.Advertise(), Cluster: n.clusterStatus(), Parent: n.parentStatus(),
		Capture: n.sensor.Sources(), Inputs: n.inputsStatus(), Detection: n.detect.status(),
		Pipeline: api.PipelineStatus{Queued: in.Queued, Spooled: in.Spooled + n.oldSpool.Waiting(), Exposed: in.Exposed, Committed: in.Committed, Shed: in.Shed},
		Certificate: api.Certificate{
			Fingerprint: c.Fingerprint().String(), NotBefore: c.NotBefore(), NotAfter: c.NotAfter(), RenewAt: n.cred.RenewAt(),
		},
		Roots: rootsStatus(n.cred.Roots()),
	}
	if n.console != nil {
		out.Console = n.console.URL()
	}
	out.Load, out.Evidence, out.History, out.Events = n.loadStatus(), n.evidenceStatus(), n.historyStatus(), n.eventsStatus()
	out.Share, out.BlindSpots = n.shareStatus(), n.blindSpots(ctx)
	out.Pipeline.Alerts, out.Pipeline.Records = n.sensor.Counts()
	out.Pipeline.Folded = out.Pipeline.Alerts - min(out.Pipeline.Alerts, out.Pipeline.Records)
	if !out.Cluster.Quorum { // for a moment at every start and change of leader; if it lasts, there is a reason
		out.State = "read-only"
	}
	if why := readOnly(n.mesh.cluster.ReadOnly(), in); why != "" {
		out.State, out.ReadOnly = "read-only", why
	}
	out.Restarts = n.restarts()
	out.Keys, out.Halted = n.tree.keys.Fault(), n.halted()
	if r := n.mesh.link.Revoked(); r != nil && (r.By == n.site || r.By.String() == n.parent().GetSite()) {
		out.Revoked = fmt.Sprintf("%s does not let this node in since %s", r.By, r.At.Format(time.DateTime))
	}
	return out, nil
}

func (n *Node) clusterStatus() api.ClusterStatus {
	leader, ok := n.mesh.cluster.Leader()
	index, term := n.mesh.state.Applied()
	out := api.ClusterStatus{Leader: leader, IsLeader: n.mesh.cluster.IsLeader(), Quorum: ok, Index: index, Term: term, Nodes: []api.NodeStatus{}}
	for _, s := range n.mesh.cluster.Servers() {
		out.Nodes = append(out.Nodes, api.NodeStatus{Name: s.Node, Addr: s.Address, Voter: s.Voter, Alive: n.mesh.alive(s.Node), Leader: ok && s.Node == leader})
	}
	slices.SortFunc(out.Nodes, func(a, b api.NodeStatus) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

func (n *Node) parentStatus() *api.ParentStatus {
	p := n.tree.uplinkParent()
	if p.Site == "" {
		return nil
	}
	st := n.tree.up.state()
	leader, _ := n.mesh.cluster.Leader()
	out := &api.ParentStatus{Site: p.Site.String(), Connected: st.Connected, Holder: leader, Addr: st.Addr, Since: st.Since, Addrs: p.Addrs, Waits: n.tree.up.waits()}
	if st.Err != nil {
		out.Error = st.Err.Error()
	}
	if errors.Is(st.Err, link.ErrRefused) { // it does not say why; a certificate is good only between two times
		out.Error += " (this clock says " + time.Now().Format(time.DateTime+" MST") + ": a clock that is wrong, here or there, is a common reason)"
	}
	if beat := n.tree.up.heartbeat(); st.Connected && !beat.Connected { // a line on which the parent takes nothing is none
		out.Connected, out.Since, out.Error = false, beat.Since, "it answers at "+st.Addr+" and takes nothing from this site yet"
		if out.Since.IsZero() {
			out.Since = st.Since
		}
		if errors.Is(beat.Err, link.ErrKindUnknown) {
			out.Error += ": it runs release " + register.FirstRelease + ", which is too old for this one, " + n.opt.Version + ": upgrade it; alerts wait here"
		} else if beat.Err != nil {
			out.Error += ": " + beat.Err.Error()
		}
	}
	if leader != n.cfg.Node {
		out.CutSince, _ = time.Parse(time.RFC3339, n.metaOf(leader).Cut) // no time: not cut
	} else if !out.Connected {
		out.CutSince = out.Since
	}
	return out
}

// Health asks all parts how they are.
func (p nodePort) Health(ctx context.Context) (api.Health, error) {
	words := map[monitor.State]string{monitor.OK: "ok", monitor.Degraded: "degraded", monitor.Failing: "failing"}
	r := p.n.health.Report(ctx)
	out := api.Health{Status: words[r.State], Checks: []api.HealthCheck{}, BlindSpots: p.n.blindSpots(ctx)}
	for _, f := range r.Findings {
		out.Checks = append(out.Checks, api.HealthCheck{Name: f.Name, Status: words[f.State], Detail: f.Detail})
	}
	return out, nil
}

// Enforcement tells what the block lists do on this node.
func (p nodePort) Enforcement(context.Context) (api.Enforcement, error) {
	return p.n.detect.enforcement(), nil
}

// Balance returns the accounts.
func (p nodePort) Balance(context.Context) (api.Balances, error) {
	return p.n.records.Balance(p.n.parent() == nil)
}

// SetUpward changes what records may use of the line upward, until the node starts again.
func (p nodePort) SetUpward(_ context.Context, u api.Upward) (api.Upward, error) {
	p.n.governor.Bucket().Set(u.Limit)
	p.n.log.Info("what records may use of the line upward was changed", "bytes a second", u.Limit)
	return u, nil
}

type sitesPort struct{ n *Node }

// Invite makes a token.
func (p sitesPort) Invite(ctx context.Context, r api.InviteRequest) (api.Invite, error) {
	if p.n.cfg.Probe {
		return api.Invite{}, api.Problemf(api.CodeRefused, "invite at "+p.n.parent().GetSite(), "%s is a probe: one node, with nothing below it", p.n.site)
	}
	inv := register.Invitation{Purpose: wire.PurposeNode, Site: p.n.site, Node: r.Name, Valid: r.TTL, Approved: true, By: p.n.by(ctx)}
	if r.Purpose == "site" {
		site, err := identity.ParseSite(r.Site)
		if err != nil {
			return api.Invite{}, api.Problemf(api.CodeBadRequest, "", "site: %v", err)
		}
		if err := p.n.unclaimed(site); err != nil {
			return api.Invite{}, err
		}
		inv.Purpose, inv.Site, inv.Node, inv.Approved = wire.PurposeSite, site, "", r.Approve
		inv.Name = r.Name
	}
	token, err := p.n.tree.register.Invite(ctx, inv)
	if err != nil {
		return api.Invite{}, problem(err)
	}
	p.n.settle(ctx)
	t, err := register.ParseToken(token)
	if err != nil {
		return api.Invite{}, err
	}
	out := api.Invite{ID: hexOf(t.GetInviteId()), Token: token, Purpose: r.Purpose, Site: inv.Site.String(), State: "open", Expires: time.Unix(t.GetExpires(), 0)}
	return out, nil
}

// Invites lists what is known of invites; their secrets are known to nobody.
func (p sitesPort) Invites(context.Context) ([]api.Invite, error) {
	list := []api.Invite{}
	err := p.n.table(tableRegister).View(func(b *bbolt.Bucket) error {
		invites, err := register.Invites(b)
		for _, i := range invites {
			out := api.Invite{ID: hexOf(i.GetId()), Purpose: "site", Site: i.GetSite(), Expires: time.Unix(0, i.GetExpires()), State: "open"}
			if i.GetPurpose() == wire.PurposeNode {
				out.Purpose = "node"
			}
			switch {
			case len(i.GetUsedBy()) > 0:
				out.State = "used"
			case i.GetWithdrawn(), time.Now().UnixNano() >= i.GetExpires():
				out.State = "expired"
			}
			list = append(list, out)
		}
		return err
	})
	return list, err
}

// Sites lists the children.
func (p sitesPort) Sites(context.Context) ([]api.Site, error) {
	list := []api.Site{}
	err := p.n.table(tableRegister).View(func(b *bbolt.Bucket) error {
		members, err := register.Members(b, wire.PurposeSite)
		for _, m := range members {
			list = append(list, siteOf(m))
		}
		return err
	})
	return list, err
}

func siteOf(m *wire.Member) api.Site {
	words := map[wire.EnrolState]string{
		wire.EnrolPending: "pending", wire.EnrolApproved: "approved", wire.EnrolRejected: "rejected", wire.EnrolRevoked: "revoked", wire.EnrolMoved: "moved",
	}
	if m.GetStandby() {
		words[wire.EnrolApproved] = "standby"
	}
	out := api.Site{
		Site: m.GetSite(), Name: m.GetName(), State: words[m.GetState()], Reason: m.GetReason(), Requested: time.Unix(0, m.GetAskedAt()),
		Fingerprint: hexOf(m.GetKey()), Link: "never", Holder: m.GetLink().GetNode(),
	}
	if m.GetDecidedAt() != 0 {
		out.Decided = time.Unix(0, m.GetDecidedAt())
	}
	if l := m.GetLink(); l != nil {
		out.Link, out.Since = "offline", time.Unix(0, l.GetSince())
		if l.GetOnline() {
			out.Link = "online"
		}
	}
	return out
}

// Decide approves, rejects or revokes a child.
func (p sitesPort) Decide(ctx context.Context, code, state, reason string) (api.Site, error) {
	site, err := identity.ParseSite(code)
	if err != nil {
		return api.Site{}, api.Problemf(api.CodeBadRequest, "", "site: %v", err)
	}
	d := register.Decision{Purpose: wire.PurposeSite, Site: site, By: p.n.by(ctx), Reason: reason}
	switch state {
	case "approved":
		err = p.n.tree.register.Approve(ctx, d)
	case "rejected":
		err = p.n.tree.register.Reject(ctx, d)
	default:
		err = p.n.tree.register.Revoke(ctx, d)
	}
	if err != nil {
		return api.Site{}, problem(err)
	}
	p.n.settle(ctx)
	var out api.Site
	err = p.n.table(tableRegister).View(func(b *bbolt.Bucket) error {
		m, err := register.MemberOf(b, wire.PurposeSite, site, "")
		if m != nil {
			out = siteOf(m)
		}
		return err
	})
	return out, err
}

// RemoveNode ends a node's enrolment. Whoever leads then takes it out of the cluster, which is waited for: the node asked may be the one that goes.
func (p sitesPort) RemoveNode(ctx context.Context, node, reason string) (api.NodeRemoval, error) {
	out := api.NodeRemoval{Node: node}
	servers := p.n.mesh.cluster.Servers()
	switch {
	case !slices.ContainsFunc(servers, func(s cluster.Server) bool { return s.Node == node }):
		return out, api.Problemf(api.CodeNotFound, "see: fengsui node status", "%s has no node %s", p.n.site, node)
	case !slices.ContainsFunc(servers, func(s cluster.Server) bool { return s.Node != node && s.Voter }):
		return out, api.Problemf(api.CodeConflict, "", "%s is the last node of %s with a vote", node, p.n.site)
	}
	if node == p.n.cfg.Node { // it goes in peace; one that was stolen goes at once, whatever it holds
		runs, err := p.n.allRuns()
		if err != nil {
			return out, err
		}
		if alone := heldOnlyBy(node, runs, p.n.mesh.voters()); alone > 0 {
			return out, api.Problemf(api.CodeConflict, "wait until `fengsui node status` of another node shows none to be fetched", "%d segments of history lie on %s only", alone, node)
		}
	}
	if err := p.n.listUnregistered(ctx, node); err != nil {
		return out, problem(err)
	}
	if err := p.n.tree.register.Revoke(ctx, register.Decision{Purpose: wire.PurposeNode, Site: p.n.site, Node: node, By: p.n.by(ctx), Reason: reason}); err != nil {
		return out, problem(err)
	}
	out.Revoked = true
	if node == p.n.cfg.Node {
		return out, nil // from here on the others do not talk to this node
	}
	if err := p.n.tree.gone(ctx, node); err != nil {
		return out, api.Problemf(api.CodeNoQuorum, "", "%s is revoked, and not out of the cluster yet: %v", node, err)
	}
	return out, nil
}

// settle waits until this node's state holds what was just committed, so that a caller reads its own writes. What was committed stays so when it
// takes too long.
func (n *Node) settle(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleBudget)
	defer cancel()
	if err := n.mesh.cluster.Catchup(ctx); err != nil {
		n.log.Info("this node is behind its leader", "error", err)
	}
}

// by names who decided: somebody who has logged in, or whoever may open the local socket.
func (n *Node) by(ctx context.Context) string {
	who := "operator"
	if c := api.CallerOf(ctx); c != nil && c.Session != nil {
		who = c.Session.Account.Name
	}
	return who + "@" + n.site.String() + "/" + n.cfg.Node
}

// acting puts the name of whoever holds the local socket on what is proposed in ctx.
func (n *Node) acting(ctx context.Context, uid int) context.Context {
	name := "uid " + strconv.Itoa(uid)
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		name = u.Username
	}
	return n.recorder.By(ctx, ledger.Actor{Type: ledger.ActorOperator, Number: uint32(uid)}, name+" at "+n.cfg.Node)
}
