package tree

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/ferry"
	"fengsui/cascade/ferry/feed"
	"fengsui/cascade/issue"
	"fengsui/cascade/register"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/infra/background"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// sourceRecords begins the names of the journal's feeds. Like the other names of feeds and notes, it is written to
// files and must not change.
const sourceRecords = "records"

const siteKeysMax = 1024

// errNoConnection is returned for whatever needs a stream to a parent that is reached only by files.
var errNoConnection = errors.New("the link to the parent is made of files, which cannot carry this")

// folders runs the links that are made of files. The leader reads and writes them. Their state is in the observation
// store, so that every node can show it and the next leader continues from it.
type folders struct {
	tree     *Tree
	ferry    *ferry.Ferry
	sources  map[string]feed.Source
	sessions *register.FileSessions
	// siteKeys holds the site's keys since it began to read files. A one-way child never learns of a new key, and keeps
	// encrypting to the one that it knows.
	siteKeys *docstore.Collection[*siteKeyDocument]
	blobs    *carriedBlobs
	renewals carriedRenewals

	mu         sync.Mutex
	parentNode identity.Peer // the signer of the parent's files that has the newest site certificate
}

type siteKeyDocument struct {
	docstore.Head
	Key []byte `json:"key"` // PEM
}

// SendsFiles reports whether this site reaches its parent by files, and not over the network.
func (t *Tree) SendsFiles() bool { return t.Config.Folders.ToParent != "" }

// IsLinkOneWay reports whether this site sends files to its parent, and gets none back.
func (t *Tree) IsLinkOneWay() bool { return t.SendsFiles() && t.Config.Folders.FromParent == "" }

func (t *Tree) usesFolders() bool { return t.SendsFiles() || t.Config.Folders.FromChildren != "" }

// CarryActs lets a log of acts travel on links of files, under a name that must never change. Call it from the module's
// Open.
func (t *Tree) CarryActs(name string, log *acts.Log) { t.folders.sources[name] = acts.Feed{Log: log} }

func (t *Tree) openFolders() error {
	records, err := t.upload.Feeds(t.isParent)
	if err != nil {
		return err
	}
	f := &folders{
		tree:     t,
		sessions: t.Register.NewFileSessions(),
		siteKeys: docstore.Open[*siteKeyDocument](t.Documents(), "site keys for files", siteKeysMax),
		blobs:    newCarriedBlobs(t),
	}
	syncCopies := func(ctx context.Context) error { return t.Hooks.Recovery.SyncCopies(ctx) }
	f.sources = map[string]feed.Source{
		sourceRecords:   records,
		"policy":        issue.DocumentFeeds{Server: t.issue, Trust: enrol.Signatures{Credentials: t.Cred}},
		"policy-states": issue.StateFeed{Server: t.issue},
		"observations":  lwwstore.Feed{Store: t.Observations, OnHandBack: syncCopies},
		"blob":          f.blobs,
	}
	settings := t.Config.Folders
	f.ferry = ferry.New(ferry.Config{
		Site: t.Site,
		Settings: ferry.Settings{
			ToParent:     settings.ToParent,
			FromParent:   settings.FromParent,
			FromChildren: settings.FromChildren,
			ToChildren:   settings.ToChildren,
			Every:        settings.Every,
			Keep:         settings.Keep,
			MaxBytes:     settings.MaxBytes,
		},
		Store:        folderStore{t.Site, lwwstore.NewCollection[[]byte](t.Observations, lwwstore.Options{Name: "ferry"})},
		Logger:       t.Log.With("part", "folders"),
		Sources:      f.sources,
		Notes:        f.listNotes(records),
		Signer:       func() ferry.Signer { return ferry.Signer{Key: t.Cred.NodeKey, Chain: t.Cred.Chain()} },
		Parent:       f.findParent,
		SiteKey:      f.findSiteKey,
		Admit:        f.admitSender,
		HasLeft:      f.hasLeft,
		CheckRelease: f.checkSenderRelease,
		Verifier:     f.sessions.Verifier,
		Enrol:        f.sessions.Enrol,
	})
	t.folders = f
	f.registerMetrics()
	if t.usesFolders() {
		t.Health.Add("folders", f.checkHealth)
	}
	return nil
}

func (t *Tree) isParent(site identity.Site) bool { return t.Parent().GetSite() == site.String() }

// runFerry reads and writes files until ctx ends.
func (f *folders) runFerry(ctx context.Context) error {
	// A ledger that is behind would look as if it had been restored from a backup.
	if err := f.tree.Cluster.Catchup(ctx); err != nil {
		return err
	}
	ctx, group := task.WithContext(ctx)
	defer group.Close()
	group.Go(func() {
		f.tree.Jobs.Run(ctx, background.Job{
			Name: "maintain links of files",
			Pass: background.Every(f.tree.Config.Folders.Every, f.maintainLinks),
		})
		// With no child to keep and a context that has ended, this only closes the sessions.
		_ = f.sessions.Keep(ctx, nil)
	})
	return f.ferry.Run(ctx)
}

// maintainLinks keeps the children online whose files come, and records the site's key and its parent.
func (f *folders) maintainLinks(ctx context.Context) error {
	status, err := f.ferry.Status()
	if err != nil {
		return err
	}
	online := map[identity.Site]bool{}
	for _, l := range status.Links {
		if !l.ToParent && !f.isSilent(l) {
			online[l.Site] = true
		}
	}
	return errors.Join(f.sessions.Keep(ctx, online), f.recordSiteKey(ctx), f.recordParent(ctx))
}

func (f *folders) recordSiteKey(ctx context.Context) error {
	settings := f.tree.Config.Folders
	if settings.FromParent == "" && settings.FromChildren == "" {
		return nil
	}
	key := f.tree.Cred.SiteKey()
	id := key.Public().Fingerprint().String()
	if _, err := f.siteKeys.Get(id); !errors.Is(err, docstore.ErrUnknown) {
		return err
	}
	pem, err := gmcrypto.MarshalKey(key, nil)
	if err != nil {
		return err
	}
	doc := &siteKeyDocument{Head: docstore.Head{ID: id}, Key: pem}
	return f.tree.Documents().Commit(ctx, "site key "+id, "kept to decrypt files", f.siteKeys.Put(doc))
}

func (f *folders) findSiteKey(fingerprint gmcrypto.Fingerprint) *gmcrypto.PrivateKey {
	if key := f.tree.Cred.SiteKey(); key.Public().Fingerprint() == fingerprint {
		return key
	}
	doc, err := f.siteKeys.Get(fingerprint.String())
	if err != nil {
		return nil
	}
	key, err := gmcrypto.ParseKey(doc.Key, nil)
	if err != nil {
		return nil
	}
	return key
}

// findParent returns the parent, and its key if it has certified this site.
func (f *folders) findParent() (identity.Site, *gmcrypto.PublicKey) {
	parent := identity.Site(f.tree.Parent().GetSite())
	chain := f.tree.Cred.SiteChain()
	if i := slices.IndexFunc(chain, func(c *identity.Certificate) bool { return c.Site() == parent }); i >= 0 {
		return parent, chain[i].PublicKey()
	}
	return parent, nil
}

// admitSender verifies and authorizes the signer of a file like the peer of a connection.
func (f *folders) admitSender(chain []*identity.Certificate) (identity.Peer, error) {
	t := f.tree
	peer, err := t.Cred.Trust.Present().Verify(chain, time.Now())
	if errors.Is(err, identity.ErrNotYetValid) {
		return peer, feed.Classify(err)
	}
	if err != nil {
		return peer, fmt.Errorf("its sender's certificate is not trusted: %w", err)
	}
	if t.isParent(peer.Site) {
		if err := t.mesh.Auth.Admit(peer, link.KindLink); err != nil {
			return peer, feed.Classify(err)
		}
		f.rememberParentNode(peer)
		return peer, nil
	}
	err = t.mesh.Auth.Admit(peer, link.KindUpload)
	switch {
	case errors.Is(err, link.ErrNotReady):
		return peer, feed.Classify(err)
	case errors.Is(err, register.ErrOtherKey) && t.mesh.Auth.Admit(peer, link.KindRenew) == nil:
		return peer, ferry.ErrFormerKey
	}
	return peer, err
}

func (f *folders) rememberParentNode(node identity.Peer) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.parentNode.Chain == nil || !node.Chain[1].NotBefore().Before(f.parentNode.Chain[1].NotBefore()) {
		f.parentNode = node
	}
}

func (f *folders) newestParentNode() identity.Peer {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.parentNode
}

// recordParent stores the parent and its newest key in the ledger, as the uplink does on a network. Nodes that have
// joined the site later know their parent only from there.
func (f *folders) recordParent(ctx context.Context) error {
	parent := f.tree.Enrolment()
	if parent == nil || !f.tree.SendsFiles() {
		return nil
	}
	register.RecordParentKey(parent, f.newestParentNode())
	return f.tree.Register.SetParent(ctx, parent)
}

// folderStore implements ferry.Store.
type folderStore struct {
	site   identity.Site
	values *lwwstore.Collection[[]byte]
}

func (s folderStore) List(prefix string) (map[string][]byte, error) {
	found := map[string][]byte{}
	err := s.values.Each(s.site, prefix, func(item lwwstore.Item[[]byte]) bool {
		found[item.Key] = item.Value
		return true
	})
	return found, err
}

func (s folderStore) Put(key string, value []byte) error { return s.values.Put(key, value) }

func (s folderStore) Delete(key string) error { return s.values.Delete(key) }
