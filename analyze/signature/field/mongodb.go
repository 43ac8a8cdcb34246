package field

import (
	"fengsui/capture/flow"
	mongodbproto "fengsui/capture/proto/mongodb"
)

// mongodb returns the rule keywords for MongoDB traffic. They are extensions of the rule language, since Suricata has
// none for this protocol.
func mongodb() Protocol {
	return Protocol{
		App: flow.AppMongoDB,
		Buffers: []Buffer{{
			Names: []string{"mongodb.command"},
			Dirs:  ToServer,
			// The buffer can be matched once the request has been parsed completely.
			Need: After(mongodbproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				// i is the index of the requested value. A transaction has only one command, at index 0.
				t, ok := v.Tx.(*mongodbproto.Transaction)
				if !ok || i > 0 || len(t.Statement) == 0 {
					return nil, false
				}
				return t.Statement, true
			},
		}},
		// These are the anomalies that rules can name in the keyword app-layer-event.
		Events: mongodbproto.Anomalies,
	}
}
