package assets

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/asset"
	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// foundBy returns the names of the events that a search of a profile finds.
func foundBy(search string) (names []string) {
	filter := must(logsql.ParseFilter(search, time.Now()))
	for _, c := range [][4]string{
		{"login-in", "ssh", "203.0.113.9", "10.0.0.3"},
		{"login-elsewhere", "ssh", "10.0.0.7", "10.0.0.8"},
		{"outbound", event.KindFlow, "10.0.0.3", "198.51.100.1"},
		{"inbound", event.KindFlow, "203.0.113.9", "10.0.0.3"},
	} {
		var e event.Event
		var row logsql.Row
		e.Reset(c[1], time.Now())
		e.Addr(event.SourceIP, addr(c[2]))
		e.Addr(event.DestinationIP, addr(c[3]))
		if row.Set(&e, county+"/n1"); filter.Match(&row) {
			names = append(names, c[0])
		}
	}
	return names
}

func TestTheProfileOfAnAddressHasAllItsBlocks(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	s.register("10.0.0.3")
	must(0, s.AddSightings(server(addr("10.0.0.3"), asset.Scan)))

	p := must(s.Profile(t.Context(), "", addr("10.0.0.3"), true))
	var services []string
	for _, port := range p.Row.Machine.Services {
		services = append(services, fmt.Sprint(port.Port, " ", port.Product))
	}
	got := fmt.Sprintln(p.Inside, p.Row.Asset.Name, p.Row.Asset.Owner, strings.Join(services, ", "),
		p.Alerts[0].Source, p.Row.Vulnerabilities, foundBy(p.Searches.Logins), foundBy(p.Searches.OutgoingFlows))
	if want := "true oa 何俊杰 22 OpenSSH, 80 nginx 203.0.113.9 {1 3} [login-in] [outbound]\n"; got != want {
		t.Errorf("inside: got %swant %s", got, want)
	}

	p = must(s.Profile(t.Context(), "", addr("203.0.113.9"), true))
	if got := fmt.Sprint(p.Inside, p.AlertGroups, foundBy(p.Searches.Logins),
		foundBy(p.Searches.OutgoingFlows)); got != "false 1 [login-in] [inbound]" {
		t.Errorf("outside: %s", got)
	}
}

func TestTheProfileOfAnAssetListsItsAPIs(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	s.register("10.0.0.3")
	s.register("10.0.0.4")
	s.cfg.APIsAt = func(addresses []netip.Addr) ([]API, error) {
		if !slices.Contains(addresses, addr("10.0.0.3")) {
			return nil, nil
		}
		return slices.Repeat([]API{{Endpoint: "GET /person/{n}", Port: 8080}}, maxProfileAPIs+1), nil
	}
	for _, c := range []struct {
		ip            string
		mayReadAlerts bool
		listed, count int
	}{{"10.0.0.3", true, maxProfileAPIs, maxProfileAPIs + 1}, {"10.0.0.3", false, 0, 0}, {"10.0.0.4", true, 0, 0}} {
		p := must(s.Profile(t.Context(), "", addr(c.ip), c.mayReadAlerts))
		if len(p.APIs) != c.listed || p.APICount != c.count {
			t.Errorf("got %d of %d APIs, want %+v", len(p.APIs), p.APICount, c)
		}
	}
}
