package triagemod

import (
	"encoding/json"

	"fengsui/node/soc/triage"
)

// createsOrder holds for a decision that blocks, isolates or suppresses.
type createsOrder struct{}

// Holds implements api.BodyCondition.
func (createsOrder) Holds(body []byte) (bool, error) {
	var decision triage.Decision
	err := json.Unmarshal(body, &decision)
	return decision.CreatesOrder(), err
}

// undoesBlock holds for a request that undoes a block or an isolation. Undoing any other act needs no approval.
type undoesBlock struct{ adapter *Adapter }

// Holds implements api.BodyCondition.
func (c undoesBlock) Holds(body []byte) (bool, error) {
	var r UndoRequest
	if err := json.Unmarshal(body, &r); err != nil {
		return false, err
	}
	return MapError(c.adapter.IncludesBlock(r.Acts))
}
