// Package appauditmod is the module that audits user activity in business systems, and traces it to people and
// machines.
package appauditmod

import (
	"context"
	"net/netip"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/appaudit"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/datasec/datasecmod"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/dispatch/dispatchmod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	policy    *policymod.Module
	masking   *maskingmod.Module
	records   *recordsmod.Module
	detection *detectionmod.Module
	search    *searchmod.Module
	dispatch  *dispatchmod.Module
	cases     *casesmod.Module
	assets    *assetsmod.Module
	data      *datasecmod.Module

	svc *appaudit.Service
}

// New returns the module, not yet open.
func New(
	policy *policymod.Module, masking *maskingmod.Module, records *recordsmod.Module, detection *detectionmod.Module,
	search *searchmod.Module, dispatch *dispatchmod.Module, cases *casesmod.Module, assets *assetsmod.Module,
	data *datasecmod.Module,
) *Module {
	m := &Module{
		policy:    policy,
		masking:   masking,
		records:   records,
		detection: detection,
		search:    search,
		dispatch:  dispatch,
		cases:     cases,
		assets:    assets,
		data:      data,
	}
	// SystemAt names the business system at an address. The closure is needed because m.svc is nil until open has run.
	m.assets.Hooks.SystemAt = func(a netip.Addr) string { return m.svc.SystemAt(a) }
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "business systems", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.openBusiness()
	// openBusiness has created m.svc, which receives the policies that describe business systems.
	m.policy.Handle(policy.KindBusiness, m.svc)
	// Order is the service's position in the start sequence, Why is the reason for that position, and Budget is the
	// service's shutdown timeout.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "business systems",
		Order:  420,
		Budget: 3 * time.Second,
		Run: func(ctx context.Context) error {
			return m.Jobs.SaveEvery(ctx, "save the usage of business systems", appaudit.SaveInterval, m.svc.Save)
		},
		Why: "it stores observations",
	})
	return nil
}

func (m *Module) routes(r *api.Router) { businessRoutes(r, m) }

func commands() []command.Command {
	// 460 is the position of these commands in the help text.
	return command.WithOrder(460, businessLearnCommand(), businessCheckCommand(), businessListCommand(),
		businessShowCommand(), businessTraceCommand(),
		businessVerifyCommand())
}
