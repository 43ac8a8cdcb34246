package triagemod

import (
	"context"
	"errors"

	"fengsui/analyze/alert"
	"fengsui/node/soc/triage"
)

const (
	leadMarkReason   = "线索的来源主机已判为误报 (the lead came from a false positive)"
	leadReopenReason = "线索再次得到印证 (the lead has a source again)"
)

// ReviseLeadAlerts marks the groups of leads as false positives if isFalse says so for their indicator, and reopens them
// if it says the opposite. It leaves alone other indicators, and the groups on which a person has decided.
func (m *Module) ReviseLeadAlerts(ctx context.Context, isFalse map[string]bool) error {
	groups, _, err := m.Service.Recent(ctx, func(g *triage.Group) bool {
		_, isKnown := isFalse[g.Indicator]
		return isKnown && g.Detector == alert.Lead && m.Lineage.Contains(m.Site, g.Origin)
	})
	if err != nil {
		return err
	}
	// No account's name has brackets.
	program := triage.Person{Site: m.Site, Name: "(fengsui)"}
	mark := triage.Decision{Verb: triage.MarkFalsePositive, Text: leadMarkReason}
	reopen := triage.Decision{Verb: triage.Reopen, Text: leadReopenReason}
	for _, r := range groups {
		isMarkedHere := r.Status.State == triage.StateFalsePositive && r.Status.Holder != nil && *r.Status.Holder == program
		switch {
		case isFalse[r.Group.Indicator] && r.Status.State == triage.StateOpen && r.Status.ActCount == 0:
			mark.Groups = append(mark.Groups, r.Group.ID)
		case !isFalse[r.Group.Indicator] && isMarkedHere:
			reopen.Groups = append(reopen.Groups, r.Group.ID)
		}
	}
	_, markErr := m.decideInBatches(ctx, program, mark)
	_, reopenErr := m.decideInBatches(ctx, program, reopen)
	return errors.Join(markErr, reopenErr)
}
