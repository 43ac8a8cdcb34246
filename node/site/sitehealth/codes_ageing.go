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
var (
	AdministratorLocksSoon = define("administrator.soon", "the last administrator's account is locked as unused, or expires, on %s")
	AdministratorLocked    = define("administrator.locked", "no administrator has been able to log in since %s")

	CalendarMissing = define("calendar.missing", "there is no holiday calendar for %d, so deadlines in working days are provisional")

	DirectRouteFails        = define("direct_route.fails", "the test of the direct route to %s fails: %v")
	DirectRouteUnauthorised = define("direct_route.unauthorised", "it is not authorised for the direct route")
	DirectRouteUntested     = define("direct_route.untested", "its release does not test the direct route")

	IssuedRulesOld  = define("old_rules.issued", "the newest rule set dates from %s")
	BuiltinRulesOld = define("old_rules.builtin", "no rule set has been issued, and the built-in rules date from %s")

	LimitRefused = define("limits.refused", "items of %v that were over a limit or invalid, and were not kept: %d")

	TokenEnds  = define("tokens.ends", "the token %q of account %d ends on %s")
	TokenEnded = define("tokens.ended", "the token %q of account %d ended on %s")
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
