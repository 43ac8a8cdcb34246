package relays

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/analyze/relay"
	"fengsui/cascade/acts"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const scannerAddress = "10.0.9.5"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// openLog returns a function that gives each site its view of one shared lasting log.
func openLog(t *testing.T) func(identity.Site) *acts.Log {
	handle := fsmtest.OpenTable(t, fsm.Spec{Name: "acts", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()}).Handle
	sealer := must(gmcrypto.NewSealer(make([]byte, 16)))
	return func(site identity.Site) *acts.Log {
		return &acts.Log{Site: site, Ledger: handle, Sealer: sealer, Lasting: true, Logger: slog.New(slog.DiscardHandler)}
	}
}

func newScanners(site identity.Site, logOf func(identity.Site) *acts.Log, observations *lwwstore.Store) *Scanners {
	return NewScanners(ScannersConfig{
		Site: site, Tree: &topology.Lineage{}, Log: logOf(site), Observations: observations,
		ListSites: func() ([]identity.Site, error) { return nil, nil },
	})
}

func TestAScannerAppliesOnlyAtAndBelowItsSite(t *testing.T) {
	log := openLog(t)
	open := func(site identity.Site) *Scanners { return newScanners(site, log, lwwstoretest.New(t, site)) }
	city, county := open("440100"), open("440106")
	must(city.Declare(t.Context(), "chen", ScannerRequest{Address: scannerAddress}))
	declared := must(city.Declare(t.Context(), "chen", ScannerRequest{Address: scannerAddress + "/32", Note: "weekly"}))
	for site, want := range map[identity.Site]int{"440000": 0, "440100": 1, "440106": 1, "440203": 0} {
		if got := must(open(site).ListInForce()); len(got) != want {
			t.Errorf("%s has the scanners %v, want %d", site, got, want)
		}
	}
	if _, err := county.Withdraw(t.Context(), "li", declared.ID); !errors.Is(err, docstore.ErrInvalid) {
		t.Errorf("Withdraw at the county = %v, want ErrInvalid", err)
	}
	must(city.Withdraw(t.Context(), "chen", declared.ID))
	if got := must(county.ListInForce()); len(got) != 0 {
		t.Errorf("after the withdrawal, the county has %v, want none", got)
	}
}

func TestAFullListOfScannersRefusesTheNextAndStillWithdraws(t *testing.T) {
	s := newScanners(testSite, openLog(t), lwwstoretest.New(t, testSite))
	for i := range maxScanners {
		must(s.Declare(t.Context(), "chen", ScannerRequest{Address: fmt.Sprintf("10.1.%d.1", i)}))
	}
	if _, err := s.Declare(t.Context(), "chen", ScannerRequest{Address: scannerAddress}); !errors.Is(err, docstore.ErrInvalid) {
		t.Errorf("Declare = %v, want ErrInvalid", err)
	}
	must(s.Withdraw(t.Context(), "chen", must(s.ListOwn())[0].ID))
	must(s.Declare(t.Context(), "chen", ScannerRequest{Address: scannerAddress}))
}

func TestParseScanner(t *testing.T) {
	good := []string{"10.0.9.5", "１０。0.9.5", "10.0.9.0/24", "10.0.9.200-10.0.10.20", "2001:db8::5"}
	bad := []string{"", "scanner", "10.0.8.0/23", "0.0.0.0/0", "2001:db8::/64", "127.0.0.1", "10.0.9.5/24", "10.0.9.0-10.0.10.0"}
	for _, text := range slices.Concat(good, bad) {
		want := slices.Contains(good, text)
		if _, err := ParseScanner(text); (err == nil) != want {
			t.Errorf("ParseScanner(%q) = %v, want success: %t", text, err, want)
		}
	}
}

func TestOnlyTheWorkOfAScannerIsSilenced(t *testing.T) {
	const server, attack, control = "10.6.0.80", "Web Application Attack", "Malware Command and Control Activity Detected"
	svc := newService(t, docstoretest.New(t), lwwstoretest.New(t, testSite))
	must(svc.cfg.Scanners.Declare(t.Context(), "chen", ScannerRequest{Address: "10.0.9.0/28"}))
	must(svc.Set(t.Context(), Declaration{Address: "10.0.9.8", Kind: relay.NAT}))
	must(svc.Set(t.Context(), Declaration{Address: "10.6.0.7", Kind: relay.Scanner}))
	for _, c := range []struct {
		name, client, server, class, proof string
		want                               bool
	}{
		{"an attack", scannerAddress, server, attack, "", true},
		{"an exploit that works", scannerAddress, server, attack, "exploit victim:conclusive", true},
		{"a probe for a web shell", scannerAddress, server, attack, "web_shell attacker:suspicious", true},
		{"a rule without a class", scannerAddress, server, "", "", true},
		{"a web shell that answers", scannerAddress, server, attack, "web_shell victim:conclusive", false},
		{"a worm on the scanner", scannerAddress, server, attack, "worm attacker:conclusive", false},
		{"a trojan on the scanner", scannerAddress, "203.0.113.7", control, "", false},
		{"an attack on the scanner", server, scannerAddress, attack, "", false},
		{"another attacker", "10.0.9.16", server, attack, "", false},
		{"the site's own gateway", "10.0.9.8", server, attack, "", false},
		{"a scanner of this site alone", "10.6.0.7", server, attack, "", false},
	} {
		a := &alert.Alert{
			Detector: alert.Signature, Class: c.class, Severity: 1, Client: alert.SideSource,
			Src: netip.MustParseAddrPort(c.client + ":50000"), Dst: netip.MustParseAddrPort(c.server + ":80"),
		}
		a.SetLabel(evidence.Label, c.proof)
		if got := svc.IsScannerAlert(a, netip.Addr.IsPrivate); got != c.want {
			t.Errorf("%s: IsScannerAlert = %t, want %t", c.name, got, c.want)
		}
	}
}
