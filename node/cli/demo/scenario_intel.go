package demo

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/capture/packettest"
	"fengsui/node/api"
	"fengsui/node/cli/demo/day"
	"fengsui/node/feature/compromise/compromisemod"
	"fengsui/node/feature/threatintel/threatintelmod"
)

// blockCampaign shows that one decision at the province blocks the control server, and makes it an indicator at a county
// that has never seen it.
func (s *scenario) blockCampaign(ctx context.Context) error {
	s.out.beginStep("intel", "防", "One decision, and the first county to be hit protects the others", "联防：一县发现，全省设防")
	request := compromisemod.CampaignBlockRequest{Values: []string{day.Intruder}, Duration: 24 * time.Hour}
	input := compromisemod.CampaignBlockInput{ID: s.campaign.ID, Body: request}
	began := time.Now()
	if _, err := compromisemod.BlockCampaign.Call(ctx, s.lab.RunningNode(province).Client(), input); err != nil {
		return fmt.Errorf("block the control server at all sites: %w", err)
	}
	listed := time.Since(began)
	s.out.row(siteLabel(province), s.out.sprintf("blocks %s and issues it as an indicator, for all sites", day.Intruder),
		formatDuration(listed))
	canEnforce := len(s.blocked) > 0
	if canEnforce {
		if err := s.awaitIntruderBlocked(ctx); err != nil {
			return err
		}
		s.out.row(siteLabel(county), "has the block in its kernel after", formatDuration(time.Since(began)))
	}
	if err := s.probeThirdCounty(ctx); err != nil {
		return err
	}
	alerted := time.Since(began)
	s.out.row(siteLabel(thirdCounty), "raises an alert on the first connection from that address after", formatDuration(alerted))
	s.out.note("One county's report makes only leads elsewhere. Blocking takes a person, or a second, independent site.")
	s.out.endStep(map[string]any{"listed_ms": ms(listed), "alert_ms": ms(alerted), "site": thirdCounty, "enforced": canEnforce})
	return nil
}

func (s *scenario) awaitIntruderBlocked(ctx context.Context) error {
	err := poll(ctx, func() (bool, error) {
		kernel, err := s.lab.Site(county)[0].Client().Enforcement(ctx)
		return slices.ContainsFunc(kernel.Entries, func(entry string) bool { return strings.HasPrefix(entry, day.Intruder) }), err
	})
	if err != nil {
		return fmt.Errorf("wait until %s blocks %s: %w", county, day.Intruder, err)
	}
	return nil
}

// probeThirdCounty replays an empty connection from the intruder once the county has the indicator, and expects an alert.
func (s *scenario) probeThirdCounty(ctx context.Context) error {
	n := s.lab.Site(thirdCounty)[0]
	err := poll(ctx, func() (bool, error) {
		found, err := threatintelmod.LookUp.Call(ctx, n.Client(), api.BodyOf(threatintelmod.IntelValues{Values: []string{day.Intruder}}))
		return err == nil && len(found[0].Entries) > 0, err
	})
	if err != nil {
		return fmt.Errorf("wait for the indicator %s at %s: %w", day.Intruder, n.ID(), err)
	}
	c := packettest.NewCapture()
	pcap := filepath.Join(s.lab.Dir, "intel.pcap")
	c.TCP(netip.MustParseAddrPort(day.Intruder+":40000"), netip.AddrPortFrom(newQuietSite(thirdCounty).Portal(), 80)).Handshake().Close()
	if err := os.WriteFile(pcap, c.Pcap(binary.LittleEndian, false /* nanosecond timestamps */), 0o600); err != nil {
		return fmt.Errorf("prepare the attacker's traffic: %w", err)
	}
	r, err := n.replay(ctx, api.ReplayRequest{Path: pcap, Rebase: true})
	if err == nil && r.Alerts != 1 {
		return fmt.Errorf("the attacker raised %d alerts at %s, want 1", r.Alerts, thirdCounty)
	}
	return err
}
