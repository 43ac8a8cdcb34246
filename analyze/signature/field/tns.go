package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/database"
	tnsproto "fengsui/capture/proto/tns"
)

// tns returns the table of Oracle TNS. Its keywords are extensions, since Suricata has none for this protocol.
func tns() Protocol {
	return Protocol{
		App: flow.AppTNS,
		Buffers: []Buffer{{
			Names: []string{"tns.query"},
			Dirs:  ToServer,
			Need:  After(database.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*tnsproto.Transaction)
				if !ok || i > 0 || len(t.Text) == 0 {
					return nil, false
				}
				return t.Text, true
			},
		}},
		Events: tnsproto.Anomalies,
	}
}
