package field

import (
	"fengsui/capture/flow"
	redisproto "fengsui/capture/proto/redis"
)

// redis returns the rule keywords for the Redis protocol. They are extensions, since Suricata has none for Redis.
func redis() Protocol {
	return Protocol{
		App: flow.AppRedis,
		Buffers: []Buffer{{
			Names: []string{"redis.command"},
			Dirs:  ToServer,
			// The buffer can be matched once the command has been parsed completely.
			Need: After(redisproto.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*redisproto.Transaction)
				// i is the index of the requested value, and this buffer has only one value.
				if !ok || i > 0 {
					return nil, false
				}
				return t.Text, true
			},
		}},
		Events: redisproto.Anomalies,
	}
}
