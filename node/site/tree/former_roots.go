package tree

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/storage/docstore"
)

// Limits of former roots.
const (
	formerRootsMax         = 4096 // per site
	formerPerChildMax      = 128  // per child, including the sites below it
	formerBytesMax         = 1 << 20
	formerExchangeInterval = time.Hour // between exchanges with the parent while nothing changes
)

// formerRoots stores the root certificates under which sites signed before they joined this tree, so that those
// signatures stay verifiable. Child and parent exchange them as one JSON list each way. A peer may report former roots
// for its own site and the sites below it. This gives the peer no new power, because it can issue certificates for
// those sites anyway.
type formerRoots struct {
	tree       *Tree
	docs       *docstore.Store
	collection *docstore.Collection[*formerDocument]
}

type formerDocument struct {
	docstore.Head
	enrol.FormerRoots
}

func (t *Tree) openFormerRoots() {
	docs := t.Documents()
	t.formerRoots = &formerRoots{
		tree:       t,
		docs:       docs,
		collection: docstore.Open[*formerDocument](docs, "former roots", formerRootsMax),
	}
	// serve handles the streams that children open, and uplink runs on the leader to exchange with the parent.
	t.Replicate(link.KindFormer, t.formerRoots.serve, t.formerRoots.uplink)
	if err := t.formerRoots.load(); err != nil { // formerRoots.run loads them again
		t.Log.Warn("the former roots cannot be read", "error", err)
	}
}

// own returns the roots under which this site signed before it joined this tree.
func (f *formerRoots) own() []enrol.FormerRoots {
	if joined := f.tree.Cred.Member.Joined; joined != nil {
		return joined.Former
	}
	return nil
}

// listStored returns the former roots in the ledger of the sites for which include returns true.
func (f *formerRoots) listStored(include func(identity.Site) bool) (list []enrol.FormerRoots, _ error) {
	all, err := f.collection.All()
	for _, d := range all {
		if include(d.Site) {
			list = append(list, d.FormerRoots)
		}
	}
	return list, err
}

// load makes this node trust all known former roots.
func (f *formerRoots) load() error {
	list, err := f.listStored(func(identity.Site) bool { return true })
	var parsed []identity.Former
	for _, r := range append(list, f.own()...) {
		if p, err := r.Parse(); err == nil { // each was checked before it was stored
			parsed = append(parsed, p)
		}
	}
	f.tree.Cred.Trust.SetFormer(parsed)
	return err
}

// commitNew commits those former roots in list that are not in the ledger yet. reporter is the site that the list came
// from. It is an error if a root belongs neither to reporter nor to a site below it.
func (f *formerRoots) commitNew(ctx context.Context, reporter identity.Site, list []enrol.FormerRoots) error {
	for _, r := range list {
		if _, err := r.Parse(); err != nil {
			return err
		}
		if !reporter.Contains(r.Site) {
			return fmt.Errorf("%s reports the former roots of %s, which is not below it", reporter, r.Site)
		}
		// The ID is a hash of the content, so roots that are already stored are skipped.
		id := gmcrypto.Fingerprint(gmcrypto.SM3([]byte(r.Site), []byte(r.Roots))).String()
		if _, err := f.collection.Get(id); err == nil {
			continue
		}
		stored, err := f.listStored(reporter.Contains)
		if err != nil {
			return err
		}
		// formerPerChildMax applies only to what a child reports, not to this site's own roots or the parent's.
		if f.tree.Site.Above(reporter) && len(stored) >= formerPerChildMax {
			return fmt.Errorf("%s reports more than %d former roots", reporter, formerPerChildMax)
		}
		r.Until = r.Until.UTC()
		doc := &formerDocument{Head: docstore.Head{ID: id}, FormerRoots: r}
		if err := f.docs.Commit(ctx, "former root of "+r.Site.String(),
			"accepted for signatures until "+r.Until.Format(time.RFC3339), f.collection.Put(doc)); err != nil {
			return err
		}
	}
	return nil
}

// serve handles a child's exchange: it stores the former roots of the child's subtree, and replies with those of this
// site.
func (f *formerRoots) serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithTimeout(ctx, wire.ReceiptTimeout)
	defer cancel()
	closeConn := wire.Bind(ctx, conn) // Bind also closes conn when ctx ends
	defer closeConn()
	var theirs []enrol.FormerRoots
	if err := json.NewDecoder(io.LimitReader(conn, formerBytesMax)).Decode(&theirs); err != nil {
		return fmt.Errorf("read former roots: %w", err)
	}
	if err := f.commitNew(ctx, peer.Site, theirs); err != nil {
		return err
	}
	ours, err := f.listStored(func(s identity.Site) bool { return s == f.tree.Site })
	if err != nil {
		return err
	}
	return json.NewEncoder(conn).Encode(ours)
}

// uplink exchanges former roots with the parent, at once and after each change.
func (f *formerRoots) uplink(
	ctx context.Context, parent identity.Site, open func(context.Context) (net.Conn, error),
) error {
	retry := task.Backoff{First: time.Second, Max: 10 * time.Minute}
	for ctx.Err() == nil {
		changed := f.collection.Watch()
		if err := f.exchange(ctx, parent, open); err != nil {
			f.tree.Log.Debug("the former roots were not exchanged with the parent", "error", err)
			retry.Wait(ctx)
			continue
		}
		retry.Reset()
		select {
		case <-ctx.Done():
		case <-changed:
		case <-time.After(formerExchangeInterval):
		}
	}
	return nil
}

// exchange performs one exchange with the parent. It sends the former roots of this site and the sites below, and
// stores those in the reply.
func (f *formerRoots) exchange(
	ctx context.Context, parent identity.Site, open func(context.Context) (net.Conn, error),
) error {
	if err := f.commitNew(ctx, f.tree.Site, f.own()); err != nil {
		return err
	}
	ours, err := f.listStored(f.tree.Site.Contains)
	if err != nil {
		return err
	}
	conn, err := open(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, wire.ReceiptTimeout)
	defer cancel()
	closeConn := wire.Bind(ctx, conn)
	defer closeConn()
	if err := json.NewEncoder(conn).Encode(ours); err != nil {
		return err
	}
	var theirs []enrol.FormerRoots
	if err := json.NewDecoder(io.LimitReader(conn, formerBytesMax)).Decode(&theirs); err != nil {
		return err
	}
	return f.commitNew(ctx, parent, theirs)
}
