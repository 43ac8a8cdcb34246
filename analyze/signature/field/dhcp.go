package field

import (
	"math"

	"fengsui/capture/flow"
	dhcpproto "fengsui/capture/proto/dhcp"
)

// dhcpTime defines a numeric rule keyword for the four-byte DHCP option with the given code. The keyword applies in
// both directions, once the message is completely parsed. Get returns the keyword's i-th value, and an option has only
// one.
func dhcpTime(name string, code uint8) Number {
	return Number{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(dhcpproto.Done),
		Max:   math.MaxUint64,
		Get: func(v *View, i int) (uint64, bool) {
			t, ok := v.Tx.(*dhcpproto.Transaction)
			if !ok || i > 0 {
				return 0, false
			}
			n, ok := t.Number(code)
			return uint64(n), ok
		},
	}
}

// dhcp returns the rule keywords of DHCP. Events lists the parser's anomalies that app-layer-event can match.
func dhcp() Protocol {
	return Protocol{
		App: flow.AppDHCP,
		Numbers: []Number{
			dhcpTime("dhcp.leasetime", dhcpproto.OptLeaseTime),
			dhcpTime("dhcp.renewal_time", dhcpproto.OptRenewal),
			dhcpTime("dhcp.rebinding_time", dhcpproto.OptRebinding),
		},
		Events: dhcpproto.Anomalies,
	}
}
