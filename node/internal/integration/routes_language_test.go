package integration

import (
	"encoding/json"
	"testing"

	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
)

// Any call can stand in the audit, because a refused one always does.
func TestEveryOperationHasAChineseName(t *testing.T) {
	text, err := api.Document(node.Routes)
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Paths map[string]map[string]struct{ OperationID string }
	}
	if err := json.Unmarshal(text, &doc); err != nil || len(doc.Paths) == 0 {
		t.Fatal(len(doc.Paths), err)
	}
	for _, methods := range doc.Paths {
		for _, o := range methods {
			if name, _ := audit.ChineseAction(audit.KindEvent, "call: "+o.OperationID); name == o.OperationID {
				t.Errorf(`add %q to infra/i18n/catalog/zh/audit.po, under msgctxt "audit call"`, o.OperationID)
			}
		}
	}
}
