package blindspot

import (
	"fengsui/capture/pipeline"
	"fengsui/node/api"
	"fengsui/node/infra/unopened"
)

// spotForUnopened returns the blind spot for traffic that could not be decoded ("unopened"), because it is encrypted or
// has an unknown encapsulation. f.Count of f.Of packets were affected, and f.Unopened gives the reason.
func spotForUnopened(f pipeline.Fault) api.BlindSpot {
	total := max(f.Of, f.Count)
	s := api.BlindSpot{
		ID:       string(f.Kind),
		Severity: api.SeverityWarning,
		Title:    api.Wording(unopened.Title(f.Unopened, f.UnopenedType)),
		Detail:   wordingf("涉及 %d 个数据包（共 %d），其内容未检测", "%d of %d packets; their content was not inspected", f.Count, total),
		Advice:   api.Wording(unopened.Advice(f.Unopened)),
		Count:    f.Count,
		Of:       total,
	}
	// If at least half of the packets are affected, use the severity which means that attacks go undetected.
	if 2*f.Count >= total {
		s.Severity = api.SeverityBlind
	}
	return s
}
