// Package dispatchmod keeps the directory of units, persons and assets and the duty roster, and notifies people. A
// unit is a monitored organisation.
package dispatchmod

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/privacy"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/ingest"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	masking *maskingmod.Module
	records *recordsmod.Module
	enrich  *enrichmod.Module

	Service *dispatch.Service

	Hooks Hooks
}

// Hooks holds the dependencies that later modules provide.
type Hooks struct {
	// casesmod sets this.
	Plan func() *plan.Plan // returns the emergency plan in force

	// triagemod sets this.
	Alerts func() *triage.Service
}

// New returns the module, not yet open.
func New(masking *maskingmod.Module, records *recordsmod.Module, enrich *enrichmod.Module) *Module {
	return &Module{masking: masking, records: records, enrich: enrich}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name:     "directory, duty and notification",
		Hooks:    &m.Hooks,
		Routes:   m.routes,
		Commands: commands,
		Open:     m.open,
	}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.Service = dispatch.New(dispatch.Config{
		Site:          m.Site,
		Name:          m.SiteName(),
		Tree:          &m.Lineage,
		Jobs:          m.Jobs,
		Logger:        m.Log.With("part", "office"),
		Docs:          m.Documents(),
		Plan:          func() (*plan.Plan, error) { return m.Hooks.Plan(), nil },
		Accounts:      func() ([]user.Account, error) { return m.Users.Accounts() },
		GroupNetworks: func() (map[string][]netip.Prefix, error) { return m.Users.GroupNetworks() },
		Alerts:        m.Hooks.Alerts,
		// AlarmCount grows with every high or critical alert. SetAddresses passes the addresses of the directory's
		// assets on to the enrichment of events.
		AlarmCount:   m.records.Reader.AlarmSequence,
		SetAddresses: m.enrich.Assets.Set,
		// Parent returns the code of the parent site, or "" at the top site.
		Parent: func() string { return m.Parent().GetSite() },
		// Answers returns the masking rules for query results. The name is masked as if it were the value of the event
		// field DestinationOwner.
		MaskOwnerName: func(name string) string {
			return string(privacy.NewMasker(m.masking.Answers()).Text(nil, event.DestinationOwner, []byte(name)))
		},
		// Filings are records of directory entries, which a site sends to the sites above it.
		SendFilings: m.commitDirectory,
		ReadFilings: m.records.Reader.TypeReader(wire.ClassAsset, directory.RecordType),
	})
	notifier := m.Service.Notifier
	m.Counter("fengsui_deliveries_accepted_total", "Messages to people that a gateway has taken.",
		notifier.Accepted.Load)
	m.Counter("fengsui_deliveries_failed_total", "Messages to people that were given up on one channel.",
		notifier.Failed.Load)
	m.Counter("fengsui_notices_unreached_total",
		"Notices that nobody confirmed, or for which the directory knows nobody.", notifier.Unreached.Load)
	m.Gauge("fengsui_notices", "Notices that this site keeps.", notifier.Len)
	m.Gauge("fengsui_registered_assets", "Assets in this site's directory.", m.Service.Directory.AssetCount)
	m.Counter("fengsui_filings_refused_total", "Entries of directories below that were left out.",
		m.Service.Directory.Refused)
	// "office" is the dispatch service's name in logs. Order is its position in the start-up sequence, and Budget is
	// the time that it may take to stop. Why gives the reason for that position. The service proposes commands to the
	// ledger, the site's replicated database. It also submits filings through m.Intake, which writes records to the
	// ledger.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "office",
		Order:  230,
		Budget: 3 * time.Second,
		Run:    m.Service.Run,
		Why:    "it proposes, and files through the intake",
	})
	return nil
}

func (m *Module) routes(r *api.Router) {
	directoryRoutes(r, m.Service)
	dutyRoutes(r, m.Service)
	rosterRoutes(r, m.Service)
	notifyRoutes(r, m.Service)
}

// commands returns the module's CLI commands. The numbers give the position of each group in the help output.
func commands() []command.Command {
	return slices.Concat(
		command.WithOrder(290, directoryListCommand(), directorySetCommand(), directoryRemoveCommand(),
			directoryImportCommand(), directoryExportCommand(),
			directoryUndoCommand(), directoryTemplateCommand(), directoryRolesCommand()),
		command.WithOrder(320, dutyShowCommand(), dutyRosterCommand(), dutySwapCommand(), dutyNoteCommand(),
			channelSetCommand(), channelListCommand(),
			channelRemoveCommand(), notifyRulesCommand(), notifyTestCommand(), notifyListCommand(),
			notifyConfirmCommand()),
	)
}

// LookupAddress returns the name of the asset at an address, and reports whether the address belongs to the site.
func (m *Module) LookupAddress(a netip.Addr) (asset string, inside bool) {
	known := m.Service.Asset(m.Site, a.String())
	inDirectory := known.Name != "" || known.Unit != ""
	return known.Name, inDirectory || a.IsPrivate() || a.IsLoopback() || m.enrich.InHomeNet(a)
}

// commitDirectory writes directory records to the ledger and waits for the commit. From there they are replicated
// upward like any other record.
func (m *Module) commitDirectory(ctx context.Context, filings [][]byte) error {
	// job tracks the submitted records until they are committed.
	var job ingest.Job
	for _, body := range filings {
		r := journal.Record{
			ID:    m.Intake.NewID(),
			At:    time.Now().UnixNano(),
			Type:  directory.RecordType,
			Parts: []journal.Part{{Tag: journal.TagEvent, Data: body}},
		}
		if err := m.Intake.Put(ctx, ingest.Record{Class: wire.ClassAsset, Record: r}, &job); err != nil {
			return err
		}
	}
	err := job.Wait(ctx)
	if put, committed := job.Counts(); err == nil && committed < put {
		err = fmt.Errorf("the ledger committed %d of %d records", committed, put)
	}
	return err
}

// CanNotify reports whether somebody is on duty, and an alert would be delivered now.
func (m *Module) CanNotify() (bool, error) {
	reach, err := m.Service.Notifier.Reach()
	return reach.OnDuty && reach.Deliveries > 0, err
}
