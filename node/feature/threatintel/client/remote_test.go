package client

import (
	"errors"
	"testing"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/egress/egresstest"
)

func TestAProxyDoesNotOpenWhatTheGuardRefuses(t *testing.T) {
	ctx := egresstest.Context(t.Context(), egresstest.Hosts{
		"proxy.test": "10.251.3.77",
		"own.test":   "127.0.0.1",
		"feed.test":  "198.51.100.7",
	})
	c := Endpoint{Proxy: "http://proxy.test:3128"}.Open(1 << 20)
	defer c.Close()
	for host, want := range map[string]error{
		"own.test":      egress.ErrRefused,
		"127.0.0.1":     egress.ErrRefused,
		"localhost":     egress.ErrRefused,
		"app.localhost": egress.ErrRefused,
		"feed.test":     egresstest.ErrStopped,
	} {
		if _, _, err := c.Get(ctx, "http://"+host, ""); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", host, err, want)
		}
	}
}
