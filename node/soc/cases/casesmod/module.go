// Package casesmod is the module that handles cases (incidents, tickets and warnings) and registers (the lists of
// records that must be kept). The site's emergency plan defines the rules for both.
package casesmod

import (
	"context"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/sitehealth"
	"fengsui/node/site/tree"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/compromise/verdictmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/calendarfile"
	"fengsui/node/soc/triage/triagemod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	policy   *policymod.Module
	masking  *maskingmod.Module
	records  *recordsmod.Module
	dispatch *dispatchmod.Module
	triage   *triagemod.Module
	hosts    *verdictmod.Module
	opened   time.Time

	observeUnits func() (map[string][]cases.Observation, error)
	measureFacts func(entity string, at time.Time) map[string]string

	Engine *cases.Engine
	// ListNoticeObligations returns what is open about a received notice. A later module sets it.
	ListNoticeObligations func(ctx context.Context, who cases.Caller, number string) ([]cases.Obligation, error)
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, policy *policymod.Module, masking *maskingmod.Module, records *recordsmod.Module,
	dispatch *dispatchmod.Module, triage *triagemod.Module, hosts *verdictmod.Module,
) *Module {
	m := &Module{
		tree: tree, policy: policy, masking: masking, records: records, dispatch: dispatch, triage: triage, hosts: hosts,
	}
	hosts.Hooks.EachOpenCase = m.eachOpenCase
	m.dispatch.Hooks.Plan = func() *plan.Plan { return m.Engine.Plans.InForce().Plan }
	m.triage.Hooks.EvidenceCopies = m.readEvidenceCopies
	return m
}

// ObserveUnitsWith sets the source from which the onboarding checklist is filled. Call it before the module opens.
func (m *Module) ObserveUnitsWith(observe func() (map[string][]cases.Observation, error)) {
	m.observeUnits = observe
}

// MeasureFactsWith sets the source of measured facts about an alert's entity at the time of the alert. Call it before
// the module opens.
func (m *Module) MeasureFactsWith(measure func(entity string, at time.Time) map[string]string) {
	m.measureFacts = measure
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name:   "cases",
		Routes: m.routes, Commands: commands, Open: m.open,
	}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.opened = time.Now()
	if err := m.openCases(); err != nil {
		return err
	}
	m.Engine.ObserveUnits = m.observeUnits
	// When space for evidence runs out, the packets of alert groups that belong to incidents are deleted last.
	m.triage.ProtectEvidence(m.Engine.IncidentGroups, m.Engine.OpenIncidentGroups)
	// Emergency plans and calendars of working days arrive as policies. A calendar can also be imported from a table.
	m.policy.Handle(policy.KindPlan, m.Engine.Plans.Plans())
	m.policy.Handle(policy.KindCalendar, m.Engine.Plans.Calendars())
	m.Health.AddProblems(sitehealth.Calendar, m.checkCalendar)
	m.policy.Convert(policy.KindCalendar, calendarfile.Format())
	m.Lifecycle.Add(lifecycle.Service{
		Name: "cases",
		// Services start in ascending Order and stop in reverse, and Budget limits the time for stopping. Why gives the
		// reason for this Order: the engine proposes commands to the ledger (the site's replicated database) and
		// submits records to the intake, so it must stop before they do. The Vault is the archive of cases.
		Order:  180,
		Budget: 3 * time.Second,
		Run:    m.runWithEvidence,
		Close:  m.Engine.Vault.Close,
		Why:    "it proposes, and archives through the intake",
	})
	return nil
}

func (m *Module) routes(r *api.Router) {
	caseRoutes(r, m.Port(), m)
	recordRegisterRoutes(r, m.Port())
	documentRoutes(r, m.Port(), m)
}

// commands returns the module's commands. The help lists commands in ascending order of the numbers below.
func commands() []command.Command {
	return slices.Concat(
		command.WithOrder(120, planExportCommand(), planEvaluateCommand()),
		command.WithOrder(140, registerListCommand(), registerShowCommand(), registerAddCommand(),
			registerApproveCommand(), registerAttachCommand(), registerExportCommand()),
		command.WithOrder(250, incidents.list(), incidents.show(), incidents.open(), incidents.enter(),
			incidents.form(), incidents.attach(), incidents.lateness(),
			tickets.list(), tickets.show(), tickets.open(), tickets.enter(), tickets.form(), tickets.attach(),
			warnings.list(), warnings.show(),
			warnings.open(), warnings.enter(), warnings.form()),
	)
}

// Port returns the dependencies of the case routes: the engine, and a function that identifies the calling user and
// that user's roles in the emergency plan.
func (m *Module) Port() CasesPort { return CasesPort{Engine: m.Engine, Caller: m.caseCaller} }
