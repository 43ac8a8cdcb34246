package assetsmod

import (
	"context"
	"errors"
	"net/netip"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/soc/directory"
)

// Routes of discovered assets, scans and scan authorisations.
const (
	RouteInventory      = api.Prefix + "/inventory"
	RouteAddress        = RouteInventory + "/{ip}"
	RouteScans          = api.Prefix + "/scans"
	RouteAuthorisations = api.Prefix + "/authorisations"
)

// handleInventory registers f as the handler of the declared endpoint, and passes the service to it. It reports a
// missing scan authorisation as api.CodeRefused.
func handleInventory[I, O any, D api.Declaration[I, O]](
	r *api.Router,
	assets *assets.Service,
	declared D,
	f func(context.Context, *assets.Service, *I) (O, error),
) {
	// HandleStored converts the document store's errors to API errors. "assets" is the operation's OpenAPI tag.
	api.HandleStored(r, "assets", declared, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, assets, in)
		if errors.Is(err, scanpermit.ErrRefused) {
			err = api.Problemf(api.CodeRefused, "", "%v", err)
		}
		return out, err
	})
}

func parseAddress(text string) (netip.Addr, error) {
	a, err := netip.ParseAddr(text)
	if err != nil {
		return a, api.Problemf(api.CodeBadRequest, "", "%.64q is not an IP address", text)
	}
	return a, nil
}

// inventoryRoutes registers the routes of assets, scans and scan authorisations. Search and Profile include
// vulnerabilities and alerts only for callers who have RightAlerts.
func inventoryRoutes(r *api.Router, svc *assets.Service) {
	handleInventory(r, svc, Inventory,
		func(ctx context.Context, service *assets.Service, in *assets.Filter) (assets.Listing, error) {
			return service.Search(ctx, *in, api.CallerOf(ctx).HasRight(user.RightAlerts))
		})
	handleInventory(r, svc, AddressProfile,
		func(ctx context.Context, service *assets.Service, in *AddressProfileInput) (assets.Profile, error) {
			a, err := parseAddress(in.IP)
			if err != nil {
				return assets.Profile{}, err
			}
			return service.Profile(ctx, in.Scope, a, api.CallerOf(ctx).HasRight(user.RightAlerts))
		})
	// Claim registers a discovered machine as an asset.
	handleInventory(r, svc, Claim,
		func(ctx context.Context, service *assets.Service, in *api.Body[directory.Asset]) (*directory.Asset, error) {
			return service.Claim(ctx, in.Body)
		})
	handleInventory(r, svc, ForgetMachine,
		func(_ context.Context, service *assets.Service, in *ForgetMachineInput) (struct{}, error) {
			a, err := parseAddress(in.IP)
			if err == nil {
				err = service.Forget(a)
			}
			return struct{}{}, err
		})

	handleInventory(r, svc, Scans,
		func(_ context.Context, service *assets.Service, _ *api.NoInput) ([]assets.Progress, error) {
			return service.Scans.List()
		})
	handleInventory(r, svc, SaveScan,
		func(ctx context.Context, service *assets.Service, in *api.Body[assets.Scan]) (*assets.Scan, error) {
			return service.Scans.Save(ctx, in.Body)
		})
	handleInventory(r, svc, RemoveScan,
		func(ctx context.Context, service *assets.Service, in *api.PathID) (struct{}, error) {
			return struct{}{}, service.Scans.Remove(ctx, in.ID)
		})

	// An authorisation is a stored permit to scan. The endpoints that create and withdraw authorisations need
	// RightIssue, the right to issue policies, whereas ordering a scan needs RightTriage. So the role that orders scans
	// cannot authorise them.
	handleInventory(r, svc, Authorisations,
		func(_ context.Context, service *assets.Service, _ *api.NoInput) ([]*scanpermit.Permit, error) {
			return service.Permits.List()
		})
	handleInventory(r, svc, Authorise,
		func(
			ctx context.Context, service *assets.Service, in *api.Body[scanpermit.Permit],
		) (*scanpermit.Permit, error) {
			return service.Permits.Save(ctx, in.Body)
		})
	handleInventory(r, svc, WithdrawAuthorisation,
		func(ctx context.Context, service *assets.Service, in *api.PathID) (struct{}, error) {
			return struct{}{}, service.Permits.Withdraw(ctx, in.ID)
		})
}
