package field

import (
	"math"

	"fengsui/capture/flow"
	dhcpproto "fengsui/capture/proto/dhcp"
)

// dhcpTime defines a numeric keyword for a four-byte DHCP option. It has a single value, so only index 0 exists.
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
