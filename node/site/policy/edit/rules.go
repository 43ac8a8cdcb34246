package edit

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/override"
	"fengsui/analyze/signature"
	"fengsui/cascade/issue"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/rollout"
)

const maxRulesListed = 200

// rule returns the rule on a line, even if it is commented out. It only checks that the text looks like a rule, because
// parsing the tens of thousands of lines of a set would be slow.
func (l line) rule() (text string, ok bool) {
	text = strings.TrimLeft(l.text, "# \t")
	return text, strings.HasSuffix(text, ")") && strings.Contains(text, "sid:")
}

func hasSID(text string, sid uint32) bool {
	return strings.Contains(text, strconv.FormatUint(uint64(sid), 10)) && sidOf(text) == sid
}

// Rules searches the built-in signatures and the newest version of every rule set that this site holds, with the
// overrides applied.
func (e *Editor) Rules(ctx context.Context, f api.RuleFilter) (api.RuleList, error) {
	out := api.RuleList{Rules: []api.TrafficRule{}}
	sets, err := e.ruleSets()
	if err != nil {
		return out, err
	}
	overrides, err := e.overrideLayer(ctx, sets)
	if err != nil {
		return out, err
	}
	words := strings.Fields(strings.ToLower(f.Words))
	matchesFilter := func(text string) bool {
		if f.SID != 0 && !hasSID(text, f.SID) {
			return false
		}
		text = strings.ToLower(text)
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
	}
	var toCompile []signature.Source
	for i, set := range sets {
		r := api.TrafficRule{Issuer: set.issuer, Name: set.name, Version: set.version, Builtin: set.issuer == ""}
		for l := range lines(policy.KindRuleset, set.Text) {
			// A special comment line names the file that the following rules came from. That file is their group.
			if file, ok := override.FileOf(l.text); ok {
				r.Group = strings.TrimSuffix(path.Base(file), ".rules")
			}
			effect, overridden := overrides.effects[override.Place{Source: i, Line: l.number}]
			// An override decides whether the rule is on. Without one, a commented-out rule is off.
			if overridden {
				r.Off = !effect.On
			} else {
				r.Off = !l.isActive()
			}
			if !r.Off {
				out.Total++
			}
			text, ok := l.rule()
			if !ok || !matchesFilter(text) {
				continue
			}
			state, count := "on", &out.On
			if r.Off {
				state = "off"
				count = &out.Off
			}
			*count++
			if len(out.Rules) < maxRulesListed && (f.State == "" || f.State == state) {
				r.SID = sidOf(text)
				r.Text = text
				r.Commented = !l.isActive()
				// A silent rule is disabled, but still runs because of the bits that it sets.
				r.Silent = effect.Silent
				r.Overrides = nil
				for _, n := range effect.Changes {
					r.Overrides = append(r.Overrides, overrides.list[n])
				}
				out.Rules = append(out.Rules, r)
				// The listed rules are compiled below to obtain their metadata. Each is its own source, named after its
				// index in out.Rules, so that the compiled rule can be matched to its row.
				toCompile = append(toCompile, signature.Source{
					Name: strconv.Itoa(len(toCompile)),
					Text: cmp.Or(effect.Text, text),
				})
			}
		}
	}
	// a rule that does not compile is still listed, without a level
	compiled, _ := signature.Compile(toCompile, overrides.options)
	compiled.Rules(func(m *signature.Meta) {
		i, _ := strconv.Atoi(m.File)
		r := &out.Rules[i]
		r.Rev, r.Msg, r.Metadata, r.Class = m.Rev, m.Msg, m.Metadata(), m.Class
		// The rule's level is that which its alerts would have.
		sample := &alert.Alert{Severity: m.Priority, Metadata: r.Metadata}
		r.Level = int(sample.Level())
	})
	return out, ctx.Err()
}

// PutRule issues the next version of one of this site's rule sets, with one rule added or replaced. The rest of the
// text is unchanged.
func (e *Editor) PutRule(ctx context.Context, r api.RuleEdit) (none api.Policy, err error) {
	text := dryrun.OneLine(r.Text)
	sid := sidOf(text)
	// check the syntax, except when switching a rule off: that must work for an invalid rule too
	if !r.Off || sid == 0 {
		if err := e.Runner.Refusal(r.Text); err != nil {
			return none, err
		}
	}
	if sid != r.SID { // nodes would refuse the whole set for a duplicate sid
		taken, err := e.Rules(ctx, api.RuleFilter{SID: sid})
		if err != nil {
			return none, err
		}
		if len(taken.Rules) > 0 {
			return none, api.Problemf(api.CodeConflict, "choose another", "sid %d is taken in the rule set %s of %s",
				sid, taken.Rules[0].Name, taken.Rules[0].Issuer)
		}
	}
	d, set, err := e.newestOwn(policy.KindRuleset, r.Name)
	if err != nil {
		return none, err
	}
	if history, err := e.Rollouts.Store.DocumentInfo(issue.KeyOf(d)); err != nil {
		return none, err
	} else if issue.Unfinished(d, history.Progress) {
		// A new version would include the changes of the unfinished rollout, and send them to all sites at once.
		return none, api.Problemf(api.CodeConflict, "let it finish, or roll it back",
			"version %d of the rule set %s is rolling out", d.GetVersion(), r.Name)
	}
	if r.Off {
		text = "# " + text
	}
	set, ok := replaceRule(set, r.SID, text)
	if !ok {
		return none, api.Problemf(api.CodeNotFound, "a rule from above is changed by the site that issued it",
			"this site's rule set %s has no rule %d", r.Name, r.SID)
	}
	if r.Replaces == 0 {
		r.Replaces = d.GetVersion()
	}
	return e.Issue(ctx, api.PolicyRequest{
		Kind:     policy.KindRuleset,
		Name:     r.Name,
		Targets:  d.GetTargets(),
		Body:     []byte(set),
		Replaces: r.Replaces,
		// Shrink and Empty confirm that the set may lose half or all of its entries.
		Shrink: true,
		Empty:  true,
		Terms:  rollout.PolicyOf(d).Terms,
		// Switching a rule off skips the check of the set, so that a set with two bad rules can be fixed one rule at a
		// time.
		Force: r.Off,
	})
}

// replaceRule replaces the rule sid with text, preferring an active rule to a commented-out copy. If sid is 0, it
// appends text.
func replaceRule(set string, sid uint32, text string) (string, bool) {
	if sid == 0 {
		if set != "" && !strings.HasSuffix(set, "\n") {
			set += "\n"
		}
		return set + text + "\n", true
	}
	var target line
	for l := range lines(policy.KindRuleset, set) {
		// Once an active rule has been found, no later line replaces it as the target.
		if old, ok := l.rule(); ok && !target.isActive() && hasSID(old, sid) {
			target = l
		}
	}
	return set[:target.start] + text + "\n" + set[target.end:], target.number != 0
}
