// Package docstoretest gives tests a document store on a real state machine, without a node.
package docstoretest

import (
	"context"
	"testing"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto"
	"fengsui/node/storage/docstore"
)

// New returns an empty document store.
func New(t testing.TB) *docstore.Store {
	t.Helper()
	sealer, err := gmcrypto.NewSealer([]byte("a key for a test"))
	if err != nil {
		t.Fatal(err)
	}
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cabinet", Kinds: docstore.Kinds(), Table: docstore.NewTable()})
	return &docstore.Store{Ledger: table.Handle, Sealer: sealer, WaitApplied: func(context.Context) {}}
}
