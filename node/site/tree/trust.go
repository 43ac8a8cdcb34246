package tree

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/register"
	"fengsui/federation/cluster"
	"fengsui/federation/link"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/mesh"
	"fengsui/node/storage/schema"
)

// The document by which the topmost site tells the tree of its roots. Its body is their certificates, the newest first.
const (
	kindRoots = "roots"
	nameRoots = "tree"
)

// roots satisfies keys.Roots with a document.
type roots struct{ t *Tree }

// Changed is closed with the next document.
func (r roots) Changed() <-chan struct{} {
	return r.t.Table(schema.TableIssue).WatchTopic(issue.TopicDocuments)
}

// Announce issues the next version.
func (r roots) Announce(ctx context.Context, line []*identity.Certificate) error {
	_, err := r.t.Publisher.Issue(ctx, issue.Draft{Kind: kindRoots, Name: nameRoots, Body: identity.MarshalPEM(line)})
	return err
}

// Times after which a site knows which versions stand below: a child tells when its line is there, and one that stays away is not waited for.
const (
	childReportDelay   = 10 * time.Second
	childReportTimeout = time.Hour
)

// RootsStatus is the roots of a line that are believed now.
func RootsStatus(certs []*identity.Certificate) []api.Root {
	out := []api.Root{}
	for i, c := range certs {
		r := api.Root{Fingerprint: c.Fingerprint().String(), Since: c.NotBefore(), Until: c.NotAfter()}
		if i > 0 {
			r.Until = certs[i-1].NotBefore().Add(identity.Overlap)
		}
		if time.Now().Before(r.Until) {
			out = append(out, r)
		}
	}
	return out
}

// RenewRoot draws a new root of trust.
func (t *Tree) RenewRoot(ctx context.Context) ([]api.Root, error) {
	if !t.Cred.IsTop() {
		return nil, api.Problemf(api.CodeConflict, "ask a node of that site", "the root of trust is drawn at %s, the topmost site", t.Cred.Root().Site())
	}
	line, err := t.Keys.RenewRoot(ctx)
	if err != nil {
		return nil, api.LedgerProblem(err)
	}
	return RootsStatus(line), nil
}

// watchParentCertificate keeps in sight by which certificate the parent goes now. Sessions last for months, on connections made with the certificates of their
// time; so one stream for a renewal is opened on each new connection, and asks for nothing. A site whose own certificates have lapsed may open no
// other.
func (t *Tree) watchParentCertificate(ctx context.Context, up *uplink.Uplink) error {
	tick := time.NewTicker(linkCheckInterval)
	defer tick.Stop()
	for {
		if last := t.Up.parent.get(); last == nil || last.Retired() {
			if s, err := up.Open(ctx, link.KindRenew); err == nil { // else there is no line, which others tell of
				_ = s.Close()
				t.Up.parent.set(s)
				t.recordParent(ctx, nil)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// parentChain is what watchParentCertificate saw last; nil on nodes that do not hold the uplink, and while another site stands in.
func (t *Tree) parentChain() []*identity.Certificate {
	s := t.Up.parent.get()
	if s == nil || s.Peer().Site.String() != t.Parent().GetSite() {
		return nil
	}
	return s.Peer().Chain[1:]
}

// The cluster's members follow the register: who is revoked there has no vote here.

// removeRevokedNodes takes revoked nodes out of the cluster while this node leads, until ctx ends.
func (t *Tree) removeRevokedNodes(ctx context.Context) {
	c := t.Cluster
	for ctx.Err() == nil {
		lead, changed, again := c.LeaderWatch(), t.Register.Changed(), time.Minute
		if c.IsLeader() {
			for _, s := range c.Servers() {
				if revoked, err := register.NodeRevoked(t.Table(schema.TableRegister), t.Site, s.Node); err != nil || !revoked || s.Node == t.Config.Node {
					continue
				}
				rctx, cancel := context.WithTimeout(ctx, mesh.JoinTimeout)
				err := c.Remove(rctx, s.Node)
				cancel()
				if err != nil {
					t.Log.Warn("a revoked node is still in the cluster", "node", s.Node, "error", err)
					again = time.Second
				}
			}
		}
		late := time.NewTimer(again)
		select {
		case <-ctx.Done():
		case <-lead:
		case <-changed:
		case <-late.C:
		}
		late.Stop()
	}
}

// waitUntilRemoved waits until the cluster is without a node.
func (t *Tree) waitUntilRemoved(ctx context.Context, node string) error {
	for {
		list, err := t.Cluster.LeaderServers(ctx)
		if err == nil && !slices.ContainsFunc(list, func(s cluster.Server) bool { return s.Node == node }) {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for the leader: %w", context.Cause(ctx))
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// admitNode lets a node of this site into the cluster, or updates its address. A new machine may come under a name that still has a vote: its log is
// empty, so it begins without one, like any other.
func (t *Tree) admitNode(ctx context.Context, peer identity.Peer, addr string) error {
	c := t.Cluster
	node := peer.Node
	seen, err := t.startCount(peer)
	if err != nil {
		return err
	}
	listed, err := register.NodeKnown(t.Table(schema.TableRegister), t.Site, node) // the first node of a migrated site is not, and has its log
	if err != nil {
		return err
	}
	if listed && seen == 0 && slices.ContainsFunc(c.Servers(), func(s cluster.Server) bool { return s.Node == node && s.Voter }) {
		if err := c.Remove(ctx, node); err != nil {
			return err
		}
	}
	return c.AddVoter(ctx, node, addr)
}
