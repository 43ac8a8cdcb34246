package compromisemod

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// tag is the group of these operations in the OpenAPI document.
const tag = "compromised"

// routes registers the operations. Hosts, attackers and accounts each have an operation that lists them, followed by
// one that returns the details and timeline of a single one.
func (m *Module) routes(r *api.Router) {
	api.Handle(r, tag, Hosts, func(ctx context.Context, in *compromise.HostFilter) (compromise.HostList, error) {
		return mapError(m.Service.List(ctx, *in, nil /* owns: all hosts */))
	})
	api.Handle(r, tag, HostStory, func(ctx context.Context, in *HostInput) (compromise.HostStory, error) {
		story, err := m.Service.HostStory(ctx, in.ID, nil /* owns: all hosts */)
		story.WhoElse = m.listSearchedFacts(story.Facts)
		var deciders []triage.Person
		for _, decision := range story.History {
			deciders = append(deciders, decision.By)
		}
		story.Notice = m.triage.Service.DescribeUndelivered(story.Host.Site, deciders)
		return mapError(story, err)
	})
	api.Handle(r, tag, Decide, func(ctx context.Context, in *DecisionInput) (compromise.HostDecisionResult, error) {
		result, err := m.Service.Decide(ctx, m.triage.Service.Caller(ctx), in.ID, in.Body)
		result.Notice = m.triage.Service.DescribeDelivery(result.Host.Site)
		return mapError(result, err)
	})
	api.Handle(r, tag, Retract, func(ctx context.Context, in *RetractionInput) (compromise.RetractionResult, error) {
		result, err := m.Service.Retract(ctx, m.triage.Service.Caller(ctx), in.Body)
		result.Notice = m.triage.Service.DescribeDelivery(in.Body.Site)
		return mapError(result, err)
	})
	api.Handle(r, tag, policymod.PreviewRetraction, m.previewRuleRetraction)
	api.Handle(r, tag, policymod.Retract, m.retractRules)
	api.Handle(r, tag, ExportHosts, m.exportHosts)
	m.campaignRoutes(r)
	m.closureRoutes(r)
	m.undoRoutes(r)
	m.uploadRoutes(r)
	m.keptCheckRoutes(r)
	m.programRoutes(r)
	api.Handle(r, tag, Summary, m.summarize)
	api.Handle(r, tag, Attackers, m.listAttackers)
	api.Handle(r, tag, AttackerStory, func(ctx context.Context, in *AttackerInput) (compromise.AttackerStory, error) {
		return mapError(m.Service.AttackerStory(ctx, in.Scope, in.Address))
	})
	api.Handle(r, tag, SiteRanges, m.listRanges)
	api.Handle(r, tag, Accounts, func(ctx context.Context, in *compromise.RecentFilter) (compromise.AlertAccountList, error) {
		return mapError(m.Service.Accounts(ctx, *in))
	})
	api.Handle(r, tag, AccountStory, func(ctx context.Context, in *AccountInput) (compromise.AccountStory, error) {
		return mapError(m.Service.AccountStory(ctx, in.Site, in.Name))
	})
	api.Handle(r, "me", OwnHosts, func(ctx context.Context, in *compromise.HostFilter) (compromise.HostList, error) {
		owns, err := m.callerOwns(ctx)
		if err != nil {
			return compromise.HostList{}, err
		}
		return mapError(m.Service.List(ctx, *in, owns))
	})
	api.Handle(r, "me", OwnHostStory, func(ctx context.Context, in *HostInput) (compromise.HostStory, error) {
		owns, err := m.callerOwns(ctx)
		if err != nil {
			return compromise.HostStory{}, err
		}
		return mapError(m.Service.HostStory(ctx, in.ID, owns))
	})
}

func (m *Module) summarize(ctx context.Context, in *ScopeInput) (compromise.HostSummary, error) {
	summary, err := m.Service.Summarize(in.Scope)
	// A caller who may not read alerts gets neither the addresses that a campaign's hosts call (Controllers) nor the
	// query that lists those hosts.
	if !api.CallerOf(ctx).HasRight(user.RightAlerts) {
		for i := range summary.Campaigns {
			summary.Campaigns[i].Controllers = nil
			summary.Campaigns[i].Query = ""
		}
	}
	return mapError(summary, err)
}

func (m *Module) listAttackers(ctx context.Context, in *compromise.RecentFilter) (compromise.AttackerList, error) {
	if api.CallerOf(ctx).HasRight(user.RightAlerts) {
		return mapError(m.Service.Attackers(ctx, *in))
	}
	// Other callers get only the counts, without the list of attackers. Their search text is ignored too, because the
	// number of matches would reveal addresses.
	list, err := m.Service.Attackers(ctx, compromise.RecentFilter{Scope: in.Scope, Hours: in.Hours})
	list.Attackers = []compromise.Attacker{}
	return mapError(list, err)
}

// callerOwns returns a function that reports whether an address belongs to the caller's unit (organization) or
// groups.
func (m *Module) callerOwns(ctx context.Context) (compromise.Owns, error) {
	ownership, err := m.dispatch.Service.Ownership()
	if err != nil {
		return nil, err
	}
	owners, err := m.dispatch.Service.OwnersFor(&api.CallerOf(ctx).Session.Account)
	if err != nil {
		return nil, err
	}
	return func(address netip.Addr, at time.Time) bool { return ownership.BelongedToAny(address, at, owners) }, nil
}

// mapError converts an error of the service into an API problem, and passes v through.
func mapError[T any](v T, err error) (T, error) {
	switch {
	case errors.Is(err, compromise.ErrInvalid):
		return v, api.Problemf(api.CodeBadRequest, "", "%v", err)
	case errors.Is(err, compromise.ErrUnknown), errors.Is(err, compromise.ErrNoActivity),
		errors.Is(err, compromise.ErrUnknownSender), errors.Is(err, compromise.ErrUnknownCampaign):
		return v, api.Problemf(api.CodeNotFound, "", "%v", err)
	}
	return triagemod.MapError(v, err)
}
