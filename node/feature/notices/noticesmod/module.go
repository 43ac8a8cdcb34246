// Package noticesmod is the module that handles a notice (通报) from its arrival to the reply.
package noticesmod

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"fengsui/cascade/acts"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/feature/notices"
	"fengsui/node/feature/retrohunt/retrohuntmod"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/module"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/compromise/verdictmod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	blocks   *blockingmod.Module
	search   *searchmod.Module
	verdicts *verdictmod.Module
	cases    *casesmod.Module
	intel    *threatintelmod.Module
	hunts    *retrohuntmod.Module
	vulns    *vulnmgmtmod.Module

	svc *notices.Service
}

// New returns the module, not yet open.
func New(
	siteTree *tree.Tree, blocks *blockingmod.Module, search *searchmod.Module, verdicts *verdictmod.Module,
	cases *casesmod.Module, intel *threatintelmod.Module, hunts *retrohuntmod.Module, vulns *vulnmgmtmod.Module,
) *Module {
	return &Module{
		tree: siteTree, blocks: blocks, search: search, verdicts: verdicts,
		cases: cases, intel: intel, hunts: hunts, vulns: vulns,
	}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "notices", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.svc = notices.New(notices.Config{
		Cases:         m.cases.Engine,
		ListSites:     m.listSites,
		Query:         m.search.QueryIndicators,
		LoadOptions:   m.hunts.LoadNoticeOptions,
		LoadGuard:     m.loadGuard,
		GiveOrder:     m.giveOrder,
		FindOrder:     m.findOrder,
		AddIndicators: m.intel.Service.AddAll,
		FindAffected:  m.vulns.FindAffected,
		Sign:          m.cases.Sign,

		LoadIsolations: m.loadIsolations,
	})
	m.cases.ListNoticeObligations = m.svc.ListObligations
	m.verdicts.AddJobs(m.svc.ListJobs()...)
	return nil
}

// IsReplyOutdated reports whether the findings of a notice have changed since its reply was signed.
func (m *Module) IsReplyOutdated(ctx context.Context, who cases.Caller, number string) (bool, error) {
	return m.svc.IsReplyOutdated(ctx, who, number)
}

func (m *Module) listSites() ([]api.TopologySite, error) {
	view, err := m.tree.View()
	return slices.Collect(view.All()), err
}

func (m *Module) loadGuard() (notices.Guard, error) {
	protection, err := m.blocks.Service.ReadProtection(m.Site)
	review := m.intel.Service.NewReview()
	return notices.Guard{
		IsProtected: func(p netip.Prefix) bool {
			return protection.Check(p, false /* isConfirmed */) != nil || len(m.verdicts.ListClaimants(p.Addr())) > 0
		},
		IsHarmless: review.IsHarmless,
		IsWatched:  review.IsEntered,
	}, err
}

func (m *Module) giveOrder(ctx context.Context, by blockstate.Person, r blocking.OrderRequest) (blocking.OrderResult, error) {
	result, err := m.blocks.Service.Give(ctx, by, r)
	if errors.Is(err, acts.ErrQuotaExceeded) {
		err = api.Problemf(api.CodeRefused, "", "%v", err)
	}
	return result, err
}

func (m *Module) loadIsolations() (notices.IsolationEndFunc, error) {
	account, err := m.blocks.Service.ReadAccount()
	return func(h cases.CampaignHost) (end time.Time) {
		for _, o := range account.ListHostOrders(h.Site, []string{h.Address, h.Name}, false /* hasLostAddress */) {
			if o.IsActive(time.Now()) {
				return time.Time{}
			}
			end = timeutil.Later(end, timeutil.Earlier(o.Lifted, o.Until))
		}
		return end
	}, err
}

func (m *Module) findOrder(id string) (*orders.Status, error) {
	list, err := m.blocks.Service.ListOrders(blocking.OrderFilter{Target: id, Action: blockstate.Block, Ended: true, Limit: 1})
	if err != nil || len(list.Orders) == 0 {
		return nil, err
	}
	return &list.Orders[0], nil
}
