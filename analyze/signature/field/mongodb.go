package field

import (
	"fengsui/capture/flow"
	mongodbproto "fengsui/capture/proto/mongodb"
)

// mongodb returns the table of MongoDB. Its keywords are extensions, since Suricata has none for this protocol.
func mongodb() Protocol {
	return Protocol{
		App: flow.AppMongoDB,
		Buffers: []Buffer{{
			Names: []string{"mongodb.command"},
			Dirs:  ToServer,
			Need:  After(mongodbproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*mongodbproto.Transaction)
				if !ok || i > 0 || len(t.Statement) == 0 {
					return nil, false
				}
				return t.Statement, true
			},
		}},
		Events: mongodbproto.Anomalies,
	}
}
