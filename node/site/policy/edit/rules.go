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
// overrides applied. An override is a policy that enables, disables or modifies rules without editing their rule set.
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
		// The same row is reused for all lines of a rule set, so that its Group carries over. It is copied when listed.
		row := api.TrafficRule{Issuer: set.issuer, Name: set.name, Version: set.version, Builtin: set.issuer == ""}
		for l := range lines(policy.KindRuleset, set.Text) {
			// A special comment line names the file that the following rules came from. That file is their group.
			if file, ok := override.FileOf(l.text); ok {
				row.Group = strings.TrimSuffix(path.Base(file), ".rules")
			}
			effect, overridden := overrides.effects[override.Place{Source: i, Line: l.number}]
			// An override decides whether the rule is on. Without one, a commented-out rule is off.
			if overridden {
				row.Off = !effect.On
			} else {
				row.Off = !l.isActive()
			}
			// A built-in helper only marks connections for other rules, so it is neither counted nor listed unless it is
			// asked for by its ID.
			isHelper := row.Builtin && strings.Contains(l.text, " noalert;")
			if isHelper && f.SID == 0 {
				continue
			}
			// Total counts all enabled rules. On and Off count only the rules that match the search.
			if !row.Off && !isHelper {
				out.Total++
			}
			text, ok := l.rule()
			if !ok || !matchesFilter(text) {
				continue
			}
			state, count := "on", &out.On
			if row.Off {
				state = "off"
				count = &out.Off
			}
			*count++
			if len(out.Rules) < maxRulesListed && (f.State == "" || f.State == state) {
				row.SID = sidOf(text)
				row.Text = text
				row.Commented = !l.isActive()
				// A silent rule is disabled, but still runs without alerting, because other rules test the flowbits
				// that it sets.
				row.Silent = effect.Silent
				row.Overrides = nil
				for _, n := range effect.Changes {
					row.Overrides = append(row.Overrides, overrides.list[n])
				}
				out.Rules = append(out.Rules, row)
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
		row := &out.Rules[i]
		row.Rev, row.Msg, row.Metadata, row.Class = m.Rev, m.Msg, m.Metadata(), m.Class
		// The rule's level is that which its alerts would have.
		sample := &alert.Alert{Severity: m.Priority, Metadata: row.Metadata}
		row.Level = int(sample.Level())
	})
	return out, ctx.Err()
}

// PutRule issues the next version of one of this site's rule sets, with one rule added or replaced. The rest of the
// text is unchanged. edit.SID identifies the rule to replace, and is 0 to add one. The new text may have a different
// sid.
func (e *Editor) PutRule(ctx context.Context, edit api.RuleEdit) (noPolicy api.Policy, err error) {
	text := dryrun.OneLine(edit.Text)
	newSID := sidOf(text)
	// Check the syntax; Refusal returns the first error. The check is skipped when a rule with a readable sid is
	// switched off, because that must work for an invalid rule too.
	if !edit.Off || newSID == 0 {
		if err := e.Runner.Refusal(edit.Text); err != nil {
			return noPolicy, err
		}
	}
	if newSID != edit.SID { // nodes would refuse the whole set for a duplicate sid
		taken, err := e.Rules(ctx, api.RuleFilter{SID: newSID})
		if err != nil {
			return noPolicy, err
		}
		if len(taken.Rules) > 0 {
			return noPolicy, api.Problemf(api.CodeConflict,
				"choose another", "sid %d is taken in the rule set %s of %s",
				newSID, taken.Rules[0].Name, taken.Rules[0].Issuer)
		}
	}
	current, setText, err := e.newestOwn(policy.KindRuleset, edit.Name)
	if err != nil {
		return noPolicy, err
	}
	if history, err := e.Rollouts.Store.DocumentInfo(issue.KeyOf(current)); err != nil {
		return noPolicy, err
	} else if issue.Unfinished(current, history.Progress) {
		// A new version would include the changes of the unfinished rollout, and send them to all sites at once.
		return noPolicy, api.Problemf(api.CodeConflict, "let it finish, or roll it back",
			"version %d of the rule set %s is rolling out", current.GetVersion(), edit.Name)
	}
	if edit.Off {
		text = "# " + text
	}
	setText, ok := replaceRule(setText, edit.SID, text)
	if !ok {
		return noPolicy, api.Problemf(api.CodeNotFound, "a rule from above is changed by the site that issued it",
			"this site's rule set %s has no rule %d", edit.Name, edit.SID)
	}
	if edit.Replaces == 0 {
		edit.Replaces = current.GetVersion()
	}
	return e.Issue(ctx, api.PolicyRequest{
		Kind:     policy.KindRuleset,
		Name:     edit.Name,
		Targets:  current.GetTargets(),
		Body:     []byte(setText),
		Replaces: edit.Replaces,
		// Shrink and Empty confirm that the set may lose half or all of its entries.
		Shrink: true,
		Empty:  true,
		Terms:  rollout.PolicyOf(current).Terms,
		// Switching a rule off skips the check of the set, so that a set with two bad rules can be fixed one rule at a
		// time.
		Force: edit.Off,
	})
}

// replaceRule replaces the rule sid with text, preferring an active rule to a commented-out copy. If sid is 0, it
// appends text. It returns the new text of the rule set, and false if the set has no rule with that sid.
func replaceRule(setText string, sid uint32, text string) (string, bool) {
	if sid == 0 {
		if setText != "" && !strings.HasSuffix(setText, "\n") {
			setText += "\n"
		}
		return setText + text + "\n", true
	}
	var target line
	for l := range lines(policy.KindRuleset, setText) {
		// Once an active rule has been found, no later line replaces it as the target.
		if old, ok := l.rule(); ok && !target.isActive() && hasSID(old, sid) {
			target = l
		}
	}
	return setText[:target.start] + text + "\n" + setText[target.end:], target.number != 0
}
