package doctormod

import (
	"context"
	"time"

	"fengsui/node/feature/doctor"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// addAgeingChecks registers the checks of rules, tokens and administrators. They leave an unreadable ledger to its own check.
func (m *Module) addAgeingChecks() {
	programTime := doctor.ReadProgramTime()
	m.Health.AddProblems(sitehealth.RuleAge, func(context.Context) []telemetry.Problem {
		return checkRulesAge(m.findNewestRuleset(), programTime, time.Now())
	})
	m.Health.AddProblems(sitehealth.Tokens, m.checkTokens)
	m.Health.AddProblems(sitehealth.Administrator, m.checkAdministrator)
}

func formatDate(t time.Time) string { return beijing.Format(t, time.DateOnly) }

// checkRulesAge dates the rules by the newest rule set, issued in Unix seconds, or else by the program.
func checkRulesAge(issued int64, programTime, now time.Time) []telemetry.Problem {
	code, date := sitehealth.BuiltinRulesOld, programTime
	if issued != 0 {
		code, date = sitehealth.IssuedRulesOld, time.Unix(issued, 0)
	}
	if date.IsZero() || now.Sub(date) <= sitehealth.RulesAgeMax {
		return nil
	}
	return code.Warning(formatDate(date))
}

// checkTokens names accounts by number, because health is shown without a login and at other sites.
func (m *Module) checkTokens(context.Context) (problems []telemetry.Problem) {
	const maxNamed = 5
	now := time.Now()
	tokens, _ := m.Users.ListEndingTokens(now)
	for _, t := range tokens[:min(len(tokens), maxNamed)] {
		code := sitehealth.TokenEnds
		if !t.Until.After(now) {
			code = sitehealth.TokenEnded
		}
		problems = append(problems, code.Warning(t.Name, t.Account, formatDate(t.Until))...)
	}
	return problems
}

func (m *Module) checkAdministrator(context.Context) []telemetry.Problem {
	now := time.Now()
	lockout, _ := m.Users.FindAdministratorLockout(now)
	switch {
	case lockout.IsZero():
		return nil
	case lockout.After(now):
		return sitehealth.AdministratorLocksSoon.Warning(formatDate(lockout))
	}
	return sitehealth.AdministratorLocked.Degraded(formatDate(lockout))
}
