package tree

import (
	"context"
	"errors"
	"strings"
	"time"

	"fengsui/cascade/attest"
	"fengsui/node/infra/telemetry"
	"fengsui/node/storage/docstore"
)

// openSignatures starts the service that signs the data that this site sends to other sites, and verifies the data that
// it receives. The data consists of observations, acts (records of people's actions) and case events.
func (t *Tree) openSignatures() {
	const recordsMax = 1 << 20
	docs := t.Documents()
	t.Signatures = attest.New(attest.Config{
		Site: t.Site, Signer: t.Signer(), Trust: t.Cred.Trust, Logger: t.Log.With("part", "signatures"),
		Store: signingStore{docs: docs, records: docstore.Open[*signingRecord](docs, "signing records", recordsMax)},
	})
	t.Observations.Signatures = t.Signatures
	t.Counter("fengsui_signatures_refused_total",
		"Observations, acts and case events that were altered or unsigned.", t.Signatures.Refused)
	t.Counter("fengsui_signatures_missing_total", "Observations, acts and case events that were refused as unsigned.",
		t.Signatures.Unsigned)
	t.Health.Add("signatures", t.checkSignatures)
}

func (t *Tree) checkSignatures(context.Context) (telemetry.State, string) {
	if refusal := t.Signatures.LastRefusal(); refusal != "" {
		return telemetry.Degraded, refusal
	}
	return telemetry.OK, ""
}

// signingRecord holds a site's signing key in the document store, which all nodes of the site share.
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

func (s signingStore) Get(id string) ([]byte, bool, error) {
	all, err := s.records.All()
	if r := all[id]; r != nil && err == nil {
		return r.Data, true, nil
	}
	return nil, false, err
}

func (s signingStore) List(prefix string) (map[string]time.Time, error) {
	all, err := s.records.All()
	found := map[string]time.Time{}
	for id, r := range all {
		if strings.HasPrefix(id, prefix) {
			found[id] = r.Changed
		}
	}
	return found, err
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
