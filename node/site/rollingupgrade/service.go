package rollingupgrade

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/deploy/bundle"
	"fengsui/deploy/upgrade"
	"fengsui/federation/durable"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
)

// Blobs stores bundles, and fetches them from other nodes.
type Blobs interface {
	Put(r io.Reader) (blob.Ref, error)
	Fetch(ctx context.Context, ref blob.Ref) error
	Open(ref blob.Ref) (*blob.File, error)
}

// Service accepts bundles and orders from operators, and reports the progress of upgrades. A bundle is a signed release
// archive, and an order instructs nodes to install one. All fields are required.
type Service struct {
	Blobs
	Site          identity.Site
	Node, Version string
	Dir           upgrade.Dir
	Keys          func() []string // fingerprints of the keys that may sign a bundle

	Tree      *topology.Lineage
	Ledger    *ledger.Handle // the table of issued documents
	Sealer    issue.Sealer
	Publisher *issue.Publisher
	Reporter  *issue.Reporter
	// Catchup waits until this node has applied everything that the site has committed.
	Catchup func(context.Context) error
	// A Progress describes one node, and how far its upgrade has come.
	Members func() []Progress                         // lists the nodes of this site, without their upgrade stage
	Subtree func(context.Context) ([]Progress, error) // the nodes of this site and of the sites below
	View    func() (api.TopologySite, error)          // this site and those below it

	receiving sync.Mutex
}

// PieceBytes is the part of a bundle that one call uploads.
const PieceBytes = 2 << 20

// Piece is a part of a bundle. A node receives one bundle at a time; offset 0 starts a new one.
type Piece struct {
	Offset int64  `json:"offset" minimum:"0"`
	Data   []byte `json:"data"`
	Last   bool   `json:"last,omitempty"`
}

// Received is the response to a Piece. After the last piece, Bundle is the name by which a Request refers to the
// bundle.
type Received struct {
	Bundle string `json:"bundle,omitempty" doc:"after the last piece: its name in an order"`
}

// Receive stores a piece. After the last one, the bundle is verified and stored for other nodes to fetch.
func (svc *Service) Receive(p Piece) (Received, error) {
	svc.receiving.Lock()
	defer svc.receiving.Unlock()
	if err := durable.EnsureDir(string(svc.Dir), 0o700); err != nil {
		return Received{}, err
	}
	if err := durable.CheckFreeSpace(string(svc.Dir), bundle.BytesMax); err != nil {
		return Received{}, refusef("%w", err)
	}
	flags := os.O_CREATE | os.O_RDWR
	if p.Offset == 0 {
		flags |= os.O_TRUNC
	}
	f, err := os.OpenFile(svc.Dir.Path("incoming"), flags, 0o600)
	if err != nil {
		return Received{}, err
	}
	defer func() { _ = f.Close() }() // a failed write is caught when the bundle is verified
	size := p.Offset + int64(len(p.Data))
	// The piece must begin exactly where the bytes received so far end.
	if have, err := f.Seek(0, io.SeekEnd); err != nil || have != p.Offset || size > bundle.BytesMax {
		return Received{}, refusef(
			"a piece at %d does not follow the %d bytes that have come, or the bundle is too large", p.Offset, have)
	}
	if _, err := f.Write(p.Data); err != nil || !p.Last {
		return Received{}, err
	}
	defer func() { _ = os.Remove(f.Name()) }() // if removal fails, the next upload replaces the file
	if _, err := svc.verifyBundle(f, size); err != nil {
		return Received{}, refusef("%w", err)
	}
	ref, err := svc.Put(io.NewSectionReader(f, 0, size))
	return Received{ref.String()}, err
}

func (svc *Service) verifyBundle(r io.ReaderAt, size int64) (*bundle.Bundle, error) {
	b, err := bundle.Open(r, size, svc.Keys())
	if errors.Is(err, bundle.ErrSigner) {
		err = fmt.Errorf("%w; if that is the key of your releases, list it in upgrade.keys of %s/%s and reload", err,
			svc.Site, svc.Node)
	}
	return b, err
}

// Check verifies that a bundle is stored locally, complete, and signed by a key that this node trusts. It then passes
// the bundle to use.
func (svc *Service) Check(ref blob.Ref, use func(*bundle.Bundle) error) error {
	f, err := svc.Open(ref)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // the file is read-only
	b, err := svc.verifyBundle(f, ref.Size)
	if err != nil {
		return err
	}
	return use(b)
}

// Request asks for an upgrade. Its Terms say where and how the upgrade is carried out. Bundles names one bundle for
// each processor architecture. If Targets is set, only those sites and the sites below them are upgraded.
type Request struct {
	Terms
	Bundles []string `json:"bundles" doc:"one for each kind of processor"`
	Targets []string `json:"targets,omitempty" maxItems:"1024" doc:"only these sites and those below them"`
}

// Order validates a request as far as this site can, and issues the order.
func (svc *Service) Order(ctx context.Context, r Request) (Status, error) {
	if err := r.check(); err != nil {
		return Status{}, err
	}
	if len(r.Bundles) == 0 || len(r.Bundles) > bundlesMax {
		return Status{}, refusef("want 1 to %d bundles", bundlesMax)
	}
	o := Order{Terms: r.Terms, Bundles: map[string]blob.Ref{}}
	for _, name := range r.Bundles {
		if err := svc.addBundle(&o, name); err != nil {
			return Status{}, refusef("%w", err)
		}
	}
	_, hasBundle := o.Bundles[runtime.GOARCH]
	switch {
	case len(r.Targets) > 0: // each target's nodes check their own architecture
		o.IncludeSubtree = true
	case !hasBundle:
		return Status{}, refusef("the bundle is for %s, this machine is %s",
			strings.Join(slices.Sorted(maps.Keys(o.Bundles)), ", "), runtime.GOARCH)
	}
	subtree, err := svc.Subtree(ctx)
	if err != nil {
		return Status{}, err
	}
	if err := svc.checkDowngrade(o, r.Targets, subtree); err != nil {
		return Status{}, err
	}
	tree, err := svc.View()
	if err != nil {
		return Status{}, err
	}
	if err := svc.checkCutOff(o, r.Targets, tree); err != nil {
		return Status{}, err
	}
	return svc.publish(ctx, o, r.Targets)
}

func (svc *Service) addBundle(o *Order, name string) error {
	ref, err := blob.ParseRef(name)
	if err != nil {
		return err
	}
	return svc.Check(ref, func(b *bundle.Bundle) error {
		if o.Version != "" && o.Version != b.Version {
			return fmt.Errorf("the bundles are of two versions, %s and %s", o.Version, b.Version)
		}
		o.Version, o.Bundles[b.Arch] = b.Version, ref
		return nil
	})
}

// Cancel cancels the upgrades ordered for this site and those below, by issuing an order without a version. A node that
// has begun its trial run of the new version finishes that trial.
func (svc *Service) Cancel(ctx context.Context) (Status, error) {
	return svc.publish(ctx, Order{Terms: Terms{IncludeSubtree: true}}, nil)
}

func (svc *Service) publish(ctx context.Context, o Order, targets []string) (Status, error) {
	nodes, err := svc.Subtree(ctx)
	if err != nil {
		return Status{}, err
	}
	draft := issue.Draft{Kind: documentKind, Name: documentName}
	for _, site := range targets {
		if !slices.ContainsFunc(nodes, func(p Progress) bool { return p.Site == site }) {
			return Status{}, refusef("%q is no site at or below %s", site, svc.Site)
		}
		draft.Targets = append(draft.Targets, identity.Site(site))
	}
	known, err := svc.orders(func(*StoredOrder) bool { return true })
	if err != nil {
		return Status{}, err
	}
	// The ID is the current time, raised above the IDs of all known orders. The document also lists the ID of each
	// known order from a higher site, by issuer. The new order supersedes exactly those orders.
	o.ID = time.Now().UnixNano()
	knownOrderIDs := map[string]int64{}
	for _, order := range known {
		o.ID = max(o.ID, order.ID+1)
		// own marks an order that this site has issued.
		if !order.own {
			knownOrderIDs[order.Issuer] = order.ID
		}
	}
	draft.Body, err = json.Marshal(orderDocument{o, knownOrderIDs})
	if err != nil {
		return Status{}, err
	}
	if _, err := svc.Publisher.Issue(ctx, draft); err != nil {
		return Status{}, err
	}
	if err := svc.Catchup(ctx); err != nil {
		return Status{}, err
	}
	return svc.Status(ctx)
}
