package outline

import (
	"slices"
	"testing"
	"time"

	"fengsui/node/soc/plan"
)

func TestATrialOfTheNationalPlan(t *testing.T) {
	p, err := plan.Load("cac")
	if err != nil {
		t.Fatal(err)
	}
	calendar, err := plan.Holidays()
	if err != nil {
		t.Fatal(err)
	}
	at := time.Date(2026, 3, 2, 9, 0, 0, 0, p.Zone)
	try := func(fact, answer string) *Trial {
		return Try(p, calendar, Example{Occurred: at, Verified: at.Add(time.Hour), Facts: map[string]string{fact: answer}})
	}
	trial := try("people_leaked", "1000000")
	isDueInFourHours := func(o Obligation) bool { return o.Due.Equal(at.Add(4 * time.Hour)) }
	if trial.Level != 3 || !slices.ContainsFunc(trial.Deadlines, isDueInFourHours) {
		t.Errorf("a leak of a million people's data: %+v", trial)
	}
	// Not all figures are confirmed, so the plan must not advise that nothing needs reporting.
	if trial := try("provincial_portal_down_hours", "1"); trial.Level != 0 || trial.InvalidAnswer != "" {
		t.Errorf("a portal that was down for an hour: %+v", trial)
	}
}
