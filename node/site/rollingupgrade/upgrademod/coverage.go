package upgrademod

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/deploy/upgrade"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

// ruleKinds are the kinds of policy that decide which rules are in force.
var ruleKinds = []string{
	policy.KindRuleset, policy.KindSigma, policy.KindScenario, policy.KindOverrides, policy.KindBuiltin,
}

// The queried node may run any release, so these types hold only the fields that are needed.
type (
	sourceStatus struct {
		Name  string `json:"name"`
		Kind  string `json:"kind"`
		State string `json:"state"`
	}
	policyStatus struct {
		Issuer  string `json:"issuer"`
		Kind    string `json:"kind"`
		Name    string `json:"name"`
		Version uint64 `json:"version"`
		State   string `json:"state"`
	}
	nodeStatus struct {
		Capture   []sourceStatus `json:"capture"`
		Inputs    []sourceStatus `json:"inputs"`
		Detection struct {
			Signatures int            `json:"signatures"`
			Sigma      int            `json:"sigma"`
			Scenarios  int            `json:"scenarios"`
			Builtin    string         `json:"builtin"`
			Documents  []policyStatus `json:"documents"`
		} `json:"detection"`
	}
)

func (s sourceStatus) hasFailed() bool { return s.State == "failed" || s.State == "retrying" }

func (p policyStatus) key() string { return p.Issuer + "/" + p.Kind + "/" + p.Name }

// ReadCoverage asks the node at a local socket for its coverage: its working data sources and its detection rules in
// force. An upgrade compares the coverage before and after. A capture interface is listed as "source NAME" and a log
// input as "input NAME", as the settings call them.
func ReadCoverage(ctx context.Context, socket string) (upgrade.Coverage, error) {
	client := api.NewClient(socket)
	defer func() { _ = client.Close() }() // it only drops idle connections
	status, err := api.Get[nodeStatus](ctx, client, api.RouteStatus, nil)
	if err != nil {
		return upgrade.Coverage{}, err
	}
	issued, err := api.Get[[]policyStatus](ctx, client, api.RoutePolicies, nil)
	if err != nil {
		return upgrade.Coverage{}, err
	}
	return summarizeCoverage(status, issued), nil
}

// countBuiltinRules returns the number of built-in rules of each kind.
var countBuiltinRules = sync.OnceValue(func() map[string]int {
	content := catalog.Select(nil)                                // nil selects all
	sigmaRules, _ := sigma.Compile(content.Sigma, rule.Options{}) // no built-in rule is refused
	return map[string]int{
		"signatures": strings.Count(content.Signatures, "\n"), // each is one line
		"sigma":      len(sigmaRules.Rules()),
		"scenarios":  len(scenario.Enabled(content.Scenarios)),
	}
})

// summarizeCoverage lists the node's working sources, its rule counts, the policies whose rules it has applied, and the
// versions of the issued policies that affect rules.
func summarizeCoverage(status nodeStatus, issued []policyStatus) upgrade.Coverage {
	detection := status.Detection
	coverage := upgrade.Coverage{
		Rules: map[string]int{
			"signatures": detection.Signatures, "sigma": detection.Sigma, "scenarios": detection.Scenarios,
		},
		Versions: map[string]uint64{},
	}
	if detection.Builtin == api.BuiltinOn {
		coverage.Builtin = maps.Clone(countBuiltinRules())
	}
	for _, source := range status.Capture {
		if source.Kind == "interface" && !source.hasFailed() {
			coverage.Sources = append(coverage.Sources, "source "+source.Name)
		}
	}
	for _, input := range status.Inputs {
		if !input.hasFailed() {
			coverage.Sources = append(coverage.Sources, "input "+input.Name)
		}
	}
	for _, document := range detection.Documents {
		switch {
		case document.State != "applied", !slices.Contains(ruleKinds, document.Kind):
			// the policy is not in force, or does not affect rules
		case document.Kind == policy.KindBuiltin && detection.Builtin != api.BuiltinOn:
			// disabled built-in content adds no rules
		default:
			coverage.Applied = append(coverage.Applied, document.key())
		}
	}
	for _, document := range issued {
		if slices.Contains(ruleKinds, document.Kind) {
			coverage.Versions[document.key()] = document.Version
		}
	}
	return coverage
}
