package edit

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/intel"
	"fengsui/analyze/override"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	sigmarule "fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature"
	"fengsui/analyze/webattack"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/site/policy"
)

// rollbackDelay is how long after a rollback an alert is still put down to the version that was rolled back.
const rollbackDelay = time.Minute

// ruleTexts holds the text of each rule that raises alerts. The text is empty for all but signatures.
type ruleTexts map[policy.RuleID]string

// FindWithdrawnRules returns the rules that the last change of one of this site's policies has removed, disabled or
// rolled back. If version is not 0, it must be the newest.
func (e *Editor) FindWithdrawnRules(ctx context.Context, kind, name string, version uint64) (*policy.WithdrawnRules, error) {
	history, err := e.Rollouts.OwnPolicy(kind, name, version)
	if err != nil {
		return nil, err
	}
	key := issue.KeyOf(history.Newest())
	older, newer, err := e.findVersions(key, 0, history.Newest().GetVersion())
	if err != nil {
		return nil, err
	}
	// Another site may use the same ID for a rule of its own.
	scope := older.GetHeader()
	if kind == policy.KindOverrides || kind == policy.KindBuiltin {
		scope = newer.GetHeader()
	}
	withdrawn := &policy.WithdrawnRules{
		Version:   newer.GetHeader().GetVersion(),
		Periods:   map[policy.RuleID]policy.Period{},
		AppliesTo: func(site string) bool { return issue.AppliesTo(e.Rollouts.Tree, scope, identity.Site(site)) },
	}
	if !policy.HasRules(kind) || scope == nil {
		return withdrawn, nil
	}
	before, after, err := e.listRulesAround(ctx, key, older, newer)
	if err != nil {
		return nil, err
	}
	isRollback := slices.ContainsFunc(history.Versions, func(v *wire.StoredDocument) bool {
		isEarlier := v.GetHeader().GetVersion() < older.GetHeader().GetVersion()
		return isEarlier && bytes.Equal(v.GetHeader().GetBodyDigest(), newer.GetHeader().GetBodyDigest())
	})
	for id, oldText := range before {
		switch text, remains := after[id]; {
		case !remains:
			withdrawn.Periods[id] = policy.Period{}
		case isRollback && text != oldText:
			withdrawn.Periods[id] = policy.Period{
				From:  time.Unix(0, older.GetHeader().GetCreated()),
				Until: time.Unix(0, newer.GetHeader().GetCreated()).Add(rollbackDelay),
			}
		}
	}
	return withdrawn, nil
}

// listRulesAround returns the rules with the older and with the newer version of a policy. The other policies count
// too, so that a rule that has only moved is not withdrawn.
func (e *Editor) listRulesAround(
	ctx context.Context, key issue.Key, older, newer *wire.StoredDocument,
) (before, after ruleTexts, _ error) {
	others, err := e.inForce(ctx, key.Kind)
	if err != nil {
		return nil, nil, err
	}
	own := policy.Key{Issuer: key.Issuer.String(), Kind: key.Kind, Name: key.Name}
	others = slices.DeleteFunc(others, func(d policy.Document) bool { return d.Key == own })
	var docs [2][]policy.Document
	for i, version := range []*wire.StoredDocument{older, newer} {
		text, err := e.versionText(version)
		if err != nil {
			return nil, nil, err
		}
		docs[i] = append(slices.Clone(others), policy.Document{Key: own, Version: version.GetHeader().GetVersion(), Body: []byte(text)})
	}
	if key.Kind == policy.KindOverrides {
		return e.listOverriddenRules(ctx, e.parseOverrides(docs[0]), e.parseOverrides(docs[1]))
	}
	if key.Kind == policy.KindBuiltin {
		// Any policy can switch a detection off for its own sites, whatever the others say.
		return listBuiltinRules(docs[0][len(others)]), listBuiltinRules(docs[1][len(others)]), nil
	}
	return listRules(docs[0]), listRules(docs[1]), nil
}

// listBuiltinRules returns the built-in detections that a policy does not switch off.
func listBuiltinRules(doc policy.Document) ruleTexts {
	detectors := map[builtin.Part]string{
		builtin.Signatures: alert.Signature, builtin.Web: webattack.Name, builtin.Scenarios: scenario.Name, builtin.Sigma: alert.Sigma,
	}
	switches, _ := builtin.ParseSwitches(string(doc.Body)) // A policy that cannot be read switches nothing off.
	rules := ruleTexts{}
	for _, d := range catalog.Detections() {
		if isOn, isFound := switches.Lookup(&d); isOn || !isFound {
			rules[policy.RuleID{Detector: detectors[d.Part], Name: d.ID}] = ""
		}
	}
	return rules
}

// listRules ignores errors, because a rule that cannot be read has raised no alerts.
func listRules(docs []policy.Document) ruleTexts {
	rules := ruleTexts{}
	options := sigmarule.Options{Check: true}
	for _, d := range docs {
		switch d.Kind {
		case policy.KindRuleset:
			rules.addSignatures([]signature.Source{{Text: string(d.Body)}}, nil)
		case policy.KindIndicators:
			set, _ := intel.Parse(d.Name, string(d.Body))
			for _, indicator := range set.All() {
				rules[policy.RuleID{Detector: alert.Intel, Name: indicator.Kind.String() + ":" + indicator.Value}] = ""
			}
		case policy.KindSigma:
			for _, file := range sigma.Unbundle(d.Name, d.Body) {
				parsed, _ := sigmarule.Read(file.Name, file.Text, options)
				for _, r := range parsed {
					rules[policy.RuleID{Detector: alert.Sigma, Name: r.Key()}] = ""
				}
			}
		case policy.KindScenario:
			for _, file := range sigma.Unbundle(d.Name, d.Body) {
				parsed, _ := scenario.Read(file.Name, file.Text, options)
				for _, s := range scenario.Enabled(parsed) {
					rules[policy.RuleID{Detector: scenario.Name, Name: s.Name}] = ""
				}
			}
		}
	}
	return rules
}

func (r ruleTexts) addSignatures(sources []signature.Source, effects map[override.Place]override.Effect) {
	for i, source := range sources {
		for l := range lines(policy.KindRuleset, source.Text) {
			isOn := l.isActive()
			if effect, isOverridden := effects[override.Place{Source: i, Line: l.number}]; isOverridden {
				isOn = effect.On
			}
			if text, isRule := l.rule(); isRule && isOn {
				r[policy.RuleID{Detector: alert.Signature, Name: strconv.FormatUint(uint64(sidOf(text)), 10)}] = text
			}
		}
	}
}

func (e *Editor) parseOverrides(docs []policy.Document) (all []override.Change) {
	SortOverrides(docs, e.Rollouts.Store, e.Rollouts.Tree)
	for _, d := range docs {
		changes, _ := override.Parse(string(d.Body)) // the nodes report parse errors when they apply the policy
		all = append(all, changes...)
	}
	return all
}

// listOverriddenRules returns the rules that raise alerts under the older and under the newer overrides.
func (e *Editor) listOverriddenRules(ctx context.Context, older, newer []override.Change) (before, after ruleTexts, _ error) {
	sets, err := e.ruleSets()
	if err != nil {
		return nil, nil, err
	}
	var sources []signature.Source
	for _, set := range sets {
		sources = append(sources, set.Source)
	}
	var files []sigma.File
	if slices.ContainsFunc(newer, override.Change.ForSigma) {
		files, err = e.sigmaFiles(ctx, policy.Key{})
		if err != nil {
			return nil, nil, err
		}
	}
	// The rules of other detectors are known only from the overrides that name them.
	named := ruleTexts{}
	for _, change := range newer {
		if change.ForAlerts() {
			detector, name, _ := strings.Cut(strings.TrimPrefix(change.Selector, "alert:"), ":")
			named[policy.RuleID{Detector: detector, Name: name}] = ""
		}
	}
	listEnabled := func(changes []override.Change) ruleTexts {
		rules := maps.Clone(named)
		alertChanges := override.NewAlertChanges(changes)
		maps.DeleteFunc(rules, func(id policy.RuleID, _ string) bool {
			return !alertChanges.Apply(&alert.Alert{Detector: id.Detector, Rule: id.Name})
		})
		rules.addSignatures(sources, override.Apply(sources, e.Runner.CurrentOptions(), changes).Effects)
		set, _ := sigma.Compile(files, sigmarule.Options{Values: e.Values}) // the nodes report refused rules
		override.ApplySigma(set, changes)
		for _, r := range set.Rules() {
			if !r.Silent {
				rules[policy.RuleID{Detector: alert.Sigma, Name: r.Key()}] = ""
			}
		}
		return rules
	}
	return listEnabled(older), listEnabled(newer), nil
}
