package treemod

import (
	"encoding/json"

	"fengsui/node/api"
)

// admitsSite holds for an invitation that lets its site in without a further decision. After any other invitation, it
// is that decision which needs approval.
type admitsSite struct{}

// Holds implements api.BodyCondition.
func (admitsSite) Holds(body []byte) (bool, error) {
	var r api.InviteRequest
	err := json.Unmarshal(body, &r)
	return r.Approve, err
}
