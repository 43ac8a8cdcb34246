package assets

import (
	"fmt"
	"path/filepath"
	"testing"

	"fengsui/analyze/engine"
	"fengsui/node/feature/appaudit"
	"fengsui/node/feature/assets/portscan/portscantest"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/site/policy"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestAChangeOnADescribedServerNamesItsSystem(t *testing.T) {
	s, network := newSite(t, lwwstoretest.New(t, county)), portscantest.Network()
	shop := network.Addr().Next()
	described := appaudit.New(appaudit.Config{
		Observations:    s.cfg.Observations,
		File:            filepath.Join(t.TempDir(), "business"),
		InstallDetector: func(engine.Detector) {},
	})
	apply, _ := described.Build([]policy.Document{{Body: fmt.Appendf(nil, "system: shop\nservers: %s:2201", shop)}})
	must(apply(t.Context()))
	s.cfg.SystemAt = described.SystemAt
	s.authorise(scanpermit.Permit{Rate: 5000}, network)
	scan := func() { must(s.Rescan(t.Context(), shop, "2201-2202")) }

	portscantest.Greet(t, shop, 2201, "SSH-2.0-OpenSSH_9.6\r\n")
	scan()
	scan()
	s.wantAlerts()
	stop := portscantest.Greet(t, shop, 2202, "-NOAUTH\r\n")
	scan()
	s.wantAlerts("Port opened: 2202/tcp Redis[shop]")

	s.register(shop.String()) // under other words for the system
	stop()
	scan()
	s.wantAlerts("Port closed: 2202/tcp Redis[shop]")
}
