package field

import (
	"fengsui/capture/flow"
	rfbproto "fengsui/capture/proto/rfb"
)

// rfb returns the rule keywords of RFB, the protocol of VNC. Each has a single value, at index 0. Need is the
// progress that the transaction must have reached before the value can be inspected.
func rfb() Protocol {
	txOf := func(v *View) *rfbproto.Transaction { return v.Tx.(*rfbproto.Transaction) }
	return Protocol{
		App: flow.AppRFB,
		Buffers: []Buffer{{
			Names: []string{"rfb.name"}, Dirs: ToClient, Need: After(rfbproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) { return txOf(v).Name, i == 0 && txOf(v).InitSeen },
		}},
		Numbers: []Number{
			{
				Names: []string{"rfb.sectype"}, Dirs: ToServer, Need: After(rfbproto.SecurityDone), Max: 1<<32 - 1,
				Get: func(v *View, i int) (uint64, bool) {
					return uint64(txOf(v).Security), i == 0 && txOf(v).SecuritySeen
				},
			},
			{
				Names: []string{"rfb.secresult"}, Dirs: ToClient, Need: After(rfbproto.SecurityDone), Max: 1<<32 - 1,
				Words: map[string]uint64{
					"ok":      rfbproto.ResultOK,
					"fail":    rfbproto.ResultFail,
					"toomany": rfbproto.ResultTooMany,
					"unknown": 3,
				},
				Get: func(v *View, i int) (uint64, bool) {
					// Every result without a name counts as "unknown".
					return min(uint64(txOf(v).Result), 3), i == 0 && txOf(v).ResultSeen
				},
			},
		},
		Events: rfbproto.Anomalies, Frames: rfbproto.Frames,
	}
}
