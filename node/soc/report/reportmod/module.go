// Package reportmod writes periodic reports and statistics.
package reportmod

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/infra/background"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/compromise/verdictmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/report"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/triage/triagemod"
	"fengsui/node/storage/restores"
	"fengsui/node/storage/schema"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	records  *recordsmod.Module
	blocks   *blockingmod.Module
	search   *searchmod.Module
	dispatch *dispatchmod.Module
	triage   *triagemod.Module
	hosts    *verdictmod.Module
	cases    *casesmod.Module

	Hooks Hooks

	svc       *report.Service
	follower  *alertfeed.Follower // of the daily totals
	scheduler *report.Scheduler
}

// Hooks holds the dependencies that are provided by modules that are created after this one.
type Hooks struct {
	// The node sets this to vulnmgmtmod, before the module opens.
	Risk Risk
	// The node sets this to a method of responsemod.
	BlocksOnDevices func() ([]stats.BlockOrder, error)
	// The node sets this to a method of availabilitymod.
	EachTimeInService func(visit func(from, to time.Time)) error
	// The node sets this to a method of doctormod.
	ListFeeds func() []api.Feed
}

// Risk provides the current vulnerabilities and security posture score of a scope, which is a site and the sites below
// it.
type Risk interface {
	// Findings counts the vulnerabilities that still need a fix, and those that have been fixed.
	Findings(scope string) (open, fixed int, err error)
	// EachFinding calls each for every vulnerability that still needs a fix. unit is the organisation that it belongs
	// to, and level 1 is critical.
	EachFinding(each func(site identity.Site, unit string, level int)) error
	// ListForReport is described at report.Service.ListVulnerabilities.
	ListForReport(unit string) ([]report.Vulnerability, error)
	// Score returns nil if the scope has no assets.
	Score(ctx context.Context, scope string) (*int, error)
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, records *recordsmod.Module, blocks *blockingmod.Module, search *searchmod.Module,
	dispatch *dispatchmod.Module, triage *triagemod.Module, hosts *verdictmod.Module, cases *casesmod.Module,
) *Module {
	return &Module{
		tree: tree, records: records, blocks: blocks, search: search, dispatch: dispatch, triage: triage,
		hosts: hosts, cases: cases,
	}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name:  "reports",
		Hooks: &m.Hooks,
		Tables: []module.Table{
			{
				Name:  schema.TableReports,
				Kinds: report.Kinds(),
				Table: report.NewTable(),
				Audit: map[uint16]audit.Subject{report.KindWrite: {Describe: report.DescribeCommand}},
			},
		},
		Routes: m.routes, Commands: commands, Open: m.open,
	}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.svc = m.newService()
	m.Limits.WatchFixed(m.svc.ListLimits)
	m.Limits.WatchFixed(m.svc.Totals.ListLimits)
	m.scheduler = report.NewScheduler(m.svc, m.dispatch.Service.Notifier.Send, m.Recorder.RecordCall)
	m.Lifecycle.Add(lifecycle.Service{
		Name: "reports",
		// Services start in ascending Order and stop in reverse. Why gives the reason for this Order: the service sends
		// its messages through the notification service. Budget is how long a shutdown waits for Run to return.
		Order:  210,
		Budget: 3 * time.Second,
		Run:    m.runReports,
		Why:    "it hands messages to notification",
	})
	return nil
}

func (m *Module) routes(r *api.Router) {
	// Port returns the interface through which the routes access the cases, and the caller's roles in the emergency
	// plan.
	reportRoutes(r, m.cases.Port(), m.svc)
	assessmentRoutes(r, m.cases.Port(), m.svc)
	m.scheduleRoutes(r)
}

func commands() []command.Command {
	// 130 is the position of these commands in the help.
	return command.WithOrder(130, reportStatsCommand(), reportListCommand(), reportNewCommand(), reportShowCommand(),
		reportWriteCommand(), reportCheckCommand(),
		reportActCommand(), reportPrintCommand(), reportScheduleCommand(),
		reportTrendCommand(), reportIndicatorsCommand(), reportTargetCommand(), reportAssessCommand())
}

func (m *Module) newService() *report.Service {
	return &report.Service{
		Counter: &stats.Counter{
			Site:                  m.Site,
			Tree:                  &m.Lineage, // the tree of sites
			RetentionDays:         m.findRetentionDays,
			Sites:                 m.cases.Sites,
			Cases:                 m.cases.Engine.Each,
			Totals:                m.newTotals(),
			Presence:              daily.NewPresence(m.Observations),
			ListRestoreLosses:     m.listRestoreLosses,
			WorkBytes:             m.Limits.Value(limits.ReportMemory),
			CountVulnerabilities:  m.Hooks.Risk.Findings,
			EachOpenVulnerability: m.Hooks.Risk.EachFinding,
			Score:                 m.Hooks.Risk.Score,
			FindCompromised:       m.listHostsInPeriod,
			Groups:                m.triage.Service.GroupsBetween,
			IdentifyHosts:         m.cases.IdentifyHosts,
			BlockOrders:           m.listBlockOrders,
			ReadBlocks:            m.readBlocks,
			Locate:                m.describePlace,
			ReadAttackerTest:      m.hosts.ReadAttackerTest,
			Query: func(ctx context.Context, q *wire.Query) (*query.Answer, error) {
				q.User = m.ActorName(ctx)
				return m.search.Ask(ctx, q)
			},
		},
		Clock: m.Clock,
		// Restored returns when the site was last restored from a backup.
		Restored:    restores.Open(m.Documents()).Last,
		Name:        m.SiteName(),
		Ledger:      m.Table(schema.TableReports),
		Sealer:      m.Cred.Sealer,
		WaitApplied: m.WaitApplied,
		// ActLog is the log of users' actions that sites exchange. Mask hides sensitive data in a text.
		// Trust verifies the certificate chains of signed reports, and Sign signs with the caller's key. Registers
		// gives access to the logbooks that the site's emergency plan requires.
		ActLog:    m.cases.Engine.Log,
		Trust:     m.Cred.Trust,
		Mask:      m.cases.Engine.Mask,
		Units:     func() []cases.Unit { return m.cases.Engine.Directory.Units(m.Site) },
		Sign:      m.cases.Sign,
		OnIssued:  m.recordInRegister,
		Registers: m.cases.Engine,
		Directory: m.dispatch.Service.Directory.View,
		Ownership: m.dispatch.Service.Ownership,
		Staff:     m.listStaff,

		Documents:           m.Documents(),
		IndicatorSettings:   report.OpenIndicatorSettings(m.Documents()),
		Correlate:           m.triage.Service.CorrelateGroups,
		ListVulnerabilities: m.Hooks.Risk.ListForReport,
	}
}

// listStaff returns the active accounts that may work on reports.
func (m *Module) listStaff() (list []report.Caller, _ error) {
	accounts, err := m.Users.Accounts()
	for i := range accounts {
		a := &accounts[i]
		active := a.Stopped == "" && !a.Unused && (a.Until.IsZero() || a.Until.After(time.Now()))
		if active && a.HasRight(user.RightAlerts) && a.HasRight(user.RightCases) {
			list = append(list, report.Caller{
				Caller: cases.Caller{Person: cases.Person{Name: a.Name, FullName: a.FullName}, Staff: true},
				Leader: slices.Contains(a.Roles, user.RoleLeader),
			})
		}
	}
	return list, err
}

// jobInterval also precedes a job's first pass, so that after a restart the sites below can connect before a scheduled
// report counts their alerts.
const jobInterval = time.Minute

// runReports keeps the daily totals, drafts the scheduled reports, and notifies users of those that wait for them.
func (m *Module) runReports(ctx context.Context) error {
	newJob := func(name string, work func(context.Context) error) background.Job {
		return background.Job{Name: name, Pass: background.Every(jobInterval, work), Delay: jobInterval}
	}
	m.Jobs.Run(ctx,
		m.newTotalsJob(),
		m.newPresenceJob(),
		newJob("draft scheduled reports", m.scheduler.DraftDue),
		newJob("notify of reports", func(ctx context.Context) error {
			return m.svc.NotifyWaiting(ctx, m.dispatch.Service.Notifier.Send)
		}),
	)
	return nil
}

// recordInRegister enters an issued report in a register, which is a logbook that the site's emergency plan
// requires. The entry meets the plan's deadline for that report. The register is named after the kind of period that
// the report covers, such as "month". If the plan has no such register, nothing is recorded.
func (m *Module) recordInRegister(ctx context.Context, who report.Caller, h report.Head) {
	entry := cases.Entry{Text: h.Title.ZH}
	if h.Period.Kind == stats.Month {
		entry.Attrs = map[string]string{stats.Month: h.Period.Name}
	}
	_, err := m.cases.Engine.Record(ctx, who.Caller, h.Period.Kind, entry)
	if err != nil && !errors.Is(err, cases.ErrUnknown) {
		m.Log.Warn("a report is issued but not in the plan's register: enter it there", "report", h.ID, "error", err)
	}
}
