// Package worklistmod is the module that serves the list of work, and the story of a case's hosts.
package worklistmod

import (
	"cmp"
	"context"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/module"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/sitehealth"
	"fengsui/node/site/tree"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/verdictmod"
	"fengsui/node/soc/report"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
	"fengsui/node/soc/worklist"
)

// WorkInput is the input of [ListWork].
type WorkInput struct {
	Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! after the code, that site alone"`
}

// ListWork returns the list of work.
var ListWork = api.Endpoint[WorkInput, worklist.WorkList]{
	Method:      "GET",
	Path:        api.Prefix + "/work",
	ID:          "work",
	Need:        user.RightViewSite,
	Summary:     "The list of work: hosts, intrusions, cases and faults, the most urgent first",
	Description: "It leaves out what the caller has no right to read.",
}

// Hooks are set by modules that are created later.
type Hooks struct {
	// ListUndos returns the false verdicts for which this site has something to undo.
	ListUndos func() []worklist.Undo
	// IsReplyOutdated reports whether the findings of a notice have changed since its reply was signed.
	IsReplyOutdated func(ctx context.Context, who cases.Caller, number string) (bool, error)
}

// Module implements module.Module.
type Module struct {
	*module.Host
	Hooks Hooks

	tree    *tree.Tree
	policy  *policymod.Module
	blocks  *blockingmod.Module
	triage  *triagemod.Module
	hosts   *verdictmod.Module
	cases   *casesmod.Module
	reports *reportmod.Module
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, policy *policymod.Module, blocks *blockingmod.Module, triage *triagemod.Module,
	hosts *verdictmod.Module, cases *casesmod.Module, reports *reportmod.Module,
) *Module {
	return &Module{tree: tree, policy: policy, blocks: blocks, triage: triage, hosts: hosts, cases: cases, reports: reports}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "list of work", Hooks: &m.Hooks, Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	return nil
}

func (m *Module) routes(r *api.Router) {
	api.Handle(r, "cases", ListWork, m.listWork)
	casesmod.HandleCase(r, m.cases.Port(), ShowCaseStory, m.showCaseStory)
}

func (m *Module) listWork(ctx context.Context, in *WorkInput) (worklist.WorkList, error) {
	site, _ := in.Scope.Site()
	if site != "" && !m.tree.Lineage.EverCarried(m.Site, site) && site != m.Site {
		return worklist.WorkList{}, api.Problemf(api.CodeNotFound, "", "no site %q is known here", site)
	}
	isOwnSite := site == "" || site == m.Site
	state := &worklist.State{
		Site: m.Site, Now: time.Now(), FindName: m.tree.FindSiteName,
		FindHosts: func(r *cases.Row) []worklist.WorkHost { return m.nameCaseHosts(ctx, r) },
	}
	sources := []struct {
		kind     worklist.Kind
		right    user.Right
		isWanted bool
		read     func(context.Context, triage.Scope, *worklist.State) error
	}{
		{worklist.KindHost, user.RightAlerts, true, m.readHosts},
		{worklist.KindIntrusion, user.RightAlerts, true, m.readIntrusions},
		{worklist.KindIsolation, user.RightAlerts, true, m.readIsolations},
		{worklist.KindTicket, user.RightCases, true, m.readCases},
		{worklist.KindWarning, user.RightCases, true, m.readReplies},
		{worklist.KindAlerts, user.RightAlerts, true, m.readAlerts},
		{worklist.KindFault, user.RightViewSite, true, m.readFaults},
		{worklist.KindUndo, user.RightAlerts, isOwnSite, m.readUndos},
		{worklist.KindReport, user.RightCases, isOwnSite, m.readReports},
		{worklist.KindJoining, user.RightSites, isOwnSite, m.readChildren},
		{worklist.KindRollout, user.RightPolicies, isOwnSite, m.readPolicies},
	}
	// A store that fails must not hide the rest, least of all the fault that explains it.
	var unread []worklist.Kind
	for _, source := range sources {
		if !source.isWanted || !api.CallerOf(ctx).HasRight(source.right) {
			continue
		}
		if err := source.read(ctx, in.Scope, state); err != nil {
			m.Log.Debug("the list of work is incomplete", "kind", source.kind, "error", err)
			unread = append(unread, source.kind)
		}
	}
	list := worklist.Build(state)
	list.Unread = unread
	return list, ctx.Err()
}

func (m *Module) readHosts(ctx context.Context, scope triage.Scope, state *worklist.State) error {
	filters := []compromise.HostFilter{
		// Ransomware leaves no time to wait for more evidence, so a mere suspicion of it is work.
		{Certainties: []string{string(compromise.Suspect)}, Kind: "ransomware"},
		{Certainties: []string{string(compromise.Compromised), string(compromise.HighlySuspect)}},
	}
	for _, filter := range filters {
		filter.Scope, filter.Limit = scope, worklist.MaxItemsPerKind
		list, err := m.hosts.Service.List(ctx, filter, nil /* any host */)
		if err != nil {
			return err
		}
		state.Hosts = append(state.Hosts, list.Hosts...)
		state.MoreHosts += list.Total - len(list.Hosts)
	}
	return nil
}

func (m *Module) readIntrusions(_ context.Context, scope triage.Scope, state *worklist.State) error {
	intrusions, err := m.hosts.Service.ListCampaigns(scope)
	if err != nil || len(intrusions) == 0 {
		return err
	}
	account, err := m.blocks.Service.ReadBlocks()
	if err != nil {
		return err
	}
	state.Intrusions = intrusions
	state.FindBlock = func(address string) blockstate.Outcome { return m.sumUpBlocks(account, scope, address) }
	return nil
}

func (m *Module) readIsolations(_ context.Context, scope triage.Scope, state *worklist.State) error {
	all, err := m.blocks.Service.Isolations()
	if err != nil {
		return err
	}
	for _, e := range all {
		if !scope.Covers(&m.tree.Lineage, e.Site) {
			continue
		}
		listed, err := m.hosts.Service.FindHosts(e.Target)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(listed, func(h compromise.Host) bool { return h.Site == e.Site }) {
			continue
		}
		stray := worklist.StrayIsolation{Effect: *e}
		if owner := m.hosts.FindOwner(netrange.ParseUnmapped(e.Target).Addr()); owner != e.Site {
			stray.Owner = owner
		}
		state.Isolations = append(state.Isolations, stray)
	}
	slices.SortFunc(state.Isolations, func(a, b worklist.StrayIsolation) int {
		return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Target, b.Target))
	})
	return nil
}

func (m *Module) readUndos(_ context.Context, _ triage.Scope, state *worklist.State) error {
	state.Undos = m.Hooks.ListUndos()
	return nil
}

func (m *Module) sumUpBlocks(account *blocking.Account, scope triage.Scope, address string) blockstate.Outcome {
	isInScope := func(site identity.Site) bool { return scope.Covers(&m.tree.Lineage, site) }
	return blockstate.SumUp(account.EachBlock(address, isInScope))
}

func (m *Module) readCases(ctx context.Context, scope triage.Scope, state *worklist.State) error {
	who, err := m.cases.Port().Caller(ctx)
	if err != nil || !who.Staff {
		return err
	}
	if scope.Covers(&m.tree.Lineage, m.Site) {
		hasDeadline := func(r *cases.Row) bool { return r.Kind == cases.KindIncident && r.NextDeadline != nil }
		if state.ClosedIncidents, err = m.cases.Engine.ListRecentlyClosed(ctx, hasDeadline); err != nil {
			return err
		}
		if state.ClosedNotices, err = m.cases.Engine.ListClosedNotices(ctx); err != nil {
			return err
		}
	}
	return m.cases.Engine.Each(ctx, who, cases.Filter{State: "open", Scope: string(scope)}, func(r *cases.Row) bool {
		state.Cases = append(state.Cases, *r)
		return true
	})
}

// readReplies looks at the notices among the cases, so it comes after readCases.
func (m *Module) readReplies(ctx context.Context, _ triage.Scope, state *worklist.State) error {
	who, err := m.cases.Port().Caller(ctx)
	if err != nil {
		return err
	}
	rows := slices.Concat(state.Cases, state.ClosedNotices)
	for i := range rows {
		r := &rows[i]
		if r.Site != m.Site || r.Closed.IsZero() && !worklist.HasSignedReply(r) {
			continue
		}
		isOutdated, err := m.Hooks.IsReplyOutdated(ctx, who, r.Number)
		if err != nil {
			return err
		}
		if isOutdated {
			state.OutdatedReplies = append(state.OutdatedReplies, r.Number)
		}
	}
	return nil
}

func (m *Module) readAlerts(ctx context.Context, scope triage.Scope, state *worklist.State) error {
	waiting, err := m.triage.Service.Waiting(ctx, m.triage.Service.Caller(ctx), scope)
	state.Alerts = waiting.Sites
	return err
}

func (m *Module) readFaults(ctx context.Context, scope triage.Scope, state *worklist.State) error {
	site, isAlone := scope.Site()
	if site == "" || site == m.Site {
		state.Parent = m.tree.ParentStatus()
	}
	root, err := m.tree.ViewProblems(ctx)
	if site != "" {
		root = root.Find(site.String())
	}
	if err != nil || root.Site == "" {
		return err
	}
	if isAlone {
		root.Children = nil
	}
	state.Faults = sitehealth.ListActions(root, state.Now)
	return nil
}

func (m *Module) readReports(ctx context.Context, _ triage.Scope, state *worklist.State) error {
	who, err := m.cases.Port().Caller(ctx)
	if err != nil {
		return err
	}
	state.Reports, err = m.reports.Reports().List(report.Caller{Caller: who}, false /* not those from below */)
	return err
}

func (m *Module) readChildren(_ context.Context, _ triage.Scope, state *worklist.State) (err error) {
	state.Children, err = m.tree.RegisteredSites()
	return err
}

func (m *Module) readPolicies(ctx context.Context, _ triage.Scope, state *worklist.State) (err error) {
	state.Policies, err = m.policy.Policies(ctx)
	return err
}
