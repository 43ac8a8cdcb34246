package edit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/sigma"
	sigmarule "fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rulefile"
)

const maxReasonsListed = 20

func inputsOf(files []api.PolicyFile) (inputs []rulefile.Input) {
	for _, f := range files {
		inputs = append(inputs, rulefile.Input{File: rulefile.File{Name: f.Name, Content: f.Content}})
	}
	return inputs
}

// Refusal returns the reason why this site would refuse to sign and issue the policy in r, or "" if it would accept the
// policy. A policy is a signed document that distributes rules or settings to sites. r.Force skips the check of whether
// this node can apply the policy.
//
// Refusal does not check whether the new version removes half or more of the entries, because such a version only needs
// the user's confirmation. CheckShrink does that.
func (e *Editor) Refusal(ctx context.Context, r api.PolicyRequest) (string, error) {
	err := e.Rollouts.CheckEditable(r.Kind, r.Name)
	if err == nil && !r.Force {
		err = e.Rollouts.CheckLocally(ctx, r)
	}
	if p := new(api.Problem); errors.As(err, &p) {
		return p.Message, nil
	} else if err != nil {
		return "", err
	}
	return e.CheckBody(r), nil
}

// CheckBody runs the validator for the kind of policy in r. It returns the validator's error message, or "" if the body
// passes.
func (e *Editor) CheckBody(r api.PolicyRequest) string {
	if check := e.Checks[r.Kind]; check != nil {
		if err := check(r.Name, r.Body); err != nil {
			return err.Error()
		}
	}
	return ""
}

// CountEntries counts the rules or other entries of a body.
func CountEntries(kind string, body []byte) int {
	text, _ := policy.Text(body) // an unreadable body counts as having no entries
	return countEntries(kind, text)
}

// SkipRefused removes the rules that this node would refuse from the body of a draft policy, so that the rest can be
// issued. That includes rules whose ID another policy uses. skipped describes the removed rules, and is nil if there
// are none.
func (e *Editor) SkipRefused(
	ctx context.Context, kind, name string, body []byte,
) (kept []byte, skipped *api.SkippedRules, err error) {
	if kind != policy.KindRuleset && kind != policy.KindSigma {
		return nil, nil, api.Problemf(api.CodeBadRequest,
			"", "rules are skipped in the kinds ruleset and sigma, not in %s", kind)
	}
	if !utf8.Valid(body) { // decompress the body if it is gzip; any invalid UTF-8 that remains is handled below
		file, err := bodyFile(body)
		if err != nil {
			return nil, nil, api.Problemf(api.CodeBadRequest, "", "%v", err)
		}
		body = file.Content
	}
	key := policy.Key{Issuer: e.Rollouts.Site.String(), Kind: kind, Name: name}
	skipped = &api.SkippedRules{}
	skip := func(reason string) {
		skipped.Count++
		if len(skipped.Reasons) < maxReasonsListed {
			skipped.Reasons = append(skipped.Reasons, fmt.Sprintf("%.300s", reason))
		}
	}
	if kind == policy.KindSigma {
		kept, err = e.skipSigma(ctx, key, body, skip)
	} else {
		kept, err = e.skipSignatures(ctx, key, body, skip)
	}
	if skipped.Count == 0 {
		skipped = nil
	}
	return kept, skipped, err
}

// skipSignatures comments out the signature rules in body that this node would refuse, and calls skip with the reason
// for each. It fails if body has more rules than a node compiles.
func (e *Editor) skipSignatures(ctx context.Context, key policy.Key, body []byte, skip func(string)) ([]byte, error) {
	if reasonByKey := policy.RefuseExcessRules([]policy.Document{{Key: key, Body: body}}); len(reasonByKey) > 0 {
		return nil, api.Problemf(api.CodeBadRequest, "", "%s", reasonByKey[key])
	}
	docs, err := e.inForce(ctx, policy.KindRuleset)
	if err != nil {
		return nil, err
	}
	// Collect the SIDs that the built-in rules and the other policies already use.
	otherSources, _ := e.Builtin()
	otherSources = slices.Clone(otherSources)
	for _, d := range docs {
		if d.Key != key {
			otherSources = append(otherSources, signature.Source{Name: d.Key.String(), Text: string(d.Body)})
		}
	}
	sourceBySID := map[uint32]string{}
	for _, s := range otherSources {
		for l := range lines(policy.KindRuleset, s.Text) {
			if l.isActive() {
				sourceBySID[sidOf(l.text)] = s.Name
			}
		}
	}
	text := string(body)
	_, refusals := signature.Compile([]signature.Source{{Text: text}}, e.Runner.CurrentOptions())
	slices.SortStableFunc(refusals, func(a, b signature.Refusal) int { return cmp.Compare(a.Line, b.Line) })
	var out bytes.Buffer
	for l := range lines(policy.KindRuleset, text) {
		raw, reason := text[l.start:l.end], ""
		// A rule may continue over several lines of text. Consume the refusals for all of those lines.
		lastLine := l.number + strings.Count(strings.TrimSuffix(raw, "\n"), "\n")
		for len(refusals) > 0 && refusals[0].Line <= lastLine {
			// The prefix is trimmed when the refusal names no keyword.
			reason = strings.TrimPrefix(refusals[0].Keyword+": "+refusals[0].Reason, ": ")
			refusals = refusals[1:]
		}
		// Blank lines and comments are copied.
		if !l.isActive() {
			out.WriteString(strings.ToValidUTF8(raw, "?"))
			continue
		}
		sid := sidOf(l.text)
		if other, isTaken := sourceBySID[sid]; isTaken && sid != 0 {
			reason = "it is in " + other + " already"
		} else if !utf8.ValidString(raw) {
			reason = "it is not UTF-8: write other bytes as |d6 d0|"
		}
		if reason == "" {
			out.WriteString(raw)
			continue
		}
		skip(fmt.Sprintf("line %d, sid %d: %s", l.number, sid, reason))
		out.WriteString("# " + strings.ToValidUTF8(l.text, "?") + "\n")
	}
	return out.Bytes(), ctx.Err()
}

// skipSigma removes from body the Sigma files that have a refused rule, and calls skip with the reason for each.
// Removing a file can break the files that depend on it, so compilation is repeated until a round removes nothing.
func (e *Editor) skipSigma(ctx context.Context, key policy.Key, body []byte, skip func(string)) ([]byte, error) {
	others, err := e.sigmaFiles(ctx, key)
	if err != nil {
		return nil, err
	}
	files := sigma.Unbundle(key.Name, body)
	for removedAny := true; removedAny && ctx.Err() == nil; {
		// e.Values holds the site's values for the placeholders in Sigma rules.
		_, refused := sigma.Compile(slices.Concat(others, files), sigmarule.Options{Values: e.Values})
		// reasons holds the first reason for refusal in each file, by file name.
		reasons := map[string]string{}
		for _, f := range refused {
			reasons[f.File] = cmp.Or(reasons[f.File], f.Error())
		}
		countBefore := len(files)
		files = slices.DeleteFunc(files, func(f sigma.File) bool {
			reason, isRefused := reasons[f.Name]
			if isRefused {
				skip(reason)
			}
			return isRefused
		})
		removedAny = len(files) < countBefore
	}
	return sigma.Bundle(files), ctx.Err()
}
