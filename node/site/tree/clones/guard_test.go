package clones

import (
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore/docstoretest"
)

func TestOnlyAHolderThatOutlivesARefusalProvesACopy(t *testing.T) {
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	peer := identity.Peer{Site: "440100", Key: key.Public()}
	for _, hasRestarted := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			hasAlert := false
			g := New(Config{
				Site: "440000", Node: "n1", Docs: docstoretest.New(t),
				Raise:               func(*alert.Alert) { hasAlert = true },
				ListLinkedElsewhere: func() (map[identity.Site]bool, error) { return nil, nil },
			})
			holder := link.Process{Peer: peer, ID: "first"}
			endSession := g.TrackSession(holder, func() {})
			g.claimLink(holder)
			if hasRestarted {
				time.AfterFunc(wire.HeartbeatLost, endSession)
			}
			isAccepted, hasProblem := false, false
			for range 15 {
				isAccepted = g.Accepts(link.Process{Peer: peer, ID: "second", Addr: "10.0.0.4:7430"})
				if _, err := g.updateHolds(t.Context()); err != nil {
					t.Fatal(err)
				}
				hasProblem = hasProblem || len(g.Check(t.Context())) > 0
				<-time.After(checkInterval)
			}
			if wantCopy := !hasRestarted; hasAlert != wantCopy || hasProblem != wantCopy || isAccepted == wantCopy {
				t.Errorf("got alert %v, problem %v and refusal %v, want each %v", hasAlert, hasProblem, !isAccepted, wantCopy)
			}
		})
	}
}
