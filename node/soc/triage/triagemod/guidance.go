package triagemod

import (
	"context"

	"fengsui/analyze/alert"
	"fengsui/node/siem/forensics"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/guidance"
)

// guidance returns an explanation, with references, of the rule that raised an alert or a group of alerts. id names
// either. The result is empty for built-in rules, which have their own texts.
func (ad *Adapter) guidance(
	ctx context.Context, id string, isBuiltin func(*triage.Group) bool,
) (guidance.Guidance, error) {
	none := guidance.Guidance{References: []guidance.Reference{}}
	// Open returns the group with one of its alerts: the named one, or else the newest.
	found, err := ad.Open(ctx, id)
	if err != nil || isBuiltin(&found.Group) {
		return none, err
	}
	g, ruleText := &found.Group, ""
	if found.Alert != nil && (g.Detector == alert.Signature || g.Detector == alert.Sigma) {
		ruleText, err = ad.rules.Text(ctx, forensics.RuleOf(&found.Alert.Alert))
		if err != nil {
			return none, err
		}
	}
	switch g.Detector {
	case alert.Signature:
		return guidance.OfSignature(g.Msg, g.Category, ruleText), nil
	case alert.Sigma:
		return guidance.OfSigma(g.Msg, ruleText), nil
	}
	return none, nil
}
