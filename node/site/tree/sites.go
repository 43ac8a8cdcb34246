package tree

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/module"
	"fengsui/node/storage/schema"
)

// Invite creates a one-time token with which a new node joins this site, or a new child site joins below it. A probe,
// which is a site of one node that only monitors traffic, can invite neither.
func (t *Tree) Invite(ctx context.Context, r api.InviteRequest) (api.Invite, error) {
	if err := t.checkNotProbe(); err != nil {
		return api.Invite{}, err
	}
	// Approved means that the request to enrol is granted automatically, without an operator's decision.
	inv := register.Invitation{
		Purpose:  wire.PurposeNode,
		Site:     t.Site,
		Node:     r.Name,
		Valid:    r.TTL,
		Approved: true,
		By:       t.ActorName(ctx),
	}
	if r.Purpose == "site" {
		site, err := identity.ParseSite(r.Site)
		if err != nil {
			return api.Invite{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
		}
		if err := t.checkNoPlatformOverlap(site); err != nil {
			return api.Invite{}, err
		}
		inv.Purpose = wire.PurposeSite
		inv.Site = site
		inv.Node = ""
		inv.Approved = r.Approve
		inv.Name = r.Name
	}
	// Register is the service that keeps the list of enrolled nodes and child sites, in the site's replicated ledger.
	token, err := t.Register.Invite(ctx, inv)
	if err != nil {
		return api.Invite{}, api.LedgerProblem(err)
	}
	t.WaitApplied(ctx)
	parsed, err := register.ParseToken(token)
	if err != nil {
		return api.Invite{}, err
	}
	out := api.Invite{
		ID:      hex.EncodeToString(parsed.GetInviteId()),
		Token:   token,
		Purpose: r.Purpose,
		Site:    inv.Site.String(),
		State:   "open",
		Expires: time.Unix(parsed.GetExpires(), 0),
		Warning: t.mesh.AdvertiseWarning(ctx),
	}
	return out, nil
}

func (t *Tree) checkNotProbe() error {
	if t.Config.Probe {
		return api.Problemf(api.CodeRefused, "invite at "+t.Parent().GetSite(),
			"%s is a probe: one node, with nothing below it", t.Site)
	}
	return nil
}

// AddInvite stores the invite of a new child whose token was made from a table of sites, here or at a site above.
func (t *Tree) AddInvite(ctx context.Context, invite *wire.Invite) error {
	site := identity.Site(invite.GetSite())
	if err := t.checkNotProbe(); err != nil {
		return err
	}
	if err := t.checkNoPlatformOverlap(site); err != nil {
		return err
	}
	// An open invite for a member would let its holder in as soon as that member is revoked.
	children, err := t.Sites(ctx)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(children, func(s api.Site) bool { return s.Site == site.String() && s.State == "approved" }) {
		return wire.Refuse(wire.CodeNameTaken, "%s is enrolled already", site)
	}
	if err := t.Register.AddInvite(ctx, invite); err != nil {
		return err
	}
	t.WaitApplied(ctx)
	return nil
}

// WithdrawInvite cancels an invite.
func (t *Tree) WithdrawInvite(ctx context.Context, id []byte) error {
	return t.FinishProposal(ctx, t.Register.Withdraw(ctx, id))
}

// AdvertiseWarning says why the address that this site's tokens name seems wrong, or returns "".
func (t *Tree) AdvertiseWarning(ctx context.Context) string { return t.mesh.AdvertiseWarning(ctx) }

// ListAddresses returns the addresses that this site's nodes announce.
func (t *Tree) ListAddresses() (addresses []string) {
	for _, node := range t.mesh.Addrs() {
		addresses = append(addresses, node.GetAddress())
	}
	return addresses
}

// apiSiteOf converts a child site's entry in the register of enrolled members to its API form. In the result, Holder is
// the node of this site to which the child is connected.
func apiSiteOf(m *wire.Member) api.Site {
	stateNames := map[wire.EnrolState]string{
		wire.EnrolPending:  "pending",
		wire.EnrolApproved: "approved",
		wire.EnrolRejected: "rejected",
		wire.EnrolRevoked:  "revoked",
		wire.EnrolMoved:    "moved",
	}
	// A standby child has another parent, but is allowed to connect here.
	if m.GetStandby() {
		stateNames[wire.EnrolApproved] = "standby"
	}
	out := api.Site{
		Site:        m.GetSite(),
		Name:        m.GetName(),
		State:       stateNames[m.GetState()],
		Reason:      m.GetReason(),
		Requested:   time.Unix(0, m.GetAskedAt()),
		Fingerprint: hex.EncodeToString(m.GetKey()),
		Link:        "never",
		Holder:      m.GetLink().GetNode(),
	}
	if m.GetDecidedAt() != 0 {
		out.Decided = time.Unix(0, m.GetDecidedAt())
	}
	if l := m.GetLink(); l != nil {
		out.Link = "offline"
		out.Since = time.Unix(0, l.GetSince())
		if l.GetOnline() {
			out.Link = "online"
		}
	}
	return out
}

// RemoveNode revokes a node's enrolment, and waits until the leader has removed it from the cluster. The node that
// handles the call may be the one being removed.
func (t *Tree) RemoveNode(ctx context.Context, node, reason string) (api.NodeRemoval, error) {
	out := api.NodeRemoval{Node: node}
	servers := t.Cluster.Servers()
	switch {
	case !slices.ContainsFunc(servers, func(s cluster.Server) bool { return s.Node == node }):
		return out, api.Problemf(api.CodeNotFound, "see: fengsui node status", "%s has no node %s", t.Site, node)
	case !slices.ContainsFunc(servers, func(s cluster.Server) bool { return s.Node != node && s.Voter }):
		return out, api.Problemf(api.CodeConflict, "", "%s is the last node of %s with a vote", node, t.Site)
	}
	// A node that removes itself must not take the only copy of any archived records with it. Records are archived in
	// runs, and each run is stored as a segment file on some of the nodes. When a different node is removed, this check
	// is skipped, because that node may have been stolen.
	if node == t.Config.Node {
		runs, err := t.mesh.Runs()
		if err != nil {
			return out, err
		}
		if soleCopies := CountRunsHeldOnlyBy(node, runs, t.mesh.Voters()); soleCopies > 0 {
			return out, api.Problemf(api.CodeConflict,
				"wait until `fengsui node status` of another node shows none to be fetched",
				"%d history segments are stored only on %s", soleCopies, node)
		}
	}
	if err := t.registerIfUnknown(ctx, node); err != nil {
		return out, api.LedgerProblem(err)
	}
	if err := t.Register.Revoke(ctx, register.Decision{
		Purpose: wire.PurposeNode,
		Site:    t.Site,
		Node:    node,
		By:      t.ActorName(ctx),
		Reason:  reason,
	}); err != nil {
		return out, api.LedgerProblem(err)
	}
	out.Revoked = true
	if node == t.Config.Node {
		return out, nil // the other nodes no longer talk to this one
	}
	if err := t.waitUntilRemoved(ctx, node); err != nil {
		return out, api.Problemf(api.CodeNoQuorum, "", "%s is revoked, and not out of the cluster yet: %v", node, err)
	}
	return out, nil
}

// ChildCodes lists the sites that are children of this one, or may become so without another invitation.
func (t *Tree) ChildCodes() (list []identity.Site, _ error) {
	sites, sitesErr := t.Sites(context.Background())
	for _, s := range sites {
		if s.State != "revoked" {
			list = append(list, identity.Site(s.Site))
		}
	}
	invites, invitesErr := t.Invites(context.Background())
	for _, i := range invites {
		if i.Purpose == "site" && i.State == "open" {
			list = append(list, identity.Site(i.Site))
		}
	}
	return list, errors.Join(sitesErr, invitesErr)
}

// checkNoPlatformOverlap refuses a child's site code that equals the code of a registered third-party platform, or is
// above or below it. Such a child could send data in that platform's name.
func (t *Tree) checkNoPlatformOverlap(site identity.Site) error {
	all, err := t.Hooks.Platforms.Platforms()
	for _, p := range all {
		if p.Overlaps(site) {
			return api.Problemf(api.CodeConflict, "revoke that first: fengsui platform revoke",
				"%s overlaps the platform %s", site, p.Site)
		}
	}
	return err
}

// registerIfUnknown adds a cluster member to the register of enrolled nodes if it is not listed there, because only a
// listed node can be revoked. This applies to the first node of a site whose data was migrated from an older format, if
// that node has not started since.
func (t *Tree) registerIfUnknown(ctx context.Context, node string) error {
	if known, err := register.NodeKnown(t.Table(schema.TableRegister), t.Site, node); err != nil || known {
		return err
	}
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		return err
	}
	// A site's first node is registered by its first start, so record such a start for it, under a throwaway key.
	start := register.Start{Node: node, Key: key.Public(), Count: 1, First: true}
	start.Request, err = identity.NewRequest(key, t.Site, node)
	if err != nil {
		return err
	}
	start.Instance, err = module.NewID()
	if err != nil {
		return err
	}
	if err := t.Register.Started(ctx, start); err != nil {
		return err
	}
	t.WaitApplied(ctx)
	return nil
}

// CountRunsHeldOnlyBy counts the runs (archived ranges of the journal) whose records would be lost with node, because
// no other node in nodes has their segment file.
func CountRunsHeldOnlyBy(node string, runs []*journal.Run, nodes []string) (count int) {
	for _, r := range runs {
		// Dropped means that the run's records have left the ledger and exist only in its segment file.
		fileIsNeeded := r.Dropped && !r.Expired
		isOtherNode := func(holder string) bool { return holder != node && slices.Contains(nodes, holder) }
		if fileIsNeeded && !slices.ContainsFunc(r.Holders, isOtherNode) {
			count++
		}
	}
	return count
}
