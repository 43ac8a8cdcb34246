package cloud

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"fengsui/analyze/asset"
	"fengsui/node/feature/cloud/provider/providertest"
)

func TestEachOfTheFourViewsCountsItsMachines(t *testing.T) {
	s := newSite(t)
	for zone, addresses := range map[string]string{
		"school/web":   "10.8.0.1",
		"school/data":  "10.9.0.1 10.9.0.2",
		"school/admin": "10.7.0.1 10.7.0.2 10.7.0.3 10.7.0.4",
	} {
		for address := range strings.FieldsSeq(addresses) {
			s.found.See(asset.Sighting{Addr: netip.MustParseAddr(address), Zone: zone})
		}
	}
	s.enter("school", Tenant{VPCs: []VPC{
		{ID: "web", Networks: []string{"10.8.0.0/24"}},
		{ID: "data", Networks: []string{"10.9.0.0/24"}},
		{ID: "admin", Networks: []string{"10.7.0.0/24"}, Management: true},
	}})
	s.enter("portal", Tenant{Access: providertest.Serve(t, "tencent")}) // two machines, one with a public address
	s.alerts = nil
	s.attack("between two VPCs", "10.8.0.1", "10.9.0.1", 0)

	var got []string
	for _, view := range must(s.Posture(t.Context(), Filter{})).Views {
		got = append(got, fmt.Sprint(view.Key, " ", view.Instances))
	}
	if want := "boundary 1, in-vpc 5, inter-vpc 3, management 4"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
