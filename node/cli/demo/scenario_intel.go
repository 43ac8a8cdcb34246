package demo

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/capture/packettest"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/feature/threatintel/threatintelmod"
)

// indicatorIP is an address that appears in no other traffic of the demo.
const indicatorIP = "198.19.77.7"

// shareIndicator shows that an indicator from one county raises an alert in a county of another city.
func (s *scenario) shareIndicator(ctx context.Context) error {
	s.out.beginStep("intel", "报", "One county's finding protects a county of another city", "情报上报：一县发现，全省设防")
	// counties(2) lists the counties of the first two cities in turns, so index 1 is the first county of the second
	// city.
	otherCity, otherCounty := cities()[1], counties(2)[1]
	for _, code := range []string{otherCity, otherCounty} {
		if err := s.lab.addSite(ctx, code); err != nil {
			return err
		}
	}
	s.out.row(siteLabel(otherCounty), s.out.sprintf("joins under %s", siteLabel(otherCity)),
		formatDuration(time.Since(s.out.stepStart)))
	top := s.lab.RunningNode(province)
	otherCountyNode := s.lab.Site(otherCounty)[0]
	// The province adopts an indicator once two independent sites report it, or as soon as the trusted county does. The
	// constant county is the site code of the scenario's main county.
	if _, err := threatintelmod.SetSharingRules.Call(ctx, top.Client(), api.BodyOf(sharing.SharingRules{
		Sites:   2,
		Trusted: []string{county},
	})); err != nil {
		return fmt.Errorf("set the province's indicator sharing rules: %w", err)
	}
	began := time.Now()
	// The trusted county adds the indicator, named "web shell controller", and shares it with the sites above.
	finding := threatintel.Decision{
		Act:   threatintel.Add,
		Share: true,
		Claim: claim.Claim{Value: indicatorIP, Profile: claim.Profile{Name: "网页后门控制端"}},
	}
	if _, err := threatintelmod.DecideIntel.Call(ctx, s.lab.Site(county)[0].Client(), api.BodyOf(finding)); err != nil {
		return fmt.Errorf("share an indicator at %s: %w", county, err)
	}
	// A Finding is the result of looking up indicatorIP at a site. Its Candidates are the indicators that sites below
	// have reported, and its Entries are those in the site's own intelligence store.
	if err := top.awaitFinding(ctx, func(f threatintel.Finding) bool {
		return len(f.Candidates) == 1 && f.Candidates[0].Reports[0].Origin == county
	}); err != nil {
		return err
	}
	listed := time.Since(began)
	s.out.row(siteLabel(county),
		s.out.sprintf("shares %s; the province lists it, signed by its origin, after", indicatorIP),
		formatDuration(listed))
	// Wait until the adopted indicator has reached the other county, where it raises alerts but does not block.
	if err := otherCountyNode.awaitFinding(ctx, func(f threatintel.Finding) bool {
		return len(f.Entries) == 1 && f.Entries[0].AlertOnly
	}); err != nil {
		return err
	}
	// Replay one connection from the indicator's address at the other county.
	c := packettest.NewCapture()
	pcap := filepath.Join(s.lab.Dir, "intel.pcap")
	c.TCP(netip.MustParseAddrPort(indicatorIP+":40000"), netip.MustParseAddrPort("10.0.0.10:80")).Handshake().Close()
	if err := os.WriteFile(pcap, c.Pcap(binary.LittleEndian, false /* nanosecond timestamps */), 0o600); err != nil {
		return fmt.Errorf("prepare the attacker's traffic: %w", err)
	}
	// Rebase shifts the packet times so that the connection happens now.
	r, err := otherCountyNode.replay(ctx, api.ReplayRequest{Path: pcap, Rebase: true})
	if err != nil {
		return err
	}
	if r.Alerts != 1 {
		return fmt.Errorf("the attacker raised %d alerts at %s, want 1", r.Alerts, otherCounty)
	}
	alerted := time.Since(began)
	s.out.row(siteLabel(otherCounty), "has it from the province's rule, and raises an alert on the attacker after",
		formatDuration(alerted))
	s.out.note("The word of one trusted site raises alerts. Blocking by itself takes a second, independent site, or an analyst.")
	s.out.endStep(map[string]any{"listed_ms": ms(listed), "alert_ms": ms(alerted), "site": otherCounty})
	return nil
}

// awaitFinding waits until the result of looking up indicatorIP satisfies wanted.
func (n *Node) awaitFinding(ctx context.Context, wanted func(threatintel.Finding) bool) error {
	err := poll(ctx, func() (bool, error) {
		found, err := threatintelmod.LookUp.Call(ctx, n.Client(),
			api.BodyOf(threatintelmod.IntelValues{Values: []string{indicatorIP}}))
		return err == nil && wanted(found[0]), err
	})
	if err != nil {
		return fmt.Errorf("wait for the indicator %s at %s: %w", indicatorIP, n.ID(), err)
	}
	return nil
}
