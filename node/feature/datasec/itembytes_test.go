package datasec

import (
	"fmt"
	"testing"
	"time"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAnEndpoint(t *testing.T) {
	s := start(t, "440106")
	limitstest.CheckItemBytes(t, limits.APIEndpoints, func() int64 {
		endpoints := map[string]Asset{}
		for i := range endpointsMax {
			id := fmt.Sprintf("%032x", i)
			endpoints[id] = Asset{
				ID: id, Source: "office", Kind: Endpoint, Server: "10.1.2.3:80", Seen: time.Now(),
				Name:   fmt.Sprintf("GET oa.example/api/list%d/{id}", i),
				Fields: make([]Element, 2),
			}
		}
		check(t, s.assets.PutAll(endpoints))
		return int64(len(s.storedWhere(func(a *Asset) bool { return a.Kind == Endpoint })))
	})
}
