package tree

import (
	"context"
	"net"
	"slices"

	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
)

// Recovery takes back what a site has lost by going back in time.
type Recovery interface {
	issue.Gate
	issue.Collector
	// MarkParentHeard is called when the parent's records of this site have been compared with the site's own.
	MarkParentHeard()
	// SyncCopies takes back the lost policies among the observations that the parent has returned.
	SyncCopies(context.Context) error
}

// delegatingRecovery passes calls to Hooks.Recovery, which is set after the servers are made.
type delegatingRecovery struct{ t *Tree }

// IsRootsPolicy reports whether a policy lists the roots of trust. It is written from the site's keys, and
// children may need it before they can connect.
func IsRootsPolicy(key issue.Key) bool { return key.Kind == kindRoots }

// Await implements issue.Gate.
func (r delegatingRecovery) Await(ctx context.Context, key issue.Key) error {
	return r.t.Hooks.Recovery.Await(ctx, key)
}

// Wants implements issue.Collector.
func (r delegatingRecovery) Wants(ctx context.Context, v *wire.DocumentVersion) (bool, error) {
	return r.t.Hooks.Recovery.Wants(ctx, v)
}

// Collect implements issue.Collector.
func (r delegatingRecovery) Collect(ctx context.Context, child identity.Site, d *wire.Document) error {
	return r.t.Hooks.Recovery.Collect(ctx, child, d)
}

// Done implements issue.Collector.
func (r delegatingRecovery) Done(child identity.Site) { r.t.Hooks.Recovery.Done(child) }

// noteComparison waits for the audit trail, because every decision leaves a record there.
func (t *Tree) noteComparison(class wire.Class) {
	if class == wire.ClassAudit {
		t.Hooks.Recovery.MarkParentHeard()
	}
}

// ListEarlierChildren lists the children with a network link that had enrolled before this node started.
func (t *Tree) ListEarlierChildren() (list []identity.Site, _ error) {
	sites, err := t.Sites(context.Background())
	for _, s := range sites {
		if s.State == "approved" && s.Requested.Before(t.Started) {
			list = append(list, identity.Site(s.Site))
		}
	}
	return slices.DeleteFunc(list, t.isLinkedByFiles), err
}

// FetchFromChildren fetches a blob that this site has lost from the children that are connected to this node.
func (t *Tree) FetchFromChildren(ctx context.Context, ref blob.Ref) error {
	children, err := t.ListEarlierChildren()
	if err != nil {
		return err
	}
	var sources []blob.Source
	for _, child := range children {
		sources = append(sources, blob.Source{Open: func(ctx context.Context) (net.Conn, error) {
			return t.mesh.Link.OpenStream(ctx, link.Target{Site: child}, link.KindBlob)
		}})
	}
	return t.Blobs.FetchWith(ctx, ref, func() []blob.Source { return sources })
}

// serveBlob gives a site above only the files that it has sent down itself.
func (t *Tree) serveBlob(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	if peer.Site == t.Site || t.Lineage.EverCarried(t.Site, peer.Site) {
		return t.Blobs.Serve(ctx, conn, peer)
	}
	return t.Blobs.ServeOnly(ctx, conn, func(ref blob.Ref) []byte { return t.Hooks.IssuedBlob(peer.Site, ref) })
}
