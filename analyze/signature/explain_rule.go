package signature

import (
	"strings"

	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/rule"
)

// tracedRule is a compiled rule whose evaluation is being explained, with its description. A bidirectional (<>) rule
// yields two tracedRules; the second has source and destination swapped.
type tracedRule struct {
	sig *sig
	*ruleDescription
}

// ruleDescription maps each part of a compiled rule to the text of the rule option that produced it.
type ruleDescription struct {
	parsed   *rule.Rule
	checks   []string                // by index of sig.checks, the conditions on a packet
	txChecks []string                // by index of sig.txChecks, the conditions on a protocol transaction
	steps    map[inspect.Step]string // a step is a keyword that inspects bytes, such as content or pcre
	limits   string                  // threshold, detection_filter and suppressions, as written
}

// describer collects the description of the rule with the given sid while a rule set is compiled. The set may hold
// several revisions of that rule, so found has a description for each compiled rule.
type describer struct {
	sid   string
	found map[*sig]*ruleDescription
}

// recordOption is called for each option of each rule, after b has compiled the option. It ignores rules with another
// sid. b.src is the parsed rule, and b.out is the rule being compiled.
func (de *describer) recordOption(b *builder, o rule.Option) {
	d := de.found[b.out]
	if d == nil {
		if v, ok := b.src.First("sid"); !ok || strings.TrimSpace(v) != de.sid {
			return
		}
		d = &ruleDescription{parsed: b.src, steps: map[inspect.Step]string{}}
		de.found[b.out] = d
	}
	d.recordOption(b, o)
}

// contentModifiers are the keywords that apply to the preceding content. It is read-only.
var contentModifiers = map[string]bool{
	"nocase":     true,
	"depth":      true,
	"offset":     true,
	"distance":   true,
	"within":     true,
	"startswith": true,
	"endswith":   true,
	"rawbytes":   true,
}

// recordOption records the option's text for the parts that the option added to the rule. Those are the parts that have
// no text yet.
func (d *ruleDescription) recordOption(b *builder, o rule.Option) {
	text := optionText(o)
	for len(d.checks) < len(b.out.checks) {
		d.checks = append(d.checks, text)
	}
	for len(d.txChecks) < len(b.out.txChecks) {
		d.txChecks = append(d.txChecks, text)
	}
	if contentModifiers[o.Name] && b.lastContent != nil {
		if before, ok := d.steps[b.lastContent]; ok {
			d.steps[b.lastContent] = before + "; " + text
		}
	}
	// The builder has a list of steps for each buffer, and another for the steps that follow base64_data.
	for _, l := range b.lists {
		d.describeNewSteps(l.steps, text)
	}
	d.describeNewSteps(b.base64Steps, text)
	switch o.Name {
	case "threshold", "detection_filter":
		d.limits = strings.TrimPrefix(d.limits+"; "+text, "; ")
	}
}

func (d *ruleDescription) describeNewSteps(steps []inspect.Step, text string) {
	for _, s := range steps {
		if _, ok := d.steps[s]; !ok {
			d.steps[s] = text
		}
	}
}

func optionText(o rule.Option) string {
	if !o.HasValue {
		return o.Name
	}
	return o.Name + ":" + o.Value
}

// stepText returns the keyword of a step as written.
func (d *ruleDescription) stepText(s inspect.Step) string {
	if text, ok := d.steps[s]; ok {
		return text
	}
	return "keyword"
}
