package triagemod

import (
	"context"
	"net/netip"
	"time"

	"fengsui/analyze/override"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/triage"
)

// Routes that help to deal with false alarms. Neither changes anything: decisions, suppressions and overrides keep
// their own routes, each with its right and its approval.
const (
	RouteFalseAlarmPreview = api.Prefix + "/triage/false-alarm-preview"
	RouteNoisyRules        = api.Prefix + "/triage/noisy-rules"
)

// FalseAlarmPreview lists the choices for groups that are false alarms, each with what it would have hidden.
type FalseAlarmPreview struct {
	From    time.Time            `json:"from"`
	Partial time.Time            `json:"partial,omitzero" doc:"before this moment groups are missing"`
	Matches []triage.MatchImpact `json:"matches" doc:"the narrowest first"`
	Rules   []FalseAlarmRule     `json:"rules" doc:"of the groups: the first five"`

	Variants []triage.Variant `json:"variants" doc:"the details of the groups' alerts, by which they can be excepted"`
	Warnings []string         `json:"warnings,omitempty" enum:"writable,common" doc:"how an intruder could meet the exception"`
}

// PreviewFalseAlarm returns the choices for groups that are false alarms.
var PreviewFalseAlarm = api.Endpoint[api.Body[triage.FalseAlarmQuery], FalseAlarmPreview]{
	Method:   "POST",
	Path:     RouteFalseAlarmPreview,
	ID:       "preview-false-alarm",
	ReadOnly: true,
	Need:     user.RightAlerts,
	Summary:  "What settling, suppressing, lowering or disabling would have hidden",
}

// NoisyRules returns the rules with the most groups.
var NoisyRules = api.Endpoint[triage.NoisyQuery, triage.NoisyRules]{
	Method:  "GET",
	Path:    RouteNoisyRules,
	ID:      "noisy-rules",
	Need:    user.RightAlerts,
	Summary: "The noisiest rules, each with a proposed remedy",
}

func falseAlarmRoutes(router *api.Router, adapter *Adapter) {
	const tag = "triage"
	api.Handle(router, tag, PreviewFalseAlarm,
		func(ctx context.Context, in *api.Body[triage.FalseAlarmQuery]) (FalseAlarmPreview, error) {
			return MapError(adapter.previewFalseAlarm(ctx, in.Body))
		})
	api.Handle(router, tag, NoisyRules,
		func(ctx context.Context, q *triage.NoisyQuery) (triage.NoisyRules, error) {
			return MapError(adapter.listNoisyRules(ctx, *q))
		})
}

// collectFindings reads which groups belong to incidents, and which hosts are compromised.
func (ad *Adapter) collectFindings(ctx context.Context) (*triage.Findings, error) {
	findings := &triage.Findings{IncidentGroups: map[triage.ID]bool{}, CompromisedHosts: map[triage.SiteHost]bool{}}
	groups, err := ad.m.sensor.Hooks.IncidentGroups(ctx)
	if err != nil {
		return nil, err
	}
	for _, id := range groups {
		findings.IncidentGroups[triage.ID(id)] = true
	}
	err = ad.m.Hooks.EachCompromised(func(site identity.Site, address netip.Addr, name string) {
		if address.IsValid() {
			findings.CompromisedHosts[triage.SiteHost{Site: site, Host: address.String()}] = true
		}
		if name != "" {
			findings.CompromisedHosts[triage.SiteHost{Site: site, Host: name}] = true
		}
	})
	return findings, err
}

func (ad *Adapter) previewFalseAlarm(ctx context.Context, q triage.FalseAlarmQuery) (FalseAlarmPreview, error) {
	findings, err := ad.collectFindings(ctx)
	if err != nil {
		return FalseAlarmPreview{}, err
	}
	impact, err := ad.PreviewFalseAlarm(ctx, q, findings)
	if err != nil {
		return FalseAlarmPreview{}, err
	}
	out := FalseAlarmPreview{
		From: impact.From, Partial: impact.Partial, Matches: impact.Matches,
		Variants: impact.Variants, Warnings: impact.Except.ListWarnings(),
	}
	for _, r := range impact.Rules {
		rule, err := ad.describeRule(ctx, &r)
		if err != nil {
			return FalseAlarmPreview{}, err
		}
		out.Rules = append(out.Rules, rule)
	}
	return out, nil
}

func (ad *Adapter) describeRule(ctx context.Context, r *triage.RuleImpact) (FalseAlarmRule, error) {
	rule := FalseAlarmRule{Group: r.Group, Impact: r.Impact, Level: r.Group.Level, Changes: []RuleChange{}}
	// A group does not record the gid of its signature, but its newest alert does.
	opened, err := ad.Open(ctx, string(r.Group.ID))
	if err != nil {
		return rule, err
	}
	var gid uint32
	if opened.Alert != nil {
		gid = opened.Alert.GID
	}
	disable, ok := disablingOverride(&r.Group, gid)
	if !ok {
		return rule, nil
	}
	inForce, err := ad.m.policy.Editor.OverridesOf(ctx, disable)
	if err != nil {
		return rule, err
	}
	err = rule.addChanges(ad.m.Site, disable, inForce)
	return rule, err
}

func (ad *Adapter) listNoisyRules(ctx context.Context, q triage.NoisyQuery) (triage.NoisyRules, error) {
	findings, err := ad.collectFindings(ctx)
	if err != nil {
		return triage.NoisyRules{}, err
	}
	list, err := ad.NoisyRules(ctx, q, findings)
	if err != nil {
		return list, err
	}
	inForce, err := ad.m.policy.Editor.OverridesInForce(ctx)
	if err != nil {
		return list, err
	}
	// A rule stays in the list until its alerts have left the period, so say which ones were already dealt with.
	for i := range list.Rules {
		rule := &list.Rules[i]
		disable, ok := disablingOverride(&rule.Group, 0)
		for _, o := range inForce {
			if !ok || o.Selector != disable.Selector {
				continue
			}
			switch o.Action {
			case override.Disable, override.Enable:
				rule.Disabled = o.Action == override.Disable
			case override.Level:
				rule.LevelSet = int(o.AlertLevel())
			}
		}
	}
	return list, nil
}
