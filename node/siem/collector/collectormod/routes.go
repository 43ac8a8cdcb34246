package collectormod

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// These are the routes for a node's capture sources, log inputs and initial setup. They apply only to the node that
// serves the request, and not to its whole site.
const (
	RouteSettings     = api.Prefix + "/settings"
	RouteInterfaces   = RouteSettings + "/interfaces"
	RouteSources      = RouteSettings + "/sources"
	RouteInputs       = RouteSettings + "/inputs"
	RouteHomeNetworks = RouteSettings + "/home-networks"
	RouteKeepEvidence = RouteSettings + "/evidence"
	RouteSetup        = api.Prefix + "/setup"
)

// HomeNetworksRequest replaces the home networks, which are the addresses that the site treats as its own. An empty
// list restores the default.
type HomeNetworksRequest struct {
	Networks []string `json:"networks" format:"networks" maxItems:"1024" doc:"addresses, networks and ranges (a-b); none: the default"`
}

// KeepEvidenceRequest sets whether the packets that cause alerts are kept.
type KeepEvidenceRequest struct {
	Keep bool `json:"keep"`
}

// LastLine is one of the log lines that an input received most recently, with personal data and passwords masked.
type LastLine struct {
	Time   time.Time `json:"time" doc:"when it came"`
	Sender string    `json:"sender"`
	Text   string    `json:"text"`
}

// SkipRequest sets whether a setup step is skipped at this node.
type SkipRequest struct {
	Skipped bool `json:"skipped"`
}

// auditTextMax is the maximum length of a change's description in the audit trail.
const auditTextMax = 500

// auditChange records a change of settings in the audit trail. name is the changed item, or "" if there is none. err is
// the result of the change. The record includes the request and the code of any error.
//
// auditChange returns err converted to an API problem, or nil.
func auditChange(ctx context.Context, r *api.Router, operationID, name string, request any, err error) error {
	description, errorCode := name, ""
	if text, marshalErr := json.Marshal(request); request != nil && marshalErr == nil {
		description = strings.TrimSpace(name + " " + string(text))
	}
	if len(description) > auditTextMax {
		description = strings.ToValidUTF8(description[:auditTextMax], "") + "…"
	}
	if err != nil {
		p := r.Problem(ctx, operationID, err)
		err = p
		errorCode = string(p.Code)
	}
	if r.Core.Recorder != nil {
		r.Core.Recorder.RecordCall(ctx, operationID, description, errorCode)
	}
	return err
}

type nameInput struct {
	Name string `path:"name" maxLength:"256"`
}

func settingsRoutes(r *api.Router, settings settingsHandler) {
	const tag = "settings"
	api.Handle(r, tag, Settings,
		func(context.Context, *api.NoInput) (api.Settings, error) { return settings.Settings(), nil })
	api.Handle(r, tag, Interfaces,
		func(context.Context, *api.NoInput) ([]api.NetworkInterface, error) { return settings.Interfaces() })
	addCollectorRoutes(r, settings, tag, SourceEndpoints, settingsHandler.PutSource,
		settingsHandler.RemoveSource)
	addCollectorRoutes(r, settings, tag, InputEndpoints, settingsHandler.PutInput,
		settingsHandler.RemoveInput)
	api.Handle(r, tag, LastPackets,
		func(_ context.Context, in *nameInput) ([]api.LastPacket, error) {
			return settings.LastPackets(in.Name)
		})
	api.Handle(r, tag, LastLines,
		func(ctx context.Context, in *nameInput) ([]LastLine, error) {
			return settings.LastLines(ctx, in.Name)
		})
	// A bundle is a zip file whose script and configuration make Windows hosts send their logs to an input.
	api.Handle(r, tag, MakeBundle,
		func(ctx context.Context, in *bundleInput) (WindowsBundle, error) {
			out, err := settings.m.makeBundle(in.Name, in.Body)
			// The request is not recorded, because it may contain a token.
			return out, auditChange(ctx, r, MakeBundle.ID, in.Name, nil, err)
		})
	api.Handle(r, tag, SetHomeNetworks,
		func(ctx context.Context, in *api.Body[HomeNetworksRequest]) (api.HomeNetworks, error) {
			out, err := settings.SetHomeNetworks(ctx, in.Body.Networks)
			return out, auditChange(ctx, r, "set-home-networks", "", in.Body, err)
		})
	api.Handle(r, tag, KeepEvidence,
		func(ctx context.Context, in *api.Body[KeepEvidenceRequest]) (api.EvidenceSetting, error) {
			out, err := settings.KeepEvidence(ctx, in.Body.Keep)
			return out, auditChange(ctx, r, "keep-evidence", "", in.Body, err)
		})
	api.Handle(r, tag, api.Operation{
		Method: "GET",
		Path:   RouteSetup,
		ID:     "setup",
		Need:   user.RightViewSite,
		// The operation reports the progress of this node's initial setup, step by step.
		Summary: "How far the first steps at this node are",
	},
		func(context.Context, *api.NoInput) (api.Setup, error) { return settings.Setup() })
	type skipInput struct {
		Step string `path:"step" maxLength:"32"`
		Body SkipRequest
	}
	api.Handle(r, tag, api.Operation{
		Method: "PUT",
		Path:   RouteSetup + "/{step}",
		ID:     "skip-setup-step",
		Need:   user.RightSystem,
		// The operation marks a setup step as skipped at this node, or removes that mark.
		Summary: "Say that a step does not apply at this node",
	},
		func(ctx context.Context, in *skipInput) (api.Setup, error) {
			description := fmt.Sprintf("setup step %v is skipped", in.Step)
			if !in.Body.Skipped {
				description = fmt.Sprintf("setup step %v is open again", in.Step)
			}
			err := settings.Skip(ctx, in.Step, in.Body.Skipped)
			if err := auditChange(ctx, r, "skip-setup-step", description, nil, err); err != nil {
				return api.Setup{}, err
			}
			return settings.Setup()
		})
}

// addCollectorRoutes registers the routes that add, change and remove either capture sources or log inputs. put and
// remove are the methods of settingsHandler for that kind of item.
func addCollectorRoutes(
	router *api.Router,
	settings settingsHandler,
	tag string,
	endpoints CollectionEndpoints,
	put func(settingsHandler, context.Context, api.CollectorChange) (api.CollectorItem, error),
	remove func(settingsHandler, context.Context, string) error,
) {
	save := func(ctx context.Context, operationID, name string, request api.CollectRequest) (api.CollectorItem, error) {
		// Operator is set for a caller on the local socket, who may name any file on the machine.
		out, err := put(settings, ctx, api.CollectorChange{
			Name:           name,
			Operator:       api.CallerOf(ctx).Local(),
			CollectRequest: request,
		})
		var audited any = request.Settings
		// a rejected setting may be a password under an unknown key, so record no settings
		if api.CodeOf(err) == api.CodeBadRequest {
			audited = nil
		}
		return out, auditChange(ctx, router, operationID, name, audited, err)
	}
	api.Handle(router, tag, endpoints.Add,
		func(ctx context.Context, in *api.Body[api.CollectRequest]) (api.CollectorItem, error) {
			return save(ctx, endpoints.Add.ID, "", in.Body)
		})
	api.Handle(router, tag, endpoints.Change,
		func(ctx context.Context, in *changeInput) (api.CollectorItem, error) {
			return save(ctx, endpoints.Change.ID, in.Name, in.Body)
		})
	api.Handle(router, tag, endpoints.Remove,
		func(ctx context.Context, in *nameInput) (struct{}, error) {
			return struct{}{}, auditChange(ctx, router, endpoints.Remove.ID, in.Name, nil,
				remove(settings, ctx, in.Name))
		})
}
