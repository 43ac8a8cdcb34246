package behavior

import (
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario"
	"fengsui/analyze/signature/address"
)

// IsolatedDetectors returns a detector of the scenarios in force, or none if no scenario is on. Its counts and
// baselines start empty and are its own, so the events that it sees do not affect live detection.
func (svc *Service) IsolatedDetectors() ([]engine.Detector, error) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if len(svc.running) == 0 {
		return nil, nil
	}
	inside, err := address.HomeNetMatcher(svc.HomeNet, svc.Vars)
	if err != nil {
		return nil, err
	}
	model := svc.model
	if model == nil {
		model, err = dnswatch.Shipped()
		if err != nil {
			return nil, err
		}
	}
	site := scenario.Site{Inside: inside, Places: svc.Places}
	return []engine.Detector{scenario.NewDetector(svc.running, site, model, &scenario.Memory{})}, nil
}
