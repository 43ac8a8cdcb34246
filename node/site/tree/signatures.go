package tree

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/attest"
	"fengsui/cascade/register"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/telemetry"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/schema"
)

// signingDelay is how long a node runs before other sites may require it to sign its data. Until then the node can be
// downgraded to an earlier release that does not sign, without its data being refused.
const signingDelay = 24 * time.Hour

// openSignatures starts the service that signs the data that this site sends to other sites, and verifies the data that
// it receives. The data consists of observations, acts (records of people's actions) and case events.
func (t *Tree) openSignatures() {
	const recordsMax = 1 << 20
	docs := t.Documents()
	// Trust.Present accepts only the current root certificates, and no former ones. Upgraded tells the service when
	// other sites may require this site's signatures. Standby tells it when to distrust unsigned data from a backup
	// path.
	t.Signatures = attest.New(attest.Config{
		Site: t.Site, Signer: t.Signer(), Trust: t.Cred.Trust.Present(), Logger: t.Log.With("part", "signatures"),
		Store:    signingStore{docs: docs, records: docstore.Open[*signingRecord](docs, "signing records", recordsMax)},
		Upgraded: t.allNodesSign, Standby: t.isStandbyRelay, AcceptUnsigned: t.Config.AcceptUnsigned,
	})
	t.Observations.Signatures = t.Signatures
	t.Counter("fengsui_signatures_refused_total",
		"Observations, acts and case events that were altered, or lacked a required signature.", t.Signatures.Refused)
	t.Counter("fengsui_signatures_missing_total", "Observations, acts and case events that were accepted unsigned.",
		t.Signatures.Unsigned)
	t.Health.Add("signatures", t.checkSignatures)
}

func (t *Tree) checkSignatures(context.Context) (telemetry.State, string) {
	refusal, unsigned := t.Signatures.Status()
	switch {
	case refusal != "":
		return telemetry.Degraded, refusal
	case len(unsigned) > 0:
		return telemetry.OK, fmt.Sprintf(
			"unsigned data of %d sites was accepted, such as %s: a node on its way runs an earlier release",
			len(unsigned), unsigned[:min(len(unsigned), 5)])
	}
	return telemetry.OK, ""
}

// isSigning reports whether other sites may rely on this node to sign its data. Tests set SignsEarly to skip the delay.
func (t *Tree) isSigning() bool { return t.SignsEarly.Load() || time.Since(t.Started) >= signingDelay }

// allNodesSign reports whether every node of the site has run a signing release for at least signingDelay.
func (t *Tree) allNodesSign() bool {
	servers := t.Cluster.Servers()
	for _, s := range servers {
		// Each node gossips the result of its own isSigning as Signs.
		if s.Node != t.Config.Node && !t.mesh.MetaOf(s.Node).Signs {
			return false
		}
	}
	return len(servers) > 0 && t.isSigning()
}

// isStandbyRelay reports whether data from the site origin has arrived over a backup path that it should not be taking
// now. relay is the site that forwarded the data. A backup parent is the site to which a site connects while its
// regular parent is down.
//
// The result is true if two conditions hold. First, origin can reach relay only through the backup parent of some site.
// Second, the regular parent of that site reports it as online. Unsigned data that arrives on such a path is held back,
// and then refused.
func (t *Tree) isStandbyRelay(relay, origin identity.Site) bool {
	topo := t.Lineage.Document()
	for _, site := range topo.Sites() {
		place := topo.Place(site)
		// Look for a site whose subtree contains origin, and whose backup parent is in the subtree of relay. place is
		// that site's entry in the topology document. Origin itself must be outside the subtree of relay, or relay
		// would be on its regular path. A backup parent does not count if the site is also moving to it (Next) or away
		// from it (Former).
		hasSeparateBackup := place.Backup != "" && place.Backup != place.Next && place.Backup != place.Former
		if !hasSeparateBackup || !topo.Contains(relay, place.Backup) {
			continue
		}
		if !topo.Contains(site, origin) || topo.Contains(relay, origin) {
			continue
		}
		// The register holds the latest status report of each site below. An error in reading it is reported elsewhere.
		reports, _ := register.Reports(t.Table(schema.TableRegister), t.Site)
		return slices.ContainsFunc(reports, func(r register.Report) bool {
			return r.Live && r.Site == site.String() && r.Parent == place.Parent.String()
		})
	}
	return false
}

// signingRecord holds the data of an attest.Record in the document store, which all nodes of the site share. A record
// is a signing key or a requirement that a site must sign.
type signingRecord struct {
	docstore.Head
	Data []byte `json:"data,omitempty"`
}

// signingStore implements attest.Store.
type signingStore struct {
	docs    *docstore.Store
	records *docstore.Collection[*signingRecord]
}

func (s signingStore) Sync(ctx context.Context) { s.docs.WaitApplied(ctx) }

func (s signingStore) Get(id string) (attest.Record, bool, error) {
	all, err := s.records.All()
	if r := all[id]; r != nil && err == nil {
		return attest.Record{Data: r.Data, Changed: r.Changed}, true, nil
	}
	return attest.Record{}, false, err
}

func (s signingStore) Count(prefix string) (n int, _ error) {
	all, err := s.records.All()
	for id := range all {
		if strings.HasPrefix(id, prefix) {
			n++
		}
	}
	return n, err
}

func (s signingStore) Put(ctx context.Context, id, action string, data []byte) error {
	all, err := s.records.All()
	if err != nil {
		return err
	}
	r := &signingRecord{Head: docstore.Head{ID: id}, Data: data}
	if old := all[id]; old != nil {
		// The store replaces a record only if the new one names its current version.
		r.Version = old.Version
	}
	// ErrChanged means that another writer has just stored this record, which counts as success.
	if err := s.docs.Commit(ctx, id, action, s.records.Put(r)); !errors.Is(err, docstore.ErrChanged) {
		return err
	}
	return nil
}
