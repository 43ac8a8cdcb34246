package outline

import (
	"errors"
	"strings"
	"time"

	"fengsui/node/soc/plan"
)

// Query selects the emergency plan to show: the plan in force, an earlier version of it, or a draft. Example is an
// optional hypothetical incident to evaluate against that plan.
type Query struct {
	// Draft is the text of a plan. It is evaluated as if this site had issued it, and is not stored.
	Draft string `json:"draft,omitempty" maxLength:"100000" doc:"is read as if this site issued it, and kept nowhere"`
	// Version selects one of Study.Versions.
	Version uint64  `json:"version,omitempty" doc:"one of those in versions"`
	Example Example `json:"example,omitzero"`
}

// Study is the answer to a Query: the selected plan, with its versions, errors and changes.
type Study struct {
	// Outline shows the selected plan, or the plan in force if the draft has mistakes.
	Outline *Outline `json:"outline" doc:"where a draft has mistakes, of the plan in force"`
	InForce bool     `json:"in_force"` // the plan that Outline shows is the one in force
	// Issuer and Name identify the issued document that holds the plan in force. Issuer is empty if the plan comes from
	// the configuration.
	Issuer   string    `json:"issuer,omitempty" doc:"of the plan in force; absent: it is the configured one"`
	Name     string    `json:"name,omitempty" doc:"under which that was issued"`
	Versions []Version `json:"versions,omitempty" doc:"of that document, the newest first"`
	// Calendar is the last day for which public holidays are known.
	Calendar string    `json:"calendar" doc:"the last day whose holidays are known"`
	Mistakes []Mistake `json:"mistakes,omitempty" doc:"the first 50"`
	// Before is the version against which Changes is computed.
	Before  int      `json:"before,omitempty" doc:"the version that it is compared with"`
	Changes []Change `json:"changes,omitempty"`
	// Trial lists the plan's requirements for the hypothetical incident in Query.Example.
	Trial *Trial `json:"trial,omitempty"`
	// Vacant lists the plan's roles that nobody at this site holds.
	Vacant []BilingualText `json:"vacant,omitempty" doc:"roles at this site that nobody in the directory holds"`
	// Correction is set if the plan stems from an earlier version of a built-in plan.
	Correction *Correction `json:"correction,omitempty" doc:"is offered, and never applied by itself"`
}

// Correction lists what a newer version of a built-in plan has changed.
type Correction struct {
	Plan    string   `json:"plan" example:"default@3" doc:"its name for based_on"`
	Changes []Change `json:"changes"`
}

// Version is one issued version of a plan.
type Version struct {
	Version uint64    `json:"version"`
	At      time.Time `json:"at"`
}

// Mistake is an error in a draft. Lines and columns count from 1.
type Mistake struct {
	Line   int    `json:"line"`
	Column int    `json:"column"`
	Text   string `json:"text"`
}

const mistakesMax = 50

// Mistakes converts the error for a rejected plan into a list of mistakes.
func Mistakes(err error) (list []Mistake) {
	problems, ok := errors.AsType[plan.Problems](err)
	if !ok {
		return []Mistake{{1, 1, err.Error()}}
	}
	for _, p := range problems[:min(len(problems), mistakesMax)] {
		list = append(list, Mistake{p.Line, p.Column, p.What})
	}
	return list
}

// Change is one difference between two plans.
type Change struct {
	Where string `json:"where"`
	// About is set if the change concerns a clock, which is a deadline in the plan. It names the responsible roles and
	// their duty.
	About BilingualText `json:"about,omitzero" doc:"of a clock: who owes what"`
	Old   string        `json:"old,omitempty"`
	New   string        `json:"new,omitempty"`
}

// Changes lists the differences between two plans, apart from their version numbers.
func Changes(old, p *plan.Plan) (list []Change) {
	for _, d := range plan.Diff(old, p) {
		change := Change{Where: d.Where, Old: d.Old, New: d.New}
		// d.Where is the slash-separated path of the changed value. If it lies in a clock, describe that clock.
		for _, c := range p.Clocks {
			if strings.Contains(d.Where, "clocks/"+c.ID+"/") {
				const separatorZH, separatorEN = "", ": "
				responsibleRoles := localize(p, "role", c.From...)
				// What is the required action, such as a report, and Via is the required channel, such as telephone.
				duty := dutyText(p, c.What, c.Via)
				change.About = join(separatorZH, separatorEN, responsibleRoles, duty)
			}
		}
		if d.Where != "version" {
			list = append(list, change)
		}
	}
	return list
}
