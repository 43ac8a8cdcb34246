package tree

import (
	"fengsui/cascade/acts"
	"fengsui/federation/link"
	"fengsui/node/storage/schema"
)

// openLastingLog opens LastingLog. Its table, stream and feed are named after cases, which were its first use.
func (t *Tree) openLastingLog() {
	t.LastingLog = &acts.Log{
		Site:       t.Site,
		Tree:       &t.Lineage,
		Ledger:     t.Table(schema.TableCases),
		Sealer:     t.Cred.Sealer,
		Logger:     t.Log.With("part", "cases"),
		Lasting:    true,
		Signatures: t.Signatures,
	}
	t.Replicate(link.KindCases, t.LastingLog.Serve, t.LastingLog.Uplink)
	t.CarryActs("cases", t.LastingLog)
}
