package node

import (
	"context"
	"slices"

	"fengsui/analyze/override"
	"fengsui/analyze/sigma"
	"fengsui/analyze/signature"
	"fengsui/node/policy"
	"fengsui/node/policy/edit"
)

// overridesBuilder builds the local changes to signatures and Sigma rules.
type overridesBuilder struct{ d *detection }

// Build reads all lists in the order in which they apply. A line that cannot be read refuses its list.
func (b overridesBuilder) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	docs = slices.Clone(docs)
	edit.SortOverrides(docs, b.d.n.shelf(), &b.d.n.lineage)
	reasons := map[policy.Key][]string{}
	var forSignatures, forSigma []override.Change
	for _, d := range docs {
		changes, problems := override.Parse(string(d.Body))
		for _, p := range problems {
			reasons[d.Key] = append(reasons[d.Key], p.Error())
		}
		for _, c := range changes {
			if c.ForSigma() {
				forSigma = append(forSigma, c)
			} else {
				forSignatures = append(forSignatures, c)
			}
		}
	}
	return func(context.Context) (int, error) {
		b.d.rules.signatureSet.setOverrides(forSignatures)
		b.d.rules.sigmaSet.setOverrides(forSigma)
		return len(forSignatures) + len(forSigma), nil
	}, joinReasons(reasons)
}

// builtinRules returns the built-in signatures and Sigma rules that are switched on.
func (r *ruleBook) builtinRules() ([]signature.Source, []sigma.File) {
	sources, _ := r.signatureSet.layers()
	files, _ := r.sigmaSet.layers()
	return sources, files
}
