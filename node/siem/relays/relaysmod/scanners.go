package relaysmod

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/relays"
)

const (
	routeScanners = api.Prefix + "/scanners"
	markInterval  = 15 * time.Second
)

// PreviewInput names the addresses of a scanner.
type PreviewInput struct {
	Address string `query:"address" required:"true" format:"address-range" maxLength:"96"`
}

// ScannerResult is the answer to declaring or withdrawing a scanner.
type ScannerResult struct {
	Scanner relays.Scanner `json:"scanner"`
	Groups  int            `json:"groups" doc:"that were marked as false positives, or reopened"`
}

// PreviewScanner counts the alerts that a declaration would have hidden.
var PreviewScanner = api.Endpoint[PreviewInput, relays.ScannerPreview]{
	Method:  "GET",
	Path:    routeScanners + "/preview",
	ID:      "preview-scanner",
	Need:    user.RightAlerts,
	Summary: "What declaring a scanner for all sites would have hidden",
}

// DeclareScanner silences a scanner for all rules, at this site and below.
var DeclareScanner = api.Endpoint[api.Body[relays.ScannerRequest], ScannerResult]{
	Method:          "POST",
	Path:            routeScanners,
	ID:              "declare-scanner",
	Need:            user.RightIssue,
	Approval:        user.ApproveSystem,
	NeedsRecentAuth: true,
	Summary:         "Declare a scanner for all rules, at this site and below",
}

// WithdrawScanner ends a declaration.
var WithdrawScanner = api.Endpoint[api.PathName, ScannerResult]{
	Method:   "DELETE",
	Path:     routeScanners + "/{id}",
	ID:       "withdraw-scanner",
	Need:     user.RightIssue,
	Approval: user.ApproveSystem,
	Summary:  "Withdraw the declaration of a scanner for all sites",
}

func (m *Module) previewScanner(ctx context.Context, in *PreviewInput) (relays.ScannerPreview, error) {
	network, err := relays.ParseScanner(in.Address)
	if err != nil {
		return relays.ScannerPreview{}, err
	}
	preview, err := m.Hooks.SurveyScanner(ctx, network.Contains)
	for address := network.First(); network.Contains(address); address = address.Next() {
		for _, owner := range m.Hooks.ListClaimants(address) {
			if owner != m.Site && !slices.Contains(preview.Owners, owner) {
				preview.Owners = append(preview.Owners, owner)
			}
		}
	}
	slices.Sort(preview.Owners)
	if len(preview.Owners) > 0 {
		preview.Owner = preview.Owners[0]
	}
	return preview, err
}

func (m *Module) declareScanner(ctx context.Context, in *api.Body[relays.ScannerRequest]) (ScannerResult, error) {
	if err := m.markMu.Lock(ctx); err != nil {
		return ScannerResult{}, err
	}
	defer m.markMu.Unlock()
	scanner, err := m.scanners.Declare(ctx, nameCaller(ctx), in.Body)
	if err != nil {
		return ScannerResult{}, err
	}
	loadErr := m.svc.Load()
	marked, err := m.Hooks.MarkScannerAlerts(ctx, []relays.Scanner{scanner}, true /* includesReopened */)
	return ScannerResult{Scanner: scanner, Groups: marked}, errors.Join(loadErr, err)
}

func (m *Module) withdrawScanner(ctx context.Context, in *api.PathName) (ScannerResult, error) {
	if err := m.markMu.Lock(ctx); err != nil {
		return ScannerResult{}, err
	}
	defer m.markMu.Unlock()
	scanner, err := m.scanners.Withdraw(ctx, nameCaller(ctx), in.ID)
	if err != nil {
		return ScannerResult{}, err
	}
	remaining, err := m.scanners.ListInForce()
	if err != nil {
		return ScannerResult{}, err
	}
	loadErr := m.svc.Load()
	reopened, err := m.Hooks.ReopenScannerAlerts(ctx, func(address netip.Addr) bool {
		return scanner.Contains(address) && !slices.ContainsFunc(remaining, func(s relays.Scanner) bool { return s.Contains(address) })
	})
	return ScannerResult{Scanner: scanner, Groups: reopened}, errors.Join(loadErr, err)
}

// markLateAlerts marks the scanners' alerts that still arrive: from a site that was offline, or that is another
// vendor's platform.
func (m *Module) markLateAlerts(ctx context.Context) error {
	if err := m.markMu.Lock(ctx); err != nil {
		return err
	}
	defer m.markMu.Unlock()
	own, err := m.scanners.ListOwn()
	if err != nil || len(own) == 0 {
		return err
	}
	_, err = m.Hooks.MarkScannerAlerts(ctx, own, false /* includesReopened */)
	return err
}

func nameCaller(ctx context.Context) string {
	if c := api.CallerOf(ctx); c != nil && c.Session != nil {
		return c.Session.Account.Name
	}
	return "(operator)"
}

func (m *Module) listSitesBelow() (sites []identity.Site, err error) {
	subtree, err := m.tree.Subtree()
	for _, s := range subtree.GetSites() {
		if site := identity.Site(s.GetSite()); m.Lineage.Above(m.Site, site) {
			sites = append(sites, site)
		}
	}
	slices.Sort(sites)
	return sites, err
}
