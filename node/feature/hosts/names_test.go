package hosts

import (
	"strings"
	"testing"
)

func TestAnAgentMayHaveAnyNameThatAHostHas(t *testing.T) {
	for name, want := range map[string]bool{
		"财务01": true, "财务01.corp.example": true, "张三的 pc": true, "web01": true, "localhost.localdomain": true,
		strings.Repeat("财", 32): true, strings.Repeat("财", 33): false, strings.Repeat("a", 65): false,
		"": false, "财务PC": false, "10.0.0.1": false, "财务/01": false, "财务\n01": false, "财务..01": false, "..": false,
	} {
		if got := isHostName(name); got != want {
			t.Errorf("isHostName(%q) = %t, want %t", name, got, want)
		}
	}
}
