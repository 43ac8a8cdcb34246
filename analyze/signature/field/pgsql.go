package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/database"
	pgsqlproto "fengsui/capture/proto/pgsql"
)

// pgsql returns the rule keywords of PostgreSQL. The query is a single value, so Get fails for an index i above 0.
func pgsql() Protocol {
	return Protocol{
		App: flow.AppPgSQL,
		Buffers: []Buffer{{
			Names: []string{"pgsql.query"},
			Dirs:  ToServer,
			Need:  After(database.Done), // rules inspect the query only once the request is complete
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t, ok := v.Tx.(*pgsqlproto.Transaction)
				if !ok || i > 0 || len(t.Text) == 0 {
					return nil, false
				}
				return t.Text, true
			},
		}},
		Events: pgsqlproto.Anomalies, // the names that the keyword app-layer-event accepts
	}
}
