package updatesmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/feature/updates"
)

// Routes of rule updates.
const (
	RouteUpdates       = api.Prefix + "/updates"
	RouteUpdateSource  = RouteUpdates + "/sources/{name}"
	RouteUpdateKeys    = RouteUpdates + "/keys"
	RouteUpdatePackage = RouteUpdates + "/package"
)

func updateRoutes(router *api.Router, svc *updates.Service) {
	const tag = "updates"
	api.Handle(router, tag, Updates,
		func(context.Context, *api.NoInput) (updates.Updates, error) { return svc.List() })
	api.Handle(router, tag,
		SetUpdateSource,
		func(ctx context.Context, in *SetSourceInput) (struct{}, error) {
			// Only the operator, who calls through the local socket, may point a source at the node's own machine.
			isOperator := api.CallerOf(ctx).Local()
			return struct{}{}, api.StoreProblem(svc.Set(ctx, in.Name, in.Body, isOperator))
		})
	api.Handle(router, tag,
		RemoveUpdateSource,
		func(ctx context.Context, in *SourceInput) (struct{}, error) {
			return struct{}{}, api.StoreProblem(svc.Remove(ctx, in.Name))
		})
	api.Handle(router, tag, PullUpdateSource,
		func(ctx context.Context, in *PullSourceInput) (updates.UpdateResult, error) {
			// AllowShrink accepts the update even if it has far fewer entries than the previous one.
			out, err := svc.Pull(ctx, in.Name, in.Body.AllowShrink)
			return out, api.StoreProblem(err)
		})
	api.Handle(router, tag, TrustUpdateKey,
		func(ctx context.Context, in *api.Body[updates.UpdateKey]) (struct{}, error) {
			const trusted = true
			return struct{}{}, api.StoreProblem(svc.Trust(ctx, in.Body, trusted))
		})
	api.Handle(router, tag,
		DistrustUpdateKey,
		func(ctx context.Context, in *KeyInput) (struct{}, error) {
			const trusted = false
			key := updates.UpdateKey{Fingerprint: in.Fingerprint}
			return struct{}{}, api.StoreProblem(svc.Trust(ctx, key, trusted))
		})
	api.Handle(router, tag, ImportUpdatePackage,
		func(ctx context.Context, in *api.Body[updates.UpdatePackage]) ([]updates.UpdateResult, error) {
			out, err := svc.Import(ctx, in.Body)
			return out, api.StoreProblem(err)
		})
}
