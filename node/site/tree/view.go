package tree

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/enrol"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/schema"
)

// Invites lists the invitations with which sites and nodes can enrol here. It cannot return their secrets, which are
// not stored. Invitations are kept in the register, the table that also lists this site's members: its child sites and
// its own nodes.
func (t *Tree) Invites(context.Context) ([]api.Invite, error) {
	list := []api.Invite{}
	err := t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		invites, err := register.Invites(b)
		for _, invite := range invites {
			out := api.Invite{
				ID:      hex.EncodeToString(invite.GetId()),
				Purpose: "site",
				Site:    invite.GetSite(),
				Expires: time.Unix(0, invite.GetExpires()),
				State:   "open",
			}
			if invite.GetPurpose() == wire.PurposeNode {
				out.Purpose = "node"
			}
			switch {
			case len(invite.GetUsedBy()) > 0:
				out.State = "used"
			case invite.GetWithdrawn(), time.Now().UnixNano() >= invite.GetExpires():
				out.State = "expired"
			}
			list = append(list, out)
		}
		return err
	})
	return list, err
}

// ListStoredInvites returns the invites of sites and nodes as the register has them.
func (t *Tree) ListStoredInvites() (invites []*wire.Invite, err error) {
	err = t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		invites, err = register.Invites(b)
		return err
	})
	return invites, err
}

// Sites lists the child sites, and the sites further down whose revocation was ordered. It omits the counties that only
// have the default direct route here, unless they use it.
func (t *Tree) Sites(context.Context) ([]api.Site, error) {
	list, err := t.listSites(func(m *wire.Member) bool { return !t.hasOnlyDefaultRoute(m) || m.GetLink().GetOnline() })
	if err != nil {
		return nil, err
	}
	return t.addRevocations(list)
}

// RegisteredSites lists the sites as the register has them.
func (t *Tree) RegisteredSites() ([]api.Site, error) {
	return t.listSites(func(*wire.Member) bool { return true })
}

// hasOnlyDefaultRoute reports whether a site is in the register only because it has, or had, the default direct route.
func (t *Tree) hasOnlyDefaultRoute(m *wire.Member) bool {
	hasOtherParent := m.GetState() == wire.EnrolMoved || m.GetStandby()
	place := t.Lineage.Document().Place(identity.Site(m.GetSite()))
	return hasOtherParent && len(m.GetInviteId()) == 0 && !place.IsOrdered()
}

func (t *Tree) listSites(include func(*wire.Member) bool) ([]api.Site, error) {
	list := []api.Site{}
	err := t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		members, err := register.Members(b, wire.PurposeSite)
		for _, m := range members {
			if !include(m) {
				continue
			}
			s := apiSiteOf(m)
			if m.GetStandby() && s.State == "revoked" { // only its way through this site has ended
				s.State = "moved"
			}
			s.KeyRefused = s.State == "approved" && t.isKeyRefused(s.Site, s.Link == "online", s.Since)
			list = append(list, s)
		}
		return err
	})
	return list, err
}

// Decide approves or rejects a child, or revokes any site below.
func (t *Tree) Decide(ctx context.Context, code, decision, reason string) (api.Site, error) {
	site, err := identity.ParseSite(code)
	if err != nil {
		return api.Site{}, api.Problemf(api.CodeBadRequest, "", "site: %v", err)
	}
	d := register.Decision{Purpose: wire.PurposeSite, Site: site, By: t.ActorName(ctx), Reason: reason}
	switch decision {
	case "approved":
		err = t.Register.Approve(ctx, d)
	case "rejected":
		err = t.Register.Reject(ctx, d)
	default:
		err = t.revoke(ctx, d)
	}
	if err != nil {
		return api.Site{}, api.LedgerProblem(err)
	}
	t.WaitApplied(ctx)
	list, err := t.Sites(ctx)
	if err != nil {
		return api.Site{}, err
	}
	if i := slices.IndexFunc(list, func(s api.Site) bool { return s.Site == site.String() }); i >= 0 {
		return list[i], nil
	}
	return api.Site{}, api.Problemf(api.CodeNotFound, "", "no site %s below this one", site)
}

// locateChild lists the other nodes of this site that an online child may be connected to. The node that receives the
// child's heartbeat comes first. The remaining nodes are included because the child's open sessions stay at the old
// node when the child reconnects to another. It returns nil if the child is offline.
func (t *Tree) locateChild(child identity.Site) []string {
	// The child may be a third-party platform instead of an enrolled site.
	node := t.Hooks.Platforms.ConnectedNode(child)
	_ = t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		m, err := register.MemberOf(b, wire.PurposeSite, child, "")
		if m.GetLink().GetOnline() {
			node = m.GetLink().GetNode()
		}
		return err
	})
	if node == "" {
		return nil
	}
	list := t.OtherNodes()
	if i := slices.Index(list, node); i > 0 {
		list[0], list[i] = list[i], list[0]
	}
	return list
}

// Subtree returns the summary of this site and all sites below it.
func (t *Tree) Subtree() (summary *wire.Summary, err error) {
	self := t.ownState()
	thirdParty, err := t.Hooks.Platforms.Sites()
	if err != nil {
		return nil, err
	}
	err = t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		summary, err = register.WholeSubtree(b, self, thirdParty...)
		return err
	})
	if err == nil {
		t.markEndedLinks(summary, thirdParty)
		t.addHealth(summary)
		t.folders.markChildLinks(summary)
	}
	return summary, err
}

// markEndedLinks corrects the links that the ledger still has as online, as after a restore or while the disk is full.
// Only a site's sole node knows all sessions.
func (t *Tree) markEndedLinks(summary *wire.Summary, thirdParty []*wire.SiteState) {
	if len(t.Cluster.Servers()) > 1 {
		return
	}
	for _, s := range summary.Sites[1:] {
		isChild := s.Parent == summary.Site && !slices.Contains(thirdParty, s)
		if isChild && s.Online && !t.Register.HasSession(identity.Site(s.Site)) {
			s.Online = false
			s.Since = time.Now().UnixNano()
		}
	}
}

// Departed returns a function that reports whether a site or node has left the tree, as far as this site knows.
//
// A node has left if its site is still in the tree but no longer lists it. A site has left if it is missing from the
// tree, and is at or below a former child or third-party platform.
func (t *Tree) Departed() (func(site, node string) bool, error) {
	summary, err := t.Subtree()
	if err != nil {
		return nil, err
	}
	nodesBySite := map[string]map[string]bool{}
	for _, s := range summary.GetSites() {
		nodeSet := map[string]bool{}
		for _, n := range s.GetNodes() {
			nodeSet[n.GetNode()] = true
		}
		nodesBySite[s.GetSite()] = nodeSet
	}
	thirdPartyPlatforms, err := t.Hooks.Platforms.Platforms()
	if err != nil {
		return nil, err
	}
	var departedRoots []identity.Site
	// departedRoots matters only for sites that are missing from nodesBySite. All third-party platforms can therefore
	// be added, because the active ones are in nodesBySite.
	for _, p := range thirdPartyPlatforms {
		departedRoots = append(departedRoots, p.Site)
	}
	err = t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		members, err := register.Members(b, wire.PurposeSite)
		for _, m := range members {
			if t.hasOnlyDefaultRoute(m) {
				continue
			}
			// A standby member uses this site only as its backup parent, so it does not count as a child either.
			if m.GetState() == wire.EnrolRevoked || m.GetState() == wire.EnrolMoved || m.GetStandby() {
				departedRoots = append(departedRoots, identity.Site(m.GetSite()))
			}
		}
		return err
	})
	return func(site, node string) bool {
		if nodeSet, known := nodesBySite[site]; known {
			// The site is still in the tree. A node has left only if the site lists its nodes and this one is missing.
			return node != "" && len(nodeSet) > 0 && !nodeSet[node]
		}
		return slices.ContainsFunc(departedRoots, func(s identity.Site) bool { return s.Contains(identity.Site(site)) })
	}, err
}

// ownState returns this site's report on itself. Its Since is the time at which the link to the parent last changed
// state or, without a parent, at which this node started.
func (t *Tree) ownState() *wire.SiteState {
	topo := t.Lineage.Document()
	certificate := t.Cred.SiteCertificate()
	key := certificate.PublicKey().Fingerprint()
	s := &wire.SiteState{
		Site:      t.Site.String(),
		Name:      t.SiteName(),
		Version:   t.Version,
		Level:     uint32(t.mesh.SiteLevel()),
		Since:     t.Started.UnixNano(),
		Key:       key[:],
		Certified: certificate.NotBefore().Unix(),
		Chart:     topo.Number(),
		Probe:     t.Config.Probe,
		Refuses:   t.adoptionRefusal(),
		Trouble:   t.selector.MoveError(),
		Health:    t.health.site.Load().ifFresh().encoded,
	}
	leader, _ := t.Cluster.Leader()
	for _, srv := range t.Cluster.Servers() {
		addr, err := t.mesh.AddrOf(srv.Node)
		if err != nil {
			addr = srv.Address
		}
		node := &wire.NodeState{
			Node:    srv.Node,
			Address: addr,
			Alive:   t.mesh.Alive(srv.Node),
			Leader:  srv.Node == leader,
		}
		// A node's version is reported only if it differs from the site's.
		if v := t.mesh.MetaOf(srv.Node).Version; v != s.Version {
			node.Version = v
		}
		s.Nodes = append(s.Nodes, node)
	}
	// t.selector chooses the site above to connect to, and t.Up gives the state of that connection, the uplink.
	s.Parent = t.selector.Current().Site.String()
	if s.Parent != "" {
		uplink := t.Up.State()
		s.Online = uplink.Connected
		s.Since = 0
		if !uplink.Since.IsZero() { // it is zero on a node that has never held the link
			s.Since = uplink.Since.UnixNano()
		}
		s.Health = t.addCarrier(s.Health, uplink)
	}
	if t.SendsFiles() {
		s.Since = t.Started.UnixNano()
	}
	if offset, known := t.Up.Offset(); known {
		// The report holds this site's clock minus the parent's, so the sign is reversed.
		s.Offset = new(-offset.Nanoseconds())
	}
	// Add the counts of the records that were produced, delivered or discarded, or that still wait for the parent.
	_ = t.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		const allClasses = 0
		streams, err := journal.Streams(b, allClasses)
		t.addRecordCounts(s, topo, streams)
		return err
	})
	return s
}

// Announced implements keyrotation.Roots. It returns the root certificates that the top site has announced. They are
// distributed as a policy, and Announced reads the newest version that has arrived here. Package issue stores policies,
// and calls them documents.
func (r rootsPolicy) Announced() (rootCerts []*identity.Certificate, err error) {
	t := r.t
	err = t.Table(schema.TableIssue).View(func(b *bbolt.Bucket) error {
		doc, err := issue.Newest(b, issue.Key{Issuer: t.Cred.Root().Site(), Kind: kindRoots, Name: nameRoots})
		if err != nil || doc == nil {
			return err
		}
		body, err := issue.Body(b, t.Cred.Sealer, doc)
		if err != nil {
			return err
		}
		rootCerts, err = identity.ParsePEM(body)
		return err
	})
	return rootCerts, err
}

// resignStalePolicy signs one stale policy of this site again, and returns false if there is none. A policy is stale if
// this site or a site above has replaced a key in its signature chain, or if the root has changed. Sites that learn of
// the key change would refuse such a policy although it is still in force.
//
// A policy is left to an operator if a site below holds a version that this site does not know, as happens after a
// backup is restored. Reissuing the older text would undo the newer one. To detect that case, resignStalePolicy does
// nothing until the children have reported their versions.
func (t *Tree) resignStalePolicy(ctx context.Context) (bool, error) {
	stalePolicies, err := t.PolicyStore().Documents()
	stalePolicies = slices.DeleteFunc(stalePolicies, func(d *wire.StoredDocument) bool {
		if d.GetHeader().GetIssuer() != t.Site.String() {
			return true
		}
		// Keep only the policies whose signature is no longer trusted.
		_, err := issue.SignedBy(d.GetHeader(), enrol.Signatures{Credentials: t.Cred}, time.Now())
		return !errors.Is(err, identity.ErrUntrusted)
	})
	// Usually no policy is stale. Return early, because this runs after each enrolment and the code below reads a
	// record of every child.
	if err != nil || len(stalePolicies) == 0 {
		return false, err
	}
	if reported, err := t.childrenReported(); err != nil || !reported {
		return false, err
	}
	var stale *wire.StoredDocument
	var body []byte
	err = t.Table(schema.TableIssue).View(func(b *bbolt.Bucket) (err error) {
		for _, d := range stalePolicies {
			// Skip a policy of which a site below holds a later version.
			highest, highestErr := issue.Highest(b, issue.KeyOf(d.GetHeader()))
			if highestErr != nil || highest > d.GetHeader().GetVersion() {
				continue
			}
			stale = d
			body, err = issue.Body(b, t.Cred.Sealer, d)
			return err
		}
		return nil
	})
	if err != nil || stale == nil {
		return false, err
	}
	h := stale.GetHeader()
	draft := issue.ReissueDraft(h, body)
	draft.Replaces = h.GetVersion()
	t.Log.Info("a document is signed anew: its key was replaced", "document", issue.KeyOf(h).String())
	_, err = t.Publisher.Issue(ctx, draft)
	return true, err
}

// childrenReported reports whether every child has had time to report the versions of its policies. Once this node has
// run for childReportTimeout, it stops waiting for offline children.
func (t *Tree) childrenReported() (bool, error) {
	now := time.Now()
	if now.Sub(t.Started) > childReportTimeout {
		return true, nil
	}
	reported := true
	err := t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		children, err := register.Members(b, wire.PurposeSite)
		for _, c := range children {
			l := c.GetLink()
			// A regular child is approved and has this site as its parent. It has not reported yet if it is offline or
			// has only just connected.
			isRegular := c.GetState() == wire.EnrolApproved && !c.GetStandby()
			justConnected := now.Sub(time.Unix(0, l.GetSince())) < childReportDelay
			if isRegular && (!l.GetOnline() || justConnected) {
				reported = false
			}
		}
		return err
	})
	return reported, err
}

// readDeliveryProgress returns the progress of each class of records.
func (t *Tree) readDeliveryProgress() (progress map[string]sitehealth.JournalProgress, err error) {
	const allClasses = 0
	progress = map[string]sitehealth.JournalProgress{}
	err = t.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		streams, err := journal.Streams(b, allClasses)
		for _, s := range streams {
			class, err := journal.ClassOf(b, s.Class)
			if err != nil {
				return err
			}
			pending := progress[s.Class.Word()].Pending + s.Pending()
			progress[s.Class.Word()] = sitehealth.JournalProgress{Delivered: class.Above, End: class.Next, Pending: pending}
		}
		return err
	})
	return progress, err
}

func (t *Tree) readChild(site identity.Site) (m *wire.Member, err error) {
	err = t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		m, err = register.MemberOf(b, wire.PurposeSite, site, "")
		return err
	})
	return m, err
}
