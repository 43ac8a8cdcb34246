package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/database"
	mysqlproto "fengsui/capture/proto/mysql"
)

// mysql returns the rule keywords of MySQL. Each Buffer is a part of a transaction that rules can inspect. Its Need is
// the parser progress at which its values are final. Its Get returns the i-th value: a transaction has one command and
// may have many rows.
func mysql() Protocol {
	return Protocol{
		App: flow.AppMySQL,
		Buffers: []Buffer{
			{
				Names: []string{"mysql.command"},
				Dirs:  ToServer,
				Need:  After(database.Done),
				Get: func(v *View, i int, _ []byte) ([]byte, bool) {
					t, ok := v.Tx.(*mysqlproto.Transaction)
					if !ok || i > 0 || len(t.Text) == 0 {
						return nil, false
					}
					return t.Text, true
				},
			},
			{
				Names: []string{"mysql.rows"},
				Dirs:  ToClient,
				Need:  After(database.Done),
				Multi: true,
				Get: func(v *View, i int, _ []byte) ([]byte, bool) {
					t, ok := v.Tx.(*mysqlproto.Transaction)
					if !ok || i >= len(t.Lines) {
						return nil, false
					}
					return t.Lines[i], true
				},
			},
		},
		Events: mysqlproto.Anomalies,
	}
}
