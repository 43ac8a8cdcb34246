package collectormod

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// Routes of a node's capture sources, log inputs and setup. They apply to the node that answers, not to its site.
const (
	RouteSettings     = api.Prefix + "/settings"
	RouteInterfaces   = RouteSettings + "/interfaces"
	RouteSources      = RouteSettings + "/sources"
	RouteInputs       = RouteSettings + "/inputs"
	RouteHomeNetworks = RouteSettings + "/home-networks"
	RouteKeepEvidence = RouteSettings + "/evidence"
	RouteSetup        = api.Prefix + "/setup"
)

// HomeNetworksRequest replaces the home networks.
type HomeNetworksRequest struct {
	Networks []string `json:"networks" maxItems:"1024" doc:"addresses, networks and ranges (a-b); none: the default"`
}

// KeepEvidenceRequest sets whether the packets that cause alerts are kept.
type KeepEvidenceRequest struct {
	Keep bool `json:"keep"`
}

// LastLine is a log, with personal data and passwords masked.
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

// auditChange records a change of settings in the audit trail, with the request and any refusal, and returns the
// change's error.
func auditChange(ctx context.Context, r *api.Router, call, name string, request any, err error) error {
	object, refused := name, ""
	if text, marshalErr := json.Marshal(request); request != nil && marshalErr == nil {
		object = strings.TrimSpace(name + " " + string(text))
	}
	if len(object) > auditTextMax {
		object = strings.ToValidUTF8(object[:auditTextMax], "") + "…"
	}
	if err != nil {
		p := r.Problem(ctx, call, err)
		err = p
		refused = string(p.Code)
	}
	if r.Core.Recorder != nil {
		r.Core.Recorder.RecordCall(ctx, call, object, refused)
	}
	return err
}

type nameInput struct {
	Name string `path:"name" maxLength:"256"`
}

func settingsRoutes(r *api.Router, settings settingsPort) {
	const tag = "settings"
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteSettings,
		ID:      "settings",
		Need:    user.RightSystem,
		Summary: "What this node collects, and where each setting comes from",
	},
		func(context.Context, *api.NoInput) (api.Settings, error) { return settings.Settings(), nil })
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteInterfaces,
		ID:      "interfaces",
		Need:    user.RightSystem,
		Summary: "The network interfaces of this node's machine",
	},
		func(context.Context, *api.NoInput) ([]api.NetworkInterface, error) { return settings.Interfaces() })
	collectRoutes(r, settings, tag, RouteSources, "source", "a capture source", settingsPort.PutSource,
		settingsPort.RemoveSource)
	collectRoutes(r, settings, tag, RouteInputs, "input", "a log input", settingsPort.PutInput,
		settingsPort.RemoveInput)
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteSources + "/{name}/packets",
		ID:      "last-packets",
		Audited: true,
		Need:    user.RightAlerts,
		Summary: "Headers of some of a source's newest packets",
	},
		func(_ context.Context, in *nameInput) ([]api.LastPacket, error) {
			return settings.LastPackets(in.Name)
		})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteInputs + "/{name}/lines",
		ID:      "last-lines",
		Need:    user.RightAlerts,
		Summary: "The newest logs of an input, masked",
	},
		func(ctx context.Context, in *nameInput) ([]LastLine, error) {
			return settings.LastLines(ctx, in.Name)
		})
	api.Handle(r, tag, api.Operation{
		Method:  "PUT",
		Path:    RouteHomeNetworks,
		ID:      "set-home-networks",
		Need:    user.RightSystem,
		Summary: "Say which addresses are inside",
	},
		func(ctx context.Context, in *api.Body[HomeNetworksRequest]) (api.HomeNetworks, error) {
			out, err := settings.SetHomeNetworks(ctx, in.Body.Networks)
			return out, auditChange(ctx, r, "set-home-networks", "", in.Body, err)
		})
	api.Handle(r, tag, api.Operation{
		Method:  "PUT",
		Path:    RouteKeepEvidence,
		ID:      "keep-evidence",
		Need:    user.RightSystem,
		Summary: "Say whether the packets behind alerts are kept",
	},
		func(ctx context.Context, in *api.Body[KeepEvidenceRequest]) (api.EvidenceSetting, error) {
			out, err := settings.KeepEvidence(ctx, in.Body.Keep)
			return out, auditChange(ctx, r, "keep-evidence", "", in.Body, err)
		})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteSetup,
		ID:      "setup",
		Need:    user.RightViewSite,
		Summary: "How far the first steps at this node are",
	},
		func(context.Context, *api.NoInput) (api.Setup, error) { return settings.Setup() })
	type skipInput struct {
		Step string `path:"step" maxLength:"32"`
		Body SkipRequest
	}
	api.Handle(r, tag, api.Operation{
		Method:  "PUT",
		Path:    RouteSetup + "/{step}",
		ID:      "skip-setup-step",
		Need:    user.RightSystem,
		Summary: "Say that a step does not apply at this node",
	},
		func(ctx context.Context, in *skipInput) (api.Setup, error) {
			if err := auditChange(ctx, r, "skip-setup-step", in.Step, in.Body,
				settings.Skip(ctx, in.Step, in.Body.Skipped)); err != nil {
				return api.Setup{}, err
			}
			return settings.Setup()
		})
}

// collectRoutes registers the routes that add, change and remove either capture sources or log inputs.
func collectRoutes(
	router *api.Router,
	settings settingsPort,
	tag, path, idSuffix, noun string,
	put func(settingsPort, context.Context, api.CollectorChange) (api.CollectorItem, error),
	remove func(settingsPort, context.Context, string) error,
) {
	const text = "It takes effect at once and is kept over a restart. What cannot be opened is refused, and nothing changes."
	save := func(ctx context.Context, call, name string, r api.CollectRequest) (api.CollectorItem, error) {
		out, err := put(settings, ctx, api.CollectorChange{
			Name:           name,
			Operator:       api.CallerOf(ctx).Local(),
			CollectRequest: r,
		})
		var audited any = r.Settings
		if api.CodeOf(err) == api.CodeBadRequest { // an unknown key may be a password
			audited = nil
		}
		return out, auditChange(ctx, router, call, name, audited, err)
	}
	api.Handle(router, tag, api.Operation{
		Method:      "POST",
		Path:        path,
		ID:          "add-" + idSuffix,
		Need:        user.RightSystem,
		Status:      201,
		Summary:     "Add " + noun,
		Description: text,
	},
		func(ctx context.Context, in *api.Body[api.CollectRequest]) (api.CollectorItem, error) {
			return save(ctx, "add-"+idSuffix, "", in.Body)
		})
	type changeInput struct {
		Name string `path:"name" maxLength:"256"`
		Body api.CollectRequest
	}
	api.Handle(router, tag, api.Operation{
		Method:      "PUT",
		Path:        path + "/{name}",
		ID:          "change-" + idSuffix,
		Need:        user.RightSystem,
		Summary:     "Replace the settings of " + noun,
		Description: text,
	},
		func(ctx context.Context, in *changeInput) (api.CollectorItem, error) {
			return save(ctx, "change-"+idSuffix, in.Name, in.Body)
		})
	api.Handle(router, tag, api.Operation{
		Method:  "DELETE",
		Path:    path + "/{name}",
		ID:      "remove-" + idSuffix,
		Need:    user.RightSystem,
		Summary: "Remove " + noun + "; what it has collected stays",
	},
		func(ctx context.Context, in *nameInput) (struct{}, error) {
			return struct{}{}, auditChange(ctx, router, "remove-"+idSuffix, in.Name, nil,
				remove(settings, ctx, in.Name))
		})
}
