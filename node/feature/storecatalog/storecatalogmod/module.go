// Package storecatalogmod serves an overview of the data that the site stores. For each class of data, such as alerts
// or assets, the overview shows the store that holds it and the number of items, also by node. It also shows and sets
// the retention periods, and warns when there is no room for one.
package storecatalogmod

import (
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/doctor/doctormod"
	"fengsui/node/feature/storecatalog"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/sitehealth"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
)

// These are the routes of the classes of data, and of their retention periods.
const (
	RouteStores    = api.Prefix + "/stores"
	RouteRetention = api.Prefix + "/retention"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	settings *settingsmod.Module
	events   *eventsmod.Module
	sensor   *sensormod.Module

	catalog storecatalog.Catalog
}

// New returns the module, not yet open. It gives the catalog a counting function for each class of data. Most of these
// functions request a page of one item, because they need only the totals that come with the page.
func New(
	settings *settingsmod.Module, events *eventsmod.Module, sensor *sensormod.Module,
	records *recordsmod.Module, search *searchmod.Module, incidents *casesmod.Module, intel *threatintelmod.Module,
	inventory *assetsmod.Module, vulns *vulnmgmtmod.Module, doctor *doctormod.Module,
) *Module {
	return &Module{settings: settings, events: events, sensor: sensor, catalog: storecatalog.Catalog{
		// doctor.Nodes asks each node of the site for a report on its machine and capture interfaces.
		Nodes: doctor.Nodes, Events: search.CountByNode,
		Alerts: func(ctx context.Context) (n int, err error) {
			// Balance returns the record counts of every stream in the site's journal.
			balance, err := records.Balance(ctx)
			for _, l := range balance.Streams {
				// l.Class is the priority class of a journal stream, and not a class of data in the catalog. "alarm"
				// streams hold the alerts of the two most severe levels, and "alert" streams hold the other alerts.
				if l.Class == "alert" || l.Class == "alarm" {
					n += int(l.Produced)
				}
			}
			return n, err
		},
		Incidents: func(ctx context.Context) (int, error) {
			l, err := incidents.Engine.List(ctx, cases.Caller{Staff: true}, cases.Filter{
				Kind:  cases.KindIncident,
				State: "open",
				Limit: 1,
			})
			return l.Open, err
		},
		// The knowledge base consists of the lessons learned from closed incidents.
		Knowledge: func(context.Context) (int, error) {
			page, err := intel.Sharing.Lessons(sharing.CandidateFilter{Limit: 1})
			return page.Total, err
		},
		Intel: func(ctx context.Context) (int, error) {
			page, err := intel.Service.List(ctx, threatintel.Filter{Limit: 1})
			return page.InForce, err
		},
		Assets: func(ctx context.Context) (int, error) {
			// The last argument leaves out the assets' vulnerabilities and attacks.
			l, err := inventory.Service.Search(ctx, assets.Filter{Limit: 1}, false)
			return l.Total, err
		},
		Vulnerabilities: func(context.Context) (int, error) {
			// Count the vulnerabilities that still need a fix, without restricting the scope to one site.
			open, _, err := vulns.Findings("")
			return open, err
		},
	}}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "catalog of stores", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.catalog.Config = h.ConfigInForce
	m.Health.AddProblems(sitehealth.Periods, m.checkCapacity)
	return nil
}

func (m *Module) routes(r *api.Router) {
	// "node" is the operation's API tag.
	api.Handle(r, "node", ListStores,
		func(ctx context.Context, _ *api.NoInput) ([]storecatalog.StoredClass, error) {
			return m.catalog.List(ctx), nil
		})
	api.Handle(r, "node", ListRetention, func(context.Context, *api.NoInput) ([]RetentionPeriod, error) { return m.listPeriods(), nil })
	api.HandleStored(r, "node", SetRetention, m.setPeriod)
}

// Stores returns the classes of data.
func Stores(ctx context.Context, c *api.Client) ([]storecatalog.StoredClass, error) {
	return ListStores.Call(ctx, c, api.NoInput{})
}

func commands() []command.Command {
	// 390 is the position of the command in help.
	return command.WithOrder(390, command.Command{
		Name: "store list", Args: "[--json]", Summary: "count each class of data, by store and node",
		Help: `Traffic, logs, telemetry and devices' alerts are counted over the last 24 hours, incidents and vulnerabilities while they are open.
A replicated class is whole on every node, and is counted on this one. The exit code is 1 when a node or a store did not answer.

    fengsui store list` + command.NodeFlagsHelp,
		Run: runList,
	}, retentionCommand())
}

func runList(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	list, err := Stores(ctx, c)
	if err != nil {
		return err
	}
	if err := command.PrintAll(f, list, []string{"class", "store", "placement", "days", "count", "by node…"},
		func(class storecatalog.StoredClass) []any {
			var nodes []string
			for _, n := range class.Nodes {
				nodes = append(nodes, fmt.Sprint(n.Node, "=", n.Count))
			}
			var days any = ""
			if class.Days > 0 {
				days = class.Days
			}
			return []any{class.Class, class.Store, class.Placement, days, class.Count, strings.Join(nodes, " ")}
		}); err != nil {
		return err
	}
	for _, d := range list {
		if d.Gaps != "" {
			e.Notef("%s is not counted in full: %s\n", d.Class, d.Gaps)
		}
		if d.Partial {
			e.Notef("%s is not counted in full: %s\n", d.Class, d.Error)
			err = command.Exit(1)
		}
	}
	return err
}
