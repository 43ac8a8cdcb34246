package triagemod

import "encoding/json"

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
