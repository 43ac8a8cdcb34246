package sitehealth

import "fengsui/node/api"

// These are the health checks of things that lapse unless a person looks after them.
const (
	Administrator = "administrator"
	Calendar      = "calendar"
	DirectRoute   = "direct_route"
	RuleAge       = "rule_age"
	Tokens        = "tokens"
)

// These are the problems that those checks find.
const (
	AdministratorLocksSoon Code = "administrator.soon"
	AdministratorLocked    Code = "administrator.locked"

	CalendarMissing Code = "calendar.missing"

	DirectRouteFails        Code = "direct_route.fails"
	DirectRouteUnauthorised Code = "direct_route.unauthorised"

	IssuedRulesOld  Code = "old_rules.issued"
	BuiltinRulesOld Code = "old_rules.builtin"

	LimitRefused Code = "limits.refused"

	TokenEnds  Code = "tokens.ends"
	TokenEnded Code = "tokens.ended"
)

// SiteWarning returns a problem without arguments that one site has found out about another, for [AddProblems].
func (c Code) SiteWarning() []api.SiteProblem {
	return []api.SiteProblem{{
		ID: c.cause(), Level: api.SiteWarning, Title: Title(c.cause()), Detail: formats[c],
		HealthCode: api.HealthCode{Code: string(c)}, Text: c.describe(nil),
	}}
}

// Remedy returns the advice that the list of actions gives for a cause.
func Remedy(cause string) api.Wording { return remedyFor(cause) }
