// Package orderstest provides a store of orders for tests.
package orderstest

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"fengsui/cascade/acts"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/orders"
)

// New returns an empty store with a lasting log of its own. tree and triage may be nil.
func New(t testing.TB, site identity.Site, tree *topology.Lineage, triage orders.Triage) *orders.Store {
	t.Helper()
	sealer, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	if triage == nil {
		triage = emptyTriage{}
	}
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()})
	log := &acts.Log{Site: site, Tree: tree, Ledger: table.Handle, Sealer: sealer, Logger: slog.New(slog.DiscardHandler), Lasting: true}
	return orders.NewStore(orders.Config{
		Site: site, Tree: tree, Log: log, Triage: func() orders.Triage { return triage },
		Now: time.Now, WaitApplied: func(context.Context) {},
		DropActor: func(ctx context.Context) context.Context { return ctx },
	})
}

type emptyTriage struct{}

func (emptyTriage) ListOrders() ([]orders.Order, error) { return nil, nil }

func (emptyTriage) UndoOrder(context.Context, *orders.Order, orders.Change) error { return nil }
