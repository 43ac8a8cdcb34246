package response

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
)

// Rule is a response rule of the site's emergency plan, in readable form. It says when devices such as firewalls block
// or isolate an address. Clause is the clause of the plan that the rule comes from.
type Rule struct {
	ID            string        `json:"id"`
	Trigger       cases.Word    `json:"when"`
	Action        string        `json:"act" enum:"block,isolate"`
	Duration      time.Duration `json:"for_ns"`
	Devices       []string      `json:"devices,omitempty"`
	ApproverRoles []cases.Word  `json:"approve,omitempty"`
	DryRun        bool          `json:"dry,omitempty"`
	Clause        string        `json:"clause,omitempty"`
}

// rulesOf lists the response rules of a plan: first its standalone rules (Linkage), and then the steps of its
// procedures that have an action. A cases.Word is a text in Chinese and English.
func rulesOf(p *plan.Plan) []Rule {
	rules := []Rule{}
	// In a plan.Act, Do is the action, For its duration, and On the devices that carry it out.
	add := func(a plan.Act, when cases.Word) {
		r := Rule{
			ID:       a.ID,
			Trigger:  when,
			Action:   a.Do,
			Duration: a.For,
			Devices:  a.On,
			DryRun:   a.Dry,
			Clause:   a.Clause,
		}
		for _, role := range a.Approve {
			r.ApproverRoles = append(r.ApproverRoles, cases.Word(role))
		}
		rules = append(rules, r)
	}
	for _, a := range p.Linkage {
		add(a, describeTrigger(a.Alert))
	}
	for _, procedure := range p.Procedures {
		for i, step := range procedure.Steps {
			if step.Act != nil {
				add(*step.Act, cases.Word{
					ZH: fmt.Sprintf("%s第 %d 步", procedure.Name.ZH, i+1),
					EN: fmt.Sprintf("%s, step %d", procedure.Name.EN, i+1),
				})
			}
		}
	}
	return rules
}

// describeTrigger describes the alerts that trigger a rule. If a is nil, the rule is triggered manually.
func describeTrigger(a *plan.AlertSelector) cases.Word {
	if a == nil {
		return cases.Word{ZH: "手动下达", EN: "by hand"}
	}
	conditions := slices.Concat(a.Detectors, a.Rules, a.Categories)
	if a.Count > 1 {
		conditions = append(conditions, fmt.Sprintf("≥ %d×", a.Count))
	}
	describe := func(level string) string { return strings.Join(append([]string{level}, conditions...), " · ") }
	return cases.Word{
		// The Chinese terms are for levels 1 to 4: critical, high or above, medium or above, and any.
		ZH: describe([]string{"危急", "高危及以上", "中危及以上", "任何"}[a.Level-1] + "告警"),
		EN: describe("alert, at least " + alert.Level(a.Level).String()),
	}
}
