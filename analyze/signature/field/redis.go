package field

import (
	"fengsui/capture/flow"
	redisproto "fengsui/capture/proto/redis"
)

// redis returns the table of Redis. Its keywords are extensions, since Suricata has none for this protocol.
func redis() Protocol {
	return Protocol{
		App: flow.AppRedis,
		Buffers: []Buffer{{
			Names: []string{"redis.command"},
			Dirs:  ToServer,
			Need:  After(redisproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*redisproto.Transaction)
				if !ok || i > 0 {
					return nil, false
				}
				return t.Text, true
			},
		}},
		Events: redisproto.Anomalies,
	}
}
