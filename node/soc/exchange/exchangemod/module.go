// Package exchangemod adds incidents and warnings to the API for third-party platforms.
package exchangemod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/module"
	"fengsui/node/site/thirdparty"
	"fengsui/node/site/thirdparty/thirdpartymod"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/exchange"
)

// Module implements module.Module.
type Module struct {
	cases *casesmod.Module
	svc   *exchange.Service
}

// New returns the module, not yet open.
func New(cases *casesmod.Module) *Module { return &Module{cases: cases} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "exchange with platforms", Routes: m.routes, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.svc = exchange.New(m.cases.Engine, h.Documents())
	return nil
}

func withAPIError[T any](v T, err error) (T, error) {
	return v, api.StoreProblem(casesmod.CaseProblem(err))
}

func (m *Module) routes(r *api.Router) {
	const bodyMax = 32 << 10
	thirdpartymod.Handle(r, api.Operation{
		Method:  "GET",
		Path:    "/incidents",
		ID:      "platform-incidents",
		Summary: "Open incidents that the platform has reported, or that rest on its alerts",
	},
		func(ctx context.Context, p thirdparty.Platform, _ *api.NoInput) ([]exchange.SharedIncident, error) {
			return withAPIError(m.svc.Incidents(ctx, p.Site))
		})
	thirdpartymod.Handle(r, api.Operation{
		Method:  "POST",
		Path:    "/incidents",
		ID:      "platform-report-incident",
		BodyMax: bodyMax,
		Summary: "Report an incident",
	},
		func(
			ctx context.Context, p thirdparty.Platform, in *api.Body[exchange.IncidentReport],
		) (exchange.ReportedCase, error) {
			return withAPIError(m.svc.ReportIncident(ctx, p.Site, in.Body))
		})
	thirdpartymod.Handle(r, api.Operation{
		Method:  "GET",
		Path:    "/warnings",
		ID:      "platform-warnings",
		Summary: "The warnings in force for the platform",
	},
		func(ctx context.Context, p thirdparty.Platform, _ *api.NoInput) ([]exchange.SharedWarning, error) {
			return withAPIError(m.svc.Warnings(ctx, p.Site))
		})
	thirdpartymod.Handle(r, api.Operation{
		Method:  "POST",
		Path:    "/warnings",
		ID:      "platform-report-warning",
		BodyMax: bodyMax,
		Summary: "Propose a warning",
	},
		func(
			ctx context.Context, p thirdparty.Platform, in *api.Body[exchange.WarningReport],
		) (exchange.ReportedCase, error) {
			return withAPIError(m.svc.ReportWarning(ctx, p.Site, in.Body))
		})
}
