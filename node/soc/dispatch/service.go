package dispatch

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"fengsui/capture/asset"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user"
	"fengsui/node/infra/background"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Config holds the dependencies of a Service. All fields are required.
//
// Plan returns the emergency plan in force. SetAddresses receives the asset at each address or network whenever the
// directory changes. MaskOwnerName masks the name of an asset's owner before the name is sent to the parent site.
type Config struct {
	Site     identity.Site
	Name     string // the site's display name
	Tree     *topology.Lineage
	Docs     *docstore.Store
	Jobs     *background.Runner
	Plan     func() (*plan.Plan, error)
	Accounts func() ([]user.Account, error)
	Logger   *slog.Logger

	// GroupNetworks returns the networks assigned to each group of accounts, by the group's name.
	GroupNetworks func() (map[string][]netip.Prefix, error)

	Alerts       func() *triage.Service
	AlarmCount   func() uint64 // number of high and critical alerts so far
	SetAddresses func(map[netip.Prefix]asset.Asset)

	Parent        func() string // returns the parent site's code, or "" if there is none
	MaskOwnerName func(name string) string
	// SendFilings sends filings to the parent site, and ReadFilings reads those of the sites below. A filing is a
	// record of a directory entry, which a site reports to the sites above it.
	SendFilings func(context.Context, [][]byte) error
	ReadFilings directory.Journal
}

// Service combines a site's directory, its duty roster, and its notifier. The directory lists units (the organisations
// that the site looks after), persons and assets.
type Service struct {
	Directory *directory.Service
	Duty      *duty.Service
	Notifier  *notify.Notifier

	cfg    Config
	testMu sync.Mutex // serializes test notifications, from counting the recent ones until the new one is sent

	ownership ownershipCache
}

// New returns a Service. Data is loaded on first use.
func New(cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.Directory = directory.New(directory.Config{
		Site:     cfg.Site,
		Tree:     cfg.Tree,
		Docs:     cfg.Docs,
		Plan:     cfg.Plan,
		Accounts: svc.accountNames,
		Logger:   cfg.Logger,
	})
	svc.Duty = duty.New(cfg.Docs, svc.Directory.View)
	svc.Duty.ListInactive = svc.listInactiveAccounts
	svc.Notifier = notify.New(notify.Config{
		Site:    cfg.Name,
		Docs:    cfg.Docs,
		People:  svc.Directory.View,
		Duty:    svc.Duty,
		Members: svc.accountsByGroup,
		Plan:    svc.notifyPlan,
		Logger:  cfg.Logger,
	})
	return svc
}

func (svc *Service) accountNames() (names []string, err error) {
	accounts, err := svc.cfg.Accounts()
	for _, a := range accounts {
		names = append(names, a.Name)
	}
	return names, err
}

func (svc *Service) listInactiveAccounts() map[string]bool {
	accounts, _ := svc.cfg.Accounts() // a message that cannot be checked is still sent
	inactive := map[string]bool{}
	for _, a := range accounts {
		inactive[a.Name] = !a.IsActive()
	}
	return inactive
}

func (svc *Service) accountsByGroup() map[string][]string {
	accounts, err := svc.cfg.Accounts()
	if err != nil {
		svc.cfg.Logger.Error("accounts cannot be read: only the unit members in the directory are notified",
			"error", err)
	}
	members := map[string][]string{}
	for _, a := range accounts {
		for _, group := range a.Groups {
			if a.IsActive() {
				members[group] = append(members[group], a.Name)
			}
		}
	}
	return members
}

const (
	tickInterval  = time.Second
	maxRetryDelay = 5 * time.Second // short, because people wait for notices
)

// Run runs the background jobs until ctx ends. Every node passes the directory's addresses to Config.SetAddresses. The
// leader delivers notices, notifies the duty officer of unassigned alerts, warns of gaps in the roster and of failing
// notification channels, and synchronizes the directory with other sites.
func (svc *Service) Run(ctx context.Context) error {
	var lastPublished *directory.View
	publishAddresses := func(context.Context) error {
		v, err := svc.Directory.View()
		if err == nil && v != lastPublished {
			lastPublished = v
			svc.cfg.SetAddresses(v.Addresses())
		}
		return err
	}
	newJob := func(name string, interval time.Duration, work func(context.Context) error) background.Job {
		return background.Job{
			Name:  name,
			Pass:  background.Every(interval, work),
			Begin: svc.cfg.Docs.WaitApplied, // avoids resending what the previous leader has sent
			Retry: task.Backoff{First: tickInterval, Max: maxRetryDelay},
		}
	}
	deliver := newJob("deliver notices", tickInterval, svc.Notifier.Run)
	deliver.Continuous = true
	var watcher alertWatcher
	callOfficer := newJob("notify of unassigned alerts", tickInterval, watcher.poll)
	callOfficer.Begin = func(ctx context.Context) {
		watcher = alertWatcher{Service: svc}
		svc.cfg.Docs.WaitApplied(ctx)
	}
	svc.cfg.Jobs.Run(ctx, deliver, callOfficer,
		newJob("notify of gaps in the roster", time.Minute, svc.notifyRosterGaps),
		newJob("notify of failing channels", time.Minute, svc.notifyFailingChannels),
		newJob("synchronize the directory", tickInterval, svc.syncDirectory),
		background.Job{
			Name:      "load the addresses of assets",
			Pass:      background.Every(tickInterval, publishAddresses),
			EveryNode: true,
		},
	)
	return nil
}

func (svc *Service) syncDirectory(ctx context.Context) error {
	return errors.Join(svc.saveHandovers(ctx), svc.exchangeFilings(ctx))
}

// exchangeFilings copies the directory entries that the sites below have reported (Collect), and reports this site's
// changes to its parent (File).
func (svc *Service) exchangeFilings(ctx context.Context) error {
	if err := svc.Directory.Collect(ctx, svc.cfg.ReadFilings); err != nil {
		return err
	}
	if parent := svc.cfg.Parent(); parent != "" {
		return svc.Directory.File(ctx, parent, svc.cfg.MaskOwnerName, svc.cfg.SendFilings)
	}
	return nil
}
