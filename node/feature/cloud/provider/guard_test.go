package provider

import (
	"errors"
	"testing"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/egress/egresstest"
)

func TestEndpointsPassTheAddressGuard(t *testing.T) {
	hosts := egresstest.Refused()
	hosts["link.test"], hosts["zero.test"], hosts["inner.test"], hosts["tencent-api.test"] = "169.254.7.7", "0.0.0.0",
		"10.251.3.77", "169.254.0.95"
	for _, provider := range []string{"alibaba", "huawei", "tencent"} {
		for name := range hosts {
			cloud, err := Open(Access{
				Provider: provider,
				Region:   "r",
				Project:  "p",
				KeyID:    "k",
				Secret:   "s",
				Endpoint: "https://" + name,
			})
			if err != nil {
				t.Fatal(err)
			}
			want := egress.ErrRefused
			if name == "inner.test" || name == "tencent-api.test" && provider == "tencent" {
				want = egresstest.ErrStopped
			}
			if _, err := cloud.Instances(egresstest.Context(t.Context(), hosts)); !errors.Is(err, want) {
				t.Errorf("%s at %s: %v, want %v", provider, name, err, want)
			}
		}
	}
}
