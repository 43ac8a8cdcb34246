package signature

import (
	"fmt"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

func TestAlertsCarryWhatTheRuleSaysOfRoles(t *testing.T) {
	f := func(rule string, dir flow.Direction, want string) {
		t.Helper()
		got := "no alert"
		w := NewWorker(compile(t, rule), &Shared{}, func(a *alert.Alert) {
			got = fmt.Sprintf("target=%s outcome=%s home=%s client=%s", a.Target, a.Outcome, a.Home, a.Client)
		})
		w.Packet(makePacket(packet.KindUDP, "abc"), &flow.Flow{ID: 1, Kind: packet.KindUDP}, dir)
		if got != want {
			t.Errorf("%s\n got %s\nwant %s", rule, got, want)
		}
	}
	f(`alert udp any any -> any any (content:"abc"; target:src_ip; metadata: outcome likely_succeeded; sid:1;)`,
		flow.ToClient,
		"target=src_ip outcome=likely_succeeded home= client=dest_ip")
	f(`alert udp [$HTTP_SERVERS,10.9.0.0/16] any -> any any (content:"abc"; target:dest_ip; metadata: outcome nonsense; sid:1;)`,
		flow.ToServer,
		"target=dest_ip outcome= home=src_ip client=src_ip")
	f(`alert udp any any -> !$HOME_NET any (content:"abc"; metadata: outcome failed; sid:1;)`, flow.ToServer,
		"target= outcome=failed home=src_ip client=src_ip")
	f(`alert udp $EXTERNAL_NET any <> $HOME_NET any (content:"abc"; sid:1;)`, flow.ToServer,
		"target= outcome= home=src_ip client=src_ip")
}
