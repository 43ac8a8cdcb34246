package builtin

import (
	"slices"
	"strings"
	"sync"

	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/builtin/logrules"
	"fengsui/analyze/builtin/signatures"
	"fengsui/analyze/override"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature"
	"fengsui/analyze/webattack"
	"fengsui/internal/lazyregexp"
	"fengsui/node/site/policy"
)

// Override is an override in force, with the list that holds it.
type Override struct {
	override.Change
	List policy.Key
}

// SetOverrides tells the service which overrides are in force, in the order in which they apply. The detectors apply
// them; the service only shows the detections that they disable as off.
func (s *Service) SetOverrides(overrides []Override) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Finding the detections parses their rules, so it waits until somebody asks.
	s.findDisabled = sync.OnceValue(func() map[string]string { return findDisabled(overrides) })
}

// disabledByOverrides maps the ID of each detection that an override disables to the list of that override.
func (s *Service) disabledByOverrides() map[string]string {
	s.mu.Lock()
	find := s.findDisabled
	s.mu.Unlock()
	if find == nil {
		return nil
	}
	return find()
}

// OverrideListIn returns the name of the list of overrides in a detection's OffBy, or "" if it names another policy.
func OverrideListIn(offBy string) string {
	_, rest, _ := strings.Cut(offBy, "/")
	if name, ok := strings.CutPrefix(rest, policy.KindOverrides+"/"); ok {
		return name
	}
	return ""
}

func findDisabled(overrides []Override) map[string]string {
	var forSignatures, forSigma, forAlerts []Override
	for _, o := range overrides {
		isSwitch := o.Action == override.Disable || o.Action == override.Enable
		switch {
		case !o.ForSigma() && !o.ForAlerts():
			forSignatures = append(forSignatures, o)
		case isSwitch && o.ForSigma():
			forSigma = append(forSigma, o)
		case isSwitch:
			forAlerts = append(forAlerts, o)
		}
	}
	disabled := map[string]string{}
	addDisabledSignatures(disabled, forSignatures)
	if len(forSigma) > 0 {
		// The tests of logrules ensure that no built-in rule is refused.
		set, _ := sigma.Compile(logrules.Files(nil), rule.Options{})
		for _, r := range set.Rules() {
			addIfDisabled(disabled, r.Key(), forSigma, func(o *Override) bool { return o.SelectsSigma(r.Rule) })
		}
	}
	detectors := map[builtin.Part]string{builtin.Scenarios: scenario.Name, builtin.Web: webattack.Name}
	for _, d := range catalog.Detections() {
		if detector, ok := detectors[d.Part]; ok {
			selector := "alert:" + detector + ":" + d.ID
			addIfDisabled(disabled, d.ID, forAlerts, func(o *Override) bool { return o.Selector == selector })
		}
	}
	return disabled
}

// addIfDisabled adds a detection if the last of the switches that selects it disables it.
func addIfDisabled(disabled map[string]string, id string, switches []Override, selects func(*Override) bool) {
	for i := range slices.Backward(switches) {
		o := &switches[i]
		if !selects(o) {
			continue
		}
		if o.Action == override.Disable {
			disabled[id] = o.List.String()
		}
		return
	}
}

var sidOption = lazyregexp.New(`\bsid: *(\d+);`)

func addDisabledSignatures(disabled map[string]string, overrides []Override) {
	if len(overrides) == 0 {
		return
	}
	var changes []override.Change
	for _, o := range overrides {
		changes = append(changes, o.Change)
	}
	sources := []signature.Source{{Name: catalog.Source, Text: signatures.Rules(nil)}}
	for _, effect := range override.Apply(sources, signature.Options{}, changes).Effects {
		sid := sidOption.FindStringSubmatch(effect.Text)
		if effect.On || sid == nil || len(effect.Changes) == 0 {
			continue
		}
		// The switch comes first. Without one, the last modification has commented the rule out.
		deciding := overrides[effect.Changes[0]]
		if deciding.Action != override.Disable {
			deciding = overrides[effect.Changes[len(effect.Changes)-1]]
		}
		disabled[sid[1]] = deciding.List.String()
	}
}
