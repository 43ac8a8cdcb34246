package upload

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
)

// A session with a restored parent takes deliveries back. It may break before that is saved.
func TestASessionContinuesFromUnsavedAcknowledgements(t *testing.T) {
	shared()
	for name, isParentBehind := range map[string]bool{"the parent lacks the rest": true, "only its reply was lost": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				parent, child := newTier(t, city), newTier(t, county)
				child.under(parent).start()
				stream := child.produce(wire.ClassAlert, 0, 100, 50)
				child.awaitDelivered(stream, 100)
				firstBatch, err := readStream(child.ledger.Handle, stream)
				if err != nil {
					t.Fatal(err)
				}
				state := backup(t, parent)
				child.produce(wire.ClassAlert, 100, 100, 50)
				child.awaitDelivered(stream, 200)
				child.stop()

				child.client = child.newClient()
				child.client.acks.add(stream, firstBatch.Above, 101, 0)
				saveDelay := 2 * child.client.cfg.AckEvery
				if isParentBehind {
					parent = again(t, parent, state)
					child.link.SetServe(func(ctx context.Context, conn net.Conn) error {
						task.Sleep(ctx, saveDelay)
						return parent.server.Serve(ctx, conn, child.peer())
					})
				}
				child.start()
				task.Sleep(t.Context(), time.Minute)
				got, err := readStream(child.ledger.Handle, stream)
				if err != nil || got.Pending() != 0 {
					t.Fatalf("readStream() = %d pending records, %v; want none", got.Pending(), err)
				}
				parent.check(county, wire.ClassAlert, 200)
			})
		})
	}
}
