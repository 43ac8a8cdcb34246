package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/federation/link"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/enrol"
)

// The document by which the topmost site tells the tree of its roots. Its body is their certificates, the newest first.
const (
	kindRoots = "roots"
	nameRoots = "tree"
)

// roots satisfies keys.Roots with a document.
type roots struct{ t *tree }

// Told reads the newest version that has arrived here.
func (r roots) Told() (line []*identity.Certificate, err error) {
	n := r.t.n
	err = n.table(tableIssue).View(func(b *bbolt.Bucket) error {
		doc, err := issue.Newest(b, issue.Key{Issuer: n.cred.Root().Site(), Kind: kindRoots, Name: nameRoots})
		if err != nil || doc == nil {
			return err
		}
		body, err := issue.Body(b, n.cred.Sealer, doc)
		if err != nil {
			return err
		}
		line, err = identity.ParsePEM(body)
		return err
	})
	return line, err
}

// Changed is closed with the next document.
func (r roots) Changed() <-chan struct{} {
	return r.t.n.table(tableIssue).WatchTopic(issue.TopicDocuments)
}

// Tell issues the next version.
func (r roots) Tell(ctx context.Context, line []*identity.Certificate) error {
	_, err := r.t.publisher.Issue(ctx, issue.Draft{Kind: kindRoots, Name: nameRoots, Body: identity.MarshalPEM(line)})
	return err
}

// signAnew issues one document of this site again that is signed with a key which it, or a site above, has replaced; false when there is none. Who hears
// of the change would refuse it otherwise, though it still stands. A document of which somebody below holds a version that this site does not know, after
// a restored backup, is left to a person: to issue the older text again would undo the newer one.
func (t *tree) signAnew(ctx context.Context) (bool, error) {
	n := t.n
	if told, err := t.toldBelow(); err != nil || !told {
		return false, err
	}
	var stale *wire.StoredDocument
	var body []byte
	err := n.table(tableIssue).View(func(b *bbolt.Bucket) error {
		docs, err := issue.Documents(b)
		if err != nil {
			return err
		}
		for _, d := range docs {
			if d.GetHeader().GetIssuer() != n.site.String() {
				continue
			}
			if highest, err := issue.Highest(b, issue.KeyOf(d.GetHeader())); err != nil || highest > d.GetHeader().GetVersion() {
				continue
			}
			if _, err := issue.SignedBy(d.GetHeader(), enrol.Signatures{Credentials: n.cred}, time.Now()); errors.Is(err, enrol.ErrReplaced) {
				stale = d
				body, err = issue.Body(b, n.cred.Sealer, d)
				return err
			}
		}
		return nil
	})
	if err != nil || stale == nil {
		return false, err
	}
	h := stale.GetHeader()
	draft := issue.Again(h, body)
	draft.Replaces = h.GetVersion()
	n.log.Info("a document is signed anew: its key was replaced", "document", issue.KeyOf(h).String())
	_, err = t.publisher.Issue(ctx, draft)
	return true, err
}

// Times after which a site knows which versions stand below: a child tells when its line is there, and one that stays away is not waited for.
const (
	tellWithin = 10 * time.Second
	tellMost   = time.Hour
)

// toldBelow tells whether every child has had the time to say which documents it holds.
func (t *tree) toldBelow() (bool, error) {
	now := time.Now()
	if now.Sub(t.n.started) > tellMost {
		return true, nil
	}
	told := true
	err := t.n.table(tableRegister).View(func(b *bbolt.Bucket) error {
		children, err := register.Members(b, wire.PurposeSite)
		for _, c := range children {
			l := c.GetLink()
			if c.GetState() == wire.EnrolApproved && !c.GetStandby() && (!l.GetOnline() || now.Sub(time.Unix(0, l.GetSince())) < tellWithin) {
				told = false
			}
		}
		return err
	})
	return told, err
}

// rootsStatus is the roots of a line that are believed now.
func rootsStatus(line []*identity.Certificate) []api.Root {
	out := []api.Root{}
	for i, c := range line {
		r := api.Root{Fingerprint: c.Fingerprint().String(), Since: c.NotBefore(), Until: c.NotAfter()}
		if i > 0 {
			r.Until = line[i-1].NotBefore().Add(identity.Overlap)
		}
		if time.Now().Before(r.Until) {
			out = append(out, r)
		}
	}
	return out
}

// RenewRoot draws a new root of trust.
func (p sitesPort) RenewRoot(ctx context.Context) ([]api.Root, error) {
	if !p.n.cred.IsTop() {
		return nil, api.Problemf(api.CodeConflict, "ask a node of that site", "the root of trust is drawn at %s, the topmost site", p.n.cred.Root().Site())
	}
	line, err := p.n.tree.keys.RenewRoot(ctx)
	if err != nil {
		return nil, problem(err)
	}
	return rootsStatus(line), nil
}

// lookAtParent keeps in sight by which certificate the parent goes now. Sessions last for months, on connections made with the certificates of their
// time; so one stream for a renewal is opened on each new connection, and asks for nothing. A site whose own certificates have lapsed may open no
// other.
func (t *tree) lookAtParent(ctx context.Context, line *uplink.Uplink) error {
	tick := time.NewTicker(lineLook)
	defer tick.Stop()
	for {
		if last := t.up.parent.get(); last == nil || last.Retired() {
			if s, err := line.Open(ctx, link.KindRenew); err == nil { // else there is no line, which others tell of
				_ = s.Close()
				t.up.parent.set(s)
				t.rememberParent(ctx, nil)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// parentChain is what lookAtParent saw last; nil on nodes that do not hold the uplink, and while another site stands in.
func (t *tree) parentChain() []*identity.Certificate {
	s := t.up.parent.get()
	if s == nil || s.Peer().Site.String() != t.n.parent().GetSite() {
		return nil
	}
	return s.Peer().Chain[1:]
}

// The cluster's members follow the register: who is revoked there has no vote here.

// expel takes revoked nodes out of the cluster while this node leads, until ctx ends.
func (t *tree) expel(ctx context.Context) {
	c := t.n.mesh.cluster
	for ctx.Err() == nil {
		lead, changed, again := c.LeaderWatch(), t.register.Changed(), time.Minute
		if c.IsLeader() {
			for _, s := range c.Servers() {
				if revoked, err := register.NodeRevoked(t.n.table(tableRegister), t.n.site, s.Node); err != nil || !revoked || s.Node == t.n.cfg.Node {
					continue
				}
				rctx, cancel := context.WithTimeout(ctx, joinTimeout)
				err := c.Remove(rctx, s.Node)
				cancel()
				if err != nil {
					t.n.log.Warn("a revoked node is still in the cluster", "node", s.Node, "error", err)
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

// gone waits until the cluster is without a node.
func (t *tree) gone(ctx context.Context, node string) error {
	for {
		list, err := t.n.mesh.cluster.LeaderServers(ctx)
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

// takeIn lets a node of this site into the cluster, or updates its address. A new machine may come under a name that still has a vote: its log is
// empty, so it begins without one, like any other.
func (t *tree) takeIn(ctx context.Context, peer identity.Peer, addr string) error {
	c := t.n.mesh.cluster
	node := peer.Node
	seen, err := t.seen(peer)
	if err != nil {
		return err
	}
	listed, err := register.NodeKnown(t.n.table(tableRegister), t.n.site, node) // the first node of a migrated site is not, and has its log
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
