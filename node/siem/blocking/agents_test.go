package blocking

import (
	"slices"
	"testing"
	"time"

	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

func TestAnOrderFollowsItsAgentOnlyWhileThatHoldsIt(t *testing.T) {
	const ordered, reported = "10.9.0.11", "10.9.0.12"
	now := time.Now()
	place := blockstate.Place{Kind: blockstate.OnAgent, Name: "web", Target: reported, Until: now.Add(time.Hour)}
	s := &Service{
		cfg:     Config{Now: time.Now},
		reports: map[blockstate.Key]report{{Target: siteReport}: {Places: []blockstate.Place{place}}},
	}
	for name, c := range map[string]struct {
		order orders.Order
		want  string
	}{
		"active":                {orders.Order{Until: now.Add(2 * time.Hour)}, reported},
		"lifted and still held": {orders.Order{Until: place.Until, Lifted: now}, reported},
		"lifted and replaced":   {orders.Order{Until: now.Add(time.Minute), Lifted: now}, ordered},
	} {
		c.order.Terms = orders.IsolateByAgent("web", ordered)
		if got := s.listAddresses(&c.order); !slices.Equal(got, []string{c.want}) {
			t.Errorf("%s: got the addresses %v, want %s", name, got, c.want)
		}
	}
}
