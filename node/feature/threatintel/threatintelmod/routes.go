package threatintelmod

import (
	"context"
	"errors"
	"net/http"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/reputation"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/feature/threatintel/taxii"
)

// Routes of threat intelligence. TAXII has its own path and conventions, and is not in the OpenAPI document.
const (
	RouteIntel        = api.Prefix + "/intel"
	RouteIntelSources = RouteIntel + "/sources"
	RouteIntelSource  = RouteIntelSources + "/{name}"
)

// Limits of one call.
const (
	IntelFileBytesMax = 32 << 20
	IntelValuesMax    = 10_000
)

// IntelValues is a batch of values to look up.
type IntelValues struct {
	Values []string `json:"values" maxItems:"10000" doc:"addresses, names, URLs, digests, or keys"`
}

// IntelKey names an entry of the intelligence store by its key (kind:value) or by the bare value.
type IntelKey struct {
	Key string `json:"key" maxLength:"4200" doc:"or a bare value"`
}

// handleIntel registers an API operation under the tag "intel". It passes svc to the handler f. If f fails because an
// intelligence feed has failed, the caller gets the error code CodeRefused. declared is either an api.Operation or a
// predefined endpoint, such as Intel or LookUp.
func handleIntel[I, O any, D api.Declaration[I, O]](
	r *api.Router,
	svc *threatintel.Service,
	declared D,
	f func(context.Context, *threatintel.Service, *I) (O, error),
) {
	// HandleStored also converts the errors of the document store into API errors.
	api.HandleStored(r, "intel", declared, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, svc, in)
		if errors.Is(err, threatintel.ErrFeed) {
			err = api.Problemf(api.CodeRefused, "the source's previous content stays in force", "%v", err)
		}
		return out, err
	})
}

func intelRoutes(r *api.Router, svc *threatintel.Service, shared *sharing.Service) {
	handleIntel(r, svc, Intel,
		func(ctx context.Context, intel *threatintel.Service, in *threatintel.Filter) (threatintel.Page, error) {
			return intel.List(ctx, *in)
		})
	// This route lists the indicators that policies have put into force. They are kept apart from the intelligence
	// store, which the summary calls the library.
	handleIntel(r, svc, api.Operation{
		Method:  "GET",
		Path:    RouteIntel + "/issued",
		ID:      "intel-issued",
		Need:    user.RightAlerts,
		Summary: "The indicators of policies, which are no part of the library",
	},
		func(
			ctx context.Context, intel *threatintel.Service, in *threatintel.IssuedFilter,
		) (threatintel.IssuedPage, error) {
			return intel.Issued(ctx, *in)
		})
	handleIntel(r, svc, IntelEntry,
		func(_ context.Context, intel *threatintel.Service, in *IntelEntryInput) (threatintel.Details, error) {
			return intel.Details(in.Key, in.Scope)
		})
	handleIntel(r, svc, LookUp,
		func(_ context.Context, intel *threatintel.Service, in *api.Body[IntelValues]) ([]threatintel.Finding, error) {
			findings := intel.LookupAll(in.Body.Values)
			// Add to the findings the candidates: indicators that sites below have reported.
			return findings, shared.AddCandidates(findings)
		})
	handleIntel(r, svc, AskCloud,
		func(ctx context.Context, intel *threatintel.Service, in *api.Body[IntelKey]) ([]reputation.Answer, error) {
			return intel.QueryCloud(ctx, in.Body.Key)
		})
	handleIntel(r, svc, DecideIntel,
		func(ctx context.Context, intel *threatintel.Service, in *api.Body[threatintel.Decision]) (IntelKey, error) {
			key, err := intel.Decide(ctx, in.Body)
			return IntelKey{key}, err
		})
	handleIntel(r, svc, ImportIntel,
		func(
			ctx context.Context, intel *threatintel.Service, in *api.Body[threatintel.Import],
		) (threatintel.Update, error) {
			return intel.Import(ctx, in.Body)
		})
	handleIntel(r, svc, ExportIntel,
		func(
			ctx context.Context, intel *threatintel.Service, in *api.Body[threatintel.Export],
		) (threatintel.Exported, error) {
			return intel.Export(ctx, in.Body)
		})
	templateRoute(r)
	intelSourceRoutes(r, svc)
}

func intelSourceRoutes(r *api.Router, svc *threatintel.Service) {
	handleIntel(r, svc, IntelSources,
		func(_ context.Context, intel *threatintel.Service, _ *api.NoInput) ([]threatintel.SourceState, error) {
			return intel.Sources()
		})
	handleIntel(r, svc,
		SetIntelSource,
		func(ctx context.Context, intel *threatintel.Service, in *api.Body[threatintel.Source]) (struct{}, error) {
			// The last argument is true if the caller is the node's operator, who connects over the local socket. Only
			// the operator may point a source at the node's own machine.
			return struct{}{}, intel.SetSource(ctx, in.Body, api.CallerOf(ctx).Local())
		})
	handleIntel(r, svc,
		RemoveIntelSource,
		func(ctx context.Context, intel *threatintel.Service, in *SourceInput) (struct{}, error) {
			return struct{}{}, intel.RemoveSource(ctx, in.Name)
		})
	handleIntel(r, svc,
		UndoIntelSource,
		func(ctx context.Context, intel *threatintel.Service, in *SourceInput) (struct{}, error) {
			return struct{}{}, intel.Undo(ctx, in.Name)
		})
	handleIntel(r, svc, PullIntelSource,
		func(ctx context.Context, intel *threatintel.Service, in *SourceInput) (threatintel.Update, error) {
			return intel.Pull(ctx, in.Name)
		})
}

// taxiiHandler serves TAXII. It has a right of its own, so that a token made for a partner opens nothing else.
func taxiiHandler(router *api.Router, svc *threatintel.Service) http.Handler {
	server := taxii.Handler(svc, "Fengsui "+router.Core.Site)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Refusal returns nil if the caller has the right that the operation needs.
		operation := &api.Operation{Need: user.RightTAXII, OrNeed: user.RightPolicies}
		if p := api.CallerOf(r.Context()).Refusal(operation); p != nil {
			taxii.Refuse(w, p.GetStatus(), p.Error())
			return
		}
		server.ServeHTTP(w, r)
	})
}
