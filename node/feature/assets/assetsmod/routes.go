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
	"fengsui/node/soc/triage"
)

// Routes of discovered assets, scans and scan authorisations.
const (
	RouteInventory      = api.Prefix + "/inventory"
	RouteAddress        = RouteInventory + "/{ip}"
	RouteScans          = api.Prefix + "/scans"
	RouteAuthorisations = api.Prefix + "/authorisations"
)

// handleInventory registers an operation whose handler takes the service, and reports a missing scan authorisation as
// api.CodeRefused.
func handleInventory[I, O any](
	r *api.Router,
	assets *assets.Service,
	o api.Operation,
	f func(context.Context, *assets.Service, *I) (O, error),
) {
	api.HandleStored(r, "assets", o, func(ctx context.Context, in *I) (O, error) {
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

func inventoryRoutes(r *api.Router, svc *assets.Service) {
	type addressInput struct {
		IP string `path:"ip" maxLength:"64"`
	}
	type profileInput struct {
		IP    string       `path:"ip" maxLength:"64"`
		Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	}
	handleInventory(r, svc, api.Operation{
		Method:  "GET",
		Path:    RouteInventory,
		ID:      "inventory",
		Need:    user.RightViewSite,
		Summary: "Assets, registered or found, of this site and of those below",
	},
		func(ctx context.Context, service *assets.Service, in *assets.Filter) (assets.Listing, error) {
			return service.Search(ctx, *in, api.CallerOf(ctx).HasRight(user.RightAlerts))
		})
	handleInventory(r, svc, api.Operation{
		Method:  "GET",
		Path:    RouteAddress,
		ID:      "address",
		Need:    user.RightViewSite,
		Summary: "What is known of an address, inside or outside",
	},
		func(ctx context.Context, service *assets.Service, in *profileInput) (assets.Profile, error) {
			a, err := parseAddress(in.IP)
			if err != nil {
				return assets.Profile{}, err
			}
			return service.Profile(ctx, in.Scope, a, api.CallerOf(ctx).HasRight(user.RightAlerts))
		})
	handleInventory(r, svc, api.Operation{
		Method:  "POST",
		Path:    RouteInventory,
		ID:      "claim-machine",
		Need:    user.RightTriage,
		Summary: "Enter a machine that was found into the directory",
	},
		func(ctx context.Context, service *assets.Service, in *api.Body[directory.Asset]) (*directory.Asset, error) {
			return service.Claim(ctx, in.Body)
		})
	handleInventory(r, svc, api.Operation{
		Method:  "DELETE",
		Path:    RouteAddress,
		ID:      "forget-machine",
		Need:    user.RightTriage,
		Audited: true,
		Summary: "Forget a machine until it is found again",
	},
		func(_ context.Context, service *assets.Service, in *addressInput) (struct{}, error) {
			a, err := parseAddress(in.IP)
			if err == nil {
				err = service.Forget(a)
			}
			return struct{}{}, err
		})

	handleInventory(r, svc, api.Operation{
		Method:  "GET",
		Path:    RouteScans,
		ID:      "scans",
		Need:    user.RightViewSite,
		Summary: "Scans, and how far each has come",
	},
		func(_ context.Context, service *assets.Service, _ *api.NoInput) ([]assets.Progress, error) {
			return service.Scans.List()
		})
	handleInventory(r, svc, api.Operation{
		Method:  "POST",
		Path:    RouteScans,
		ID:      "save-scan",
		Need:    user.RightTriage,
		Summary: "Order a scan of what is authorised, or with its id and version another round",
	},
		func(ctx context.Context, service *assets.Service, in *api.Body[assets.Scan]) (*assets.Scan, error) {
			return service.Scans.Save(ctx, in.Body)
		})
	handleInventory(r, svc, api.Operation{
		Method:  "DELETE",
		Path:    RouteScans + "/{id}",
		ID:      "remove-scan",
		Need:    user.RightTriage,
		Summary: "End a scan",
	},
		func(ctx context.Context, service *assets.Service, in *api.PathID) (struct{}, error) {
			return struct{}{}, service.Scans.Remove(ctx, in.ID)
		})

	// Filing and withdrawing authorisations needs RightIssue, the right to issue policies. The role that orders scans
	// cannot authorise them.
	handleInventory(r, svc, api.Operation{
		Method:  "GET",
		Path:    RouteAuthorisations,
		ID:      "authorisations",
		Need:    user.RightViewSite,
		Summary: "Authorisations to probe that are on file",
	},
		func(_ context.Context, service *assets.Service, _ *api.NoInput) ([]*scanpermit.Permit, error) {
			return service.Permits.List()
		})
	handleInventory(r, svc, api.Operation{
		Method:  "POST",
		Path:    RouteAuthorisations,
		ID:      "save-authorisation",
		Need:    user.RightIssue,
		Summary: "File an authorisation, or with its id and version change it",
	},
		func(
			ctx context.Context, service *assets.Service, in *api.Body[scanpermit.Permit],
		) (*scanpermit.Permit, error) {
			return service.Permits.Save(ctx, in.Body)
		})
	handleInventory(r, svc, api.Operation{
		Method:  "DELETE",
		Path:    RouteAuthorisations + "/{id}",
		ID:      "withdraw-authorisation",
		Need:    user.RightIssue,
		Summary: "Withdraw an authorisation: probes under it stop",
	},
		func(ctx context.Context, service *assets.Service, in *api.PathID) (struct{}, error) {
			return struct{}{}, service.Permits.Withdraw(ctx, in.ID)
		})
}
