package updatesmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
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
	change := func(method, path, id, summary string) api.Operation {
		return api.Operation{
			Method:   method,
			Path:     path,
			ID:       id,
			Summary:  summary,
			Need:     user.RightIssue,
			Approval: user.ApprovePolicies,
		}
	}
	type nameInput struct {
		Name string `path:"name" maxLength:"48"`
	}
	type setInput struct {
		Name string `path:"name" maxLength:"48"`
		Body updates.UpdateSettings
	}
	type pullInput struct {
		Name string `path:"name" maxLength:"48"`
		Body updates.UpdatePull
	}
	type keyInput struct {
		Fingerprint string `path:"fingerprint" maxLength:"200"`
	}
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteUpdates,
		ID:      "updates",
		Need:    user.RightPolicies,
		Summary: "Sources of rules and data, and their last results",
	},
		func(context.Context, *api.NoInput) (updates.Updates, error) { return svc.List() })
	api.Handle(router, tag,
		change("POST", RouteUpdateSource, "set-update-source", "Turn a source on or off, change it, or add one"),
		func(ctx context.Context, in *setInput) (struct{}, error) {
			return struct{}{}, api.StoreProblem(svc.Set(ctx, in.Name, in.Body, api.CallerOf(ctx).Local()))
		})
	api.Handle(router, tag,
		change("DELETE", RouteUpdateSource,
			"remove-update-source", "Forget the settings of a source; what it has brought stays in force"),
		func(ctx context.Context, in *nameInput) (struct{}, error) {
			return struct{}{}, api.StoreProblem(svc.Remove(ctx, in.Name))
		})
	pullOp := change("POST", RouteUpdateSource+"/pull", "pull-update-source", "Update a source now")
	pullOp.LongRunning = true
	api.Handle(router, tag, pullOp, func(ctx context.Context, in *pullInput) (updates.UpdateResult, error) {
		out, err := svc.Pull(ctx, in.Name, in.Body.Shrink)
		return out, api.StoreProblem(err)
	})
	api.Handle(router, tag, change("POST", RouteUpdateKeys, "trust-update-key", "Trust a key to sign offline packages"),
		func(ctx context.Context, in *api.Body[updates.UpdateKey]) (struct{}, error) {
			return struct{}{}, api.StoreProblem(svc.Trust(ctx, in.Body, true))
		})
	api.Handle(router, tag,
		change("DELETE", RouteUpdateKeys+"/{fingerprint}", "distrust-update-key", "Stop trusting a key"),
		func(ctx context.Context, in *keyInput) (struct{}, error) {
			return struct{}{}, api.StoreProblem(svc.Trust(ctx, updates.UpdateKey{Fingerprint: in.Fingerprint}, false))
		})
	upload := change("POST", RouteUpdatePackage, "import-update-package", "Apply an offline package")
	upload.LongRunning = true
	upload.Audited = true
	// The package is base64-encoded in a JSON body.
	upload.BodyMax = updates.UpdatePackageBytesMax*4/3 + 4<<10
	api.Handle(router, tag, upload,
		func(ctx context.Context, in *api.Body[updates.UpdatePackage]) ([]updates.UpdateResult, error) {
			out, err := svc.Import(ctx, in.Body)
			return out, api.StoreProblem(err)
		})
}
