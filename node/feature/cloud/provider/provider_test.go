package provider_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/node/feature/cloud/provider"
	"fengsui/node/feature/cloud/provider/providertest"
)

func TestThreeCloudsSayTheSame(t *testing.T) {
	const want = `[{vpc-portal 门户 [172.16.0.0/16]}]
[{i-web portal-web vpc-portal Kylin V10 true [172.16.1.10] [203.0.113.10]} {i-db portal-db vpc-portal Kylin V10 false [172.16.1.20] []}]
a1 1772352000 ops 198.51.100.7 false
a2 1772352000 ops 198.51.100.7 false
1 1772352000 2 172.16.1.10 false
2 1772352000 4 172.16.1.10 true
`
	for _, name := range []string{"alibaba", "huawei", "tencent"} {
		access, ctx, now := providertest.Serve(t, name), t.Context(), time.Now()
		c, err := provider.Open(access)
		if err != nil {
			t.Fatal(err)
		}
		networks, errNetworks := c.Networks(ctx)
		instances, errInstances := c.Instances(ctx)
		acts, errActs := c.AuditEvents(ctx, now, now)
		findings, errFindings := c.Findings(ctx, now, now)
		got := fmt.Sprintln(networks) + fmt.Sprintln(instances)
		for _, a := range acts {
			got += fmt.Sprintln(a.ID, a.At.Unix(), a.User, a.From, a.Failed)
		}
		for _, f := range findings {
			got += fmt.Sprintln(f.ID, f.At.Unix(), int(f.Level), f.Host, f.Settled)
		}
		if err := errors.Join(errNetworks, errInstances, errActs, errFindings); err != nil || got != want {
			t.Errorf("%s: %v\n%s", name, err, got)
		}

		access.Secret = "another"
		if c, err = provider.Open(access); err == nil {
			_, err = c.Instances(ctx)
		}
		if !strings.Contains(fmt.Sprint(err), "wrong signature") {
			t.Errorf("%s with another secret: %v", name, err)
		}
	}
}
