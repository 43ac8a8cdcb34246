package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/database"
	tnsproto "fengsui/capture/proto/tns"
)

// tns returns the rule keywords for Oracle TNS. They are extensions, since Suricata has none for this protocol.
func tns() Protocol {
	return Protocol{
		App: flow.AppTNS,
		Buffers: []Buffer{{
			Names: []string{"tns.query"},
			Dirs:  ToServer,
			Need:  After(database.Done), // available once the request is complete
			// Get returns value i of the buffer. The only value is the text of the query.
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*tnsproto.Transaction)
				if !ok || i > 0 || len(t.Text) == 0 {
					return nil, false
				}
				return t.Text, true
			},
		}},
		Events: tnsproto.Anomalies, // the names that app-layer-event accepts
	}
}
