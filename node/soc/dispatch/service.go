package dispatch

import (
	"context"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"fengsui/capture/asset"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Config is what an Service needs; all of it is required.
type Config struct {
	Site     identity.Site
	Name     string // as people call it
	Tree     *topology.Lineage
	Docs     *docstore.Store
	Leads    func() bool
	Plan     func() (*plan.Plan, error)
	Accounts func() ([]user.Account, error)
	Logger   *slog.Logger

	GroupNetworks func() (map[string][]netip.Prefix, error) // by the name of a group of accounts

	Alerts    func() *triage.Service
	Alarms    func() uint64 // grows with every high or critical alert
	Addresses func(map[netip.Prefix]asset.Asset)

	Parent func() string // "": none
	Mask   func(name string) string
	File   func(context.Context, [][]byte) error
	Filed  directory.Journal
}

// Service is who there is at a site, who is on duty, and how they are told.
type Service struct {
	Directory *directory.Service
	Duty      *duty.Service
	Notifier  *notify.Notifier

	cfg     Config
	testing sync.Mutex // from counting the recent tests to sending one

	ownership ownershipCache
}

// New returns an Service. It reads nothing before it is asked.
func New(cfg Config) *Service {
	o := &Service{cfg: cfg}
	o.Directory = directory.New(directory.Config{Site: cfg.Site, Tree: cfg.Tree, Docs: cfg.Docs, Plan: cfg.Plan, Accounts: o.accountNames, Logger: cfg.Logger})
	o.Duty = duty.New(cfg.Docs, o.Directory.View)
	o.Notifier = notify.New(notify.Config{Site: cfg.Name, Docs: cfg.Docs, People: o.Directory.View, Duty: o.Duty, Members: o.members, Plan: o.planned, Logger: cfg.Logger})
	return o
}

func (o *Service) accountNames() (names []string, err error) {
	accounts, err := o.cfg.Accounts()
	for _, a := range accounts {
		names = append(names, a.Name)
	}
	return names, err
}

func (o *Service) members() map[string][]string {
	accounts, err := o.cfg.Accounts()
	if err != nil {
		o.cfg.Logger.Error("accounts cannot be read: of a unit, only those in the directory are told", "error", err)
	}
	members := map[string][]string{}
	for _, a := range accounts {
		for _, group := range a.Groups {
			if a.Stopped == "" {
				members[group] = append(members[group], a.Name)
			}
		}
	}
	return members
}

const beat = time.Second

// Run keeps this node's addresses current, and does the site's chores while it leads, until ctx ends.
func (o *Service) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	both := task.Group{Stop: cancel}
	var shown *directory.View
	both.Go(func() {
		o.repeat(ctx, "read whose addresses are", beat, func(context.Context) error {
			v, err := o.Directory.View()
			if err == nil && v != shown {
				shown = v
				o.cfg.Addresses(v.Addresses())
			}
			return err
		})
	})
	both.Go(func() {
		for task.Sleep(ctx, beat) {
			if o.cfg.Leads() {
				o.lead(ctx)
			}
		}
	})
	both.Wait()
	return nil
}

func (o *Service) lead(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	chores := task.Group{Stop: cancel}
	defer chores.Wait()
	defer cancel()
	o.cfg.Docs.Settle(ctx) // what the last leader has delivered is not sent again
	chores.Go(func() { o.repeat(ctx, "deliver notices", beat, o.Notifier.Run) })
	chores.Go(func() { o.repeat(ctx, "call for alerts", beat, (&lookout{Service: o}).look) })
	chores.Go(func() { o.repeat(ctx, "tell of gaps in the roster", time.Minute, o.tellGaps) })
	chores.Go(func() { o.repeat(ctx, "tell of channels that fail", time.Minute, o.tellBroken) })
	chores.Go(func() { o.repeat(ctx, "file the directory", beat, o.file) })
	for o.cfg.Leads() {
		if !task.Sleep(ctx, beat) {
			return
		}
	}
}

// repeat does a chore until ctx ends, and says when it begins to fail.
func (o *Service) repeat(ctx context.Context, what string, pause time.Duration, chore func(context.Context) error) {
	for failing := false; ; {
		err := chore(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			o.cfg.Logger.Warn("cannot "+what+" now, and will go on trying", "error", err)
		}
		if failing = err != nil; !task.Sleep(ctx, pause) {
			return
		}
	}
}

func (o *Service) file(ctx context.Context) error {
	if err := o.Directory.Collect(ctx, o.cfg.Filed); err != nil {
		return err
	}
	if parent := o.cfg.Parent(); parent != "" {
		return o.Directory.File(ctx, parent, o.cfg.Mask, o.cfg.File)
	}
	return nil
}
