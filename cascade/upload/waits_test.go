package upload

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

// A child with more than its share in a full archive is told so, keeps its records, and sends them when there is room:
// its alarms and its sister's records never wait.
func TestAChildIsToldToWait(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, low, sister := newTier(t, city), newTier(t, county), newTier(t, county2)
		var full atomic.Bool
		top.server.cfg.Waits = func(child identity.Site, class wire.Class) string {
			if full.Load() && child == county && class == wire.ClassAlert {
				return "no room for more of " + string(child)
			}
			return ""
		}
		low.under(top).start()
		sister.under(top).start()
		k := low.produce(wire.ClassAlert, 0, 10, 50)
		low.awaitDelivered(k, 10)

		full.Store(true)
		low.produce(wire.ClassAlert, 10, 10, 50)
		alarm, hers := low.produce(wire.ClassAlarm, 0, 1, 50), sister.produce(wire.ClassAlert, 0, 10, 50)
		top.await(alarm, 1)
		top.await(hers, 10)
		<-time.After(5 * time.Minute)
		if n := top.lane(k).Produced(); n != 10 {
			t.Errorf("%d records were taken from a county that is to wait", n)
		}
		if w := low.client.RefusalReasons(); len(w) != 1 || w[0] != "alert: no room for more of 440106" {
			t.Errorf("the county says %q", w)
		}
		if st := top.server.Stats(); st.Waits == 0 || st.Waits > 10 || st.Malformed != 0 {
			t.Errorf("counted %+v", st)
		}
		low.stop()
		low.client = low.newClient()
		low.start() // a new session is told at once
		<-time.After(time.Second)
		if w := low.client.RefusalReasons(); len(w) != 1 || !strings.Contains(w[0], "no room") {
			t.Errorf("after its start the county says %q", w)
		}

		full.Store(false)
		low.awaitDelivered(k, 20)
		top.check(county, wire.ClassAlert, 20)
		if w := low.client.RefusalReasons(); len(w) != 0 {
			t.Errorf("there is room again, and the county says %q", w)
		}
	})
}

// A bug that one child's session meets ends that session, wherever in it the panic is: it arrives where the session is
// served.
func TestAPanicEndsItsSession(t *testing.T) {
	shared()
	for name, when := range map[string]int{"while greeting": 1, "while reading": 2} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				top, low := newTier(t, city), newTier(t, county)
				asked := 0
				top.server.cfg.Waits = func(identity.Site, wire.Class) string {
					if asked++; asked == when {
						panic("a bug")
					}
					return ""
				}
				child, parent := net.Pipe()
				done := make(chan error, 1)
				go func() {
					done <- task.Catch(func() error {
						return top.server.Serve(context.Background(), parent, low.peer())
					})
				}()
				c := wire.NewConn(child)
				if err := c.Write(hello(wire.ClassAlert, county)); err != nil {
					t.Fatal(err)
				}
				var down wire.UploadDown
				if when == 2 {
					if err := c.Read(&down); err != nil {
						t.Fatal(err)
					}
					up, _ := batchOf(t, 1, county, 1, journal.Hash{}, 1)
					if err := c.Write(up); err != nil {
						t.Fatal(err)
					}
				}
				if err := c.Read(&down); err == nil {
					t.Errorf("the session goes on with %v", &down)
				}
				var p *task.Panic
				if err := <-done; !errors.As(err, &p) {
					t.Errorf("it ended with %v", err)
				}
				_ = child.Close()
			})
		})
	}
}
