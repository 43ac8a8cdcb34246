package cli

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/module/command"
)

func TestAFullCacheIsNoFault(t *testing.T) {
	got := fmt.Sprint(limitLines(command.Env{}, []api.LimitStatus{
		{Key: "limits.blob_cache", Bytes: true, Used: 2 << 30, Max: 2 << 30, Lost: 7},
		{Key: "limits.flows", Used: 900, Max: 1000},
		{Key: "limits.input_senders", Used: 10, Max: 100},
	}))
	if !strings.Contains(got, "limits.flows") || strings.Count(got, "limits.") != 1 {
		t.Error(got)
	}
}
