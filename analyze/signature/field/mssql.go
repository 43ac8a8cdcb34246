package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/database"
	mssqlproto "fengsui/capture/proto/mssql"
)

// mssql returns the rule keywords for SQL Server. They are extensions, since Suricata has none for this protocol.
func mssql() Protocol {
	return Protocol{
		App: flow.AppMSSQL,
		Buffers: []Buffer{{
			Names: []string{"mssql.query"},
			Dirs:  ToServer,
			Need:  After(database.Done),
			// Get returns the buffer's value number i. The only value is the SQL text.
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*mssqlproto.Transaction)
				if !ok || i > 0 || len(t.Text) == 0 {
					return nil, false
				}
				return t.Text, true
			},
		}},
		Events: mssqlproto.Anomalies,
	}
}
