package reparent

import (
	"fmt"
	"testing"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/node/api"
)

func viewOf(doc *topology.Document, reports []register.Report) api.TopologySite {
	var sites []*wire.SiteState
	for _, r := range reports {
		r.Online = true
		r.Since = 1
		r.Chart = doc.Number()
		sites = append(sites, r.SiteState)
	}
	return View("440000", sites, doc)
}

func TestOnlyCountiesThatCanUseADirectRouteGetOne(t *testing.T) {
	byFiles, probe := heard("440103", "440100"), heard("440104", "440100")
	withoutTopology := heard("440105", "440100")
	byFiles.Health = register.EncodeHealth(&wire.SiteHealth{Carrier: api.CarrierFiles})
	probe.Probe = true
	withoutTopology.Certified = 0
	reports := []register.Report{
		heard("440100", "440000"), heard("440106", "440100"), heard("440112", "440100"), heard("440303", "440000"),
		heard("44010001", "440100"), byFiles, probe, withoutTopology, heard("440111", "440100"),
	}
	d := draftOf(nil, reports...)
	if err := d.applyOrder(topology.Order{Verb: topology.BackUp, Site: "440112"}); err != nil {
		t.Fatal(err)
	}
	ordered := d.finish()
	d = draftOf(ordered, reports...)
	d.grantDirectRoutes(viewOf(ordered, reports))
	granted := d.finish()
	if want := "440106, 440111 may report directly"; granted.Note != want {
		t.Errorf("got %q, want %q", granted.Note, want)
	}
	if !hasSameOrders(ordered, granted) || hasSameOrders(nil, granted) {
		t.Error("hasSameOrders: want it to ignore default routes, and to notice an order")
	}

	codes := map[string]string{}
	for site, problems := range ListUntestedRoutes(viewOf(granted, reports)) {
		codes[site] = problems[0].Code
	}
	const want = "map[440105:direct_route.unauthorised 440112:direct_route.unauthorised]"
	if got := fmt.Sprint(codes); got != want {
		t.Errorf("ListUntestedRoutes() = %s, want %s", got, want)
	}

	d = draftOf(granted, reports...)
	d.withdrawDirectRoutes(true /* declined */)
	if got := fmt.Sprint(d.Sites()); got != "[440112]" {
		t.Errorf("after declining, the places are %s, want [440112]", got)
	}
}
