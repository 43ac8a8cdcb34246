// Package storecatalog lists the classes of data that a site holds: where each is stored, how long it is kept, and how
// much of it each node has.
package storecatalog

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/config"
)

// countWindow is how far back events are counted. Counting half a year of events would take minutes at a site that
// serves a whole province.
const countWindow = 24 * time.Hour

// Queries of the classes that share the store of logs.
const (
	deviceAlerts = "event.kind:=alert"
	metrics      = "event.dataset:=metric"
	// hostActivity is telemetry as T/DSAG 003-2025 defines it in 3.11: evidence that a process ran, connected, or changed a
	// file or the registry. Sysmon's events have a category only if their sender names the provider, so its channel counts
	// too, without the events about Sysmon itself.
	hostActivity = "(event.dataset:in(agent,auditd,windows) event.category:in(process,network,file,registry)" +
		" OR winlog.channel:Sysmon NOT winlog.event_id:in(4,16,255)" +
		" OR event.dataset:=json event.category:process)"
	telemetry = "(" + metrics + " OR " + hostActivity + " NOT " + deviceAlerts + ")"
)

var errNodeNotAnswering = errors.New("a node of the site does not answer")

// StoredClass is one class of data at a site.
type StoredClass struct {
	Class string `json:"class" enum:"traffic,logs,telemetry,device_alerts,packets,alerts,incidents,knowledge,intel,assets,vulnerabilities"`
	Store string `json:"store" enum:"events,logs,files,ledger,observations"`
	// Placement says where the records are kept. With "sharded", each node keeps the records that it received. With
	// "cluster", they are in an external event store. With "replicated", every node has all of them.
	Placement string `json:"placement" enum:"sharded,cluster,replicated" doc:"sharded: each node keeps what it took. cluster: in an external event store. replicated: every node has all"`
	// Days is the retention. It is zero for a class that is not deleted by age.
	Days  int    `json:"days,omitempty" doc:"it is kept; absent: not by age"`
	Count uint64 `json:"count"`
	// Counted says which records Count includes: those of the last 24 hours ("day"), those that are not closed
	// ("open"), or "all".
	Counted string `json:"counted" enum:"day,open,all" doc:"day: the last 24 hours. open: those that are not closed"`
	// Nodes holds the count of each node, and these add up to Count. For a replicated class, it lists only this node.
	Nodes []NodeCount `json:"nodes" doc:"unless it is replicated, they add up to the count"`
	// Query is the search expression that selects the class in its store.
	Query   string `json:"query,omitempty" doc:"finds it in that store"`
	Partial bool   `json:"partial,omitempty" doc:"a node or a store did not answer"`
	Error   string `json:"error,omitempty"`
	Gaps    string `json:"gaps,omitempty" doc:"the periods of the day of which the store lacks events"`
}

// NodeCount is the number of records at one node. With an external event store (placement "cluster"), it is the number
// of records that the node has written to that store.
type NodeCount struct {
	Node  string `json:"node"`
	Count uint64 `json:"count"`
}

// Counter counts one class.
type Counter func(context.Context) (int, error)

// Catalog queries the stores. All fields are required. Nodes returns the statistics of the site's nodes that answered,
// and whether all of them did.
type Catalog struct {
	Config func() *config.Config
	Nodes  func(context.Context) (answered []api.Vitals, all bool)
	// Events counts the events that match expr. The Top field of its result has one count for each node.
	Events func(ctx context.Context, store, expr string, since time.Time) (api.QueryResult, error)

	Alerts, Incidents, Knowledge, Intel, Assets, Vulnerabilities Counter
}

// List returns all classes. A failing store affects only its own classes.
func (c *Catalog) List(ctx context.Context) []StoredClass {
	nodes, allAnswered := c.Nodes(ctx)
	packets := StoredClass{
		Class:     "packets",
		Store:     "files",
		Placement: "sharded",
		Counted:   "all",
		Nodes:     []NodeCount{},
		Partial:   !allAnswered,
		Days:      c.Config().Evidence.Days,
	}
	// This class counts files: the packet captures that each node keeps as evidence for alerts.
	for _, n := range nodes {
		packets.Nodes = append(packets.Nodes, NodeCount{n.Node, n.EvidenceFiles})
		packets.Count = packets.Count + n.EvidenceFiles
	}
	if !allAnswered {
		packets.Error = errNodeNotAnswering.Error()
	}
	sortNodes(packets.Nodes)
	replicated := func(class StoredClass, count Counter) StoredClass {
		n, err := count(ctx)
		class.Placement = "replicated"
		class.Count = uint64(n)
		class.Nodes = []NodeCount{{c.Config().Node, uint64(n)}}
		return class.withError(err)
	}
	storeConfig := c.Config().Store
	return []StoredClass{
		c.countEvents(ctx, StoredClass{Class: "traffic", Store: "events", Days: storeConfig.EventDays, Query: "*"}),
		c.countEvents(ctx, StoredClass{
			Class: "logs",
			Store: "logs",
			Days:  storeConfig.LogDays,
			Query: "NOT " + telemetry + " NOT " + deviceAlerts,
		}),
		c.countEvents(ctx, StoredClass{Class: "telemetry", Store: "logs", Days: storeConfig.LogDays, Query: telemetry}),
		c.countEvents(ctx, StoredClass{
			Class: "device_alerts",
			Store: "logs",
			Days:  storeConfig.LogDays,
			Query: deviceAlerts,
		}),
		packets,
		replicated(StoredClass{
			Class:   "alerts",
			Store:   "ledger",
			Days:    c.Config().History.Days,
			Counted: "all",
		}, c.Alerts),
		replicated(StoredClass{Class: "incidents", Store: "ledger", Counted: "open"}, c.Incidents),
		replicated(StoredClass{Class: "knowledge", Store: "ledger", Counted: "all"}, c.Knowledge),
		replicated(StoredClass{Class: "intel", Store: "files", Counted: "all"}, c.Intel),
		replicated(StoredClass{Class: "assets", Store: "observations", Days: c.Config().AssetDays, Counted: "all"}, c.Assets),
		replicated(StoredClass{
			Class: "vulnerabilities", Store: "observations", Days: c.Config().VulnerabilityDays, Counted: "open",
		}, c.Vulnerabilities),
	}
}

func (c *Catalog) countEvents(ctx context.Context, class StoredClass) StoredClass {
	class.Placement = "sharded"
	class.Counted = "day"
	class.Nodes = []NodeCount{}
	if c.Config().Store.IsExternal() {
		class.Placement = "cluster"
	}
	result, err := c.Events(ctx, class.Store, class.Query, time.Now().Add(-countWindow))
	for _, v := range result.Top {
		// v.Value has the form "site/node".
		class.Nodes = append(class.Nodes, NodeCount{path.Base(v.Value), v.Count})
		class.Count = class.Count + v.Count
	}
	sortNodes(class.Nodes)
	class.Partial = !result.Complete
	if class.Partial && len(result.Sites) > 0 {
		site := result.Sites[0]
		if len(site.Gaps) > 0 {
			// Every store has answered, and the count of what they hold is exact.
			class.Partial = false
			class.Gaps = site.Reason
		} else {
			class.Error = site.Reason
		}
	}
	return class.withError(err)
}

func (c StoredClass) withError(err error) StoredClass {
	if err != nil {
		c.Partial = true
		c.Error = err.Error()
	}
	return c
}

func sortNodes(list []NodeCount) {
	slices.SortFunc(list, func(a, b NodeCount) int { return strings.Compare(a.Node, b.Node) })
}
