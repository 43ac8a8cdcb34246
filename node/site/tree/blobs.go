package tree

import (
	"context"
	"net"
	"path/filepath"

	"fengsui/cascade/blob"
	"fengsui/federation/link"
	"fengsui/node/infra/limits"
)

// localBlob returns a blob that this node stores outside the blob cache, or nil. A blob is a piece of content that is
// identified by its digest. It may be held by a module, or be the body of a policy in the ledger.
func (t *Tree) localBlob(ref blob.Ref) []byte {
	if body := t.Hooks.ModuleBlob(ref); body != nil {
		return body
	}
	return t.PolicyStore().FindBody(ref)
}

// openBlobs opens the blob cache, and serves it to other nodes. The store also serves the blobs that Kept finds outside
// the cache.
func (t *Tree) openBlobs() (err error) {
	t.Blobs, err = blob.NewStore(blob.Config{
		Site:     t.Site,
		Dir:      filepath.Join(t.Config.Data, "blobs"),
		Sealer:   t.Cred.Sealer,
		Leads:    t.Cluster.IsLeader,
		Sources:  t.blobSources,
		Kept:     t.localBlob,
		BytesMax: int64(t.Limits.Value(limits.BlobCache)),
		Logger:   t.Log.With("part", "blobs"),
	})
	if err == nil {
		t.Serve(link.KindBlob, t.serveBlob)
		t.Limits.Watch(limits.BlobCache, t.Blobs.Usage)
	}
	return err
}

// blobSources lists the nodes to ask for a blob, in order. Every node asks the other live nodes of its site. Only the
// leader also asks the parent site, and it does so last. A source with Relay set is asked to fetch a blob that it
// lacks, so the other nodes reach the parent through the leader.
func (t *Tree) blobSources() (list []blob.Source) {
	leader, _ := t.Cluster.Leader()
	for _, node := range t.aliveNodes() {
		list = append(list, blob.Source{
			Relay: node == leader,
			Open:  func(ctx context.Context) (net.Conn, error) { return t.mesh.OpenNode(ctx, node, link.KindBlob) },
		})
	}
	if leader == t.Config.Node && t.SendsFiles() {
		return append(list, blob.Source{Relay: true, Open: t.folders.blobs.openFetch})
	}
	if leader == t.Config.Node && t.Parent() != nil {
		list = append(list, blob.Source{
			Relay: true,
			Open:  func(ctx context.Context) (net.Conn, error) { return t.Up.Open(ctx, link.KindBlob) },
		})
	}
	return list
}
