package triagemod

import (
	"context"

	"fengsui/analyze/alert"
	"fengsui/node/siem/forensics"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/guidance"
)

// guidance explains the rule of a group or an alert. It is empty for built-in rules, which have their own texts.
func (ad *Adapter) guidance(
	ctx context.Context, id string, isBuiltin func(*triage.Group) bool,
) (guidance.Guidance, error) {
	none := guidance.Guidance{References: []guidance.Reference{}}
	found, err := ad.Open(ctx, id)
	if err != nil || isBuiltin(&found.Group) {
		return none, err
	}
	g, text := &found.Group, ""
	if found.Alert != nil && (g.Detector == alert.Signature || g.Detector == alert.Sigma) {
		text, err = ad.rules.Text(ctx, forensics.RuleOf(&found.Alert.Alert))
		if err != nil {
			return none, err
		}
	}
	switch g.Detector {
	case alert.Signature:
		return guidance.OfSignature(g.Msg, g.Category, text), nil
	case alert.Sigma:
		return guidance.OfSigma(g.Msg, text), nil
	}
	return none, nil
}
