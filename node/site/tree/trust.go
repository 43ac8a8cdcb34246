package tree

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/register"
	"fengsui/federation/cluster"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/mesh"
	"fengsui/node/storage/schema"
)

// kindRoots and nameRoots identify the policy with which the top site distributes its root certificates. The policy's
// body holds the certificates, newest first.
const (
	kindRoots = "roots"
	nameRoots = "tree"
)

// rootsPolicy implements keyrotation.Roots. It distributes the root certificates down the tree as a policy, which is a
// signed, versioned document.
type rootsPolicy struct{ t *Tree }

// Changed returns a channel that is closed when the next policy arrives.
func (r rootsPolicy) Changed() <-chan struct{} {
	return r.t.Table(schema.TableIssue).WatchTopic(issue.TopicDocuments)
}

// Announce issues the next version of the policy with the list of roots.
func (r rootsPolicy) Announce(ctx context.Context, rootCerts []*identity.Certificate) error {
	_, err := r.t.Publisher.Issue(ctx, issue.Draft{
		Kind: kindRoots,
		Name: nameRoots,
		Body: identity.MarshalPEM(rootCerts),
	})
	return err
}

// These durations decide when a site may assume that its children have reported which policy versions they hold. A
// child that is online is given childReportDelay after its link comes up. A child that is offline is given
// childReportTimeout after this node's start.
const (
	childReportDelay   = 10 * time.Second
	childReportTimeout = time.Hour
)

// RootsStatus returns the status of the root certificates that are currently trusted. certs and the result are ordered
// newest first.
func RootsStatus(certs []*identity.Certificate) []api.Root {
	out := []api.Root{}
	for i, cert := range certs {
		r := api.Root{Fingerprint: cert.Fingerprint().String(), Since: cert.NotBefore(), Until: cert.NotAfter()}
		// A replaced root stays trusted for a fixed overlap after its successor became valid.
		if i > 0 {
			r.Until = certs[i-1].NotBefore().Add(identity.Overlap)
		}
		if time.Now().Before(r.Until) {
			out = append(out, r)
		}
	}
	return out
}

// RenewRoot generates a new root of trust.
func (t *Tree) RenewRoot(ctx context.Context) ([]api.Root, error) {
	if !t.Cred.IsTop() {
		return nil, api.Problemf(api.CodeConflict, "ask a node of that site",
			"the root of trust can only be generated at %s, the topmost site", t.Cred.Root().Site())
	}
	rootCerts, err := t.Keys.RenewRoot(ctx)
	if err != nil {
		return nil, api.LedgerProblem(err)
	}
	return RootsStatus(rootCerts), nil
}

// watchParentCertificate tracks the parent's current certificate.
//
// A stream shows the certificates that the parent presented when the stream's connection was made. Long-lived sessions
// can stay on an old connection for months, so they do not show newer certificates. This function therefore opens one
// stream on each new connection. It closes the stream without a request, and keeps it only for its certificates.
//
// The stream is of the kind for certificate renewal, because a site whose own certificates have expired may open no
// other kind.
func (t *Tree) watchParentCertificate(ctx context.Context, up *uplink.Uplink) error {
	for {
		// A stream is retired once its connection has ended or accepts no new streams.
		if last := t.Up.parentCertStream.get(); last == nil || last.Retired() {
			// An error means that the link is down, which is reported elsewhere.
			if s, err := up.Open(ctx, link.KindRenew); err == nil {
				_ = s.Close()
				t.Up.parentCertStream.set(s)
				// Save the parent's key. nil leaves the parent's stored node addresses unchanged.
				t.recordParent(ctx, nil)
			}
		}
		if !task.Tick(ctx, linkCheckInterval) {
			return nil
		}
	}
}

// parentChain returns the certificate chain that watchParentCertificate saw last. It is nil on nodes other than the one
// that maintains the site's link to its parent. It is also nil while that link goes to a site other than the parent.
func (t *Tree) parentChain() []*identity.Certificate {
	s := t.Up.parentCertStream.get()
	if s == nil || s.Peer().Site.String() != t.Parent().GetSite() {
		return nil
	}
	// Leave out the first certificate, which is that of the parent's node.
	return s.Peer().Chain[1:]
}

// removeRevokedNodes takes the nodes that the register has revoked out of the Raft cluster, and so out of its votes.
func (t *Tree) removeRevokedNodes(ctx context.Context) error {
	var errs []error
	for _, s := range t.Cluster.Servers() {
		revoked, err := register.NodeRevoked(t.Table(schema.TableRegister), t.Site, s.Node)
		if err == nil && revoked && s.Node != t.Config.Node {
			removeCtx, cancel := context.WithTimeout(ctx, mesh.JoinTimeout)
			err = t.Cluster.Remove(removeCtx, s.Node)
			cancel()
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// waitUntilRemoved waits until the node is no longer in the cluster.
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

// admitNode adds a node of this site to the cluster, or updates its address.
//
// A new machine may reuse the name of a node that still has a vote. The new machine's Raft log is empty, so admitNode
// removes the old member first. AddVoter then adds the machine as a non-voter, and gives it a vote once it has caught
// up.
func (t *Tree) admitNode(ctx context.Context, peer identity.Peer, addr string) error {
	c := t.Cluster
	node := peer.Node
	if err := t.mesh.CheckNewcomerRelease(ctx, node); err != nil {
		return err
	}
	startCount, err := t.startCount(peer)
	if err != nil {
		return err
	}
	// The ledger counts the starts of each node. A node that has never started is a new machine, but only if the
	// register lists it. The exception covers the first node of a site that was migrated from an older data format.
	// That node is not listed, but it already has its Raft log, so it keeps its vote.
	isRegistered, err := register.NodeKnown(t.Table(schema.TableRegister), t.Site, node)
	if err != nil {
		return err
	}
	isNewMachine := isRegistered && startCount == 0
	hasVote := func(s cluster.Server) bool { return s.Node == node && s.Voter }
	if isNewMachine && slices.ContainsFunc(c.Servers(), hasVote) {
		if err := c.Remove(ctx, node); err != nil {
			return err
		}
	}
	return c.AddVoter(ctx, node, addr)
}
