package logsql

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/node/infra/alertkind"
)

// The kind and the stage of an alert are not stored. This file writes what [alertkind.Of] and [correlate.StageOf]
// compute as filters on stored fields, so that they also find old alerts.

const (
	classField     = "rule.category"
	detectorField  = "rule.ruleset"
	stageField     = metadataPrefix + correlate.LabelStage
	tacticField    = metadataPrefix + correlate.LabelTactic
	techniqueField = metadataPrefix + correlate.LabelTechnique
	insideField    = metadataPrefix + "fengsui_inside"
)

// matchKindName returns a filter for the alerts whose kind pages show as a text, or nil.
func matchKindName(text string) *Node {
	// A class that is written as it is stored means only itself.
	if strings.Contains(text, " ") && correlate.LookupStage(text) != "" {
		return nil
	}
	kinds := alertkind.FindByName(text)
	if kinds == nil {
		return nil
	}
	ownsClass := negate(newTerm(KindIn, detectorField, alert.Sigma, alertkind.Scenario))
	byClass := join(KindAnd, ownsClass, newTerm(KindIn, classField, kinds...))
	alternatives := []*Node{byClass}
	for _, kind := range kinds {
		alternatives = append(alternatives, matchComputedKind(kind))
	}
	return join(KindAnd, newTerm(KindEqual, "event.dataset", "alert"), join(KindOr, alternatives...))
}

// matchComputedKind returns a filter for the alerts that have a kind although it is not their class, or nil.
func matchComputedKind(kind string) *Node {
	ignoresClass := newTerm(KindIn, detectorField, alert.Sigma, alertkind.Scenario)
	hasNoClass := newTerm(KindEqual, classField, "")
	switch kind {
	case alertkind.OtherOperation:
		return join(KindAnd, newTerm(KindEqual, detectorField, alert.Sigma), negate(matchLabelledStages(correlate.Stages...)))
	case alertkind.OtherBehaviour:
		return join(KindAnd, newTerm(KindEqual, detectorField, alertkind.Scenario), negate(matchLabelledStages(correlate.Stages...)))
	case alertkind.Unclassified:
		return join(KindAnd, hasNoClass, negate(ignoresClass), negate(matchLabelledStages(correlate.Stages...)))
	}
	hasTechnique := func(techniques []string) *Node {
		if len(techniques) == 0 {
			return newConstant(false)
		}
		return newTerm(KindRegexp, techniqueField, strings.Join(techniques, "|"))
	}
	signs := alertkind.ListSigns(kind)
	var ways []*Node
	if signs.Techniques != nil {
		ways = append(ways, join(KindAnd,
			hasTechnique(signs.Techniques), negate(hasTechnique(signs.Before)), matchLabelledStages(correlate.Stages...)))
	}
	if signs.Stage != "" {
		ways = append(ways, join(KindAnd, negate(hasTechnique(signs.All)), matchDirected(signs.Stage, matchLabelledStages)))
	}
	if ways == nil {
		return nil
	}
	return join(KindAnd, join(KindOr, ignoresClass, hasNoClass), join(KindOr, ways...))
}

// matchStageName returns a filter for the alerts whose stage pages show as a text, or nil.
func matchStageName(text string) *Node {
	stage := alertkind.FindStage(text)
	if stage == "" {
		return nil
	}
	isIntel := newTerm(KindEqual, detectorField, alert.Intel)
	isInMail := newTerm(KindPrefix, metadataPrefix+alert.LabelMail, "")
	hasStageByEnds := join(KindAnd, isIntel, join(KindOr, isInMail, newTerm(KindPrefix, "source.ip", "")))
	alternatives := []*Node{join(KindAnd, negate(hasStageByEnds), matchDirected(stage, matchStages))}
	switch stage {
	case correlate.Access:
		alternatives = append(alternatives, join(KindAnd, isIntel, isInMail))
	case correlate.Control:
		alternatives = append(alternatives, join(KindAnd, isIntel, negate(isInMail),
			newTerm("eq_field", victimField, "source.ip"), newTerm("lt_field", "destination.port", "source.port")))
	}
	return join(KindAnd, newTerm(KindEqual, "event.dataset", "alert"), join(KindOr, alternatives...))
}

// matchDirected is like match for one stage, but counts a movement towards outside addresses as an outbound attack.
func matchDirected(stage correlate.Stage, match func(...correlate.Stage) *Node) *Node {
	hasNoTarget := newTerm(KindEqual, "destination.ip", "")
	isOutbound := join(KindAnd,
		newTerm(KindSubstring, insideField, alert.SideSource.String()),
		negate(newTerm(KindSubstring, insideField, alert.SideDestination.String())),
		negate(newTerm(KindEqual, detectorField, alert.Lead)),
		join(KindOr,
			join(KindAnd, hasNoTarget, newTerm("eq_field", victimField, "source.ip")),
			join(KindAnd, negate(hasNoTarget), newTerm("eq_field", "fengsui.alert.attacker", "source.ip"))))
	switch stage {
	case correlate.Movement:
		return join(KindAnd, negate(isOutbound), match(stage))
	case correlate.Outbound:
		isDeclared := newTerm(KindEqualPrefix, stageField, `["`+string(stage)+`"`)
		return join(KindOr, isDeclared, join(KindAnd, isOutbound, match(correlate.Movement)))
	}
	return match(stage)
}

// matchStages returns a filter for the alerts to which [correlate.StageOf] gives one of the stages.
func matchStages(stages ...correlate.Stage) *Node {
	isClass := func(sign string) bool { return strings.Contains(sign, " ") }
	hasOtherClass := newTerm(KindIn, classField, listSigns(correlate.Stages, isClass)...)
	implied := join(KindAnd, negate(hasOtherClass), matchImpliedStages(stages))
	if classes := listSigns(stages, isClass); classes != nil {
		implied = join(KindOr, newTerm(KindIn, classField, classes...), implied)
	}
	return matchDeclaredOr(stages, implied)
}

// matchLabelledStages is like matchStages for alerts whose class implies no stage.
func matchLabelledStages(stages ...correlate.Stage) *Node {
	return matchDeclaredOr(stages, matchImpliedStages(stages))
}

// matchDeclaredOr returns a filter for the alerts that declare one of the stages, or that declare none and match implied.
func matchDeclaredOr(stages []correlate.Stage, implied *Node) *Node {
	declares := func(stages ...correlate.Stage) *Node {
		var names []string
		for _, stage := range stages {
			names = append(names, string(stage))
		}
		return newTerm(KindRegexp, stageField, `^\["`+formatAlternatives(names)+`"`)
	}
	declared := declares(stages...)
	switch stage := stages[0]; {
	case len(stages) > 1:
	case stage == correlate.Foothold:
		declared = join(KindAnd, declared, negate(matchFirstTechnique(correlate.Escalation, correlate.Evasion)))
	case stage.Broad() == correlate.Foothold:
		declared = join(KindOr, declared, join(KindAnd, declares(correlate.Foothold), matchFirstTechnique(stage)))
	}
	isNoAttack := newTerm(KindSubstring, stageField, `"`+correlate.NoAttack+`"`)
	return join(KindAnd, negate(isNoAttack), join(KindOr, declared, join(KindAnd, negate(declares(correlate.Stages...)), implied)))
}

// matchImpliedStages returns a filter for the alerts whose techniques, or else whose tactics, imply one of the stages.
func matchImpliedStages(stages []correlate.Stage) *Node {
	isTactic := func(sign string) bool { return sign == strings.ToLower(sign) }
	hasKnownTechnique := newTerm(KindRegexp, techniqueField, `"`+techniquePatterns().known)
	all, own := formatAlternatives(listSigns(correlate.Stages, isTactic)), formatAlternatives(listSigns(stages, isTactic))
	if len(stages) == len(correlate.Stages) {
		return join(KindOr, hasKnownTechnique, newTerm(KindRegexp, tacticField, `(?i)"`+all+`"`))
	}
	// ATT&CK has one tactic without a stage.
	hasTactic := newTerm(KindRegexp, tacticField, `(?i)^\[(?:"resource_development",)?"`+own+`"`)
	return join(KindOr, matchFirstTechnique(stages...), join(KindAnd, hasTactic, negate(hasKnownTechnique)))
}

// listSigns returns, in order, the accepted classes, tactics and techniques that imply one of the stages.
func listSigns(stages []correlate.Stage, accept func(sign string) bool) (signs []string) {
	for sign, stage := range correlate.ListStageSigns() {
		if slices.Contains(stages, stage) && accept(sign) {
			signs = append(signs, sign)
		}
	}
	slices.Sort(signs)
	return signs
}

// matchFirstTechnique returns a filter for the alerts whose first technique with a stage has one of the stages.
func matchFirstTechnique(stages ...correlate.Stage) *Node {
	var exceptions []string
	own := listSigns(stages, correlate.IsTechnique)
	first := `^\[(?:"(?:` + techniquePatterns().unknown + `|[^T"]|T[^1"])[^"]*",)*"`
	// A sub-technique may have another stage than its parent.
	for _, sub := range listSigns(correlate.Stages, correlate.IsTechnique) {
		if parent, _, _ := strings.Cut(sub, "."); slices.Contains(own, parent) && !slices.Contains(own, sub) {
			exceptions = append(exceptions, sub)
		}
	}
	filter := newTerm(KindRegexp, techniqueField, first+formatAlternatives(own))
	if exceptions == nil {
		return filter
	}
	return join(KindAnd, filter, negate(newTerm(KindRegexp, techniqueField, first+formatAlternatives(exceptions))))
}

// techniquePatterns holds regular expressions for the techniques from T1000 to T1999 that have a stage, and for the rest.
var techniquePatterns = sync.OnceValue(func() (patterns struct{ known, unknown string }) {
	const digits = 3
	patterns.known = "T1" + matchDigits("T1", digits, func(technique string) bool { return correlate.LookupStage(technique) != "" })
	patterns.unknown = "T1" + matchDigits("T1", digits, func(technique string) bool { return correlate.LookupStage(technique) == "" })
	return patterns
})

// matchDigits returns a regular expression for the next count digits of the accepted texts that begin with prefix.
// It is "" if none is accepted.
func matchDigits(prefix string, count int, accept func(text string) bool) string {
	digitsByRest := map[string]string{}
	for _, digit := range "0123456789" {
		text := prefix + string(digit)
		if count == 1 && accept(text) {
			digitsByRest[""] += string(digit)
		} else if count > 1 {
			if rest := matchDigits(text, count-1, accept); rest != "" {
				digitsByRest[rest] += string(digit)
			}
		}
	}
	var alternatives []string
	for _, rest := range slices.Sorted(maps.Keys(digitsByRest)) {
		digits := digitsByRest[rest]
		if len(digits) > 1 {
			digits = "[" + shortenDigitRuns.Replace(digits) + "]"
		}
		alternatives = append(alternatives, digits+rest)
	}
	if len(alternatives) > 1 {
		return "(?:" + strings.Join(alternatives, "|") + ")"
	}
	return strings.Join(alternatives, "")
}

var shortenDigitRuns = strings.NewReplacer("0123456789", "0-9", "01234", "0-4", "56789", "5-9")
