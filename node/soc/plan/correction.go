package plan

import (
	"slices"
	"sync"
)

// Correction is a newer version of a built-in plan. It is only offered: a site's own plan never changes by itself.
type Correction struct{ Old, New *Plan }

// corrections pairs each earlier version of a built-in plan with the current one.
var corrections = sync.OnceValue(func() (list []Correction) {
	for _, id := range Shipped() {
		current, errCurrent := Load(id)
		for _, name := range ListEarlierVersions(id) {
			old, errOld := Load(name)
			if errOld == nil && errCurrent == nil { // a test verifies that every built-in plan parses
				list = append(list, Correction{Old: old, New: current})
			}
		}
	}
	return list
})

// FindCorrection returns the correction of the built-in plan that p is based on or was copied from, or nil. The source
// is recognised by the clause of its first level. A plan counts as corrected once it has one of the new rules.
func (p *Plan) FindCorrection() *Correction {
	rows := slices.Concat(p.Levels.Tables...)
	for _, c := range corrections() {
		hasFirstClause := func(r Row) bool { return r.Clause == c.Old.Levels.Tables[0][0].Clause }
		isAdopted := func(id string) bool {
			return !slices.Contains(c.Old.listRuleIDs(), id) && slices.Contains(p.listRuleIDs(), id)
		}
		if slices.ContainsFunc(rows, hasFirstClause) && !slices.ContainsFunc(c.New.listRuleIDs(), isAdopted) {
			return &c
		}
	}
	return nil
}

// listRuleIDs returns the IDs of the plan's deadlines and registers.
func (p *Plan) listRuleIDs() (ids []string) {
	for _, c := range p.Clocks {
		ids = append(ids, c.ID)
	}
	for _, r := range p.Registers {
		ids = append(ids, r.ID)
		for _, d := range r.Deadlines {
			ids = append(ids, r.ID+"/"+d.Fill)
		}
	}
	return ids
}
