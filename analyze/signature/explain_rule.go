package signature

import (
	"strings"

	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/rule"
)

// tracedRule is a rule of the set with its description. A <> rule is there twice, the second time with its ends exchanged.
type tracedRule struct {
	sig *sig
	*ruleDescription
}

// ruleDescription is the text of the option that each part of a rule came from.
type ruleDescription struct {
	src    *rule.Rule
	checks []string // by index of sig.checks
	txs    []string // by index of sig.txs
	steps  map[inspect.Step]string
	limits string // threshold, detection_filter and suppressions, as written
}

// describer gathers the descriptions of one rule while a set is compiled; an older revision of it may come by as well.
type describer struct {
	sid   string
	found map[*sig]*ruleDescription
}

// watch is told of each option of each rule.
func (de *describer) watch(b *builder, o rule.Option) {
	d := de.found[b.out]
	if d == nil {
		if v, ok := b.src.First("sid"); !ok || strings.TrimSpace(v) != de.sid {
			return
		}
		d = &ruleDescription{src: b.src, steps: map[inspect.Step]string{}}
		de.found[b.out] = d
	}
	d.watch(b, o)
}

// contentModifiers belong to the content before them. Never written.
var contentModifiers = map[string]bool{
	"nocase": true, "depth": true, "offset": true, "distance": true, "within": true, "startswith": true, "endswith": true, "rawbytes": true,
}

// watch notes what an option has added.
func (d *ruleDescription) watch(b *builder, o rule.Option) {
	text := optionText(o)
	for len(d.checks) < len(b.out.checks) {
		d.checks = append(d.checks, text)
	}
	for len(d.txs) < len(b.out.txs) {
		d.txs = append(d.txs, text)
	}
	if contentModifiers[o.Name] && b.lastContent != nil {
		if before, ok := d.steps[b.lastContent]; ok {
			d.steps[b.lastContent] = before + "; " + text
		}
	}
	for _, l := range b.lists {
		d.add(l.steps, text)
	}
	d.add(b.base64Steps, text)
	switch o.Name {
	case "threshold", "detection_filter":
		d.limits = strings.TrimPrefix(d.limits+"; "+text, "; ")
	}
}

func (d *ruleDescription) add(steps []inspect.Step, text string) {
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

// stepText is the keyword of a step as written.
func (d *ruleDescription) stepText(s inspect.Step) string {
	if text, ok := d.steps[s]; ok {
		return text
	}
	return "keyword"
}
