package register

import (
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/cascadetest"
	"fengsui/cascade/wire"
)

// sendHeartbeat opens a session of its own for the child, and returns the first answer.
func (c *child) sendHeartbeat(parent *site, state *wire.SiteState) *wire.RegisterDown {
	link := cascadetest.NewLink(func(ctx context.Context, conn net.Conn) error {
		return parent.server.ServeHeartbeats(ctx, conn, c.peer("n1"))
	})
	defer link.Close()
	conn := wire.NewConn(must[net.Conn](c.t)(link.Open(context.Background())))
	beat := &wire.Heartbeat{Version: wire.Version, Number: 1, Summary: &wire.Summary{Site: state.Site, Sites: []*wire.SiteState{state}}}
	answer := &wire.RegisterDown{}
	if err := conn.Write(&wire.RegisterUp{Body: &wire.RegisterUp_Heartbeat{Heartbeat: beat}}); err != nil {
		c.t.Fatal(err)
	}
	if err := conn.Read(answer); err != nil {
		c.t.Fatal(err)
	}
	synctest.Wait()
	return answer
}

func TestAnOldChildIsRefusedUntilItIsUpgraded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		city := newSite(t, "440100", nil)
		closings := 0
		city.server.cfg.Release = "0.8.0"
		city.server.cfg.OnOldChild = func() { closings++ }
		county := city.child("440106")
		county.stop()

		for range 2 {
			<-time.After(time.Minute)
			end := county.sendHeartbeat(city, &wire.SiteState{Site: "440106", Version: "e345e9c0"}).GetEnd()
			const want = "440106 runs release 0.2.0 (e345e9c0), but 440100 runs 0.8.0 and works only with 0.7.0 or later: upgrade 440106"
			if end.GetCode() != wire.CodeVersion || !strings.Contains(end.GetText(), want) {
				t.Fatalf("the session ends with %v, want %q", end, want)
			}
		}
		if version, err := ReadOldVersion(city.ledger.Handle, "440106"); version != "e345e9c0" || err != nil {
			t.Errorf("ReadOldVersion = %q, %v, want the child's version", version, err)
		}
		if isOnline := city.member("440106").GetLink().GetOnline(); isOnline || closings != 1 {
			t.Errorf("online = %t after %d closings of its streams, want it offline after one", isOnline, closings)
		}

		<-time.After(time.Minute)
		onTrial := &wire.SiteState{Site: "440106", Version: "0.7.0", Level: 2}
		if answer := county.sendHeartbeat(city, onTrial); answer.GetHeartbeat() == nil {
			t.Errorf("0.7.0 on trial gets %v, want a reply", answer)
		}
		if version, err := ReadOldVersion(city.ledger.Handle, "440106"); version != "" || err != nil {
			t.Errorf("after the upgrade, ReadOldVersion = %q, %v, want none", version, err)
		}
	})
}
